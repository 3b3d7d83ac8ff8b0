/**
 * Writes and loads checkpoints: the state machine's rows at one applied index, saved in small transactions.
 *
 *   gather ──► events ──► staged pieces ──► record {applied, pieces n} ──► rows ──► record {applied, pieces 0}
 *              (small commits)              └─ the atomic commit point     (small)  pieces removed
 *
 * The record's applied index always matches the rows that `loadRows` returns, even after a crash between any
 * two commits. Events on disk may be ahead of the record, which is safe because replaying the log produces
 * the same events. Staged pieces are explained above `PieceBounds`.
 */

import { assert } from '../../lib/runtime/assert.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { type ConfState, newConfState } from '../raft/index.ts'
import {
  checkpointKey,
  corrupt,
  decodeBytes,
  decodeStaged,
  encodeBytes,
  encodeStaged,
  type NamedRow,
  nameOfRowKey,
  rowKey,
  rowName,
  rowRange,
  stagedKey,
  stagedRange,
  stagedSize,
} from './layout.ts'
import { pack, unpack } from './pack.ts'
import { pagesOf } from './pages.ts'
import { inOrder, sortByTurns } from './staged-order.ts'
import type { Store, StoreReader, StoreRow, StoreWrite } from './store.ts'

/** The log position and state hash of a checkpoint. */
export interface CheckpointPosition {
  readonly index: number
  readonly term: number
  readonly confState: ConfState
  /** The machine's hash of the state, to be compared after loading. */
  readonly stateHash: string
}

/** The events that a checkpoint adds to the history. */
export interface PendingEvents {
  readonly count: number
  /** Produced lazily, because encoding is the expensive part. */
  readonly writes: Iterable<EventsWrite>
}

export interface EventsWrite extends StoreWrite {
  readonly eventCount: number
}

interface CheckpointRecord extends CheckpointPosition {
  /** Rows in the staged pieces 0 … pieceCount − 1 override the rows in the table. */
  readonly pieceCount: number
}

const recordVersion = 1
/**
 * Why checkpoints are staged in pieces.
 *
 * Rows are scattered over the file and each one costs a page write, so thousands in one transaction would
 * make a very slow commit. A checkpoint is therefore first written sequentially, in pieces of limited size,
 * and one small record commits it. The rows are then moved into the table, a few per commit. Until the last
 * has moved, a load reads both, and a piece overrides the table. A small checkpoint skips the pieces and
 * writes its rows and record in one commit.
 */
/** Limits on one commit of a checkpoint. */
interface PieceBounds {
  /** Rows written to the table. 128 rows take about 1 ms of disk time. */
  readonly rows: number
  /** Events, which fill at most as many blocks. */
  readonly events: number
  readonly bytes: number
  /**
   * These limits hold for a checkpoint of up to this many rows and events. Beyond that they grow in
   * proportion, which limits the number of commits and so the changes that can pile up meanwhile.
   */
  readonly changes: number
}

/** Rows per checkpoint commit. Tests use fewer to exercise more cases. */
export const pieceRowsDefault = 128
/** Rows and blocks encoded per event-loop iteration when no pacer is given. */
const packedPerTurn = 64

/** Yields to the event loop. */
type Pause = () => Promise<void>

/**
 * Called after each event block and each row, with the number of events or rows. Await any promise returned.
 */
export type Pace = (count: number) => Promise<void> | undefined

function steadily(pause: Pause): Pace {
  let steps = 0
  return () => (++steps % packedPerTurn === 0 ? pause() : undefined)
}

const boundsFor = (rows: number): PieceBounds => ({
  rows,
  events: 2 * rows,
  bytes: 1024 * rows,
  changes: 128 * rows,
})

function encodeRecord(groupId: GroupId, record: CheckpointRecord): StoreWrite {
  const key = checkpointKey(groupId)
  const { voters, learners, votersOutgoing, learnersNext, autoLeave } = record.confState
  const confState = [voters, learners, votersOutgoing, learnersNext, autoLeave]
  const { index, term, stateHash, pieceCount } = record
  return {
    key,
    value: encodeBytes(key, pack([recordVersion, index, term, confState, stateHash, pieceCount])),
  }
}

