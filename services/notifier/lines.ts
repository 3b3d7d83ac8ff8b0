/**
 * Lines of messages, one for each buyer or webhook, and their attempts.
 *
 *   add ──► a line ──► deliver, a bounded number at once ──► ended
 *             ▲                          │ not delivered
 *             └──── after a wait ◄───────┘
 *
 * Invariant: the messages of a line are delivered in order, one at a time. One that waits for its next attempt occupies no place,
 * and an attempt that is slow gives its place to another. Left to others: one attempt and what follows from it (delivery.ts),
 * where messages come from and go back to (direct-sink.ts, consumer.ts). Source: docs/reference/spec.md NOTE2, NOTE8, NOTE12.
 */
import { setMaxListeners } from 'node:events'
import type { CancelTimer, Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Delivery } from './delivery.ts'
import type { OutgoingMessage } from './queue.ts'

/** The wait after an attempt that failed in this process: a dead letter that could not be written. */
const faultRetryMs = 15_000

export interface LinesParts {
  readonly delivery: Delivery
  readonly clock: Clock
  readonly logger: Logger
  /** Attempts at the same time that are not slow. */
  readonly deliveriesMax: number
  /** For `untilRoom`. Default: as many as are added. */
  readonly messagesMax?: number
  /**
   * A line leaves when its dead letter cannot be written: the queue counts how often it was handed out, and writes it in the end.
   * Default: it is tried again here.
   */
  readonly leavesOnFault?: true
}

/** How a message leaves: it has ended, or it is to be attempted again by somebody else, after this time. */
export type Left = 'ended' | { readonly retryInMs: number }

interface Entry {
  readonly message: OutgoingMessage
  /** Attempts so far, the one under way included. */
  attempts: number
  readonly left: Promise<Left>
  readonly leave: (left: Left) => void
}

interface Wait {
  readonly cancel: CancelTimer
  /** By the monotonic clock. */
  readonly dueMs: number
}

export class Lines {
  readonly #parts: LinesParts
  /** The first message of each is attempted, or waits for that. */
  readonly #lines = new Map<string, Entry[]>()
  /** All messages of the lines, by id. */
  readonly #entries = new Map<string, Entry>()
  /** Lines whose first message may be attempted now, in this order. */
  readonly #ready: string[] = []
  /** Lines whose first message waits for its next attempt. */
  readonly #waits = new Map<string, Wait>()
  readonly #stopping = new AbortController()
  /** Attempts that occupy a place, and those that gave it up. */
  #underWay = 0
  #slow = 0
  #isClosed = false
  #onIdle: () => void = () => undefined
  #onRoom: (() => void)[] = []

  constructor(parts: LinesParts) {
    this.#parts = parts
    setMaxListeners(0, this.#stopping.signal)
  }

  /** Messages that have not left. */
  get size(): number {
    return this.#entries.size
  }

  /**
   * Resolves when a further line would be attempted soon, or nothing is any more. With too many messages, lines that wait for their
   * next attempt leave.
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

  /** When a message leaves that is there. */
  find(id: string): Promise<Left> | undefined {
    return this.#entries.get(id)?.left
  }

  /** Adds a message that is not there. `attempts`: those made before. It is attempted from `start` on. */
  add(message: OutgoingMessage, attempts = 0): Promise<Left> {
    let leave: Entry['leave'] = () => undefined
    const left = new Promise<Left>((resolve) => {
      leave = resolve
    })
    const entry: Entry = { message, attempts, left, leave }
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

  /** Attempts what there is room for. */
  start(): void {
    while (!this.#isClosed && this.#underWay < this.#parts.deliveriesMax) {
      const name = this.#ready.shift()
      if (name === undefined) break
      this.#underWay += 1
      void this.#attemptFirst(name)
    }
    if (this.#onRoom.length === 0) return
    while (this.#isFull && this.#leaveLast()) {}
    if (!this.#hasRoom) return
    for (const resolve of this.#onRoom.splice(0)) resolve()
  }

  /** The line that waits longest for its next attempt leaves, as a whole. False: none waits. */
  #leaveLast(): boolean {
    let last: [name: string, dueMs: number] | undefined
    for (const [name, { dueMs }] of this.#waits)
      if (last === undefined || dueMs >= last[1]) last = [name, dueMs]
    if (last === undefined) return false
    const [name, dueMs] = last
    this.#waits.get(name)?.cancel()
    this.#waits.delete(name)
    this.#leave(name, Math.max(0, dueMs - this.#parts.clock.monotonicMs()))
    return true
  }

  /** A line leaves as a whole, so that it keeps its order. */
  #leave(name: string, retryInMs: number): void {
    for (const { leave, message } of this.#lines.get(name) ?? []) {
      this.#entries.delete(message.deduplicationId)
      leave({ retryInMs })
    }
    this.#lines.delete(name)
  }

  /**
   * Starts no further attempt, and waits at most `graceMs` for those under way; then they are broken off. Messages that have not
   * ended leave.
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
    this.start()
    if (this.#underWay + this.#slow === 0) this.#onIdle()
  }

  /** `fault`: this process could not do its part. */
  async #attempt({ message, attempts }: Entry, onSlow: () => void): Promise<Left | 'fault'> {
    const { delivery, logger } = this.#parts
    try {
      const received = { ...message, receives: attempts }
      const verdict = await delivery.deliver(received, this.#stopping.signal, onSlow)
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
