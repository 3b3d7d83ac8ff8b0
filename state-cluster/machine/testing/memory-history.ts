/**
 * An in-memory event history of one group, for tests without a store. Its reads behave like those of
 * storage/history.ts.
 */
import type { AuctionId } from '../../../protocol/ids.ts'
import type { PublicEvent, StreamEvent } from '../core/domain.ts'
import { keyOfEvent, type PlacedEvent, type StreamId } from '../core/events.ts'
import { type ReadSource, requireEvents } from '../core/read.ts'
import { streamCodes, streamRulesOf } from '../core/streams.ts'

export class MemoryHistory implements Omit<ReadSource, 'state'> {
  /** By kind and key. */
  readonly #streams = new Map<string, PlacedEvent[]>()

  add(events: readonly StreamEvent[], firstPosition: number): void {
    for (const [at, event] of events.entries()) {
      const name = nameOf({ kind: streamRulesOf(event).code, key: keyOfEvent(event) })
      const stream = this.#streams.get(name)
      const placed = { position: firstPosition + at, event }
      if (stream === undefined) this.#streams.set(name, [placed])
      else stream.push(placed)
    }
  }

  events = (auctionId: AuctionId, from: number, to: number): readonly PublicEvent[] =>
    this.#between(auctionId, from, to).map(({ event }) => event as PublicEvent)

  positionOf = (auctionId: AuctionId, seq: number): number =>
    this.#between(auctionId, seq, seq + 1)[0]?.position ?? 0

  eventsAfter = (stream: StreamId, position: number, limit: number): readonly PlacedEvent[] =>
    this.#of(stream)
      .filter((placed) => placed.position > position)
      .slice(0, limit)

  lastEvents = (stream: StreamId, limit: number, upTo: number): readonly PlacedEvent[] =>
    this.#of(stream)
      .filter(({ position }) => position <= upTo)
      .slice(-limit)

  keyFrom = (kind: number, from: string): string | undefined =>
    [...this.#streams.keys()]
      .filter((name) => name.startsWith(`${kind} `) && name >= nameOf({ kind, key: from }))
      .sort()[0]
      ?.slice(`${kind} `.length)

  /** Deletes streams, as a replica does from its disk. */
  remove(isRemoved: (stream: StreamId) => boolean): void {
    for (const name of this.#streams.keys()) {
      const [kind = '', key = ''] = name.split(' ')
      if (isRemoved({ kind: Number(kind), key })) this.#streams.delete(name)
    }
  }

  #between(auctionId: AuctionId, from: number, to: number): readonly PlacedEvent[] {
    if (from >= to) return []
    const all = this.#of({ kind: streamCodes.auction, key: auctionId })
    requireEvents(auctionId, all.length, from, to)
    return all.slice(from - 1, to - 1)
  }

  #of(stream: StreamId): readonly PlacedEvent[] {
    return this.#streams.get(nameOf(stream)) ?? []
  }
}

function nameOf({ key, kind }: StreamId): string {
  return `${kind} ${key}`
}
