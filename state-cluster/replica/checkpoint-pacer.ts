/**
 * Spreads the work of one checkpoint over the time until the next is due.
 *
 * At full speed a checkpoint occupies the CPU and the disk for a second, on all replicas at the same moment,
 * and delays every bid. A paced checkpoint writes a little in each event-loop iteration, in step with
 * incoming changes. The pacer never delays it for more than `spreadMsMax`, or once the next one is nearly
 * due.
 *
 * Source: docs/internals/spec.md STORE24; PostgreSQL's `checkpoint_completion_target`.
 */
import type { CancelTimer } from '../../lib/runtime/clock.ts'
import type { Timing } from '../../lib/wire/timing.ts'

/** A checkpoint should be finished when this fraction of the way to the next one has passed. */
const completionTarget = 0.8
/**
 * Rows and events written per millisecond when few changes arrive. The process may still be busy: a room bids slowly, but on
 * so many lots that almost every event rewrites a block of its own.
 */
const idleRate = 2
/** The rate is raised as needed to finish within this time. */
const spreadMsMax = 8_000
/** Rows and events that are written without waiting. */
const headStart = 512
/** Rows, events and blocks written per iteration: about 1 ms of work, more while the checkpoint is behind. */
const sliceMin = 128
const sliceMax = 2_048
const pollMs = 4

export interface PacerOptions {
  readonly timing: Timing
  /** Number of rows and events in the checkpoint. */
  readonly total: number
  /** Progress towards the next checkpoint: 0 when this one starts, 1 when the next is due. */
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

  /** Continues at full speed, because something is waiting for the checkpoint. */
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

  /** Rows and events that should be written by now. The value keeps rising past the total. */
  #due(): number {
    if (this.#isHurried) return Number.POSITIVE_INFINITY
    const { nextDue, timing, total } = this.#options
    const passedMs = timing.clock.monotonicMs() - this.#beganMs
    const byTime = passedMs * Math.max(idleRate, total / spreadMsMax)
    return headStart + Math.max(byTime, (total * nextDue()) / completionTarget)
  }
}
