/**
 * Reference models ("twins") of the auction formats, for the auditor.
 *
 * They recompute everything from all offers each time, and share no code with the state machine. A run
 * refuses to start if the machine has a format that is missing here. Source: the bidding rules in
 * docs/internals/spec.md.
 */
import type { AuctionTerms, BidKind } from '../../state-cluster/machine/index.ts'
import type { FallingTerms } from './falling-price.ts'

export interface TwinOffer {
  readonly bidder: string
  max: number
  /**
   * The number of the bid that set this maximum. The earlier of two equal maximums leads. 0: withdrawn or
   * retracted.
   */
  reachedAt: number
}

/** The auction state that a reference model works on. */
export interface TwinLot {
  readonly terms: AuctionTerms
  /** In order of first bid. */
  readonly offers: TwinOffer[]
  bidCount: number
  price: number | undefined
  closesAt: number
  /** In a Dutch auction, the price at the time of the current command. */
  clockPrice?: number
  /** The asking bid that the auctioneer has set, until the next bid. */
  askedFor?: number | undefined
  /** Absentee bids are being placed: each has to reach only the opening bid. */
  isOpening?: boolean
}

export interface Twin {
  askingBid(lot: TwinLot): number
  /** Adds the bid to the auction, or returns why it is refused. */
  place(lot: TwinLot, bidder: string, amount: number, kind: BidKind): string | undefined
  highBid(lot: TwinLot): TwinOffer | undefined
  hammer(lot: TwinLot): { readonly winner: string; readonly price: number } | undefined
  offersBuyNow(lot: TwinLot): boolean
  reserveStatus(lot: TwinLot): 'none' | 'not_met' | 'met'
  /** Moves the price to a lowered reserve that the best offer reaches. */
  meetReserve?(lot: TwinLot): void
  /** Whether terms that are valid in general are also valid for this format. */
  isLawful(terms: AuctionTerms): boolean
  /** Bids are secret until the close. `place` gets only valid bids, and withdrawn ones have `reachedAt` 0. */
  readonly isSealed?: true
  /**
   * Set if bidders see only their own rank. `leastOf` is the bid that a bidder must reach, and `places` sorts
   * the offers, best first.
   */
  readonly ranks?: {
    leastOf(lot: TwinLot, bidder: string): number
    places(lot: TwinLot): readonly TwinOffer[]
  }
  /** Set for multi-unit auctions, which unit-sale.ts models. */
  readonly hasUnits?: true
  /** An accepted bid ends the auction. */
  readonly isTakenAtOnce?: true
}

const most = BigInt(Number.MAX_SAFE_INTEGER)

type Band = AuctionTerms['increments'][number]

function stepAt({ step, stepBasisPoints: points }: Band, amount: number): bigint {
  const byPart = points === undefined ? 0n : (BigInt(amount) * BigInt(points)) / 10_000n
  return byPart > BigInt(step) ? byPart : BigInt(step)
}

function plusStep({ terms }: Pick<TwinLot, 'terms'>, amount: number): number {
  const at = terms.increments.findLastIndex((band) => band.from <= amount)
  let next = BigInt(lower(terms, amount)) + stepAt(terms.increments[at] as Band, amount)
  const above = terms.increments[at + 1]
  if (terms.bidsOnLadder === true && above !== undefined && next > BigInt(above.from))
    next = BigInt(above.from)
  return Number(next < most ? next : most)
}

/** With `bidsOnLadder`, rounds an amount down to a rung. Rungs are counted from the start of their band. */
export function lower({ bidsOnLadder, increments }: AuctionTerms, amount: number): number {
  const band = increments.findLast(({ from }) => from <= amount)
  if (bidsOnLadder !== true || band === undefined || band.stepBasisPoints !== undefined) return amount
  const steps = (BigInt(amount) - BigInt(band.from)) / BigInt(band.step)
  return Number(BigInt(band.from) + steps * BigInt(band.step))
}

