/** HTTP handlers for card payments: Checkout, saved cards, charges and Stripe's webhook. Source: docs/reference/billing.md. */

import { uniqBy } from 'es-toolkit'
import { StripeCallError } from '../../../../lib/stripe/errors.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { CardCheckBody, ChargeOutcome, ChargesBody } from '../../../../protocol/office/billing/cards.ts'
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { type BillingBookView, reads } from '../../../../state-cluster/index.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { identityOf } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers, Resources } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { listUnreached } from '../../mail/reach.ts'
import { findCovered } from '../customers/debtors.ts'
import { findInvoice, readInvoices } from '../invoice-reader.ts'
import { describeCard } from '../provider-payments.ts'
import { type Cards, explainNoCards, findCards } from './cards.ts'
import { type CardContext, findBaseUrl, openCheckout, requireOwedToUs } from './open-checkout.ts'
import { payLinkHandlers } from './pay-links.ts'
import { recordNotice } from './reconciliation.ts'
import { checkCard, openSetup, readCard } from './saved-cards.ts'
import { CardRefusal } from './stripe-link.ts'

/** Attempts that are written to the book at a time. */
const chargesPerStep = 50

export function cardHandlers(context: CardContext) {
  const withInvoice = (
    call: Call,
    { invoice }: Resources['invoice'],
    use: (cards: Cards, invoice: InvoiceBody) => Promise<object>,
  ): Promise<HttpAnswer> => withCards(context, call, (cards) => use(cards, requireOwedToUs(invoice)))
  const withPaddle = async (
    call: Call,
    book: BillingBookView,
    bidderId: SubjectId | undefined,
    use: (cards: Cards, holder: { bookId: string; payerId: SubjectId }) => Promise<object>,
  ): Promise<HttpAnswer> => {
    const payerId = bidderId ?? subjectOf(identityOf(call))
    if (book.kind !== 'sale') return problemAnswer('sale_not_found')
    if (
      (await call.cluster.read(reads.paddle, { saleId: book.id as SaleId, bidderId: payerId })) === undefined
    )
      return problemAnswer('not_admitted', { detail: 'request a paddle first, with POST /sales/:id/paddle' })
    return await withCards(context, call, (cards) => use(cards, { bookId: book.id, payerId }))
  }
  const readAgain = async (call: Call, invoice: InvoiceBody) =>
    (await findInvoice(call, invoice.id))?.invoice ?? invoice

  return {
    openCardCheckout: (call, { returnTo, amount, wholeBill }, found) =>
      withInvoice(call, found, async (cards, invoice) => ({
        url: await openCheckout(context, cards, call, invoice, {
          backPath: returnTo === undefined ? undefined : `/${returnTo}`,
          amount,
          wholeBill,
        }),
      })),
    checkCardPayment: (call, _, found) =>
      withInvoice(call, found, async ({ collector, link }, invoice) => {
        await link.forRequest(() => collector.check(invoice))
        return await readAgain(call, invoice)
      }),
    chargeInvoice: (call, _, found) =>
      withInvoice(call, found, async (cards, invoice) => {
        const [outcome] = await charge(cards, call, [invoice])
        return { ...(await readAgain(call, invoice)), outcome }
      }),
    chargeInvoices: (call, _, book) =>
      withCards(context, call, (cards) => chargeAll(context, cards, call, book)),
    openCardSetup: (call, { returnTo }, book) =>
      withPaddle(call, book, undefined, async ({ link }, holder) => {
        const { currency, id } = book
        const backUrl = `${findBaseUrl(context, call)}/${returnTo ?? `#/sale/${encodeURIComponent(id)}`}`
        return { url: await link.forRequest(() => openSetup(link, holder, currency, backUrl)) }
      }),
    checkSavedCard: (call, { bidderId }, book) =>
      withPaddle(call, book, bidderId, async ({ link }, holder): Promise<CardCheckBody> => {
        await link.forRequest(() => checkCard(link, holder))
        const card = await readCard(link, holder)
        return card === undefined ? {} : { card: describeCard(card) }
      }),
    ...payLinkHandlers(context),
    receiveStripeEvent: (call, body) => receiveEvent(context, call, body),
  } satisfies Partial<Handlers>
}

