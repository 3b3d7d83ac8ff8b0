/**
 * The in-memory form of an auction, compact enough to hold a million auctions.
 *
 * An auction is stored as three kinds of rows: `Terms` change only with an edit, `Auction` changes with every bid, and
 * each bidder has a `Bidder`. So a bid in an auction of 10,000 bidders rewrites only three small rows. The
 * rules are in formats/ and lifecycle.ts.
 *
 * Invariant: `highBidder` and `winner` are in `bidders`, and a bidder's index there is its alias − 1.
 * Source: docs/internals/spec.md AUCTION4, HASH1.
 */

import type { Plain } from '../../../../lib/wire/codec.ts'
import type { PriceSchedule } from '../../../../protocol/auctions/price-schedule.ts'
import type { AuctionId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import type { Amount } from '../../../../protocol/money.ts'
import { Stored } from '../../core/changes.ts'
import type { DueItem } from '../../core/due.ts'
import { keys, reportLot, type TouchedKeys } from '../../core/keys.ts'
import { type Binding, binding as bindingCodec } from './bid-versions.ts'
import {
  type AuctionStatus,
  aliasFrom,
  allocation,
  type BidderStatus,
  bidderStatusCodes,
  offer,
  type PublicAllocation,
  schedule,
  statusCodes,
  unnamedCodes,
} from './events.ts'
import type { Format, Offer } from './formats/format.ts'
import { type LotBidder, type LotState, type Lowering, lotBidder, lotState, lowering } from './lot-state.ts'
import type { Terms } from './stored-terms.ts'

/** Row kinds. The classes below encode their rows by hand for speed, and rows.ts decodes them. */
export const auctionKind = 65
export const bidderKind = 66

/** With more bidders than this, a map finds them; below, a scan is faster and needs less memory. */
const scanMax = 8

/** Whether an auction with this status has ended. */
export const isFinal = (status: AuctionStatus): boolean =>
  status === 'sold' || status === 'passed' || status === 'cancelled'

/** Shared by all bidders except those in multi-unit auctions. */
const noOffers: readonly Offer[] = []

type BidderFields = Pick<Bidder, 'alias' | 'id' | 'maxBid' | 'maxSeq'>

export class Bidder extends Stored {
  readonly auction: Auction
  readonly id: SubjectId
  /** 1, 2, 3 … in order of first accepted bid; the public alias is `bidder-N`. */
  readonly alias: number
  /** The bidder's hidden maximum, or the amount of a plain bid. */
  maxBid: Amount
  /** The `seq` of the bid that set the maximum. */
  maxSeq: number
  /** The arrival order of a sealed or absentee bid within the auction; 0 if the bidder has none. */
  order = 0
  /** The bidder's sealed bids in a multi-unit auction, each at a different price. */
  offers: readonly Offer[] = noOffers
  /** The hash of a committed bid whose amount has not been revealed. */
  commitment: string | undefined = undefined
  /** The versions that the last bid was placed under. Absent: both are 1. */
  binding: Binding | undefined = undefined
  /** The auction's `seq` at each withdrawal of an unexecuted maximum. The ledger gets them when the auction ends. */
  withdrawals: readonly number[] | undefined = undefined
  onLot: LotBidder | undefined = undefined
  lowered: Lowering | undefined = undefined
  /** The key of the last accepted request, and the fields needed to repeat its reply (requests.ts). */
  requestA = 0
  requestB = 0
  repliedPrice: Amount = 0
  repliedAskingBid: Amount = 0
  repliedStatus: BidderStatus = 'none'

  constructor(auction: Auction, { alias, id, maxBid, maxSeq }: BidderFields) {
    super()
    this.auction = auction
    this.id = id
    this.alias = alias
    this.maxBid = maxBid
    this.maxSeq = maxSeq
  }

  get hasBidInFull(): boolean {
    return this.onLot?.hasBidInFull === true
  }

  /** The mark outlasts a retraction. That is harmless, because a limit on a rung meets a reserve in the same way. */
  noteBidInFull(): void {
    this.onLot = { ...this.onLot, hasBidInFull: true }
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.bidsOf(this.id))
    touched.add(keys.allBids)
  }

  rowKind(): number {
    return bidderKind
  }

  rowKey(): string {
    return `${this.auction.terms.id}/${this.alias}`
  }

  rowValue(): readonly Plain[] {
    const value: Plain[] = [
      this.id,
      this.maxBid,
      this.maxSeq,
      this.requestA,
      this.requestB,
      this.repliedPrice,
      this.repliedAskingBid,
      bidderStatusCodes[this.repliedStatus],
    ]
    const { binding, commitment, lowered, offers, onLot, order, withdrawals } = this
    if (binding !== undefined || withdrawals !== undefined || onLot !== undefined || lowered !== undefined) {
      value.push(
        order,
        offers.length === 0 ? null : offers.map((one) => offer.encode(one)),
        commitment ?? null,
      )
      value.push(binding === undefined ? null : bindingCodec.encode(binding))
      if (lowered !== undefined)
        return [
          ...value,
          withdrawals ?? null,
          onLot ? lotBidder.encode(onLot) : null,
          lowering.encode(lowered),
        ]
      if (onLot !== undefined) return [...value, withdrawals ?? null, lotBidder.encode(onLot)]
      return withdrawals === undefined ? value : [...value, withdrawals]
    }
    if (order > 0 || commitment !== undefined) value.push(order)
    if (offers.length > 0) value.push(offers.map((one) => offer.encode(one)))
    else if (commitment !== undefined) value.push(null, commitment)
    return value
  }
}

