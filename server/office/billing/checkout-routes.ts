/**
 * HTTP handlers of the checkout desk: finding a buyer, extra lines, and the day's takings.
 *
 * Source: docs/reference/billing.md.
 */

import type { Clock } from '../../../lib/runtime/clock.ts'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import { matchPerson } from '../../../protocol/auctions/search.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { paymentMethods, waitingLinesMax } from '../../../protocol/office/billing/invoice-terms.ts'
import type {
  CheckoutBody,
  CheckoutBuyerBody,
  ExtraLineBody,
  MethodTotalBody,
  TillBody,
} from '../../../protocol/office/billing/invoices.ts'
import { netPosition } from '../../../protocol/office/billing/position-terms.ts'
import { formatLocalTime, parseLocalTime } from '../../../protocol/values/local-time.ts'
import {
  type BillingBookView,
  bookIdOfRecord,
  type PayerView,
  reads,
  type TakingView,
} from '../../../state-cluster/index.ts'
import { dependOnDate } from '../../engine/dependencies.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { invalid } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { entriesPerRead } from '../directory/directory.ts'
import { resolvePerson } from '../directory/resolved-person.ts'
import { readQuery } from '../directory/search.ts'
import { readStaffNames } from '../directory/staff-names.ts'
import { capSum, markCapped } from './capped-sums.ts'
import { addOtherDebts } from './customers/debtors.ts'
import { readSaleDeposits } from './due-deposits.ts'
import { readHeldLots } from './far-disputes.ts'
import { sendToBook } from './find-book.ts'
import { addHolds, describeInvoices, disclose, readIssuer, readRecipients } from './invoice-reader.ts'
import { sumUninvoiced } from './read-position.ts'

/** Buyers in the result of one search. */
const buyersShown = 20
const notALot = 'lineId and part are for a discount on a lot of this buyer that is not invoiced yet'
const lineNames = { shipping: 'Shipping', donation: 'Donation', discount: 'Discount', other: 'Other' }

export function checkoutHandlers({ clock }: { readonly clock: Clock }) {
  return {
    searchCheckout: (call, _, book) => searchCheckout(call, book),
    addInvoiceLine: (call, body, book) => addLine(call, book, body),
    removeInvoiceLine: (call, _, book) => removeLine(call, book),
    getTill: (call, _, book) => getTill(call, book, dependOnDate(call, clock.nowMs())),
  } satisfies Partial<Handlers>
}

const sum = (amounts: readonly number[]): number =>
  capSum(amounts.reduce((all, amount) => all + BigInt(amount), 0n))

/** A partner's name leads to the shared bill. A merged id leads to its person's, after any bill that is left under that id. */
async function listBills(
  { cluster, query: { bidderId } }: Call<HttpQueryOf<'checkout'>>,
  { id: bookId }: BillingBookView,
  personIds: readonly SubjectId[],
): Promise<readonly SubjectId[]> {
  const isOwnId = bidderId !== undefined && (await resolvePerson(cluster, bidderId)).id === bidderId
  if (isOwnId) return personIds

  const payerIds = (await cluster.read(reads.billedPayers, { bookId, personIds })).slice(0, 5 * buyersShown)
  return payerIds.sort((one, other) => Number(other === bidderId) - Number(one === bidderId))
}

