/**
 * Reads the recorded order flow of the public matching-engine benchmark.
 *
 *   workload   16 bytes (number of messages: u32 at 12), then 40 bytes a message:
 *              type u8 at 0 · side u8 at 1 · ioc u8 at 2 · quantity u32 at 4 · order id u64 at 16 · price i64 at 24
 *   cases      JSON lines, each with `messages`, or with the sentence that makes them
 *
 * Both `martillo exchange replay` and `npm run matching` use this reader. Messages are numbered by their
 * position, from 0. Source: Flash One's matching-engine benchmark (MIT).
 */
import { spawnSync } from 'node:child_process'
import { readBoundedFile } from '../../../lib/runtime/bounded-file.ts'
import { readJson } from '../../../protocol/socket/json.ts'

export interface FlowMessage {
  readonly type: 'new' | 'cancel' | 'modify'
  readonly isBuy: boolean
  readonly isIoc: boolean
  readonly quantity: number
  readonly id: number
  readonly price: number
}

export interface Flow {
  /** The name of a case. Absent for a binary workload. */
  readonly name?: string
  /** The expected hash of the report, if the file gives one. */
  readonly sha256?: string
  readonly length: number
  at(number: number): FlowMessage
}

/** The file is not a valid order flow. */
export class FlowError extends Error {
  override readonly name = 'FlowError'
}

const workloadBytesMax = 2 ** 31 - 1
/** Cases are parsed whole, which takes many times their size in memory. */
const casesBytesMax = 32 * 1024 * 1024
const generatedMessagesMax = 5_000_000

const headerBytes = 16
const recordBytes = 40
const types = ['new', 'cancel', 'modify'] as const

function workload(bytes: Buffer): Flow {
  const length = bytes.length < headerBytes ? -1 : bytes.readUInt32LE(12)
  if (bytes.length !== headerBytes + length * recordBytes)
    throw new FlowError(`not a workload: ${bytes.length} bytes for ${length} messages`)
  const id = (from: number): number => bytes.readUInt32LE(from) + bytes.readUInt32LE(from + 4) * 2 ** 32
  return {
    length,
    at(number) {
      const from = headerBytes + number * recordBytes
      const type = types[bytes.readUInt8(from)]
      if (type === undefined) throw new FlowError(`message ${number} has an unknown type`)
      return {
        type,
        isBuy: bytes.readUInt8(from + 1) === 0,
        isIoc: bytes.readUInt8(from + 2) === 1,
        quantity: bytes.readUInt32LE(from + 4),
        id: id(from + 16),
        price: bytes.readInt32LE(from + 28) * 2 ** 32 + bytes.readUInt32LE(from + 24),
      }
    },
  }
}

interface CaseMessage {
  readonly type: FlowMessage['type']
  readonly side: 'buy' | 'sell'
  readonly ioc: boolean
  readonly qty: number
  readonly id: number
  readonly price: number
}

interface Case {
  readonly name: string
  readonly messages?: readonly CaseMessage[]
  readonly generate?: string
  readonly sha256?: string
}

const sentence = /^(\d+) sells of 1 at (\d+) with ids 1\.\.\1, then an IOC buy (\d+) of (\d+) at (\d+)$/

function madeBy(text: string): readonly CaseMessage[] {
  const numbers = sentence.exec(text)?.slice(1).map(Number)
  if (numbers === undefined) throw new FlowError(`unrecognized description of generated messages: ${text}`)
  const [count = 0, price = 0, id = 0, qty = 0, limit = 0] = numbers
  if (count > generatedMessagesMax)
    throw new FlowError(`a case may generate at most ${generatedMessagesMax} messages, not ${count}`)
  const sells = Array.from(
    { length: count },
    (_, at): CaseMessage => ({ type: 'new', side: 'sell', ioc: false, qty: 1, id: at + 1, price }),
  )
  return [...sells, { type: 'new', side: 'buy', ioc: true, qty, id, price: limit }]
}

function caseOf(line: string, at: number): Flow {
  const read = readJson(line)
  if (!read.ok) throw new FlowError(`line ${at + 1}: ${read.message}`)
  const { generate = '', messages = madeBy(String(generate)), name, sha256 } = Object(read.value) as Case
  if (!Array.isArray(messages) || !messages.every((message) => types.includes(message?.type)))
    throw new FlowError(`line ${at + 1}: messages must be a list of objects of type ${types.join(', ')}`)
  return {
    name,
    ...(sha256 !== undefined && { sha256 }),
    length: messages.length,
    at(number) {
      const { id, ioc: isIoc, price, qty: quantity, side, type } = messages[number] as CaseMessage
      return { type, isBuy: side === 'buy', isIoc, quantity, id, price }
    },
  }
}

/**
 * Reads a file's flows. A `.jsonl` file has cases, and any other file is one workload. `.xz` files need the
 * `xz` program.
 */
export function readFlows(path: string): readonly Flow[] {
  if (path.endsWith('.xz')) return [workload(unpacked(path))]
  if (!path.endsWith('.jsonl')) return [workload(readBoundedFile(path, workloadBytesMax))]
  return readBoundedFile(path, casesBytesMax).toString('utf8').trim().split('\n').map(caseOf)
}

function unpacked(path: string): Buffer {
  const { error, status, stderr, stdout } = spawnSync('xz', ['-dc', path], { maxBuffer: workloadBytesMax })
  if (error !== undefined) throw new FlowError(`xz is needed to read ${path}: ${error.message}`)
  if (status !== 0) throw new FlowError(`xz could not read ${path}: ${stderr.toString('utf8').trim()}`)
  return stdout
}
