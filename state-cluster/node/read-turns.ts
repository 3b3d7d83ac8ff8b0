/**
 * Gives reads a share of each turn of the event loop.
 *
 * A page of history takes a millisecond or more. A few hundred in one turn would hold up Raft until followers elect another
 * leader. A read of archived auctions may take fifty, so those wait in a queue of their own and get half of the time.
 * Invariant: reads of one queue run in the order in which they came, and at least one runs in each turn. Callers bound how
 * many wait in the first. Source: docs/reference/spec.md LOAD5, LOAD8.
 */
import { DutyCycle } from '../../lib/runtime/duty-cycle.ts'
import type { Timing } from '../../lib/wire/timing.ts'
import { ClusterError } from '../cluster.ts'
import { archiveNeeded } from '../replica/applied-state.ts'

/** After so long since the first read of a turn, the others wait for the next. */
const turnMs = 2
/** Well below what a link has in progress, so that they never keep its commands out. Anybody can fill it. */
const archiveReadsMax = 256
/** One that would have to wait for half as long is refused at once: it would hold a slot of its server meanwhile. */
const archiveWaitMsMax = 2_000
/** The weight of the latest read in the average time of one. */
const latestWeight = 1 / 4

const tooBusy = (): ClusterError =>
  new ClusterError('overloaded', 'too many archived auctions are being read')

export class ReadTurns {
  readonly #timing: Pick<Timing, 'afterTurn' | 'clock'>
  readonly #waiting: (() => void)[] = []
  /** Monotonic ms; `undefined` until this turn has a read. */
  #untilMs: number | undefined
  #archiveReads = 0
  readonly #archive: DutyCycle
  #averageMs = 0

  constructor(timing: Pick<Timing, 'afterTurn' | 'clock'>) {
    this.#timing = timing
    this.#archive = new DutyCycle(timing.clock)
  }

  /**
   * Runs `read` within this call if the turn has time left. Where it throws `archiveNeeded`, it runs again later with the
   * archive open. Rejects with whatever else it throws, or with ClusterError `overloaded`.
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
    // Each is followed by a pause.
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
