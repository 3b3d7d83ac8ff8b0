/**
 * The Raft log of one group on disk, with its recent tail cached in memory. Implements Raft's `Storage`.
 *
 * Raft reads only durable entries: `writesOf` returns the writes to commit, and `settle`, called in the same
 * order after each commit, makes them readable. Entries are consecutive, and a gap or a damaged entry throws
 * StoreError `corrupt` instead of shortening the log. The commit index is the highest of those in the hard
 * state, the last entry and the checkpoint.
 *
 * Source: raft/storage.ts; docs/internals/raft.md, the caller's duties; docs/internals/spec.md STORE5.
 */

import { assert } from '../../lib/runtime/assert.ts'
import type { GroupId } from '../../protocol/ids.ts'
import {
  type ConfState,
  EMPTY_BYTES,
  type Entry,
  EntryRing,
  entrySize,
  type HardState,
  type InitialState,
  type Snapshot,
  type Storage,
  StorageError,
} from '../raft/index.ts'
import {
  commitBeside,
  corrupt,
  decodeEntry,
  decodeHardState,
  decodeNumbers,
  encodeEntry,
  encodeHardState,
  encodeNumbers,
  entryKey,
  entryRange,
  hardStateKey,
  logStartKey,
  numberOfKey,
} from './layout.ts'
import { LogBytes } from './log-bytes.ts'
import type { StoreReader, StoreWrite } from './store.ts'

/** The data that one MsgStorageAppend asks to be written. */
export interface LogAppend {
  readonly entries: readonly Entry[]
  /** The current commit index. It is stored with each entry, which saves a separate write. */
  readonly commit: number
  /** `undefined`: term and vote are unchanged. */
  readonly hardState?: HardState | undefined
}

/** The position of the state machine's checkpoint; the log after it continues from there. */
export interface LogPosition {
  readonly index: number
  readonly term: number
  readonly confState: ConfState
}

/** The largest spacing of the marks at which retained entries can be cut (see log-bytes.ts). */
const markBytesMax = 2 ** 20
const marksMin = 16
/** The last possible index, in the layout's 48 bits. */
const indexEnd = 2 ** 48 - 1

export interface DiskLogOptions {
  readonly reader: StoreReader
  readonly groupId: GroupId
  /** The current checkpoint. Its index is at least that of the log's start. */
  readonly checkpoint: LogPosition
  /** Size of the log tail that is cached in memory and kept on disk after compaction. */
  readonly tailBytesMax: number
  /** The most log before the tail that compaction may keep for other members or the backup. */
  readonly keptBytesMax: number
}

/** The writes that create a new group's empty log, which starts after `position`. */
export function writesOfNewLog(groupId: GroupId, position: LogPosition): StoreWrite[] {
  const { index, term } = position
  return writesOfStart(groupId, position, { term, vote: 0, commit: index })
}

function writesOfStart(groupId: GroupId, { index, term }: LogPosition, hardState: HardState): StoreWrite[] {
  const startKey = logStartKey(groupId)
  const stateKey = hardStateKey(groupId)
  return [
    { key: startKey, value: encodeNumbers(startKey, [index, term]) },
    { key: stateKey, value: encodeHardState(stateKey, hardState) },
  ]
}

/** The stored state of a log when it is opened. */
interface StoredLog {
  readonly startIndex: number
  readonly startTerm: number
  readonly hardState: HardState
  /** The index of the last entry, or `startIndex` if the log is empty. */
  readonly last: number
  /** The latest entries, as many as may stay in memory. */
  readonly tail: readonly Entry[]
}

export class DiskLog implements Storage {
  readonly #reader: StoreReader
  readonly #groupId: GroupId
  readonly #tailBytesMax: number
  readonly #keptBytesMax: number
  #hardState: HardState
  #checkpoint: LogPosition
  /** The lowest usable snapshot index. An older snapshot would not list all members. */
  #snapshotFrom = 0
  /** Index of the entry just before the first one. */
  #startIndex: number
  #startTerm: number
  readonly #tail: EntryRing
  #tailBytes = 0
  /** Tracks the size of the entries before the tail. */
  readonly #kept: LogBytes
  /** Appends passed to `writesOf` but not yet to `settle`, oldest first. */
  readonly #unsettled: LogAppend[] = []
  /** The last index of all appends so far. It exceeds `lastIndex` while a write is in flight. */
  #writtenLast: number

