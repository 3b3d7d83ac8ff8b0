/**
 * The queue of notifications as a port, for publishers and notifiers.
 * It is FIFO with one group for each buyer, so that a buyer's messages stay in order and one is handed out at a time.
 * Invariant: a message is in the queue when `send` has not named it; a repeat of its de-duplication id adds nothing.
 * Left to others: SQS (sqs.ts), when to send again (queue-sink.ts), what a message means (message.ts).
 * Source: docs/reference/protocol.md, "Notifications".
 */

/** Limits of SQS: entries and bytes of one request, and bytes of one message. */
export const batchEntriesMax = 10
export const batchBytesMax = 262_144

export interface OutgoingMessage {
  /** 1 to 128 characters; the same one within five minutes is stored once. */
  readonly deduplicationId: string
  /** The buyer's id, and for a further webhook of it `/` and the id of that; 1 to 128 characters. */
  readonly groupId: string
  /** ASCII text, at most `batchBytesMax` bytes with its attributes. */
  readonly body: string
  /** Where the notifier posts it; absent: the buyer has no webhook. */
  readonly endpoint?: string
  /** Those whose secrets sign it; absent: `groupId`. */
  readonly signers?: readonly string[]
  /** An operator has it delivered once more, though it ended as a dead letter. Each time has another value. */
  readonly retry?: string
}

/** A message that is hidden from other notifiers for a while. */
export interface HeldMessage {
  readonly message: OutgoingMessage
  /** How often it was handed out, this time included: 1, 2, 3 … */
  readonly receives: number
  /** For `remove` and `hide`. */
  readonly handle: string
}

/** A message on the dead-letter queue, which shows it to nobody else for a while. */
export interface HeldLetter {
  readonly message: OutgoingMessage
  /** Absent where the queue itself moved it there, after too many receives. */
  readonly reason?: string
  readonly atMs: number
  /** For `removeLetter` and `releaseLetter`. */
  readonly handle: string
}

/** One entry of a batch that the queue did not take. */
export interface SendFault {
  readonly index: number
  readonly code: string
  /** The message itself is at fault: sending it again cannot help. */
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
   * Sends 1 to 10 messages of at most 256 KiB together. Resolves with the entries that were not taken (an empty
   * list: all were); rejects with `QueueError` when the whole request failed.
   */
  send(batch: readonly OutgoingMessage[]): Promise<readonly SendFault[]>
  /**
   * Resolves with up to 10 messages, hidden for `holdS`; none after `waitS`. Meanwhile the queue gives out no later one of the same
   * groups. Rejects with `QueueError`, also when `stop` is aborted.
   */
  receive(
    options: { readonly waitS: number; readonly holdS: number },
    stop: AbortSignal,
  ): Promise<readonly HeldMessage[]>
  /** Removes up to 10. Rejects with `QueueError` if any of them failed, as `hide` does. */
  remove(handles: readonly string[]): Promise<void>
  /** Hides up to 10 for so long from now on; 0: they are shown. */
  hide(handles: readonly string[], forS: number): Promise<void>
  /** Puts a message that cannot be delivered on the dead-letter queue, with the reason as an attribute. */
  deadLetter(message: OutgoingMessage, reason: string): Promise<void>
  /** Up to 10 dead letters, held for `holdS`. Meanwhile the queue gives out no later one of the same buyers. */
  holdLetters(holdS: number): Promise<readonly HeldLetter[]>
  removeLetter(letter: HeldLetter): Promise<void>
  /** Gives it back before its time. */
  releaseLetter(letter: HeldLetter): Promise<void>
  close(): void
}

/** The name of a queue: the last part of its address. Throws `QueueError` (`queue_url_invalid`) on others. */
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
