/**
 * The sink of a deployment without a queue, which delivers notifications in this process.
 *
 * Its queues are only in memory, so a message counts as published only once it is settled: delivered,
 * dead-lettered, or dropped because the buyer has no webhook.
 * Source: docs/internals/design.md, "Notifications"; docs/internals/spec.md NOTE2, NOTE3, NOTE12.
 */

import type { NotificationMessage } from '../../protocol/auctions/notifications.ts'
import type { MailMessage } from '../../protocol/office/mail.ts'
import { DeliveryQueues, type DeliveryQueuesParts } from './delivery-queues.ts'
import { outgoingMessage } from './message.ts'
import { closedError, disownedError, type NotificationSink } from './sink.ts'

export interface DirectSinkParts extends DeliveryQueuesParts {
  /** Whether other members deliver from the same outbox, so that `isOwned` must be asked before each attempt. */
  readonly hasPeers?: boolean
  readonly onTaken: (messages: number) => void
}

export class DirectSink implements NotificationSink {
  readonly waitsForReceivers = true
  readonly webhooksOnly = true
  readonly #parts: DirectSinkParts
  readonly #lines: DeliveryQueues
  #isClosed = false

  constructor(parts: DirectSinkParts) {
    this.#parts = parts
    this.#lines = new DeliveryQueues(parts)
  }

  async publish(
    messages: readonly (NotificationMessage | MailMessage)[],
    isOwned?: () => boolean,
  ): Promise<void> {
    if (this.#isClosed) throw closedError()
    const { delivery, hasPeers, onTaken } = this.#parts
    const lines = this.#lines
    const before = lines.size
    const leaving = messages
      .filter(({ endpoint, id }) => endpoint !== undefined && !delivery.isSettled(id))
      .map(
        (message) =>
          lines.find(message.id) ?? lines.add(outgoingMessage(message), 0, hasPeers ? isOwned : undefined),
      )
    onTaken(lines.size - before)
    lines.start()
    const left = await Promise.all(leaving)
    if (left.some((how) => how !== 'ended')) throw this.#isClosed ? closedError() : disownedError()
  }

  /**
   * Starts no more attempts, waits at most `graceMs` for those in flight, and then aborts them. Unsettled
   * messages are rejected, so the publisher keeps them.
   */
  async stop(graceMs: number): Promise<void> {
    this.#isClosed = true
    await this.#lines.stop(graceMs)
  }
}
