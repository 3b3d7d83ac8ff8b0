/**
 * The store for the Raft log: a sequence of append-only files.
 *
 *   <folder>/000000000007.log … 000000000009.log ◄─ one write, which is its own sync, for all commits that wait
 *
 * Entries are written once and deleted oldest first, so they need no B-tree. An in-memory index holds the
 * location of each entry and the few other rows. Each file starts with a base record that lists what is still
 * needed from earlier files and repeats those other rows. Files that are no longer needed are deleted, except
 * for one that is reused, because overwriting blocks is cheaper than allocating them. Entries of a quiet
 * group that keep old files alive are copied to a new file.
 *
 * The guarantees are those of `Store`. A failed write stops the journal, and the next start reads it up to
 * the last complete record. The file format is in journal-file.ts.
 *
 * Source: docs/internals/spec.md STORE22.
 */

import { randomBytes } from 'node:crypto'
import {
  close,
  constants,
  fdatasync,
  fstat,
  fsync,
  ftruncate,
  mkdirSync,
  open,
  readdirSync,
  readFileSync,
  readSync,
  write,
} from 'node:fs'
import { rename, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { syncPath } from '../../lib/runtime/sync-path.ts'
import { CommitQueue } from './commit-queue.ts'
import { fileFault, isMade, markMade } from './data-file.ts'
import { type AskDiskSpace, askDiskSpace, SpaceWatch } from './disk-space.ts'
import {
  encodeRecord,
  headBytes,
  headOf,
  readRecords,
  recordBytes,
  saltBytes,
  saltOf,
} from './journal-file.ts'
import { entryKey, groupOfKey, isEntryKey, numberOfKey } from './layout.ts'
import { pack, unpack } from './pack.ts'
import { type Place, Places, type ValueFile } from './places.ts'
import {
  type LogStore,
  StoreError,
  type StoreRange,
  type StoreRow,
  type StoreStats,
  type StoreWrite,
} from './store.ts'
import { storeError } from './store-error.ts'

/** The preallocated size of a file. A record that does not fit starts a new file. */
const fileBytesDefault = 16 * 2 ** 20
/**
 * The emptiest file is compacted when the journal exceeds three times its live bytes plus this many files.
 */
const idleFilesMax = 4
const openFlags = constants.O_RDWR | constants.O_CREAT | (constants.O_DSYNC ?? 0)
/** On other systems O_DSYNC is missing, or a write may stay in the drive's cache. */
const isSyncedByWrite = process.platform === 'linux'

/** Key of a file's base record, which lists the earlier files and the entries that are still needed. */
const baseKey = Uint8Array.of(0)
/** Key of a file's final record, which says that another file follows. */
const continuedKey = Uint8Array.of(1)

type Base = readonly [
  /** Where the records of each file end. */
  files: readonly (readonly [number: number, end: number])[],
  /** The range of live entries of each group. `name` is the prefix of their keys. */
  entries: readonly (readonly [name: string, first: number, last: number])[],
]

interface JournalFile extends ValueFile {
  readonly number: number
  readonly handle: number
  readonly salt: Uint8Array
  /** Where the next record goes. */
  end: number
  /** Number of records. */
  count: number
}

export interface JournalOptions {
  /** Lets tests fake the free space. Default: ask the file system. */
  readonly diskSpace?: AskDiskSpace
  readonly fileBytes?: number
}

const files = {
  open: promisify(open),
  close: promisify(close),
  write: promisify(write),
  fstat: promisify(fstat),
  fsync: promisify(fsync),
  ftruncate: promisify(ftruncate),
  fdatasync: promisify(fdatasync),
}

const nameOf = (number: number): string => `${String(number).padStart(12, '0')}.log`
const textOf = (key: Uint8Array): string =>
  Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1')
const bytesOf = (text: string): Uint8Array => Uint8Array.from(text, (character) => character.charCodeAt(0))

/** Opens the journal in the folder, creating the folder if needed. Rejects with StoreError. */
export async function openJournal(folder: string, options: JournalOptions = {}): Promise<Journal> {
  const journal = new Journal(folder, options)
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    await journal.load()
    return journal
  } catch (error) {
    await journal.close()
    throw storeError(error, folder)
  }
}

