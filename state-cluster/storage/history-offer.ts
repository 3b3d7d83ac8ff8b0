/**
 * Compares a follower's history with the leader's, so that a snapshot sends only the missing blocks.
 *
 *   leader ──offer: stream, first and last block, checksum of that (512 streams)──► follower
 *   leader ◄──wants: for each, the first block to send, or none────────────────────── follower, which notes its strays
 *
 * A stream grows at its end, may lose its beginning, and is identical on every replica in between. A follower
 * with the same last block therefore has the whole stream. Otherwise its own last block is the first that may
 * differ. "Strays" are blocks that the follower has and the leader has removed. Both sides hold only one page
 * of streams in memory at a time.
 *
 * Source: docs/internals/spec.md SNAP6.
 */
import type { GroupId } from '../../protocol/ids.ts'
import {
  checksumOf,
  corrupt,
  decodeBytes,
  eventBlockKey,
  eventBlockRange,
  eventsRange,
  incomingEventRange,
  incomingKeyOf,
  keyAfter,
  keyOfIncoming,
  numberOfBlockKey,
  type StreamId,
  streamOfBlockKey,
  streamRange,
} from './layout.ts'
import { pack, unpack } from './pack.ts'
import { pageRows, pagesOf } from './pages.ts'
import type { StoreRange, StoreReader, StoreRow } from './store.ts'

/** The number and stored checksum of a stream's last block. */
interface LastBlock {
  readonly stream: StreamId
  readonly number: number
  readonly checksum: number
}

interface Offered extends LastBlock {
  /** The number of the first block. */
  readonly first: number
}

/** Streams per offer. */
const offerStreams = 512
/** Streams looked up per event-loop iteration, which takes about 1 ms. */
const streamsPerTurn = 64

/** Yields to the event loop. */
type Pause = () => Promise<void>

/**
 * Yields a group's streams in pages, each with its first and last block. `after`, a result of
 * `lastOfferedIn`, resumes after that stream. Rejects with StoreError `corrupt` if `after` is malformed.
 */
export async function* offersOf(
  reader: StoreReader,
  groupId: GroupId,
  { after, pause }: { readonly after?: Uint8Array | undefined; readonly pause: Pause },
): AsyncGenerator<readonly Offered[]> {
  const all = eventsAfter(groupId, after)
  let page: Offered[] = []
  for (let { from } = all; ;) {
    const [first] = [...reader.range({ ...all, from, limit: 1 })]
    if (first === undefined) break
    const stream = streamOfBlockKey(first.key)
    const last = lastRowOf(reader, groupId, stream) ?? first
    page.push({ ...lastBlockOf(stream, last), first: numberOfBlockKey(first.key) })
    from = keyAfter(last.key)
    if (page.length % streamsPerTurn === 0) await pause()
    if (page.length < offerStreams) continue
    yield page
    page = []
  }
  if (page.length > 0) yield page
}

export function encodeOffer(offer: readonly Offered[]): Uint8Array {
  return pack(
    offer.map(({ checksum, first, number, stream }) => [stream.kind, stream.key, first, number, checksum]),
  )
}

/**
 * Finds the ranges of blocks, stored or staged here, that the sender does not have. It searches from the
 * stream `after` to the offer's last stream, or to the end of the history if there is no offer.
 */
export async function straysIn(
  reader: StoreReader,
  groupId: GroupId,
  {
    after,
    offer,
    pause,
  }: { readonly after?: Uint8Array | undefined; readonly offer?: Uint8Array; readonly pause: Pause },
): Promise<readonly StoreRange[]> {
  const strays: StoreRange[] = []
  const note = (range: StoreRange): void => {
    const places = [range, incomingOf(groupId, range)]
    if (places.some((place) => [...reader.range({ ...place, limit: 1 })].length > 0)) strays.push(range)
  }
  const all = eventsAfter(groupId, after)
  let { from } = all
  if (offer === undefined) note(all)
  else {
    for (const [at, { first, stream }] of decodeOffer(offer).entries()) {
      note({ from, to: eventBlockKey(groupId, stream, first) })
      from = streamRange(groupId, stream).to
      if (at % streamsPerTurn === 0) await pause()
    }
  }
  return strays
}

/** Encodes the last stream of an offer. Throws StoreError `corrupt` if the offer is malformed. */
export function lastOfferedIn(offer: Uint8Array): Uint8Array {
  const last = decodeOffer(offer).at(-1)
  if (last === undefined) throw unreadable('offer of history')
  return pack([last.stream.kind, last.stream.key])
}

/**
 * Computes the response to an offer: for each stream, the first block that this disk needs. Rejects with
 * StoreError `corrupt` if the offer is malformed.
 */
