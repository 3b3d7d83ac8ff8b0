/**
 * In-memory queues ("lines"), one per buyer or webhook, and the scheduling of their delivery attempts.
 *
 *   add ──► a line ──► deliver, with limited concurrency ──► settled
 *             ▲                          │ not delivered
 *             └──── after a delay ◄──────┘
 *
 * The messages of a line are delivered in order, one at a time. A message that waits for a retry holds no
 * concurrency slot, and a slow attempt gives up its slot.
 * Source: docs/internals/spec.md NOTE2, NOTE8, NOTE12.
 */
import { setMaxListeners } from 'node:events'
import type { CancelTimer, Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Delivery } from './delivery.ts'
import type { OutgoingMessage } from './queue.ts'

/** The retry delay after a local failure, such as a dead letter that could not be written. */
const faultRetryMs = 15_000

export interface DeliveryQueuesParts {
  readonly delivery: Delivery
  readonly clock: Clock
  readonly logger: Logger
  /** The maximum number of concurrent attempts, not counting slow ones. */
  readonly deliveriesMax: number
  /** The number of messages at which `untilRoom` blocks. Default: no limit. */
  readonly messagesMax?: number
  /**
   * If set, a line is released when its dead letter cannot be written. The external queue counts the receives
   * and eventually dead-letters the message itself. By default the message is retried here.
   */
  readonly leavesOnFault?: true
}

/**
 * How a message leaves its queue: settled (`ended`), or released for someone else to retry after `retryInMs`.
 */
export type Left = 'ended' | { readonly retryInMs: number }

interface Entry {
  readonly message: OutgoingMessage
  /** The number of attempts so far, including the one in flight. */
  attempts: number
  readonly left: Promise<Left>
  readonly leave: (left: Left) => void
  /** Aborts when the entry's line must be released. Only the first entry of a line is recalled. */
  readonly recall: AbortController
  /** If this returns false before an attempt, the line is released instead. */
  readonly isOwned: () => boolean
}

interface Wait {
  readonly cancel: CancelTimer
  /** When the retry is due, on the monotonic clock. */
  readonly dueMs: number
}

export class DeliveryQueues {
  readonly #parts: DeliveryQueuesParts
  /**
   * One queue ("line") per recipient or additional webhook. Only a queue's first message is in flight or
   * waiting for an attempt.
   */
  readonly #lines = new Map<string, Entry[]>()
  /** The messages of all queues, by id. */
  readonly #entries = new Map<string, Entry>()
  /** The names of the queues whose first message is ready for an attempt, in FIFO order. */
  readonly #ready: string[] = []
  /** The retry timer of each queue whose first message is backing off. */
  readonly #waits = new Map<string, Wait>()
  readonly #stopping = new AbortController()
  /** `#underWay` counts attempts that hold a slot, and `#slow` those that gave theirs up. */
  #underWay = 0
  #slow = 0
  #isClosed = false
  #onIdle: () => void = () => undefined
  #onRoom: (() => void)[] = []

  constructor(parts: DeliveryQueuesParts) {
    this.#parts = parts
    setMaxListeners(0, this.#stopping.signal)
  }

  /** The number of messages in all queues. */
  get size(): number {
    return this.#entries.size
  }

  /**
   * Resolves when there is capacity for more messages, or after `stop`. If too many messages are held, lines
   * that wait for a retry are released.
   */
  untilRoom(): Promise<void> {
    return new Promise((resolve) => {
      this.#onRoom.push(resolve)
      this.start()
    })
  }

  get #isFull(): boolean {
    return this.#entries.size >= (this.#parts.messagesMax ?? Number.POSITIVE_INFINITY)
  }

