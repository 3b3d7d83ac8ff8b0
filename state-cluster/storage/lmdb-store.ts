/**
 * Implements `Store` on LMDB. No other file imports lmdb.
 *
 * A commit resolves when LMDB has synced the data and the meta page. `overlappingSync` is off, because
 * lmdb-js would otherwise resolve before the sync. Writes run on a worker thread, so the event loop never
 * waits for them. After a failed write the library is not called again, because its error handling overruns a
 * buffer. For the same reason disk-space.ts refuses writes before the disk is full.
 *
 * Source: lmdb-js 3.5 write.js, writer.cpp (txn_begin … txn_commit), liblmdb mdb.c (mdb_env_write_meta goes
 * through an O_DSYNC handle; mdb_page_flush reports a failed write).
 */

import { mkdirSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { open, type RootDatabase } from 'lmdb'
import { readFreeAddressBytes } from '../../lib/runtime/process-limits.ts'
import { syncFolder } from '../../lib/runtime/sync-path.ts'
import { CommitQueue } from './commit-queue.ts'
import { checkDataFile, isMade, markMade } from './data-file.ts'
import { type AskDiskSpace, askDiskSpace, SpaceWatch } from './disk-space.ts'
import { checkGrowth, chooseMapBytes } from './map-size.ts'
import { allocate } from './slab.ts'
import type { Store, StoreRange, StoreReader, StoreRow, StoreStats, StoreView, StoreWrite } from './store.ts'
import { storeError } from './store-error.ts'

/** A 32-bit process cannot map a large file whole. */
const remapChunks = process.arch === 'arm' || process.arch === 'ia32'

type Database = RootDatabase<Uint8Array, Uint8Array>
type ReadTransaction = ReturnType<Database['useReadTransaction']>

/** Stores keys and values unchanged. The library's own binary encoding allocates a buffer for each one that it reads. */
const rawBytes: object = {
  encoding: 'binary',
  encoder: {
    encode: (value: Uint8Array) => value,
    decode: (source: Uint8Array, length: number) => copyOut(source, 0, length),
  },
  keyEncoder: {
    writeKey(key: Uint8Array, target: Uint8Array, start: number): number {
      target.set(key, start)
      return start + key.length
    },
    readKey: copyOut,
  },
}

/** Copies bytes out of a buffer that the library reuses. A loop is faster than a view for short ones. */
function copyOut(source: Uint8Array, from: number, to: number): Uint8Array {
  const copy = allocate(to - from)
  if (copy.length > 128) copy.set(new Uint8Array(source.buffer, source.byteOffset + from, copy.length))
  else for (let at = from; at < to; at++) copy[at - from] = source[at] as number
  return copy
}

export interface LmdbStoreOptions {
  /** Lets tests fake the free space. Default: ask the file system. */
  readonly diskSpace?: AskDiskSpace
  /** Lets tests start with a small memory map. */
  readonly mapBytesMin?: number
}

interface LmdbStats {
  readonly pageSize: number
  readonly lastPageNumber: number
  readonly mapSize: number
  readonly entryCount: number
  readonly treeBranchPageCount: number
  readonly treeLeafPageCount: number
  readonly overflowPages: number
}

/**
 * Opens or creates the LMDB environment in `folder`. Throws StoreError `disk_read_only`, `disk_full`,
 * `machine_limit` or `disk_failed`. Throws `data_lost` or `data_damaged` before anything is mapped or written.
 */
export function openLmdbStore(folder: string, options: LmdbStoreOptions = {}): Store {
  const { diskSpace = askDiskSpace, mapBytesMin } = options
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    const space = new SpaceWatch(folder, diskSpace)
    space.check(0)
    // Restore the marker if the folder was moved without it.
    if (checkDataFile(folder) && !isMade(folder)) markMade(folder)

    const fileBytes = statSync(join(folder, 'data.mdb'), { throwIfNoEntry: false })?.size ?? 0
    const database: Database = open({
      path: folder,
      noSubdir: false,
      ...rawBytes,
      cache: false,
      maxDbs: 1,
      mapSize: chooseMapBytes(fileBytes, readFreeAddressBytes(), mapBytesMin),
      remapChunks,
      overlappingSync: false,
      eventTurnBatching: false,
    })
    // LMDB syncs the file but not its directory entry, so a power cut could otherwise lose a new file.
    syncFolder(folder)
    syncFolder(dirname(resolve(folder)))
    return new LmdbStore(folder, database, space)
  } catch (error) {
    throw storeError(error, folder)
  }
}

class LmdbStore implements Store {
  readonly #folder: string
  readonly #database: Database
  readonly #space: SpaceWatch
  readonly #queue: CommitQueue
  readonly #hasAddressLimit = Number.isFinite(readFreeAddressBytes())
  /** Whether the marker file exists (see data-file.ts). */
  #isMade: boolean
  #isClosed = false
  #closing: Promise<void> | undefined

