/**
 * The reads of sales. A sale is stored in the same group as its lots.
 *
 * Source: docs/internals/spec.md SALE4, LINK1.
 */

import {
  added,
  type Codec,
  count,
  flag,
  id,
  integer,
  list,
  mark,
  message,
  optional,
  record,
  text,
} from '../../../../../lib/wire/codec.ts'
import { computeLotTotal } from '../../../../../protocol/auctions/multiplier.ts'
import type { AuctionId, GroupId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import type { DomainState } from '../../../core/domain.ts'
import { bookIdOfAuction } from '../../../core/home-ids.ts'
import { type Key, keys, listBookKeys, listCatalogueKeys, listWholeSaleKeys } from '../../../core/keys.ts'
import { type Read, readLimit, readOfGroup } from '../../../core/read.ts'
import { aliasOf } from '../auction.ts'
import { alias } from '../events.ts'
import { viewOf } from '../views.ts'
import { isKnownToBid } from '../visibility.ts'
import { joinedPeople } from './joined-people.ts'
import { disclosureOf } from './joining.ts'
import { type Block, type Sale, showsGuestsTo } from './sales.ts'
import {
  blockCodec,
  blockPageCodec,
  depositPageCodec,
  listedSaleView,
  lotPageCodec,
  paddleView,
  paddleViewCodec,
  purchasePageCodec,
  saleView,
  saleViewCodec,
} from './view.ts'

/** The most lots in one response. Each may have a long description and may need a read from the archive. */
export const lotsPerPageMax = 100

export const ofSale = ({ saleId }: { readonly saleId: SaleId }) => ({
  auctionId: saleId as string as AuctionId,
})

const sale = readOfGroup({
  code: 112,
  args: record('sale', { saleId: id<SaleId>() }),
  answer: optional(saleViewCodec),
  scope: ofSale,
  dependsOn: ({ saleId }) => [keys.sale(saleId)],
  fieldKeys: ({ saleId }) => ({
    lots: keys.catalogue(saleId),
    unpublishedLots: keys.catalogue(saleId),
    paddles: keys.paddleCounts,
    version: keys.versionOf(saleId),
    evening: keys.evening(saleId),
    effectiveClosesAtMs: keys.movedCloses,
  }),
  run({ state }, { saleId }) {
    const found = state.sales.get(saleId)
    return found && saleView(state, found)
  },
})

/** The sales of one group, oldest first. */
const sales = readOfGroup({
  code: 113,
  args: record('sales', { groupId: count as Codec<GroupId>, after: optional(text(160)), limit: readLimit }),
  answer: message('page of sales', { sales: list(saleViewCodec), next: optional(text()) }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.sales, keys.paddleCounts, keys.movedCloses],
  run({ state }, { after, limit }) {
    const found = state.sales.after(after, Math.min(limit, 1_000))
    const last = found.at(-1)
    const isFull = limit > 0 && found.length === Math.min(limit, 1_000)
    return {
      sales: found.map((one) => listedSaleView(state, one)),
      ...(isFull && last !== undefined && { next: last.place }),
    }
  },
})

/** The lots of a page, and the number of the last one where there may be more. */
export function pageOf({ auctions }: DomainState, sale: Sale, after: string | undefined, limit: number) {
  const ids = sale.lotsAfter(after, limit)
  const { count, found } = auctions.page(ids)
  const last = count === limit || count < ids.length ? lotOfId(ids[count - 1] as AuctionId) : undefined
  return { lots: found, next: last === undefined ? {} : { next: last.number } }
}

/** Lots in the order of the catalogue. One whose history was removed is left out. */
const lots = readOfGroup({
  code: 114,
  args: record('lots', {
    saleId: id<SaleId>(),
    /** A lot's number. */
    after: optional(id()),
    limit: integer(1, lotsPerPageMax),
  }),
  answer: optional(lotPageCodec),
  scope: ofSale,
  dependsOn: ({ saleId }, page) => [
    ...listCatalogueKeys(saleId),
    ...(page?.lots ?? []).map(({ id }) => keys.lot(id)),
  ],
  run({ state }, { after, limit, saleId }) {
    const found = state.sales.get(saleId)
    if (found === undefined) return undefined
    const { lots, next } = pageOf(state, found, after, limit)
    return { lots: lots.map((lot) => viewOf(state, lot)), ...next }
  },
})

/** The fields of a paddle that bids change. */
const describeExposure = (key: Key): Record<string, Key> => ({
  exposure: key,
  openLots: key,
  publicExposure: key,
  publicLots: key,
})

const paddle = readOfGroup({
  code: 115,
  args: record('paddle', { saleId: id<SaleId>(), bidderId: id<SubjectId>() }),
  answer: optional(paddleViewCodec),
  scope: ofSale,
  dependsOn: ({ bidderId, saleId }) => [keys.sale(saleId), keys.paddlesOf(bidderId)],
  fieldKeys: ({ bidderId }) => describeExposure(keys.bidsOf(bidderId)),
  run({ state }, { bidderId, saleId }) {
    const found = state.sales.get(saleId)?.paddleOf(bidderId)
    return found && paddleView(state.sales, found)
  },
})

/** A page of a sale's paddles, in order of their numbers. */
const paddles = readOfGroup({
  code: 116,
  args: record('paddles', { saleId: id<SaleId>(), after: count, limit: readLimit }),
  answer: optional(list(paddleViewCodec)),
  scope: ofSale,
  dependsOn: ({ saleId }) => [keys.sale(saleId), keys.paddles(saleId), keys.blocks],
  fieldKeys: () => describeExposure(keys.allBids),
  run: ({ state }, { after, limit, saleId }) =>
    state.sales
      .get(saleId)
      ?.paddlesAfter(after, Math.min(limit, 1_000))
      .map((one) => paddleView(state.sales, one)),
})

/** A page of the paddles that have a public bid on a lot, with their aliases on it, in order of their numbers. */
const lotPaddles = readOfGroup({
  code: 121,
  args: record('paddles of a lot', { auctionId: id<AuctionId>(), after: count, limit: readLimit }),
  answer: list(message('paddle of a lot', { paddle: paddleViewCodec, bidder: alias })),
  scope: ({ auctionId }) => ({ auctionId }),
  dependsOn: ({ auctionId }) => listWholeSaleKeys(bookIdOfAuction(auctionId)),
  run({ state }, { after, auctionId, limit }) {
    const auction = state.auctions.get(auctionId)
    const sale = auction && state.sales.ofLot(auction)
    return (auction?.bidders ?? [])
      .filter(isKnownToBid)
      .flatMap((bidder) => {
        const paddle = sale?.paddleOf(bidder.id)
        return paddle === undefined || paddle.number <= after ? [] : [{ bidder, paddle }]
      })
      .sort((a, b) => a.paddle.number - b.paddle.number)
      .slice(0, Math.min(limit, 1_000))
      .map(({ bidder, paddle }) => ({
        paddle: paddleView(state.sales, paddle),
        bidder: aliasOf(bidder),
      }))
  },
})

/** The sale's deposit records in order, starting after the record number `after`. */
const deposits = readOfGroup({
  code: 120,
  args: record('deposits', { saleId: id<SaleId>(), after: count, limit: readLimit }),
  answer: optional(depositPageCodec),
  scope: ofSale,
  dependsOn: ({ saleId }) => listBookKeys(saleId),
  run({ state }, { after, limit, saleId }) {
    const found = state.sales.get(saleId)?.deposits.slice(after, after + Math.min(limit, 1_000))
    return (
      found && {
        deposits: found.map(({ amount, atMs, kind, number, paddle, reference }) => ({
          number,
          bidderId: paddle.bidderId,
          paddle: paddle.number,
          kind,
          amount,
          reference,
          atMs,
          disclosure: disclosureOf(paddle),
        })),
      }
    )
  },
})

/** The sold lots in catalogue order, for one paddle or for all. At most `limit` lots are examined. */
const purchases = readOfGroup({
  code: 117,
  args: record('purchases', {
    saleId: id<SaleId>(),
    paddle: optional(count),
    /** A lot's number. */
    after: optional(id()),
    limit: integer(1, lotsPerPageMax),
  }),
  answer: optional(purchasePageCodec),
  scope: ofSale,
  dependsOn: ({ saleId }) => listBookKeys(saleId),
  run({ state }, { after, limit, paddle: wanted, saleId }) {
    const found = state.sales.get(saleId)
    if (found === undefined) return undefined
    const { lots, next } = pageOf(state, found, after, limit)
    const purchases = lots.flatMap(({ hammerPrice, terms, winner }) => {
      const paddle = winner && found.paddleOf(winner.id)
      if (paddle === undefined || hammerPrice === undefined || (wanted ?? paddle.number) !== paddle.number)
        return []
      const lot = lotOfId(terms.id)?.number ?? ''
      const own = terms.lotTerms?.fee === undefined ? {} : { lotFee: terms.lotTerms.fee }
      return [
        {
          lot,
          paddle: paddle.number,
          bidderId: paddle.bidderId,
          hammerPrice: computeLotTotal(terms, hammerPrice),
          ...own,
          disclosure: disclosureOf(paddle),
        },
      ]
    })
    return { purchases, ...next }
  },
})

/** The bidders who are blocked from all sales, by id. Every group has the same list. */
const blockedBidders = readOfGroup({
  code: 118,
  args: record('blocked bidders', { after: optional(id<SubjectId>()), limit: readLimit }),
  answer: blockPageCodec,
  scope: () => 'first',
  dependsOn: () => [keys.blocks],
  run: ({ state: { sales } }, { after, limit }) => ({
    blocked: sales
      .blockedAfter(after, Math.min(limit, 1_000))
      .map((bidderId) => ({ bidderId, ...(sales.blockOf(bidderId) as Block) })),
  }),
})

/** One group's record of a bidder's block. Groups differ only while an operator is changing it. */
const block = readOfGroup({
  code: 119,
  args: record('block', { groupId: count as Codec<GroupId>, bidderId: id<SubjectId>() }),
  answer: optional(blockCodec),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ bidderId }) => [keys.paddlesOf(bidderId)],
  run: ({ state }, { bidderId }) => state.sales.blockOf(bidderId),
})

