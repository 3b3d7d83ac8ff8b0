/**
 * The reads of a sale's appeals and items, of its pledges, and of its lots' part in its progress.
 *
 * Source: docs/internals/spec.md GIVE6.
 */

import {
  added,
  count,
  flag,
  id,
  list,
  message,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import { pickMultiplier } from '../../../../../protocol/auctions/multiplier.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { addCapped } from '../../../../../protocol/money.ts'
import { judgePayment, type PaymentState } from '../../../../../protocol/office/billing/invoice-terms.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import { keys, listBookKeys, listPriceKeys, listShareKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import type { Book } from '../book.ts'
import { disclosure } from '../events.ts'
import { type HeldPledge, heldPledgesOf } from '../guests/held-pledges.ts'
import { bookId, ofBook, recordId } from '../ids.ts'
import { listForgone, measureProceeds } from '../invoices/forgone.ts'
import { type Invoice, invoicesOf, type Line } from '../invoices/invoice.ts'
import { sumGross } from '../invoices/shares.ts'
import { paymentState } from '../invoices/view.ts'
import { resolveParty } from '../shared-bills.ts'
import { holderIn } from '../view.ts'
import { appealShape, itemShape, perPerson } from './events.ts'
import { givingOf, isSpent, type Pledge } from './giving.ts'
import { awaitsFirstBid, listCounted, sumLotShare } from './lot-share.ts'

/** Pledges or lots that one read looks at. */
const itemsPerPage = 500

const givingView = message('giving', {
  donations: optional(flag),
  goal: count,
  donated: count,
  donors: count,
  ordered: count,
  appeals: list(message('appeal', { id: recordId, ...appealShape, raised: count, pledges: count })),
  items: list(message('item', { id: recordId, ...itemShape, sold: count, perPerson })),
})
export type GivingView = ValueOf<typeof givingView>

/** Leaves out what only the book needs of an event. */
function pickTerms<Event extends { type: string; bookId: string; atMs: number; by: SubjectId }>(
  event: Event,
) {
  const { type: _type, bookId: _bookId, atMs: _atMs, by: _by, ...terms } = event
  return terms
}

/** The tallies without write-offs and uninvoiced discounts. The book's own tallies keep them, because stock and limits rely on them. */
function countRaised(book: Book) {
  const all = givingOf(book)
  const forgone = [...listForgone(book)].flatMap(([id, price]) => {
    const pledge = all.byId.get(id)
    return pledge?.status === 'live' ? [{ line: pledge.line, price }] : []
  })
  const deduct = (tally: { amount: number; count: number }, isIn: (line: Pledge['line']) => boolean) => {
    const own = forgone.filter(({ line }) => isIn(line))
    return {
      amount: own.reduce((left, { price }) => Math.max(0, left - price), tally.amount),
      count: tally.count - own.filter(({ line, price }) => price === line.price).length,
    }
  }

  const lostGifts = new Map<SubjectId, number>()
  for (const { line, price } of forgone)
    if (line.kind === 'donation' && price === line.price)
      lostGifts.set(line.payerId, (lostGifts.get(line.payerId) ?? 0) + 1)
  const lostDonors = [...lostGifts].filter(([payerId, gifts]) => all.donors.get(payerId) === gifts)
  return {
    donated: deduct(all.totals.donation, ({ kind }) => kind === 'donation').amount,
    ordered: deduct(all.totals.item, ({ kind }) => kind === 'item').amount,
    donors: all.donors.size - lostDonors.length,
    tallyOf: (appealId: string) => deduct(all.tallyOf(appealId), ({ offeringId }) => offeringId === appealId),
  }
}

const giving = readOfGroup({
  code: 336,
  args: record('giving', { bookId }),
  answer: optional(givingView),
  scope: ofBook,
  dependsOn: ({ bookId }) => [keys.sale(bookId), keys.book(bookId)],
  run({ state }, { bookId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return undefined
    const all = givingOf(book)
    const { donations, goal } = all
    const raised = countRaised(book)
    return {
      ...(donations !== undefined && { donations }),
      goal,
      donated: raised.donated,
      donors: raised.donors,
      ordered: raised.ordered,
      appeals: [...all.appeals.values()].map((appeal) => {
        const { amount, count } = raised.tallyOf(appeal.id)
        return { ...pickTerms(appeal), raised: amount, pledges: count }
      }),
      items: [...all.items.values()].map((item) => ({
        ...pickTerms(item),
        sold: all.tallyOf(item.id).count,
      })),
    }
  },
})

const pledgeKind = word({ donation: 1, item: 2 })

export const pledgeView = message('pledge', {
  id: recordId,
  kind: pledgeKind,
  description: text(),
  offeringId: optional(recordId),
  quantity: optional(count),
  amount: count,
  tax: count,
  total: count,
  bidderId: id<SubjectId>(),
  paddle: optional(count),
  disclosure,
  by: optional(id<SubjectId>()),
  at: count,
  status: word({ pledged: 1, invoiced: 2, cancelled: 3, waiting: 4 }),
  invoiceId: optional(recordId),
  /** The part of `amount` that counts towards the total, if a write-off or an uninvoiced discount has lowered it. */
  raised: added(count),
  /** Present once the pledge is invoiced. */
  payment: added(paymentState),
})
export type PledgeView = ValueOf<typeof pledgeView>

const judgeLine = (invoice: Invoice, position: number): PaymentState =>
  judgePayment(invoice, (invoice.lines[position] as Line).total, sumGross(invoice.leftOf(position)))

function viewPledge(book: Book, { line, status }: Pledge): PledgeView {
  const {
    atMs: at,
    by,
    description,
    id,
    kind,
    offeringId,
    payerId: bidderId,
    price,
    quantity,
    tax,
    total,
  } = line
  const placed = invoicesOf(book).placements.get(id)
  const invoiceId = placed?.invoice.id
  const raised = status === 'live' ? measureProceeds(book, id).raised : price
  return {
    id,
    description,
    amount: price,
    tax,
    total,
    bidderId,
    at,
    ...holderIn(book, bidderId),
    kind: kind === 'item' ? kind : 'donation',
    status:
      status !== 'live' || isSpent(line) ? 'cancelled' : invoiceId === undefined ? 'pledged' : 'invoiced',
    ...(offeringId !== undefined && { offeringId }),
    ...(quantity !== undefined && { quantity }),
    ...(by !== undefined && { by }),
    ...(invoiceId !== undefined && { invoiceId }),
    ...(raised < price && { raised }),
    ...(placed && { payment: judgeLine(placed.invoice, placed.position) }),
  }
}

/** For a held pledge that has not been approved. */
export function viewHeldPledge(book: Book, held: HeldPledge): PledgeView {
  const view = viewPledge(book, {
    line: { ...held, type: 'invoice_line_added', taxBasisPoints: 0 },
    status: 'cancelled',
  })
  return heldPledgesOf(book).waiting.has(held.id) ? { ...view, status: 'waiting' } : view
}

const pledge = readOfGroup({
  code: 337,
  args: record('pledge', { bookId, id: recordId }),
  answer: optional(pledgeView),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, id }) {
    const book = state.books.get(bookId)
    if (book === undefined) return undefined
    const found = givingOf(book).byId.get(id)
    const held = heldPledgesOf(book).byId.get(id)
    return found ? viewPledge(book, found) : held && viewHeldPledge(book, held)
  },
})

