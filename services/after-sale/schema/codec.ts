/**
 * Encodes plain objects as Protobuf, driven by the generated descriptors.
 *
 * The library's codec builds a message object and a BigInt per amount, which is too slow for eleven decodes an order. This one
 * covers what our schemas use: string, bytes, int64 as a number, messages and lists of messages.
 * Invariant: it writes the same bytes as the library and reads what the library writes (codec.test.ts).
 * Source: protobuf.dev, "Encoding".
 */
import { isUtf8 } from 'node:buffer'
import { type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf'

type Fields = Record<string, unknown>

type Field = { readonly name: string; readonly tag: number } & (
  | { readonly kind: 'string' | 'bytes' | 'int64'; readonly codec: undefined }
  | { readonly kind: 'message' | 'list'; readonly codec: Codec }
)

const wireType = { varint: 0, fixed64: 1, delimited: 2, fixed32: 5 }
const varintBytesMax = 10
const defaults = { string: '', bytes: Buffer.alloc(0), int64: 0, message: undefined, list: undefined }

export class Codec {
  readonly #name: string
  readonly #fields: readonly Field[]
  readonly #nested: readonly Field[]
  readonly #byNumber: (Field | undefined)[] = []
  readonly #empty: Fields

  constructor(schema: DescMessage) {
    this.#name = schema.name
    this.#fields = schema.fields.map(fieldOf)
    this.#nested = this.#fields.filter(({ codec }) => codec !== undefined)
    for (const field of this.#fields) this.#byNumber[field.tag >> 3] = field
    this.#empty = Object.fromEntries(this.#fields.map(({ kind, name }) => [name, defaults[kind]]))
  }

  /** Ignores properties that the message does not have. Throws if a nested message is missing. */
  encode(value: object): Buffer {
    writer.at = 0
    this.#write(value as Fields)
    const bytes = Buffer.allocUnsafe(writer.at)
    writer.bytes.copy(bytes, 0, 0, writer.at)
    return bytes
  }

  /** Skips unknown fields. Throws RangeError on anything malformed. Bytes in the result share memory with `data`. */
  decode(data: Uint8Array): Fields {
    const bytes = Buffer.isBuffer(data) ? data : Buffer.from(data)
    return this.#read(new Reader(bytes), bytes.length)
  }

  #write(fields: Fields): void {
    for (const { codec, kind, name, tag } of this.#fields) {
      const value = fields[name]
      if (codec === undefined) writer.scalar(tag, value as Scalar)
      else if (value === undefined) throw new Error(`${this.#name} needs its ${name}`)
      else if (kind === 'message') codec.#writeNested(tag, value as Fields)
      else for (const item of value as Fields[]) codec.#writeNested(tag, item)
    }
  }

  #writeNested(tag: number, fields: Fields): void {
    const from = writer.open(tag)
    this.#write(fields)
    writer.close(from)
  }

  #read(reader: Reader, end: number): Fields {
    const fields = Object.assign({}, this.#empty)
    for (const { kind, name } of this.#nested) if (kind === 'list') fields[name] = []
    while (reader.at < end) {
      const tag = reader.varint()
      if (tag < 8 || tag >= 2 ** 32) throw new RangeError('invalid field number')
      const field = this.#byNumber[tag >>> 3]
      if (field === undefined) reader.skip(tag & 7)
      else if (field.tag !== tag) throw new RangeError(`${field.name} has the wrong wire type`)
      else if (field.kind === 'list') (fields[field.name] as unknown[]).push(Codec.#value(reader, field))
      else fields[field.name] = Codec.#value(reader, field)
    }
    if (reader.at > end) throw new RangeError('truncated')
    for (const { name } of this.#nested)
      if (fields[name] === undefined) throw new RangeError(`${this.#name} without its ${name}`)
    return fields
  }

  static #value(reader: Reader, { codec, kind, name }: Field): unknown {
    if (codec !== undefined) return codec.#read(reader, reader.end())
    if (kind === 'string') return reader.text()
    if (kind === 'bytes') return reader.slice()
    const value = reader.varint()
    if (!Number.isSafeInteger(value)) throw new RangeError(`${name} is beyond 2^53`)
    return value
  }
}

function fieldOf(field: DescField): Field {
  const { fieldKind, localName: name, message, number, scalar } = field
  const tag = number * 8 + (scalar === ScalarType.INT64 ? wireType.varint : wireType.delimited)
  if (message !== undefined && (fieldKind === 'message' || fieldKind === 'list'))
    return { name, tag, kind: fieldKind, codec: new Codec(message) }
  if (fieldKind === 'scalar') {
    if (scalar === ScalarType.STRING) return { name, tag, kind: 'string', codec: undefined }
    if (scalar === ScalarType.BYTES) return { name, tag, kind: 'bytes', codec: undefined }
    if (scalar === ScalarType.INT64) return { name, tag, kind: 'int64', codec: undefined }
  }
  throw new Error(`${field} has a type that schema/codec.ts does not support: add it there`)
}

/** Writes UTF-8 and returns its length. For short ASCII a loop is faster than the call into Node. */
export function writeText(bytes: Buffer, at: number, text: string): number {
  const { length } = text
  if (length > 24) return bytes.write(text, at)
  for (let index = 0; index < length; index++) {
    const code = text.charCodeAt(index)
    if (code > 127) return bytes.write(text, at)
    bytes[at + index] = code
  }
  return length
}

type Scalar = string | number | Uint8Array | undefined

class Writer {
  bytes = Buffer.allocUnsafe(65_536)
  at = 0

  /** Default values are not written, as proto3 specifies. */
  scalar(tag: number, value: Scalar): void {
    if (value === undefined || value === 0) return
    if (typeof value === 'number') {
      this.#varint(tag)
      this.#varint(value)
    } else if (value.length > 0) {
      const from = this.open(tag)
      this.#reserve(value.length * 3)
      if (typeof value === 'string') this.at += writeText(this.bytes, from, value)
      else {
        this.bytes.set(value, from)
        this.at += value.length
      }
      this.close(from)
    }
  }

  /** Starts a delimited field with one byte for its length; `close` makes room if it needs more. */
  open(tag: number): number {
    this.#varint(tag)
    return ++this.at
  }

  close(from: number): void {
    const length = this.at - from
    let extra = 0
    for (let rest = length >>> 7; rest > 0; rest >>>= 7) extra++
    this.#reserve(varintBytesMax)
    if (extra > 0) this.bytes.copyWithin(from + extra, from, this.at)
    this.at = from - 1
    this.#varint(length)
    this.at += length
  }

  #varint(value: number): void {
    if (!Number.isInteger(value) || value < 0) throw new RangeError(`${value} is not a non-negative integer`)
    this.#reserve(varintBytesMax)
    let rest = value
    for (; rest > 127; rest = Math.floor(rest / 128)) this.bytes[this.at++] = (rest & 127) | 128
    this.bytes[this.at++] = rest
  }

  #reserve(length: number): void {
    if (this.at + length > this.bytes.length) this.bytes = Buffer.concat([this.bytes], 2 * (this.at + length))
  }
}