/** Reads a group's checkpoint record. Returns `undefined` if the group does not exist. */
function readRecord(reader: StoreReader, groupId: GroupId): CheckpointRecord | undefined {
  const key = checkpointKey(groupId)
  const value = reader.get(key)
  if (value === undefined) return undefined
  const fields = unpack(decodeBytes(key, value, 'checkpoint'))
  if (!Array.isArray(fields) || fields[0] !== recordVersion || fields.length !== 6) {
    throw corrupt('checkpoint', 'its version is unknown')
  }
  const [, index, term, confState, stateHash, pieceCount] = fields as [
    number,
    number,
    number,
    [number[], number[], number[], number[], boolean],
    string,
    number,
  ]
  const [voters, learners, votersOutgoing, learnersNext, autoLeave] = confState
  return {
    index,
    term,
    confState: { ...newConfState(voters, learners), votersOutgoing, learnersNext, autoLeave },
    stateHash,
    pieceCount,
  }
}

/**
 * Reads the committed checkpoint's position, or `undefined` if the group does not exist. Throws `corrupt`.
 */
export function readCheckpoint(reader: StoreReader, groupId: GroupId): CheckpointPosition | undefined {
  return readRecord(reader, groupId)
}

/** The write that commits a checkpoint whose rows are all in the table. */
export function writeOfCheckpoint(groupId: GroupId, position: CheckpointPosition): StoreWrite {
  return encodeRecord(groupId, { ...position, pieceCount: 0 })
}

/** The write that changes only the checkpoint's membership configuration. */
export function writeOfConfState(reader: StoreReader, groupId: GroupId, confState: ConfState): StoreWrite {
  const record = readRecord(reader, groupId)
  if (record === undefined) throw corrupt('checkpoint', 'it is not there')
  return encodeRecord(groupId, { ...record, confState })
}

/**
 * Yields the checkpoint's rows, ordered by kind and key, with staged rows overriding the table. It reads page
 * by page, so it is consistent only on a view or while nothing writes rows. Throws StoreError `corrupt`.
 */
export function* loadRows(
  reader: StoreReader,
  groupId: GroupId,
): Generator<readonly [Uint8Array, Uint8Array]> {
  const staged = inOrder([...stagedPieces(reader, groupId)].flat())
  let at = 0
  for (const { key, value } of rowsOf(reader, groupId)) {
    const name = nameOfRowKey(key)
    for (; at < staged.length && compareNames((staged[at] as NamedRow)[0], name) < 0; at++) {
      const [stagedName, bytes] = staged[at] as NamedRow
      if (bytes !== undefined) yield [stagedName, bytes]
    }
    const over = staged[at]
    if (over !== undefined && compareNames(over[0], name) === 0) {
      if (over[1] !== undefined) yield [name, over[1]]
      at += 1
    } else yield [name, decodeBytes(key, value, 'row of the state')]
  }
  for (; at < staged.length; at++) {
    const [name, bytes] = staged[at] as NamedRow
    if (bytes !== undefined) yield [name, bytes]
  }
}

function* rowsOf(reader: StoreReader, groupId: GroupId): Generator<StoreRow> {
  for (const page of pagesOf(reader, rowRange(groupId))) yield* page
}

/** Yields the staged rows piece by piece, unsorted. */
export function* stagedPieces(reader: StoreReader, groupId: GroupId): Generator<readonly NamedRow[]> {
  const pieceCount = readRecord(reader, groupId)?.pieceCount ?? 0
  for (let number = 0; number < pieceCount; number++) {
    const key = stagedKey(groupId, number)
    const value = reader.get(key)
    if (value === undefined) throw corrupt(`piece ${number} of a checkpoint`, 'it is not there')
    yield decodeStaged(key, value)
  }
}

export function compareNames(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length)
  for (let i = 0; i < length; i++) {
    const difference = (a[i] as number) - (b[i] as number)
    if (difference !== 0) return difference
  }
  return a.length - b.length
}

