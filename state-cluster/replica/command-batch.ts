/**
 * The encoding of command batches, and of the log entries built from them.
 *
 *   batch   | 0xdc | count, 2 bytes | command | command | …
 *   entry   | 0x93 | version | stamp | 0xdd | count of all, 4 bytes | the commands of each batch, as they came |
 *           | 0x94 | … the same, then the ages of batches that were sent again; 0x95: then its lane and cuts    |
 *
 * Both are MessagePack: a batch is a list of commands, and an entry is the tuple defined in
 * machine/commands.ts. A batch goes into one entry whole or not at all, and its commands are not encoded
 * again. A command that some replica could not apply is replaced by a command that records its refusal.
 *
 * Source: docs/internals/spec.md LINK15, STORE10, STORE18, COMPAT7, COMPAT8; ARCHITECTURE.md "The life
 * of a bid".
 */
import { corrupt } from '../../lib/wire/codec.ts'
import {
  type Bounded,
  type Command,
  encodeCommand,
  entryAges,
  entryBounded,
  entryVersion,
  type Lane,
  mayRepeat,
  refusalOf,
  refusalOfNewer,
} from '../machine/index.ts'
import { packTogether } from '../storage/pack.ts'
import { endOfBid } from './bid-bytes.ts'
import { commandAt } from './command-bytes.ts'

/** The most commands in one batch. */
export const batchCommandsMax = 1_000
/** The largest size of one batch. */
export const batchBytesMax = 1024 * 1024
/** Size of the header that precedes the commands. */
export const batchHeaderBytes = 3
const entryHeaderBytes = 16
const noAges = new Uint8Array([0x90])

export interface CommandBatch {
  readonly count: number
  readonly bytes: Uint8Array
  /** Time since the batch reached its server. It is 0 on the first attempt. */
  readonly ageMs: number
  /** The batch's only command, if that command is unsafe to retry. */
  readonly alone: Command | undefined
  readonly lane: Lane
}

/**
 * Reads a batch that came from another process. A command that only a newer version knows, or that is not admitted, is
 * replaced by its refusal. Throws CodecError.
 */
export function readBatch(
  bytes: Uint8Array,
  ageMs: number,
  admits: (command: Command) => boolean,
  lane: Lane = 0,
): CommandBatch {
  const count = bytes[0] === 0xdc ? (bytes[1] as number) * 256 + (bytes[2] as number) : 0
  if (!(count >= 1 && count <= batchCommandsMax))
    corrupt(`a batch of none or of more than ${batchCommandsMax}`)
  let alone: Command | undefined
  /** Alternating runs of unchanged bytes and refusals. */
  const parts: Uint8Array[] = []
  let keptFrom = 0
  let end = batchHeaderBytes
  for (let place = 0; place < count; place++) {
    const bidEnd = endOfBid(bytes, end)
    if (bidEnd > 0) {
      end = bidEnd
      continue
    }
    const at = end
    const { command, tuple, end: next } = commandAt(bytes, at)
    end = next
    const isAlone = command !== undefined && !mayRepeat(command)
    if (isAlone && count > 1) corrupt(`${command.type} is not alone in its batch`)
    if (command !== undefined && admits(command)) {
      if (isAlone) alone = command
      continue
    }
    const refusal = command === undefined ? refusalOfNewer(tuple) : refusalOf(command)
    parts.push(bytes.subarray(keptFrom, at), packTogether(encodeCommand(refusal)))
    keptFrom = next
  }
  if (end !== bytes.length) corrupt(`a batch whose ${count} commands end at ${end} of ${bytes.length} bytes`)
  const admitted = parts.length === 0 ? bytes : joined([...parts, bytes.subarray(keptFrom)])
  return { count, bytes: admitted, ageMs, alone, lane }
}

/** Joins encoded commands into a batch. */
export function batchOf(commands: readonly Uint8Array[]): Uint8Array {
  return joined([headerOf(commands.length), ...commands])
}

/** Returns the batch without its first `count` commands. The batch must have more than `count`. */
export function batchAfter(bytes: Uint8Array, count: number): Uint8Array {
  const left = (bytes[1] as number) * 256 + (bytes[2] as number) - count
  let from = batchHeaderBytes
  for (let place = 0; place < count; place++) from = commandAt(bytes, from).end
  return joined([headerOf(left), bytes.subarray(from)])
}

const headerOf = (count: number): Uint8Array => new Uint8Array([0xdc, count >> 8, count & 0xff])

/** Builds the data of a log entry from the commands of these batches, in order. */
export function entryOf(atMs: number, batches: readonly CommandBatch[], bounded?: Bounded): Uint8Array {
  const ages = agesOf(batches)
  const tail: Uint8Array[] = []
  if (ages !== undefined || bounded !== undefined) tail.push(ages ?? noAges)
  if (bounded !== undefined) tail.push(packTogether(entryBounded.encode(bounded)))
  const header = new Uint8Array(entryHeaderBytes)
  const view = new DataView(header.buffer)
  view.setUint8(0, 0x93 + tail.length)
  view.setUint8(1, entryVersion)
  view.setUint8(2, 0xcb)
  view.setFloat64(3, atMs)
  view.setUint8(11, 0xdd)
  view.setUint32(
    12,
    batches.reduce((sum, { count }) => sum + count, 0),
  )
  return joined([header, ...batches.map(({ bytes }) => bytes.subarray(batchHeaderBytes)), ...tail])
}

/** Encodes the ages of retried batches. Returns `undefined` if none was retried. */
function agesOf(batches: readonly CommandBatch[]): Uint8Array | undefined {
  if (!batches.some(({ ageMs }) => ageMs > 0)) return undefined
  const ages = []
  let from = 0
  for (const { ageMs, count } of batches) {
    if (ageMs > 0) ages.push({ from, to: from + count, ageMs })
    from += count
  }
  return packTogether(entryAges.encode(ages))
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const part of parts) {
    whole.set(part, at)
    at += part.length
  }
  return whole
}
