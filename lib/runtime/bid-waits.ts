/**
 * Tells the scheduler whether bids are waiting, and whether they wait longer than they need to.
 *
 * The fastest recent bid shows what the disk and the network cost, so a slow disk alone does not make bids late.
 * Source: docs/internals/spec.md LOAD9.
 */
import type { Clock } from './clock.ts'
import { lateBids } from './load-tuning.ts'

const { biddingMs, outageMs, periodMs, toleranceMs } = lateBids

/** All times are monotonic ms. Bids are assumed to end in the order in which they began. */
export class BidWaits {
  readonly #clock: Clock
  readonly #onAnswered: () => void
  /** When each waiting bid began, oldest first. */
  readonly #beganMs: number[] = []
  #answeredMs = Number.NEGATIVE_INFINITY
  #periodFromMs = Number.NEGATIVE_INFINITY
  #fastestMs = Number.POSITIVE_INFINITY
  #fastestBeforeMs = Number.POSITIVE_INFINITY

  constructor(clock: Clock, onAnswered: () => void) {
    this.#clock = clock
    this.#onAnswered = onAnswered
  }

  begin(): void {
    this.#beganMs.push(this.#clock.monotonicMs())
  }

  end(count: number): void {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#periodFromMs >= periodMs) {
      this.#periodFromMs = nowMs
      this.#fastestBeforeMs = this.#fastestMs
      this.#fastestMs = Number.POSITIVE_INFINITY
    }

    const newestMs = this.#beganMs.splice(0, count).at(-1)
    if (newestMs !== undefined) this.#fastestMs = Math.min(this.#fastestMs, nowMs - newestMs)
    this.#answeredMs = nowMs
    this.#onAnswered()
  }

  /** For a replica, which sees the bids of other processes only when it applies them. */
  noteApplied(): void {
    this.#answeredMs = this.#clock.monotonicMs()
  }

  /** For how long no bid has waited. */
  get quietMs(): number {
    return this.#beganMs.length > 0 ? 0 : this.#clock.monotonicMs() - this.#answeredMs
  }

  get isBidding(): boolean {
    return this.quietMs < biddingMs
  }

  get isLate(): boolean {
    const [oldestMs] = this.#beganMs
    if (oldestMs === undefined) return false

    const nowMs = this.#clock.monotonicMs()
    if (nowMs - Math.max(oldestMs, this.#answeredMs) >= outageMs) return false
    return nowMs - oldestMs > toleranceMs + 2 * Math.min(this.#fastestMs, this.#fastestBeforeMs)
  }
}