export class Checkpointer {
  readonly #store: Store
  readonly #groupId: GroupId
  readonly #bounds: PieceBounds
  readonly #pause: Pause
  #record: CheckpointRecord
  /** Nested by kind and key, which avoids building and hashing a combined key for every change. */
  #gathered = new Map<number, Map<string, NamedRow[1]>>()
  #gatheredCount = 0
  #isRunning = false
  #isHurried = false

  /** Continues from the checkpoint on the disk. Throws StoreError `corrupt` where there is no checkpoint. */
  constructor(
    store: Store,
    groupId: GroupId,
    pieceRows = pieceRowsDefault,
    pause: Pause = async () => undefined,
  ) {
    this.#store = store
    this.#groupId = groupId
    this.#bounds = boundsFor(pieceRows)
    this.#pause = pause
    const record = readRecord(store, groupId)
    if (record === undefined) throw corrupt('checkpoint', 'it is not there')
    this.#record = record
  }

  get position(): CheckpointPosition {
    return this.#record
  }

  /** Rows that wait for the next checkpoint. */
  get gatheredCount(): number {
    return this.#gatheredCount
  }

  /**
   * Records a changed row for the next checkpoint. A later change to the same row replaces the earlier one.
   */
  gather(kind: number, key: string, bytes: NamedRow[1]): void {
    let rows = this.#gathered.get(kind)
    if (rows === undefined) {
      rows = new Map()
      this.#gathered.set(kind, rows)
    }
    const countBefore = rows.size
    rows.set(key, bytes)
    this.#gatheredCount += rows.size - countBefore
  }