  private constructor(options: DiskLogOptions, stored: StoredLog) {
    const { reader, groupId, checkpoint, tailBytesMax, keptBytesMax } = options
    this.#reader = reader
    this.#groupId = groupId
    this.#tailBytesMax = tailBytesMax
    this.#keptBytesMax = keptBytesMax
    this.#kept = new LogBytes(Math.max(1, Math.min(markBytesMax, keptBytesMax / marksMin)))
    this.#checkpoint = checkpoint
    this.#startIndex = stored.startIndex
    this.#startTerm = stored.startTerm
    this.#hardState = stored.hardState
    this.#writtenLast = stored.last
    this.#tail = new EntryRing(stored.tail[0]?.index ?? stored.last + 1)
    for (const entry of stored.tail) this.#remember(entry)
  }

  /**
   * Reads the hard state, log start and tail. Throws StoreError `corrupt` if they are damaged or
   * inconsistent.
   */
  static open(options: DiskLogOptions): DiskLog {
    const { reader, groupId, checkpoint } = options
    const [startIndex, startTerm] = readNumbersOfStart(reader, groupId)
    const { last, commitKnown, entries } = readTail(options, startIndex)

    const { term, vote, commit: commitOfRow } = readHardState(reader, groupId)
    const commit = Math.max(commitOfRow, commitKnown)
    // The commit index on disk may be less than what was applied and checkpointed.
    const hardState = { term, vote, commit: Math.max(commit, checkpoint.index) }

    if (checkpoint.index < startIndex || hardState.commit > last) {
      const facts = `start ${startIndex}, checkpoint ${checkpoint.index}, commit ${commit}, end ${last}`
      throw corrupt('log', `its parts do not fit together (${facts})`)
    }
    return new DiskLog(options, { startIndex, startTerm, hardState, last, tail: entries })
  }

  // ── Reads by Raft ────────────────────────────────────────────────────────────────────────────────────

