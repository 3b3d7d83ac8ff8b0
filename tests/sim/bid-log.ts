/** The auditor's list of the bids that count on a lot, from which it works the lot out again (UNDO1). */
import type { BidKind } from '../../state-cluster/machine/index.ts'
import type { ModelLot } from './model-lot.ts'

export interface LoggedBid {
  readonly by: string
  readonly seq: number
  readonly version: number
  readonly kind: BidKind
  readonly isFloor: boolean
  /** The asking bid before the lot's first bid. */
  readonly start: number
  max: number
  /** The maximum was cut to the price, and keeps winning a tie. */
  isCut?: boolean
  /** `max` before the first cut. */
  placedMax?: number
  /** The price after this bid, as long as every earlier bid still counts. */
  readonly price: number | undefined
}

export function withoutBidder(log: readonly LoggedBid[], bidder: string): LoggedBid[] {
  const firstSeq = log.find(({ by }) => by === bidder)?.seq ?? Number.POSITIVE_INFINITY
  return log
    .filter(({ by }) => by !== bidder)
    .map((bid) => (bid.seq < firstSeq ? bid : { ...bid, price: undefined }))
}

/** Sets the lot's offers and price to what these bids give. */
export function placeAgain(lot: ModelLot, log: readonly LoggedBid[]): void {
  const { askedFor, offers, twin } = lot
  for (const offer of offers) Object.assign(offer, { max: 0, reachedAt: 0 })
  lot.price = undefined
  for (const [at, { by, isCut, kind, max, price, start }] of log.entries()) {
    lot.bidCount = at
    lot.askedFor = max
    if (price !== undefined) lot.price = price
    else if (at > 0) twin.place(lot, by, max, kind)
    else lot.price = kind === 'exact' ? max : Math.min(start, max)
    Object.assign(offers.find(({ bidder }) => bidder === by) ?? {}, { max, reachedAt: isCut ? 0.5 : at + 1 })
    twin.meetReserve?.(lot)
  }
  lot.bidCount = log.length
  lot.askedFor = askedFor
}

/** Makes `log` the lot's bids, after `placeAgain`. */
export function adoptLog(lot: ModelLot, log: readonly LoggedBid[]): void {
  const leader = lot.twin.highBid(lot)?.bidder
  lot.log = log
  lot.floorLeader = log.findLast(({ by }) => by === leader)?.isFloor ? leader : undefined
  for (const { by, seq, version } of log) lot.bound.set(by, { seq, version })
}
