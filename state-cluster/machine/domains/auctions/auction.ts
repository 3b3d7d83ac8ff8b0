/**
 * One auction in memory, in three kinds of rows, small enough for a million auctions.
 *
 * `Terms` never change, `Auction` changes with every bid, and each bidder has a `Bidder`. So a bid in an auction of
 * 10,000 bidders rewrites three small rows. Leaves all rules to the formats, which decide, and to lifecycle.ts, which
 * carries out.
 *
 * Invariant: `highBidder` and `winner` are in `bidders`, and a bidder's place there is its alias − 1.
 * Source: docs/reference/spec.md AUCTION4, HASH1.
 */

import type { Plain } from '../../../../lib/wire/codec.ts'
import type { OwnTerms } from '../../../../protocol/formats.ts'
import type { AuctionId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import type { Amount, IncrementTable } from '../../../../protocol/money.ts'
import type { PriceSchedule } from '../../../../protocol/price-schedule.ts'
import { Stored } from '../../changes.ts'
import type { DueItem } from '../owners/due.ts'
import {
  type LotTerms,
  lotTerms as lotTermsCodec,
  ownTerms,
  type SoftClose,
  softClose as softCloseCodec,
} from './commands.ts'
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
} from './events.ts'
import type { Format, Offer } from './formats/format.ts'
import { flatOf } from './interned.ts'
import { type LotState, lotState } from './lot-state.ts'

/** Kinds of rows; their values are spelled out here, and described in rows.ts. */
export const termsKind = 64
export const auctionKind = 65
export const bidderKind = 66

/** With more bidders than this, a map finds them; below, a scan is faster and needs less memory. */
const scanMax = 8

/** Whether an auction with this status has ended. */
export const isFinal = (status: AuctionStatus): boolean =>
  status === 'sold' || status === 'passed' || status === 'cancelled'

type TermsFields = Omit<Terms, keyof Stored | 'id'>

export class Terms extends Stored {
  readonly id: AuctionId
  /** Order of creation in the group: 1, 2, 3 … */
  readonly ordinal: number
  readonly sellerId: SubjectId
  readonly title: string
  readonly tags: readonly string[]
  readonly format: Format
  readonly currency: string
  readonly openingBid: Amount
  readonly durationMs: number
  readonly reserve: Amount | undefined
  readonly buyNow: Amount | undefined
  readonly increments: IncrementTable
  readonly bidsOnLadder: boolean
  readonly softClose: SoftClose | undefined
  readonly item: string | undefined
  /** Those of the format alone, all of them; absent where it has none. */
  readonly own: OwnTerms | undefined
  /** All see `none` in the place of its status. */
  readonly hidesReserve: boolean
  /** Of a lot that has some. */
  readonly lotTerms: LotTerms | undefined

  constructor(id: AuctionId, fields: TermsFields) {
    super()
    this.id = id
    this.ordinal = fields.ordinal
    this.sellerId = fields.sellerId
    this.title = fields.title
    this.tags = fields.tags
    this.format = fields.format
    this.currency = fields.currency
    this.openingBid = fields.openingBid
    this.durationMs = fields.durationMs
    this.reserve = fields.reserve
    this.buyNow = fields.buyNow
    this.increments = fields.increments
    this.bidsOnLadder = fields.bidsOnLadder
    this.softClose = fields.softClose
    this.item = fields.item
    this.own = fields.own
    this.hidesReserve = fields.hidesReserve
    this.lotTerms = fields.lotTerms
  }

  rowKind(): number {
    return termsKind
  }

  rowKey(): string {
    return this.id
  }

  rowValue(): readonly Plain[] {
    const { hidesReserve, lotTerms, own, softClose } = this
    const added: Plain[] = []
    if (own !== undefined || hidesReserve || lotTerms !== undefined)
      added.push(own === undefined ? null : ownTerms.encode(own))
    if (hidesReserve || lotTerms !== undefined) added.push(hidesReserve ? true : null)
    if (lotTerms !== undefined) added.push(lotTermsCodec.encode(lotTerms))
    return [
      this.ordinal,
      this.sellerId,
      this.title,
      this.tags,
      this.format.name,
      this.currency,
      this.openingBid,
      this.durationMs,
      this.reserve ?? null,
      this.buyNow ?? null,
      flatOf(this.increments),
      softClose === undefined ? null : softCloseCodec.encode(softClose),
      this.item ?? null,
      this.bidsOnLadder,
      ...added,
    ]
  }
}

