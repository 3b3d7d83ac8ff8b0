import { type CancelTimer, type Clock, systemClock } from '../../lib/runtime/clock.ts'

/**
 * A clock whose time moves only in `advance`, so no auction closes and no token expires because the machine is slow.
 *
 * Unlike `ManualClock`, it has real timers, because a server's background jobs sleep between their steps. Work that waits for
 * the time to change never continues by itself: the next mail, a paced notification, or the refill of a rate limit.
 */
export class StandingClock implements Clock {
  readonly #startMs: number
  #elapsedMs = 0

  /** The default start is the present, because clients such as the CLI read the system clock. */
  constructor(startMs: number = systemClock.nowMs()) {
    this.#startMs = startMs
  }

  nowMs(): number {
    return this.#startMs + this.#elapsedMs
  }

  monotonicMs(): number {
    return this.#elapsedMs
  }

  setTimer(delayMs: number, fire: () => void): CancelTimer {
    return systemClock.setTimer(delayMs, fire)
  }

  /** Moves the time on by a whole number of milliseconds. Pending timers keep their real delays. */
  advance(ms: number): void {
    this.#elapsedMs += ms
  }
}
