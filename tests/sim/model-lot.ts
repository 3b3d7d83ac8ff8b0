/**
 * The auctions and servers of the auditor's house.
 *
 * Leaves what happens to them to auditor.ts, and the rules of each format to twins.ts.
 *
 * Invariant: plain values and lists, which share no code with the machine.
 * Source: docs/reference/spec/auctions.md, "Auctions".
 */
import type { AuctionStatus, AuctionTerms } from '../../state-cluster/machine/index.ts'
import { FallingPrice, type FallingTerms } from './falling-price.ts'
import { type Twin, type TwinLot, type TwinOffer, twinOf } from './twins.ts'
import type { UnitSale } from './unit-sale.ts'

export interface ModelServer {
  readonly id: string
  epoch: number
  standing: 'live' | 'dead' | 'left'
  /** Bidders without a webhook get nothing from it that a later entry can replace. */
  webhooksOnly: boolean
  lastConductedMs: number
  pulseTimeoutMs: number
  /** Of an outage for which no auction was extended yet. */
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
  /** What the last public bid replaced in `bound`. */
  boundBefore?: Bound | undefined
  owner: ModelServer
  status: AuctionStatus
  opensAt: number
  pausedAt: number | undefined
  seq: number
  softExtensions: number
  winner: string | undefined
  hammerPrice: number | undefined
  /** Where the price falls by the clock: from the opening on. */
  falling?: FallingPrice
  /** Where many units are sold. */
  readonly units?: UnitSale
  readonly isLot?: true
  /** Maxima that were left before it opens, by bidder, in order. */
  readonly left: Map<string, number>
  /** Where bids are commitments. */
  readonly hidden?: HiddenBids
  /** Of a lot, before its last bid, which may be taken back until another one opens. */
  undo?:
    | (Bids & { readonly opened: number | undefined; readonly floorLeader: string | undefined })
    | undefined
  /** Who leads by a floor bid. */
  floorLeader?: string | undefined
  /** Bids that were accepted, by request. */
  readonly acceptedBids: Map<string, { readonly seq: number; readonly amount: number }>
}

interface Bound {
  readonly version: number
  readonly seq: number
}

/** Bids of which the house knows digests alone. */
interface HiddenBids {
  readonly revealForMs: number
  readonly deposit: number
  isRevealing: boolean
  /** Commitments that are not revealed, by bidder. */
  readonly of: Map<string, string>
}

/** Whose bid is a commitment, in the order in which they came to the auction. */
export const committedTo = ({ hidden, offers }: ModelLot): readonly string[] =>
  offers.flatMap(({ bidder }) => (hidden?.of.has(bidder) ? [bidder] : []))

export function hiddenIn({ formatTerms = {} }: AuctionTerms): { readonly hidden?: HiddenBids } {
  const { deposit = 0, revealForMs } = formatTerms as Readonly<Record<string, number>>
  return revealForMs === undefined
    ? {}
    : { hidden: { revealForMs, deposit, isRevealing: false, of: new Map() } }
}

/** What one bid changes. */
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

/** As it was. Who has come since keeps its place and has no bid. */
export function putBack(lot: ModelLot, { bidCount, offers, price }: Bids): void {
  lot.offers.forEach((offer, at) => {
    Object.assign(offer, offers[at] ?? { max: 0, reachedAt: 0 })
  })
  lot.bidCount = bidCount
  lot.price = price
}

/** What all learn of the reserve when sealed bids are opened. */
export function openedReserve({ hidesReserve, reserve = 0 }: AuctionTerms, isSold: boolean): string {
  if (hidesReserve || reserve === 0) return 'none'
  return isSold ? 'met' : 'not_met'
}

/** Whether a maximum can be left on it until it opens. */
export function takesAbsentee({ isLot, status, terms }: ModelLot): boolean {
  return isLot === true && status === 'scheduled' && terms.format === 'english'
}

export function hasEnded({ status }: Pick<ModelLot, 'status'>): boolean {
  return status === 'sold' || status === 'passed' || status === 'cancelled'
}

export function alias(lot: ModelLot, bidder: string): string {
  return `bidder-${lot.offers.findIndex((offer) => offer.bidder === bidder) + 1}`
}

export function standingOf(
  units: UnitSale,
  subject: string,
): { readonly status: 'none'; readonly maxBid?: number } {
  const prices = units.bidsOf(subject).map(({ price }) => price)
  return prices.length === 0 ? { status: 'none' } : { status: 'none', maxBid: Math.max(...prices) }
}

/** When an open auction falls due: at its next price, or at its close. */
export function dueOf({ closesAt, falling }: ModelLot): number {
  return falling?.dueAt ?? closesAt
}

/** The price of a lot that opens at `atMs`, in a format where it falls. */
export function fallingPriceOf({ terms }: ModelLot, atMs: number): FallingPrice | undefined {
  if (terms.format !== 'dutch') return undefined
  return new FallingPrice(terms.formatTerms as unknown as FallingTerms, terms.openingBid, atMs)
}

/** Open auctions by when they fall due, then scheduled ones by their opening, then paused ones. */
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
