/**
 * The interface of the notification queue, for publishers and notifiers. sqs.ts implements it.
 *
 * The queue is FIFO with one message group per buyer, so each buyer's messages stay in order. A message is
 * stored unless `send` reports it as failed, and sending the same deduplication id again has no effect.
 * Source: docs/reference/protocol.md, "Notifications".
 */

/** Messages in one request to the queue, as SQS allows. */
export const batchEntriesMax = 10
/** Bytes of one request to the queue, and of one message, as SQS allows. */
export const batchBytesMax = 262_144

export interface OutgoingMessage {
  /** 1 to 128 characters. Messages with the same id within five minutes are stored once. */
  readonly deduplicationId: string
  /** The buyer's id, followed by a slash and a webhook id for an additional webhook. 1 to 128 characters. */
  readonly groupId: string
  /** ASCII text, at most `batchBytesMax` bytes with its attributes. */
  readonly body: string
  /** The webhook's URL. Absent if the buyer has no webhook. */
  readonly endpoint?: string
  /** The ids from which the signing secrets are derived. Default: `groupId`. */
  readonly signers?: readonly string[]
  /**
   * Set when an operator retries a dead letter. Each retry has a new value, so it is not dropped as a
   * duplicate.
   */
  readonly retry?: string
}

/** A message that is hidden from other notifiers for a while. */
export interface HeldMessage {
  readonly message: OutgoingMessage
  /** How many times the message has been received, including this time. */
  readonly receives: number
  /** The receipt handle, for `remove` and `hide`. */
  readonly handle: string
}

/** A message in the dead-letter queue that is hidden from other readers for a while. */
export interface HeldLetter {
  readonly message: OutgoingMessage
  /** Absent if the queue itself moved the message there after too many receives. */
  readonly reason?: string
  readonly atMs: number
  /** The receipt handle, for `removeLetter` and `releaseLetter`. */
  readonly handle: string
}

/** One entry of a batch that the queue did not take. */
export interface SendFault {
  readonly index: number
  readonly code: string
  /** True if the message itself is invalid, so that a retry cannot succeed. */
  readonly permanent: boolean
}

/** An operational failure of the queue. `retryable` is false where the settings are wrong. */
export class QueueError extends Error {
  override readonly name = 'QueueError'
  readonly code: string
  readonly retryable: boolean
  constructor(code: string, message: string, retryable: boolean, options?: ErrorOptions) {
    super(message, options)
    this.code = code
    this.retryable = retryable
  }
}

export interface Queue {
  readonly url: string
  /** Absent where the queue has no redrive policy: dead letters are then logged only. */
  readonly deadLetterUrl: string | undefined
  /** `maxReceiveCount` of the redrive policy: after this many receives, SQS itself dead-letters a message. */
  readonly receiveLimit?: number
  /**
   * Sends 1 to 10 messages of at most 256 KiB in total. Resolves with the entries that were refused. Rejects
   * with `QueueError` if the whole request failed.
   */
  send(batch: readonly OutgoingMessage[]): Promise<readonly SendFault[]>
  /**
   * Waits up to `waitS` seconds for up to 10 messages, and hides them for `holdS` seconds. Meanwhile the
   * queue holds back later messages of the same groups. Rejects with `QueueError`, also when `stop` is
   * aborted.
   */
  receive(
    options: { readonly waitS: number; readonly holdS: number },
    stop: AbortSignal,
  ): Promise<readonly HeldMessage[]>
  /** Deletes up to 10 messages. Like `hide`, it rejects with `QueueError` if any of them fails. */
  remove(handles: readonly string[]): Promise<void>
  /** Hides up to 10 messages for `forS` seconds from now. 0 makes them visible. */
  hide(handles: readonly string[], forS: number): Promise<void>
  /** Puts a message that cannot be delivered on the dead-letter queue, with the reason as an attribute. */
  deadLetter(message: OutgoingMessage, reason: string): Promise<void>
  /**
   * Receives up to 10 dead letters and hides them for `holdS` seconds. Meanwhile the queue holds back later
   * ones of the same buyers.
   */
  holdLetters(holdS: number): Promise<readonly HeldLetter[]>
  /** Approximately how many dead letters there are, held ones included. Rejects with `QueueError`. */
  countLetters(): Promise<number>
  removeLetter(letter: HeldLetter): Promise<void>
  /** Makes a held dead letter visible again immediately. */
  releaseLetter(letter: HeldLetter): Promise<void>
  /** Approximately how many messages are waiting or being delivered. Rejects with `QueueError`. */
  count(): Promise<number>
  close(): void
}

/**
 * Returns the queue's name, the last part of its URL. Throws `QueueError` (`queue_url_invalid`) unless it
 * names a FIFO queue.
 */
export function queueNameOf(queueUrl: string): string {
  const name = URL.canParse(queueUrl) ? new URL(queueUrl).pathname.split('/').at(-1) : undefined
  if (name === undefined || !/^[A-Za-z0-9_-]{1,75}\.fifo$/.test(name))
    throw new QueueError(
      'queue_url_invalid',
      `SQS_QUEUE_URL must be the URL of a FIFO queue (its name ends in .fifo), not ${JSON.stringify(queueUrl)}`,
      false,
    )
  return name
}
