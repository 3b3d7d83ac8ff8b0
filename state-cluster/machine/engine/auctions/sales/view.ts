/**
 * The views of sales, paddles, deposits and purchases, and their codecs.
 *
 * Only a paddle's bidder may see its `exposure` and `openLots`; the staff may see the other fields too. The
 * servers enforce this.
 *
 * Source: docs/reference/protocol.md "Sales"; docs/internals/spec.md SALE4, PADDLE4.
 */

import {
  added,
  count,
  id,
  list,
  mark,
  message,
  optional,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { addCapped } from '../../../../../protocol/money.ts'
import type { DomainState } from '../../../core/domain.ts'
import type { Auction } from '../auction.ts'
import { listedAs } from '../commands.ts'
import { auctionViewCodec } from '../view.ts'
import { isKnownToBid } from '../visibility.ts'
import { exposureOf, limitOf, publicExposureOf } from './bidder-checks.ts'
import { depositKind, paddleStatus, saleTerms } from './commands.ts'
import { evening } from './evening.ts'
import { type Disclosure, disclosureOf } from './joining.ts'
import type { Sales } from './sale-store.ts'
import { acceptance, type Paddle, type Sale, saleStage } from './sales.ts'
import { followsSchedule } from './schedule.ts'
import { termsOfSection } from './sections/terms.ts'
import { findTurn } from './turns.ts'
import { gap, postponed } from './whole-sale/task.ts'

export const saleViewCodec = message('sale', {
  id: id<SaleId>(),
  sellerId: id<SubjectId>(),
  madeMs: count,
  terms: saleTerms,
  lots: count,
  paddles: count,
  version: added(count),
  conditionsVersion: added(count),
  stage: added(saleStage),
  /** How many lots are still drafts, while the sale is being published. */
  unpublishedLots: added(count),
  pausedAtMs: added(count),
  isHidden: added(mark),
  evening: added(evening),
  effectiveClosesAtMs: added(count),
  postponed: added(postponed),
  lostBids: added(gap),
  wasCalledOff: added(mark),
  listedAs,
})
export type SaleView = ValueOf<typeof saleViewCodec>

/** Almost every request reads its sale, so the search for the first lot is short. */
const firstLotsSearched = 8

/** The first lot usually decides, so the others are listed only when they are needed. */
function* iterateFirstLots(sale: Sale): Generator<AuctionId> {
  yield* sale.lotsAfter(undefined, 1)
  yield* sale.lotsAfter(undefined, firstLotsSearched).slice(1)
}

/** A short failure moves the lots, and leaves the sale's terms as they were announced. Undefined if the announced close holds. */
function findMovedClose({ auctions }: DomainState, sale: Sale): number | undefined {
  const { closesAtMs, closesEveryMs } = sale.terms
  if (closesAtMs === undefined || !auctions.hasLotsOf(sale.id)) return undefined

  for (const lotId of iterateFirstLots(sale)) {
    const lot = auctions.inMemory(lotId)
    if (lot === undefined || lot.status === 'cancelled' || lot.closesAtMs < closesAtMs) continue
    if (!followsSchedule(lot) || termsOfSection(sale.terms, lot.terms.section).closesAtMs !== closesAtMs)
      continue

    const hasEndedEarly = lot.hasEnded && lot.endedAtMs < closesAtMs
    if (lot.recoveredMs !== undefined && !hasEndedEarly)
      return findTurn(lot) > closesAtMs ? findTurn(lot) : undefined
    // Where all lots close together, one that was sold early says nothing about the others.
    if (!lot.hasEnded || closesEveryMs !== undefined) return undefined
  }
  return undefined
}

export function saleView(state: DomainState, sale: Sale): SaleView {
  const effectiveClosesAtMs = findMovedClose(state, sale)
  const { conditionsVersion, id, lots, madeMs, paddles, sellerId, stage, terms, version } = sale
  return {
    id,
    sellerId,
    madeMs,
    terms,
    lots: lots.size,
    paddles: paddles.length,
    version,
    conditionsVersion,
    ...(stage !== undefined && { stage }),
    ...(sale.wasCalledOff && { wasCalledOff: true }),
    ...(sale.listedAs && { listedAs: sale.listedAs }),
    ...(sale.isHidden && { isHidden: true }),
    ...(sale.pausedAtMs !== undefined && { pausedAtMs: sale.pausedAtMs }),
    ...(effectiveClosesAtMs !== undefined && { effectiveClosesAtMs }),
    ...(sale.postponed && { postponed: sale.postponed }),
    ...(sale.lostBids && { lostBids: sale.lostBids }),
    ...(sale.evening && { evening: sale.evening }),
    ...(stage === 'publishing' && { unpublishedLots: sale.drafts.size }),
  }
}

/** Leaves out the conditions, which are too long for a list. */
export function listedSaleView(state: DomainState, sale: Sale): SaleView {
  const { conditions: _, ...terms } = sale.terms
  return { ...saleView(state, sale), terms }
}

export const disclosure = added(word<Disclosure>({ id: 1, name: 2, contact: 3 }))

export const paddleViewCodec = message('paddle', {
  bidderId: id<SubjectId>(),
  paddle: count,
  status: paddleStatus,
  /** Absent: no limit. */
  limit: optional(count),
  /** The most that the bidder could owe now. `won` is the part that it has already won. */
  exposure: count,
  won: count,
  /** The balance of the bidder's deposit, if the sale takes deposits. */
  deposit: added(count),
  /** The unfinished lots on which the bidder has bid, sorted by id. */
  openLots: list(id<AuctionId>()),
  /** `exposure` and `openLots` as the staff may see them (PADDLE10). */
  publicExposure: count,
  publicLots: list(id<AuctionId>()),
  disclosure,
  isTaxExempt: added(mark),
  accepted: added(acceptance),
  /** The person whose paddle and bill this one shares. */
  linkedTo: added(id<SubjectId>()),
  /** The other people with this paddle. */
  linkedWith: added(list(id<SubjectId>())),
  /** Every other id that bids with this paddle, merged ones included. */
  partnerIds: added(list(id<SubjectId>())),
})
export type PaddleView = ValueOf<typeof paddleViewCodec>

/** A bidder who is blocked from all sales shows as `blocked`, whatever the paddle's own status is. */
export function paddleView(sales: Sales, paddle: Paddle): PaddleView {
  const { bidderId, main, number, party, person } = paddle
  const won = party.reduce((sum, one) => addCapped(sum, one.won), 0)
  const linkedWith = party.filter((one) => one.person === one && one !== person).map((one) => one.bidderId)
  const status = sales.blockOf(bidderId) === undefined ? main.status : 'blocked'
  const limit = limitOf(paddle)

  // A search by name reads every paddle of a sale, so this makes as few lists as it can.
  const lots = new Set<Auction>()
  for (const { claims } of party) for (const lot of claims.keys()) lots.add(lot)
  const openLots: AuctionId[] = []
  const publicLots: AuctionId[] = []
  for (const lot of lots) {
    openLots.push(lot.id)
    if (party.some((one) => hasKnownBid(lot, one))) publicLots.push(lot.id)
  }

  return {
    bidderId,
    paddle: number,
    status,
    ...(limit < Number.MAX_SAFE_INTEGER && { limit }),
    exposure: exposureOf(paddle),
    won,
    ...(paddle.sale.terms.deposit !== undefined && { deposit: paddle.deposit }),
    openLots: openLots.sort(),
    publicExposure: publicExposureOf(paddle),
    ...(main.isTaxExempt && { isTaxExempt: true }),
    ...(paddle.accepted && { accepted: paddle.accepted }),
    publicLots: publicLots.sort(),
    disclosure: disclosureOf(paddle),
    ...(main !== person && { linkedTo: main.bidderId }),
    ...(linkedWith.length > 0 && { linkedWith }),
    ...(party.length > 1 && { partnerIds: party.filter((one) => one !== paddle).map((one) => one.bidderId) }),
  }
}

function hasKnownBid(lot: Auction, { bidderId }: Paddle): boolean {
  const bidder = lot.bidderOf(bidderId)
  return bidder !== undefined && isKnownToBid(bidder)
}

export const depositPageCodec = message('page of deposits', {
  deposits: list(
    message('deposit', {
      number: count,
      bidderId: id<SubjectId>(),
      paddle: count,
      kind: depositKind,
      amount: count,
      reference: text(),
      atMs: count,
      disclosure,
    }),
  ),
})

const block = { sinceMs: count, reason: optional(text()) }
export const blockCodec = message('block', block)
export const blockPageCodec = message('page of blocked bidders', {
  blocked: list(message('blocked bidder', { bidderId: id<SubjectId>(), ...block })),
})

export const purchasePageCodec = message('page of purchases', {
  purchases: list(
    message('purchase', {
      lot: id(),
      paddle: count,
      bidderId: id<SubjectId>(),
      hammerPrice: count,
      /** Set if the lot has its own fee. */
      lotFee: added(count),
      disclosure,
    }),
  ),
  /** The number of the last lot that was looked at; absent at the end. */
  next: optional(id()),
})
export type PurchasePage = ValueOf<typeof purchasePageCodec>

export const lotPageCodec = message('page of lots', {
  lots: list(auctionViewCodec),
  /** The number of the last lot that was looked at; absent at the end. */
  next: optional(id()),
})
export type LotPage = ValueOf<typeof lotPageCodec>
