/**
 * Encodes and parses FIX messages: `8=FIX.4.4|9=LENGTH|35=TYPE|…|10=CHECKSUM|`, where | is the SOH byte (1).
 *
 * The reader returns only messages with a correct length and checksum. A garbled message is skipped, and
 * later shows as a sequence gap. At most one message of `messageBytesMax` is buffered.
 * Source: FIX 4.4 specification, volume 2, "Message format", "Garbled message".
 */
import { tag } from './tags.ts'

/** Bytes of one message, enough for a Logon with the longest token. A larger message ends the session. */
export const messageBytesMax = 16 * 1024

export const fixVersion = 'FIX.4.4'

export type Field = readonly [tag: number, value: string | number]

const soh = 1
const mark = String.fromCharCode(soh)
const beginning = Buffer.from('8=FIX')
const header = new RegExp(`^8=(FIX[A-Z]{0,2}\\.\\d\\.\\d)${mark}9=(\\d{1,9})${mark}`)
const trailer = new RegExp(`^10=(\\d{3})${mark}$`)
/** Bytes within which a message must state its version and length. Otherwise it counts as garbled. */
const headerBytesMax = 32
/** `10=123|` */
const trailerBytes = 7
/** Maps each length field to its data field, whose value may contain any byte. */
const dataAfter = new Map([
  [90, 91],
  [93, 89],
  [95, 96],
  [212, 213],
  [348, 349],
  [350, 351],
  [352, 353],
  [354, 355],
  [356, 357],
  [358, 359],
  [360, 361],
  [362, 363],
  [364, 365],
])

export class FixMessage {
  readonly version: string
  readonly fields: readonly (readonly [tag: number, value: string])[]

  constructor(version: string, fields: FixMessage['fields']) {
    this.version = version
    this.fields = fields
  }

  get type(): string {
    return this.get(tag.msgType) ?? ''
  }

  /** The first value of a field. */
  get(wanted: number): string | undefined {
    return this.fields.find(([one]) => one === wanted)?.[1]
  }

  /** All values of a field, as in a repeating group. */
  all(wanted: number): readonly string[] {
    return this.fields.flatMap(([one, value]) => (one === wanted ? [value] : []))
  }

  /** The field as a whole number, or `undefined` if it is missing or not one. */
  number(wanted: number): number | undefined {
    return readWholeNumber(this.get(wanted) ?? '')
  }

  isSet(wanted: number): boolean {
    return this.get(wanted) === 'Y'
  }
}

/** Returns `undefined` unless the text is only digits and fits a safe integer. */
export function readWholeNumber(text: string): number | undefined {
  const value = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN
  return Number.isSafeInteger(value) ? value : undefined
}

/** One result of parsing. After `too_large` the stream cannot be resynchronised. */
export type Read = FixMessage | 'garbled' | 'too_large'

export class FixReader {
  #kept: Buffer = Buffer.alloc(0)

  push(chunk: Uint8Array): readonly Read[] {
    const read: Read[] = []
    let bytes = this.#kept.length === 0 ? Buffer.from(chunk) : Buffer.concat([this.#kept, chunk])
    for (;;) {
      const step = next(bytes)
      if (step === undefined) break
      if (step.read !== undefined) read.push(step.read)
      if (step.read === 'too_large') break
      bytes = bytes.subarray(step.bytes)
    }
    // Copy the remainder, because a small slice would keep the whole chunk in memory.
    this.#kept = Buffer.from(bytes)
    return read
  }
}

interface Step {
  readonly read?: Read
  /** How many bytes were consumed from the start of the buffer. */
  readonly bytes: number
}

/** Parses the next message. Returns `undefined` if more bytes are needed. */
function next(bytes: Buffer): Step | undefined {
  if (bytes.length < beginning.length) return undefined
  if (!bytes.subarray(0, beginning.length).equals(beginning))
    return { read: 'garbled', bytes: restart(bytes) }
  const [begun, version = '', length = ''] = header.exec(bytes.toString('latin1', 0, headerBytesMax)) ?? []
  if (begun === undefined)
    return bytes.length < headerBytesMax ? undefined : { read: 'garbled', bytes: restart(bytes) }
  if (Number(length) > messageBytesMax) return { read: 'too_large', bytes: 0 }
  const end = begun.length + Number(length)
  if (bytes.length < end + trailerBytes) return undefined
  const [, checksum] = trailer.exec(bytes.toString('latin1', end, end + trailerBytes)) ?? []
  if (checksum === undefined) return skipToTrailer(bytes, end)
  const isRight = bytes[end - 1] === soh && Number(checksum) === sumOf(bytes.subarray(0, end))
  const fields = isRight ? fieldsOf(bytes.subarray(begun.length, end)) : undefined
  if (fields === undefined) return { read: 'garbled', bytes: end + trailerBytes }
  return { read: new FixMessage(version, fields), bytes: end + trailerBytes }
}