/** Which of these people have joined a sale of this group that a seller or auctioneer leads. */
const joinedBidders = readOfGroup({
  code: 122,
  args: record('joined bidders', {
    groupId: count as Codec<GroupId>,
    staffId: id<SubjectId>(),
    bidderIds: list(id<SubjectId>(), 1_000),
    /** `staffId` is not one of the house's people. Needs the feature `own_sales`. */
    isOutsider: added(mark),
    /** `staffId`'s sales from before `own_sales` are the house's too. Needs that feature. */
    hasLeftEarlier: added(mark),
  }),
  answer: list(id<SubjectId>()),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.sales, keys.allPaddles],
  run({ state: { sales } }, { bidderIds, staffId, ...standing }) {
    const asked = new Set(bidderIds)
    const joined = new Set<SubjectId>()
    for (const sale of sales.after(undefined, sales.size)) {
      if (!showsGuestsTo(sale, staffId, standing)) continue
      const paddles =
        sale.paddles.length < asked.size ? sale.paddles : bidderIds.map((one) => sale.paddleOf(one))
      for (const paddle of paddles)
        if (paddle !== undefined && disclosureOf(paddle) === 'contact') joined.add(paddle.bidderId)
    }
    return bidderIds.filter((one) => joined.has(one))
  },
})

