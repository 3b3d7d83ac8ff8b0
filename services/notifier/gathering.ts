/**
 * Lets a request that is not full wait a little for more to gather.
 *
 * A request costs the same for one message as for ten, in processor time and on the bill. So a full one begins at once, and another
 * one at the earliest `gatherMs` after the last: at low rates nothing waits, and at high ones requests become fewer.
 *
 * Invariant: after a `false`, `again` is called when it is time, once for all of them.
 */
import type { CancelTimer, Clock } from '../../lib/runtime/clock.ts'

const gatherMs = 20

export class Gathering {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'setTimer'>
  readonly #again: () => void
  #lastMs = Number.NEGATIVE_INFINITY
  #cancel: CancelTimer | undefined

  constructor(clock: Pick<Clock, 'monotonicMs' | 'setTimer'>, again: () => void) {
    this.#clock = clock
    this.#again = again
  }

  /** True: the request is to begin now. */
  mayBegin(isFull: boolean): boolean {
    const nowMs = this.#clock.monotonicMs()
    const waitMs = this.#lastMs + gatherMs - nowMs
    if (!isFull && waitMs > 0) {
      this.#cancel ??= this.#clock.setTimer(waitMs, () => {
        this.#cancel = undefined
        this.#again()
      })
      return false
    }
    this.#lastMs = nowMs
    return true
  }

  stop(): void {
    this.#cancel?.()
  }
}