export async function wantsOf(
  reader: StoreReader,
  groupId: GroupId,
  { offer, pause }: { readonly offer: Uint8Array; readonly pause: Pause },
): Promise<Uint8Array> {
  const wants: number[] = []
  for (const block of decodeOffer(offer)) {
    wants.push(firstLacking(reader, groupId, block))
    if (wants.length % streamsPerTurn === 0) await pause()
  }
  return pack(wants)
}

/** Returns the first block of a stream that must be sent, or `none`. */
function firstLacking(reader: StoreReader, groupId: GroupId, offered: LastBlock): number {
  const { stream, number, checksum } = offered
  const has = [lastRowOf(reader, groupId, stream), lastIncoming(reader, groupId, stream)]
    .filter((row) => row !== undefined)
    .map((row) => lastBlockOf(stream, row))
  if (has.some((own) => own.number === number && own.checksum === checksum)) return none
  const last = Math.max(0, ...has.map((own) => own.number))
  return last > number ? none : last
}

/** Returns a stream's last staged block, under the key that it will have once installed. */
function lastIncoming(reader: StoreReader, groupId: GroupId, stream: StreamId): StoreRow | undefined {
  const range = incomingOf(groupId, streamRange(groupId, stream))
  const [last] = [...reader.range({ ...range, reverse: true, limit: 1 })]
  return last && { key: keyOfIncoming(last.key), value: last.value }
}

/** Maps a range of blocks to its range in the staging area. */
function incomingOf(groupId: GroupId, { from, to }: StoreRange): StoreRange {
  const all = incomingEventRange(groupId)
  return { from: incomingKeyOf(groupId, from) ?? all.from, to: incomingKeyOf(groupId, to) ?? all.to }
}

/** Yields the blocks requested in `wants`, in pages. Throws StoreError `corrupt` if `wants` is malformed. */
export function* wantedPages(
  reader: StoreReader,
  groupId: GroupId,
  { offer, wants }: { readonly offer: readonly Offered[]; readonly wants: Uint8Array },
): Generator<readonly StoreRow[]> {
  const firsts = unpack(wants)
  if (!Array.isArray(firsts) || firsts.length !== offer.length) throw unreadable('answer to an offer')
  let waiting: StoreRow[] = []
  for (const [at, { stream, number }] of offer.entries()) {
    const first: unknown = firsts[at]
    if (typeof first !== 'number') throw unreadable('answer to an offer')
    if (first === none) continue
    for (const page of pagesOf(reader, eventBlockRange(groupId, stream, first, number + 1))) {
      for (const { key, value } of page) decodeBytes(key, value, 'block of events')
      waiting.push(...page)
      if (waiting.length < pageRows) continue
      yield waiting
      waiting = []
    }
  }
  if (waiting.length > 0) yield waiting
}

/** The response for a stream of which nothing has to be sent. */
const none = -1

/** The key range of a group's history, or of the part after this stream. */
function eventsAfter(groupId: GroupId, stream: Uint8Array | undefined): StoreRange {
  const all = eventsRange(groupId)
  return stream === undefined ? all : { ...all, from: streamRange(groupId, decodeStream(stream)).to }
}

function lastRowOf(reader: StoreReader, groupId: GroupId, stream: StreamId): StoreRow | undefined {
  const range = streamRange(groupId, stream)
  const [last] = [...reader.range({ ...range, reverse: true, limit: 1 })]
  return last
}

function lastBlockOf(stream: StreamId, { key, value }: StoreRow): LastBlock {
  return { stream, number: numberOfBlockKey(key), checksum: checksumOf(value) }
}

function decodeOffer(bytes: Uint8Array): Offered[] {
  const fields = unpack(bytes)
  if (!Array.isArray(fields)) throw unreadable('offer of history')
  return fields.map((entry) => {
    const [kind, key, first, number, checksum] = Array.isArray(entry) ? entry : []
    const isWhole =
      typeof kind === 'number' &&
      typeof key === 'string' &&
      typeof first === 'number' &&
      typeof number === 'number' &&
      typeof checksum === 'number'
    if (!isWhole) throw unreadable('offer of history')
    return { stream: { kind, key }, first, number, checksum }
  })
}

function decodeStream(bytes: Uint8Array): StreamId {
  const fields = unpack(bytes)
  const [kind, key] = Array.isArray(fields) ? fields : []
  if (typeof kind !== 'number' || typeof key !== 'string') throw unreadable('name of a stream')
  return { kind, key }
}

function unreadable(what: string): Error {
  return corrupt(what, 'its layout is unknown')
}
