/**
 * The reads of offers, and of who would have won a lot without its buyer.
 *
 * Source: docs/internals/spec.md RESALE4, RESALE5.
 */
import {
  count,
  id,
  list,
  message,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import { keys, listBookKeys, listShareKeys, listWholeSaleKeys } from '../../../core/keys.ts'
import { type ReadSource, readOfGroup } from '../../../core/read.ts'
import { type Auction, isUnnamed } from '../../../engine/auctions/auction.ts'
import { hasBid } from '../../../engine/auctions/last-bid.ts'
import { type Book, isLive, type Purchase, reopenedReason } from '../book.ts'
import { disclosure } from '../events.ts'
import { bookId, ofBook, recordId } from '../ids.ts'
import { chargesFor, factsOfEndedLot } from '../purchases.ts'
import { holderIn } from '../view.ts'
import { belowReserve } from './below-reserve.ts'
import { isSecond, listOffers, offerShape, readResales } from './offers.ts'
import { countFreeUnits, refuseBuyer, refuseOverLimit } from './purchase-checks.ts'
import { findNewWin, readStandingBids, replayWith } from './replay-without.ts'
import { findStatus } from './resell.ts'

/** The newest offers that one read returns. */
const offersPerRead = 5_000
/** Each winner who turns out to be over the limit costs another replay. */
const replaysPerRead = 20

const holder = { paddle: optional(count), disclosure }

const offerView = message('offer of a lot', {
  ...offerShape,
  ...holder,
  atMs: count,
  bookId,
  lot: optional(text()),
  currency: text(3),
  status: word({ open: 0, accepted: 1, declined: 2, withdrawn: 3, expired: 4 }),
  endedAtMs: optional(count),
  purchaseId: optional(recordId),
  isSecond,
})
export type OfferView = ValueOf<typeof offerView>

/** A book's offers that match all the given filters, newest first. */
const bookOffers = readOfGroup({
  code: 272,
  args: record('offers of a book', {
    bookId,
    offerId: optional(recordId),
    auctionId: optional(id<AuctionId>()),
    bidderId: optional(id<SubjectId>()),
    /** The reader's time. The group's own time stands still between entries. */
    nowMs: optional(count),
  }),
  answer: list(offerView),
  scope: ofBook,
  dependsOn: ({ bidderId, bookId }, offers) => [
    ...listShareKeys(bookId, bidderId),
    ...offers.map(({ auctionId }) => keys.lot(auctionId)),
  ],
  validForMs: ({ nowMs = 0 }, offers) =>
    Math.min(...offers.flatMap(({ expiresAtMs, status }) => (status === 'open' ? expiresAtMs - nowMs : []))),
  run({ state }, { auctionId, bidderId, bookId, nowMs = 0, offerId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return []
    const { offers } = readResales(book)
    const all = offerId === undefined ? [...offers.values()] : [offers.get(offerId) ?? []].flat()
    return all
      .filter(
        (one) =>
          (auctionId ?? one.auctionId) === one.auctionId && (bidderId ?? one.bidderId) === one.bidderId,
      )
      .slice(-offersPerRead)
      .reverse()
      .map((offer): OfferView => {
        const { ended, type: _, ...facts } = offer
        const lot = offer.auctionId === bookId ? undefined : lotOfId(offer.auctionId)?.number
        return {
          ...facts,
          ...holderIn(book, offer.bidderId),
          currency: book.header.currency,
          status: findStatus(state, book, offer, Math.max(nowMs, state.group.lastAtMs)),
          ...(lot !== undefined && { lot }),
          ...(ended && { endedAtMs: ended.atMs }),
          ...(ended?.purchaseId !== undefined && { purchaseId: ended.purchaseId }),
        }
      })
  },
})

const secondChanceView = message('second chance', {
  winner: optional(
    message('underbidder', {
      auctionId: id<AuctionId>(),
      bidderId: id<SubjectId>(),
      ...holder,
      quantity: count,
      currency: text(3),
      price: count,
      total: count,
    }),
  ),
  none: optional(
    word({ no_other_bids: 1, nobody_eligible: 2, reserve_not_met: 3, sold_again: 4, bids_removed: 5 }),
  ),
})
export type SecondChanceView = ValueOf<typeof secondChanceView>

/** The buyers who have lost this lot, those who left another lot of the sale unpaid, and those who let an offer of it pass. */
function listPassedOver({ state }: ReadSource, book: Book, auction: Auction, nowMs: number): Set<SubjectId> {
  const all = book.purchasesOfLot(auction.id)
  const holders = new Set(all.filter(isLive).map(({ bidderId }) => bidderId))
  // A purchase that was voided by reopening the lot says nothing about its buyer.
  const lost = all.filter(
    ({ bidderId, voided }) =>
      voided &&
      voided.atMs >= auction.endedAtMs &&
      voided.reason !== reopenedReason &&
      !holders.has(bidderId),
  )
  const unpaid = [...readResales(book).unpaid].flatMap((purchaseId) => book.purchase(purchaseId) ?? [])
  const passed = listOffers(book, auction).filter((offer) =>
    ['declined', 'expired'].includes(findStatus(state, book, offer, nowMs)),
  )
  return new Set([...lost, ...unpaid, ...passed].map(({ bidderId }) => bidderId))
}

function findSecondChance(
  source: ReadSource,
  book: Book,
  purchase: Purchase,
  nowMs: number,
): SecondChanceView {
  const { state } = source
  const auction = state.auctions.get(purchase.auctionId)
  if (auction === undefined) return { none: 'bids_removed' }
  // A lot that was reopened may have hidden bids again.
  const hasResult = auction.status === 'sold' || auction.status === 'passed'
  const units = hasResult ? Math.min(purchase.quantity, countFreeUnits(book, auction, purchase)) : 0
  if (units === 0) return { none: 'sold_again' }
  const others = auction.bidders.filter(
    (bidder) => hasBid(bidder) && !isUnnamed(bidder) && bidder.id !== purchase.bidderId,
  )
  if (others.length === 0) return { none: 'no_other_bids' }

  const held = new Map<SubjectId, number>()
  for (const { bidderId, quantity } of book.purchasesOfLot(auction.id).filter(isLive))
    held.set(bidderId, (held.get(bidderId) ?? 0) + quantity)
  const passedOver = listPassedOver(source, book, auction, nowMs)
  const mayBuy = (bidderId: SubjectId): boolean =>
    !passedOver.has(bidderId) && refuseBuyer(state, book, auction, bidderId) === undefined
  // Those who keep units of the lot stay in the replay, so that the same units are not allocated twice.
  let bidders = others.filter((bidder) => held.has(bidder.id) || mayBuy(bidder.id))
  for (const bidderId of held.keys()) if (!mayBuy(bidderId)) held.set(bidderId, Number.POSITIVE_INFINITY)
  const bids = readStandingBids(source, auction)
  for (let round = 0; round < replaysPerRead && bidders.length > 0; round++) {
    const hammer = replayWith(auction, bidders, bids)
    if (hammer === undefined) return { none: 'reserve_not_met' }
    const win = findNewWin(auction, hammer, held, units)
    if (win === undefined)
      return { none: bidders.length < others.length ? 'nobody_eligible' : 'no_other_bids' }
    const { bidderId, price } = win
    const charges = chargesFor(book, factsOfEndedLot(book, auction), bidderId, price)
    if (charges !== undefined && refuseOverLimit(book, bidderId, price, 'staff') === undefined) {
      const total = price + charges.premium + charges.tax + charges.fee
      return {
        winner: {
          ...win,
          ...holderIn(book, bidderId),
          auctionId: auction.id,
          currency: purchase.currency,
          total,
        },
      }
    }
    bidders = bidders.filter((bidder) => bidder.id !== bidderId)
  }
  return { none: 'nobody_eligible' }
}

/** `undefined`: there is no such purchase. */
const secondChance = readOfGroup({
  code: 273,
  args: record('second chance', { bookId, purchaseId: recordId, nowMs: optional(count) }),
  answer: optional(secondChanceView),
  scope: ofBook,
  dependsOn: ({ bookId }) => listWholeSaleKeys(bookId),
  run(source, { bookId, nowMs = 0, purchaseId }) {
    const { books, group } = source.state
    const book = books.get(bookId)
    const purchase = book?.purchase(purchaseId)
    return book && purchase && findSecondChance(source, book, purchase, Math.max(nowMs, group.lastAtMs))
  },
})

/** The ended lots of a book that were listed again. */
const relistedLots = readOfGroup({
  code: 274,
  args: record('relisted lots', { bookId }),
  answer: list(id<AuctionId>()),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId }) {
    const book = state.books.get(bookId)
    return book === undefined ? [] : [...readResales(book).relistings.keys()]
  },
})

export const resaleReads = { bookOffers, secondChance, relistedLots, belowReserve }
