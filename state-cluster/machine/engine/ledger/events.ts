/**
 * The extra events that an audit needs, and the split of any event into public and secret parts.
 *
 *   dossier/AUCTION   each version of its terms, its opened sealed bids, its withdrawn, lowered and cut maxima, and pointers to its audit events; removed with it
 *   conditions/SALE   each version of a published sale's conditions and charges
 *   trail/ID          pointers to the audit events of an actor, a request, or an object that is not an auction
 *
 * Invariant: the public part of an auction or dossier event contains no reserve or hidden amount.
 * Source: docs/internals/spec.md LEDGER3, LEDGER4.
 */

import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  optional,
  record,
  text,
  type VariantOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { StreamEvent } from '../../core/domain.ts'
import { eventOf } from '../auctions/archive-events.ts'
import { versionFields } from '../auctions/bid-versions.ts'
import { ownTerms, softClose } from '../auctions/commands.ts'
import { alias, offer } from '../auctions/events.ts'
import { limitChangeShape } from '../auctions/lot-state.ts'
import { charges } from '../auctions/sales/commands.ts'
import { increments } from '../house/increments.ts'

const ofAuction = eventOf<{ readonly auctionId: AuctionId }>()

const termsRecorded = ofAuction('terms_recorded', 176, {
  sellerId: id<SubjectId>(),
  title: text(),
  format: text(),
  formatTerms: optional(ownTerms),
  currency: text(),
  openingBid: count,
  durationMs: count,
  reserve: optional(count),
  buyNow: optional(count),
  increments,
  bidsOnLadder: flag,
  softClose: optional(softClose),
  item: optional(text()),
  /** The fields from here on are absent in version 1. */
  version: added(count),
  /** The public reason of a correction. */
  reason: added(text()),
  tags: added(list(text())),
  lotFee: added(count),
  /** Also in version 1. */
  chargeClass: added(text()),
  multiplier: added(count),
  showsAdvanceBids: added(mark),
})

/** A bidder's sealed bid as it stood at the close. `order` is its arrival order within the auction. */
const bidUnsealed = ofAuction('bid_unsealed', 177, {
  bidder: alias,
  order: count,
  bidderId: id<SubjectId>(),
  amount: count,
  offers: list(offer),
  ...versionFields,
})

/** After the public event `afterSeq`, the leader cut its maximum to the price. */
const maximumWithdrawn = ofAuction('maximum_withdrawn', 180, { bidder: alias, afterSeq: count })

/** After the public event `afterSeq`, the leader lowered their maximum. Needs the feature `timed_sales`. */
const maximumLowered = ofAuction('maximum_lowered', 182, {
  bidder: alias,
  afterSeq: count,
  bidderId: id<SubjectId>(),
  amount: count,
})

/** Every change that spending limits made to the maximums of a lot's leaders. Needs the feature `counted_book`. */
const limitsApplied = ofAuction('limits_applied', 183, {
  changes: list(record("change of a bidder's maximum", { bidderId: id<SubjectId>(), ...limitChangeShape })),
})

const conditionsRecorded = eventOf<{ readonly saleId: SaleId }>()('conditions_recorded', 181, {
  version: count,
  currency: text(),
  charges,
  conditions: optional(text()),
  reason: optional(text()),
})

/** `actAt`: the position of an `act_done`. */
const actFiled = ofAuction('act_filed', 178, { actAt: count })
const actIndexed = eventOf<{ readonly trailId: string }>()('act_indexed', 179, { actAt: count })

export const dossierEvents = [
  termsRecorded,
  bidUnsealed,
  actFiled,
  maximumWithdrawn,
  maximumLowered,
  limitsApplied,
]
export const conditionsEvents = [conditionsRecorded]
export const trailEvents = [actIndexed]

export type TermsRecorded = VariantOf<typeof termsRecorded>
export type BidUnsealed = VariantOf<typeof bidUnsealed>

declare module '../../core/domain.ts' {
  interface StreamKinds {
    readonly dossier: true
    readonly trail: true
    readonly conditions: true
  }
  interface OutboxKinds {
    readonly LOT_CORRECTED: true
    readonly CONDITIONS_CORRECTED: true
  }
  interface OperatorEventTypes {
    readonly terms_recorded: TermsRecorded
    readonly bid_unsealed: BidUnsealed
    readonly maximum_withdrawn: VariantOf<typeof maximumWithdrawn>
    readonly maximum_lowered: VariantOf<typeof maximumLowered>
    readonly limits_applied: VariantOf<typeof limitsApplied>
    readonly conditions_recorded: VariantOf<typeof conditionsRecorded>
    readonly act_filed: VariantOf<typeof actFiled>
    readonly act_indexed: VariantOf<typeof actIndexed>
  }
}

/** An event has both secrets or neither. */
interface Split {
  readonly open: object
  /** The secret identity of the bidder or seller. */
  readonly party?: object
  /** The secret amount: a bid or the reserve. */
  readonly amount?: object
}

export function splitSecrets(event: StreamEvent): Split {
  switch (event.type) {
    case 'bid_placed': {
      const { secret, ...open } = event
      const { amount, inFull, kind, ...party } = secret
      return { open, party, amount: { amount, kind, ...(inFull && { inFull }) } }
    }
    case 'bid_unsealed': {
      const { amount, bidderId, offers, ...open } = event
      return { open, party: { bidderId }, amount: { amount, offers } }
    }
    case 'maximum_lowered': {
      const { amount, bidderId, ...open } = event
      return { open, party: { bidderId }, amount: { amount } }
    }
    // Whose maximum was cut is as secret as the amount.
    case 'limits_applied': {
      const { changes, ...open } = event
      return { open, party: {}, amount: { changes } }
    }
    case 'terms_recorded': {
      const { reserve, sellerId, ...open } = event
      return { open, party: { sellerId }, amount: { reserve } }
    }
    // A consignor's proof shows these two leaves, so they must say nothing about people or other lots.
    case 'purchase_recorded': {
      const { atMs, auctionId, currency, id, price, quantity, type, via, ...rest } = event
      const { chargeClass, commissionTax, commission, fee, premium, tax, total, ...party } = rest
      const open = { type, atMs, id, auctionId, quantity, via, currency, price }
      const taxes = { ...(chargeClass && { chargeClass }), ...(commissionTax && { commissionTax }) }
      return { open, party, amount: { premium, tax, fee, total, commission, ...taxes } }
    }
    case 'statement_settled': {
      const { by, consignorId, salt, ...open } = event
      return { open, party: { consignorId, by }, amount: { salt } }
    }
    default:
      return { open: event }
  }
}
