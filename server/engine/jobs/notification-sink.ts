/** The interface between a publisher and whatever delivers its messages. Source: docs/internals/spec.md PUBLISH. */
import type { NotificationMessage } from '../../../protocol/auctions/notifications.ts'
import type { MailMessage } from '../../../protocol/office/mail.ts'

export type SinkMessage = NotificationMessage | MailMessage

/** Receives notifications: the queue, or the notifier in the same process. */
export interface NotificationSink {
  /**
   * Whether `publish` waits for the webhooks. If so, slow recipients are taken out of the window. Default:
   * false.
   */
  readonly waitsForReceivers?: boolean
  /** Whether messages for recipients without a webhook are useless. Default: false, as for a queue. */
  readonly webhooksOnly?: boolean
  /** Whether this process's notifier consumes the queue, so that no other program gets its messages. Default: false. */
  readonly isReadByNotifier?: boolean
  /**
   * Resolves when none of the messages can be lost any more. If it rejects, they are published again. Many
   * calls may be in flight, but never two for one recipient. A sink that retries by itself asks `isOwned`
   * before each attempt, and rejects if another server may be publishing the messages by now.
   */
  publish(messages: readonly SinkMessage[], isOwned: () => boolean): Promise<void>
}
