/**
 * The bytes of one history block.
 *
 *   block  chunks, in order
 *   chunk  0, length (u32), event                      one event
 *          count, length (u32), deflated columns       so many events
 *
 * An event is packed once and appended to its block as it is. The block is compressed once, when it can get no
 * more events. Blocks from release 0.5.0 and earlier may have a compressed chunk before their single events.
 *
 * Source: docs/internals/spec.md STORE9.
 */
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib'
import { fromColumns, type Tuple, toColumns } from './columns.ts'
import { packTogether, unpack, unpackTogether } from './pack.ts'
import { allocate } from './slab.ts'

const headLength = 5
/** Events that take more space than this are stored uncompressed. */
const inflatedBytesMax = 2 ** 20
/** A 4 KiB window covers a block. The default window and output buffer would be allocated and freed for every block. */
const deflation = { level: constants.Z_BEST_SPEED, windowBits: 12, memLevel: 5, chunkSize: 1_024 }

export const emptyBlock: Uint8Array = new Uint8Array(0)

/** Returns the block with these events after its own, which are not decoded. */
export function appendEvents(block: Uint8Array, tuples: readonly Tuple[]): Uint8Array {
  const events = tuples.map(packTogether)
  const longer = allocate(events.reduce((sum, { length }) => sum + headLength + length, block.length))
  longer.set(block)
  let at = block.length
  for (const event of events) at = writeChunk(longer, at, 0, event)
  return longer
}

/** Builds a finished block. Events that columns cannot hold exactly stay single. */
export function compressEvents(tuples: readonly Tuple[]): Uint8Array {
  const columns = toColumns(tuples)
  const plain = columns && packTogether(columns)
  if (plain === undefined || plain.length > inflatedBytesMax) return appendEvents(emptyBlock, tuples)
  const deflated = deflateRawSync(plain, deflation)
  const block = allocate(headLength + deflated.length)
  writeChunk(block, 0, tuples.length, deflated)
  return block
}

/** Counts a block's events without decoding them. */
export function countEvents(block: Uint8Array): number {
  let count = 0
  for (let at = 0; at < block.length; at = endOfChunk(block, at)) count += block[at] || 1
  return count
}

/** Whether a block ends with a compressed chunk. */
export const endsCompressed = (block: Uint8Array): boolean => (block[lastChunkAt(block)] ?? 0) > 0

/** Decodes a block's events. Throws if they are malformed. */
export function readEvents(block: Uint8Array): Tuple[] {
  const tuples: Tuple[] = []
  for (let at = 0; at < block.length; at = endOfChunk(block, at)) {
    const bytes = block.subarray(at + headLength, endOfChunk(block, at))
    if (block[at] === 0) tuples.push(unpackTogether(bytes) as Tuple)
    else tuples.push(...fromColumns(unpack(inflateRawSync(bytes, { maxOutputLength: inflatedBytesMax }))))
  }
  return tuples
}

/** Decodes only the chunk that has a block's last event. */
export const readLastEvent = (block: Uint8Array): Tuple | undefined =>
  readEvents(block.subarray(lastChunkAt(block))).at(-1)

function lastChunkAt(block: Uint8Array): number {
  let last = 0
  for (let at = 0; at < block.length; at = endOfChunk(block, at)) last = at
  return last
}

/** The length can be trusted, because the block's checksum has been verified. */
function endOfChunk(block: Uint8Array, at: number): number {
  let length = 0
  for (let byte = 1; byte < headLength; byte++) length = 256 * length + (block[at + byte] as number)
  return at + headLength + length
}

function writeChunk(block: Uint8Array, at: number, count: number, bytes: Uint8Array): number {
  block[at] = count
  for (let byte = 1; byte < headLength; byte++) block[at + byte] = bytes.length >>> (32 - 8 * byte)
  block.set(bytes, at + headLength)
  return at + headLength + bytes.length
}