  /**
   * Cleans up after a crash: deletes the pieces of an uncommitted checkpoint and finishes moving the rows of
   * a committed one. Call it once, before the first `run`.
   */
  resume(): Promise<void> {
    const strays = [...this.#store.range(stagedRange(this.#groupId, this.#record.pieceCount))]
    const removals = strays.map(({ key }) => ({ key, value: undefined }))
    const rows = [...stagedPieces(this.#store, this.#groupId)].flat()
    return this.#alone(async () => {
      if (removals.length > 0) await this.#store.commit(removals)
      if (this.#record.pieceCount > 0)
        await this.#moveRows(rows, Math.ceil(rows.length / this.#bounds.changes))
    })
  }

  /**
   * Writes a checkpoint of the gathered rows, which must include every change up to `position`, and of the
   * events up to there. Calls `onHeld` at the commit point and resolves once the rows are in the table.
   * Rejects with StoreError. Only one may run at a time.
   */
  run(
    position: CheckpointPosition,
    events: PendingEvents,
    onHeld: () => void,
    pace = steadily(this.#pause),
  ): Promise<void> {
    const gathered = this.#gathered
    this.#gathered = new Map()
    this.#gatheredCount = 0
    return this.#alone(async () => {
      const rows = await this.#named(gathered)
      const share = Math.ceil((rows.length + events.count + 1) / this.#bounds.changes)
      await this.#moveRest()
      const eventsInOrder = new Pieces(events, this.#bounds, pace)
      let piece = await eventsInOrder.take(share)
      if (eventsInOrder.areTaken && rows.length + piece.length <= this.#bounds.rows) {
        const record = { ...position, pieceCount: 0 }
        await this.#store.commit([
          ...piece,
          ...rows.map((row) => this.#rowWrite(row)),
          encodeRecord(this.#groupId, record),
        ])
        this.#record = record
        onHeld()
        return
      }
      for (; piece.length > 0; piece = await eventsInOrder.take(share)) await this.#store.commit(piece)
      const pieceCount = await this.#stage(rows, share)
      const record = { ...position, pieceCount }
      await this.#store.commit([encodeRecord(this.#groupId, record)])
      this.#record = record
      onHeld()
      await this.#moveRows(rows, share, { pace })
    })
  }

  /**
   * Moves the rows that a hurried checkpoint left in its pieces. The next record will not refer to those
   * pieces, so their rows would otherwise be lost.
   */
  async #moveRest(): Promise<void> {
    if (this.#record.pieceCount === 0) return
    const rows = [...stagedPieces(this.#store, this.#groupId)].flat()
    await this.#moveRows(rows, Math.ceil(rows.length / this.#bounds.changes), { mayStop: false })
  }

  /** Call this at shutdown. Staged rows are already safe and can be moved after the next start. */
  hurry(): void {
    this.#isHurried = true
  }

  async #alone(work: () => Promise<void>): Promise<void> {
    assert(!this.#isRunning, 'one checkpoint runs at a time')
    this.#isRunning = true
    try {
      await work()
    } finally {
      this.#isRunning = false
    }
  }

  /**
   * Converts the gathered rows to their on-disk names, sorted within each kind. A commit copies every page that it
   * touches, so neighbours must share a commit.
   */
  async #named(gathered: ReadonlyMap<number, ReadonlyMap<string, NamedRow[1]>>): Promise<NamedRow[]> {
    const rows: NamedRow[] = []
    for (const [kind, ofKind] of gathered)
      for (const [key, bytes] of await sortByTurns(ofKind, this.#pause)) {
        rows.push([rowName(kind, key), bytes])
        // Building a name is much cheaper than encoding a row.
        if (rows.length % (16 * packedPerTurn) === 0) await this.#pause()
      }
    return rows
  }

  async #stage(rows: readonly NamedRow[], share: number): Promise<number> {
    let number = 0
    for (let from = 0; from < rows.length; number++) {
      let to = from
      for (let size = 0; to < rows.length; to++) {
        size += stagedSize(rows[to] as NamedRow)
        if (size > this.#bounds.bytes * share && to > from) break
      }
      const key = stagedKey(this.#groupId, number)
      await this.#store.commit([{ key, value: encodeStaged(key, rows.slice(from, to)) }])
      from = to
    }
    return number
  }

  async #moveRows(
    rows: readonly NamedRow[],
    share: number,
    { mayStop = true, pace = steadily(this.#pause) } = {},
  ): Promise<void> {
    const countMax = this.#bounds.rows * share
    for (let from = 0; from < rows.length; from += countMax) {
      if (mayStop && this.#isHurried) return
      const writes: StoreWrite[] = []
      for (const row of rows.slice(from, from + countMax)) {
        writes.push(this.#rowWrite(row))
        const wait = pace(1)
        if (wait !== undefined) await wait
      }
      await this.#store.commit(writes)
    }
    const { pieceCount } = this.#record
    const record = { ...this.#record, pieceCount: 0 }
    const removals = Array.from({ length: pieceCount }, (_, number) => ({
      key: stagedKey(this.#groupId, number),
      value: undefined,
    }))
    await this.#store.commit([encodeRecord(this.#groupId, record), ...removals])
    this.#record = record
  }

  #rowWrite([name, bytes]: NamedRow): StoreWrite {
    const key = rowKey(this.#groupId, name)
    return { key, value: bytes === undefined ? undefined : encodeBytes(key, bytes) }
  }
}

/** Splits a checkpoint's event writes into commit-sized pieces, in order. */
class Pieces {
  readonly #writes: Iterator<EventsWrite>
  readonly #bounds: PieceBounds
  readonly #pace: Pace
  areTaken = false

  constructor({ writes }: PendingEvents, bounds: PieceBounds, pace: Pace) {
    this.#writes = writes[Symbol.iterator]()
    this.#bounds = bounds
    this.#pace = pace
  }

  async take(share: number): Promise<StoreWrite[]> {
    const { rows, events, bytes } = this.#bounds
    const piece: StoreWrite[] = []
    let eventCount = 0
    let byteCount = 0
    while (piece.length < rows * share && eventCount < events * share && byteCount < bytes * share) {
      const next = this.#writes.next()
      this.areTaken = next.done === true
      if (next.done) break
      const { key, value } = next.value
      piece.push({ key, value })
      eventCount += next.value.eventCount
      byteCount += key.length + (value?.length ?? 0)
      const wait = this.#pace(next.value.eventCount)
      if (wait !== undefined) await wait
    }
    return piece
  }
}
