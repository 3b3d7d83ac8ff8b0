/**
 * Batches of commands as bytes, and the log entries that they become.
 *
 *   batch   | 0xdc | count, 2 bytes | command | command | …
 *   entry   | 0x93 | version | stamp | 0xdd | count of all, 4 bytes | the commands of each batch, as they came |
 *           | 0x94 | … the same, then the ages of batches that were sent again; 0x95: then its lane and cuts    |
 *
 * Both are MessagePack: a batch is a list of commands, an entry the tuple of machine/commands.ts. Writing batches is left
 * to batch-writer.ts, the check of each command to command-bytes.ts, and how many batches make an entry to leading.ts.
 *
 * Invariant: a batch goes into one entry, whole, or into none, and its commands are not encoded again; one that not every
 * replica can apply has its refusal in its place. Source: docs/reference/spec.md LINK15, STORE10, STORE18, COMPAT7, COMPAT8;
 * docs/internals/design.md "Life of a bid".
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
import { endOfBid, withArrival } from './bid-bytes.ts'
import { commandAt } from './command-bytes.ts'

/** Commands in one batch. */
export const batchCommandsMax = 1_000
/** Bytes of one batch. */
export const batchBytesMax = 1024 * 1024
/** Before the commands. */
export const batchHeaderBytes = 3
const entryHeaderBytes = 16
const noAges = new Uint8Array([0x90])

export interface CommandBatch {
  readonly count: number
  readonly bytes: Uint8Array
  /** How long ago it reached its server; 0: just now, and it is sent for the first time. */
  readonly ageMs: number
  /** Its only command, where that is one that may not be repeated. */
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
  /** Refusals, each after the bytes that are kept before it. */
  const parts: Uint8Array[] = []
  let keptFrom = 0
  let end = batchHeaderBytes
  /** An arrival needs a feature, so the first bid that has one is read in full. */
  let takesArrivals = false
  for (let place = 0; place < count; place++) {
    const bidEnd = endOfBid(bytes, end)
    if (bidEnd > 0 && (takesArrivals || bytes[end] !== withArrival)) {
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
      takesArrivals ||= bidEnd > 0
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

/** The bytes of a batch of these commands. */
export function batchOf(commands: readonly Uint8Array[]): Uint8Array {
  return joined([headerOf(commands.length), ...commands])
}

/** The bytes of a batch without its first `count` commands, of which it has more. */
export function batchAfter(bytes: Uint8Array, count: number): Uint8Array {
  const left = (bytes[1] as number) * 256 + (bytes[2] as number) - count
  let from = batchHeaderBytes
  for (let place = 0; place < count; place++) from = commandAt(bytes, from).end
  return joined([headerOf(left), bytes.subarray(from)])
}

const headerOf = (count: number): Uint8Array => new Uint8Array([0xdc, count >> 8, count & 0xff])

/** The data of an entry with the commands of these batches, in order. */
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

/** `undefined` where all were sent for the first time. */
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
