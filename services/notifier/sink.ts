/**
 * The interface to which a server's publisher hands notifications. The sink is either a queue for other
 * processes (queue-sink.ts) or delivery in this process (direct-sink.ts).
 *
 * `publish` resolves only when none of its messages can be lost any more. Until then the publisher keeps them
 * in the outbox, and resends them with the same ids after a crash.
 * Source: docs/internals/design.md, "Notifications"; docs/internals/spec.md NOTE3.
 */

import type { NotificationMessage } from '../../protocol/auctions/notifications.ts'
import type { MailMessage } from '../../protocol/office/mail.ts'
import { QueueError } from './queue.ts'

export interface NotificationSink {
  /** Whether `publish` waits for the webhooks to respond, and so may take as long as they do. */
  readonly waitsForReceivers: boolean
  /**
   * Whether messages for recipients without a webhook are useless, because no queue exists for others to
   * read.
   */
  readonly webhooksOnly: boolean
  /** Whether this process's notifier consumes the queue, so that no other program gets its messages. */
  readonly isReadByNotifier?: boolean
  /**
   * Publishes messages in order. Rejects with `QueueError` only if the sink is closed, or if `isOwned` returned
   * false when the messages were about to be sent to the queue, or delivered by a member.
   */
  publish(messages: readonly (NotificationMessage | MailMessage)[], isOwned?: () => boolean): Promise<void>
}

/** A promise with its resolve and reject functions. */
export interface Waiting {
  readonly done: Promise<void>
  readonly resolve: () => void
  readonly reject: (error: QueueError) => void
}

export function waiting(): Waiting {
  const { promise: done, resolve, reject } = Promise.withResolvers<void>()
  return { done, resolve, reject }
}

export function disownedError(): QueueError {
  return new QueueError('not_owned', 'another server may be publishing this notification', true)
}

export function closedError(): QueueError {
  return new QueueError('stopped', 'the notification sink is closed', false)
}
