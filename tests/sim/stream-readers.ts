/**
 * Simulated clients that follow event streams page by page.
 *
 * Each asks a random server for the page after its cursor, like a client that reconnects, and sometimes
 * starts over. Every page must continue where the last one ended and match the ledger. At the end, each
 * reader must have every event that had not been removed.
 *
 * Source: docs/internals/spec.md STREAM2, STREAM5.
 */

import type { Random } from '../../lib/runtime/random.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { Place } from '../../protocol/socket/streams.ts'
import type { Stream, StreamPage } from '../../server/engine/streams/stream-pages.ts'
import { type PlacedEvent, streamCodes } from '../../state-cluster/machine/index.ts'
import type { CheckedGroup } from './checked-group.ts'
import { isSame } from './checks.ts'
import type { RunParts } from './run-parts.ts'
import { bidderId } from './workload/clients.ts'

/** The page size, kept small so that a stream takes many pages. */
const pageEvents = 5
/** The delay between two pages of one reader. */
const pauseMs = 300
/** Bidders whose accounts are followed. */
const followedBidders = 3
/** Chance that an account's reader loses its cursor before a request. */
const lostPlaces = 0.04

const beginning: Place = { timeline: 0, position: 0 }

interface Reader {
  readonly group: CheckedGroup
  readonly stream: Stream
  place: Place
  /** The number of events received. */
  count: number
}

export class StreamReaders {
  readonly #context: RunParts
  readonly #random: Random
  readonly #readers: readonly Reader[]
  #isCalm = false

  constructor(context: RunParts, random: Random) {
    this.#context = context
    this.#random = random
    const accounts = Array.from({ length: followedBidders }, (_, at) => bidderId(at))
    this.#readers = context.groups.flatMap((group) => [
      readerOf(group, 'house', ''),
      readerOf(group, 'sales', ''),
      ...accounts.map((subject) => readerOf(group, 'account', subject)),
    ])
  }

  start(): void {
    for (const reader of this.#readers) this.#readLater(reader)
  }

  /** Stops readers from losing their cursors. */
  calm(): void {
    this.#isCalm = true
  }

  /** Describes the readers that still lack a committed event. */
  get behind(): readonly string[] {
    return this.#readers.flatMap((reader) => {
      const { count, group, place, stream } = reader
      const known = this.#eventsOf(reader)
      if (count >= known.length) return []
      const next = JSON.stringify(known[count])
      return `${stream.kind} ${stream.key} of group ${group.groupId}: ${count} of ${known.length} at ${place.position}, next ${next}`
    })
  }

  #eventsOf({ group, stream: { key, kind } }: Reader): readonly PlacedEvent[] {
    return group.ledger.eventsOf({ kind: streamCodes[kind], key })
  }

  #readLater(reader: Reader): void {
    this.#context.world.schedule((0.5 + this.#random.unit()) * pauseMs, () => {
      const server = this.#random.pick(this.#context.servers)
      if (!this.#isCalm && reader.stream.kind === 'account' && this.#random.chance(lostPlaces))
        Object.assign(reader, { place: beginning, count: 0 })
      const { place, stream } = reader
      server.readStream(stream, place, pageEvents, (page) => {
        // A later page may have come before this one.
        if (place === reader.place) this.#take(reader, page, server.host)
      })
      this.#readLater(reader)
    })
  }

  #take(reader: Reader, page: StreamPage | undefined, from: string): void {
    const { checks, counts } = this.#context
    const { place, stream } = reader
    const known = this.#eventsOf(reader)
    const removed = page === undefined ? 0 : removedIn(reader, known, page)
    const expected = known.slice(reader.count + removed, reader.count + removed + (page?.events.length ?? 0))
    const given = page?.events.map(({ event, places }) => ({ position: places[0]?.position, event }))
    checks.hold(
      given !== undefined && isSame(given, expected),
      'a stream gives each event once',
      () =>
        `${from} gives ${JSON.stringify(given)} of ${stream.kind} ${stream.key} after ${place.position}, ` +
        `committed is ${JSON.stringify(expected)}`,
    )
    if (page === undefined) return
    counts.add('streams.events', page.events.length)
    counts.add('streams.removed', removed)
    reader.count += removed + page.events.length
    reader.place = page.places[0] as Place
  }
}

/** Counts the events that were skipped before this page because, as the page reports, they were removed. */
function removedIn({ count, group }: Reader, known: readonly PlacedEvent[], page: StreamPage): number {
  if (page.removedUntilMs === 0) return 0
  const { removedTo } = group.auditor.removal
  const before = page.events[0]?.places[0]?.position ?? Number.POSITIVE_INFINITY
  const end = Math.min(removedTo, before - 1, page.places[0]?.position ?? 0)
  return known.slice(count).filter(({ position }) => position <= end).length
}

function readerOf(group: CheckedGroup, kind: Stream['kind'], key: string): Reader {
  const groups: readonly GroupId[] = [group.groupId]
  return { group, stream: { kind, key, groups }, place: beginning, count: 0 }
}