  initialState(): InitialState {
    return { hardState: this.#hardState, confState: this.#checkpoint.confState }
  }

  entries(lo: number, hi: number, maxSize: number): Entry[] {
    if (lo <= this.#startIndex) throw new StorageError('compacted')
    const end = this.lastIndex() + 1
    assert(hi <= end, `entries are read up to the last one (${lo} to ${hi} of ${end})`)
    if (lo >= end) throw new StorageError('unavailable')

    const tail = this.#tail
    if (lo >= tail.first) return lo < hi ? tail.slice(lo, hi, maxSize) : []

    // The range starts before the cached tail: read that part from the disk, and the rest from memory.
    const out: Entry[] = []
    let size = 0
    for (const entry of this.#fromDisk(lo, Math.min(hi, tail.first))) {
      size += entrySize(entry)
      if (size > maxSize && out.length > 0) return out
      out.push(entry)
    }
    for (let index = tail.first; index < hi; index++) {
      const entry = tail.at(index)
      size += entrySize(entry)
      if (size > maxSize) return out
      out.push(entry)
    }
    return out
  }

  term(index: number): number {
    if (index < this.#startIndex) throw new StorageError('compacted')
    if (index === this.#startIndex) return this.#startTerm
    if (index > this.lastIndex()) throw new StorageError('unavailable')
    if (index >= this.#tail.first) return this.#tail.at(index).term
    const [entry] = [...this.#fromDisk(index, index + 1)]
    return (entry as Entry).term
  }

  firstIndex(): number {
    return this.#startIndex + 1
  }

  lastIndex(): number {
    return this.#tail.first + this.#tail.length - 1
  }

  /** Returns only the checkpoint's metadata. Its rows are sent separately, from a view of the store. */
  snapshot(): Snapshot {
    const { index, term, confState } = this.#checkpoint
    if (index < this.#snapshotFrom) throw new StorageError('snapshot_temporarily_unavailable')
    return { data: EMPTY_BYTES, metadata: { index, term, confState } }
  }

  // ── Writes by the replica ────────────────────────────────────────────────────────────────────────────

  /** The writes of an append. They replace every entry from the first one's index on. */
  writesOf(append: LogAppend): StoreWrite[] {
    const { entries, commit, hardState } = append
    const groupId = this.#groupId
    this.#unsettled.push(append)

    const writes: StoreWrite[] = []
    for (const entry of entries) {
      if (entry.index <= this.#startIndex) continue
      const key = entryKey(groupId, entry.index)
      writes.push({ key, value: encodeEntry(key, entry, commit) })
    }

    // A new leader's entries may replace a longer suffix, whose remainder is deleted in the same commit.
    const last = entries.at(-1)?.index
    if (last !== undefined && last > this.#startIndex) {
      for (let index = last + 1; index <= this.#writtenLast; index++) {
        writes.push({ key: entryKey(groupId, index), value: undefined })
      }
      this.#writtenLast = last
    }

    if (hardState !== undefined) {
      const key = hardStateKey(groupId)
      writes.push({ key, value: encodeHardState(key, hardState) })
    }
    return writes
  }

  /** Makes a durable append readable by Raft. Call it in the same order as `writesOf`. */
  settle(append: LogAppend): void {
    assert(this.#unsettled.shift() === append, 'appends become durable in their order')

    const { entries: all, commit, hardState } = append
    if (hardState !== undefined) this.#hardState = hardState
    else if (all.length > 0) {
      const { term, vote, commit: before } = this.#hardState
      this.#hardState = { term, vote, commit: Math.max(before, commit) }
    }

    const entries = all.filter(({ index }) => index > this.#startIndex)
    const first = entries[0]
    if (first === undefined) return

    // Drop the entries that this append replaces.
    const tail = this.#tail
    if (first.index < tail.first) {
      this.#kept.droppedFrom(first.index)
      this.#forgetTail(first.index)
    } else {
      for (let index = first.index; index <= this.lastIndex(); index++)
        this.#tailBytes -= entrySize(tail.at(index))
      tail.dropFrom(first.index)
    }

    for (const entry of entries) this.#remember(entry)
    this.#trim()
  }

  /**
   * Replaces the data of a durable entry, keeping its index and term. Raft assumes that entries never change, so no other
   * member may hold the old one.
   */
  async rewrite(entry: Entry, commit: (write: StoreWrite) => Promise<void>): Promise<void> {
    const { index, term } = entry
    const key = entryKey(this.#groupId, index)
    const before = this.#reader.get(key)
    assert(before !== undefined && this.term(index) === term, 'only an entry of the log is rewritten')

    await commit({ key, value: encodeEntry(key, entry, commitBeside(before)) })

    // The cached tail changes only once the new data is durable.
    const tail = this.#tail
    if (index < tail.first) return
    const later = tail.slice(index, this.lastIndex() + 1, Number.POSITIVE_INFINITY)
    for (const one of later) this.#tailBytes -= entrySize(one)
    tail.dropFrom(index)
    for (const one of [entry, ...later.slice(1)]) this.#remember(one)
  }

  /** Records a membership change at this index, so that older checkpoints are not offered as snapshots. */
  membersChanged(index: number): void {
    this.#snapshotFrom = index
  }

  /** Records that a checkpoint is durable. */
  checkpointed(checkpoint: LogPosition): void {
    this.#checkpoint = checkpoint
  }

  /**
   * Returns the writes that delete up to `entriesMax` entries that neither the checkpoint nor the cached tail
   * needs, or `undefined` if there are none. Entries after `keepAfter` are kept, within `keptBytesMax`. The
   * caller must commit the writes. Raft stops reading those entries immediately, because they vanish from the
   * disk just before the commit is reported.
   */
  compaction(entriesMax: number, keepAfter = Number.POSITIVE_INFINITY): readonly StoreWrite[] | undefined {
    const wanted = Math.max(keepAfter, this.#kept.cutFor(this.#keptBytesMax))
    const goal = Math.min(this.#checkpoint.index, this.#tail.first - 1, this.lastIndex(), wanted)
    const to = Math.min(goal, this.#startIndex + entriesMax)
    if (to <= this.#startIndex) return undefined

    // The term is read before the start moves, while its entry is still readable.
    const groupId = this.#groupId
    const term = this.term(to)
    const startKey = logStartKey(groupId)
    const writes: StoreWrite[] = [{ key: startKey, value: encodeNumbers(startKey, [to, term]) }]
    for (let index = this.#startIndex + 1; index <= to; index++) {
      writes.push({ key: entryKey(groupId, index), value: undefined })
    }

    this.#startIndex = to
    this.#startTerm = term
    this.#kept.removedUpTo(to)
    return writes
  }

  /**
   * Returns the writes that restart the log after a snapshot's position. Entries after that position are
   * deleted here. The earlier ones, of which there may be a million, are left to `finishInstall`.
   */
  writesOfReplacement(position: LogPosition, hardState: HardState): StoreWrite[] {
    const writes = writesOfStart(this.#groupId, position, hardState)
    for (let index = position.index + 1; index <= this.#writtenLast; index++) {
      writes.push({ key: entryKey(this.#groupId, index), value: undefined })
    }
    this.#writtenLast = position.index
    return writes
  }

  /** Call this once the writes of `writesOfReplacement` and the snapshot's checkpoint are durable. */
  replaced(position: LogPosition, hardState: HardState): void {
    const { index, term } = position
    this.#hardState = hardState
    this.#checkpoint = position
    this.#startIndex = index
    this.#startTerm = term
    this.#kept.clear()
    this.#forgetTail(index + 1)
  }

  // ── Internals ────────────────────────────────────────────────────────────────────────────────────────

  #remember(entry: Entry): void {
    this.#tail.push(entry)
    this.#tailBytes += entrySize(entry)
  }

  #trim(): void {
    const tail = this.#tail
    let from = tail.first
    const last = this.lastIndex()
    while (this.#tailBytes > this.#tailBytesMax && from <= last) {
      const bytes = entrySize(tail.at(from))
      this.#tailBytes -= bytes
      this.#kept.added(from, bytes)
      from += 1
    }
    tail.dropBefore(from)
  }

  #forgetTail(first: number): void {
    this.#tail.reset(first)
    this.#tailBytes = 0
  }

  *#fromDisk(lo: number, hi: number): Generator<Entry> {
    let expected = lo
    for (const { key, value } of this.#reader.range(entryRange(this.#groupId, lo, hi))) {
      if (numberOfKey(key) !== expected) throw missing(expected)
      yield decodeEntry(key, value)
      expected += 1
    }
    if (expected < hi) throw missing(expected)
  }
}

function missing(index: number): Error {
  return corrupt(`log entry ${index}`, 'it is not there')
}

function readNumbersOfStart(reader: StoreReader, groupId: GroupId): [number, number] {
  const key = logStartKey(groupId)
  const value = reader.get(key)
  if (value === undefined) throw corrupt('start of the log', 'it is not there')
  return decodeNumbers(key, value, 2, 'start of the log') as [number, number]
}

function readHardState(reader: StoreReader, groupId: GroupId): HardState {
  const key = hardStateKey(groupId)
  const value = reader.get(key)
  if (value === undefined) throw corrupt('hard state', 'it is not there')
  return decodeHardState(key, value)
}

/** Reads the last index, the commit index stored with it, and the last `tailBytesMax` of entries in order. */
function readTail(
  { reader, groupId, tailBytesMax }: DiskLogOptions,
  startIndex: number,
): { last: number; commitKnown: number; entries: readonly Entry[] } {
  const entries: Entry[] = []
  let last = startIndex
  let commitKnown = 0
  let size = 0

  const range = entryRange(groupId, startIndex + 1, indexEnd)
  for (const { key, value } of reader.range({ ...range, reverse: true })) {
    const next = entries.at(-1)?.index
    if (next !== undefined && numberOfKey(key) !== next - 1) throw missing(next - 1)

    const entry = decodeEntry(key, value)
    if (last === startIndex) {
      last = entry.index
      commitKnown = commitBeside(value)
    }

    size += entrySize(entry)
    if (size > tailBytesMax) return { last, commitKnown, entries: entries.reverse() }
    entries.push(entry)
  }

  // The whole log fits into the tail, so it must reach back to the start.
  const first = entries.at(-1)?.index ?? startIndex + 1
  if (first !== startIndex + 1) throw missing(first - 1)
  return { last, commitKnown, entries: entries.reverse() }
}
