/**
 * Reads and writes msgpack, for exactly the values that JSON has. msgpackr writes. The reader is ours, because it guards the public socket.
 *
 * The reader never throws, and trusts no declared length before it has the bytes, so it allocates no more
 * than the frame's size. It refuses extensions, binary values, non-string keys and non-finite numbers.
 *
 * Integers beyond 32 bits are written as doubles (exact up to 2^53−1), because JavaScript
 * readers turn a 64-bit integer into a BigInt. Source: msgpack specification; RFC 3629; spec WIRE2, WIRE3.
 */
import { Packr } from 'msgpackr'
import { depthMax } from '../limits.ts'
import { readUtf8 } from './utf8.ts'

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

/** msgpackr's type of options lacks `skipValues`, so they cannot be a literal in the call. */
const writerOptions = {
  useRecords: false,
  variableMapSize: true,
  // As in JSON, an undefined field is left out, and an undefined element of a list is null.
  skipValues: [undefined],
  encodeUndefinedAsNil: true,
  // A lot's item is a user's JSON, and may have a field named `toJSON`.
  useToJSON: false,
}
const packr = new Packr(writerOptions)

/** Encodes a JSON value as msgpack. The result is a copy, so that a cached frame does not keep msgpackr's whole buffer alive. */
export function writeMsgpack(value: unknown): Uint8Array {
  return new Uint8Array(packr.pack(value))
}
