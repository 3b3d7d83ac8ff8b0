/** Notices that the process has slept. Until the backup has been looked at again, it may have been replaced. */
import type { Clock } from '../../lib/runtime/clock.ts'

/** A copy cannot take over in less, because it first waits for a sign of life. */
const sleptMs = 7_000
/** A destination that is down must not stop the sale for longer. */
const doubtMs = 3_000

export class WakeWatch {
  readonly #clock: Clock
  readonly #onWake: () => void
  #seenAtMs: number
  #doubtUntilMs = Number.NEGATIVE_INFINITY

  constructor(clock: Clock, onWake: () => void) {
    this.#clock = clock
    this.#onWake = onWake
    this.#seenAtMs = clock.nowMs()
  }

  /** Call it every second. It reads the wall clock, because the monotonic one stands still while a machine sleeps. */
  isInDoubt(): boolean {
    const nowMs = this.#clock.nowMs()
    const hasSlept = Math.abs(nowMs - this.#seenAtMs) > sleptMs
    this.#seenAtMs = nowMs
    if (hasSlept) {
      this.#doubtUntilMs = this.#clock.monotonicMs() + doubtMs
      this.#onWake()
    }
    return this.#doubtUntilMs > Number.NEGATIVE_INFINITY && this.#clock.monotonicMs() < this.#doubtUntilMs
  }

  /** Ends the doubt, unless the process has slept again since the look began. */
  async during(look: () => Promise<void>): Promise<void> {
    const before = this.#doubtUntilMs
    await look()
    if (this.#doubtUntilMs === before) this.#doubtUntilMs = Number.NEGATIVE_INFINITY
  }
}
