/**
 * Packs events into the messages that travel between processes.
 *
 * A message is a CloudEvent in binary mode: attributes as headers, and an `EventBatch` of one source and type as its body.
 * Invariant: the events of one order keep their order across messages. Source: docs/guides/integrate.md.
 */
import { createHash } from 'node:crypto'
import { type Envelope, encodeBatch } from '../schema/events.ts'

export const contentType = 'application/protobuf'
export const messageBytesMax = 8 * 2 ** 20
const eventsMax = 2_000

export interface Message {
  readonly type: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: Buffer
}

/** All `events` must have the same source. */
export function messagesOf(events: readonly Envelope[]): readonly Message[] {
  const groups: Envelope[][] = []
  const lastOfType = new Map<string, number>()
  const lastOfOrder = new Map<string, number>()
  for (const event of events) {
    let at = lastOfType.get(event.type) ?? -1
    if (at < (lastOfOrder.get(event.subject) ?? 0) || groups[at]?.length === eventsMax) {
      at = groups.push([]) - 1
      lastOfType.set(event.type, at)
    }
    groups[at]?.push(event)
    lastOfOrder.set(event.subject, at)
  }
  return groups.map(messageOf)
}

function messageOf(events: readonly Envelope[]): Message {
  const { atMs, source, type } = events[0] as Envelope
  const body = encodeBatch(events)
  const headers = {
    'ce-specversion': '1.0',
    'ce-id': createHash('sha256').update(body).digest('hex').slice(0, 32),
    'ce-source': `/martillo/${source}`,
    'ce-type': type,
    'ce-time': new Date(atMs).toISOString(),
    'ce-dataschema': 'urn:protobuf:martillo.aftersale.v1.EventBatch',
  }
  return { type, headers, body }
}
