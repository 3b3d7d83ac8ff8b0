/**
 * Gives domains read access to the events of earlier entries, for data that has left memory.
 *
 * The replica connects this module to the group's history on disk.
 *
 * Invariant: reads stop at the last applied entry, even if the disk has later events from before a crash. So
 * all replicas read the same events at the same entry.
 * Source: docs/internals/spec.md ARCHIVE3.
 */
import type { PastPort, StreamEvent, StreamKinds } from './core/domain.ts'
import type { PlacedEvent, StreamId } from './core/events.ts'
import { streamCodes } from './core/streams.ts'

/** The history up to the last applied entry. */
interface PastHistory {
  /** No event beyond `eventsMade` of the group. */
  eventsAfter(stream: StreamId, position: number, limit: number): readonly PlacedEvent[]
  lastEvents(stream: StreamId, limit: number, upTo: number): readonly PlacedEvent[]
  /** The first stream key at or after `from`. That stream may hold only events that are not yet applied. */
  keyFrom(kind: number, from: string): string | undefined
}

const nothing: PastHistory = { eventsAfter: () => [], lastEvents: () => [], keyFrom: () => undefined }

export class Past implements PastPort {
  private history = nothing

  /** Until a history is connected, all streams read as empty. */
  connect(history: PastHistory): void {
    this.history = history
  }

  eventsOf(kind: keyof StreamKinds, key: string): readonly StreamEvent[] {
    const placed = this.history.eventsAfter({ kind: streamCodes[kind], key }, 0, Number.MAX_SAFE_INTEGER)
    return placed.map(({ event }) => event)
  }

  eventsAfter(kind: keyof StreamKinds, key: string, position: number, limit: number): readonly PlacedEvent[] {
    return this.history.eventsAfter({ kind: streamCodes[kind], key }, position, limit)
  }

  lastEvents(
    kind: keyof StreamKinds,
    key: string,
    limit: number,
    upTo = Number.POSITIVE_INFINITY,
  ): readonly PlacedEvent[] {
    return this.history.lastEvents({ kind: streamCodes[kind], key }, limit, upTo)
  }

  keyFrom(kind: keyof StreamKinds, from: string): string | undefined {
    return this.history.keyFrom(streamCodes[kind], from)
  }
}