/** The part of an owning server (servers.ts) that an auction uses. */
export interface Owner {
  readonly id: ServerId
  /** Whether auctions can be assigned to this server. */
  readonly isLive: boolean
  /** The server delivers notifications to webhooks only (OUTBOX8). */
  readonly webhooksOnly: boolean
  readonly lastConductedMs: number
  /** A gap between owner heartbeats that is longer than this counts as an outage. */
  readonly pulseTimeoutMs: number
  /** Puts an auction into the heap of its status. */
  schedule(auction: Auction): void
}

/** The price clock of a Dutch auction. */
export interface PriceClock {
  /** The schedule as published in the latest event. */
  readonly schedule: PriceSchedule
  /**
   * When the price next falls, or 0 once it is at the floor. The owner's heartbeats advance this time. In an
   * ended auction it is the time at which the clock stopped.
   */
  readonly nextMs: number
}

/** Shared by all auctions without a bid. */
const nobody: readonly Bidder[] = []

type Timetable = Pick<Auction, 'closesAtMs' | 'opensAtMs' | 'status'>

export class Auction extends Stored implements DueItem {
  readonly terms: Terms
  dueIndex = -1
  owner: Owner
  /** Rises when the owner changes. */
  epoch = 1
  status: AuctionStatus
  /** The sequence number of the last public event; 0 before the first. */
  seq = 0
  opensAtMs: number
  closesAtMs: number
  /** When the current pause began. Resuming adds the length of the pause to `closesAtMs`. */
  pausedAtMs: number | undefined = undefined
  /** When the auction ended (epoch ms); 0 until then. */
  endedAtMs = 0
  /** The position of the first event of the log entry that ended the auction; 0 until then. */
  endedPosition = 0
  extensions = 0
  softExtensions = 0
  /**
   * The time that failures have added, beyond what they took. Absent until an outage extends the auction. Needs the feature
   * `fair_closes`.
   */
  recoveredMs: number | undefined = undefined
  /** The time that slow or busy servers have added. Only set beside `recoveredMs`. Needs the feature `served_closes`. */
  waitedMs: number | undefined = undefined
  /** How long after its turn a lot closes (sales/turns.ts). Needs the feature `timed_sales`. */
  overtimeMs: number | undefined = undefined
  /** When the close last moved by whole days. Only set beside `recoveredMs`. Needs the feature `unreachable`. */
  postponedAtMs: number | undefined = undefined
  bidCount = 0
  /** The high bid; absent before the first. */
  price: Amount | undefined = undefined
  highBidder: Bidder | undefined = undefined
  hammerPrice: Amount | undefined = undefined
  winner: Bidder | undefined = undefined
  /** Set when the auction opens, in formats whose price falls by the clock. */
  clock: PriceClock | undefined = undefined
  /** Set when a multi-unit auction is sold. */
  allocations: readonly PublicAllocation[] | undefined = undefined
  /** Set if the auction is a lot of a sale. */
  lot: LotState | undefined = undefined
  /** Bids are closed, and bidders reveal their commitments until `closesAtMs`. */
  isRevealing = false
  /** The key of the last accepted management request, and the `seq` of its reply; 0 before the first. */
  managedA = 0
  managedB = 0
  managedSeq = 0
  bidders: readonly Bidder[] = nobody
  private byId: Map<SubjectId, Bidder> | undefined = undefined

