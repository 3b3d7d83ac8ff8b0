/**
 * Sends a replica's Raft messages, and briefly holds back those that carry only a new commit index.
 *
 * The reply to a command does not need such a notice, and each one costs a write and wakes a follower. The next append
 * carries the index too, so under steady bidding most notices are never sent. Raft tolerates a lost notice, because
 * heartbeats repeat the index.
 *
 * Source: docs/reference/spec.md NODE4.
 */
import type { CancelTimer, Clock } from '../../lib/runtime/clock.ts'
import type { Message } from '../raft/index.ts'

/** Longer than a nearby client needs to send its next command. Watchers served by a follower may see an event this much later. */
export const noticeDelayMs = 2

/** See `unansweredCommits` in the Raft configuration. */
const isNotice = ({ type, entries, context }: Message): boolean =>
  type === 'MsgApp' && entries.length === 0 && context.length > 0

export class CommitNotices {
  readonly #clock: Clock
  readonly #transmit: (message: Message) => void
  /** The latest notice for each follower. */
  readonly #held = new Map<number, Message>()
  #cancelTimer: CancelTimer | undefined

  constructor(clock: Clock, transmit: (message: Message) => void) {
    this.#clock = clock
    this.#transmit = transmit
  }

  /** Messages to one node keep their order. */
  send(message: Message): void {
    if (isNotice(message)) {
      this.#held.set(message.to, message)
      this.#cancelTimer ??= this.#clock.setTimer(noticeDelayMs, () => this.flush())
      return
    }
    const held = this.#held.get(message.to)
    this.#held.delete(message.to)
    if (this.#held.size === 0) this.#stopTimer()
    if (held !== undefined && message.type !== 'MsgApp') this.#transmit(held)
    this.#transmit(message)
  }

  /** Sends the held notices now. Call it before connections may close. */
  flush(): void {
    this.#stopTimer()
    for (const message of this.#held.values()) this.#transmit(message)
    this.#held.clear()
  }

  #stopTimer(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
  }
}
