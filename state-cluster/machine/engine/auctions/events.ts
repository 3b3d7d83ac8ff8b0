/**
 * The auction events, statuses and bidder standings, with stable codes.
 *
 * The history stores `secret` fields for auditing, but protocol frames have no field for them. An encoded
 * event omits the key of its stream (the auction id or the bidder id), because the stream identifies it.
 *
 * Invariant: public events of one auction have `seq` 1, 2, 3 … without a gap, and no reserve, maximum or bidder id
 * outside `secret`.
 * Source: docs/internals/spec.md AUCTION3, AUCTION4, ENTRY3; docs/internals/design.md "What must never happen".
 */

import {
  added,
  type Codec,
  count,
  flag,
  id,
  list,
  mapped,
  mark,
  number,
  optional,
  type RecordOf,
  record,
  type Shape,
  spelled,
  text,
  type ValueOf,
  type Variant,
  type VariantOf,
  variant,
  word,
} from '../../../../lib/wire/codec.ts'
import type { PriceSchedule } from '../../../../protocol/auctions/price-schedule.ts'
import type { AuctionId, RequestId, SubjectId } from '../../../../protocol/ids.ts'
import type { Amount } from '../../../../protocol/money.ts'
import { corrected, versionFields } from './bid-versions.ts'
import { type BidKind, bidKind } from './commands.ts'

export type AuctionStatus = 'scheduled' | 'open' | 'paused' | 'sold' | 'passed' | 'cancelled'
export type ReserveStatus = 'none' | 'not_met' | 'met'
export type BidderStatus = 'winning' | 'outbid' | 'won' | 'lost' | 'none'

export const statusCodes = { scheduled: 1, open: 2, paused: 3, sold: 4, passed: 5, cancelled: 6 } as const
export const bidderStatusCodes = { winning: 1, outbid: 2, won: 3, lost: 4, none: 5 } as const
const reserveCodes = { none: 0, not_met: 1, met: 2 } as const

export const auctionStatus: Codec<AuctionStatus> = word<AuctionStatus>(statusCodes)
export const bidderStatus: Codec<BidderStatus> = word<BidderStatus>(bidderStatusCodes)
export const reserveStatus: Codec<ReserveStatus> = word<ReserveStatus>(reserveCodes)

/** A sealed bid in a multi-unit auction (`Offer` in formats/format.ts). */
export const offer = record('offer', { price: count, quantity: count, order: count, ...versionFields })

/** A bidder's standing in one auction. `maxBid` is its own hidden maximum, for this bidder alone. */
export const standing = record('standing', {
  status: bidderStatus,
  maxBid: optional(count),
  /** All of the bidder's bids in a multi-unit auction. Replies to a bid omit them. */
  offers: added(list(offer)),
  /** Replaces `maxBid` while a committed bid is unrevealed. */
  commitment: added(text(64)),
  /** The bidder's rank in a rank-only auction; 1 is the leader. Replies to a bid omit it. */
  rank: added(count),
  /** When the rank was computed (epoch ms). Replies to a bid omit it. */
  rankAtMs: added(count),
  /** Set if the lot or the conditions of sale were corrected after the bid. Replies to a bid omit it. */
  corrected: added(corrected),
  /** A winner's units and their price in all, unless that is one unit at the hammer price. Replies to a bid omit it. */
  held: added(record('held', { quantity: count, total: count })),
  /** The bidder has used their one chance to lower a maximum. Replies to a bid omit it. */
  hasLowered: added(mark),
  /** The bidder's limit cut the maximum to `maxBid`. Replies to a bid omit it. */
  isCapped: added(mark),
  /** A written or cover bid that waits for the lot to open. Replies to a bid omit it. */
  writtenBid: added(count),
  /** What the bidder's limit now leaves of `writtenBid`, if that is less. */
  writtenBidCovered: added(count),
})
export type Standing = ValueOf<typeof standing>

