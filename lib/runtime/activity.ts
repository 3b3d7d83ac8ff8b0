/**
 * Lets a family of polling loops (loop.ts) sleep while nothing happens.
 *
 * Whatever may cause work for one of them calls `note`. They then all poll at their usual pace for a while, so the caller need not
 * know which loop has the work, and a flood of calls causes no extra run.
 */
import type { Clock } from './clock.ts'

/** How long the loops keep polling after the last activity. It covers work that follows with a short delay. */
const lingerMs = 5_000

export class Activity {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #sleepers = new Set<() => void>()
  #notedMs: number

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
    this.#notedMs = clock.monotonicMs()
  }

  get isQuiet(): boolean {
    return this.#clock.monotonicMs() - this.#notedMs >= lingerMs
  }

  note(): void {
    this.#notedMs = this.#clock.monotonicMs()
    for (const wake of this.#sleepers) wake()
  }

  /** Calls `wake` at each activity. Returns the function that undoes this. */
  watch(wake: () => void): () => void {
    this.#sleepers.add(wake)
    return () => this.#sleepers.delete(wake)
  }
}