  constructor(folder: string, database: Database, space: SpaceWatch) {
    this.#folder = folder
    this.#database = database
    this.#space = space
    this.#isMade = isMade(folder)
    this.#queue = new CommitQueue({
      folder,
      transact: (writes, byteCount) => this.#transact(writes, byteCount),
    })
  }

  get(key: Uint8Array): Uint8Array | undefined {
    this.#assertOpen()
    return read(this.#database, key, undefined)
  }

  range(range: StoreRange): Iterable<StoreRow> {
    this.#assertOpen()
    return scan(this.#database, range, undefined)
  }

  view(): StoreView {
    this.#assertOpen()
    const database = this.#database
    // Reset first, so that the view gets a fresh transaction that sees every resolved commit.
    database.resetReadTxn()
    const transaction = database.useReadTransaction()
    let isOpen = true
    const reader: StoreReader = {
      get: (key) => {
        this.#assertOpen()
        return read(database, key, transaction)
      },
      range: (range) => {
        this.#assertOpen()
        return scan(database, range, transaction)
      },
    }
    return {
      ...reader,
      close: () => {
        // Closing the environment frees its readers, and touching one afterwards would crash the process.
        if (isOpen && !this.#isClosed) transaction.done()
        isOpen = false
      },
    }
  }

  commit(writes: readonly StoreWrite[]): Promise<void> {
    return this.#queue.commit(writes)
  }

  stats(): StoreStats {
    this.#assertOpen()
    const stats = this.#database.getStats() as LmdbStats
    const pages = stats.treeBranchPageCount + stats.treeLeafPageCount + stats.overflowPages
    return {
      fileBytes: statSync(join(this.#folder, 'data.mdb')).size,
      usedBytes: pages * stats.pageSize,
      entryCount: stats.entryCount,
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
    if (failure !== undefined && !failure.isStoreIntact) return
    this.#isClosed = true
    await this.#database.close()
  }

  /** The very first commit resolves only after the marker file has been written. */
  async #transact(writes: readonly StoreWrite[], byteCount: number): Promise<void> {
    try {
      this.#space.check(byteCount)
      if (this.#hasAddressLimit) this.#checkGrowth(byteCount)
      await this.#write(writes)
      if (!this.#isMade) markMade(this.#folder)
      this.#isMade = true
    } catch (error) {
      throw storeError(error, this.#folder)
    }
  }

  #checkGrowth(byteCount: number): void {
    const { lastPageNumber, mapSize, pageSize } = this.#database.getStats() as LmdbStats
    const fileBytes = (lastPageNumber + 1) * pageSize
    checkGrowth(this.#folder, { mapBytes: mapSize, fileBytes, freeBytes: readFreeAddressBytes() }, byteCount)
  }

  async #write(writes: readonly StoreWrite[]): Promise<void> {
    const database = this.#database
    try {
      await database.batch(() => {
        for (const { key, value } of writes) {
          if (value === undefined) void database.remove(key)
          else void database.put(key, value)
        }
      })
    } catch (error) {
      // lmdb-js keeps the cause of a failed commit in a promise of its own.
      const cause = (error as { commitError?: Promise<unknown> }).commitError
      if (cause !== undefined) await cause
      throw error
    }
  }

  #assertOpen(): void {
    const { refusal } = this.#queue
    if (refusal) throw refusal
  }
}

/** V8 keeps arrays up to this length on its heap, and moves them off it when they are asked for their `buffer`. */
const onHeapBytes = 64

/** Converts lmdb-js's Buffers to plain arrays, because `Buffer.slice` does not copy. */
function plain(bytes: Uint8Array): Uint8Array {
  if (bytes.length > onHeapBytes) return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
  const copy = allocate(bytes.length)
  copy.set(bytes)
  return copy
}

function read(
  database: Database,
  key: Uint8Array,
  transaction: ReadTransaction | undefined,
): Uint8Array | undefined {
  const reader = database as { getBinary(key: Uint8Array, options?: object): Uint8Array | undefined }
  const value = reader.getBinary(key, transaction && { transaction })
  return value && plain(value)
}

function* scan(
  database: Database,
  range: StoreRange,
  transaction: ReadTransaction | undefined,
): Generator<StoreRow> {
  const { from, to, reverse = false, limit } = range
  const rows = database.getRange({
    start: reverse ? to : from,
    end: reverse ? from : to,
    reverse,
    // By default lmdb-js includes the start and excludes the end, in either direction.
    ...(reverse ? { exclusiveStart: true, inclusiveEnd: true } : {}),
    ...(limit === undefined ? {} : { limit }),
    ...(transaction ? { transaction } : {}),
  })
  yield* rows
}
