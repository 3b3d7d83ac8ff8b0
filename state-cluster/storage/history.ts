/**
 * The event history of a group: the events of every stream, in order.
 *
 *   block  number: (place − 1) / 64 where events know their places, else the position of its first event
 *          value: its events (event-blocks.ts)
 *   event  [position, …the tuple of its codec]
 *
 * An event has a "place", its sequence number in its stream (1, 2, 3 …), and a "position" among all events of
 * the group. Events stay in memory until a checkpoint has written them, and on disk until retention removes
 * them (history-removal.ts). In each stream the events in memory continue those on disk, so a read across
 * both has no gap or duplicate. Block boundaries depend only on the events and removals, never on when they
 * were written, so they are the same on every replica.
 */

import { LRUCache } from 'lru-cache'
import type { GroupId } from '../../protocol/ids.ts'
import type { EventsWrite, PendingEvents } from './checkpoint.ts'
import type { Tuple } from './columns.ts'
import {
  appendEvents,
  compressEvents,
  countEvents,
  emptyBlock,
  endsCompressed,
  readEvents,
  readLastEvent,
} from './event-blocks.ts'
import { hashesInBlock, hashesUpTo, isHashBlock } from './hash-list.ts'
import {
  blocksEnd,
  corrupt,
  decodeBytes,
  encodeBytes,
  eventBlockKey,
  eventBlockRange,
  nameOfStream,
  numberOfBlockKey,
  type StreamId,
  streamOfBlockKey,
} from './layout.ts'
import { packTogether } from './pack.ts'
import { isRounded, LostEvent, restoreRounded } from './rounded-blocks.ts'
import type { StoreReader, StoreRow, StoreWrite } from './store.ts'

export interface HistoryCodec<Event> {
  /** The kind of the event's stream. */
  kindOf(event: Event): number
  /** The key of the event's stream. */
  keyOf(event: Event): string
  /** Whether this kind of stream numbers its events ("places"). Such a stream is only removed as a whole. */
  hasPlaces(kind: number): boolean
  /** An event's number within its stream. Only for the kinds that `hasPlaces` accepts. */
  placeOf(event: Event): number
  /** Whether the event is almost always the last of its stream. */
  isLast(event: Event): boolean
  encode(event: Event): Tuple
  /** Throws if the tuple is not a valid event of the stream. */
  decode(tuple: unknown, stream: StreamId): Event
}

/** An event and its position in the history of the group. */
export interface Placed<Event> {
  readonly position: number
  readonly event: Event
}

/** Whether the ledger has exactly this event at its position; `undefined` if it has no leaf there. */
export type LedgerCheck<Event> = (placed: Placed<Event>) => boolean | undefined

/** Consecutive events of one stream. */
interface Run<Event> {
  readonly events: Event[]
  readonly positions: number[]
  /** The position up to which history had been removed when this run's first event was added. */
  readonly removedTo: number
  /** Indexes of events that start a new block, because all earlier events of the stream had been removed. */
  readonly begins: number[]
}

/** An event's location in the stored blocks of its stream. */
interface Slot {
  /** The block number. */
  readonly number: number
  /** The event's index within the block. */
  readonly at: number
}

/** Nested by kind and key, which avoids building and hashing a combined key for every event. */
type Pending<Event> = Map<number, Map<string, Run<Event>>>

/** Blocks are small, because reading one event decompresses its whole block. */
const eventsPerBlock = 64
/** Size of the LRU cache, about 10 MB. All watchers of an auction resume from the same few blocks. */
const decodedBlocksMax = 512
/** In that cache, a block of larger events counts by its stored size. */
const bytesPerEvent = 64

const blockOf = (place: number): number => Math.floor((place - 1) / eventsPerBlock)
const placeInBlock = (place: number): number => (place - 1) % eventsPerBlock

