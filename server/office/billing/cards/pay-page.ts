/** The pages behind pay links. They need no sign-in and no script, and show nothing about the buyer or the lots. */
import { escapeHtml, type MailLanguage } from '../../../../lib/mail/layout.ts'
import { nextStepWords, summariseNextStep } from '../../../../protocol/office/billing/next-step.ts'
import { measureSeparateRefund, type PayerInvoice } from '../../../../protocol/office/billing/payer-view.ts'
import { createAmountFormat } from '../../../../protocol/values/local-formats.ts'
import { showPlainPage } from '../../../engine/http/plain-page.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { isSimulated } from '../documents/invoice-sheets.ts'
import type { OwnBill } from '../own-bill.ts'

const words = {
  en: {
    invoice: 'Invoice',
    owed: 'Amount to pay:',
    pay: 'Pay by card',
    paid: 'This invoice is paid. Thank you.',
    credited: 'Nothing is owed on this invoice.',
    continued:
      'This invoice was corrected, and its charges continue on another. Your account page shows your whole bill.',
    underReview: 'The organiser is reviewing this invoice. Nothing is due for now.',
    pending: 'A card payment is being processed. Please do not pay again.',
    check: 'Check again',
    testMode: 'Card payments are in test mode. No money will move.',
    notReal: 'A payment on this invoice was not real. No money has moved for it.',
    total: 'Your total so far:',
    includes: 'This covers all that is unpaid on your bill, with any charges and tax.',
    cover: (fee: string, total: string) => `Donate ${fee} to cover the card fee (${total} in all)`,
    separateRefund: (amount: string) => `${amount} will be refunded separately, so it is not deducted here.`,
    billPaid: 'Your bill is paid. Thank you.',
    nothingDue: 'You have nothing to pay at the moment.',
    problems: {
      changed: 'Your total has just changed. Please check it again.',
      off: 'Card payments are not available. Please contact the organiser.',
      amount: 'This amount cannot be paid by card. Please contact the organiser.',
      other: 'This invoice cannot be paid by card at the moment. Please contact the organiser.',
      unavailable: 'The card service is not responding. Please try again shortly.',
      unconfirmed:
        'The card service has not confirmed a payment yet. If you have just paid, do not pay again.',
    },
  },
  es: {
    invoice: 'Factura',
    owed: 'Importe a pagar:',
    pay: 'Pagar con tarjeta',
    paid: 'Esta factura está pagada. Gracias.',
    credited: 'No se debe nada de esta factura.',
    continued:
      'Esta factura se corrigió y sus cargos continúan en otra. La página de tu cuenta muestra el total.',
    underReview: 'La organización está revisando esta factura. Por ahora no se debe nada.',
    pending: 'Se está procesando un pago con tarjeta. No vuelvas a pagar.',
    check: 'Volver a comprobar',
    testMode: 'Los pagos con tarjeta están en modo de prueba. No se moverá dinero.',
    notReal: 'Un pago de esta factura no fue real. No se ha movido dinero por él.',
    total: 'Tu total hasta ahora:',
    includes: 'Incluye todo lo pendiente en tu cuenta, con los cargos y los impuestos, si los hay.',
    cover: (fee: string, total: string) => `Donar ${fee} para cubrir la comisión (${total} en total)`,
    separateRefund: (amount: string) =>
      `Un importe de ${amount} se devolverá por separado, así que no se descuenta aquí.`,
    billPaid: 'Tu cuenta está pagada. Gracias.',
    nothingDue: 'Por ahora no tienes nada que pagar.',
    problems: {
      changed: 'Tu total acaba de cambiar. Vuelve a revisarlo.',
      off: 'El pago con tarjeta no está disponible. Ponte en contacto con la organización.',
      amount: 'Este importe no se puede pagar con tarjeta. Ponte en contacto con la organización.',
      other: 'Ahora no se puede pagar esta factura con tarjeta. Ponte en contacto con la organización.',
      unavailable: 'El servicio de tarjetas no responde. Inténtalo de nuevo en un momento.',
      unconfirmed:
        'El servicio de tarjetas aún no ha confirmado ningún pago. Si acabas de pagar, no vuelvas a hacerlo.',
    },
  },
}

