/**
 * Spreads the work of one checkpoint over the time until the next is due.
 *
 * Written at full speed, a checkpoint takes the processor and the disk for a second, on all replicas at the same moment, and
 * every bid waits for that. Paced, it does a little in each turn, in step with the changes that arrive meanwhile.
 *
 * Invariant: it never holds a checkpoint back for more than `spreadMsMax`, nor once the next one is nearly due.
 * Source: docs/reference/spec.md STORE24; PostgreSQL's `checkpoint_completion_target`.
 */
import type { CancelTimer } from '../../lib/runtime/clock.ts'
import type { Timing } from '../../lib/wire/timing.ts'

/** A checkpoint is to be written when the next one is due by this part. */
const completionTarget = 0.8
/** Without any load, so many rows and events are written in a millisecond … */
const idleRate = 10
/** … or as many as it takes to end within this time. */
const spreadMsMax = 8_000
/** Rows and events that are written without waiting. */
const headStart = 512
/** Work of one turn, in rows, events and blocks: about a millisecond, and more while the checkpoint is behind. */
const sliceMin = 128
const sliceMax = 2_048
const pollMs = 4

export interface PacerOptions {
  readonly timing: Timing
  /** Rows and events of the checkpoint. */
  readonly total: number
  /** How near the next checkpoint is: 0 when this one begins, 1 when that is due. */
  readonly nextDue: () => number
}

export class CheckpointPacer {
  readonly #options: PacerOptions
  readonly #beganMs: number
  #done = 0
  #sliceLeft = sliceMin
  #isHurried = false
  #waiting: { readonly cancel: CancelTimer; readonly resume: () => void } | undefined

  constructor(options: PacerOptions) {
    this.#options = options
    this.#beganMs = options.timing.clock.monotonicMs()
  }

  /** See `Pace`. */
  readonly pace = (count: number): Promise<void> | undefined => {
    this.#done += count
    this.#sliceLeft -= count + 1
    if (this.#sliceLeft > 0) return undefined
    return new Promise((resume) => this.#options.timing.afterTurn(() => this.#resumeWhenBehind(resume)))
  }

  /** Something waits for the checkpoint: it goes on at full speed. */
  hurry(): void {
    this.#isHurried = true
    const waiting = this.#waiting
    waiting?.cancel()
    if (waiting !== undefined) this.#resumeWhenBehind(waiting.resume)
  }

  #resumeWhenBehind(resume: () => void): void {
    this.#waiting = undefined
    const behind = this.#due() - this.#done
    if (behind < 0) {
      const cancel = this.#options.timing.clock.setTimer(pollMs, () => this.#resumeWhenBehind(resume))
      this.#waiting = { cancel, resume }
      return
    }
    this.#sliceLeft = Math.min(sliceMax, Math.max(sliceMin, behind / 4))
    resume()
  }

  /** How much should be written by now. It goes on rising beyond the total. */
  #due(): number {
    if (this.#isHurried) return Number.POSITIVE_INFINITY
    const { nextDue, timing, total } = this.#options
    const passedMs = timing.clock.monotonicMs() - this.#beganMs
    const byTime = passedMs * Math.max(idleRate, total / spreadMsMax)
    return headStart + Math.max(byTime, (total * nextDue()) / completionTarget)
  }
}