function highest(offers: readonly TwinOffer[]): TwinOffer | undefined {
  let best: TwinOffer | undefined
  for (const offer of offers.filter(({ reachedAt }) => reachedAt > 0)) {
    if (best === undefined || offer.max > best.max) best = offer
    else if (offer.max === best.max && offer.reachedAt < best.reachedAt) best = offer
  }
  return best
}

function askingBid(lot: TwinLot): number {
  return lot.askedFor ?? (lot.price === undefined ? lot.terms.openingBid : plusStep(lot, lot.price))
}

/** The order in which absentee bids are placed: by rung, and on one rung the bid that must lead comes first. */
export function sortAbsenteeBids(terms: AuctionTerms, bids: readonly [string, number][]): [string, number][] {
  const rung = (amount: number): number =>
    amount < terms.openingBid ? 0 : Math.max(terms.openingBid, lower(terms, amount))
  return [...bids].sort(([, a], [, b]) => rung(a) - rung(b) || b - a)
}

function placeEnglish(lot: TwinLot, bidder: string, offered: number, kind: BidKind): string | undefined {
  const before = highest(lot.offers)
  const asking = lot.isOpening ? lot.terms.openingBid : askingBid(lot)
  let amount = lower(lot.terms, offered)
  if (offered >= asking && amount < asking) amount = asking
  const isHighBidder = before?.bidder === bidder
  if (isHighBidder && amount <= (before?.max ?? 0)) return 'already_leading'
  const toPass = lot.isOpening ? -1 : (lot.price ?? -1)
  if (isHighBidder ? kind === 'exact' && amount < asking : amount < asking || amount <= toPass)
    return 'bid_too_low'

  lot.bidCount += 1
  const own = lot.offers.find((offer) => offer.bidder === bidder)
  if (own === undefined) lot.offers.push({ bidder, max: amount, reachedAt: lot.bidCount })
  else {
    own.max = amount
    own.reachedAt = lot.bidCount
  }
  const best = highest(lot.offers) as TwinOffer
  const second = highest(lot.offers.filter((offer) => offer !== best))
  let price: number
  if (best.bidder === bidder && kind === 'exact') price = amount
  else if (isHighBidder) price = lot.price as number
  else if (second === undefined) price = asking
  else price = Math.min(best.max, plusStep(lot, best.bidder === bidder ? (before?.max ?? 0) : amount))
  lot.price = price
  riseToReserve(lot)
  return undefined
}

function riseToReserve(lot: TwinLot): void {
  if (lot.terms.reserve === undefined || lot.price === undefined) return
  const due = reserveOn(lot, lot.terms.reserve)
  if ((highest(lot.offers)?.max ?? 0) >= due) lot.price = Math.max(lot.price, due)
}

/** The least price that meets the reserve. */
function reserveOn(lot: TwinLot, reserve: number): number {
  return lower(lot.terms, reserve) === reserve ? reserve : plusStep(lot, reserve)
}

function reserveStatus({ terms, price }: TwinLot): 'none' | 'not_met' | 'met' {
  if ((terms.reserve ?? 0) === 0) return 'none'
  return price !== undefined && price >= (terms.reserve ?? 0) ? 'met' : 'not_met'
}

const english: Twin = {
  askingBid,
  place: placeEnglish,
  meetReserve: riseToReserve,
  highBid: (lot) => highest(lot.offers),
  hammer(lot) {
    const best = highest(lot.offers)
    if (best === undefined || lot.price === undefined || reserveStatus(lot) === 'not_met') return undefined
    return { winner: best.bidder, price: lot.price }
  },
  offersBuyNow: (lot) => lot.bidCount === 0 || reserveStatus(lot) === 'not_met',
  reserveStatus,
  isLawful: ({ buyNow, openingBid, reserve = 0 }) =>
    buyNow === undefined || (buyNow >= reserve && buyNow >= openingBid),
}

/** The lowest offer, the earlier of equal ones. */
function lowest(offers: readonly TwinOffer[]): TwinOffer | undefined {
  return [...offers].sort((a, b) => a.max - b.max || a.reachedAt - b.reachedAt)[0]
}

