/**
 * A background loop that repeats a piece of work and sleeps when there is none.
 *
 * Runs never overlap. A failed run is retried with backoff and never ends the loop. `stop` resolves after the
 * last run.
 */
import { Backoff } from './backoff.ts'
import { type Clock, sleep } from './clock.ts'

export interface LoopOptions {
  readonly clock: Clock
  readonly random: () => number
  /** Does one piece of work. Resolve with true if there may be more, to run again immediately. */
  readonly turn: () => Promise<boolean>
  /** Called only for the first of consecutive failures. */
  readonly onFault: (error: unknown) => void
  /** How long to sleep when there is no work, unless `wake` is called. */
  readonly idleMs: number
}

const pauses = { baseMs: 50, maxMs: 5_000 }

export class Loop {
  readonly #options: LoopOptions
  readonly #stopping = new AbortController()
  readonly #ended: Promise<void>
  #waking = new AbortController()
  #isAwake = false

  constructor(options: LoopOptions) {
    this.#options = options
    this.#ended = this.#run()
  }

  /** Signals that there is new work. */
  wake(): void {
    if (this.#isAwake) return
    this.#isAwake = true
    this.#waking.abort()
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#waking.abort()
    await this.#ended
  }

  async #run(): Promise<void> {
    const { clock, idleMs, onFault, random, turn } = this.#options
    const backoff = new Backoff(pauses, random)
    let isFailing = false
    while (!this.#stopping.signal.aborted) {
      this.#isAwake = false
      try {
        const hasMore = await turn()
        backoff.reset()
        isFailing = false
        if (!hasMore && !this.#isAwake) await this.#idle(idleMs)
      } catch (error) {
        if (!isFailing && !this.#stopping.signal.aborted) onFault(error)
        isFailing = true
        await sleep(clock, backoff.nextMs(), this.#stopping.signal)
      }
    }
  }

  async #idle(ms: number): Promise<void> {
    if (this.#stopping.signal.aborted) return
    this.#waking = new AbortController()
    await sleep(this.#options.clock, ms, this.#waking.signal)
  }
}
