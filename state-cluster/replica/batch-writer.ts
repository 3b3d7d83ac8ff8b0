/**
 * Collects the commands of one event-loop iteration, for one group, into encoded batches.
 *
 *   add ─► the last batch of its lane, or a new one ──end of the turn: take──► bytes, and a promise for all of them
 *
 * The caller of `take` sends or queues the batches and settles them. A command that would not decode is
 * rejected without affecting the others. A command that is unsafe to retry gets a batch of its own. Within a
 * lane, batches keep the order of the calls.
 *
 * Source: docs/internals/spec.md LINK5, LINK15, STORE11, STORE18.
 */
import type { Batch, BatchOutcome } from '../cluster.ts'
import { type Command, type Lane, laneOf, mayRepeat, type Rejected } from '../machine/index.ts'
import {
  batchBytesMax,
  batchCommandsMax,
  batchHeaderBytes,
  batchOf,
  type CommandBatch,
} from './command-batch.ts'
import { encodeForLog } from './command-bytes.ts'

export class WrittenBatch implements Batch {
  readonly outcome: Promise<BatchOutcome>
  /** Resolves `outcome`. */
  settle: (outcome: BatchOutcome) => void = () => undefined
  /** The batch's only command, if that command is unsafe to retry. */
  readonly alone: Command | undefined
  readonly lane: Lane
  #commands: Uint8Array[] = []
  #count = 0
  #byteLength = batchHeaderBytes

  constructor(alone: Command | undefined, lane: Lane) {
    this.lane = lane
    this.alone = alone
    this.outcome = new Promise((resolve) => {
      this.settle = resolve
    })
  }

  get count(): number {
    return this.#count
  }

  get byteLength(): number {
    return this.#byteLength
  }

  push(command: Uint8Array): void {
    this.#commands.push(command)
    this.#count += 1
    this.#byteLength += command.length
  }

  /** Returns the encoded batch. Call it once, after the last `push`. */
  written(): CommandBatch {
    const bytes = batchOf(this.#commands)
    this.#commands = []
    return { count: this.#count, bytes, ageMs: 0, alone: this.alone, lane: this.lane }
  }
}

/** Bytes reserved for each follow-up command in a batch. An order with the longest ids needs fewer. */
const followerBytesMax = 1024

interface BatchLimits {
  readonly commandsMax: number
  readonly bytesMax: number
}

export class BatchWriter {
  readonly #limits: BatchLimits
  #batches: WrittenBatch[] = []
  #lastByLane: WrittenBatch[] = []
  #count = 0
  #byteLength = 0

  constructor(limits: BatchLimits = { commandsMax: batchCommandsMax, bytesMax: batchBytesMax }) {
    this.#limits = limits
  }

  /** Commands added since the last `take`. */
  get count(): number {
    return this.#count
  }

  /** Total size of the commands added since the last `take`. */
  get byteLength(): number {
    return this.#byteLength
  }

  /**
   * Adds a command to the last batch of its lane, or to a new batch. Returns 'overloaded' if that would
   * exceed `room`. Space is reserved in the same batch for `followers` more commands, which must be small and
   * safe to retry.
   */
  add(
    command: Command,
    room: BatchLimits,
    followers = 0,
    lane = laneOf(command),
  ): WrittenBatch | Rejected | 'overloaded' {
    if (this.#count + followers >= room.commandsMax) return 'overloaded'
    const bytes = encodeForLog(command)
    if ('ok' in bytes) return bytes
    const bytesAhead = bytes.length + followers * followerBytesMax
    if (this.#byteLength + bytesAhead > room.bytesMax) return 'overloaded'
    const batch = this.#batchFor(command, lane, 1 + followers, bytesAhead)
    batch.push(bytes)
    this.#count += 1
    this.#byteLength += bytes.length
    return batch
  }

  /** Removes and returns the batches written since the last call, in order. */
  take(): readonly WrittenBatch[] {
    const batches = this.#batches
    if (batches.length === 0) return batches
    this.#batches = []
    this.#lastByLane = []
    this.#count = 0
    this.#byteLength = 0
    return batches
  }

  #batchFor(command: Command, lane: Lane, commands: number, bytes: number): WrittenBatch {
    const last = this.#lastByLane[lane]
    const isAlone = !mayRepeat(command)
    if (last !== undefined && !isAlone && this.#hasSpace(last, commands, bytes)) return last
    const next = new WrittenBatch(isAlone ? command : undefined, lane)
    this.#lastByLane[lane] = next
    this.#batches.push(next)
    return next
  }

  #hasSpace({ alone, byteLength, count }: WrittenBatch, commands: number, bytes: number): boolean {
    const { commandsMax, bytesMax } = this.#limits
    return alone === undefined && count + commands <= commandsMax && byteLength + bytes <= bytesMax
  }
}