/** Public names are stored as numbers. Those below these two are `bidder-N`, and those above them are `paddle-N`. */
export const unnamedCodes = { room: 2 ** 30, telephone: 2 ** 30 + 1 } as const
export const codeOfPaddle = (number: number): number => unnamedCodes.telephone + number

/** The public name of a bidder, by its number in the auction or one of the codes above. */
export function aliasFrom(number: number): string {
  if (number < unnamedCodes.room) return `bidder-${number}`
  if (number > unnamedCodes.telephone) return `paddle-${number - unnamedCodes.telephone}`
  return number === unnamedCodes.room ? 'room' : 'telephone'
}

/** The number in an alias that `aliasFrom` made. */
export function aliasNumberOf(alias: string): number {
  if (alias === 'room' || alias === 'telephone') return unnamedCodes[alias]
  const number = Number(alias.slice('bidder-'.length))
  return alias[0] === 'p' ? codeOfPaddle(number) : number
}

export const alias: Codec<string> = mapped(count, { to: aliasNumberOf, from: aliasFrom })

/** A price that falls by the clock (protocol/auctions/price-schedule.ts). */
export const schedule: Codec<PriceSchedule> = record('schedule', {
  price: count,
  nextAt: count,
  step: count,
  stepMs: count,
  floor: count,
})

const base = {
  seq: count,
  /** Ownership epoch of the auction when this happened. */ epoch: count,
  /** The entry's stamp: the event's `serverTime`. */ atMs: count,
}

type AuctionEvent<Type extends string, S extends Shape> = {
  readonly type: Type
  readonly auctionId: AuctionId
} & RecordOf<typeof base & S>

export function auctionEvent<Type extends string, S extends Shape>(
  type: Type,
  code: number,
  shape: S,
): Variant<AuctionEvent<Type, S>> {
  return variant(type, code, { ...base, ...shape }) as unknown as Variant<AuctionEvent<Type, S>>
}

export interface BidPlaced {
  readonly type: 'bid_placed'
  readonly auctionId: AuctionId
  readonly seq: number
  readonly epoch: number
  readonly atMs: number
  readonly price: Amount
  readonly askingBid: Amount
  readonly bidCount: number
  /** Alias of the high bidder after this bid; empty while bids are sealed. */
  readonly highBidder: string
  /** Alias of this bid's bidder (the high bidder, or one that was outbid at once). */
  readonly bidder: string
  readonly reserve: ReserveStatus
  /** For the audit and for the bidder itself; never in a public frame. */
  readonly secret: {
    readonly bidderId: SubjectId
    readonly amount: Amount
    readonly kind: BidKind
    readonly requestId: RequestId
    /** Staff entered the amount between two rungs, and it counted in full. Needs the feature `counted_book`. */
    inFull?: true
  }
  /** The versions of the lot and of the conditions that the bid was placed under. Absent: 1. */
  version?: number
  conditionsVersion?: number
  /** Set if staff placed the bid: for the room, for the telephone, or from a written bid. Needs the feature `corrections`. */
  via?: keyof typeof viaCodes
  /** Set with `via` if the lot took no bids from bidders themselves. Needs the feature `advance_bids`. */
  roomOnly?: true
  /** Set before the event is published, if the server that received the bid recorded its arrival. */
  arrival?: {
    readonly serverId: string
    /** The time from the bid's arrival at that server to the log entry's timestamp. */
    readonly waitMs: number
    /** How far that server's clock was ahead of cluster time. */
    readonly clockErrorMs: number
  }
}

const viaCodes = { room: 1, telephone: 2, book: 3 }

const bidFields = record('bid_placed', {
  ...base,
  price: count,
  askingBid: count,
  bidCount: count,
  /** 0: bids are sealed. */
  highBidder: count,
  bidder: count,
  reserve: reserveStatus,
  bidderId: id<SubjectId>(),
  amount: count,
  kind: bidKind,
  requestId: id<RequestId>(),
  serverId: added(id()),
  waitMs: added(number),
  clockErrorMs: added(number),
  ...versionFields,
  via: added(word(viaCodes)),
  roomOnly: added(mark),
  inFull: added(mark),
})

