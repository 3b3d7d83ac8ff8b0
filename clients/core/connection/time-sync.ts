/**
 * Estimates the server's clock from `sync_time` round trips.
 *
 * The estimate is the median offset of the recent samples with the shortest round trips, because network
 * delay distorts those least. The offset is relative to the local monotonic clock, so a jump of the wall
 * clock does not move a countdown. That clock stands still while a device sleeps, so a sample replaces all that it contradicts.
 * Source: RFC 5905 §10 (clock filter), simplified.
 */

const samplesMax = 8
const bestMax = 3
/** Allows for coarse clocks and their drift when two samples are compared. */
const toleranceMs = 100
/** A frame agrees with the estimate if its delay appears to be in this range. The estimate itself has some error. */
const plausibleDelayMs = { from: -100, to: 1_000 }

interface Sample {
  readonly roundTripMs: number
  /** Server time minus local monotonic time. */
  readonly offsetMs: number
}

export class TimeSync {
  #samples: Sample[] = []
  #offsetMs: number | undefined

  /**
   * Adds a sample. `sentMs` and `receivedMs` are local monotonic times. `t1` and `t2` are the server's
   * receive and send times.
   */
  add(sentMs: number, receivedMs: number, t1: number, t2: number): void {
    const roundTripMs = Math.max(0, receivedMs - sentMs - (t2 - t1))
    const offsetMs = (t1 - sentMs + (t2 - receivedMs)) / 2

    // A sample is off by at most half of its round trip. If two differ by more, one of the clocks has jumped.
    this.#samples = this.#samples.filter(
      (old) => Math.abs(old.offsetMs - offsetMs) <= (old.roundTripMs + roundTripMs) / 2 + toleranceMs,
    )
    this.#samples.push({ roundTripMs, offsetMs })
    if (this.#samples.length > samplesMax) this.#samples.shift()

    const best = [...this.#samples].sort((a, b) => a.roundTripMs - b.roundTripMs).slice(0, bestMax)
    const offsets = best.map((sample) => sample.offsetMs).sort((a, b) => a - b)
    this.#offsetMs = offsets[offsets.length >> 1]
  }

  /** Sets a rough estimate from a frame's server time, which is used until the first sample arrives. */
  hint(serverTime: number, monotonicMs: number): void {
    if (this.#samples.length === 0) this.#offsetMs = serverTime - monotonicMs
  }

  /** Whether the server time in a frame that has just arrived fits the estimate. After a device has slept, it may not. */
  agreesWith(serverTime: number, monotonicMs: number): boolean {
    const delayMs = this.serverMs(monotonicMs, Number.NaN) - serverTime
    return delayMs >= plausibleDelayMs.from && delayMs <= plausibleDelayMs.to
  }

  /**
   * Discards the samples, after a sleep or on a new connection. The current estimate is kept.
   */
  restart(): void {
    this.#samples.length = 0
  }

  /** Whether anything is known of the server's clock. */
  get isKnown(): boolean {
    return this.#offsetMs !== undefined
  }

  /** Server time at a local monotonic time, in epoch ms; `fallback` while nothing is known. */
  serverMs(monotonicMs: number, fallback: number): number {
    return this.#offsetMs === undefined ? fallback : monotonicMs + this.#offsetMs
  }
}