/** In order of entry, without those that were replaced. A page that is empty can still have a `next`. */
const pledges = readOfGroup({
  code: 338,
  args: record('pledges', {
    bookId,
    kind: optional(pledgeKind),
    payerId: optional(id<SubjectId>()),
    after: count,
  }),
  answer: message('pledges', { pledges: list(pledgeView), next: optional(count) }),
  scope: ofBook,
  dependsOn: ({ bookId, payerId }) => listShareKeys(bookId, payerId),
  run({ state }, { after, bookId, kind, payerId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return { pledges: [] }
    const all =
      payerId === undefined
        ? givingOf(book).pledges
        : resolveParty(book, payerId).memberIds.flatMap((one) => givingOf(book).byPayer.get(one) ?? [])
    const next = after + itemsPerPage
    const page = all
      .slice(after, next)
      .filter(({ line, status }) => status !== 'replaced' && (kind ?? line.kind) === line.kind)
    return { pledges: page.map((one) => viewPledge(book, one)), ...(next < all.length && { next }) }
  },
})

const lotWithoutBids = message('lot without bids', {
  id: id<AuctionId>(),
  lot: text(),
  title: text(),
  openingBid: count,
  multiplier: added(count),
})

const lotCounts = message('counts of lots', {
  scheduled: count,
  /** Paused lots count too. */
  open: count,
  sold: count,
  /** Of the timed lots that are scheduled or open, and not paused. */
  closing: optional(record('closing', { firstMs: count, lastMs: count })),
})
export type LotCounts = ValueOf<typeof lotCounts>

function countLots(unended: readonly Auction[], sold: number): LotCounts {
  const scheduled = unended.filter(({ status }) => status === 'scheduled').length
  const counts = { scheduled, open: unended.length - scheduled, sold }
  const closes = unended
    .filter(({ status, terms }) => status !== 'paused' && !terms.isLive)
    .map(({ closesAtMs }) => closesAtMs)
  if (closes.length === 0) return counts
  return { ...counts, closing: { firstMs: Math.min(...closes), lastMs: Math.max(...closes) } }
}

/** Uses only what a lot's public view shows. Sealed lots, and lots that have not opened, count neither way. */
const lotProgress = readOfGroup({
  code: 339,
  args: record('progress of lots', { bookId, after: optional(id()) }),
  answer: message('progress of lots', {
    bids: count,
    lots: count,
    withoutBids: list(lotWithoutBids),
    next: optional(id()),
    counts: lotCounts,
  }),
  scope: ofBook,
  dependsOn: ({ bookId }) => [...listPriceKeys(bookId), keys.book(bookId)],
  run({ state }, { after, bookId }) {
    const book = state.books.get(bookId)
    if (book?.sale === undefined) return { bids: 0, lots: 0, withoutBids: [], counts: countLots([], 0) }
    const ids = book.sale.lotsAfter(after, itemsPerPage)
    const numberOf = (auctionId: AuctionId): string => lotOfId(auctionId)?.number ?? ''
    const forgone = listForgone(book)

    const unended: Auction[] = []
    let bids = 0
    let sold = 0
    for (const id of ids) {
      const lot = state.auctions.inMemory(id)
      const purchases = listCounted(book, id)
      bids = addCapped(bids, sumLotShare(book, forgone, purchases, lot))
      if (purchases.length > 0) sold += 1
      if (lot?.hasEnded === false) unended.push(lot)
    }

    const withoutBids = unended.filter(awaitsFirstBid).map(({ id, terms }) => ({
      id,
      lot: numberOf(id),
      title: terms.title,
      openingBid: terms.openingBid,
      ...pickMultiplier(terms),
    }))
    const last = ids[itemsPerPage - 1]
    const lots = ids.filter((id) => state.sales.draftOf(id) === undefined).length
    return {
      bids,
      lots,
      withoutBids,
      ...(last && { next: numberOf(last) }),
      counts: countLots(unended, sold),
    }
  },
})

export const givingReads = { giving, lotProgress, pledge, pledges }
