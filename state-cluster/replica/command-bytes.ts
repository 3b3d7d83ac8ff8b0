/**
 * The bytes of one command, as they travel and as the log holds them.
 *
 * A command is written once, by the process that proposes it, and its bytes become a part of an entry as they are. So
 * they are checked wherever they come from. They are text, numbers and lists alone: other MessagePack values (records,
 * references) change how the bytes after them are read, and text that is no UTF-8 is not read alike everywhere. And
 * `apply` can read them. Bids have a way of their own, in bid-bytes.ts; joining commands is left to command-batch.ts.
 *
 * Invariant: bytes that pass here decode to the same command at every replica, in whatever entry they stand.
 * Source: docs/reference/spec.md STORE18, LINK15; the MessagePack specification.
 */
import { CodecError, corrupt, knownHere } from '../../lib/wire/codec.ts'
import { type Command, decodeCommand, encodeCommand, type Rejected } from '../machine/index.ts'
import { packTogether, unpack } from '../storage/pack.ts'
import { bidBytesMax, writeBid } from './bid-bytes.ts'

/** No command is longer, in bytes. */
export const commandBytesMax = 512 * 1024
/** Of lists within lists. */
const depthMax = 16
/** The reply to a command that no log can hold. */
const refusal: Rejected = { ok: false, code: 'terms_invalid' }
const utf8 = new TextDecoder('utf-8', { fatal: true })
/** Of the bid that is being written. */
const written = new Uint8Array(bidBytesMax)

/** The command as the log holds it, or the reply to one that no log can hold. */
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
  /** `undefined`: only a newer version knows it. */
  readonly command: Command | undefined
  readonly tuple: unknown
  /** Where it ends. */
  readonly end: number
}

/** The command that begins at `at`. Throws CodecError. */
export function commandAt(bytes: Uint8Array, at: number): CommandAt {
  const end = endOfPlain(bytes, at, depthMax)
  if (!(end > 0 && end <= bytes.length)) corrupt('a command that is cut off, or not plain')
  if (end - at > commandBytesMax) corrupt(`a command of more than ${commandBytesMax} bytes`)
  const tuple = unpack(bytes.subarray(at, end))
  return { command: knownHere(() => decodeCommand(tuple)), tuple, end }
}

/** Bytes of the values from 0xc0 to 0xd3; 0: neither null, boolean nor number. */
const widths: readonly number[] = [1, 0, 1, 1, 0, 0, 0, 0, 0, 0, 5, 9, 2, 3, 5, 9, 2, 3, 5, 9]

/** Where a value of text, numbers, booleans, nulls and lists of them ends; 0: it is none. */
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
  // Each item takes a byte at least, so a count that is too large ends with the bytes.
  for (let left = count; left > 0 && end !== 0; left--) end = endOfPlain(bytes, end, depth - 1)
  return end
}

/** Big endian; NaN where the bytes end before. */
function sizeAt(bytes: Uint8Array, at: number, count: number): number {
  let size = 0
  for (let next = at; next < at + count; next++) size = size * 256 + (bytes[next] as number)
  return size
}
