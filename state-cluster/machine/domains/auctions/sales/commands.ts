/**
 * The commands of sales, and of their auctioneers: fields and stable codes.
 *
 * Leaves the rules to the files of the commands, which index.ts lists.
 *
 * Invariant: a released code keeps its meaning for ever, and a new field is `added` at the end.
 * Source: docs/reference/spec.md ENTRY1, SALE1 to SALE6, PADDLE1 to PADDLE9, CLERK1 to CLERK10.
 */

import {
  added,
  type Codec,
  count,
  flag,
  id,
  list,
  mark,
  number,
  optional,
  record,
  text,
  type ValueOf,
  type VariantOf,
  variant,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { Charges } from '../../../../../protocol/charges.ts'
import type { AuctionId, SaleId, ServerId, SubjectId } from '../../../../../protocol/ids.ts'
import { accepted } from '../../../domain.ts'
import { requested, resent } from '../../../requested.ts'
import { reason } from '../../house/acts.ts'
import { expected } from '../commands.ts'

export const charges: Codec<Charges> = record('charges', {
  premium: list(record('premium', { from: number, basisPoints: number })),
  taxBasisPoints: number,
  taxOn: word({ hammer: 1, premium: 2, both: 3 }),
  feePerLot: number,
})

/** What a deposit allows: bidders who have paid `least` may owe `multiple` times what they have paid. */
const depositTerms = record('terms of deposits', { least: number, multiple: number })

export const saleTerms = record('terms of a sale', {
  title: text(),
  place: optional(text()),
  /** ISO 4217, three capital letters: that of every lot. */
  currency: text(),
  charges,
  /** Bidders wait for the seller's decision; otherwise who registers may bid. */
  needsApproval: flag,
  /** The most that a bidder may owe, unless it has a limit of its own; absent: no limit. Minor units. */
  limit: optional(number),
  /** Who may do what the seller may with the lots, beside operators. */
  auctioneers: list(id<SubjectId>()),
  /** Soft close of a lot moves all later ones, so that the next one closes so much after it. */
  closesEveryMs: added(number),
  deposit: added(depositTerms),
})
export type SaleTerms = ValueOf<typeof saleTerms>

export type PaddleStatus = 'waiting' | 'approved' | 'refused' | 'blocked'
export const paddleStatus: Codec<PaddleStatus> = word<PaddleStatus>({
  waiting: 1,
  approved: 2,
  refused: 3,
  blocked: 4,
})

export const createSale = variant('create_sale', 112, {
  ...requested,
  /** Derived from subject and request id by the edge, so that a retry names the same sale (and group). */
  saleId: id<SaleId>(),
  terms: saleTerms,
  ...resent,
})

/** A bidder asks for a paddle. */
export const enterSale = variant('enter_sale', 113, { ...requested, saleId: id<SaleId>(), ...resent })

/** The seller decides about a bidder, also about one that has not asked. */
export const admitBidder = variant('admit_bidder', 114, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  bidderId: id<SubjectId>(),
  status: paddleStatus,
  /** Minor units; absent: that of the sale. */
  limit: optional(number),
  ...resent,
  reason,
  /** The number printed on the paddle. Absent: the paddle keeps its number, or gets the next free one. */
  number: added(count),
  /** The server has checked that the sender may see this person, so the staff of this sale may too. */
  isKnown: added(mark),
  /** If the paddle becomes approved, this server tells the bidder by e-mail. */
  mailThrough: added(id<ServerId>()),
})

/**
 * An operator lets a bidder bid in no sale of the house, or lets it again. Sent to every group, under one
 * request id.
 */
export const blockBidder = variant('block_bidder', 122, {
  ...requested,
  bidderId: id<SubjectId>(),
  isBlocked: flag,
  /** In the first group alone: all groups do it, and that is one act. */
  isAct: flag,
  ...resent,
  reason,
})

export const depositKind = word({ received: 1, refunded: 2, forfeited: 3 })

/** Who holds the sale says what has become of a bidder's deposit. */
export const recordDeposit = variant('record_deposit', 123, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  bidderId: id<SubjectId>(),
  kind: depositKind,
  /** Minor units. */
  amount: number,
  /** Of who moved the money: in a sale it counts once. */
  reference: text(),
  ...resent,
  reason,
})

/** Forgets a sale whose lots are over. */
export const removeSale = variant('remove_sale', 115, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  ...resent,
  reason,
})

/** What the auctioneer does with a lot. */
const managed = { ...requested, operator: flag, auctionId: id<AuctionId>() }
const conditions = { ...resent, reason, expected: added(expected) }

export const openLot = variant('open_lot', 116, { ...managed, ...conditions })
export const setAskingBid = variant('set_asking_bid', 117, { ...managed, amount: number, ...conditions })
/** A bid from the floor or by telephone, for the bidder with this paddle. */
export const placeFloorBid = variant('place_floor_bid', 118, {
  ...managed,
  paddle: number,
  amount: number,
  ...conditions,
})
export const retractBid = variant('retract_bid', 119, { ...managed, ...conditions })
export const announce = variant('announce', 120, {
  ...managed,
  kind: word({ fair_warning: 1, note: 2 }),
  text: text(),
  ...resent,
})

/** Takes back the hammer. */
export const reopenLot = variant('reopen_lot', 121, { ...managed, ...conditions })

export type CreateSale = VariantOf<typeof createSale>
export type EnterSale = VariantOf<typeof enterSale>
export type AdmitBidder = VariantOf<typeof admitBidder>
export type BlockBidder = VariantOf<typeof blockBidder>
export type RecordDeposit = VariantOf<typeof recordDeposit>
export type RemoveSale = VariantOf<typeof removeSale>
export type OpenLot = VariantOf<typeof openLot>
export type SetAskingBid = VariantOf<typeof setAskingBid>
export type PlaceFloorBid = VariantOf<typeof placeFloorBid>
export type RetractBid = VariantOf<typeof retractBid>
export type Announce = VariantOf<typeof announce>
export type ReopenLot = VariantOf<typeof reopenLot>

export const saleChanged = accepted('sale', 112, { saleId: id<SaleId>() })
export const paddleGiven = accepted('paddle', 113, {
  saleId: id<SaleId>(),
  paddle: count,
  status: paddleStatus,
})

declare module '../../../domain.ts' {
  interface CommandTypes {
    readonly create_sale: CreateSale
    readonly enter_sale: EnterSale
    readonly admit_bidder: AdmitBidder
    readonly block_bidder: BlockBidder
    readonly record_deposit: RecordDeposit
    readonly remove_sale: RemoveSale
    readonly open_lot: OpenLot
    readonly set_asking_bid: SetAskingBid
    readonly place_floor_bid: PlaceFloorBid
    readonly retract_bid: RetractBid
    readonly announce: Announce
    readonly reopen_lot: ReopenLot
  }
  interface ReplyTypes {
    readonly sale: VariantOf<typeof saleChanged>
    readonly paddle: VariantOf<typeof paddleGiven>
  }
}
