/**
 * What others may read of sales, as they read it.
 *
 * Invariant: a paddle's `exposure` and `openLots` are for its bidder alone, and the rest also for the staff; servers see to that.
 * Source: docs/reference/protocol.md "Sales"; docs/reference/spec.md SALE4, PADDLE4.
 */

import {
  added,
  count,
  id,
  list,
  message,
  optional,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import type { Bidder } from '../auction.ts'
import { auctionViewCodec } from '../view.ts'
import { isKnownToBid } from '../visibility.ts'
import { exposureOf, limitOf, publicExposureOf } from './admission.ts'
import { depositKind, paddleStatus, saleTerms } from './commands.ts'
import { type Disclosure, disclosureOf } from './joining.ts'
import type { Paddle, Sale, Sales } from './sales.ts'

export const saleViewCodec = message('sale', {
  id: id<SaleId>(),
  sellerId: id<SubjectId>(),
  madeMs: count,
  terms: saleTerms,
  lots: count,
  paddles: count,
})
export type SaleView = ValueOf<typeof saleViewCodec>

export function saleView({ id, lots, madeMs, paddles, sellerId, terms }: Sale): SaleView {
  return { id, sellerId, madeMs, terms, lots: lots.size, paddles: paddles.length }
}

/** Absent if the state node runs release 0.3.0. */
const disclosure = added(word<Disclosure>({ id: 1, name: 2, contact: 3 }))

export const paddleViewCodec = message('paddle', {
  bidderId: id<SubjectId>(),
  paddle: count,
  status: paddleStatus,
  /** Absent: no limit. */
  limit: optional(count),
  /** What it may owe at most as things are: all of it, and the part that it has won. */
  exposure: count,
  won: count,
  /** What it has paid and not got back, where the sale asks for deposits. */
  deposit: added(count),
  /** Lots that are not over and on which it has bid, in order of its bids. */
  openLots: list(id<AuctionId>()),
  /** `exposure` and `openLots` as the staff may see them (PADDLE10). Absent if the state node runs release 0.3.0. */
  publicExposure: added(count),
  publicLots: added(list(id<AuctionId>())),
  disclosure,
})
export type PaddleView = ValueOf<typeof paddleViewCodec>

/** One that the house has blocked is so in every sale, whatever was decided there. */
export function paddleView(sales: Sales, paddle: Paddle): PaddleView {
  const { bidderId, claims, number, won } = paddle
  const status = sales.blockOf(bidderId) === undefined ? paddle.status : 'blocked'
  const limit = limitOf(paddle)
  const lots = [...claims.keys()]
  return {
    bidderId,
    paddle: number,
    status,
    ...(limit < Number.MAX_SAFE_INTEGER && { limit }),
    exposure: exposureOf(paddle),
    won,
    ...(paddle.sale.terms.deposit !== undefined && { deposit: paddle.deposit }),
    openLots: lots.map(({ id }) => id).sort(),
    publicExposure: publicExposureOf(paddle),
    publicLots: lots
      .filter((lot) => isKnownToBid(lot.bidderOf(bidderId) as Bidder))
      .map(({ id }) => id)
      .sort(),
    disclosure: disclosureOf(paddle),
  }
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
      /** Where the lot has one of its own. */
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
