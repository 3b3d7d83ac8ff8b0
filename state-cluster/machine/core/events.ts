/**
 * The encoding of events as tuples.
 *
 * The tuples are stored in stream histories and sent between processes in the feed. Malformed data throws
 * `CodecError`.
 *
 * Source: docs/internals/spec.md AUCTION3, ENTRY3.
 */

import { type Codec, corrupt, count, type Plain, record, text } from '../../../lib/wire/codec.ts'
import { idLengthMax } from '../../../protocol/ids.ts'
import type { StreamEvent, StreamRules } from './domain.ts'
import { eventCodec, streamRulesOf, streamRulesOfTuple } from './streams.ts'

/** Identifies a stream, which is an append-only list of events, by the code of its kind and its key. */
export interface StreamId {
  readonly kind: number
  readonly key: string
}

/** An event and its position among all events of the group. */
export interface PlacedEvent {
  readonly position: number
  readonly event: StreamEvent
}

/*
 * history  [code, …]            the stream says the key
 * event    [key, history]
 */

const streamKey = text(idLengthMax)

/** The key of an event's stream. */
export function keyOfEvent(event: StreamEvent): string {
  const { key } = streamRulesOf(event)
  return key === undefined ? '' : ((event as unknown as Readonly<Record<string, string>>)[key] as string)
}

const fieldOf = ({ key }: StreamRules, value: string): object => (key === undefined ? {} : { [key]: value })

/** An event for the history of its stream, with its `secret`. */
export function encodeHistory(event: StreamEvent): readonly Plain[] {
  return eventCodec.encode(event)
}

/** Throws `CodecError`, also for an event of another kind of stream. */
export function decodeHistory({ key, kind }: StreamId, value: unknown): StreamEvent {
  const rules = streamRulesOfTuple(value)
  if (rules?.code !== kind) return corrupt('history: an event of another kind of stream')
  return eventCodec.decode(value, fieldOf(rules, key))
}

/** Encodes an event, with its stream key, for sending between cluster processes. */
export function encodeEvent(event: StreamEvent): readonly Plain[] {
  return [keyOfEvent(event), eventCodec.encode(event)]
}

/** Throws `CodecError`. */
export function decodeEvent(value: unknown): StreamEvent {
  if (!Array.isArray(value) || value.length !== 2) return corrupt('event: not a pair')
  const [key, tuple] = value as readonly unknown[]
  const rules = streamRulesOfTuple(tuple) ?? corrupt('event: its type is not known')
  return eventCodec.decode(tuple, fieldOf(rules, streamKey.decode(key)))
}

/** The events that the feed sends to servers: all except the internal ones, which come last. */
export function fedPartOf(events: readonly StreamEvent[]): readonly StreamEvent[] {
  let end = events.length
  while (end > 0 && streamRulesOf(events[end - 1] as StreamEvent).audience === 'house') end--
  return end === events.length ? events : events.slice(0, end)
}

/** The codec of an event with its position, for responses and frames. */
export const placedEvent: Codec<PlacedEvent> = record('placed event', {
  position: count,
  event: { encode: encodeEvent, decode: decodeEvent } as Codec<StreamEvent>,
})
