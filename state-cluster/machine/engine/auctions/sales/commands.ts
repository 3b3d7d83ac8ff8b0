/**
 * The commands of sales and their auctioneers, with their fields and stable codes.
 *
 * A released code never changes its meaning, and a new field is appended with `added`.
 *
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
import { accepted } from '../../../core/domain.ts'
import { requested, resent } from '../../../core/requested.ts'
import { reason } from '../../house/acts.ts'
import { increments } from '../../house/increments.ts'
import { expected, softClose } from '../commands.ts'
import { chargeClass } from './charge-classes.ts'
import { guestTermsShape } from './guest-terms.ts'

export const charges: Codec<Charges> = record('charges', {
  premium: list(record('premium', { from: number, basisPoints: number })),
  taxBasisPoints: number,
  taxOn: word({ hammer: 1, premium: 2, both: 3 }),
  feePerLot: number,
  commissionTaxBasisPoints: added(number),
  classes: added(list(chargeClass)),
})

/** A bidder who has deposited at least `least` may owe `multiple` times the deposit. */
const depositTerms = record('terms of deposits', { least: number, multiple: number })

const picture = record('picture', {
  url: text(),
  thumbnail: optional(text()),
  width: optional(count),
  height: optional(count),
  alt: optional(text()),
})

export const jobList = list(word({ manager: 1, clerk: 2, cashier: 3, door: 4 }), 4)
export const saleStaff = added(list(record('jobs of a person', { id: id<SubjectId>(), jobs: jobList })))

const mode = word({ silent: 1, live: 2 })

const section = record('section', {
  id: text(),
  title: text(),
  mode,
  /** An absent time is the sale's. */
  opensAtMs: optional(number),
  closesAtMs: optional(number),
  extendsTogether: optional(mark),
  roomOnly: optional(mark),
})
export type Section = ValueOf<typeof section>

/** Append new terms: their positions are stored. */
export const saleTermsShape = {
  title: text(),
  place: optional(text()),
  /** The currency of every lot: ISO 4217, three capital letters. */
  currency: text(),
  charges,
  /** If set, bidders wait for the seller's approval. Otherwise anybody who registers may bid. */
  needsApproval: flag,
  /** The most that a bidder may owe, unless it has a limit of its own; absent: no limit. Minor units. */
  limit: optional(number),
  /** The subjects who may manage the lots, in addition to the seller and operators. */
  auctioneers: list(id<SubjectId>()),
  /**
   * If set, a soft close also delays the later lots, so that the next one closes at least this much later.
   */
  closesEveryMs: added(number),
  deposit: added(depositTerms),
  description: added(text()),
  /** The conditions of sale. */
  conditions: added(text()),
  /** The IANA time zone in which people enter and read the sale's times. No rule depends on it. */
  timeZone: added(text()),
  /** When the lots open that follow the sale's schedule (epoch ms). */
  opensAtMs: added(number),
  /** When the first of those lots closes (epoch ms). */
  closesAtMs: added(number),
  /** The soft close of the lots that have none of their own. */
  softClose: added(softClose),
  /** A bidder who asks for a paddle waits until they have saved a card, or the staff approve them. */
  requiresCard: added(flag),
  mode: added(mode),
  /** The increments of the lots that name none. Absent: those of the mode. */
  increments: added(increments),
  /** No rule depends on these two. */
  coverPicture: added(picture),
  videoUrl: added(text()),
  /** The people who have jobs in the sale. `set_sale_staff` changes it. */
  staff: saleStaff,
  consignorsMayBid: added(flag),
  ...guestTermsShape,
  /** Read a lot's mode and times through `termsOfSection`. */
  sections: added(list(section)),
  /** Makes the donors' names public. No rule depends on it. */
  showsDonors: added(flag),
}
export const saleTerms = record('terms of a sale', saleTermsShape)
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
  /** The server derives it from subject and request id, so a retry names the same sale and group. */
  saleId: id<SaleId>(),
  terms: saleTerms,
  ...resent,
  isDraft: added(mark),
})

/** A bidder asks for a paddle. */
export const enterSale = variant('enter_sale', 113, {
  ...requested,
  saleId: id<SaleId>(),
  ...resent,
  /** The version of the conditions of sale that the bidder accepts. */
  conditionsVersion: added(count),
})

/** The staff set a bidder's status and limit, whether or not the bidder has asked for a paddle. */
export const admitBidder = variant('admit_bidder', 114, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  bidderId: id<SubjectId>(),
  status: paddleStatus,
  /** The bidder's spending limit in minor units. Default: the sale's limit. */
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
 * An operator blocks a bidder from all sales, or lifts the block. The command is sent to every group with the
 * same request id.
 */
export const blockBidder = variant('block_bidder', 122, {
  ...requested,
  bidderId: id<SubjectId>(),
  isBlocked: flag,
  /** Set only for the first group, so that exactly one audit event is published. */
  isAct: flag,
  ...resent,
  reason,
})

export const depositKind = word({ received: 1, refunded: 2, forfeited: 3 })

/** The staff of a sale record that a bidder's deposit was received, refunded or forfeited. */
export const recordDeposit = variant('record_deposit', 123, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  bidderId: id<SubjectId>(),
  kind: depositKind,
  /** Minor units. */
  amount: number,
  /** The payment's external reference. Each reference counts once per sale. */
  reference: text(),
  ...resent,
  reason,
})

/** Deletes a sale whose lots have all ended. */
export const removeSale = variant('remove_sale', 115, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  ...resent,
  reason,
})

/** The fields that the auctioneer's commands share. */
const managed = { ...requested, operator: flag, auctionId: id<AuctionId>() }
export const conditions = { ...resent, reason, expected: added(expected) }

export const openLot = variant('open_lot', 116, { ...managed, ...conditions })
export const setAskingBid = variant('set_asking_bid', 117, { ...managed, amount: number, ...conditions })
/** A bid from the floor or by telephone, for the bidder with this paddle. On a live lot, paddle 0 means an unnamed bidder. */
export const placeFloorBid = variant('place_floor_bid', 118, {
  ...managed,
  paddle: number,
  amount: number,
  ...conditions,
  byTelephone: added(mark),
})
export const retractBid = variant('retract_bid', 119, { ...managed, ...conditions })
export const announce = variant('announce', 120, {
  ...managed,
  kind: word({ fair_warning: 1, note: 2 }),
  text: text(),
  ...resent,
})

/** Undoes the end of a lot. */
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

declare module '../../../core/domain.ts' {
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
