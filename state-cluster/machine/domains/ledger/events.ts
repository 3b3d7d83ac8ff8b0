/**
 * The events that an audit needs beside the public ones, and the secrets of all.
 *
 *   dossier/AUCTION   its terms, its sealed bids once they are opened, and where its acts are; removed with the auction
 *   trail/ID          where the acts of an actor, a request, or any object but an auction are
 *
 * Invariant: no reserve or amount that others may not see is in the open part of an event of an auction or its dossier.
 * Source: docs/reference/spec.md LEDGER3, LEDGER4.
 */

import { count, flag, id, list, optional, text, type VariantOf } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import type { StreamEvent } from '../../domain.ts'
import { eventOf } from '../auctions/archive-events.ts'
import { increments, ownTerms, softClose } from '../auctions/commands.ts'
import { alias, offer } from '../auctions/events.ts'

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
})

/** The bid that a bidder had at the close. `order`: its place in time among those of the auction. */
const bidUnsealed = ofAuction('bid_unsealed', 177, {
  bidder: alias,
  order: count,
  bidderId: id<SubjectId>(),
  amount: count,
  offers: list(offer),
})

/** `actAt`: the position of an `act_done`. */
const actFiled = ofAuction('act_filed', 178, { actAt: count })
const actIndexed = eventOf<{ readonly trailId: string }>()('act_indexed', 179, { actAt: count })

export const dossierEvents = [termsRecorded, bidUnsealed, actFiled]
export const trailEvents = [actIndexed]

export type TermsRecorded = VariantOf<typeof termsRecorded>
export type BidUnsealed = VariantOf<typeof bidUnsealed>

declare module '../../domain.ts' {
  interface StreamKinds {
    readonly dossier: true
    readonly trail: true
  }
  interface OperatorEventTypes {
    readonly terms_recorded: TermsRecorded
    readonly bid_unsealed: BidUnsealed
    readonly act_filed: VariantOf<typeof actFiled>
    readonly act_indexed: VariantOf<typeof actIndexed>
  }
}

/** An event has both secrets or neither. */
interface Split {
  readonly open: object
  /** Who it was. */
  readonly party?: object
  /** How far they would go. */
  readonly amount?: object
}

export function splitSecrets(event: StreamEvent): Split {
  switch (event.type) {
    case 'bid_placed': {
      const { secret, ...open } = event
      const { amount, kind, ...party } = secret
      return { open, party, amount: { amount, kind } }
    }
    case 'bid_unsealed': {
      const { amount, bidderId, offers, ...open } = event
      return { open, party: { bidderId }, amount: { amount, offers } }
    }
    case 'terms_recorded': {
      const { reserve, sellerId, ...open } = event
      return { open, party: { sellerId }, amount: { reserve } }
    }
    default:
      return { open: event }
  }
}