/** Shared by all bidders but those of many units. */
const noOffers: readonly Offer[] = []

type BidderFields = Pick<Bidder, 'alias' | 'id' | 'maxBid' | 'maxSeq'>

export class Bidder extends Stored {
  readonly auction: Auction
  readonly id: SubjectId
  /** 1, 2, 3 … in order of first accepted bid; the public alias is `bidder-N`. */
  readonly alias: number
  /** Hidden maximum; of a plain bid, its amount. */
  maxBid: Amount
  /** The bid that set the maximum. */
  maxSeq: number
  /** Of a sealed bid: its place among all of the auction, in order of time; 0 where there is none. */
  order = 0
  /** Sealed bids for some of many units, each at another price. */
  offers: readonly Offer[] = noOffers
  /** To a bid whose amount nobody knows: it is not revealed yet, or never was. */
  commitment: string | undefined = undefined
  /** The last accepted request, and what its reply has beside maximum and seq (requests.ts). */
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
    const { commitment, offers, order } = this
    if (order > 0 || commitment !== undefined) value.push(order)
    if (offers.length > 0) value.push(offers.map((one) => offer.encode(one)))
    else if (commitment !== undefined) value.push(null, commitment)
    return value
  }
}

/** What an auction needs of the server that owns it (owners/servers.ts). */
export interface Owner {
  readonly id: ServerId
  /** Whether auctions are assigned to it. */
  readonly isLive: boolean
  /** What it publishes reaches webhooks alone (OUTBOX8). */
  readonly webhooksOnly: boolean
  readonly lastConductedMs: number
  /** A longer silence than this is an outage. */
  readonly pulseTimeoutMs: number
  /** Puts an auction into the heap of its status. */
  schedule(auction: Auction): void
}

/** The clock of an auction whose price falls by it. */
export interface PriceClock {
  /** As its last event had it. */
  readonly schedule: PriceSchedule
  /**
   * When the price falls next; 0 once it is at the floor. It moves on with the owner's pulses. In an ended auction: where the
   * clock stood.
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
  /** Of its last public event; 0 before the first. */
  seq = 0
  opensAtMs: number
  closesAtMs: number
  /** While paused: the stamp of the pause. Resuming adds the length of the pause to `closesAtMs`. */
  pausedAtMs: number | undefined = undefined
  /** Stamp of its end; 0 before. */
  endedAtMs = 0
  /** The position at which the events of the entry begin that ended it; 0 before. */
  endedPosition = 0
  extensions = 0
  softExtensions = 0
  bidCount = 0
  /** The high bid; absent before the first. */
  price: Amount | undefined = undefined
  highBidder: Bidder | undefined = undefined
  hammerPrice: Amount | undefined = undefined
  winner: Bidder | undefined = undefined
  /** From the opening on, in formats whose price falls by the clock. */
  clock: PriceClock | undefined = undefined
  /** From the end on, where many units were sold. */
  allocations: readonly PublicAllocation[] | undefined = undefined
  /** Where it is a lot of a sale. */
  lot: LotState | undefined = undefined
  /** Bids are closed, and bidders reveal their commitments until `closesAtMs`. */
  isRevealing = false
  /** The last request that managed it and was accepted, and the `seq` of its reply; 0 before the first. */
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

  /** When it falls due while it is open (epoch ms): at its next price, or at its close. */
  get dueMs(): number {
    const { clock } = this
    return clock === undefined || clock.nextMs === 0 ? this.closesAtMs : clock.nextMs
  }

  get hasEnded(): boolean {
    return isFinal(this.status)
  }

  bidderOf(id: SubjectId): Bidder | undefined {
    if (this.byId !== undefined) return this.byId.get(id)
    for (const bidder of this.bidders) if (bidder.id === id) return bidder
    return undefined
  }

  /** The next alias goes to a new bidder. */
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

  rowKind(): number {
    return auctionKind
  }

  rowKey(): string {
    return this.terms.id
  }

  rowValue(): readonly Plain[] {
    const { allocations, clock, isRevealing, lot } = this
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
    // Only sealed bids are revealed, and none of a lot.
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

/** The public name of a bidder, the same throughout one auction. */
export function aliasOf(bidder: Bidder): string {
  return aliasFrom(bidder.alias)
}
