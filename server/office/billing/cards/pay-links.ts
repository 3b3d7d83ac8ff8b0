/**
 * Handlers for the links that pay an invoice, or a winner's current total, without a sign-in.
 *
 * Mail scanners open links, so only a POST issues an invoice or starts a payment. Source: docs/internals/spec.md PAY2.
 */

import { StripeCallError } from '../../../../lib/stripe/errors.ts'
import { isLiveKey } from '../../../../lib/stripe/settings.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { PayerInvoice } from '../../../../protocol/office/billing/payer-view.ts'
import { reads } from '../../../../state-cluster/index.ts'
import { problemAnswer } from '../../../engine/http/answers.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { readIsContinued } from '../documents/mailed-balance.ts'
import { findPayerInvoice, readIssuer } from '../invoice-reader.ts'
import { type BillRequest, findBilledBook, readBill } from '../own-bill.ts'
import { invoiceBill } from '../self-checkout.ts'
import { findCards } from './cards.ts'
import { type CardContext, type CheckoutOptions, openCheckout, requireOwedToUs } from './open-checkout.ts'
import { type PayPageState, showBillPage, showPayPage } from './pay-page.ts'
import { CardRefusal } from './stripe-link.ts'

/** How long the pay page waits for Stripe before it shows what the book has. */
const pageWaitMs = 5_000

const refuseLink = (): HttpAnswer =>
  problemAnswer('not_found', {
    detail: 'This link is not valid. Pay the invoice from your account page, or ask for it again.',
  })

const redirect = (location: string): HttpAnswer => ({
  status: 303,
  headers: { Location: location, 'Cache-Control': 'no-store' },
  body: '',
})

export function payLinkHandlers(context: CardContext) {
  const findLinkedInvoice = (call: Call): Promise<PayerInvoice | undefined> =>
    readCurrentInvoice(call, context.mailLinks.readPayToken(call.params['token'] ?? ''))

  return {
    async showPayPage(call) {
      const wanted = await findLinkedBill(context, call)
      if (wanted !== undefined) return await showBill(context, call, wanted)
      const invoice = await findLinkedInvoice(call)
      return invoice === undefined ? refuseLink() : await showInvoice(context, call, invoice)
    },

    async payByLink(call) {
      const wanted = await findLinkedBill(context, call)
      if (wanted !== undefined) return await payBill(context, call, wanted)
      const invoice = await findLinkedInvoice(call)
      return invoice === undefined ? refuseLink() : await redirectToStripe(context, call, invoice)
    },
  } satisfies Partial<Handlers>
}

/** The link of a reissued invoice leads to the same debt under its new number. */
async function readCurrentInvoice(
  { cluster }: Call,
  id: string | undefined,
): Promise<PayerInvoice | undefined> {
  let invoice = id === undefined ? undefined : await findPayerInvoice(cluster, id)
  while (invoice?.replacedBy !== undefined && invoice.balance === 0)
    invoice = await findPayerInvoice(cluster, invoice.replacedBy.id)
  return invoice
}

async function findLinkedBill(
  context: CardContext,
  { cluster, params }: Call,
): Promise<BillRequest | undefined> {
  const named = context.mailLinks.readBillToken(params['token'] ?? '')
  if (named === undefined) return undefined
  const book = await findBilledBook(cluster, named.bookId)
  return (
    book && { cluster, book, guestId: named.guestId, takesCards: findCards(context, book.id) !== undefined }
  )
}

/** For a payer who is back from Stripe, this first records what became of their payment of `debt`. */
async function readPageState(
  { cards, config: { stripeKey } }: CardContext,
  { cluster, request }: Call,
  readerId: SubjectId,
  debt: Pick<PayerInvoice, 'bidderId' | 'bookId'> | undefined,
): Promise<PayPageState> {
  const query = new URLSearchParams(request.query)
  let problem = cards !== undefined ? (query.get('problem') ?? '') : 'off'
  if (cards !== undefined && problem !== 'off' && query.has('check') && debt !== undefined)
    await cards.link
      .forRequest(() => cards.collector.check(debt), pageWaitMs)
      .catch((error: unknown) => {
        if (!(error instanceof StripeCallError)) throw error
        problem = 'unconfirmed'
      })

  const person = await cluster.read(reads.person, { buyerId: readerId })
  const language = person?.language ?? (/^es\b/i.test(request.header('accept-language')) ? 'es' : 'en')
  return { language, problem, isTestMode: stripeKey !== undefined && !isLiveKey(stripeKey) }
}

async function showInvoice(context: CardContext, call: Call, known: PayerInvoice): Promise<HttpAnswer> {
  const state = await readPageState(context, call, known.bidderId, known.balance > 0 ? known : undefined)
  const invoice = (await readCurrentInvoice(call, known.id)) ?? known
  return showPayPage(invoice, state, await readIsContinued(call.cluster, invoice))
}

async function showBill(context: CardContext, call: Call, wanted: BillRequest): Promise<HttpAnswer> {
  const known = await readBill(wanted)
  if (known === undefined) return refuseLink()

  const debt = { bookId: wanted.book.id, bidderId: known.account.bidderId }
  const state = await readPageState(context, call, wanted.guestId, known.bill.balance > 0 ? debt : undefined)
  const { name } = await readIssuer(call.cluster)
  return showBillPage((await readBill(wanted)) ?? known, name, state)
}

/** The page's form names the balance that it showed. If the bill has changed since, the guest sees the page again. */
async function payBill(context: CardContext, call: Call, wanted: BillRequest): Promise<HttpAnswer> {
  if ((await readBill(wanted))?.bill.card !== 'offered') return redirect('?check')

  const query = new URLSearchParams(call.request.query)
  const result = await invoiceBill(context, call, wanted, {
    coverFee: query.has('cover'),
    ...(query.has('balance') && { balance: Number(query.get('balance')) }),
  })
  if (result.type === 'rejected') return redirect('?problem=other')
  if (result.type === 'refused') return redirect('?problem=changed')

  const invoice = await readCurrentInvoice(call, result.bill.invoiceId)
  if (invoice === undefined) return redirect('?problem=other')
  const backPath = `${context.mailLinks.buildBillPath(wanted.book.id, wanted.guestId)}?check`
  return await redirectToStripe(context, call, invoice, { backPath, wholeBill: true, paidBy: wanted.guestId })
}

async function redirectToStripe(
  context: CardContext,
  call: Call,
  invoice: PayerInvoice,
  options?: CheckoutOptions,
): Promise<HttpAnswer> {
  const cards = findCards(context, invoice.id)
  if (cards === undefined) return redirect('?problem=off')
  try {
    return redirect(await openCheckout(context, cards, call, requireOwedToUs(invoice), options))
  } catch (error) {
    if (error instanceof CardRefusal) return redirect(`?problem=${error.why}`)
    if (error instanceof StripeCallError)
      return redirect(`?problem=${error.retryable ? 'unavailable' : 'other'}`)
    throw error
  }
}