const bidPlacedCode = 64

/** This event is on the hot path, so it is encoded by hand. */
const bidPlaced: Variant<BidPlaced> = {
  type: 'bid_placed',
  code: bidPlacedCode,
  fields: spelled<BidPlaced>('bid_placed', {
    encode(event, code = bidPlacedCode) {
      const { arrival, conditionsVersion, secret, version, via } = event
      const tuple: (number | string | true | null)[] = [
        code,
        event.seq,
        event.epoch,
        event.atMs,
        event.price,
        event.askingBid,
        event.bidCount,
        event.highBidder === '' ? 0 : aliasNumberOf(event.highBidder),
        aliasNumberOf(event.bidder),
        reserveCodes[event.reserve],
        secret.bidderId,
        secret.amount,
        secret.kind === 'max' ? 0 : 1,
        secret.requestId,
      ]
      if (arrival !== undefined) tuple.push(arrival.serverId, arrival.waitMs, arrival.clockErrorMs)
      if ((version ?? conditionsVersion ?? via ?? secret.inFull) === undefined) return tuple

      if (arrival === undefined) tuple.push(null, null, null)
      tuple.push(
        version ?? null,
        conditionsVersion ?? null,
        via === undefined ? null : viaCodes[via],
        event.roomOnly ?? null,
        secret.inFull ?? null,
      )
      while (tuple.at(-1) === null) tuple.pop()
      return tuple
    },
    take(tuple, from, begun) {
      const read = bidFields.take(tuple, from)
      const event: BidPlaced = {
        type: 'bid_placed',
        auctionId: (begun as { readonly auctionId: AuctionId }).auctionId,
        seq: read.seq,
        epoch: read.epoch,
        atMs: read.atMs,
        price: read.price,
        askingBid: read.askingBid,
        bidCount: read.bidCount,
        highBidder: read.highBidder === 0 ? '' : aliasFrom(read.highBidder),
        bidder: aliasFrom(read.bidder),
        reserve: read.reserve,
        secret: { bidderId: read.bidderId, amount: read.amount, kind: read.kind, requestId: read.requestId },
      }
      const { clockErrorMs = 0, serverId, waitMs = 0 } = read
      if (serverId !== undefined) event.arrival = { serverId, waitMs, clockErrorMs }
      if (read.version !== undefined) event.version = read.version
      if (read.conditionsVersion !== undefined) event.conditionsVersion = read.conditionsVersion
      if (read.via !== undefined) event.via = read.via
      if (read.roomOnly) event.roomOnly = true
      if (read.inFull) event.secret.inFull = true
      return event
    },
  }),
}

/** In a Dutch auction, an event carries the price schedule that applies from then on. */
const clocked = { schedule: added(schedule) }
const auctionOpened = auctionEvent('auction_opened', 65, { closesAt: count, ...clocked })
const auctionExtended = auctionEvent('auction_extended', 66, {
  closesAt: count,
  reason: word({ soft_close: 1, outage: 2, operator: 3 }),
  ...clocked,
})
const auctionPaused = auctionEvent('auction_paused', 67, clocked)
const auctionResumed = auctionEvent('auction_resumed', 68, { closesAt: count, ...clocked })
/** One winner's quantity and total price in a multi-unit auction. */
export const allocation = record('allocation', { bidder: alias, quantity: count, total: count })
export type PublicAllocation = ValueOf<typeof allocation>

