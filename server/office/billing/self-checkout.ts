/** HTTP handlers with which guests read their own total and have it invoiced. Source: docs/internals/spec.md GUEST6, GUEST7. */

import { maxBy, sortBy, uniqBy } from 'es-toolkit'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { StripeCallError } from '../../../lib/stripe/errors.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import { toPayerView } from '../../../protocol/office/billing/payer-view.ts'
import type { BillBody, BillsBody, CardSaleBody, CheckedOutBody } from '../../../protocol/office/door.ts'
import { listCloses } from '../../../protocol/sales/sale-modes.ts'
import {
  type BillingBookView,
  type InvoiceView,
  type Rejected,
  reads,
  type SaleView,
} from '../../../state-cluster/index.ts'
import { owns, subjectOf } from '../../engine/auth/caller.ts'
import { expireAfter } from '../../engine/dependencies.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { identityOf, requestOf } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readJoinedSales } from '../directory/account-use.ts'
import { readPaddleSales, readPersonBooks, sortLatestFirst } from '../directory/person-books.ts'
import { type ResolvedPerson, resolvePerson } from '../directory/resolved-person.ts'
import { type Cards, findCards } from './cards/cards.ts'
import { proposeToBook } from './find-book.ts'
import { type Issuer, issueInvoices } from './issue-invoices.ts'
import { LatestBills } from './latest-bills.ts'
import { type BillRequest, findBilledBook, isBeyondCharging, readBill } from './own-bill.ts'
import { describeCard, readSavedCards } from './provider-payments.ts'
import { readInvoicePosition } from './read-position.ts'

interface Context extends Pick<Issuer, 'config'> {
  readonly cards: Cards | undefined
  readonly clock: Clock
}

const dayMs = 86_400_000

export function selfCheckoutHandlers(context: Context) {
  return {
    listBills: (call) => listBills(context, call),
    checkOut: (call, body, book) => checkOut(context, call, book, body),
  } satisfies Partial<Handlers>
}

function requestOwnBill(context: Context, call: Call, book: BillingBookView): BillRequest {
  const takesCards = findCards(context, book.id) !== undefined
  return { cluster: call.cluster, book, guestId: subjectOf(identityOf(call)), takesCards }
}

async function listBills(context: Context, call: Call<HttpQueryOf<'bills'>>): Promise<HttpAnswer> {
  const { cluster, params } = call
  const subject = subjectOf(identityOf(call))
  if (!owns(call.identity, params['id'])) return problemAnswer('not_found')

  if (call.query.about !== undefined) {
    const book = await findBilledBook(cluster, call.query.about)
    const found = book && (await readBill(requestOwnBill(context, call, book)))
    return jsonAnswer(200, { bills: found ? [found.bill] : [] } satisfies BillsBody)
  }

  const person = await resolvePerson(cluster, subject)
  // No book names somebody who has paid a deposit and bought nothing.
  const withDeposits = (await readPaddleSales(cluster, person))
    .filter(({ hasDeposit }) => hasDeposit)
    .map(({ saleId }) => ({ bookId: saleId, changedAtMs: 0, mayBeOpen: true, mayBeSale: true }))
  const named = await readPersonBooks(cluster, person)
  // A new dispute opens no balance, but it brings its book to the front.
  const books = uniqBy([...sortLatestFirst(named), ...withDeposits], ({ bookId }) => bookId)

  const isOpen = ({ balance, depositToRefund, position }: BillBody): boolean =>
    balance !== 0 || position.waiting > 0 || position.withheld !== undefined || depositToRefund !== undefined
  const open: BillBody[] = []
  const settled = new LatestBills(call.query.settled)
  const beyondCharging = new Set<string>()
  for (const { bookId, changedAtMs, mayBeOpen, mayBeSale } of books) {
    const hasRoom = settled.mayInclude(changedAtMs)
    if (!mayBeSale || !(mayBeOpen || hasRoom)) continue
    const { book } = await cluster.read(reads.billingBook, { bookId })
    const found =
      book?.kind === 'sale' && !book.isDraft && (await readBill(requestOwnBill(context, call, book)))
    if (!found) continue
    if (found.account.invoices.some(isBeyondCharging)) beyondCharging.add(bookId)
    if (isOpen(found.bill)) open.push(found.bill)
    else if (hasRoom && found.bill.lines.length > 0)
      settled.add(found.bill, found.account.invoices, changedAtMs)
  }

  // Other people's payments change a book too, and must not move a bill on the page.
  const joined = [...named, ...withDeposits].map(({ bookId }) => bookId)
  const bills = [open, settled.list()].flatMap((some) => sortBy(some, [({ id }) => -joined.indexOf(id)]))
  const cardSales = (await listCardSales(context, call, person)).filter(({ id }) => !beyondCharging.has(id))
  return jsonAnswer(200, { bills, ...(cardSales.length > 0 && { cardSales }) } satisfies BillsBody)
}

