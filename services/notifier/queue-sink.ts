/**
 * The sink that puts notifications into a durable queue.
 *
 * A message counts as published once the queue has accepted it. A batch never has two messages for the same
 * buyer, because SQS might accept the second and refuse the first. The publisher's window limits how many
 * messages wait here.
 * Source: docs/internals/design.md, "Notifications"; docs/internals/spec.md NOTE2, NOTE4.
 */

import { Backoff } from '../../lib/runtime/backoff.ts'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { NotificationMessage } from '../../protocol/auctions/notifications.ts'
import type { MailMessage } from '../../protocol/office/mail.ts'
import { BatchDelay } from './batch-delay.ts'
import { bytesOf, outgoingMessage } from './message.ts'
import { batchBytesMax, batchEntriesMax, type OutgoingMessage, type Queue, type SendFault } from './queue.ts'
import { closedError, disownedError, type NotificationSink, type Waiting, waiting } from './sink.ts'

/** Concurrent requests that send messages to the queue. Further messages are batched. */
const requestsMax = 8
const retryLimits = { baseMs: 200, maxMs: 10_000 }

export interface QueueSinkParts {
  readonly queue: Pick<Queue, 'send'>
  readonly clock: Clock
  readonly logger: Logger
  /** Returns a number in [0, 1), for jitter. */
  readonly random: () => number
  readonly onSent: (messages: number) => void
  readonly onRefused: (messages: number) => void
  readonly isReadByNotifier?: boolean
}

/** A message that is not in the queue yet. */
interface Unsent extends Waiting {
  readonly message: OutgoingMessage
  readonly isOwned: () => boolean
}

export class QueueSink implements NotificationSink {
  readonly waitsForReceivers = false
  readonly webhooksOnly = false
  readonly isReadByNotifier: boolean
  readonly #parts: QueueSinkParts
  /** In the order of `publish`. */
  #unsent: Unsent[] = []
  /** Buyers that have a message in a request in flight. */
  readonly #busy = new Set<string>()
  readonly #closing = new AbortController()
  readonly #batchDelay: BatchDelay
  #requests = 0

  constructor(parts: QueueSinkParts) {
    this.#parts = parts
    this.isReadByNotifier = parts.isReadByNotifier ?? false
    this.#batchDelay = new BatchDelay(parts.clock, () => this.#sendWhatFits())
  }

  async publish(
    messages: readonly (NotificationMessage | MailMessage)[],
    isOwned = () => true,
  ): Promise<void> {
    if (this.#isClosed) throw closedError()
    const taken = messages.map((message) => {
      const entry = { message: outgoingMessage(message), isOwned, ...waiting() }
      this.#unsent.push(entry)
      return entry.done
    })
    // Send in a microtask, so that messages published together share a batch.
    queueMicrotask(() => this.#sendWhatFits())
    await Promise.all(taken)
  }

  /** Rejects the messages that the queue has not accepted, so the publisher keeps them. */
  close(): void {
    this.#closing.abort()
    this.#batchDelay.stop()
    for (const entry of this.#unsent.splice(0)) entry.reject(closedError())
  }

  #sendWhatFits(): void {
    while (!this.#isClosed && this.#requests < requestsMax && this.#hasSendable) {
      if (!this.#batchDelay.mayBegin(this.#unsent.length >= batchEntriesMax)) return
      const batch = this.#takeBatch()
      if (batch.length === 0) return
      this.#requests += 1
      void this.#sendBatch(batch)
    }
  }

  get #hasSendable(): boolean {
    return this.#unsent.some(({ message }) => !this.#busy.has(message.groupId))
  }

  /**
   * Takes the oldest sendable messages: at most 10 and 256 KiB, and one per buyer that has none in flight.
   */
  #takeBatch(): readonly Unsent[] {
    const batch: Unsent[] = []
    const kept: Unsent[] = []
    const passedBy = new Set<string>()
    let bytes = 0
    for (const entry of this.#unsent) {
      const { groupId } = entry.message
      const size = bytesOf(entry.message)
      const fits = batch.length < batchEntriesMax && (batch.length === 0 || bytes + size <= batchBytesMax)
      if (fits && !this.#busy.has(groupId) && !passedBy.has(groupId)) {
        this.#busy.add(groupId)
        batch.push(entry)
        bytes += size
      } else {
        passedBy.add(groupId)
        kept.push(entry)
      }
    }
    this.#unsent = kept
    return batch
  }

  /** Sends a batch and retries until the queue has accepted all of it. */
  async #sendBatch(batch: readonly Unsent[]): Promise<void> {
    const backoff = new Backoff(retryLimits, this.#parts.random)
    let left = batch
    for (let isFirst = true; left.length > 0 && !this.#isClosed; isFirst = false) {
      if (!isFirst) await sleep(this.#parts.clock, backoff.nextMs(), this.#closing.signal)
      left = this.#keepOwned(left)
      if (left.length > 0 && !this.#isClosed) left = await this.#sendOnce(left, isFirst)
    }
    for (const entry of left) entry.reject(closedError())
    this.#requests -= 1
    this.#sendWhatFits()
  }

  /** Rejects the messages that moved to another server while they waited. They could overtake its later ones. */
  #keepOwned(batch: readonly Unsent[]): readonly Unsent[] {
    return batch.filter((entry) => {
      if (entry.isOwned()) return true
      this.#busy.delete(entry.message.groupId)
      entry.reject(disownedError())
      return false
    })
  }

  /** Resolves with the entries to be sent again. */
  async #sendOnce(batch: readonly Unsent[], isFirst: boolean): Promise<readonly Unsent[]> {
    const { queue, logger, onSent } = this.#parts
    let faults: ReadonlyMap<number, SendFault>
    try {
      const refused = await queue.send(batch.map(({ message }) => message))
      faults = new Map(refused.map((fault) => [fault.index, fault]))
    } catch (error) {
      // Wrong settings are retried too: an operator may correct them, and the outbox is durable meanwhile.
      if (isFirst) logger.warn('notification_queue_failed', { error })
      return batch
    }
    onSent(batch.length - faults.size)
    return batch.filter((entry, index) => {
      const fault = faults.get(index)
      if (fault !== undefined && !fault.permanent) return true
      if (fault !== undefined) this.#refused(entry, fault)
      this.#busy.delete(entry.message.groupId)
      entry.resolve()
      return false
    })
  }

  /** Drops a message that the queue refuses permanently. Retrying it would block the whole outbox. */
  #refused({ message }: Unsent, { code }: SendFault): void {
    this.#parts.onRefused(1)
    this.#parts.logger.error('notification_refused', { id: message.deduplicationId, code })
  }

  get #isClosed(): boolean {
    return this.#closing.signal.aborted
  }
}
