/**
 * The auditor's data model of auctions and servers. It shares no code with the state machine.
 *
 * The commands are in model/, and the rules of each format in twins.ts. Source:
 * docs/internals/spec/auctions.md, "Auctions".
 */

import { noDeadlineMs } from '../../protocol/sales/sale-modes.ts'
import type { AuctionStatus, AuctionTerms } from '../../state-cluster/machine/index.ts'
import type { LoggedBid } from './bid-log.ts'
import { FallingPrice, type FallingTerms } from './falling-price.ts'
import type { ModelSale } from './sale-book.ts'
import { type Twin, type TwinLot, type TwinOffer, twinOf } from './twins.ts'
import type { UnitSale } from './unit-sale.ts'

export interface ModelServer {
  readonly id: string
  epoch: number
  standing: 'live' | 'dead' | 'left'
  /** If set, this server queues replaceable notifications only for bidders who have a webhook. */
  webhooksOnly: boolean
  lastConductedMs: number
  pulseTimeoutMs: number
  /** The length of an outage for which the auctions have not been extended yet. */
  outageGapMs: number
  /** Auctions that have not ended. */
  readonly lots: Set<ModelLot>
}

export interface ModelLot extends TwinLot {
  readonly id: string
  /** In order of creation. */
  readonly ordinal: number
  endedAt: number | undefined
  readonly twin: Twin
  readonly seller: string
  readonly terms: AuctionTerms
  version: number
  /** Times that the reserve was lowered to an amount above the price. */
  reserveCuts: number
  /** The version of the latest correction. */
  correctedIn?: number
  /** The version under which each bid was placed and its `seq`, by bidder; for units, by bidder and price. */
  readonly bound: Map<string, Bound>
  /** The lot's sale was recorded as a purchase at the hammer. */
  isBooked?: boolean
  owner: ModelServer
  status: AuctionStatus
  opensAt: number
  pausedAt: number | undefined
  seq: number
  softExtensions: number
  wasExtended?: true
  /** The bidders who have lowered a maximum. */
  lowerers?: readonly string[]
  /** By bidder: their limit has cut the maximum of their bid `seq`, and may restore it as far as `from`. */
  cuts?: Map<string, { readonly from: number; readonly max: number; readonly seq: number | undefined }>
  winner: string | undefined
  hammerPrice: number | undefined
  /** Set for a Dutch auction once it opens. */
  falling?: FallingPrice
  /** Set for a multi-unit auction. */
  readonly units?: UnitSale
  readonly isLot?: true
  /** Set if an auctioneer calls the lot. */
  readonly liveSale?: ModelSale
  /** Absentee maximums by bidder, in the order in which they were left. */
  readonly left: Map<string, number>
  /** Set if bids are commitments that are revealed later. */
  readonly hidden?: HiddenBids
  /** The public bids that count on a lot. */
  log?: readonly LoggedBid[]
  /** A lot's state before its last bid. */
  undo?:
    | (Bids & { readonly opened: number | undefined; readonly floorLeader: string | undefined })
    | undefined
  /** The leading bidder, if the lead comes from a floor bid. */
  floorLeader?: string | undefined
  /** Bids that were accepted, by request. */
  readonly acceptedBids: Map<string, { readonly seq: number; readonly amount: number }>
}

interface Bound {
  readonly version: number
  readonly seq: number
}

/** Commit-and-reveal bids, of which the state machine knows only the digests. */
interface HiddenBids {
  readonly revealForMs: number
  readonly deposit: number
  isRevealing: boolean
  /** Commitments that are not revealed, by bidder. */
  readonly of: Map<string, string>
}

/** Lists the bidders with an unrevealed commitment, in order of their first bid. */
export const committedTo = ({ hidden, offers }: ModelLot): readonly string[] =>
  offers.flatMap(({ bidder }) => (hidden?.of.has(bidder) ? [bidder] : []))

