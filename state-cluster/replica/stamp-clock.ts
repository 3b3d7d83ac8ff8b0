/**
 * A replica's view of cluster time ("house time" in the code), which the leader uses to timestamp entries.
 *
 *   cluster time = last known timestamp + monotonic time since, corrected towards the agreed wall time
 *
 * Wall clocks only correct it slowly, so a jump of the leader's clock has no effect. Cluster time runs at 90%
 * to 110% of the speed of the monotonic clock, with two exceptions. The `shift_clock` command moves it. And
 * after all nodes were down it jumps forwards, to a wall time on which a majority of voters agree (see
 * peer-clocks.ts).
 *
 * Source: docs/internals/spec.md TIME1, TIME2, TIME6.
 */
import type { Clock } from '../../lib/runtime/clock.ts'
import type { AgreedTime } from '../peers/peer-clocks.ts'
import { behindMsMax } from './start-clock.ts'

/** The cluster time that a replica reports to its peers. */
export interface HouseTime {
  readonly houseMs: number
  /** See `StampClock.isCounted`. */
  readonly isCounted: boolean
  /** Number of clock shifts applied so far. */
  readonly shifts: number
}

/** The largest correction, as a fraction of the elapsed time. */
const correctionPart = 1 / 10
/** A lone wall clock is followed only within this distance, because no other clock would reveal a jump. */
export const aloneBoundMs = 2_000
/**
 * A leader's time with at most this error replaces the local time. A less exact one only moves it forwards.
 */
const exactErrorMs = 250

export class StampClock {
  readonly #clock: Clock
  /** Cluster time at the monotonic time `#atMs`. */
  #houseMs = 0
  #atMs: number
  #lastStampMs = 0
  #isCounted = false
  /** How far a lone wall clock may be from cluster time and still correct it. */
  #aloneMs = aloneBoundMs

  constructor(clock: Clock) {
    this.#clock = clock
    this.#atMs = clock.monotonicMs()
  }

  /** Cluster time in fractional epoch ms, or 0 while it is unknown. */
  nowMs(): number {
    return this.#houseMs === 0 ? 0 : this.#houseMs + this.#clock.monotonicMs() - this.#atMs
  }

  /**
   * Whether the clock is synchronized: some leader set it from agreed wall time and it has run ever since.
   */
  get isCounted(): boolean {
    return this.#isCounted
  }

  /**
   * Advances to an applied entry's timestamp. A decreasing timestamp means a clock shift and is adopted too.
   */
  applied(stampMs: number): void {
    if (stampMs > this.nowMs() || stampMs < this.#lastStampMs) this.#set(stampMs)
    this.#lastStampMs = stampMs
  }

  /** Advances an unsynchronized leader to a time that has certainly passed, when the clocks do not agree. */
  passed(wallMs: number | undefined): void {
    if (wallMs !== undefined && !this.#isCounted && wallMs > this.nowMs()) this.#set(wallMs)
  }

  /** Sets the initial time when there is neither an earlier timestamp nor agreement. */
  begin(wallMs: number): void {
    this.#set(wallMs)
  }

  /** Adopts a peer's cluster time, which is accurate to `errorMs`. Never goes below `lastStampMs`. */
  heard({ houseMs, isCounted }: Omit<HouseTime, 'shifts'>, errorMs: number, lastStampMs: number): void {
    if (errorMs <= exactErrorMs || houseMs - errorMs > this.nowMs()) this.#set(Math.max(houseMs, lastStampMs))
    this.#isCounted = isCounted
  }

  /**
   * Called on the leader at every tick. Synchronizes once, and then corrects in proportion to elapsed time.
   */
  correct(agreed: AgreedTime | undefined): void {
    const now = this.#clock.monotonicMs()
    const houseMs = this.nowMs()
    const passedMs = now - this.#atMs
    this.#houseMs = houseMs
    this.#atMs = now
    if (agreed === undefined) return
    const offMs = agreed.wallMs - houseMs
    if (!this.#isCounted) {
      this.#isCounted = true
      if (offMs < 0 && offMs >= -behindMsMax) this.#aloneMs = aloneBoundMs - offMs
      if (offMs > 0) this.#set(agreed.wallMs)
      return
    }
    if (agreed.clockCount < 2 && Math.abs(offMs) > this.#aloneMs) return
    if (Math.abs(offMs) <= aloneBoundMs) this.#aloneMs = aloneBoundMs
    const mostMs = passedMs * correctionPart
    this.#houseMs += Math.min(mostMs, Math.max(-mostMs, offMs))
  }

  #set(houseMs: number): void {
    this.#houseMs = houseMs
    this.#atMs = this.#clock.monotonicMs()
  }
}
