/**
 * Recognises the frames that become commands, and reads just enough of one to refuse it.
 *
 * A frame is a command if `frameAnswers` lets it be rejected as a bid or as an order. So a new one needs no entry here.
 * Source: docs/internals/spec.md LOAD1.
 */
import { frameIdLengthMax, ordersPerBatchMax } from '../../../protocol/limits.ts'
import { type FrameId, frameAnswers } from '../../../protocol/socket/client-frames.ts'
import { readJson } from '../../../protocol/socket/json.ts'
import { readMsgpack, writeMsgpack } from '../../../protocol/socket/msgpack.ts'

interface CommandKind {
  readonly isOrder: boolean
  /** Whether the frame may carry many commands. */
  readonly isBatch: boolean
}

export interface CommandHead {
  readonly id: FrameId
  readonly kind: CommandKind
}

/** By the type of the frame. */
export const commandKinds: ReadonlyMap<unknown, CommandKind> = new Map(
  Object.entries<readonly string[]>(frameAnswers).flatMap(([type, answers]) => {
    const isOrder = answers.includes('order_rejected')
    const isBatch = answers.some((answer) => answer.endsWith('_batched'))
    return isOrder || answers.includes('bid_rejected') ? [[type, { isOrder, isBatch }] as const] : []
  }),
)

/** The bytes of each command up to its id. A msgpack frame has one more before them, which counts its fields. */
const beginnings = [...commandKinds].map(([type, kind]) => ({
  kind,
  json: new TextEncoder().encode(`{"type":"${type}","id":`),
  msgpack: writeMsgpack({ type, id: 0 }).subarray(1, -1),
}))

const text = new TextDecoder()

/**
 * Returns `undefined` unless the frame is a command with a valid id. No other field is validated. If the frame begins
 * with its type and a whole-number id, the rest is not even parsed.
 */
export function readCommandHead(bytes: Uint8Array, isBinary: boolean): CommandHead | undefined {
  const head = isBinary ? readMsgpackBeginning(bytes) : readJsonBeginning(bytes)
  if (head !== undefined) return head

  const read = isBinary ? readMsgpack(bytes) : readJson(text.decode(bytes))
  if (!read.ok || typeof read.value !== 'object' || read.value === null) return undefined

  const { id, type } = read.value as Readonly<Record<string, unknown>>
  const kind = commandKinds.get(type)
  const isId = typeof id === 'string' ? id.length <= frameIdLengthMax : Number.isSafeInteger(id)
  return kind !== undefined && isId ? { id: id as FrameId, kind } : undefined
}

/** Each request of a batch has this field once. */
const numberKeys = { json: Buffer.from('"number"'), msgpack: Buffer.from(writeMsgpack('number')) }

/** Counts the commands of a batch without decoding it. Admission asks again after decoding, so a count may be too low. */
export function countBatched(bytes: Uint8Array, isBinary: boolean): number {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const key = isBinary ? numberKeys.msgpack : numberKeys.json
  let count = 0
  for (let at = buffer.indexOf(key); at !== -1 && count < ordersPerBatchMax; at = buffer.indexOf(key, at + 1))
    count += 1
  return Math.max(1, count)
}

const zero = 0x30
const comma = 0x2c
/** The digits of a frame id that is read without decoding the frame. A frame with a longer id is decoded. */
const safeDigitsMax = 15

function readJsonBeginning(bytes: Uint8Array): CommandHead | undefined {
  const beginning = beginnings.find(({ json }) => holdsAt(bytes, 0, json))
  if (beginning === undefined) return undefined

  const from = beginning.json.length
  let at = from
  let id = 0
  for (; bytes[at] !== comma; at++) {
    const digit = (bytes[at] ?? 0) - zero
    if (digit < 0 || digit > 9 || at - from === safeDigitsMax) return undefined
    id = 10 * id + digit
  }
  return at > from ? { id, kind: beginning.kind } : undefined
}

/** The upper four bits of the tag of a map with up to 15 fields. */
const smallMap = 0x8
/** A lower tag is itself the number. */
const smallIntegerEnd = 0x80
/** The number of bytes that follow the tag of a larger whole number. */
const integerSizes: Readonly<Record<number, number>> = { 204: 1, 205: 2, 206: 4 }

function readMsgpackBeginning(bytes: Uint8Array): CommandHead | undefined {
  if ((bytes[0] ?? 0) >> 4 !== smallMap) return undefined
  const beginning = beginnings.find(({ msgpack }) => holdsAt(bytes, 1, msgpack))
  if (beginning === undefined) return undefined

  const { kind, msgpack } = beginning
  const tagAt = 1 + msgpack.length
  const tag = bytes[tagAt]
  if (tag === undefined) return undefined
  if (tag < smallIntegerEnd) return { id: tag, kind }

  const size = integerSizes[tag]
  if (size === undefined || tagAt + size >= bytes.length) return undefined
  let id = 0
  for (let at = tagAt + 1; at <= tagAt + size; at++) id = 256 * id + (bytes[at] as number)
  return { id, kind }
}

function holdsAt(bytes: Uint8Array, from: number, part: Uint8Array): boolean {
  for (let at = 0; at < part.length; at++) if (bytes[from + at] !== part[at]) return false
  return true
}
