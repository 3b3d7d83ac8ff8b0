/**
 * The desk's reads. The server must check that its client is staff before it returns any of these.
 *
 * Invariant: no result depends on a maximum that a bidder left online.
 * Source: docs/internals/spec.md LIVE8, LIVE10.
 */

import {
  added,
  count,
  id,
  integer,
  list,
  mark,
  message,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { bookIdOfAuction } from '../../core/home-ids.ts'
import { listWholeSaleKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import { standingBidders } from '../../engine/auctions/lifecycle.ts'
import { bidSource, writtenKind } from '../../engine/auctions/lot-state.ts'
import { disclosureOf } from '../../engine/auctions/sales/joining.ts'
import { isBelowReserve } from '../../engine/auctions/sales/live/named-buyer.ts'
import { listPeopleOf } from '../../engine/auctions/sales/party.ts'
import { lotsPerPageMax, ofSale, pageOf } from '../../engine/auctions/sales/reads.ts'
import type { Sale } from '../../engine/auctions/sales/sales.ts'
import { disclosure } from '../../engine/auctions/sales/view.ts'
import { auctionViewCodec } from '../../engine/auctions/view.ts'
import { viewOf } from '../../engine/auctions/views.ts'
import { findWinningPurchase } from '../billing/resale/offers.ts'
import { findBookOfLot } from '../billing/resale/outcome.ts'
import { previewReopening, reopeningView } from '../billing/resale/reopening.ts'

const holder = message('holder of a paddle', { paddle: count, bidderId: id<SubjectId>(), disclosure })

const writtenBid = message('written bid', {
  auctionId: id<AuctionId>(),
  title: text(),
  holder,
  kind: writtenKind,
  amount: optional(count),
  by: id<SubjectId>(),
  atMs: count,
})
export type WrittenBidView = ValueOf<typeof writtenBid>

const deskCodec = message('desk', {
  auction: auctionViewCodec,
  reserve: optional(count),
  current: optional(message('current bid', { amount: count, source: bidSource, holder: optional(holder) })),
  writtenBids: list(writtenBid),
  soldBelowReserve: optional(mark),
  reopening: added(reopeningView),
})
type Desk = ValueOf<typeof deskCodec>

function describeHolder(sale: Sale, bidderId: SubjectId): ValueOf<typeof holder> | undefined {
  const paddle = sale.paddleOf(bidderId)
  return paddle && { paddle: paddle.number, bidderId, disclosure: disclosureOf(paddle) }
}

/** Lists a lot's written bids in order of entry. Row order would reveal who had left a maximum online earlier. */
function listWritten(sale: Sale, { bidders, id: auctionId, terms: { title } }: Auction): WrittenBidView[] {
  return bidders
    .flatMap(({ id: bidderId, onLot }) => {
      const holder = onLot?.written && describeHolder(sale, bidderId)
      return holder && onLot?.written ? [{ auctionId, title, holder, ...onLot.written }] : []
    })
    .sort((one, other) => one.order - other.order)
    .map(({ order: _order, waiting: _waiting, ...bid }) => bid)
}

/** Describes the lot's current purchase, or its leading bid if there is no purchase. */
function findCurrent(state: DomainState, sale: Sale, auction: Auction): Desk['current'] {
  const { highBidder, lot, price } = auction
  const book = findBookOfLot(state, auction)
  const purchase = book && findWinningPurchase(book, auction.id)
  const [bidderId, amount] = purchase ? [purchase.bidderId, purchase.price] : [highBidder?.id, price]
  if (bidderId === undefined || amount === undefined) return undefined
  const isFromBidding = purchase?.via !== 'paper' && bidderId === highBidder?.id
  const source = isFromBidding ? (lot?.source ?? (lot?.floorLeads ? 'room' : 'online')) : 'room'
  const holder = describeHolder(sale, bidderId)
  return { amount, source, ...(holder && { holder }) }
}

const desk = readOfGroup({
  code: 320,
  args: record('desk', { auctionId: id<AuctionId>() }),
  answer: optional(deskCodec),
  scope: ({ auctionId }) => ({ auctionId }),
  dependsOn: ({ auctionId }) => listWholeSaleKeys(bookIdOfAuction(auctionId)),
  run({ state }, { auctionId }): Desk | undefined {
    const auction = state.auctions.get(auctionId)
    const sale = auction && state.sales.ofLot(auction)
    if (auction === undefined || sale === undefined) return undefined
    const view = viewOf(state, auction)
    const current = findCurrent(state, sale, auction)
    const reopening = previewReopening(state, auction)
    const { reserve } = auction.terms
    return {
      auction: view,
      ...(reserve !== undefined && { reserve }),
      ...(current && { current }),
      writtenBids: listWritten(sale, auction),
      ...(reopening && { reopening }),
      ...(view.hammerPrice !== undefined &&
        isBelowReserve(auction, view.hammerPrice) && { soldBelowReserve: true }),
    }
  },
})

/** At most `limit` lots are examined. */
const writtenBids = readOfGroup({
  code: 321,
  args: record('written bids', {
    saleId: id<SaleId>(),
    after: optional(id()),
    limit: integer(1, lotsPerPageMax),
  }),
  answer: optional(message('page of written bids', { bids: list(writtenBid), next: optional(id()) })),
  scope: ofSale,
  dependsOn: ({ saleId }) => listWholeSaleKeys(saleId),
  run({ state }, { after, limit, saleId }) {
    const sale = state.sales.get(saleId)
    if (sale === undefined) return undefined
    const { lots, next } = pageOf(state, sale, after, limit)
    return { bids: lots.flatMap((lot) => listWritten(sale, lot)), ...next }
  },
})

/** Staff can see who is mailed, so absentee bids are left out. */
function listPublicBidders(state: DomainState, lot: Auction): SubjectId[] {
  return standingBidders(lot).flatMap((bidder) => listPeopleOf(state, lot, bidder.id))
}

/** The live lots of a sale that have not ended, or only the lot `auctionId`. Needs the feature `advance_bids`. */
const liveLotBidders = readOfGroup({
  code: 322,
  args: record('bidders of live lots', {
    saleId: id<SaleId>(),
    auctionId: optional(id<AuctionId>()),
    after: optional(id()),
  }),
  answer: message('page of live lots', {
    lots: list(message('live lot', { id: id<AuctionId>(), bidderIds: list(id<SubjectId>()) })),
    next: optional(id()),
  }),
  scope: ofSale,
  dependsOn: ({ saleId }) => listWholeSaleKeys(saleId),
  run({ state }, { after, auctionId, saleId }) {
    const sale = state.sales.get(saleId)
    if (sale === undefined) return { lots: [] }

    const { lots, next } =
      auctionId === undefined
        ? pageOf(state, sale, after, 100)
        : { lots: state.auctions.page([auctionId]).found, next: {} }
    const awaited = lots.filter((lot) => lot.terms.isLive && !lot.hasEnded)
    return { lots: awaited.map((lot) => ({ id: lot.id, bidderIds: listPublicBidders(state, lot) })), ...next }
  },
})

export const liveReads = { desk, liveLotBidders, writtenBids }