async function searchCheckout(
  call: Call<HttpQueryOf<'checkout'>>,
  book: BillingBookView,
): Promise<HttpAnswer> {
  const { cluster, query } = call
  const found =
    query.bidderId === undefined ? await findPayers(call, book, query.q ?? '') : [query.bidderId as SubjectId]
  const payerIds = await listBills(call, book, found.slice(0, buyersShown))
  const [accounts, people] = await Promise.all([
    cluster.read(reads.payerAccounts, { bookId: book.id, payerIds }),
    readRecipients(cluster, payerIds, true),
  ])
  const described = await describeInvoices(
    call,
    book,
    accounts.flatMap(({ invoices }) => invoices),
  )
  const held = await Promise.all(
    accounts.map((account) => readHeldLots(call, book, account, account.purchases)),
  )
  const buyers = accounts.map((account, at): CheckoutBuyerBody => {
    const { bidderId, deposit, lines, paddle, prepaid, purchases, stillBidding, taxExempt } = account
    const invoices = described.filter((invoice) => invoice.bidderId === bidderId)
    const { email, name } = disclose(call, account, people.get(bidderId)) ?? invoices.at(-1) ?? {}
    const position = account.position
    const balance = netPosition(position)
    const total = sumUninvoiced(account)
    return {
      bidderId,
      ...(paddle !== undefined && { paddle }),
      ...(name !== undefined && { name }),
      ...(email !== undefined && { email }),
      ...(prepaid > 0 && { prepaid }),
      ...(account.unapplied !== undefined && { unapplied: account.unapplied }),
      ...(account.depositToRefund !== undefined && { depositToRefund: account.depositToRefund }),
      ...markCapped({ balance, total }),
      position,
      taxExempt,
      ...(account.taxExemptLater && { taxExemptLater: true }),
      uninvoiced: { purchases: addHolds(purchases, held[at]), lines, total },
      invoices,
      deposit,
      balance,
      stillBidding,
    }
  })
  const deposits = query.bidderId || query.q ? undefined : await readSaleDeposits(call, book)
  return jsonAnswer(200, {
    currency: book.currency,
    buyers: await addOtherDebts(call, book, buyers),
    hasMore: found.length > buyersShown,
    ...(deposits && { deposits }),
  } satisfies CheckoutBody)
}

async function findPayers(
  call: Call,
  { id: bookId }: BillingBookView,
  text: string,
): Promise<readonly SubjectId[]> {
  const { cluster } = call
  const query = await readQuery(cluster, bookId, text)
  if (query.text === '') {
    const found: SubjectId[] = []
    const pages = iteratePages((after: number = 0) =>
      cluster.read(reads.waitingPayers, { bookId, withOpen: true, after, limit: buyersShown + 1 }),
    )
    for await (const page of pages) {
      found.push(...page.payerIds)
      if (found.length > buyersShown) break
    }
    return found
  }
  const everybody = await readEverybody(call, bookId)
  const exact = everybody.filter(
    ({ bidderId, paddle }) =>
      (paddle !== undefined && paddle === query.paddle) || (!query.isPaddleOnly && bidderId === query.text),
  )
  const others = query.isPaddleOnly ? [] : everybody
  const people = await readRecipients(
    cluster,
    others.map(({ bidderId }) => bidderId),
    true,
  )
  const matches = matchPerson(query.text)
  const named = others.filter((payer) => {
    const person = disclose(call, payer, people.get(payer.bidderId))
    return person !== undefined && matches({ name: '', ...person })
  })
  return [...new Set([...exact, ...named].map(({ bidderId }) => bidderId))]
}

/** The book's payers, and then the other holders of paddles. */
async function readEverybody({ cluster }: Call, bookId: string): Promise<PayerView[]> {
  const everybody = new Map<SubjectId, PayerView>()
  const pages = iteratePages((after: number = 0) => cluster.read(reads.bookPayers, { bookId, after }))
  for await (const page of pages) for (const payer of page.payers) everybody.set(payer.bidderId, payer)
  for (let after = 0; ;) {
    const page =
      (await cluster.read(reads.paddles, { saleId: bookId as SaleId, after, limit: entriesPerRead })) ?? []
    for (const { bidderId, disclosure = 'id', paddle } of page)
      if (!everybody.has(bidderId)) everybody.set(bidderId, { bidderId, paddle, disclosure })
    if (page.length < entriesPerRead) return [...everybody.values()]
    after = page.at(-1)?.paddle ?? after
  }
}

async function addLine(
  call: Call,
  book: BillingBookView,
  body: HttpBodyOf<'addInvoiceLine'>,
): Promise<HttpAnswer> {
  const { amount, bidderId, kind, description = lineNames[kind], taxable: isTaxable = false } = body
  const { lineId: lotId, part } = body
  if (lotId === undefined ? part !== undefined : bookIdOfRecord(lotId) !== book.id) return invalid(notALot)
  const line = {
    payerId: bidderId,
    kind,
    description,
    amount,
    isTaxable,
    ...(lotId && { lineId: lotId }),
    ...(part && { part }),
  }
  const reply = await sendToBook(call, book, 'add_invoice_line', { ...line })
  if (!reply.ok)
    return rejectionAnswer(reply, {
      details: {
        not_admitted: 'this person has no paddle and no purchase in this sale: add them first',
        terms_invalid: lotId
          ? notALot
          : reply.field === 'chargeClass'
            ? 'these lots have different rates of tax: choose the lot that gets the discount'
            : 'the sale is a draft, its tax rate is unknown, or the amount with tax exceeds the largest amount',
        limit_exceeded: `${waitingLinesMax} lines are waiting for this buyer: issue the invoice first`,
        over_balance:
          reply.field === 'tax'
            ? 'the discount would take off more tax than was charged: choose its lot, or leave out the tax'
            : lotId
              ? `the discount is more than is left of the lot's ${part ?? 'total'}`
              : 'the discount is more than what is not invoiced yet: to reduce an issued invoice, use a credit note',
      },
    })
  const lineId = reply.type === 'invoice_record' ? reply.id : ''
  const added = await call.cluster.read(reads.invoiceLine, { bookId: book.id, lineId })
  if (added === undefined) throw new Error(`book ${book.id} lacks its new line`)
  return jsonAnswer(201, { ...added, bidderId } satisfies ExtraLineBody)
}

