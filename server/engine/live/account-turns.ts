/**
 * Lets a returning room resume its lots, and bid, before its accounts are read again.
 *
 * Those reads cost almost as much as the lots. A guest can bid without them: each lot comes with her standing, and her
 * page has their earlier responses, which it marks as out of date. Source: docs/reference/spec.md LOAD7.
 */
import type { Scheduler, WorkQueue } from '../../../lib/runtime/scheduler.ts'
import { clientOf } from '../limits/budget.ts'
import type { Rush } from '../limits/rush.ts'
import type { SocketSession } from '../ws/socket-session.ts'

/** A closed socket keeps its place until its turn. Beyond this many places, reads are not postponed. */
const placeCount = 20_000

export class AccountTurns {
  readonly #rush: Rush
  readonly #queue: WorkQueue
  readonly #turns = new Map<SocketSession, Promise<void>>()

  constructor(scheduler: Scheduler, rush: Rush) {
    this.#rush = rush
    this.#queue = scheduler.openQueue(() => rush.isOn)
  }

  /** The turn that the socket's reads share, so that their responses share a write. Absent if they need not wait. */
  find(session: SocketSession): Promise<void> | undefined {
    const known = this.#turns.get(session)
    if (known !== undefined || !this.#rush.isOn || this.#turns.size >= placeCount) return known

    const client = clientOf(session.holder)
    this.#rush.enter(client)
    const turn = this.#queue.waitForTurn(client).then(() => {
      this.#turns.delete(session)
      this.#rush.leave(client)
      // The scheduler forgets the time that an empty queue has used, so the next account would not be held back.
      if (this.#turns.size === 0) this.#queue.add(client, () => undefined)
    })
    this.#turns.set(session, turn)
    return turn
  }
}
