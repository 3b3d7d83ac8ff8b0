/**
 * Gives reads a share of each turn of the event loop.
 *
 * A page of history takes a millisecond or more. A few hundred in one turn would hold up Raft until followers elect another
 * leader. Invariant: reads run in the order in which they came, and at least one in each turn. Callers bound how many wait.
 * Source: docs/spec.md LOAD5.
 */
import type { Timing } from '../../wire/timing.ts'

/** After so long since the first read of a turn, the others wait for the next. */
const turnMs = 2

export class ReadTurns {
  readonly #timing: Pick<Timing, 'afterTurn' | 'clock'>
  readonly #waiting: (() => void)[] = []
  /** Monotonic ms; `undefined` until this turn has a read. */
  #untilMs: number | undefined

  constructor(timing: Pick<Timing, 'afterTurn' | 'clock'>) {
    this.#timing = timing
  }

  /** Runs `read` within this call if the turn has time left. Rejects with what it throws. */
  run<Answer>(read: () => Answer): Promise<Answer> {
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