/** Lowers an amount by one increment or, with `bidsOnLadder`, to the next lower rung in any band. */
function minusStep({ terms }: TwinLot, amount: number): number {
  const isFree = terms.bidsOnLadder !== true
  const band = terms.increments.findLast(({ from }) => (isFree ? from <= amount : from < amount))
  if (band === undefined) return 0
  if (!isFree && band.stepBasisPoints === undefined) return lower(terms, amount - 1)
  return Math.max(isFree ? 0 : band.from, amount - Number(stepAt(band, amount)))
}

/** Rounds an offer up to a rung, if bids must be on the ladder. */
function upper(lot: TwinLot, amount: number): number {
  const rung = lower(lot.terms, amount)
  return rung === amount ? amount : plusStep(lot, rung)
}

const askingReverse = (lot: TwinLot): number =>
  lot.price === undefined ? lot.terms.openingBid : minusStep(lot, lot.price)

function placeReverse(lot: TwinLot, bidder: string, offered: number, kind: BidKind): string | undefined {
  const before = lowest(lot.offers)
  const asking = askingReverse(lot)
  const amount = offered <= asking ? Math.min(asking, upper(lot, offered)) : upper(lot, offered)
  if (before?.bidder === bidder) {
    if (amount >= before.max) return 'already_leading'
    if (kind === 'exact' && amount > asking) return 'bid_too_high'
  } else if (amount > asking || amount === lot.price) return 'bid_too_high'

  lot.bidCount += 1
  const own = lot.offers.find((offer) => offer.bidder === bidder)
  if (own === undefined) lot.offers.push({ bidder, max: amount, reachedAt: lot.bidCount })
  else Object.assign(own, { max: amount, reachedAt: lot.bidCount })
  const best = lowest(lot.offers) as TwinOffer
  if (best.bidder === bidder && kind === 'exact') lot.price = amount
  else if (before === undefined) lot.price = lot.terms.openingBid
  else if (before.bidder !== bidder)
    lot.price = Math.max(best.max, minusStep(lot, best.bidder === bidder ? before.max : amount))
  fallToReserve(lot)
  return undefined
}

function fallToReserve(lot: TwinLot): void {
  if (lot.terms.reserve === undefined || lot.price === undefined) return
  const due = lower(lot.terms, lot.terms.reserve)
  if ((lowest(lot.offers) as TwinOffer).max <= due) lot.price = Math.min(lot.price, due)
}

function reverseReserve({ terms: { reserve }, price }: TwinLot): 'none' | 'not_met' | 'met' {
  if (reserve === undefined) return 'none'
  return price !== undefined && price <= reserve ? 'met' : 'not_met'
}

const reverse: Twin = {
  askingBid: askingReverse,
  place: placeReverse,
  meetReserve: fallToReserve,
  highBid: (lot) => lowest(lot.offers),
  hammer(lot) {
    const best = lowest(lot.offers)
    if (best === undefined || lot.price === undefined || reverseReserve(lot) === 'not_met') return undefined
    return { winner: best.bidder, price: lot.price }
  },
  offersBuyNow: () => false,
  reserveStatus: reverseReserve,
  isLawful: ({ buyNow, openingBid, reserve = openingBid }) =>
    buyNow === undefined && openingBid > 0 && reserve > 0 && reserve <= openingBid,
}

const dutchPrice = ({ clockPrice, price, terms }: TwinLot): number => price ?? clockPrice ?? terms.openingBid

