/**
 * The terms of a sale, and the fields and replies that its commands share.
 *
 * A released code never changes its meaning, and a new field is appended with `added`.
 *
 * Source: docs/internals/spec.md ENTRY1, SALE1 to SALE6, PADDLE1 to PADDLE9, CLERK1 to CLERK10.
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
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import type { Charges } from '../../../../../protocol/sales/charges.ts'
import { accepted, type CommandOf } from '../../../core/domain.ts'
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
  taxesFee: added(flag),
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

export const jobList = list(word({ manager: 1, clerk: 2, cashier: 3, door: 4, cataloguer: 5 }), 5)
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
  /** The time between two lots. Without `extendsAlone`, a soft close delays the later lots to keep it. */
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
  /** A late bid extends only its own lot and that lot's closing group (turns.ts). */
  extendsAlone: added(flag),
  /** A leader may lower a maximum (corrections/lower-maximum.ts). */
  allowsLowerMaximum: added(flag),
  /** Puts `collection` on the pages of the sale and its lots. No rule depends on it. */
  showsCollection: added(flag),
  /** Live lots take public maximum bids until they are called (live/advance-bids.ts). */
  showsAdvanceBids: added(flag),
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

export const depositKind = word({ received: 1, refunded: 2, forfeited: 3 })

/** The fields that the auctioneer's commands share. */
export const managed = { ...requested, operator: flag, auctionId: id<AuctionId>() }
export const conditions = { ...resent, reason, expected: added(expected) }

export type RecordDeposit = CommandOf<'record_deposit'>
export type ReopenLot = CommandOf<'reopen_lot'>

export const saleChanged = accepted('sale', 112, { saleId: id<SaleId>() })
export const paddleGiven = accepted('paddle', 113, {
  saleId: id<SaleId>(),
  paddle: count,
  status: paddleStatus,
})

declare module '../../../core/domain.ts' {
  interface ReplyTypes {
    readonly sale: VariantOf<typeof saleChanged>
    readonly paddle: VariantOf<typeof paddleGiven>
  }
}
