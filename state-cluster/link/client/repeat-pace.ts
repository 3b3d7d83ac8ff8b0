/**
 * A circuit breaker that paces retries to a struggling leader. "Open" here means that traffic flows freely.
 *
 *   open ──trouble──► closed for a pause ──pause over──► one attempt ──answered──► the next one at once
 *                            ▲                                └──trouble──┘ (a longer pause)
 *
 * While it is closed, at most one retry is in flight, with growing, jittered pauses after failures. It opens
 * again when the leader or term changes, or when nothing is left to retry.
 *
 * Source: docs/internals/spec.md LINK13.
 */
import { Backoff } from '../../../lib/runtime/backoff.ts'
import type { CancelTimer } from '../../../lib/runtime/clock.ts'
import type { Timing } from '../../../lib/wire/timing.ts'

const pauses = { baseMs: 20, maxMs: 500 }

export class RepeatPace<Attempt> {
  readonly #timing: Timing
  readonly #backoff: Backoff
  readonly #ready: () => void
  #isOpen = true
  #attempt: Attempt | undefined
  #cancelPause: CancelTimer | undefined

  /** `ready` is called when a pause is over. */
  constructor(timing: Timing, ready: () => void) {
    this.#timing = timing
    this.#backoff = new Backoff(pauses, timing.random)
    this.#ready = ready
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** Whether one attempt may be made now, while the breaker is closed. */
  get mayTry(): boolean {
    return this.#attempt === undefined && this.#cancelPause === undefined
  }

  /** Registers the single attempt that is allowed while the breaker is closed. */
  tries(attempt: Attempt): void {
    this.#attempt = attempt
  }

  /** Reports a failed attempt. Attempts that were sent before the breaker closed are ignored. */
  trouble(attempt: Attempt): void {
    if (!this.#isOpen && attempt !== this.#attempt) return
    this.#isOpen = false
    this.#attempt = undefined
    this.#cancelPause?.()
    this.#cancelPause = this.#timing.clock.setTimer(this.#backoff.nextMs(), () => {
      this.#cancelPause = undefined
      this.#ready()
    })
  }

  /** Reports that the leader responded to an attempt, so that the next retry may be sent. */
  answered(attempt: Attempt): void {
    if (attempt === this.#attempt) this.#attempt = undefined
  }

  /** Resets the breaker: the leader or term has changed, or nothing is left to retry. */
  open(): void {
    this.#isOpen = true
    this.#attempt = undefined
    this.#backoff.reset()
    this.#cancelPause?.()
    this.#cancelPause = undefined
  }
}
