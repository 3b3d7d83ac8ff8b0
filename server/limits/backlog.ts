/**
 * Decides whether another bid may wait for its outcome.
 *
 * The bound is on waiting time, at the rate at which the house has lately answered. A burst may form a long queue, because
 * that drains by itself. A queue that stands is kept short: its length would add delay and no throughput. While nothing is
 * answered (a new leader is elected, a majority is away), more bids wait for the house to come back.
 *
 * Invariant: the queue is bounded, however slow the house has been.
 * Source: docs/reference/spec.md LOAD1 to LOAD3; CoDel (RFC 8289) for the difference between a burst and a standing queue.
 */
import type { Clock } from '../../lib/runtime/clock.ts'

/** A queue is long when a bid would wait this long. In a standing queue no bid waits longer. */
const standingWaitMsMax = 200
/** A queue stands when it has been long for this time … */
const standingMs = 2_000
/** … without being short for this time. */
const calmMs = 250
/** How long a bid of a burst may wait. Up to `burstBids`, twice as long. */
const burstMsMax = 500
const burstBids = 4_000
/** So many may wait in any case. */
const waitingMin = 256
/** Answers a millisecond, before anything was measured. */
const firstRate = 4
const windowMs = 100
/** Part of a window's rate in the next estimate. */
const weight = 0.2
/** Nothing was answered for so long: that is no slow house, but one without a leader. */
const silenceMs = 250
/** During a silence a bid may wait for so long. */
const silentWaitMsMax = 2_000

/** All times are monotonic ms. */
export class Backlog {
  readonly #clock: Clock
  #waiting = 0
  /** Answers a millisecond that the house is capable of. */
  #rate = firstRate
  #windowFromMs = 0
  #answered = 0
  #hadSilence = false
  /** Of the last answer, or when the first of those that wait came. */
  #heardMs = 0
  /** Since when the queue has been long, and when it was last seen so. */
  #longFromMs = 0
  #longMs = Number.NEGATIVE_INFINITY

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Another bid would wait for too long. */
  get isFull(): boolean {
    if (!this.#isLong) return false
    const nowMs = this.#clock.monotonicMs()
    this.#noteLong(nowMs)
    const rate = this.#rate
    const isStanding = nowMs - this.#longFromMs >= standingMs
    const waitMs = isStanding
      ? standingWaitMsMax
      : Math.max(burstMsMax, Math.min(burstBids / rate, 2 * burstMsMax))
    // The room grows no faster than the house answers: a long turn of this process looks like a silence too.
    const silentMs = nowMs - this.#heardMs
    const extraMs = silentMs >= silenceMs ? silentMs : 0
    return this.#waiting >= rate * Math.min(waitMs + extraMs, silentWaitMsMax)
  }

  /** A bid waits. */
  add(): void {
    if (this.#waiting === 0) this.#heardMs = this.#clock.monotonicMs()
    this.#waiting += 1
  }

  /** So many were answered at once. */
  remove(count: number): void {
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
