/**
 * One level of a ledger's Merkle tree: a list of hashes that only grows.
 *
 *   key    that of a block of history: kind 0, the level as its stream      value   base:u48 hash…
 *
 * Its blocks are among those of the history, so checkpoints, snapshots and backups carry them. Hash `i` of level `l` covers
 * the events up to position `base + (i + 1) × 256^l`.
 * Invariant: as with events, the disk may be ahead of the list, and a write never shortens a block. Source: docs/reference/spec.md LEDGER2.
 */
import type { GroupId } from '../../protocol/ids.ts'
import { hashBytes, tileWidth } from '../../protocol/ledger/merkle.ts'
import type { EventsWrite } from './checkpoint.ts'
import {
  corrupt,
  decodeBytes,
  encodeBytes,
  eventBlockKey,
  numberOfBlockKey,
  streamOfBlockKey,
} from './layout.ts'
import type { StoreRange, StoreReader } from './store.ts'

/** No domain has this code for a kind of stream. */
const hashKind = 0
const baseBytes = 6
/** So many fill a page of 4 KiB. A whole tile would take three pages for the hashes of two. */
const hashesPerBlock = 126

const offsetOf = (count: number): number => baseBytes + count * hashBytes
const blockOf = (index: number): number => Math.floor(index / hashesPerBlock)

export interface HashListPlace {
  readonly reader: StoreReader
  readonly groupId: GroupId
  /** The position before that of the first leaf. */
  readonly base: number
}

export class HashList {
  readonly #place: HashListPlace
  readonly #level: number
  /** Blocks by number that are not durable, or not full. */
  readonly #open = new Map<number, Buffer>()
  #length: number
  #frozenLength: number

  /** The disk has at least `length` hashes. */
  constructor(place: HashListPlace, level: number, length: number) {
    this.#place = place
    this.#level = level
    this.#length = length
    this.#frozenLength = length
  }

  get length(): number {
    return this.#length
  }

  /** `hash`: 32 bytes as Latin-1 text, which is cheaper to make than a buffer. Throws StoreError `corrupt`. */
  push(hash: string): void {
    const number = blockOf(this.#length)
    const count = this.#length % hashesPerBlock
    let block = this.#open.get(number)
    if (block === undefined) {
      block = Buffer.alloc(offsetOf(hashesPerBlock))
      block.writeUIntBE(this.#place.base, 0, baseBytes)
      if (count > 0) block.set(this.#bytesOf(number, count))
      this.#open.set(number, block)
    }
    block.write(hash, offsetOf(count), 'latin1')
    this.#length += 1
  }

  /** A copy of the hashes with from ≤ index < to ≤ length. Throws StoreError `corrupt`. */
  read(from: number, to: number): Buffer {
    const parts: Uint8Array[] = []
    for (let number = blockOf(from); number <= blockOf(to - 1); number++) {
      const first = number * hashesPerBlock
      const bytes = this.#bytesOf(number, Math.min(hashesPerBlock, to - first))
      parts.push(bytes.subarray(offsetOf(Math.max(0, from - first))))
    }
    return Buffer.concat(parts)
  }

  /** Begins a checkpoint: the writes of all hashes so far, made as they are taken. */
  freeze(): Iterable<EventsWrite> {
    const from = this.#frozenLength
    this.#frozenLength = this.#length
    return from === this.#length ? [] : this.#writes(from, this.#length)
  }

  /** All that was frozen is durable. */
  thaw(): void {
    for (const number of this.#open.keys())
      if (number < blockOf(this.#frozenLength)) this.#open.delete(number)
  }

  *#writes(from: number, to: number): Generator<EventsWrite> {
    for (let number = blockOf(from); number <= blockOf(to - 1); number++) {
      const bytes = this.#bytesOf(number, Math.min(hashesPerBlock, to - number * hashesPerBlock))
      const stored = this.#stored(number)
      if (stored !== undefined && Buffer.compare(stored.subarray(0, bytes.length), bytes) === 0) continue
      const key = this.#keyOf(number)
      yield { key, value: encodeBytes(key, bytes), eventCount: 0 }
    }
  }

  /** A block up to its first `count` hashes. */
  #bytesOf(number: number, count: number): Uint8Array {
    const block = this.#open.get(number) ?? this.#stored(number)
    if (block === undefined || block.length < offsetOf(count))
      throw corrupt(this.#nameOf(number), 'it is missing or cut off')
    return block.subarray(0, offsetOf(count))
  }

  #stored(number: number): Uint8Array | undefined {
    const key = this.#keyOf(number)
    const value = this.#place.reader.get(key)
    return value && decodeBytes(key, value, this.#nameOf(number))
  }

  #keyOf(number: number): Uint8Array {
    return eventBlockKey(this.#place.groupId, { kind: hashKind, key: String(this.#level) }, number)
  }

  #nameOf(number: number): string {
    const position = this.#place.base + number * hashesPerBlock * tileWidth ** this.#level + 1
    return `level ${this.#level} of the ledger from position ${position}`
  }
}

/** All blocks of hashes of a group. They come before its events. */
export const hashesRange = (groupId: GroupId): StoreRange => ({
  from: eventBlockKey(groupId, { kind: hashKind, key: '' }, 0),
  to: eventBlockKey(groupId, { kind: hashKind + 1, key: '' }, 0),
})

/** Whether a key of the history is that of a block of hashes. */
export const isHashBlock = (key: Uint8Array): boolean => streamOfBlockKey(key).kind === hashKind

/** `bytes`: a block without its checksum. */
export const hashesInBlock = (bytes: Uint8Array): number => (bytes.length - baseBytes) / hashBytes

/** As `blockUpTo` in history.ts, for a block of hashes. */
export function hashesUpTo(key: Uint8Array, value: Uint8Array, position: number): Uint8Array | undefined {
  const bytes = Buffer.from(decodeBytes(key, value, 'block of the ledger'))
  const leaves = position - bytes.readUIntBE(0, baseBytes)
  const level = Number(streamOfBlockKey(key).key)
  const count = Math.floor(leaves / tileWidth ** level) - numberOfBlockKey(key) * hashesPerBlock
  if (count >= hashesInBlock(bytes)) return value
  return count > 0 ? encodeBytes(key, bytes.subarray(0, offsetOf(count))) : undefined
}