const auctionSold = auctionEvent('auction_sold', 69, {
  hammerPrice: count,
  winner: alias,
  /** Set for a multi-unit auction. */
  allocations: added(list(allocation)),
  onPaper: added(mark),
})
/** At the close of sealed bids, before `auction_sold` or `auction_passed`. */
const bidsOpened = auctionEvent('bids_opened', 79, {
  bidCount: count,
  reserve: reserveStatus,
  /** With commit-reveal bidding: the number of unrevealed bids, and the sum of their deposits. */
  unrevealed: added(count),
  forfeited: added(count),
})
const auctionPassed = auctionEvent('auction_passed', 70, {})
const auctionCancelled = auctionEvent('auction_cancelled', 71, {})

/** A private event in one subject's account stream. `seq` is that of the auction's last public event. */
type AccountEvent<Type extends string, S extends Shape> = {
  readonly type: Type
  readonly bidderId: SubjectId
  readonly auctionId: AuctionId
} & RecordOf<typeof base & S>

export function accountEvent<Type extends string, S extends Shape>(
  type: Type,
  code: number,
  shape: S,
): Variant<AccountEvent<Type, S>> {
  const fields = { auctionId: id<AuctionId>(), ...base, ...shape }
  return variant(type, code, fields) as unknown as Variant<AccountEvent<Type, S>>
}

export const atPrice = {
  price: count,
  /** Present while the auction is open. */
  askingBid: optional(count),
  /** For a winner of a multi-unit auction: the number of units won, and their total price. */
  quantity: added(count),
  total: added(count),
}

const outbid = accountEvent('outbid', 72, atPrice)
const won = accountEvent('won', 73, atPrice)
const lost = accountEvent('lost', 74, atPrice)

/** The seller, the winner and the price of a sold auction. */
export const saleFacts = {
  auctionId: id<AuctionId>(),
  ...base,
  sellerId: id<SubjectId>(),
  winnerId: id<SubjectId>(),
  currency: text(3),
  /** What the winner pays. */
  hammerPrice: count,
}

/**
 * The buyer's charges on a lot, on top of the hammer price; absent if there are none. They are copied into
 * the event because the sale and its terms may be removed later. The parts are absent if the total exceeds
 * the largest amount.
 */
export const charged = added(
  record('charged', { premium: optional(count), tax: optional(count), fee: optional(count) }),
)

/** The purchase that a sale is recorded as. Absent before the feature `invoices`. */
export const purchased = {
  purchaseId: added(text()),
  payerId: added(id<SubjectId>()),
  payeeId: added(id<SubjectId>()),
  hasConsent: added(flag),
}

/** Published to the `sales` stream for after-sale services. `seq` is that of `auction_sold`, or higher after a correction. */
const saleMade = variant('sale_made', 75, {
  ...saleFacts,
  /** The number of units won in a multi-unit auction. */
  quantity: added(count),
  charged,
  ...purchased,
})

export type AuctionExtended = VariantOf<typeof auctionExtended>

export const publicEvents = [
  bidPlaced,
  auctionOpened,
  auctionExtended,
  auctionPaused,
  auctionResumed,
  bidsOpened,
  auctionSold,
  auctionPassed,
  auctionCancelled,
]
export const privateEvents = [outbid, won, lost]
export const saleEvents = [saleMade]

declare module '../../core/domain.ts' {
  interface PublicEventTypes {
    readonly bid_placed: BidPlaced
    readonly auction_opened: VariantOf<typeof auctionOpened>
    readonly auction_extended: AuctionExtended
    readonly auction_paused: VariantOf<typeof auctionPaused>
    readonly auction_resumed: VariantOf<typeof auctionResumed>
    readonly bids_opened: VariantOf<typeof bidsOpened>
    readonly auction_sold: VariantOf<typeof auctionSold>
    readonly auction_passed: VariantOf<typeof auctionPassed>
    readonly auction_cancelled: VariantOf<typeof auctionCancelled>
  }
  interface PrivateEventTypes {
    readonly outbid: VariantOf<typeof outbid>
    readonly won: VariantOf<typeof won>
    readonly lost: VariantOf<typeof lost>
  }
  interface OperatorEventTypes {
    readonly sale_made: VariantOf<typeof saleMade>
  }
}