  constructor(terms: Terms, owner: Owner, { closesAtMs, opensAtMs, status }: Timetable) {
    super()
    this.terms = terms
    this.owner = owner
    this.status = status
    this.opensAtMs = opensAtMs
    this.closesAtMs = closesAtMs
  }

  get ordinal(): number {
    return this.terms.ordinal
  }

  get id(): AuctionId {
    return this.terms.id
  }

  get format(): Format {
    return this.terms.format
  }

  /** The next timer of an open auction (epoch ms): its next price step, or its close. */
  get dueMs(): number {
    const { clock } = this
    return clock === undefined || clock.nextMs === 0 ? this.closesAtMs : clock.nextMs
  }

  get hasEnded(): boolean {
    return isFinal(this.status)
  }

  /** Unlike `bidders.length`, this decodes no bidder of an archived auction (archived-bidders.ts). */
  get bidderCount(): number {
    return this.bidders.length
  }

  bidderOf(id: SubjectId): Bidder | undefined {
    if (this.byId !== undefined) return this.byId.get(id)
    for (const bidder of this.bidders) if (bidder.id === id) return bidder
    return undefined
  }

  /** Appends a new bidder, which must have the next alias. */
  addBidder(bidder: Bidder): void {
    if (this.bidders.length < scanMax) {
      // A push reserves room for sixteen more items: too much for a million auctions with a few bidders each.
      this.bidders = [...this.bidders, bidder]
      return
    }
    const bidders = this.bidders as Bidder[]
    bidders.push(bidder)
    if (this.byId !== undefined) this.byId.set(bidder.id, bidder)
    else this.byId = new Map(bidders.map((one) => [one.id, one]))
  }

  reportKeys(touched: TouchedKeys): void {
    reportLot(touched, this.id)
    if (this.recoveredMs !== undefined) touched.add(keys.movedCloses)
  }

  rowKind(): number {
    return auctionKind
  }

  rowKey(): string {
    return this.terms.id
  }

  rowValue(): readonly Plain[] {
    const { allocations, clock, isRevealing, lot, overtimeMs, postponedAtMs, recoveredMs, waitedMs } = this
    const value: Plain[] = [
      this.owner.id,
      this.epoch,
      statusCodes[this.status],
      this.seq,
      this.opensAtMs,
      this.closesAtMs,
      this.pausedAtMs ?? null,
      this.extensions,
      this.softExtensions,
      this.bidCount,
      this.price ?? null,
      this.highBidder?.alias ?? null,
      this.hammerPrice ?? null,
      this.winner?.alias ?? null,
      this.managedA,
      this.managedB,
      this.managedSeq,
      this.endedAtMs,
      this.endedPosition,
    ]
    if (recoveredMs !== undefined || overtimeMs !== undefined) {
      value.push(clock === undefined ? null : schedule.encode(clock.schedule), clock?.nextMs ?? null)
      value.push(allocations?.map((one) => allocation.encode(one)) ?? null)
      value.push(lot === undefined ? null : lotState.encode(lot), isRevealing || null, recoveredMs ?? null)
      if (postponedAtMs !== undefined) return [...value, waitedMs ?? null, overtimeMs ?? null, postponedAtMs]
      if (overtimeMs !== undefined) return [...value, waitedMs ?? null, overtimeMs]
      return waitedMs === undefined ? value : [...value, waitedMs]
    }
    // Only sealed auctions that are not lots have a reveal phase, so the four fields before it are null.
    if (isRevealing) return [...value, null, null, null, null, true]
    if (clock === undefined && allocations === undefined && lot === undefined) return value
    if (clock === undefined) value.push(null, null)
    else value.push(schedule.encode(clock.schedule), clock.nextMs)
    if (allocations === undefined && lot === undefined) return value
    value.push(allocations?.map((one) => allocation.encode(one)) ?? null)
    if (lot !== undefined) value.push(lotState.encode(lot))
    return value
  }
}

/** The public name of a bidder: its alias or, in a silent or live sale, the paddle with which it last bid. */
export function aliasOf(bidder: Bidder): string {
  return aliasFrom(bidder.onLot?.name ?? bidder.alias)
}

/** Whether this row stands for bids from the room or the telephone that have no paddle, and so for no person. */
export function isUnnamed({ onLot }: Bidder): boolean {
  return onLot?.name === unnamedCodes.room || onLot?.name === unnamedCodes.telephone
}