/** A bidder's paddles in the sales of one group, oldest sale first. `place` is the cursor. */
const paddlesOfBidder = readOfGroup({
  code: 123,
  args: record('paddles of a bidder', {
    groupId: count as Codec<GroupId>,
    bidderId: id<SubjectId>(),
    after: optional(text(160)),
    limit: readLimit,
  }),
  answer: list(message('paddle in a sale', { place: text(), sale: saleViewCodec, paddle: paddleViewCodec })),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ bidderId }, found) => [
    keys.paddlesOf(bidderId),
    ...found.flatMap(({ sale }) => [keys.sale(sale.id), keys.versionOf(sale.id)]),
  ],
  fieldKeys: ({ bidderId }) => ({ paddle: keys.bidsOf(bidderId) }),
  run: ({ state }, { after, bidderId, limit }) =>
    state.sales
      .after(after, state.sales.size)
      .flatMap((sale) => sale.paddleOf(bidderId) ?? [])
      .slice(0, Math.min(limit, 1_000))
      .map((one) => ({
        place: one.sale.place,
        sale: listedSaleView(state, one.sale),
        paddle: paddleView(state.sales, one),
      })),
})

/** Names the sales of `paddlesOfBidder`, at a fraction of its cost. */
const salesOfBidder = readOfGroup({
  code: 86,
  args: record('sales of a bidder', { groupId: count as Codec<GroupId>, bidderId: id<SubjectId>() }),
  answer: list(message('sale of a bidder', { saleId: id<SaleId>(), hasDeposit: flag })),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ bidderId }) => [keys.paddlesOf(bidderId)],
  run: ({ state: { sales } }, { bidderId }) =>
    sales.after(undefined, sales.size).flatMap((sale) => {
      const party = sale.paddleOf(bidderId)?.party
      return party ? { saleId: sale.id, hasDeposit: party.some(({ deposit }) => deposit > 0) } : []
    }),
})

/** How many of the group's sales belong to this seller. Needs the feature `independent_sellers`. */
const salesOfSeller = readOfGroup({
  code: 679,
  args: record('sales of a seller', { groupId: count as Codec<GroupId>, sellerId: id<SubjectId>() }),
  answer: count,
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.sales],
  run: ({ state: { sales } }, { sellerId }) =>
    sales.after(undefined, sales.size).filter((sale) => sale.sellerId === sellerId).length,
})

/** Which of these sales are hidden. */
const hiddenSales: Read<{ readonly saleIds: readonly SaleId[] }, readonly SaleId[]> = {
  code: 677,
  args: record('hidden sales', { saleIds: list(id<SaleId>(), 1_000) }),
  answer: list(id<SaleId>()),
  scope: () => 'all',
  dependsOn: () => [keys.sales],
  run: (sources, { saleIds }) =>
    saleIds.filter((one) => sources.some(({ state }) => state.sales.get(one)?.isHidden)),
}

export const saleReads = {
  block,
  blockedBidders,
  deposits,
  hiddenSales,
  joinedBidders,
  joinedPeople,
  lotPaddles,
  lots,
  paddle,
  paddles,
  paddlesOfBidder,
  purchases,
  sale,
  sales,
  salesOfBidder,
  salesOfSeller,
}
