/**
 * Tells whether a room is connecting at once, as it does after a restart. Reads that can wait then give way to its lots and bids.
 *
 * Only signed-in people count, each once, so one client's sockets cannot start a rush.
 * Source: docs/internals/load.md, "A room reconnects"; docs/reference/spec.md LOAD7.
 */
import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'
import { FairQueue } from '../../../lib/runtime/fair-queue.ts'
import { KeyedCounts } from '../../../lib/runtime/keyed-counts.ts'

/** A rush begins when more people than this wait for their socket's first turn, and ends when their accounts have had a turn too. */
export const rushPeople = 64
/** During a rush, one piece of postponed work goes on this often, so a rush that never ends stops nothing. */
export const trickleMs = 200

export class Rush {
  readonly #clock: Pick<Clock, 'setTimer'>
  readonly #waiting = new KeyedCounts()
  readonly #postponed = new FairQueue<string, () => void>()
  #cancelTrickle: CancelTimer | undefined

  constructor(clock: Pick<Clock, 'setTimer'>) {
    this.#clock = clock
  }

  get isOn(): boolean {
    return this.#cancelTrickle !== undefined
  }

  enter(subject: string): void {
    this.#waiting.add(subject, 1)
    if (!this.isOn && this.#waiting.keyCount > rushPeople) this.#trickle()
  }

  leave(subject: string): void {
    this.#waiting.add(subject, -1)
    if (this.#waiting.keyCount > 0) return

    this.#cancelTrickle?.()
    this.#cancelTrickle = undefined
    while (this.#postponed.size > 0) this.#releaseOne()
  }

  /** Resolves when the rush has ended, or in the client's turn before that. */
  async giveWay(client: string): Promise<void> {
    if (this.isOn) await new Promise<void>((resolve) => this.#postponed.add(client, resolve))
  }

  #trickle(): void {
    this.#releaseOne()
    this.#cancelTrickle = this.#clock.setTimer(trickleMs, () => this.#trickle())
  }

  #releaseOne(): void {
    const [client] = this.#postponed.keys()
    if (client !== undefined) this.#postponed.take(client)?.()
  }
}