const dutch: Twin = {
  askingBid: dutchPrice,
  place(lot, bidder, amount) {
    const price = dutchPrice(lot)
    if (amount < price) return 'bid_too_low'
    lot.bidCount += 1
    lot.price = price
    lot.offers.push({ bidder, max: price, reachedAt: 1 })
    return undefined
  },
  highBid: ({ offers }) => offers[0],
  hammer: ({ offers: [offer] }) => offer && { winner: offer.bidder, price: offer.max },
  offersBuyNow: () => false,
  reserveStatus: () => 'none',
  isLawful({ bidsOnLadder, buyNow, durationMs, formatTerms, openingBid, reserve, softClose }) {
    if ([bidsOnLadder, buyNow, reserve, softClose].some((term) => term !== undefined)) return false
    const { fallBy, fallEveryMs, floor } = formatTerms as unknown as FallingTerms
    let endsAfterMs = 0
    for (let price = openingBid; price > floor; price -= fallBy) endsAfterMs += fallEveryMs
    return endsAfterMs > 0 && endsAfterMs < durationMs
  },
  isTakenAtOnce: true,
}

/** Returns the sealed bids that were not withdrawn, best first. */
const ranked = ({ offers }: TwinLot): TwinOffer[] =>
  offers.filter(({ reachedAt }) => reachedAt > 0).sort((a, b) => b.max - a.max || a.reachedAt - b.reachedAt)

/** Replaces the bidder's earlier bid, which loses its time priority. */
function keepOffer(lot: TwinLot, bidder: string, amount: number): undefined {
  lot.bidCount += 1
  const own = lot.offers.find((offer) => offer.bidder === bidder)
  if (own === undefined) lot.offers.push({ bidder, max: amount, reachedAt: lot.bidCount })
  else Object.assign(own, { max: amount, reachedAt: lot.bidCount })
  return undefined
}

function sealedTwin(isSecondPrice: boolean): Twin {
  return {
    isSealed: true,
    askingBid: ({ terms }) => terms.openingBid,
    place: keepOffer,
    highBid: (lot) => ranked(lot)[0],
    hammer(lot) {
      const { openingBid, reserve = openingBid } = lot.terms
      const [first, second] = ranked(lot)
      if (first === undefined || first.max < reserve) return undefined
      const beaten = second !== undefined && second.max > reserve ? second.max : reserve
      return { winner: first.bidder, price: isSecondPrice ? beaten : first.max }
    },
    offersBuyNow: () => false,
    reserveStatus: ({ price, terms: { reserve = 0 } }) =>
      reserve === 0 ? 'none' : price === undefined ? 'not_met' : 'met',
    isLawful: ({ bidsOnLadder, buyNow, formatTerms = {}, openingBid, reserve = openingBid, softClose }) =>
      [bidsOnLadder, buyNow, softClose].every((term) => term === undefined) &&
      reserve >= openingBid &&
      !('deposit' in formatTerms && !('revealForMs' in formatTerms)),
  }
}

/** A reverse auction in which each bidder sees its own rank alone. */
const reverseByRank: Twin = {
  ...reverse,
  isSealed: true,
  ranks: {
    leastOf(lot, bidder) {
      const own = lot.offers.find((offer) => offer.bidder === bidder)
      return own === undefined
        ? lot.terms.openingBid
        : Math.min(lot.terms.openingBid, minusStep(lot, own.max))
    },
    places: ({ offers }) => [...offers].sort((a, b) => a.max - b.max || a.reachedAt - b.reachedAt),
  },
  askingBid: ({ terms }) => terms.openingBid,
  place: keepOffer,
  hammer({ offers, terms: { openingBid, reserve = openingBid } }) {
    const best = lowest(offers)
    return best === undefined || best.max > reserve ? undefined : { winner: best.bidder, price: best.max }
  },
  isLawful: (terms) => reverse.isLawful(terms) && terms.bidsOnLadder === undefined,
}

/** Returns the reference model for these terms, or `undefined` for an unknown format. */
export function twinOf({ format, formatTerms }: AuctionTerms): Twin | undefined {
  return formatTerms?.['visibility'] === 'rank' ? reverseByRank : twins[format]
}

export const twins: Readonly<Record<string, Twin>> = {
  english,
  reverse,
  dutch,
  sealed: sealedTwin(false),
  vickrey: sealedTwin(true),
  multi_unit: { ...sealedTwin(false), hasUnits: true },
}
