/**
 * A server's estimate of cluster time, which is the time that it reports to clients.
 *
 * Deadlines are judged by the leader's timestamps, so clients must count down by those, whatever this
 * server's wall clock says. Each owner heartbeat (conductor.ts) returns a timestamp, which is late by the
 * reply's latency. The estimate uses the recent heartbeat with the lowest latency.
 *
 * Durations and timers use the local clock. So does the time of day until the first heartbeat.
 * Source: docs/internals/spec.md TIME9, OWNER9.
 */
import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'

/** Recent owner heartbeats from which a server estimates cluster time. They span half a minute or less. */
const pulsesMax = 30
/** No reply is this late, so a larger drop in the offset means that cluster time was set back. */
const shiftMs = 10_000

export class HouseTime implements Clock {
  readonly #clock: Clock
  /**
   * For each recent heartbeat, its timestamp minus the monotonic time of its reply. These are lower bounds on
   * the offset.
   */
  #offsets: readonly number[] = []
  #offsetMs: number | undefined
  /**
   * For each recent heartbeat, its timestamp minus the monotonic time of its request. These are upper bounds
   * on the offset.
   */
  #ceilings: readonly number[] = []
  #ceilingMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Records a heartbeat's timestamp. It was sent at `sentMs` and answered at `heardMs`, both on the monotonic
   * clock.
   */
  stamped(stampMs: number, heardMs: number, sentMs = heardMs): void {
    const offsetMs = stampMs - heardMs
    const isShifted = this.#offsetMs !== undefined && offsetMs < this.#offsetMs - shiftMs
    this.#offsets = isShifted ? [offsetMs] : [...this.#offsets.slice(1 - pulsesMax), offsetMs]
    this.#offsetMs = Math.max(...this.#offsets)
    // Add 1 ms, because timestamps are rounded down.
    this.#ceilings = [...this.#ceilings.slice(1 - pulsesMax), stampMs + 1 - sentMs]
    this.#ceilingMs = Math.min(...this.#ceilings)
  }

  /**
   * Clamps a wall clock reading to the range that the heartbeats allow. Unlike `nowMs`, the result does not
   * lag by the commit latency.
   */
  corrected(wallMs: number): number {
    if (this.#offsetMs === undefined) return wallMs
    const nowMs = this.#clock.monotonicMs()
    return Math.max(nowMs + this.#offsetMs, Math.min(wallMs, nowMs + this.#ceilingMs))
  }

  nowMs(): number {
    return this.#offsetMs === undefined
      ? this.#clock.nowMs()
      : Math.round(this.#offsetMs + this.#clock.monotonicMs())
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs()
  }

  setTimer(delayMs: number, fire: () => void): CancelTimer {
    return this.#clock.setTimer(delayMs, fire)
  }
}