/**
 * Skips a message with a wrong BodyLength, through the first CheckSum after its declared end. A length that is too large therefore
 * takes the next message with it, as in QuickFIX; both are requested again as a gap.
 */
function skipToTrailer(bytes: Buffer, end: number): Step | undefined {
  const at = bytes.indexOf(`${mark}10=`, end - 1)
  const last = at === -1 ? -1 : bytes.indexOf(soh, at + 1)
  if (last !== -1) return { read: 'garbled', bytes: last + 1 }
  return bytes.length > end + messageBytesMax ? { read: 'too_large', bytes: 0 } : undefined
}

/** Returns the next offset at which a message could start. */
function restart(bytes: Buffer): number {
  const at = bytes.indexOf(beginning, 1)
  return at === -1 ? Math.max(1, bytes.length - beginning.length + 1) : at
}

function sumOf(bytes: Uint8Array): number {
  let sum = 0
  for (const byte of bytes) sum += byte
  return sum % 256
}

/** Splits a body into fields. Returns `undefined` if it is malformed or does not start with MsgType. */
function fieldsOf(body: Buffer): FixMessage['fields'] | undefined {
  const fields: [number, string][] = []
  let dataTag: number | undefined
  let dataBytes = 0
  for (let at = 0; at < body.length;) {
    const equals = body.indexOf(0x3d, at)
    const name = equals === -1 ? '' : body.toString('latin1', at, equals)
    // Zero and negative tags are well framed. They get a Reject later.
    if (!/^(0|-?[1-9]\d{0,8})$/.test(name)) return undefined
    const number = Number(name)
    const end = number === dataTag ? equals + 1 + dataBytes : body.indexOf(soh, equals)
    if (end === -1 || body[end] !== soh) return undefined
    const value = body.toString('latin1', equals + 1, end)
    fields.push([number, value])
    dataTag = dataAfter.get(number)
    dataBytes = dataTag === undefined ? 0 : (readWholeNumber(value) ?? -1)
    if (dataBytes < 0) return undefined
    at = end + 1
  }
  return fields[0]?.[0] === tag.msgType ? fields : undefined
}

/** Encodes a message. `fields` must start with MsgType. */
export function encodeMessage(fields: readonly Field[], version = fixVersion): Buffer {
  const body = fields.map(([name, value]) => `${name}=${value}${mark}`).join('')
  const text = `8=${version}${mark}9=${body.length}${mark}${body}`
  const bytes = Buffer.from(text, 'latin1')
  return Buffer.concat([bytes, Buffer.from(`10=${String(sumOf(bytes)).padStart(3, '0')}${mark}`)])
}

/** Epoch milliseconds as `20261221-04:00:00.000`. */
export function timestamp(atMs: number): string {
  return new Date(atMs).toISOString().replaceAll('-', '').replace('T', '-').replace('Z', '')
}

/** Reads `20261221-04:00:00` with an optional fraction, to the millisecond. Returns `undefined` if it is not a valid time. */
export function readTimestamp(text: string): number | undefined {
  const parts = /^(\d{4})(\d\d)(\d\d)-(\d\d:\d\d):([0-5]\d|60)(?:\.(\d{1,12}))?$/.exec(text)
  if (parts === null) return undefined
  const [, year, month, day, time, seconds, fraction = ''] = parts
  const minuteMs = Date.parse(`${year}-${month}-${day}T${time}Z`)
  // Date.parse turns 30 February into a day in March.
  if (new Date(minuteMs).getUTCDate() !== Number(day)) return undefined
  return minuteMs + Number(seconds) * 1_000 + Number(fraction.padEnd(3, '0').slice(0, 3))
}