const writer = new Writer()

class Reader {
  readonly #bytes: Buffer
  at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  /** Unsigned, and exact below 2^53. A negative int64 therefore reads as too large. */
  varint(): number {
    let value = 0
    for (let count = 0, scale = 1; count < varintBytesMax; count++, scale *= 128) {
      const byte = this.#bytes[this.at++]
      if (byte === undefined) break
      value += (byte & 127) * scale
      if (byte < 128) return value
    }
    throw new RangeError('truncated')
  }

  /** Reads a length, and returns where the field ends. */
  end(): number {
    const end = this.varint() + this.at
    if (end > this.#bytes.length) throw new RangeError('truncated')
    return end
  }

  slice(): Buffer {
    const end = this.end()
    const bytes = this.#bytes.subarray(this.at, end)
    this.at = end
    return bytes
  }

  text(): string {
    const end = this.end()
    const text = this.#bytes.toString(undefined, this.at, end)
    if (text.includes('\ufffd') && !isUtf8(this.#bytes.subarray(this.at, end)))
      throw new RangeError('a text is not UTF-8')
    // PostgreSQL cannot store it. Caught here, it fails one event instead of a transaction.
    if (text.includes('\0')) throw new RangeError('a text has a zero character')
    this.at = end
    return text
  }

  skip(type: number): void {
    if (type === wireType.varint) this.varint()
    else if (type === wireType.delimited) this.at = this.end()
    else if (type === wireType.fixed64) this.at += 8
    else if (type === wireType.fixed32) this.at += 4
    else throw new RangeError(`unknown wire type ${type}`)
  }
}
