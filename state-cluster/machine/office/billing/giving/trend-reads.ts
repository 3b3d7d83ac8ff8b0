/**
 * The reads from which a server draws a sale's total over time, and counts its bidders.
 *
 * Invariant: the shares of all lots and pledges add up to the total of `lotProgress` and `giving`. No result contains a
 * sealed bid, a maximum or a reserve. Source: docs/internals/spec.md FIGURES1, FIGURES2.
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
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import { computeLotTotal } from '../../../../../protocol/auctions/multiplier.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import { keys, listBookKeys, listPriceKeys } from '../../../core/keys.ts'
import { type ReadSource, readOfGroup } from '../../../core/read.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { hasBid } from '../../../engine/auctions/last-bid.ts'
import { showsAdvanceBids } from '../../../engine/auctions/sales/live/advance-bids.ts'
import { isKnownToBid } from '../../../engine/auctions/visibility.ts'
import { bookId, ofBook } from '../ids.ts'
import { listForgone } from '../invoices/forgone.ts'
import { givingOf } from './giving.ts'
import { isRising, listCounted, sumLotShare } from './lot-share.ts'

/** Lots or pledges that one read looks at. */
const itemsPerPage = 500
/** The most events that one read takes from a lot's history. It takes a sample of a longer history. */
const eventsPerLot = 32
const lotsPerHistoryRead = 50

const datedAmount = record('dated amount', { atMs: count, amount: count })
export type DatedAmount = ValueOf<typeof datedAmount>

const lotShare = message('share of a lot', {
  id: id<AuctionId>(),
  amount: count,
  /** When its last purchase was made. */
  soldAtMs: optional(count),
  /** Absent for an archived lot. */
  seq: optional(count),
})
export type LotShare = ValueOf<typeof lotShare>

/** Leaves out the lots in memory that have neither a bidder nor a purchase. */
const lotShares = readOfGroup({
  code: 340,
  args: record('shares of lots', { bookId, after: optional(id()) }),
  answer: message('shares of lots', {
    shares: list(lotShare),
    next: optional(id()),
    /** On the first page, for each linked or merged paddle: its place, its main paddle's and its person's. */
    links: added(list(list(count))),
  }),
  scope: ofBook,
  dependsOn: ({ bookId }) => [...listPriceKeys(bookId), keys.book(bookId), keys.paddles(bookId)],
  run({ state }, { after, bookId }) {
    const book = state.books.get(bookId)
    if (book?.sale === undefined) return { shares: [] }
    const ids = book.sale.lotsAfter(after, itemsPerPage)
    const forgone = listForgone(book)

    const shares = ids.flatMap((lotId): LotShare[] => {
      const lot = state.auctions.inMemory(lotId)
      const purchases = listCounted(book, lotId)
      const isUntouched =
        lot === undefined ? state.sales.draftOf(lotId) !== undefined : lot.bidders.length === 0
      if (isUntouched && purchases.length === 0) return []

      const share = { id: lotId, amount: sumLotShare(book, forgone, purchases, lot) }
      const last = purchases.at(-1)
      return [{ ...share, ...(last && { soldAtMs: last.soldAtMs }), ...(lot && { seq: lot.seq }) }]
    })

    const next = lotOfId(ids[itemsPerPage - 1] ?? '')?.number
    const linked = after === undefined ? book.sale.paddles.filter(({ link }) => link !== undefined) : []
    const links = linked.map(({ main, person, place }) => [place, main.place, person.place])
    return { shares, ...(next && { next }), ...(links.length > 0 && { links }) }
  },
})

const pledgeShares = readOfGroup({
  code: 341,
  args: record('shares of pledges', { bookId, after: optional(count) }),
  answer: message('shares of pledges', { shares: list(datedAmount), next: optional(count) }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { after = 0, bookId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return { shares: [] }
    const { pledges } = givingOf(book)
    const forgone = listForgone(book)

    const next = after + itemsPerPage
    const shares = pledges
      .slice(after, next)
      .filter(({ status }) => status === 'live')
      .map(({ line }) => ({ atMs: line.atMs, amount: Math.max(0, line.price - (forgone.get(line.id) ?? 0)) }))
    return { shares, ...(next < pledges.length && { next }) }
  },
})

const lotHistory = message('history of a lot', {
  id: id<AuctionId>(),
  seq: count,
  hasEnded: flag,
  /** The public price after each bid that counted towards the total, or after a sample of them. */
  prices: list(datedAmount),
  /** All holders of a paddle whose bid on the lot stands and is public. */
  bidderIds: list(id<SubjectId>()),
})
export type LotHistory = ValueOf<typeof lotHistory>

function listPrices(source: ReadSource, lot: Auction, afterSeq: number): DatedAmount[] {
  const from = Math.max(afterSeq + 1, lot.terms.revision?.relistedSeq ?? 1)
  const length = lot.seq + 1 - from
  if (!isRising(lot) || lot.status === 'scheduled' || length <= 0) return []

  const readSample = (place: number) => {
    const seq = from + Math.round((place * (length - 1)) / (eventsPerLot - 1))
    return source.events(lot.id, seq, seq + 1)
  }
  const events =
    length <= eventsPerLot
      ? source.events(lot.id, from, lot.seq + 1)
      : Array.from({ length: eventsPerLot }, (_, place) => readSample(place)).flat()

  const calledAtMs = Math.min(lot.opensAtMs, source.state.group.lastAtMs)
  return events.flatMap((event) => {
    const isCounted = event.type === 'bid_placed' && (event.reserve !== 'not_met' || lot.terms.hidesReserve)
    // An advance bid counts from the call.
    const atMs = showsAdvanceBids(source.state, lot) ? Math.max(event.atMs, calledAtMs) : event.atMs
    return isCounted ? [{ atMs, amount: computeLotTotal(lot.terms, event.price) }] : []
  })
}

/** `examined` is less than the number of lots if reading them from the archive would take too long. */
const lotHistories = readOfGroup({
  code: 342,
  args: record('histories of lots', {
    bookId,
    lots: list(record('lot', { id: id<AuctionId>(), afterSeq: count }), lotsPerHistoryRead),
  }),
  answer: message('histories of lots', { histories: list(lotHistory), examined: count }),
  scope: ofBook,
  dependsOn: ({ bookId }) => [...listPriceKeys(bookId), keys.paddles(bookId)],
  run(source, { lots }) {
    const { auctions, sales } = source.state
    const afterSeqs = new Map(lots.map((lot) => [lot.id, lot.afterSeq]))
    const page = auctions.page(lots.map((lot) => lot.id))

    const histories = page.found.map((lot) => ({
      id: lot.id,
      // The prices of advance bids are left for a read after the call.
      seq: lot.status === 'scheduled' && lot.price !== undefined ? (afterSeqs.get(lot.id) ?? 0) : lot.seq,
      hasEnded: lot.hasEnded,
      prices: listPrices(source, lot, afterSeqs.get(lot.id) ?? 0),
      bidderIds: lot.bidders
        .filter((bidder) => isKnownToBid(bidder) && hasBid(bidder))
        // People who share a paddle are one bidder, and a link keeps only one of their bids.
        .flatMap((bidder) => sales.ofLot(lot)?.paddleOf(bidder.id)?.party ?? [])
        .map(({ person }) => person.bidderId),
    }))
    return { histories, examined: page.count }
  },
})

export const trendReads = { lotHistories, lotShares, pledgeShares }