/** A sale counts until three days after its last date. Without dates, it counts for 90 days after it was made. */
function findEndMs({ madeMs, terms }: SaleView): number {
  const opens = [terms, ...(terms.sections ?? [])].flatMap(({ opensAtMs }) => opensAtMs ?? [])
  const dates = [...opens, ...listCloses(terms)]
  return dates.length === 0 ? madeMs + 90 * dayMs : Math.max(...dates) + 3 * dayMs
}

/** A shared bill is charged only to the card of its payer, so a partner is offered none. */
async function listCardSales(context: Context, call: Call, person: ResolvedPerson): Promise<CardSaleBody[]> {
  const { cluster } = call
  const bidderId = subjectOf(identityOf(call))
  if (context.cards === undefined) return []
  const found: CardSaleBody[] = []
  for (const sale of await readJoinedSales(cluster, person)) {
    const { id, stage, terms } = sale
    const leftMs = findEndMs(sale) - context.clock.nowMs()
    if (stage === 'draft' || findCards(context, id) === undefined || leftMs <= 0) continue
    expireAfter(call, leftMs)

    const paddle = await cluster.read(reads.paddle, { saleId: id, bidderId })
    if (paddle?.linkedTo !== undefined || paddle?.status === 'refused' || paddle?.status === 'blocked')
      continue
    const card = (await readSavedCards(cluster, id, [bidderId])).get(bidderId)
    found.push({ id, title: terms.title, ...(card && { card: describeCard(card) }) })
  }
  return found
}

const refusals = {
  not_admitted: 'you have no bill in this sale',
  balance_changed: 'the bill has changed: read it again',
  card_refused: 'a card payment is waiting for the bank: do not pay again',
}

type Checkout =
  | { readonly type: 'invoiced'; readonly bill: CheckedOutBody }
  | { readonly type: 'refused'; readonly code: keyof typeof refusals }
  | { readonly type: 'rejected'; readonly rejection: Rejected }

async function checkOut(
  context: Context,
  call: Call,
  book: BillingBookView,
  body: HttpBodyOf<'checkOut'>,
): Promise<HttpAnswer> {
  const result = await invoiceBill(context, call, requestOwnBill(context, call, book), body)
  if (result.type === 'rejected') return rejectionAnswer(result.rejection)
  if (result.type === 'refused') return problemAnswer(result.code, { detail: refusals[result.code] })
  return jsonAnswer(200, result.bill)
}

/** Invoices what a guest owes so far. Each step finds its earlier result, so the request can be repeated after any failure. */
export async function invoiceBill(
  { cards, config }: Omit<Context, 'clock'>,
  call: Call,
  wanted: BillRequest,
  { balance, coverFee = false }: HttpBodyOf<'checkOut'>,
): Promise<Checkout> {
  const { book, cluster, guestId } = wanted
  const first = await readBill(wanted)
  if (first === undefined) return { type: 'refused', code: 'not_admitted' }
  const payerId = first.account.bidderId

  // The guest or their partner may have just paid on a page whose result has not arrived.
  await cards?.link
    .forRequest(() => cards.collector.check({ bidderId: payerId, bookId: book.id }))
    .catch((error: unknown) => {
      if (!(error instanceof StripeCallError)) throw error
    })
  const { bill: before } = (await readBill(wanted)) ?? first
  if ((balance ?? before.balance) !== before.balance) return { type: 'refused', code: 'balance_changed' }
  if (before.card === 'pending') return { type: 'refused', code: 'card_refused' }

  const amount = coverFee ? (before.feeCover ?? 0) : 0
  if (amount !== before.unpaidCover) {
    const asGuest = { subject: guestId, operator: false, ...requestOf(call) }
    const covered = await proposeToBook(call, { type: 'cover_card_fee', ...asGuest, bookId: book.id, amount })
    if (!covered.ok) return { type: 'rejected', rejection: covered }
  }

  const issued = await issueInvoices({ cluster, config }, book.id, { payerId })
  if (!issued.ok) return { type: 'rejected', rejection: issued }
  const { account, bill } = (await readBill(wanted)) ?? first
  if (bill.balance > (balance ?? bill.balance)) return { type: 'refused', code: 'balance_changed' }

  const measureAsked = (invoice: InvoiceView): number => toPayerView(readInvoicePosition(invoice)).toAsk
  const open = account.invoices.filter((one) => measureAsked(one) > 0 && one.payeeId === undefined)
  const invoiceId = maxBy(open, measureAsked)?.id
  return { type: 'invoiced', bill: { ...bill, ...(invoiceId && { invoiceId }) } }
}
