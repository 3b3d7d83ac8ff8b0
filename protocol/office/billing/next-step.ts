/**
 * What a winner does next. The server decides it (server/office/billing/own-bill.ts), and messages and pages only put it into words.
 * Source: docs/internals/spec.md PAY1.
 */

export const nextStepTypes = [
  'pay_by_card',
  'pay_directly',
  'await_invoice',
  'await_bank',
  'await_review',
  'nothing_due',
] as const

export interface NextStep {
  readonly type: (typeof nextStepTypes)[number]
  /** The organisation's own words on how to pay. */
  readonly instructions?: string
  /** The sale has a checkout desk. */
  readonly hasDesk?: true
  /** Staff can charge a card that the payer has saved. */
  readonly hasSavedCard?: true
  /** A charge was declined or needs the payer's confirmation, so the payer has to act. */
  readonly hasFailedCharge?: true
  /** Only for messages, while something waits to be collected. `place` is the sale's own words on where and when. */
  readonly toCollect?: { readonly place: string | undefined }
}

const english = {
  pay: 'Pay',
  tapToPay: 'Tap to pay.',
  total: 'The Pay link shows your current total, with anything else that is on your bill.',
  savedCard: 'If you do nothing, the organisers can charge the card that you saved.',
  whereToCollect: 'Where to collect',
  howToPay: 'How to pay',
  desk: 'Pay at the checkout desk, or ask the organisers how to pay.',
  ask: 'Ask the seller how to pay.',
  seeBill: 'My bids shows how to pay.',
  invoice: 'An invoice will follow, with the total to pay.',
  openBill: 'See your bill',
}

const spanish: typeof english = {
  pay: 'Pagar',
  tapToPay: 'Toca para pagar.',
  total: 'El enlace Pagar muestra tu total actual, con todo lo que haya en tu cuenta.',
  savedCard: 'Si no haces nada, la organización puede cobrarlo en la tarjeta que guardaste.',
  whereToCollect: 'Dónde recoger',
  howToPay: 'Cómo pagar',
  desk: 'Paga en caja o pregunta a la organización cómo pagar.',
  ask: 'Pregunta al vendedor cómo pagar.',
  seeBill: 'Mis pujas indica la forma de pago.',
  invoice: 'Recibirás una factura con el total a pagar.',
  openBill: 'Ver tu cuenta',
}

export const nextStepWords = { en: english, es: spanish }

/**
 * One short sentence, for a text or a push message. Without `payUrl`, the message itself must open the pay page.
 * It is empty if nothing is asked for now, because that can change without another message.
 */
export function summariseNextStep(
  step: NextStep | undefined,
  language: keyof typeof nextStepWords,
  payUrl?: string,
): string {
  const words = nextStepWords[language]
  if (step?.type === 'pay_by_card') return payUrl === undefined ? words.tapToPay : `${words.pay}: ${payUrl}`
  if (step?.type === 'await_invoice') return words.invoice
  if (step?.type !== 'pay_directly') return ''

  if (step.instructions !== undefined) return words.seeBill
  return step.hasDesk ? words.desk : words.ask
}

/** The block of an e-mail that says where and when to collect, if that is known. */
export function writeCollection(
  place: string | undefined,
  language: keyof typeof nextStepWords,
): { heading: string; lines: string[] }[] {
  return place === undefined
    ? []
    : [{ heading: nextStepWords[language].whereToCollect, lines: place.split('\n') }]
}

/** The blocks that end a winner's e-mail. They state no total, because the next win would make it untrue. */
export function writeNextStep(
  step: NextStep | undefined,
  language: keyof typeof nextStepWords,
  { baseUrl, payUrl }: { readonly baseUrl: string; readonly payUrl?: string },
): (string | { button: string; url: string } | { heading: string; lines: string[] })[] {
  const words = nextStepWords[language]
  const collection = writeCollection(step?.toCollect?.place, language)
  if (step?.type === 'pay_by_card' && payUrl !== undefined)
    return [
      { button: words.pay, url: payUrl },
      words.total,
      ...(step.hasSavedCard ? [words.savedCard] : []),
      ...collection,
    ]

  const advice =
    step?.type === 'pay_directly' && step.instructions !== undefined
      ? { heading: words.howToPay, lines: step.instructions.split('\n') }
      : summariseNextStep(step, language)
  return [
    ...(advice === '' ? [] : [advice]),
    ...collection,
    { button: words.openBill, url: `${baseUrl}/#/bids` },
  ]
}
