/**
 * A msgpack reader and writer for exactly the values that JSON has.
 *
 * The reader never throws, and trusts no declared length before it has the bytes, so it allocates no more
 * than the frame's size. It refuses extensions, binary values, non-string keys and non-finite numbers.
 *
 * Integers beyond 32 bits are written as doubles (exact up to 2^53−1), as msgpackr does, because JavaScript
 * readers turn a 64-bit integer into a BigInt. Source: msgpack specification; RFC 3629; spec WIRE2, WIRE3.
 */
import { depthMax } from '../limits.ts'
import { readUtf8, utf8Length, writeUtf8 } from './utf8.ts'

export type MsgpackRead =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly code: 'malformed_msgpack' | 'too_deep'; readonly message: string }

const two32 = 0x1_0000_0000

/**
 * A fixed-size cache of field names, indexed by length and by first and last byte. Nearly every key is one of
 * a few, and reusing the string saves an allocation and a lookup.
 */
const nameSlots = 256
const nameLengthMax = 31
const names: string[] = /* @__PURE__ */ Array.from({ length: nameSlots }, () => '')

function readName(bytes: Uint8Array, from: number, to: number): string | undefined {
  const length = to - from
  if (length === 0 || length > nameLengthMax) return readUtf8(bytes, from, to)
  const slot = (31 * length + 7 * (bytes[from] as number) + (bytes[to - 1] as number)) % nameSlots
  const known = names[slot] as string
  let isKnown = known.length === length
  for (let at = 0; isKnown && at < length; at += 1) isKnown = known.charCodeAt(at) === bytes[from + at]
  if (isKnown) return known
  const name = readUtf8(bytes, from, to)
  // A non-ASCII name never matches its bytes one by one, so caching it would be useless.
  if (name?.length === length) names[slot] = name
  return name
}

class Reader {
  readonly #bytes: Uint8Array
  readonly #view: DataView
  readonly #levelsMax: number
  #at = 0
  /** The first error. Once it is set, every read returns `undefined`. */
  fault: string | undefined
  isTooDeep = false

  constructor(bytes: Uint8Array, levelsMax: number) {
    this.#levelsMax = levelsMax
    this.#bytes = bytes
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  }

  get hasMore(): boolean {
    return this.#at < this.#bytes.length
  }