export interface PayPageState {
  readonly language: MailLanguage
  /** It may come from the address, so an unknown one is ignored. */
  readonly problem: string
  readonly isTestMode: boolean
}

const writeCheckLink = (language: MailLanguage): string =>
  `<p><a href="?check">${words[language].check}</a></p>`

const writeWarnings = (notes: readonly (string | false)[]): string =>
  notes.map((note) => (note ? `<p><strong>${note}</strong></p>` : '')).join('')

/** Shows the problem, if there is one, and the form, unless the problem rules out a payment. */
function offerPayment(form: string, { language, problem }: PayPageState): string {
  const [, message] = Object.entries(words[language].problems).find(([name]) => name === problem) ?? []
  const alert = message === undefined ? '' : `<p role="alert">${escapeHtml(message)}</p>`
  if (problem === 'unconfirmed') return alert + writeCheckLink(language)
  return problem === 'off' ? alert : alert + form
}

/** `isContinued` means that some cancelled charges return, corrected, on another invoice. */
export function showPayPage(invoice: PayerInvoice, state: PayPageState, isContinued: boolean): HttpAnswer {
  const { isTestMode, language, problem } = state
  const { card, currency, issuer, number, position, status } = invoice
  const { toAsk, waiting } = position
  const text = words[language]
  const show = (lead: string, html = ''): HttpAnswer => {
    const title = [issuer?.name, `${text.invoice} ${number}`].filter(Boolean).join(': ')
    const notes = [isSimulated(invoice) && text.notReal, isTestMode && toAsk > 0 && text.testMode]
    return showPlainPage(language, title, lead, writeWarnings(notes) + html, { leavesSite: true })
  }
  if (toAsk === 0 && waiting > 0) return show(text.underReview)
  if (toAsk === 0 && isContinued) return show(text.continued)
  if (toAsk === 0) return show(status === 'paid' ? text.paid : text.credited)
  if (card?.status === 'pending' || problem === 'pending') return show(text.pending, writeCheckLink(language))
  const owed = `${text.owed} ${createAmountFormat(currency, language, 'currency')(toAsk)}`
  return show(owed, offerPayment(`<form method="post"><button>${text.pay}</button></form>`, state))
}

export function showBillPage(
  { account, bill }: OwnBill,
  organisation: string | undefined,
  state: PayPageState,
): HttpAnswer {
  const { balance, collection, currency, feeCover, next } = bill
  const { isTestMode, language, problem } = state
  const text = words[language]
  const stepWords = nextStepWords[language]
  const money = createAmountFormat(currency, language, 'currency')
  const paragraph = (content: string | undefined): string => (content ? `<p>${escapeHtml(content)}</p>` : '')
  const show = (lead: string, html = ''): HttpAnswer => {
    const title = [organisation, bill.title].filter(Boolean).join(': ')
    const notes = [
      account.invoices.some(isSimulated) && text.notReal,
      isTestMode && balance > 0 && text.testMode,
    ]
    const link = `<p><a href="../#/bids">${stepWords.openBill}</a></p>`
    return showPlainPage(language, title, lead, writeWarnings(notes) + html + link, { leavesSite: true })
  }

  if (next.type === 'await_review') return show(text.underReview)
  if (next.type === 'nothing_due') {
    const isPaid = !bill.hasUninvoiced && account.invoices.some(({ status }) => status === 'paid')
    return isPaid ? show(text.billPaid, paragraph(collection)) : show(text.nothingDue)
  }
  if (next.type === 'await_bank' || problem === 'pending') return show(text.pending, writeCheckLink(language))

  const total = `${text.total} ${money(balance)}`
  const refund = measureSeparateRefund(bill)
  const refundNote = refund > 0 ? paragraph(text.separateRefund(money(refund))) : ''
  if (next.type !== 'pay_by_card')
    return show(total, refundNote + paragraph(next.instructions ?? summariseNextStep(next, language)))

  const button = (label: string, query = ''): string =>
    `<form method="post" action="?balance=${balance}${query}"><button>${escapeHtml(label)}</button></form>`
  const cover = feeCover ? button(text.cover(money(feeCover), money(balance + feeCover)), '&amp;cover') : ''
  const forms = button(`${stepWords.pay} ${money(balance)}`) + cover
  return show(total, refundNote + offerPayment(forms, state) + paragraph(text.includes))
}
