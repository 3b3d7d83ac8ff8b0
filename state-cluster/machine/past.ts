/**
 * What earlier entries published, for what has left memory.
 *
 * The history of the group keeps every event on the disk; a domain that needs one again reads it here. Leaves the history
 * to the replica, which connects it, and what the events mean to their domain.
 *
 * Invariant: it ends with the last entry, also where the disk has later events from before a crash. So at one entry all
 * replicas read the same.
 * Source: docs/reference/spec.md ARCHIVE3.
 */
import type { PastPort, StreamEvent, StreamKinds } from './domain.ts'
import type { PlacedEvent, StreamId } from './events.ts'
import { streamCodes } from './tables.ts'

/** The history as far as the state goes. */
interface PastHistory {
  /** No event beyond `eventsMade` of the group. */
  eventsAfter(stream: StreamId, position: number, limit: number): readonly PlacedEvent[]
  /** The first key of a kind of stream that is not before `from`. A stream may have later events alone. */
  keyFrom(kind: number, from: string): string | undefined
}

const nothing: PastHistory = { eventsAfter: () => [], keyFrom: () => undefined }

export class Past implements PastPort {
  private history = nothing

  /** Without a history nothing has happened. */
  connect(history: PastHistory): void {
    this.history = history
  }

  eventsOf(kind: keyof StreamKinds, key: string): readonly StreamEvent[] {
    const placed = this.history.eventsAfter({ kind: streamCodes[kind], key }, 0, Number.MAX_SAFE_INTEGER)
    return placed.map(({ event }) => event)
  }

  keyFrom(kind: keyof StreamKinds, from: string): string | undefined {
    return this.history.keyFrom(streamCodes[kind], from)
  }
}
