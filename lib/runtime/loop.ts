/**
 * A background loop that repeats a piece of work and sleeps when there is none.
 *
 * Runs never overlap. A failed run is retried with backoff and never ends the loop. `stop` resolves after the
 * last run.
 */
import type { Activity } from './activity.ts'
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
  /** While this is quiet, the loop sleeps until the next activity, or until `readDueMs`. */
  readonly activity?: Activity | undefined
  /** When work falls due without any activity (epoch ms), or null if none does. */
  readonly readDueMs?: () => Promise<number | null>
}

const pauses = { baseMs: 50, maxMs: 5_000 }
/** The longest sleep without activity, and so the delay of work that nobody has announced. */
const restMsMax = 10_000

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
    const { activity, clock, idleMs, onFault, random, turn } = this.#options
    const backoff = new Backoff(pauses, random)
    let isFailing = false
    while (!this.#stopping.signal.aborted) {
      this.#isAwake = false
      try {
        // A long run may have missed the work of activity that is no longer recent.
        const wasQuiet = activity?.isQuiet === true
        const hasMore = await turn()
        backoff.reset()
        isFailing = false
        if (hasMore || this.#isAwake) continue
        await (wasQuiet && activity.isQuiet ? this.#rest(activity) : this.#idle(idleMs))
      } catch (error) {
        if (!isFailing && !this.#stopping.signal.aborted) onFault(error)
        isFailing = true
        await sleep(clock, backoff.nextMs(), this.#stopping.signal)
      }
    }
  }

  async #rest(activity: Activity): Promise<void> {
    const { clock, idleMs, readDueMs } = this.#options
    const unwatch = activity.watch(() => this.wake())
    try {
      const dueMs = (await readDueMs?.()) ?? Number.POSITIVE_INFINITY
      const restMs = Math.max(idleMs, Math.min(restMsMax, dueMs - clock.nowMs()))
      if (!this.#isAwake) await this.#idle(restMs)
    } finally {
      unwatch()
    }
  }

  async #idle(ms: number): Promise<void> {
    if (this.#stopping.signal.aborted) return
    this.#waking = new AbortController()
    await sleep(this.#options.clock, ms, this.#waking.signal)
  }
}