async function removeLine(call: Call, book: BillingBookView): Promise<HttpAnswer> {
  const lineId = call.params['lineId'] ?? ''
  const line =
    bookIdOfRecord(lineId) === book.id &&
    (await call.cluster.read(reads.invoiceLine, { bookId: book.id, lineId }))
  if (!line || line.kind === 'lot')
    return problemAnswer('not_found', { detail: 'this sale has no such extra line' })
  const reply = await sendToBook(call, book, 'remove_invoice_line', { lineId })
  if (reply.ok) return { status: 204, headers: {}, body: '' }
  return rejectionAnswer(reply, {
    details: { state_changed: 'the line is on an invoice: cancel it with a credit note' },
  })
}

type Taking = Omit<TakingView, 'kind'> & { readonly kind: TakingView['kind'] | 'payout' }

async function getTill(
  call: Call<HttpQueryOf<'till'>>,
  book: BillingBookView,
  nowMs: number,
): Promise<HttpAnswer> {
  const { cluster } = call
  const [{ timeZone }, names] = await Promise.all([readIssuer(cluster), readStaffNames(cluster)])
  const day = call.query.day ?? formatLocalTime(nowMs, timeZone).slice(0, 10)
  const fromMs = parseLocalTime(`${day} 00:00`, timeZone)?.atMs
  if (fromMs === undefined || fromMs < 0) return invalid('day must be a date such as 2027-03-06')
  const nextDay = new Date(Date.parse(day) + 86_400_000).toISOString().slice(0, 10)
  const toMs = parseLocalTime(`${nextDay} 00:00`, timeZone)?.atMs ?? fromMs
  const payouts = await cluster.read(reads.cashPayouts, { bookId: book.id, fromMs, toMs })
  const all = payouts.map((payout): Taking => ({ ...payout, kind: 'payout', method: 'cash' }))
  const pages = iteratePages((after: number = 0) =>
    cluster.read(reads.takings, { bookId: book.id, fromMs, toMs, after }),
  )
  for await (const page of pages)
    all.push(...page.takings.filter(({ method }) => paymentMethods.some((one) => one === method)))
  const totals = sumByMethod(all)
  const cashiers = [...new Set(all.map(({ by }) => by))].map((by) => {
    const byName = by && names.get(by)
    return {
      ...(by && { by }),
      ...(byName && { byName }),
      ...sumByMethod(all.filter((one) => one.by === by)),
    }
  })
  return jsonAnswer(200, {
    day,
    timeZone,
    currency: book.currency,
    cashiers,
    ...totals,
    ...markCapped(totals),
  } satisfies TillBody)
}

function sumTakings(takings: readonly Taking[]): Omit<MethodTotalBody, 'method'> {
  const sumOf = (kind: Taking['kind']): number =>
    sum(takings.map((one) => (one.kind === kind ? one.amount : 0)))
  const received = sumOf('payment')
  const refunded = sumOf('refund')
  const paidOut = sumOf('payout')
  return {
    received,
    refunded,
    ...(paidOut !== 0 && { paidOut }),
    net: sum([received, -refunded, -paidOut]),
    count: takings.length,
  }
}

function sumByMethod(takings: readonly Taking[]): Omit<TillBody['cashiers'][number], 'by' | 'byName'> {
  const methods = paymentMethods
    .map((method) => ({ method, ...sumTakings(takings.filter((one) => one.method === method)) }))
    .filter(({ count }) => count > 0)
  return { methods, ...sumTakings(takings) }
}