async function withCards(
  context: CardContext,
  call: Call,
  use: (cards: Cards) => Promise<object>,
): Promise<HttpAnswer> {
  const cards = findCards(context, call.params['id'])
  if (cards === undefined) return problemAnswer('cards_off', { detail: explainNoCards(call.params['id']) })
  try {
    return jsonAnswer(200, await use(cards))
  } catch (error) {
    const detail = (error as Error).message
    if (error instanceof CardRefusal) return problemAnswer('card_refused', { detail })
    if (!(error instanceof StripeCallError)) throw error
    return problemAnswer(error.retryable ? 'stripe_unavailable' : 'card_refused', { detail })
  }
}

/** An invoice whose outcome is not known in time counts as pending. */
async function charge(
  { collector, link }: Cards,
  call: Call,
  invoices: readonly InvoiceBody[],
): Promise<ChargeOutcome[]> {
  const outcomes = invoices.map((): ChargeOutcome => 'pending')
  const running: Promise<void>[] = []
  let failure: unknown
  const begin = async (invoice: InvoiceBody, at: number): Promise<void> => {
    const { outcome } = await collector.charge(invoice, subjectOf(identityOf(call)))
    const keep = (result: ChargeOutcome): void => {
      outcomes[at] = result
    }
    running.push(
      outcome.then(keep, async (error: unknown) => {
        // Without an undecided attempt nothing will follow, so the caller must learn of the failure.
        const found = await findInvoice(call, invoice.id).catch(() => undefined)
        if (found?.invoice.card?.status !== 'pending') failure ??= error
      }),
    )
  }
  for (let from = 0; from < invoices.length; from += chargesPerStep)
    await Promise.all(invoices.slice(from, from + chargesPerStep).map((one, at) => begin(one, from + at)))
  await link.waitFor(Promise.all(running))
  if (failure !== undefined) throw failure
  return [...outcomes]
}

const nameBuyers = (invoices: readonly InvoiceBody[]) =>
  uniqBy(invoices, ({ bidderId }) => bidderId).map(({ bidderId, name }) => ({
    bidderId,
    ...(name && { name }),
  }))

async function chargeAll(
  { mailer }: CardContext,
  cards: Cards,
  call: Call,
  book: BillingBookView,
): Promise<ChargesBody> {
  const { invoices } = await readInvoices(call, book)
  const owed = invoices.filter(({ balance, payeeId }) => balance > 0 && payeeId === undefined)
  const payerIds = [...new Set(owed.map(({ bidderId }) => bidderId))]
  const covered = await findCovered(call.cluster, book, payerIds)
  const due = owed.filter(({ bidderId }) => !covered.has(bidderId))
  const outcomes = await charge(cards, call, due)
  const count = (...kinds: readonly ChargeOutcome[]): number =>
    outcomes.filter((one) => kinds.includes(one)).length
  const charged = count('charged')
  const pending = count('pending')
  const failed = count('declined', 'needs_buyer')
  const inCredit = nameBuyers(owed.filter(({ bidderId }) => covered.has(bidderId)))

  const receipted = nameBuyers(due.filter((_, at) => outcomes[at] === 'charged' && mailer !== undefined))
  const unreached = await listUnreached({ mailer }, call, receipted, { kind: 'RECEIPT', about: book.id })
  const withoutReceipt = receipted.filter((one) =>
    unreached.some(({ bidderId }) => bidderId === one.bidderId),
  )
  return {
    charged,
    pending,
    failed,
    skipped: owed.length - charged - pending - failed,
    ...(inCredit.length > 0 && { inCredit }),
    ...(withoutReceipt.length > 0 && { withoutReceipt }),
  }
}

/** Responds with 200 only when the event is recorded or of no use, because Stripe sends any other again. */
async function receiveEvent(context: CardContext, call: Call, body: Uint8Array): Promise<HttpAnswer> {
  const { cards, config } = context
  if (cards === undefined || config.stripeWebhookSecret === undefined)
    return problemAnswer('not_found', { detail: 'the operator must set MARTILLO_STRIPE_WEBHOOK_SECRET' })
  const { link } = cards
  const signature = call.request.header('stripe-signature')
  const notice = (await link.connect()).readWebhook(body, signature, config.stripeWebhookSecret)
  link.parts.metrics.stripeWebhooks.add(1, { outcome: typeof notice === 'string' ? notice : 'accepted' })
  if (notice === 'forged') {
    const detail =
      "the signature is wrong or too old: check MARTILLO_STRIPE_WEBHOOK_SECRET and this server's clock"
    link.warn('stripe_webhook_refused', notice, detail)
    return problemAnswer('field_invalid', { detail })
  }
  return await withCards(context, call, async () => {
    if (notice !== 'ignored') await link.forRequest(() => recordNotice(link, notice))
    return { received: true }
  })
}
