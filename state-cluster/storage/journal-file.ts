/**
 * The format of one journal file.
 *
 *   file    | "MARTLOG1" | salt 8 | size 8 | record | record | …   records begin at multiples of 8
 *   record  | crc 4 | length 4 | count 4 | writes: | key length 2 | key | value length 4 | value | …
 *
 * `count` is the record's sequence number in its file. A value length of ffffffff deletes the key. Checksums
 * are seeded with a random salt per file, so neither old contents of a reused file nor user text can pass as
 * a record. Files are preallocated and end in zeros or old records, so a shorter file has been truncated.
 *
 * A record is read whole or not at all. An incomplete last record marks the end of the journal. A damaged
 * record that is followed by others throws StoreError `data_damaged`.
 *
 * Source: docs/internals/spec.md STORE22.
 */
import { dirname } from 'node:path'
import { crc32 } from '../../lib/runtime/checksum.ts'
import { fileFault } from './data-file.ts'
import type { StoreError, StoreWrite } from './store.ts'

const magic = 'MARTLOG1'
export const saltBytes = 8
export const headBytes = magic.length + saltBytes + 8
const recordHeadBytes = 12
const removed = 0xffff_ffff
/** When searching past a damaged record, sequence numbers up to this far ahead are plausible. */
const countsAheadMax = 2 ** 20
const zeros = Buffer.alloc(4_096)

/** Builds a file header. `size` is the preallocated size, below which the file never shrinks. */
export function headOf(salt: Uint8Array, size: number): Buffer {
  const head = Buffer.alloc(headBytes)
  head.write(magic, 'latin1')
  head.set(salt, magic.length)
  head.writeDoubleBE(size, magic.length + saltBytes)
  return head
}

/** The journal is a subfolder, so the recovery advice refers to its parent. */
const damaged = (path: string, how: string): StoreError =>
  fileFault('data_damaged', path, how, dirname(dirname(path)))

/** Throws StoreError `data_damaged`. */
export function saltOf(file: Buffer, path: string): Uint8Array {
  if (file.length < headBytes || file.toString('latin1', 0, magic.length) !== magic)
    throw damaged(path, file.length === 0 ? 'is empty' : 'has no description at its beginning')
  if (!(file.length >= file.readDoubleBE(magic.length + saltBytes))) throw damaged(path, 'is cut short')
  return Uint8Array.from(file.subarray(magic.length, magic.length + saltBytes))
}

interface EncodedRecord {
  readonly bytes: Buffer
  /** The offset of each write's value in the record, or −1 for a deletion. */
  readonly valuesAt: readonly number[]
}

const aligned = (length: number): number => (length + 7) & ~7

/** The size of a record with these writes, before alignment. */
export function recordBytes(writes: readonly StoreWrite[]): number {
  let length = recordHeadBytes
  for (const { key, value } of writes) length += 6 + key.length + (value?.length ?? 0)
  return length
}

export function encodeRecord(
  writes: readonly StoreWrite[],
  { salt, count }: { readonly salt: Uint8Array; readonly count: number },
): EncodedRecord {
  const length = recordBytes(writes)
  const bytes = Buffer.alloc(aligned(length))
  bytes.writeUInt32BE(length, 4)
  bytes.writeUInt32BE(count, 8)
  const valuesAt: number[] = []
  let at = recordHeadBytes
  for (const { key, value } of writes) {
    at = bytes.writeUInt16BE(key.length, at)
    bytes.set(key, at)
    at = bytes.writeUInt32BE(value?.length ?? removed, at + key.length)
    valuesAt.push(value === undefined ? -1 : at)
    if (value === undefined) continue
    bytes.set(value, at)
    at += value.length
  }
  bytes.writeUInt32BE(crc32(bytes.subarray(4, length), crc32(salt)), 0)
  return { bytes, valuesAt }
}

interface FoundRecord {
  readonly at: number
  readonly length: number
}

/** Returns the record at offset `at` if it is intact and has sequence number `count`. */
function recordAt(file: Buffer, at: number, salt: Uint8Array, count: number): FoundRecord | undefined {
  if (at + recordHeadBytes > file.length || file.readUInt32BE(at + 8) !== count) return undefined
  const length = file.readUInt32BE(at + 4)
  if (length < recordHeadBytes || at + length > file.length) return undefined
  const isWhole = file.readUInt32BE(at) === crc32(file.subarray(at + 4, at + length), crc32(salt))
  return isWhole ? { at, length } : undefined
}

/** A write and the file offset of its value. Its bytes point into the file's buffer, so copy them. */
export interface PlacedWrite extends StoreWrite {
  readonly valueAt: number
}

function* writesIn(file: Buffer, { at: begin, length }: FoundRecord): Generator<PlacedWrite> {
  const end = begin + length
  for (let at = begin + recordHeadBytes; at < end;) {
    const valueAt = at + 2 + file.readUInt16BE(at) + 4
    const key = file.subarray(at + 2, valueAt - 4)
    const valueLength = file.readUInt32BE(valueAt - 4)
    const isRemoved = valueLength === removed
    at = isRemoved ? valueAt : valueAt + valueLength
    yield { key, value: isRemoved ? undefined : file.subarray(valueAt, at), valueAt }
  }
}

export interface FileContent {
  /** The offset after the last record. */
  readonly end: number
  /** Number of records. */
  readonly count: number
}

/**
 * Calls `take` for each write in a file, in order. `end` is the offset at which the records must end, or
 * `undefined` for the last file, whose end is not known. Throws StoreError `data_damaged`.
 */
export function readRecords(
  file: Buffer,
  { end, path }: { readonly end: number | undefined; readonly path: string },
  take: (write: PlacedWrite) => void,
): FileContent {
  const salt = saltOf(file, path)
  let at = headBytes
  let count = 0
  for (; at !== end; count++) {
    const record = recordAt(file, at, salt, count)
    if (record === undefined) break
    for (const write of writesIn(file, record)) take(write)
    at += aligned(record.length)
  }
  const isCutOff = end !== undefined && at !== end
  // A file always has a first record, because that is written before the file is renamed into place.
  if (isCutOff || count === 0 || (end === undefined && hasRecordAfter(file, { at, salt, count })))
    throw damaged(path, `is damaged at byte ${at}`)
  return { end: at, count }
}

/** Whether a valid record follows the apparent end, which means that the disk has lost the data between. */
function hasRecordAfter(
  file: Buffer,
  { at, salt, count }: { readonly at: number; readonly salt: Uint8Array; readonly count: number },
): boolean {
  for (let next = at + 8; next + recordHeadBytes <= file.length; next += 8) {
    const later = file.readUInt32BE(next + 8)
    // Skip zeros, which fill most of a file. No record starts there, because its length is never zero.
    if (later === 0 && file.subarray(next, next + zeros.length).equals(zeros)) {
      next += zeros.length - 8
      continue
    }
    const isPlausible = later > count && later <= count + countsAheadMax
    if (isPlausible && recordAt(file, next, salt, later) !== undefined) return true
  }
  return false
}
