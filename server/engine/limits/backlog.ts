/**
 * Admission control for bids: decides whether another bid may queue for its result.
 *
 * The limit is on the expected wait at the cluster's recent response rate. A burst may form a long queue,
 * because it drains by itself. A standing queue is kept short, because its length adds delay but no
 * throughput. While there are no responses (during an election or without a quorum), more bids may wait for
 * the cluster to return.
 *
 * A bidder with few bids in flight is judged by a count that leaves out the floods of others.
 *
 * Invariant: the queue has a limited length, however slow the cluster has been.
 * Source: docs/internals/spec.md LOAD1 to LOAD3; CoDel (RFC 8289) for the difference between a burst and a standing queue.
 */

import type { BidWaits } from '../../../lib/runtime/bid-waits.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { KeyedCounts } from '../../../lib/runtime/keyed-counts.ts'
import type { SaleId, TokenSubject } from '../../../protocol/ids.ts'
import type { RefusedBid } from '../../../state-cluster/engine.ts'
import type { BidderClaims } from '../service-watch.ts'

export interface RefusedBidder extends BidderClaims {
  readonly subject: TokenSubject
  /** Present if the token is confined to one sale. */
  readonly link?: { readonly saleId: SaleId } | undefined
}

type BidFields = Omit<RefusedBid, 'subject'>

/** A refused bid, or a function that decodes it. The function is valid only during the call that it is passed to. */
export type UnjudgedBid = BidFields | (() => BidFields | undefined)

/**
 * The longest expected wait of a bid once the queue has been long for two seconds. Beyond it, bids get `overloaded`. A
 * queue is long if a bid would wait this long.
 */
const standingWaitMsMax = 200
/** A queue that has been long for this time is a standing queue. */
const standingMs = 2_000
/** A queue must be short for this time before it stops counting as long. */
const calmMs = 250
/**
 * The longest expected wait of a bid in a burst. Beyond it, bids get `overloaded` before they are checked. A burst of
 * up to `burstBids` may wait twice as long.
 */
const burstMsMax = 500
const burstBids = 4_000
/** This many bids may always wait. */
const waitingMin = 256
/** A bidder's bids in flight beyond this number never cause a bidder with fewer to be refused. */
const fewBids = 16
/** The initial rate estimate, in responses per millisecond. */
const firstRate = 4
const windowMs = 100
/** The weight of the latest window in the moving average. */
const weight = 0.2
/** After this long without a response, the cluster is assumed to have no leader, not to be slow. */
const silenceMs = 250
/** The longest expected wait of a bid while a group is silent, as in an election. Beyond it, bids get `overloaded`. */
const silentWaitMsMax = 2_000

/** All times are monotonic ms. */
export class Backlog {
  readonly #clock: Clock
  readonly #waits: Pick<BidWaits, 'begin' | 'end'>
  readonly #onCrowdedOut: ((bidder: RefusedBidder, bid: UnjudgedBid) => void) | undefined
  readonly #byBidder = new KeyedCounts()
  #waiting = 0
  /** The waiting bids beyond the first `fewBids` of each bidder. */
  #excess = 0
  /** The cluster's estimated capacity, in responses per millisecond. */
  #rate = firstRate
  #windowFromMs = 0
  #answered = 0
  #hadSilence = false
  /** The time of the last response, or when the queue last became non-empty. */
  #heardMs = 0
  /** When the queue became long, and when it was last seen to be long. */
  #longFromMs = 0
  #longMs = Number.NEGATIVE_INFINITY

  constructor(
    clock: Clock,
    waits: Pick<BidWaits, 'begin' | 'end'>,
    onCrowdedOut?: (bidder: RefusedBidder, bid: UnjudgedBid) => void,
  ) {
    this.#clock = clock
    this.#waits = waits
    this.#onCrowdedOut = onCrowdedOut
  }

  /** Whether another bid of this bidder must be refused, because it would wait for too long. */
  isFullFor(bidder: string): boolean {
    if (!this.#isLong) return false
    const nowMs = this.#clock.monotonicMs()
    this.#noteLong(nowMs)
    const rate = this.#rate
    const isStanding = nowMs - this.#longFromMs >= standingMs
    const waitMs = isStanding
      ? standingWaitMsMax
      : Math.max(burstMsMax, Math.min(burstBids / rate, 2 * burstMsMax))
    // The limit grows only at the cluster's response rate, because a stalled event loop also looks like
    // silence.
    const silentMs = nowMs - this.#heardMs
    const extraMs = silentMs >= silenceMs ? silentMs : 0

    const counted = this.#byBidder.get(bidder) < fewBids ? this.#waiting - this.#excess : this.#waiting
    return counted >= Math.max(waitingMin, rate * Math.min(waitMs + extraMs, silentWaitMsMax))
  }

  /** Call when this server has refused a bid unjudged, for whatever reason. */
  noteRefusal(bidder: RefusedBidder | undefined, bid: UnjudgedBid): void {
    if (bidder !== undefined && this.isFullFor(bidder.subject)) this.noteFullQueue(bidder, bid)
  }

  /** Call when a full queue has refused a bid. Reports the bidder, unless their own bids have filled it. */
  noteFullQueue(bidder: RefusedBidder, bid: UnjudgedBid): void {
    if (this.#byBidder.get(bidder.subject) < fewBids) this.#onCrowdedOut?.(bidder, bid)
  }

  /** Counts a bid that starts waiting. */
  add(bidder: string): void {
    if (this.#waiting === 0) this.#heardMs = this.#clock.monotonicMs()
    this.#waiting += 1
    if (this.#byBidder.get(bidder) >= fewBids) this.#excess += 1
    this.#byBidder.add(bidder, 1)
    this.#waits.begin()
  }

  /** Counts a batch of bids that got their responses, given the bidder of each. */
  remove(bidders: readonly string[]): void {
    for (const bidder of bidders) {
      if (this.#byBidder.get(bidder) > fewBids) this.#excess -= 1
      this.#byBidder.add(bidder, -1)
    }
    const count = bidders.length
    this.#waits.end(count)

    const nowMs = this.#clock.monotonicMs()
    if (this.#isLong) this.#noteLong(nowMs)
    if (nowMs - this.#heardMs >= silenceMs) this.#hadSilence = true
    this.#heardMs = nowMs
    this.#waiting -= count
    this.#answered += count
    if (nowMs - this.#windowFromMs >= windowMs) this.#endWindow(nowMs)
  }

  get #isLong(): boolean {
    return this.#waiting >= waitingMin && this.#waiting >= this.#rate * standingWaitMsMax
  }

  #noteLong(nowMs: number): void {
    if (nowMs - this.#longMs >= calmMs) this.#longFromMs = nowMs
    this.#longMs = nowMs
  }

  #endWindow(nowMs: number): void {
    const fromMs = this.#windowFromMs
    const rate = this.#answered / (nowMs - fromMs)
    // A low rate shows the capacity only if work was waiting all the time.
    const wasSaturated = this.#longFromMs <= fromMs && this.#longMs >= fromMs && !this.#hadSilence
    if (wasSaturated || rate > this.#rate) this.#rate += weight * (rate - this.#rate)
    this.#windowFromMs = nowMs
    this.#answered = 0
    this.#hadSilence = false
  }
}
