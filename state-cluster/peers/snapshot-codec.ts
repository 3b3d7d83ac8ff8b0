/**
 * Encodes the frames and rows of a snapshot transfer. Every tuple starts with a stream id, which the sender
 * chooses and which is unique on its connection.
 *
 *     begin  [stream, raft message MsgSnap]      credit [stream, chunks stored]
 *     chunk  [stream, sequence, crc32] + rows    done   [stream]
 *     end    [stream, chunks, rows, crc32]       abort  [stream, by the sender, reason]
 *     question [stream] + bytes                  answer [stream] + bytes
 *
 *     rows:  | key length u32 | key | value length u32 | value | …
 *
 * Each chunk's crc32 continues from the previous chunk's, so it covers all rows so far and their order. The
 * end frame repeats the last one. Decoded rows are views into their frame, not copies.
 */
import { type Codec, count, flag, integer, record, text, type ValueOf } from '../../lib/wire/codec.ts'
import { malformed, packed, unpacked } from '../../lib/wire/tuples.ts'

export interface SnapshotRow {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

/** The abort reason of a receiver that is not accepting snapshots now. All other reasons are free text. */
export const notNow = 'not now'

/** Bytes of a row beyond key and value. */
const rowOverheadBytes = 8
const prefixBytes = 4
const reasonLengthMax = 1_000
const checksum = integer(0, 0xffffffff)

const streamHead = record('snapshot', { stream: count })
/** `sequence`: 0, 1, 2 … */
const chunkHead = record('snapshot chunk', { stream: count, sequence: count, checksum })
const end = record('snapshot end', { stream: count, chunks: count, rows: count, checksum })
const credit = record('snapshot credit', { stream: count, chunks: count })
const abort = record('snapshot abort', { stream: count, bySender: flag, reason: text(reasonLengthMax) })

export type ChunkHead = ValueOf<typeof chunkHead>
export type SnapshotEnd = ValueOf<typeof end>
export type SnapshotAbort = ValueOf<typeof abort>

export function rowBytes(row: SnapshotRow): number {
  return rowOverheadBytes + row.key.length + row.value.length
}

/** Writes the row at offset `at`, where `rowBytes(row)` must fit, and returns the offset after it. */
export function writeRow(buffer: Buffer, at: number, row: SnapshotRow): number {
  let end = buffer.writeUInt32BE(row.key.length, at)
  buffer.set(row.key, end)
  end = buffer.writeUInt32BE(row.value.length, end + row.key.length)
  buffer.set(row.value, end)
  return end + row.value.length
}

/** Throws `malformed`. */
export function decodeRows(bytes: Uint8Array): SnapshotRow[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const rows: SnapshotRow[] = []
  let at = 0
  const piece = () => {
    const start = at + 4
    const end = start <= bytes.length ? start + view.getUint32(at) : Number.POSITIVE_INFINITY
    if (end > bytes.length) throw malformed('snapshot: a row is cut off')
    at = end
    return bytes.subarray(start, end)
  }
  while (at < bytes.length) rows.push({ key: piece(), value: piece() })
  return rows
}

export function encodeBegin(stream: number, message: readonly Uint8Array[]): Uint8Array[] {
  return withHead(streamHead, { stream }, message)
}

/** Throws `malformed`, like all that follow. */
export function decodeBegin(body: Uint8Array): { stream: number; message: Uint8Array } {
  const { head, rest } = splitHead(streamHead, body)
  return { stream: head.stream, message: rest }
}

/** A question or the answer to it; one question of a stream is open at a time. */
export function encodeAsked(stream: number, bytes: Uint8Array): Uint8Array[] {
  return withHead(streamHead, { stream }, [bytes])
}

export function decodeAsked(body: Uint8Array): { stream: number; bytes: Uint8Array } {
  const { head, rest } = splitHead(streamHead, body)
  return { stream: head.stream, bytes: rest }
}

export function encodeChunk(head: ChunkHead, rows: Uint8Array): Uint8Array[] {
  return withHead(chunkHead, head, [rows])
}

export function decodeChunk(body: Uint8Array): { head: ChunkHead; rows: Uint8Array } {
  const { head, rest } = splitHead(chunkHead, body)
  return { head, rows: rest }
}

export const encodeEnd = (value: SnapshotEnd): Uint8Array => packed(end, value)
export const decodeEnd = (body: Uint8Array): SnapshotEnd => unpacked(end, body)

export const encodeCredit = (stream: number, chunks: number): Uint8Array => packed(credit, { stream, chunks })
export const decodeCredit = (body: Uint8Array): ValueOf<typeof credit> => unpacked(credit, body)

export const encodeDone = (stream: number): Uint8Array => packed(streamHead, { stream })
export const decodeDone = (body: Uint8Array): number => unpacked(streamHead, body).stream

export function encodeAbort(value: SnapshotAbort): Uint8Array {
  return packed(abort, { ...value, reason: value.reason.slice(0, reasonLengthMax) })
}
export const decodeAbort = (body: Uint8Array): SnapshotAbort => unpacked(abort, body)

/** | head length u32 | head | rest … */
function withHead<Head>(codec: Codec<Head>, value: Head, rest: readonly Uint8Array[]): Uint8Array[] {
  const head = packed(codec, value)
  const prefix = Buffer.allocUnsafe(prefixBytes)
  prefix.writeUInt32BE(head.length, 0)
  return [prefix, head, ...rest]
}

function splitHead<Head>(codec: Codec<Head>, body: Uint8Array): { head: Head; rest: Uint8Array } {
  if (body.length < prefixBytes) throw malformed('snapshot: too short')
  const end = prefixBytes + new DataView(body.buffer, body.byteOffset, prefixBytes).getUint32(0)
  if (end > body.length) throw malformed('snapshot: the head is cut off')
  return { head: unpacked(codec, body.subarray(prefixBytes, end)), rest: body.subarray(end) }
}
