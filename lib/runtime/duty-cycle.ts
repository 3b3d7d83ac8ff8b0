/** Limits costly work to a share of the time: tasks run one at a time, in order, and each can require a pause after it. */
import { type Clock, sleep } from './clock.ts'

export class DutyCycle {
  readonly #clock: Clock
  #last: Promise<unknown> = Promise.resolve()
  #pending = 0
  /** Monotonic ms. */
  #pausedUntilMs = Number.NEGATIVE_INFINITY
  /** The part of the last pause that was too short for a timer. It is added to the next pause. */
  #carriedMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Tasks that are waiting or running. */
  get pending(): number {
    return this.#pending
  }

  /** Runs `task` after all earlier tasks and their pauses. `pausedMs` is how long the last pause delayed it. */
  run<Result>(task: (pausedMs: number) => Promise<Result>): Promise<Result> {
    this.#pending += 1
    const result = this.#last.then(() => {
      const leftMs = Math.max(0, this.#pausedUntilMs - this.#clock.monotonicMs())
      const ms = Math.floor(leftMs)
      this.#carriedMs = leftMs - ms
      return ms === 0 ? task(0) : sleep(this.#clock, ms).then(() => task(ms))
    })
    this.#last = result.then(this.#finish, this.#finish)
    return result
  }

  /** Delays the next task until `ms` from now. A task calls this as it ends, with a multiple of the time that it took. */
  pause(ms: number): void {
    this.#pausedUntilMs = this.#clock.monotonicMs() + this.#carriedMs + ms
  }

  readonly #finish = (): void => {
    this.#pending -= 1
  }
}