export function hiddenIn({ formatTerms = {} }: AuctionTerms): { readonly hidden?: HiddenBids } {
  const { deposit = 0, revealForMs } = formatTerms as Readonly<Record<string, number>>
  return revealForMs === undefined
    ? {}
    : { hidden: { revealForMs, deposit, isRevealing: false, of: new Map() } }
}

/** The fields that a bid changes, saved for a retraction. */
interface Bids {
  readonly by: string
  readonly offers: readonly TwinOffer[]
  readonly bidCount: number
  readonly price: number | undefined
}

export const bidsOf = ({ bidCount, offers, price }: ModelLot, by: string): Bids => ({
  by,
  offers: offers.map((offer) => ({ ...offer })),
  bidCount,
  price,
})

/** Restores the saved bids. A bidder who joined since keeps their place in the list, without a bid. */
export function putBack(lot: ModelLot, { bidCount, offers, price }: Bids): void {
  lot.offers.forEach((offer, at) => {
    Object.assign(offer, offers[at] ?? { max: 0, reachedAt: 0 })
  })
  lot.bidCount = bidCount
  lot.price = price
}

/** The reserve status that is published when sealed bids are opened. */
export function openedReserve({ hidesReserve, reserve = 0 }: AuctionTerms, isSold: boolean): string {
  if (hidesReserve || reserve === 0) return 'none'
  return isSold ? 'met' : 'not_met'
}

/** Whether the lot currently accepts absentee bids. */
export function takesAbsentee({ isLot, liveSale, status, terms }: ModelLot): boolean {
  if (liveSale?.terms.showsAdvanceBids) return false
  return isLot === true && status === 'scheduled' && terms.format === 'english'
}

export function hasEnded({ status }: Pick<ModelLot, 'status'>): boolean {
  return status === 'sold' || status === 'passed' || status === 'cancelled'
}

export function alias(lot: ModelLot, bidder: string): string {
  if (lot.liveSale)
    return `paddle-${lot.liveSale.paddles.findIndex((paddle) => paddle.bidder === bidder) + 1}`
  return `bidder-${lot.offers.findIndex((offer) => offer.bidder === bidder) + 1}`
}

export function standingOf(
  units: UnitSale,
  subject: string,
): { readonly status: 'none'; readonly maxBid?: number } {
  const prices = units.bidsOf(subject).map(({ price }) => price)
  return prices.length === 0 ? { status: 'none' } : { status: 'none', maxBid: Math.max(...prices) }
}

/** The deadline of a lot that opens, or opens again, at `atMs`. */
export const findClose = ({ isLive, durationMs }: AuctionTerms, atMs: number): number =>
  isLive ? noDeadlineMs : atMs + durationMs

/** When an open auction next needs its owner: at its next price step, or at its close. */
export function dueOf({ closesAt, falling }: ModelLot): number {
  return falling?.dueAt ?? closesAt
}

/** Returns the price schedule of a Dutch lot that opens at `atMs`. */
export function fallingPriceOf({ terms }: ModelLot, atMs: number): FallingPrice | undefined {
  if (terms.format !== 'dutch') return undefined
  return new FallingPrice(terms.formatTerms as unknown as FallingTerms, terms.openingBid, atMs)
}

/** Sorts by urgency: open auctions by due time, then scheduled ones by opening time, then paused ones. */
export function byPressure(a: ModelLot, b: ModelLot): number {
  const rank = ({ status }: ModelLot): number => (status === 'open' ? 0 : status === 'scheduled' ? 1 : 2)
  if (rank(a) !== rank(b)) return rank(a) - rank(b)
  const due = (lot: ModelLot): number =>
    lot.status === 'open' ? dueOf(lot) : lot.status === 'scheduled' ? lot.opensAt : 0
  return due(a) - due(b) || a.ordinal - b.ordinal
}

export function areLawful(terms: AuctionTerms): boolean {
  const { openingBid, durationMs } = terms
  if (!Number.isSafeInteger(openingBid) || openingBid < 0 || durationMs < 1) return false
  return twinOf(terms)?.isLawful(terms) === true
}
