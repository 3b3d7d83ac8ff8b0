/**
 * The format of a notification in the queue.
 *
 * The body is the CloudEvent as JSON, without the sellers' item descriptions. The message group is the buyer,
 * and an attribute holds the webhook's URL. The body is exactly the text that is signed and posted. It fits
 * in one SQS message, and non-ASCII characters are escaped because SQS refuses some of them.
 * Source: docs/reference/protocol.md, "Notifications"; CloudEvents JSON format; SQS "SendMessage" (allowed
 * characters, 256 KiB).
 */
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import type { NotificationEvent, NotificationMessage } from '../../protocol/auctions/notifications.ts'
import type { MailMessage } from '../../protocol/office/mail.ts'
import type { OutgoingMessage } from './queue.ts'

/**
 * Bytes to which a notification's list of auctions is truncated. Registering is cheap and the URL may be a third
 * party's, so a large body could be used to flood it.
 */
export const bodyBytesMax = 8_192

/** Turns a notification into what the queue stores. */
export function outgoingMessage(message: NotificationMessage | MailMessage): OutgoingMessage {
  return {
    deduplicationId: message.id,
    groupId: message.line ?? message.recipient,
    body: 'time' in message.event ? bodyOf(message.event) : asciiJson(message.event),
    ...(message.endpoint === undefined ? {} : { endpoint: message.endpoint }),
    ...(message.signers === undefined ? {} : { signers: message.signers }),
  }
}

/** The size of a message in a batch, in bytes. */
export function bytesOf(message: OutgoingMessage): number {
  return message.body.length + (message.endpoint === undefined ? 0 : message.endpoint.length + 32)
}

/** Encodes the event, dropping auctions from the end of a list that is too long for one message. */
function bodyOf(event: NotificationEvent): string {
  const { auction, auctions: all, ...rest } = event.data
  const data = { ...rest, ...(auction === undefined ? {} : { auction: withoutItem(auction) }) }
  if (all === undefined) return asciiJson({ ...event, data })
  let auctions = all.map(withoutItem)
  for (;;) {
    const body = asciiJson({ ...event, data: { ...data, auctions } })
    if (body.length <= bodyBytesMax || auctions.length === 0) return body
    auctions = auctions.slice(0, auctions.length - Math.ceil(auctions.length / 4))
  }
}

function withoutItem(view: AuctionView): AuctionView {
  return { ...view, item: null }
}

function asciiJson(value: unknown): string {
  return JSON.stringify(value).replace(
    /[^\x20-\x7e]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
