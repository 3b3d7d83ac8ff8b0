/**
 * The kinds of notifications to buyers, and the CloudEvents that carry them.
 *
 * A message's id depends only on the timeline, group, outbox position and recipient, so duplicates can be
 * dropped by id.
 * Source: docs/reference/protocol.md, "Notifications"; CloudEvents 1.0.2 §3.1; SQS: a deduplication id has up
 * to 128 characters.
 */

import { z } from 'zod'
import type { GroupId, SubjectId } from '../ids.ts'
import type { ToldMatches } from '../office/match-notices.ts'
import { amount, count, list, subjectId } from '../values/fields.ts'
import { auctionView } from './auction-view.ts'
import type { LotWord } from './last-word.ts'

/** Every kind, with its meaning for the recipient. */
export const notificationKinds = {
  NEW_AUCTION: 'An auction matches your interests',
  MATCHING_AUCTIONS: 'Open auctions match your interests',
  NEW_BID: 'Your bid was accepted',
  CANCELED_AUCTION: 'An auction that you bid on was cancelled',
  END_OF_AUCTION: 'An auction that you bid on has ended, and another bidder, or nobody, won it',
  WON_AUCTION: 'You won an auction',
  OUTBID: 'Another bidder leads an auction that you bid on',
  REVEAL_BID: 'Bids are closed: reveal yours in time, or it does not count',
  REOPENED_AUCTION: 'A lot that you bid on was over and is open again; nobody has won it',
} as const satisfies Readonly<Record<string, string>>

export type NotificationKind = keyof typeof notificationKinds

export const matchingAuctionsMax = 100

const facts = {
  recipient: subjectId,
  auction: auctionView
    .exactOptional()
    .describe(
      'The public view of the auction when the notification was published; absent for MATCHING_AUCTIONS',
    ),
  seq: count.exactOptional().describe('The event that caused the notification, if any'),
  price: amount
    .exactOptional()
    .describe(
      'The price at that event: the bid, the sale price, or the price that outbid the buyer. With `auction.multiplier`, it is for one unit, except in WON_AUCTION',
    ),
  auctions: list(auctionView)
    .exactOptional()
    .describe(
      `For MATCHING_AUCTIONS: up to ${matchingAuctionsMax} open auctions that match the buyer's interests`,
    ),
}
const kinds = Object.keys(notificationKinds) as [NotificationKind, ...NotificationKind[]]
export const notificationKind = z.enum(kinds, { error: `must be one of ${kinds.join(', ')}` })
const notificationData = z.strictObject({ kind: notificationKind, ...facts })
/**
 * The data of one notification, none of which is secret. Amounts are in minor units, and times are in epoch
 * ms.
 */
export type NotificationData = z.infer<typeof notificationData>

/** Travels as `data.push`, only to a push subscription. */
export interface PushNote {
  /** The site's address, which is the contact for push services unless one is configured. */
  readonly site: string
  /** Default: the standard heading for this kind of notification. */
  readonly heading?: string
  /** Follows the lot's title. */
  readonly text?: string
  /** The page that a tap opens. Default: the lot. */
  readonly path?: string
  /** What the message says about its lot. It is sent only while that is true. */
  readonly says?: LotWord
  /** The message is sent only to a browser whose last one about the lot has become untrue. */
  readonly onlyCorrects?: true
  /** The message says that its lot is about to be sold, so it is dropped once the lot has ended. */
  readonly isReminder?: true
  /** For a notice of matching auctions: what to record on delivery, and the position of its outbox entry. */
  readonly tells?: ToldMatches & { readonly toldBy: number }
}

const envelope = {
  specversion: z.literal('1.0'),
  id: z.string().describe('Unique id of the notification; the same for every delivery attempt'),
  source: z.string().describe('`/groups/<group>` of this deployment'),
  type: z.string(),
  subject: z.string().exactOptional().describe('Id of the auction, if any'),
  time: z.string().describe('RFC 3339, UTC: when it happened'),
  datacontenttype: z.literal('application/json'),
  dataschema: z
    .string()
    .exactOptional()
    .describe("URL of the JSON Schema of `data`; present if the server's public URL is configured"),
  traceparent: z
    .string()
    .exactOptional()
    .describe('W3C Trace Context of the request that caused the notification, if the client sent one'),
}
const notificationEvent = z.strictObject({ ...envelope, data: notificationData })
/** CloudEvent 1.0 in JSON format. */
export type NotificationEvent = z.infer<typeof notificationEvent>

/** Returns a kind's CloudEvent type, such as `martillo.outbid.v1`. */
export const eventTypeOf = (kind: NotificationKind): string => `martillo.${kind.toLowerCase()}.v1`

/** The path at which a server serves the JSON Schema of a kind's `data`. */
export const schemaPathOf = (kind: NotificationKind): string =>
  `/schemas/notifications/${kind.toLowerCase()}.v1.json`

/** Returns the schemas of a kind's `data` and of its whole event. */
export function notificationSchemas(kind: NotificationKind) {
  const data = z.strictObject({ kind: z.literal(kind), ...facts }).describe(notificationKinds[kind])
  return { data, event: z.strictObject({ ...envelope, type: z.literal(eventTypeOf(kind)), data }) }
}