  #fail(fault: string): undefined {
    this.fault ??= `${fault} at byte ${this.#at}`
    return undefined
  }

  /** Consumes `length` bytes and returns their offset, or −1 if the input is too short. */
  #take(length: number): number {
    const start = this.#at
    if (length > this.#bytes.length - start) {
      this.#fail('the frame ends too early')
      return -1
    }
    this.#at = start + length
    return start
  }

  #unsigned(size: 1 | 2 | 4 | 8): number {
    const start = this.#take(size)
    if (start < 0) return 0
    if (size === 1) return this.#view.getUint8(start)
    if (size === 2) return this.#view.getUint16(start)
    if (size === 4) return this.#view.getUint32(start)
    return this.#view.getUint32(start) * two32 + this.#view.getUint32(start + 4)
  }

  #signed(size: 1 | 2 | 4 | 8): number {
    const start = this.#take(size)
    if (start < 0) return 0
    if (size === 1) return this.#view.getInt8(start)
    if (size === 2) return this.#view.getInt16(start)
    if (size === 4) return this.#view.getInt32(start)
    return this.#view.getInt32(start) * two32 + this.#view.getUint32(start + 4)
  }

  #float(size: 4 | 8): number | undefined {
    const start = this.#take(size)
    if (start < 0) return undefined
    const value = size === 4 ? this.#view.getFloat32(start) : this.#view.getFloat64(start)
    return Number.isFinite(value) ? value : this.#fail('a number is not finite')
  }

  #text(length: number): string | undefined {
    const start = this.#take(length)
    if (start < 0) return undefined
    return readUtf8(this.#bytes, start, start + length) ?? this.#fail('text is not UTF-8')
  }

  /** Whether a container of `count` values is within the depth limit and could fit in the remaining bytes. */
  #mayEnter(count: number, depth: number): boolean {
    if (depth >= this.#levelsMax) {
      this.isTooDeep = true
      this.#fail('too deep')
      return false
    }
    if (count > this.#bytes.length - this.#at) {
      this.#fail('the frame ends too early')
      return false
    }
    return true
  }

  #array(count: number, depth: number): unknown[] | undefined {
    if (!this.#mayEnter(count, depth)) return undefined
    const list: unknown[] = []
    for (let left = count; left > 0 && this.fault === undefined; left -= 1) list.push(this.read(depth + 1))
    return list
  }

  #key(): string | undefined {
    const tag = this.#unsigned(1)
    let length: number
    if (tag >= 0xa0 && tag < 0xc0) length = tag & 0x1f
    else if (tag === 0xd9) length = this.#unsigned(1)
    else if (tag === 0xda) length = this.#unsigned(2)
    else if (tag === 0xdb) length = this.#unsigned(4)
    else return this.#fail('a key is not text')
    const start = this.#take(length)
    if (start < 0) return undefined
    return readName(this.#bytes, start, start + length) ?? this.#fail('text is not UTF-8')
  }

  #map(count: number, depth: number): Record<string, unknown> | undefined {
    if (!this.#mayEnter(2 * count, depth)) return undefined
    const map: Record<string, unknown> = {}
    for (let left = count; left > 0 && this.fault === undefined; left -= 1) {
      const key = this.#key()
      if (key === undefined) return undefined
      const value = this.read(depth + 1)
      if (key === '__proto__')
        Object.defineProperty(map, key, { value, enumerable: true, configurable: true })
      else map[key] = value
    }
    return map
  }

  read(depth: number): unknown {
    const tag = this.#unsigned(1)
    if (this.fault !== undefined) return undefined
    if (tag < 0x80) return tag
    if (tag < 0x90) return this.#map(tag & 0x0f, depth)
    if (tag < 0xa0) return this.#array(tag & 0x0f, depth)
    if (tag < 0xc0) return this.#text(tag & 0x1f)
    if (tag >= 0xe0) return tag - 0x100
    switch (tag) {
      case 0xc0:
        return null
      case 0xc2:
        return false
      case 0xc3:
        return true
      case 0xca:
        return this.#float(4)
      case 0xcb:
        return this.#float(8)
      case 0xcc:
        return this.#unsigned(1)
      case 0xcd:
        return this.#unsigned(2)
      case 0xce:
        return this.#unsigned(4)
      case 0xcf:
        return this.#unsigned(8)
      case 0xd0:
        return this.#signed(1)
      case 0xd1:
        return this.#signed(2)
      case 0xd2:
        return this.#signed(4)
      case 0xd3:
        return this.#signed(8)
      case 0xd9:
        return this.#text(this.#unsigned(1))
      case 0xda:
        return this.#text(this.#unsigned(2))
      case 0xdb:
        return this.#text(this.#unsigned(4))
      case 0xdc:
        return this.#array(this.#unsigned(2), depth)
      case 0xdd:
        return this.#array(this.#unsigned(4), depth)
      case 0xde:
        return this.#map(this.#unsigned(2), depth)
      case 0xdf:
        return this.#map(this.#unsigned(4), depth)
      default:
        return this.#fail('binary, extension and reserved types are not taken')
    }
  }
}

/** Reads one value that spans all of `bytes`. Never throws. The result holds no reference to `bytes`. */
export function readMsgpack(bytes: Uint8Array, levelsMax: number = depthMax): MsgpackRead {
  const reader = new Reader(bytes, levelsMax)
  const value = reader.read(0)
  if (reader.isTooDeep)
    return {
      ok: false,
      code: 'too_deep',
      message: `at most ${levelsMax} levels of arrays and objects are allowed`,
    }
  const fault = reader.fault ?? (reader.hasMore ? 'bytes follow the value' : undefined)
  return fault === undefined ? { ok: true, value } : { ok: false, code: 'malformed_msgpack', message: fault }
}

