/**
 * Limits the time that reads may take in each event-loop iteration.
 *
 * A page of history takes a millisecond or more, so a few hundred in one iteration would delay Raft until the
 * followers elect another leader. A read of archived auctions can take 50 ms, so those have their own queue
 * and get at most half of the time. Each queue is first in, first out, and at least one waiting read runs per
 * iteration. Callers must limit the length of the main queue.
 *
 * Source: docs/reference/spec.md LOAD5, LOAD8.
 */
import { DutyCycle } from '../../lib/runtime/duty-cycle.ts'
import type { Timing } from '../../lib/wire/timing.ts'
import { ClusterError } from '../cluster.ts'
import { archiveNeeded } from '../replica/applied-state.ts'

/** The time budget for reads in one iteration. */
const turnMs = 2
/**
 * The longest archive queue. Anyone can fill it, so it is well below a link's in-flight limit and never
 * blocks commands.
 */
const archiveReadsMax = 256
/**
 * The longest wait of an archive read. One expected to wait over half of this is refused immediately, because
 * it would hold a slot on its server meanwhile.
 */
const archiveWaitMsMax = 2_000
/** The weight of the latest read in the moving average of read times. */
const latestWeight = 1 / 4

const tooBusy = (): ClusterError =>
  new ClusterError('overloaded', 'too many archived auctions are being read')

export class ReadTurns {
  readonly #timing: Pick<Timing, 'afterTurn' | 'clock'>
  readonly #waiting: (() => void)[] = []
  /** The monotonic time at which this iteration's budget ends. `undefined` until its first read. */
  #untilMs: number | undefined
  #archiveReads = 0
  readonly #archive: DutyCycle
  #averageMs = 0

  constructor(timing: Pick<Timing, 'afterTurn' | 'clock'>) {
    this.#timing = timing
    this.#archive = new DutyCycle(timing.clock)
  }

  /**
   * Runs `read` synchronously if this iteration has time left. If it throws `archiveNeeded`, it is run again
   * later with the archive open. Rejects with any other error it throws, or with ClusterError `overloaded`.
   */
  run<Answer>(read: (isArchiveOpen: boolean) => Answer): Promise<Answer> {
    return this.#inTurn(() => {
      try {
        return read(false)
      } catch (error) {
        if (error !== archiveNeeded) throw error
        return this.#ofArchive(() => read(true))
      }
    })
  }

  #ofArchive<Answer>(read: () => Answer): Promise<Answer> {
    const { clock } = this.#timing
    // Each read is followed by a pause of the same length.
    const waitMs = this.#archiveReads * 2 * this.#averageMs
    if (this.#archiveReads >= archiveReadsMax || waitMs > archiveWaitMsMax / 2) throw tooBusy()
    this.#archiveReads += 1
    const untilMs = clock.monotonicMs() + archiveWaitMsMax
    const timed = (): Answer => {
      this.#archiveReads -= 1
      const beganMs = clock.monotonicMs()
      if (beganMs > untilMs) throw tooBusy()
      try {
        return read()
      } finally {
        const ms = clock.monotonicMs() - beganMs
        this.#archive.pause(ms)
        this.#averageMs += latestWeight * (ms - this.#averageMs)
      }
    }
    return this.#archive.run(() => this.#inTurn(timed))
  }

  #inTurn<Answer>(read: () => Answer | Promise<Answer>): Promise<Answer> {
    return new Promise((resolve, reject) => {
      this.#waiting.push(() => {
        try {
          resolve(read())
        } catch (error) {
          reject(error)
        }
      })
      this.#runWaiting()
    })
  }

  #runWaiting(): void {
    while (this.#waiting.length > 0 && this.#hasTime()) this.#waiting.shift()?.()
  }

  #hasTime(): boolean {
    const nowMs = this.#timing.clock.monotonicMs()
    if (this.#untilMs !== undefined) return nowMs < this.#untilMs
    this.#untilMs = nowMs + turnMs
    this.#timing.afterTurn(() => {
      this.#untilMs = undefined
      this.#runWaiting()
    })
    return true
  }
}
