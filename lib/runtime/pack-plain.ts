/**
 * Writes plain data as MessagePack, for rows, events, log entries and the frames between processes.
 *
 * A node writes each bid several times, and msgpackr spends much of that time on options that plain data never needs.
 * Reading is left to msgpackr.
 *
 * Invariant: the bytes are exactly those that msgpackr writes without records, because replicas of different releases
 * compare their stored bytes.
 * Source: the MessagePack specification, "Formats".
 */
import { Packr } from 'msgpackr'

/** Results are cut from a shared slab, because allocating a buffer costs more than writing a row. */
const slabBytes = 65_536
/** The longest header of a text, a list or a byte array. */
const headerBytesMax = 5
const numberBytesMax = 9
/** A shorter text is copied in JavaScript, which is faster than a call into Node. */
const longText = 64

const general = new Packr({ useRecords: false, moreTypes: false })

let slab = Buffer.allocUnsafeSlow(slabBytes)
let slabMemory = slab.buffer
let view = new DataView(slabMemory)
/** Where the value that is being written begins. Earlier bytes belong to earlier results. */
let start = 0

/** The result is never overwritten, so it may be kept. Keeping it retains the slab that it shares with other results. */
export function packPlain(value: unknown): Uint8Array {
  const end = writeValue(start, value)
  const bytes = new Uint8Array(slabMemory, start, end - start)
  start = end
  return bytes
}

/** Makes sure that `count` bytes fit at an offset. Returns that offset, which changes if the value moves to a new slab. */
function reserve(at: number, count: number): number {
  return at + count <= slab.length ? at : moveToNewSlab(at, count)
}

function moveToNewSlab(at: number, count: number): number {
  const written = slab.subarray(start, at)
  slab = Buffer.allocUnsafeSlow(Math.max(slabBytes, 2 * written.length + count))
  slabMemory = slab.buffer
  view = new DataView(slabMemory)
  start = 0
  slab.set(written)
  return written.length
}

// Each function below writes at an offset, and returns the offset after the last byte that it wrote.

function writeValue(at: number, value: unknown): number {
  if (typeof value === 'number') return writeNumber(reserve(at, numberBytesMax), value)
  if (typeof value === 'string') return writeText(at, value)
  if (value === null) return writeByte(reserve(at, 1), 0xc0)
  if (typeof value === 'boolean') return writeByte(reserve(at, 1), value ? 0xc3 : 0xc2)
  if (Array.isArray(value)) return writeList(at, value)
  if (value instanceof Uint8Array) return writeBytes(at, value)
  return copy(at, general.pack(value))
}

function writeList(from: number, list: readonly unknown[]): number {
  const { length } = list
  let at = reserve(from, headerBytesMax)
  if (length < 0x10) at = writeByte(at, 0x90 | length)
  else at = length < 0x1_0000 ? write16(at, 0xdc, length) : write32(at, 0xdd, length)

  // An iterator would allocate an object per item. Numbers and texts bypass `writeValue`, so that V8 can inline them.
  for (let next = 0; next < length; next++) {
    const item = list[next]
    if (typeof item === 'number') at = writeNumber(reserve(at, numberBytesMax), item)
    else at = typeof item === 'string' ? writeText(at, item) : writeValue(at, item)
  }
  return at
}

function writeNumber(at: number, value: number): number {
  if (value >>> 0 === value) {
    if (value < 0x80) return writeByte(at, value)
    if (value < 0x100) return write8(at, 0xcc, value)
    return value < 0x1_0000 ? write16(at, 0xcd, value) : write32(at, 0xce, value)
  }

  if (value >> 0 === value) {
    if (value >= -0x20) return writeByte(at, value)
    if (value >= -0x80) return write8(at, 0xd0, value)
    return value >= -0x8000 ? write16(at, 0xd1, value) : write32(at, 0xd2, value)
  }

  // An integer beyond 32 bits is written as a float too.
  slab[at] = 0xcb
  view.setFloat64(at + 1, value)
  return at + numberBytesMax
}

function writeText(from: number, text: string): number {
  const { length } = text
  if (length >= longText) return writeUtf8(from, text)

  // Nearly every short text is an id, so it is written as ASCII, and written again if it turns out not to be.
  const at = reserve(from, headerBytesMax + length)
  const first = writeTextHeader(at, length)
  const into = slab
  let allBits = 0
  for (let next = 0; next < length; next++) {
    const code = text.charCodeAt(next)
    into[first + next] = code
    allBits |= code
  }
  return allBits < 0x80 ? first + length : writeUtf8(at, text)
}

function writeUtf8(from: number, text: string): number {
  const size = Buffer.byteLength(text)
  const first = writeTextHeader(reserve(from, headerBytesMax + size), size)
  return first + slab.write(text, first, size)
}

function writeTextHeader(at: number, size: number): number {
  if (size < 0x20) return writeByte(at, 0xa0 | size)
  if (size < 0x100) return write8(at, 0xd9, size)
  return size < 0x1_0000 ? write16(at, 0xda, size) : write32(at, 0xdb, size)
}

function writeBytes(from: number, bytes: Uint8Array): number {
  const { length } = bytes
  const at = reserve(from, headerBytesMax + length)
  if (length < 0x100) return copy(write8(at, 0xc4, length), bytes)
  return copy(length < 0x1_0000 ? write16(at, 0xc5, length) : write32(at, 0xc6, length), bytes)
}

function copy(from: number, bytes: Uint8Array): number {
  const at = reserve(from, bytes.length)
  slab.set(bytes, at)
  return at + bytes.length
}

// The callers of these four have reserved the space. A negative value is stored as its two's complement.

function writeByte(at: number, byte: number): number {
  slab[at] = byte
  return at + 1
}

function write8(at: number, format: number, value: number): number {
  slab[at] = format
  slab[at + 1] = value
  return at + 2
}

function write16(at: number, format: number, value: number): number {
  slab[at] = format
  view.setUint16(at + 1, value)
  return at + 3
}

function write32(at: number, format: number, value: number): number {
  slab[at] = format
  view.setUint32(at + 1, value)
  return at + 5
}
