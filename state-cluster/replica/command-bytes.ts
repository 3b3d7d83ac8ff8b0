/**
 * Encodes and validates a single command, in the form used on the wire and in the log.
 *
 * The proposing process encodes a command once, and the bytes are copied into a log entry unchanged, so they
 * are validated whatever their origin. They may contain only scalars, UTF-8 text and lists. Other MessagePack
 * values (records, references) change how later bytes are read, and invalid UTF-8 is not decoded alike
 * everywhere. Bytes that pass decode to the same command on every replica, in any entry. Bids have a fast
 * path in bid-bytes.ts.
 *
 * Source: docs/internals/spec.md STORE18, LINK15; the MessagePack specification.
 */
import { CodecError, corrupt, knownHere } from '../../lib/wire/codec.ts'
import { type Command, decodeCommand, encodeCommand, type Rejected } from '../machine/index.ts'
import { packTogether, unpack } from '../storage/pack.ts'
import { bidBytesMax, writeBid } from './bid-bytes.ts'

/** The largest size of an encoded command. */
export const commandBytesMax = 512 * 1024
/** The deepest nesting of lists. */
const depthMax = 16
/** The reply to a command that cannot be encoded for the log. */
const refusal: Rejected = { ok: false, code: 'terms_invalid' }
const utf8 = new TextDecoder('utf-8', { fatal: true })
/** Scratch buffer for the bid being encoded. */
const written = new Uint8Array(bidBytesMax)

/** Encodes a command for the log, or returns a rejection if that is impossible. */
export function encodeForLog(command: Command): Uint8Array | Rejected {
  try {
    const bidEnd = command.type === 'place_bid' ? writeBid(written, command) : 0
    if (bidEnd > 0) return written.slice(0, bidEnd)
    const bytes = packTogether(encodeCommand(command))
    return commandAt(bytes, 0).command === undefined ? refusal : bytes
  } catch (error) {
    if (error instanceof CodecError || error instanceof TypeError) return refusal
    throw error
  }
}

interface CommandAt {
  /** `undefined` if only a newer version knows the command. */
  readonly command: Command | undefined
  readonly tuple: unknown
  /** The offset just after the command. */
  readonly end: number
}

/** Decodes the command at offset `at`. Throws CodecError. */
export function commandAt(bytes: Uint8Array, at: number): CommandAt {
  const end = endOfPlain(bytes, at, depthMax)
  if (!(end > 0 && end <= bytes.length)) corrupt('a command that is cut off, or not plain')
  if (end - at > commandBytesMax) corrupt(`a command of more than ${commandBytesMax} bytes`)
  const tuple = unpack(bytes.subarray(at, end))
  return { command: knownHere(() => decodeCommand(tuple)), tuple, end }
}

/** Encoded size by type byte, from 0xc0 to 0xd3. 0 marks a type that is not null, boolean or number. */
const widths: readonly number[] = [1, 0, 1, 1, 0, 0, 0, 0, 0, 0, 5, 9, 2, 3, 5, 9, 2, 3, 5, 9]

/** Returns the end offset of a value made of text, numbers, booleans, nulls and lists, or 0 for any other. */
function endOfPlain(bytes: Uint8Array, at: number, depth: number): number {
  const token = bytes[at]
  if (token === undefined) return 0
  if (token < 0x80 || token >= 0xe0) return at + 1
  if (token < 0x90) return 0
  if (token < 0xa0) return endOfList(bytes, at + 1, token - 0x90, depth)
  if (token < 0xc0) return endOfText(bytes, at + 1, token - 0xa0)
  if (token >= 0xd9 && token <= 0xdb) {
    const sizeBytes = 1 << (token - 0xd9)
    return endOfText(bytes, at + 1 + sizeBytes, sizeAt(bytes, at + 1, sizeBytes))
  }
  if (token === 0xdc) return endOfList(bytes, at + 3, sizeAt(bytes, at + 1, 2), depth)
  if (token === 0xdd) return endOfList(bytes, at + 5, sizeAt(bytes, at + 1, 4), depth)
  const width = widths[token - 0xc0] ?? 0
  return width === 0 ? 0 : at + width
}

function endOfText(bytes: Uint8Array, from: number, length: number): number {
  const end = from + length
  if (!(end <= bytes.length)) return 0
  try {
    utf8.decode(bytes.subarray(from, end))
    return end
  } catch {
    return 0
  }
}

function endOfList(bytes: Uint8Array, from: number, count: number, depth: number): number {
  let end = from
  if (depth === 0) return 0
  // Each item takes at least one byte, so an inflated count stops at the end of the buffer.
  for (let left = count; left > 0 && end !== 0; left--) end = endOfPlain(bytes, end, depth - 1)
  return end
}

/** Reads a big-endian integer. Returns NaN if the buffer ends too early. */
function sizeAt(bytes: Uint8Array, at: number, count: number): number {
  let size = 0
  for (let next = at; next < at + count; next++) size = size * 256 + (bytes[next] as number)
  return size
}