class Writer {
  #bytes = new Uint8Array(1024)
  #view = new DataView(this.#bytes.buffer)
  #at = 0

  /** Returns a copy of the bytes written since the last call. */
  take(): Uint8Array {
    const written = this.#bytes.slice(0, this.#at)
    this.#at = 0
    return written
  }

  /** Drops the remains of a write that threw. */
  reset(): void {
    this.#at = 0
  }

  #room(length: number): number {
    const start = this.#at
    const end = start + length
    if (end > this.#bytes.length) {
      const grown = new Uint8Array(Math.max(end, 2 * this.#bytes.length))
      grown.set(this.#bytes)
      this.#bytes = grown
      this.#view = new DataView(grown.buffer)
    }
    this.#at = end
    return start
  }

  #tag(tag: number): void {
    const start = this.#room(1)
    this.#bytes[start] = tag
  }

  /** A tag, then an unsigned integer of 1, 2 or 4 bytes. */
  #sized(tag: number, value: number, size: 1 | 2 | 4): void {
    const start = this.#room(1 + size)
    this.#bytes[start] = tag
    if (size === 1) this.#view.setUint8(start + 1, value)
    else if (size === 2) this.#view.setUint16(start + 1, value)
    else this.#view.setUint32(start + 1, value)
  }

  #number(value: number): void {
    if (!Number.isInteger(value) || value >= two32 || value < -0x8000_0000) {
      // Integers beyond 32 bits are written as doubles, because msgpackr reads a 64-bit integer as a BigInt.
      const start = this.#room(9)
      this.#bytes[start] = 0xcb
      this.#view.setFloat64(start + 1, value)
    } else if (value >= 0) {
      if (value < 0x80) this.#tag(value)
      else if (value < 0x100) this.#sized(0xcc, value, 1)
      else if (value < 0x1_0000) this.#sized(0xcd, value, 2)
      else this.#sized(0xce, value, 4)
    } else if (value >= -0x20) this.#tag(0x100 + value)
    else if (value >= -0x80) this.#sized(0xd0, value, 1)
    else if (value >= -0x8000) this.#sized(0xd1, value, 2)
    else this.#sized(0xd2, value, 4)
  }

  #text(text: string): void {
    const length = utf8Length(text)
    if (length < 0x20) this.#tag(0xa0 | length)
    else if (length < 0x100) this.#sized(0xd9, length, 1)
    else if (length < 0x1_0000) this.#sized(0xda, length, 2)
    else this.#sized(0xdb, length, 4)
    const start = this.#room(length)
    writeUtf8(text, this.#bytes, start)
  }

  #head(small: number, wide: number, count: number): void {
    if (count < 0x10) this.#tag(small | count)
    else if (count < 0x1_0000) this.#sized(wide, count, 2)
    else this.#sized(wide + 1, count, 4)
  }

  #map(value: object): void {
    const entries = Object.entries(value)
    let count = 0
    for (const entry of entries) if (entry[1] !== undefined) count += 1
    this.#head(0x80, 0xde, count)
    for (const [key, inner] of entries) {
      if (inner === undefined) continue
      this.#text(key)
      this.write(inner)
    }
  }

  write(value: unknown): void {
    if (typeof value === 'string') this.#text(value)
    else if (typeof value === 'number') this.#number(value)
    else if (typeof value === 'boolean') this.#tag(value ? 0xc3 : 0xc2)
    else if (value === null || value === undefined) this.#tag(0xc0)
    else if (Array.isArray(value)) {
      this.#head(0x90, 0xdc, value.length)
      for (const inner of value) this.write(inner)
    } else if (typeof value === 'object') this.#map(value)
    else throw new TypeError(`a ${typeof value} has no msgpack form here`)
  }
}

const writer = /* @__PURE__ */ new Writer()

/**
 * Encodes a JSON value as msgpack, omitting `undefined` fields as JSON does. Throws a TypeError for any other
 * value, which is a bug in the caller.
 */
export function writeMsgpack(value: unknown): Uint8Array {
  try {
    writer.write(value)
  } catch (error) {
    writer.reset()
    throw error
  }
  return writer.take()
}