export class Journal implements LogStore {
  readonly #folder: string
  readonly #fileBytes: number
  readonly #space: SpaceWatch
  readonly #queue: CommitQueue
  /** Rows other than log entries, by key. */
  readonly #rows = new Map<string, Uint8Array>()
  /** The locations of each group's entries, by key prefix. */
  readonly #entries = new Map<string, Places<JournalFile>>()
  /** The live files, oldest first. Records are appended to the last one. */
  #files: readonly JournalFile[] = []
  #closing: Promise<void> | undefined

  constructor(folder: string, { diskSpace = askDiskSpace, fileBytes = fileBytesDefault }: JournalOptions) {
    this.#folder = folder
    this.#fileBytes = fileBytes
    this.#space = new SpaceWatch(folder, diskSpace)
    this.#queue = new CommitQueue({
      folder,
      transact: (writes, byteCount) => this.#transact(writes, byteCount),
    })
  }

  get(key: Uint8Array): Uint8Array | undefined {
    this.#assertOpen()
    if (!isEntryKey(key)) return this.#rows.get(textOf(key))?.slice()
    const place = this.#entries.get(textOf(key.subarray(0, -numberBytes)))?.get(numberOfKey(key))
    return place && valueAt(place)
  }

  range(range: StoreRange): Iterable<StoreRow> {
    this.#assertOpen()
    return this.#scan(range)
  }

  commit(writes: readonly StoreWrite[]): Promise<void> {
    return this.#queue.commit(writes)
  }

  stats(): StoreStats {
    this.#assertOpen()
    const entryCount = [...this.#entries.values()].reduce((sum, { count }) => sum + count, this.#rows.size)
    return {
      fileBytes: sumOf(this.#files, ({ end }) => end),
      usedBytes: sumOf(this.#files, ({ liveBytes }) => liveBytes),
      entryCount,
      ...this.#queue.stats,
    }
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    await this.#queue.close()
    const { failure } = this.#queue
    // A stalled write may still be in flight, so its file descriptor must not be freed for reuse.
    if (failure !== undefined && !failure.isStoreIntact) return
    for (const { handle } of this.#files) await files.close(handle)
  }

  /** Call this once, first. Rejects with StoreError `data_lost` or `data_damaged`, or the system's error. */
  async load(): Promise<void> {
    this.#space.check(0)
    const present = readdirSync(this.#folder)
      .filter((name) => /^\d{12}\.log$/.test(name))
      .map((name) => Number.parseInt(name, 10))
      .sort((a, b) => a - b)
    const last = present.at(-1)
    if (last === undefined) {
      if (isMade(this.#folder)) throw this.#missing(1)
      return
    }
    const content = readFileSync(this.#pathOf(last))
    const [before] = this.#baseOf(last, content)
    for (const [number, end] of before) {
      if (!present.includes(number)) throw this.#missing(number)
      await this.#read(number, readFileSync(this.#pathOf(number)), end)
    }
    await this.#read(last, content, undefined)
    const needed = new Set([last, ...before.map(([number]) => number)])
    for (const number of present) if (!needed.has(number)) await rm(this.#pathOf(number))
  }

  #pathOf(number: number): string {
    return join(this.#folder, nameOf(number))
  }

  #baseOf(number: number, content: Buffer): Base {
    let base: Base | undefined
    readRecords(content, { end: undefined, path: this.#pathOf(number) }, ({ key, value }) => {
      if (value !== undefined && textOf(key) === textOf(baseKey)) base = unpack(value) as Base
      if (textOf(key) === textOf(continuedKey)) throw this.#missing(number + 1)
    })
    return base as unknown as Base
  }

  #missing(number: number): StoreError {
    return fileFault('data_lost', this.#pathOf(number), 'is missing', dirname(this.#folder))
  }

  async #read(number: number, content: Buffer, end: number | undefined): Promise<void> {
    const path = this.#pathOf(number)
    const handle = await files.open(path, openFlags)
    const file: JournalFile = { number, handle, salt: saltOf(content, path), liveBytes: 0, end: 0, count: 0 }
    this.#files = [...this.#files, file]
    const found = readRecords(content, { end, path }, (one) => this.#take(file, one, one.valueAt))
    file.end = found.end
    file.count = found.count
  }

  // ── Writing ──────────────────────────────────────────────────────────────────────────────────────────

  async #transact(writes: readonly StoreWrite[], byteCount: number): Promise<void> {
    try {
      this.#space.check(byteCount)
      const last = this.#files.at(-1)
      // A record that is larger than a file gets a file of its own.
      const isFull = last !== undefined && last.count > 1 && last.end + recordBytes(writes) > this.#fileBytes
      await this.#append(last === undefined || isFull ? await this.#begin(last) : last, writes)
    } catch (error) {
      throw storeError(error, this.#folder)
    }
  }

  async #append(file: JournalFile, writes: readonly StoreWrite[]): Promise<void> {
    const { bytes, valuesAt } = encodeRecord(writes, file)
    const { end } = file
    await writeAll(file.handle, bytes, end)
    writes.forEach((one, at) => {
      this.#take(file, one, end + (valuesAt[at] as number))
    })
    file.end += bytes.length
    file.count += 1
  }

  /** Applies one write to the in-memory index. */
  #take(file: JournalFile, { key, value }: StoreWrite, valueAt: number): void {
    if (!isEntryKey(key)) {
      const name = textOf(key)
      if (name === textOf(baseKey)) this.#restrict(unpack(value as Uint8Array) as Base)
      else if (value === undefined) this.#rows.delete(name)
      else this.#rows.set(name, Uint8Array.from(value))
      return
    }
    const name = textOf(key.subarray(0, -numberBytes))
    const places = this.#entries.get(name) ?? new Places<JournalFile>()
    this.#entries.set(name, places)
    if (value === undefined) places.delete(numberOfKey(key))
    else places.set(numberOfKey(key), { file, at: valueAt, length: value.length })
  }

  /**
   * Applies a base record, which stands in for deletions recorded in files that are now gone. The other rows
   * follow it in the same record.
   */
  #restrict([, entries]: Base): void {
    this.#rows.clear()
    const kept = new Map(entries.map(([name, first, last]) => [name, { first, last }]))
    for (const [name, places] of this.#entries) {
      const { first, last } = kept.get(name) ?? { first: 0, last: -1 }
      places.keep(first, last)
    }
  }

  /**
   * Starts the next file. It is renamed into place once complete, and unneeded files are removed after that.
   */
  async #begin(before: JournalFile | undefined): Promise<JournalFile> {
    const emptied = this.#lightest()
    const moved = emptied === undefined ? [] : this.#entriesIn(emptied)
    const needed = this.#files.filter((file) => file.liveBytes > 0 && file !== emptied)
    const base: Base = [
      needed.map(({ number, end }) => [number, end]),
      [...this.#entries].map(([name, { first, last }]) => [name, first, last]),
    ]
    const number = (before?.number ?? 0) + 1
    const salt = randomBytes(saltBytes)
    const writes = [
      { key: baseKey, value: pack(base) },
      ...[...this.#rows].map(([name, value]) => ({ key: bytesOf(name), value })),
      ...moved,
    ]
    this.#space.check(recordBytes(writes))
    const { bytes, valuesAt } = encodeRecord(writes, { salt, count: 0 })
    const spare = join(this.#folder, 'spare')
    const handle = await files.open(spare, openFlags)
    await writeAll(handle, Buffer.concat([headOf(salt, this.#fileBytes), bytes]), 0)
    if ((await files.fstat(handle)).size < this.#fileBytes) await files.ftruncate(handle, this.#fileBytes)
    await files.fsync(handle)
    await rename(spare, this.#pathOf(number))
    await syncPath(this.#folder)
    const file: JournalFile = { number, handle, salt, liveBytes: 0, end: headBytes + bytes.length, count: 1 }
    const movedFrom = writes.length - moved.length
    moved.forEach((one, at) => {
      this.#take(file, one, headBytes + (valuesAt[movedFrom + at] as number))
    })
    // These markers let the next start detect the loss of all files or of the last file.
    if (before === undefined) markMade(this.#folder)
    if (before !== undefined && needed.includes(before))
      await this.#append(before, [{ key: continuedKey, value: undefined }])
    const gone = this.#files.filter((one) => !needed.includes(one))
    this.#files = [...needed, file]
    for (const [at, one] of gone.entries()) {
      await files.close(one.handle)
      const path = this.#pathOf(one.number)
      await (at === 0 ? rename(path, spare) : rm(path))
    }
    return file
  }

  /** Returns the file with the fewest live bytes, if the journal has too much dead space. */
  #lightest(): JournalFile | undefined {
    const usedBytes = sumOf(this.#files, ({ liveBytes }) => liveBytes)
    const bytes = sumOf(this.#files, ({ end }) => end)
    if (bytes <= 3 * usedBytes + idleFilesMax * this.#fileBytes) return undefined
    const used = this.#files.filter(({ liveBytes }) => liveBytes > 0)
    return used.toSorted((a, b) => a.liveBytes - b.liveBytes)[0]
  }

  #entriesIn(file: JournalFile): StoreRow[] {
    return [...this.#entries].flatMap(([name, places]) =>
      [...places.in(file)].map((number) => rowOf(name, number, places)),
    )
  }

  // ── Reading ──────────────────────────────────────────────────────────────────────────────────────────

  *#scan({ from, to, reverse = false, limit = Number.POSITIVE_INFINITY }: StoreRange): Generator<StoreRow> {
    const low = textOf(from)
    const high = textOf(to)
    let left = limit
    // No other key sorts between the entries of one group.
    const names = [...this.#rows.keys(), ...this.#entries.keys()].sort()
    for (const name of reverse ? names.reverse() : names) {
      const places = this.#entries.get(name)
      if (places === undefined) {
        if (name < low || name >= high || left-- <= 0) continue
        yield { key: bytesOf(name), value: (this.#rows.get(name) as Uint8Array).slice() }
        continue
      }
      const first = Math.max(places.first, numberFrom(name, low))
      const last = Math.min(places.last, numberFrom(name, high) - 1)
      for (const number of places.between(first, last, reverse)) {
        if (left-- <= 0) return
        yield rowOf(name, number, places)
      }
    }
  }

  #assertOpen(): void {
    const { refusal } = this.#queue
    if (refusal) throw refusal
  }
}

/** Size of the index at the end of an entry's key. */
const numberBytes = 6

/** Returns the lowest entry index whose key, with the prefix `name`, does not sort before `bound`. */
function numberFrom(name: string, bound: string): number {
  if (bound <= name) return 0
  if (!bound.startsWith(name)) return Number.POSITIVE_INFINITY
  const number = Buffer.from(bound.slice(name.length).padEnd(numberBytes, '\0'), 'latin1').readUIntBE(
    0,
    numberBytes,
  )
  return bound.length > name.length + numberBytes ? number + 1 : number
}

function rowOf(name: string, number: number, places: Places<JournalFile>): StoreRow {
  const key = entryKey(groupOfKey(bytesOf(name)), number)
  return { key, value: valueAt(places.get(number) as Place<JournalFile>) }
}

function valueAt({ file, at, length }: Place<JournalFile>): Uint8Array {
  const value = new Uint8Array(length)
  for (let done = 0; done < length;) {
    const count = readSync(file.handle, value, done, length - done, at + done)
    if (count === 0) throw new StoreError('corrupt', `${nameOf(file.number)} is cut short`)
    done += count
  }
  return value
}

/** Resolves when the bytes are durable. */
async function writeAll(handle: number, bytes: Buffer, at: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    const { bytesWritten } = await files.write(handle, bytes, done, bytes.length - done, at + done)
    done += bytesWritten
  }
  if (!isSyncedByWrite) await files.fdatasync(handle)
}

function sumOf<T>(items: Iterable<T>, figure: (item: T) => number): number {
  let sum = 0
  for (const item of items) sum += figure(item)
  return sum
}