  get #hasRoom(): boolean {
    return this.#isClosed || (this.#ready.length < this.#parts.deliveriesMax && !this.#isFull)
  }

  /** Returns the promise of a message's outcome, or undefined if the message is not queued. */
  find(id: string): Promise<Left> | undefined {
    return this.#entries.get(id)?.left
  }

  /**
   * Adds a new message. `attempts` is the number of earlier attempts. Call `start` afterwards to begin
   * delivery.
   */
  add(message: OutgoingMessage, attempts = 0, isOwned = () => true): Promise<Left> {
    const { promise: left, resolve: leave } = Promise.withResolvers<Left>()
    const entry: Entry = { message, attempts, left, leave, isOwned, recall: new AbortController() }
    const { deduplicationId, groupId } = message
    this.#entries.set(deduplicationId, entry)
    const line = this.#lines.get(groupId)
    if (line !== undefined) line.push(entry)
    else {
      this.#lines.set(groupId, [entry])
      this.#ready.push(groupId)
    }
    return left
  }

  /** Starts as many attempts as the concurrency limit allows. */
  start(): void {
    while (!this.#isClosed && this.#underWay < this.#parts.deliveriesMax) {
      const name = this.#ready.shift()
      if (name === undefined) break
      if (this.#lines.get(name)?.[0]?.isOwned() === false) {
        this.#leave(name, 0)
        continue
      }
      this.#underWay += 1
      void this.#attemptFirst(name)
    }
    if (this.#onRoom.length === 0) return
    while (this.#isFull && this.#leaveLast()) {}
    if (!this.#hasRoom) return
    for (const resolve of this.#onRoom.splice(0)) resolve()
  }

  /** Releases the queue whose retry is furthest away. Returns false if no queue is waiting for a retry. */
  #leaveLast(): boolean {
    let last: [name: string, dueMs: number] | undefined
    for (const [name, { dueMs }] of this.#waits)
      if (last === undefined || dueMs >= last[1]) last = [name, dueMs]
    if (last === undefined) return false
    this.recall(last[0])
    return true
  }

  /** Releases a line. An attempt that is being transmitted finishes first, so that it is not made twice. */
  recall(name: string): void {
    const wait = this.#waits.get(name)
    const readyAt = wait === undefined ? this.#ready.indexOf(name) : -1

    if (wait !== undefined) {
      wait.cancel()
      this.#waits.delete(name)
      this.#leave(name, Math.max(0, wait.dueMs - this.#parts.clock.monotonicMs()))
    } else if (readyAt >= 0) {
      this.#ready.splice(readyAt, 1)
      this.#leave(name, 0)
    } else this.#lines.get(name)?.[0]?.recall.abort()
  }

  /** Releases all messages of one queue together, so that they keep their order. */
  #leave(name: string, retryInMs: number): void {
    for (const { leave, message } of this.#lines.get(name) ?? []) {
      this.#entries.delete(message.deduplicationId)
      leave({ retryInMs })
    }
    this.#lines.delete(name)
  }

  /**
   * Starts no more attempts, waits at most `graceMs` for those in flight, and then aborts them. Unsettled
   * messages are released.
   */
  async stop(graceMs: number): Promise<void> {
    this.#isClosed = true
    for (const { cancel } of this.#waits.values()) cancel()
    this.#waits.clear()
    this.start()
    const cancel = this.#parts.clock.setTimer(graceMs, () => this.#stopping.abort())
    if (this.#underWay + this.#slow > 0)
      await new Promise<void>((resolve) => {
        this.#onIdle = resolve
      })
    cancel()
    for (const { leave } of this.#entries.values()) leave({ retryInMs: 0 })
    this.#entries.clear()
    this.#lines.clear()
  }

  async #attemptFirst(name: string): Promise<void> {
    const line = this.#lines.get(name) as Entry[]
    const entry = line[0] as Entry
    entry.attempts += 1
    let isSlow = false
    const next = await this.#attempt(entry, () => {
      isSlow = true
      this.#slow += 1
      this.#underWay -= 1
      this.start()
    })
    if (isSlow) this.#slow -= 1
    else this.#underWay -= 1
    if (next === 'ended') this.#end(name, line)
    else if (next === 'fault' && this.#parts.leavesOnFault === true) this.#leave(name, faultRetryMs)
    else if (!this.#isClosed) this.#retryLater(name, next === 'fault' ? faultRetryMs : next.retryInMs)
    if (entry.recall.signal.aborted && !this.#isClosed) this.recall(name)
    this.start()
    if (this.#underWay + this.#slow === 0) this.#onIdle()
  }

  /** Resolves with `fault` if the attempt failed because of an error in this process. */
  async #attempt({ message, attempts, isOwned, recall }: Entry, onSlow: () => void): Promise<Left | 'fault'> {
    const { delivery, logger } = this.#parts
    try {
      const received = { ...message, receives: attempts }
      const verdict = await delivery.deliver(received, this.#stopping.signal, onSlow, {
        isOwned,
        recall: recall.signal,
      })
      return verdict.settled ? 'ended' : { retryInMs: verdict.retryInMs }
    } catch (error) {
      logger.error('notification_handling_failed', { error })
      return 'fault'
    }
  }

  #end(name: string, line: Entry[]): void {
    const { leave, message } = line.shift() as Entry
    this.#entries.delete(message.deduplicationId)
    if (line.length > 0) this.#ready.push(name)
    else this.#lines.delete(name)
    leave('ended')
  }

  #retryLater(name: string, ms: number): void {
    const { clock } = this.#parts
    const cancel = clock.setTimer(ms, () => {
      this.#waits.delete(name)
      this.#ready.push(name)
      this.start()
    })
    this.#waits.set(name, { cancel, dueMs: clock.monotonicMs() + ms })
  }
}