/** One message for one recipient, on its way to the queue. */
export interface NotificationMessage {
  /** Equals `event.id`; also the deduplication id. */
  readonly id: string
  /** Also the message group: messages of one buyer arrive in order. */
  readonly recipient: SubjectId
  /** The recipient's webhook URL. Absent if it has none. */
  readonly endpoint?: string
  /** The message group of an additional webhook (`lineOf`). Default: the recipient. */
  readonly line?: string
  /** The ids from which the signing secrets are derived (`signerOf`). Default: the recipient. */
  readonly signers?: readonly string[]
  readonly event: NotificationEvent
}

/**
 * The message group of an additional webhook, at most 128 characters. It cannot collide with a buyer's id,
 * which has no slash.
 */
export const lineOf = (buyerId: SubjectId, endpointId: string): string =>
  shortened(`${buyerId}/${endpointId}`)

/**
 * The id from which an additional webhook's secret is derived, together with the webhook key. `secret` is the
 * secret's version number.
 */
export const signerOf = (buyerId: SubjectId, endpointId: string, secret: number): string =>
  `${buyerId}/${endpointId}/${secret}`

const idLengthMax = 128
const tailLength = 17

/** FNV-1a over UTF-16 units in two lanes of 32 bits, as 16 hex digits. */
function shortHash(text: string): string {
  let a = 0x811c9dc5
  let b = 0x050c5d1f
  for (let at = 0; at < text.length; at += 1) {
    const unit = text.charCodeAt(at)
    a = Math.imul(a ^ unit, 0x01000193)
    b = Math.imul(b ^ unit ^ (a >>> 15), 0x01000193)
  }
  return (a >>> 0).toString(16).padStart(8, '0') + (b >>> 0).toString(16).padStart(8, '0')
}

/** Shortens a name that is too long for the queue, by replacing its end with a hash of the whole name. */
function shortened(name: string): string {
  return name.length <= idLengthMax ? name : `${name.slice(0, idLengthMax - tailLength)}-${shortHash(name)}`
}

/** The outbox entry from which a notification comes. */
export interface OutboxPosition {
  readonly groupId: GroupId
  readonly position: number
  /** The cluster's timeline, which is 0 if it was never restored or recovered. */
  readonly timeline: number
}

/**
 * Builds the id `<group>-<position>-<recipient>`. After a restore or recovery it gets the prefix
 * `t<timeline>-`, because positions are then reused. An id that is too long for deduplication is shortened
 * with a hash.
 */
export function notificationId({ timeline, groupId, position }: OutboxPosition, recipient: string): string {
  const place = `${groupId}-${position}-${recipient}`
  const id = timeline === 0 ? place : `t${timeline}-${place}`
  return shortened(id)
}

/**
 * Formats epoch ms (0 to the year 9999) as RFC 3339 in UTC. It uses the civil-from-days algorithm, because
 * pure code may not use `Date`.
 */
export function rfc3339(atMs: number): string {
  const days = Math.floor(atMs / 86_400_000)
  const inDay = atMs - days * 86_400_000
  const shifted = days + 719_468
  const era = Math.floor(shifted / 146_097)
  const dayOfEra = shifted - era * 146_097
  const yearOfEra = Math.floor(
    (dayOfEra -
      Math.floor(dayOfEra / 1_460) +
      Math.floor(dayOfEra / 36_524) -
      Math.floor(dayOfEra / 146_096)) /
      365,
  )
  const dayOfYear = dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100))
  const marchMonth = Math.floor((5 * dayOfYear + 2) / 153)
  const day = dayOfYear - Math.floor((153 * marchMonth + 2) / 5) + 1
  const month = marchMonth < 10 ? marchMonth + 3 : marchMonth - 9
  const year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
  const two = (value: number): string => String(value).padStart(2, '0')
  const seconds = Math.floor(inDay / 1_000)
  const clock = `${two(Math.floor(seconds / 3_600))}:${two(Math.floor(seconds / 60) % 60)}:${two(seconds % 60)}`
  return `${String(year).padStart(4, '0')}-${two(month)}-${two(day)}T${clock}.${String(inDay % 1_000).padStart(3, '0')}Z`
}

/** The input of `notificationMessage`. */
export interface NotificationFacts extends OutboxPosition {
  readonly atMs: number
  readonly endpoint?: string
  readonly line?: string
  readonly signers?: readonly string[]
  /** The deployment's public URL, without a trailing slash. */
  readonly publicUrl?: string
  /** The trace context of the request that caused the notification. */
  readonly traceparent?: string
  /** Tells apart the messages of one entry to one webhook. */
  readonly part?: string
  readonly data: NotificationData
}

export function notificationMessage(facts: NotificationFacts): NotificationMessage {
  const { atMs, data, endpoint, groupId, line, publicUrl, signers, traceparent } = facts
  const name = line ?? data.recipient
  const id = notificationId(facts, facts.part === undefined ? name : `${name}/${facts.part}`)
  return {
    id,
    recipient: data.recipient,
    ...(endpoint === undefined ? {} : { endpoint }),
    ...(line === undefined ? {} : { line }),
    ...(signers === undefined ? {} : { signers }),
    event: {
      specversion: '1.0',
      id,
      source: `/groups/${groupId}`,
      type: eventTypeOf(data.kind),
      ...(data.auction === undefined ? {} : { subject: data.auction.id }),
      time: rfc3339(atMs),
      datacontenttype: 'application/json',
      ...(publicUrl === undefined ? {} : { dataschema: publicUrl + schemaPathOf(data.kind) }),
      ...(traceparent === undefined ? {} : { traceparent }),
      data,
    },
  }
}