export class History<Event> {
  readonly #reader: StoreReader
  readonly #groupId: GroupId
  readonly #codec: HistoryCodec<Event>
  readonly #isInLedger: LedgerCheck<Event>
  /** Being written by a checkpoint; older than `#fresh`. */
  #frozen: Pending<Event> = new Map()
  #fresh: Pending<Event> = new Map()
  #freshCount = 0
  /** By block number and stream. */
  readonly #decoded = new LRUCache<string, DecodedBlock>({
    // Most of a sale's lots have a few events, so thousands of their blocks fit.
    maxSize: decodedBlocksMax * eventsPerBlock,
    sizeCalculation: ({ tuples, value }) =>
      1 + Math.max(tuples.length, Math.ceil(value.length / bytesPerEvent)),
  })
  /** Blocks whose numbers had to be checked against the ledger, by the same names. */
  readonly #restored = new LRUCache<string, DecodedBlock>({ max: decodedBlocksMax })

  constructor(
    reader: StoreReader,
    groupId: GroupId,
    codec: HistoryCodec<Event>,
    isInLedger: LedgerCheck<Event> = () => undefined,
  ) {
    this.#isInLedger = isInLedger
    this.#reader = reader
    this.#groupId = groupId
    this.#codec = codec
  }

  /** Number of events that no checkpoint has started to write. */
  get freshCount(): number {
    return this.#freshCount
  }

  /**
   * Appends an event to its stream. Positions must increase. In streams without places, the event never
   * shares a block with events up to `removedTo`, whether or not those have been deleted from disk yet.
   */
  add(event: Event, position: number, removedTo = 0): void {
    const kind = this.#codec.kindOf(event)
    const key = this.#codec.keyOf(event)
    let ofKind = this.#fresh.get(kind)
    if (ofKind === undefined) {
      ofKind = new Map()
      this.#fresh.set(kind, ofKind)
    }
    const run = ofKind.get(key)
    if (run === undefined) ofKind.set(key, { events: [event], positions: [position], removedTo, begins: [] })
    else {
      if ((run.positions.at(-1) as number) <= removedTo) run.begins.push(run.events.length)
      run.events.push(event)
      run.positions.push(position)
    }
    this.#freshCount += 1
  }

  /** Builds the write for a single event outside a checkpoint. Its stream must get no further events. */
  writeOf({ event, position }: Placed<Event>): StoreWrite {
    const stream = { kind: this.#codec.kindOf(event), key: this.#codec.keyOf(event) }
    const key = eventBlockKey(this.#groupId, stream, position)
    const tuple = [position, ...this.#codec.encode(event)]
    return { key, value: encodeBytes(key, compressEvents([tuple])) }
  }

  /** Starts a checkpoint. Returns the writes for all unsaved events, produced lazily. */
  freeze(): PendingEvents {
    const count = this.#freshCount
    this.#frozen = this.#fresh
    this.#fresh = new Map()
    this.#freshCount = 0
    return { count, writes: this.#writes(this.#frozen) }
  }

  /** Call this once the frozen events are durable, to free their memory. */
  thaw(): void {
    this.#frozen = new Map()
  }

  /**
   * Reads the events with from ≤ place < to, in order, from a stream with places. Throws StoreError `corrupt`
   * if one is damaged or missing.
   */
  read(stream: StreamId, from: number, to: number): Placed<Event>[] {
    if (from >= to) return []
    const runs = this.#runsOf(stream)
    const firstPlaceIn = (run: Run<Event> | undefined): number =>
      run === undefined ? to : this.#codec.placeOf(run.events[0] as Event)
    const out = this.#fromDisk(stream, from, Math.min(to, firstPlaceIn(runs[0])))
    for (const run of runs) {
      const first = firstPlaceIn(run)
      for (let at = Math.max(0, from - first); at < run.events.length && first + at < to; at++)
        out.push(placedAt(run, at))
    }
    return out
  }

  /** At most `limit` events with after < position ≤ upTo, in order. Throws StoreError `corrupt`. */
  after(
    stream: StreamId,
    { after, limit, upTo }: { readonly after: number; readonly upTo: number; readonly limit: number },
  ): Placed<Event>[] {
    const runs = this.#runsOf(stream)
    const inMemoryFrom = Math.min(upTo + 1, runs[0]?.positions[0] ?? upTo + 1)
    const out = after + 1 < inMemoryFrom ? this.#fromDiskAfter(stream, after, inMemoryFrom, limit) : []
    for (const run of runs)
      for (let at = firstAfter(run.positions, after); at < run.events.length && out.length < limit; at++) {
        if ((run.positions[at] as number) > upTo) return out
        out.push(placedAt(run, at))
      }
    return out
  }

  /** The last `limit` events with position ≤ upTo, in order. Throws StoreError `corrupt`. */
  last(
    stream: StreamId,
    { limit, upTo }: { readonly upTo: number; readonly limit: number },
  ): Placed<Event>[] {
    const runs = this.#runsOf(stream)
    const out: Placed<Event>[] = []
    for (const run of runs.toReversed())
      for (let at = firstAfter(run.positions, upTo) - 1; at >= 0 && out.length < limit; at--)
        out.push(placedAt(run, at))

    let before = Math.min(upTo + 1, runs[0]?.positions[0] ?? upTo + 1)
    if (out.length < limit && this.#codec.hasPlaces(stream.kind)) {
      const end = this.#countUpTo(stream, before - 1) + 1
      return [...this.#fromDisk(stream, Math.max(1, end - (limit - out.length)), end), ...out.reverse()]
    }

    while (out.length < limit) {
      const row = this.#lastRow(stream, before)
      if (row === undefined) break
      const { number, tuples } = this.#exactBlockIn(stream, row)
      for (let at = tuples.length - 1; at >= 0 && out.length < limit; at--)
        if (positionOf(stream, tuples[at]) < before) out.push(this.#eventOf(stream, undefined, tuples[at]))
      before = number
    }
    return out.reverse()
  }

  /** Whether a stream has events, in memory or on the disk. Decodes nothing. */
  has(stream: StreamId): boolean {
    return this.#runsOf(stream).length > 0 || this.#lastRow(stream, blocksEnd) !== undefined
  }

  /** The events of a stored block. Throws StoreError `corrupt`. */
  eventsIn(row: StoreRow): readonly Placed<Event>[] {
    const stream = streamOfBlockKey(row.key)
    return attempt(stream, () => this.#exactBlockIn(stream, row)).tuples.map((tuple) =>
      this.#eventOf(stream, undefined, tuple),
    )
  }

  /** The first stream of a kind whose key is not before `from`. */
  keyFrom(kind: number, from: string): string | undefined {
    const range = {
      from: eventBlockKey(this.#groupId, { kind, key: from }, 0),
      to: eventBlockKey(this.#groupId, { kind: kind + 1, key: '' }, 0),
    }
    const [row] = [...this.#reader.range({ ...range, limit: 1 })]
    let first = row && streamOfBlockKey(row.key).key
    for (const pending of [this.#frozen, this.#fresh])
      for (const key of pending.get(kind)?.keys() ?? [])
        if (key >= from && (first === undefined || key < first)) first = key
    return first
  }

  #runsOf({ key, kind }: StreamId): readonly Run<Event>[] {
    return [this.#frozen, this.#fresh].flatMap((pending) => pending.get(kind)?.get(key) ?? [])
  }

  #fromDisk(stream: StreamId, from: number, to: number): Placed<Event>[] {
    const out: Placed<Event>[] = []
    if (from >= to) return out
    let expected = from
    while (expected < to) {
      const tuples = this.#tuplesOf(stream, blockOf(expected))
      const first = placeInBlock(expected)
      for (const tuple of tuples.slice(first, first + to - expected)) {
        out.push(this.#eventOf(stream, expected, tuple))
        expected += 1
      }
      if (tuples.length < eventsPerBlock) break
    }
    if (expected < to) throw corrupt(`event ${expected} of ${nameOfStream(stream)}`, 'it is not there')
    return out
  }

  /** Returns no tuples if the block is missing. */
  #tuplesOf(stream: StreamId, number: number): readonly unknown[] {
    const key = eventBlockKey(this.#groupId, stream, number)
    const value = this.#reader.get(key)
    return value === undefined ? [] : this.#decodeCached(stream, number, { key, value })
  }

  /** A cached block is reused only if its bytes are unchanged. */
  #decodeCached(stream: StreamId, number: number, { key, value }: StoreRow): readonly unknown[] {
    const name = nameOfBlock(stream, number)
    const known = this.#decoded.get(name)
    if (known !== undefined && Buffer.compare(known.value, value) === 0) return known.tuples
    const { tuples } = this.#exactBlockIn(stream, { key, value })
    this.#decoded.set(name, { value, tuples })
    return tuples
  }

  /** Decodes a block, and restores any numbers that an earlier release rounded (rounded-blocks.ts). */
  #exactBlockIn(stream: StreamId, row: StoreRow): Block {
    const block = blockIn(stream, row)
    if (!isRounded(block.tuples)) return block
    const name = nameOfBlock(stream, block.number)
    const known = this.#restored.get(name)
    if (known !== undefined && Buffer.compare(known.value, row.value) === 0)
      return { ...block, tuples: known.tuples }
    // After a crash the disk can be ahead of the ledger, which may know better by the next read.
    let isFinal = true
    const tuples = restoreRounded(block.tuples as readonly Tuple[], (tuple) => {
      const verdict = this.#judge(stream, tuple)
      isFinal &&= verdict !== undefined
      return verdict
    })
    if (isFinal) this.#restored.set(name, { value: row.value, tuples })
    return { ...block, tuples }
  }

  #judge(stream: StreamId, tuple: Tuple): boolean | undefined {
    let event: Event
    try {
      event = this.#codec.decode(tuple.slice(1), stream)
    } catch {
      // A guess that the codec refuses is wrong.
      return false
    }
    return this.#isInLedger({ event, position: positionOf(stream, tuple) })
  }

  #fromDiskAfter(stream: StreamId, after: number, before: number, limit: number): Placed<Event>[] {
    const out: Placed<Event>[] = []
    for (const { first, tuples } of this.#blocksAfter(stream, after))
      for (const [at, tuple] of tuples.entries()) {
        const position = positionOf(stream, tuple)
        if (position <= after) continue
        if (out.length === limit || position >= before) return out
        out.push(this.#eventOf(stream, first === undefined ? undefined : first + at, tuple))
      }
    return out
  }

  /** The blocks that have events after a position, without a gap; `first` is the place of the first event in one. */
  *#blocksAfter(
    stream: StreamId,
    after: number,
  ): Generator<{ readonly first?: number; readonly tuples: readonly unknown[] }> {
    if (!this.#codec.hasPlaces(stream.kind)) {
      const begun = after === 0 ? undefined : this.#lastRow(stream, after + 1)
      const number = begun === undefined ? -1 : numberOfBlockKey(begun.key)
      // All followers of a sale resume in its last block.
      if (begun !== undefined) yield { tuples: this.#decodeCached(stream, number, begun) }
      yield* this.#blocks(stream, number + 1)
      return
    }
    let expected = after === 0 ? 0 : blockOf(this.#countUpTo(stream, after) + 1)
    for (const { number, tuples } of this.#blocks(stream, expected)) {
      if (number !== expected) return
      yield { first: number * eventsPerBlock + 1, tuples }
      if (tuples.length < eventsPerBlock) return
      expected += 1
    }
  }

  /** Counts a stream's stored events up to a position, by a binary search that starts at the last block. */
  #countUpTo(stream: StreamId, position: number): number {
    const last = this.#lastRow(stream, blocksEnd)
    if (last === undefined) return 0
    // Blocks before `low` are full and end at or before the position, blocks from `high` on begin after it.
    let low = 0
    let high = numberOfBlockKey(last.key) + 1
    for (let number = high - 1; low < high; number = (low + high) >>> 1) {
      const [block] = this.#blocks(stream, number, number + 1)
      if (block === undefined)
        throw corrupt(`history of ${nameOfStream(stream)}`, `block ${number} is missing`)
      const count = block.tuples.filter((tuple) => positionOf(stream, tuple) <= position).length
      if (count === 0) high = number
      else if (count < eventsPerBlock) return number * eventsPerBlock + count
      else low = number + 1
    }
    return low * eventsPerBlock
  }

  *#blocks(stream: StreamId, from: number, to = blocksEnd): Generator<Block> {
    for (const row of this.#reader.range(eventBlockRange(this.#groupId, stream, from, to)))
      yield this.#exactBlockIn(stream, row)
  }

  /** The last block of a stream with a number below this one. */
  #lastRow(stream: StreamId, before: number): StoreRow | undefined {
    const range = eventBlockRange(this.#groupId, stream, 0, before)
    return [...this.#reader.range({ reverse: true, limit: 1, ...range })][0]
  }

  /** Decodes an event and checks that it has the expected `place`, if one is given. */
  #eventOf(stream: StreamId, place: number | undefined, tuple: unknown): Placed<Event> {
    const position = positionOf(stream, tuple)
    if (tuple instanceof LostEvent)
      throw corrupt(
        `event at position ${position} of ${nameOfStream(stream)}`,
        `release 0.4.0 or earlier rounded its numbers, and the ledger confirms no nearby values for ${JSON.stringify(tuple.stored)}`,
      )
    const event = attempt(stream, () => this.#codec.decode((tuple as unknown[]).slice(1), stream))
    const known = place === undefined ? undefined : this.#codec.placeOf(event)
    if (known !== place)
      throw corrupt(`event ${place} of ${nameOfStream(stream)}`, `event ${known} stands there`)
    return { position, event }
  }

  *#writes(pending: Pending<Event>): Generator<EventsWrite> {
    for (const [kind, ofKind] of pending)
      for (const [key, run] of ofKind) {
        const stream = { kind, key }
        const hasPlaces = this.#codec.hasPlaces(kind)
        const { begins, events, positions } = run
        let { at, number } = hasPlaces
          ? slotOf(this.#codec.placeOf(events[0] as Event))
          : this.#slotFor(stream, run)
        for (let from = 0, to = 0; from < events.length; from = to) {
          const next = hasPlaces ? undefined : begins.find((begin) => begin > from)
          to = Math.min(from + eventsPerBlock - at, next ?? events.length, events.length)
          yield this.#blockWrite(stream, { number, at }, run, from, to)
          number = hasPlaces ? number + 1 : (positions[to] as number)
          at = 0
        }
      }
  }

  /** Finds the slot for a run's first event: after the last event on disk, if that block has space. */
  #slotFor(stream: StreamId, { positions, removedTo }: Run<Event>): Slot {
    const number = positions[0] as number
    const row = this.#lastRow(stream, number)
    if (row === undefined) return { number, at: 0 }
    const block = decodeBlock(stream, row.key, row.value)
    let count = countEvents(block)
    let lastPosition = positionOf(
      stream,
      attempt(stream, () => readLastEvent(block)),
    )
    if (lastPosition >= number) {
      // The disk has later events already, from before a crash.
      const earlier = tuplesIn(stream, block)
        .map((tuple) => positionOf(stream, tuple))
        .filter((one) => one < number)
      count = earlier.length
      lastPosition = earlier.at(-1) ?? 0
    }
    const hasRoom = count < eventsPerBlock && lastPosition > removedTo
    return hasRoom ? { number: numberOfBlockKey(row.key), at: count } : { number, at: 0 }
  }

  /**
   * Builds the write that appends a run's events with from ≤ index < to to a block. A block that already has
   * these events, from an uninstalled snapshot or from before a crash, is left unchanged, because any later
   * events in it must be kept.
   */
  #blockWrite(
    stream: StreamId,
    { at, number }: Slot,
    run: Run<Event>,
    from: number,
    to: number,
  ): EventsWrite {
    const { events, positions } = run
    const tuples: Tuple[] = []
    for (let index = from; index < to; index++)
      tuples.push([positions[index], ...this.#codec.encode(events[index] as Event)])
    const key = eventBlockKey(this.#groupId, stream, number)
    const value = this.#reader.get(key)
    const stored = value === undefined ? emptyBlock : decodeBlock(stream, key, value)
    const count = countEvents(stored)
    const mayHave = value !== undefined && count >= at + tuples.length
    if (mayHave && has(this.#exactBlockIn(stream, { key, value }).tuples, at, tuples))
      return { key, value, eventCount: tuples.length }
    if (count < at)
      throw corrupt(`history of ${nameOfStream(stream)}`, `event ${at} of block ${number} is not there`)
    const isFinished = at + tuples.length === eventsPerBlock || this.#codec.isLast(events[to - 1] as Event)
    let block: Uint8Array
    if (!isFinished && count === at && !endsCompressed(stored)) block = appendEvents(stored, tuples)
    else {
      const all = [...tuplesIn(stream, stored).slice(0, at), ...tuples]
      block = isFinished ? compressEvents(all) : appendEvents(emptyBlock, all)
    }
    return { key, value: encodeBytes(key, block), eventCount: tuples.length }
  }
}

const nameOfBlock = ({ key, kind }: StreamId, number: number): string => `${number} ${kind} ${key}`
const slotOf = (place: number): Slot => ({ number: blockOf(place), at: placeInBlock(place) })

interface Block {
  readonly number: number
  readonly tuples: readonly unknown[]
}

interface DecodedBlock {
  readonly value: Uint8Array
  readonly tuples: readonly unknown[]
}

function blockIn(stream: StreamId, { key, value }: StoreRow): Block {
  return {
    number: numberOfBlockKey(key),
    tuples: tuplesIn(stream, decodeBlock(stream, key, value)),
  }
}

function placedAt<Event>({ events, positions }: Run<Event>, at: number): Placed<Event> {
  return { position: positions[at] as number, event: events[at] as Event }
}

/** Returns the index of the first position greater than `after`. */
function firstAfter(positions: readonly number[], after: number): number {
  let low = 0
  for (let high = positions.length; low < high;) {
    const middle = (low + high) >>> 1
    if ((positions[middle] as number) > after) high = middle
    else low = middle + 1
  }
  return low
}

function positionOf(stream: StreamId, tuple: unknown): number {
  if (tuple instanceof LostEvent) return positionOf(stream, tuple.stored)
  const position: unknown = Array.isArray(tuple) ? tuple[0] : undefined
  if (typeof position !== 'number')
    throw corrupt(`history of ${nameOfStream(stream)}`, 'an event without position')
  return position
}

/** Whether a block's tuples contain exactly these events, starting at index `from`. */
function has(there: readonly unknown[], from: number, tuples: readonly Tuple[]): boolean {
  return tuples.every((tuple, at) => {
    const stored = there[from + at]
    return Array.isArray(stored) && Buffer.compare(packTogether(stored), packTogether(tuple)) === 0
  })
}

/** How many events, or hashes, a stored block has; 0 for a damaged one. */
export function eventsInBlock(key: Uint8Array, value: Uint8Array): number {
  try {
    const bytes = decodeBytes(key, value, 'block of events')
    return isHashBlock(key) ? hashesInBlock(bytes) : countEvents(bytes)
  } catch {
    return 0
  }
}

/** Whether a stored block has no event after a position. Throws StoreError `corrupt`. */
export function endsBy(row: StoreRow, position: number): boolean {
  const stream = streamOfBlockKey(row.key)
  return positionOf(stream, blockIn(stream, row).tuples.at(-1)) <= position
}

/**
 * Truncates a stored block after a position. Returns `undefined` if no event remains, and `value` itself if
 * nothing is removed. Throws StoreError `corrupt`.
 */
export function blockUpTo(key: Uint8Array, value: Uint8Array, position: number): Uint8Array | undefined {
  if (isHashBlock(key)) return hashesUpTo(key, value, position)
  const stream = streamOfBlockKey(key)
  const tuples = tuplesIn(stream, decodeBlock(stream, key, value))
  const left = tuples.filter((tuple) => positionOf(stream, tuple) <= position)
  if (left.length === tuples.length) return value
  return left.length === 0 ? undefined : encodeBytes(key, appendEvents(emptyBlock, left))
}

function decodeBlock(stream: StreamId, key: Uint8Array, value: Uint8Array): Uint8Array {
  return decodeBytes(key, value, `block of events of ${nameOfStream(stream)}`)
}

const tuplesIn = (stream: StreamId, block: Uint8Array): readonly Tuple[] =>
  attempt(stream, () => readEvents(block))

function attempt<T>(stream: StreamId, work: () => T): T {
  try {
    return work()
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error)
    throw corrupt(`history of ${nameOfStream(stream)}`, why, { cause: error })
  }
}
