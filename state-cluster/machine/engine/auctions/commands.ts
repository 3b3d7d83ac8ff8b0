/**
 * The fields that the auction commands share, and the hand-written codec of `place_bid`.
 *
 * The server or the CLI validates shapes and ranges before it creates a command. A released code never
 * changes its meaning, and a new field is appended with `added`.
 *
 * Source: docs/internals/spec.md ENTRY1; ARCHITECTURE.md "The life of a bid".
 */

import {
  added,
  type Codec,
  corrupt,
  count,
  flag,
  id,
  isIdText,
  list,
  mark,
  number,
  optional,
  pair,
  record,
  spelled,
  text,
  type ValueOf,
  type Variant,
  word,
} from '../../../../lib/wire/codec.ts'
import type { OwnTerms } from '../../../../protocol/auctions/formats.ts'
import type { AuctionId, RequestId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import type { CommandOf } from '../../core/domain.ts'
import { requested, resent } from '../../core/requested.ts'
import { reason } from '../house/acts.ts'
import { increments } from '../house/increments.ts'
import { type SeenTerms, seenTerms } from './bid-versions.ts'

/** `exact` is a plain bid. `max` is a hidden maximum up to which Martillo bids on the bidder's behalf. */
export type BidKind = 'max' | 'exact'

export const bidKind: Codec<BidKind> = word<BidKind>({ max: 0, exact: 1 })

export const softClose = record('soft close', {
  windowMs: number,
  extensionMs: number,
  /** How many times soft close may extend; absent: no limit. */
  limit: optional(number),
  /** Every accepted bid extends; absent: only one that changes the price or the high bidder. */
  anyBid: added(mark),
})
export type SoftClose = ValueOf<typeof softClose>

/** Format-specific terms as alternating names and values, sorted so that equal terms encode identically. */
export const ownTerms: Codec<OwnTerms> = {
  encode: (terms) =>
    Object.keys(terms)
      .sort()
      .flatMap((name) => [name, terms[name] as number | string]),
  decode(value) {
    if (!Array.isArray(value) || value.length % 2 !== 0) return corrupt('not own terms')
    const terms: Record<string, number | string> = {}
    for (let at = 0; at < value.length; at += 2) {
      const name: unknown = value[at]
      const one: unknown = value[at + 1]
      if (typeof name !== 'string' || (typeof one !== 'string' && typeof one !== 'number'))
        return corrupt('own terms: neither a number nor text')
      terms[name] = typeof one === 'number' ? one + 0 : one
    }
    return terms
  },
}

/** The `durationMs` of a lot that follows its sale's schedule (sales/schedule.ts). */
export const bySchedule = 0

/** Terms that apply only to a lot of a sale. */
export const lotTermsShape = {
  /** Accounts related to the consignor, which may not bid on the lot. The list is not public. */
  related: list(id<SubjectId>()),
  /** The buyer's fee on top of premium and tax, in minor units. Default: the sale's fee. */
  fee: optional(number),
}
const lotTerms = record('terms of a lot', lotTermsShape)
export type LotTerms = ValueOf<typeof lotTerms>

/** Whose a sale or a single item is (protocol/sales/seller-standing.ts). Needs the feature `own_sales`. */
export const listedAs = added(word({ house: 1, independent: 2 }))

/**
 * Terms that the state machine keeps exactly as they were given. Append a new term here: the command, the patch, the stored
 * row and `Terms` all follow from this list.
 */
export const addedTerms = {
  /** Hides whether there is a reserve and whether it is met. */
  hidesReserve: added(mark),
  /** Terms that apply only to a lot of a sale. */
  lotTerms: added(lotTerms),
  /** The auctioneer opens and closes this lot. Only its sale can set this (sales/live/terms.ts). */
  isLive: added(mark),
  /** The id of a section of the lot's sale. */
  section: added(text()),
  /** The name of one of the sale's charge classes. */
  chargeClass: added(text()),
  /** The lots of a sale that share this name close together (sales/closing-groups.ts). */
  closingGroup: added(text()),
  /** Bids are for one of this many units (protocol/auctions/multiplier.ts). */
  multiplier: added(count),
  /** Only for a single item, because a lot has its sale's. The server sets it, and no request can. */
  listedAs,
}

/** The seller's terms of an auction; amounts in minor units of `currency`. */
export const termsShape = {
  title: text(),
  /** Sorted, unique. */
  tags: list(text()),
  format: text(),
  /** ISO 4217, three capital letters. */
  currency: text(),
  openingBid: number,
  durationMs: number,
  /** Epoch ms; absent or past: opens when the command is applied. */
  opensAtMs: optional(number),
  reserve: optional(number),
  buyNow: optional(number),
  /** The seller's increment table, or the default table if the seller gave none. */
  increments,
  softClose: optional(softClose),
  /** The seller's description of the item, as JSON text. The state machine does not parse it. */
  item: optional(text()),
  /** The seller gave no table, so the deployment's table for this currency applies, if there is one. */
  usesHouseIncrements: added(mark),
  /** Prices are rungs of the increments' ladder (protocol/money.ts). */
  bidsOnLadder: added(mark),
  /** Format-specific terms (protocol/auctions/formats.ts). Omitted terms take their defaults. */
  formatTerms: added(ownTerms),
  ...addedTerms,
}
export const auctionTerms = record('terms', termsShape)
export type AuctionTerms = ValueOf<typeof auctionTerms>

/** Headings with their texts, sorted by heading. Only staff see them (sales/drafts/private-fields.ts). */
export const privateFields = list(pair(text(), text()))
export type PrivateFields = ValueOf<typeof privateFields>

export type CreateAuction = CommandOf<'create_auction'>

/** Where and when a bid reached a server (epoch ms). Only the fairness report uses this; no rule does. */
const arrival = record('arrival', {
  serverId: id<ServerId>(),
  /** Cluster time, as estimated by that server. */
  atMs: count,
  /** The same moment by the server's own clock. */
  wallMs: count,
})
export type Arrival = ValueOf<typeof arrival>

/** What the bidder saw of the lot. binding.ts compares it with the lot as it is. */
export const seen = added(seenTerms)

export interface PlaceBid {
  readonly type: 'place_bid'
  readonly subject: SubjectId
  readonly requestId: RequestId
  readonly auctionId: AuctionId
  readonly amount: number
  readonly kind: BidKind
  readonly ageMs?: number
  /** The number of units, in a multi-unit auction. */
  readonly quantity?: number
  readonly arrival?: Arrival | undefined
  readonly seen?: SeenTerms
  /** Refuses the bid if it would lower the bidder's absentee or sealed bid. */
  readonly mustNotLower?: true
}

const placeBidRecord = record('place_bid', {
  ...requested,
  auctionId: id<AuctionId>(),
  amount: number,
  kind: bidKind,
  ...resent,
  quantity: added(number),
  arrival: added(arrival),
  seen,
  mustNotLower: added(mark),
})

const placeBidCode = 65

/** Bids are the hot path, so the common case is encoded and decoded by hand. */
export const placeBidFields: Variant<PlaceBid> = {
  type: 'place_bid',
  code: placeBidCode,
  fields: spelled<PlaceBid>('place_bid', {
    encode(bid, code = placeBidCode) {
      const { ageMs, amount, auctionId, quantity, requestId, subject } = bid
      const kind = bid.kind === 'max' ? 0 : 1
      if (quantity !== undefined || bid.arrival !== undefined || bid.seen !== undefined || bid.mustNotLower)
        return placeBidRecord.encode(bid as ValueOf<typeof placeBidRecord>, code)
      return ageMs === undefined
        ? [code, subject, requestId, auctionId, amount, kind]
        : [code, subject, requestId, auctionId, amount, kind, ageMs]
    },
    take(tuple, from, begun) {
      const subject = tuple[from]
      const requestId = tuple[from + 1]
      const auctionId = tuple[from + 2]
      const amount = tuple[from + 3]
      const kind = tuple[from + 4]
      const hasArrival =
        tuple.length === from + 8 &&
        tuple[from + 5] === null &&
        tuple[from + 6] === null &&
        tuple[from + 7] !== null
      const isCommon =
        (hasArrival || tuple.length === from + 5) &&
        isIdText(subject) &&
        isIdText(requestId) &&
        isIdText(auctionId) &&
        typeof amount === 'number' &&
        (kind === 0 || kind === 1)
      if (!isCommon) return placeBidRecord.take(tuple, from, begun) as PlaceBid
      const bid: PlaceBid & { arrival?: Arrival | undefined } = {
        type: 'place_bid',
        subject: subject as SubjectId,
        requestId: requestId as RequestId,
        auctionId: auctionId as AuctionId,
        amount: amount + 0,
        kind: kind === 0 ? 'max' : 'exact',
      }
      if (hasArrival) bid.arrival = arrival.decode(tuple[from + 7])
      return bid
    },
  }),
}

export type BuyNow = CommandOf<'buy_now'>

/** A precondition: a management command is rejected unless the auction has these values. */
export const expected = record('expected', { seq: optional(count), closesAtMs: optional(count) })
export type Expected = ValueOf<typeof expected>

/** A command that manages an auction; its seller and operators may send it. */
export const managed = { ...requested, operator: flag, auctionId: id<AuctionId>() }
export const conditions = { ...resent, expected: added(expected), reason }

export type CloseAuction = CommandOf<'close_auction'>
type CancelAuction = CommandOf<'cancel_auction'>
export type PauseAuction = CommandOf<'pause_auction'>
type ResumeAuction = CommandOf<'resume_auction'>
type ExtendAuction = CommandOf<'extend_auction'>
export type ManagingCommand = CloseAuction | CancelAuction | PauseAuction | ResumeAuction | ExtendAuction
