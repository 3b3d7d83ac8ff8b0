/**
 * `Store` on LMDB, and the only file that names lmdb.
 *
 * Invariant: commits resolve when LMDB has synced data and meta page. `overlappingSync` is off, because with it lmdb-js
 * resolves at commit, before the sync. Writes run on a worker thread: the event loop never waits for the disk. After a
 * failed write nothing of the library is called any more, because its own handling of one overruns a buffer; it stops short
 * of a full disk (disk-space.ts). folder-lock.ts locks the folder against a second process, data-file.ts looks at the file
 * before it is mapped. Source: lmdb-js 3.5 write.js, writer.cpp (txn_begin … txn_commit), liblmdb mdb.c (mdb_env_write_meta
 * goes through an O_DSYNC handle; mdb_page_flush reports a failed write).
 */
import { statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { open, type RootDatabase } from 'lmdb'
import { CommitQueue } from './commit-queue.ts'
import { checkDataFile, isMade, markMade } from './data-file.ts'
import { type AskDiskSpace, askDiskSpace, SpaceWatch } from './disk-space.ts'
import { makeFolder, syncFolder } from './folder.ts'
import { allocate } from './slab.ts'
import type { Store, StoreRange, StoreReader, StoreRow, StoreStats, StoreView, StoreWrite } from './store.ts'
import { storeError } from './store-error.ts'

/** Address space that is set aside, not disk: the file grows as needed. The bound on one data folder. */
const mapBytesMax = 256 * 2 ** 30

type Database = RootDatabase<Uint8Array, Uint8Array>
type ReadTransaction = ReturnType<Database['useReadTransaction']>

export interface LmdbStoreOptions {
  /** How much space there is; for tests. Default: what the file system says. */
  readonly diskSpace?: AskDiskSpace
}

/**
 * Opens (or makes) the environment in `folder`. Throws StoreError: `disk_read_only` where the folder cannot be
 * made or written, `disk_full`, `disk_failed`; `data_lost`, `data_damaged` before anything is mapped or written.
 */
export function openLmdbStore(folder: string, { diskSpace = askDiskSpace }: LmdbStoreOptions = {}): Store {
  try {
    makeFolder(folder)
    const space = new SpaceWatch(folder, diskSpace)
    space.check(0)
    // Also where the marker was left behind when the folder was moved.
    if (checkDataFile(folder) && !isMade(folder)) markMade(folder)
    const database: Database = open({
      path: folder,
      noSubdir: false,
      keyEncoding: 'binary',
      encoding: 'binary',
      cache: false,
      maxDbs: 1,
      mapSize: mapBytesMax,
      overlappingSync: false,
      eventTurnBatching: false,
    })
    // LMDB syncs the file but not its name: without this a power cut may take the whole new file away.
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
  /** The folder says that it has data. */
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
    // Taken after a reset, so that it sees every commit that has resolved and shares no earlier moment.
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
        // With the environment its readers are gone; to touch one then would end the process.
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
    const stats = this.#database.getStats() as {
      pageSize: number
      lastPageNumber: number
      entryCount: number
      treeBranchPageCount: number
      treeLeafPageCount: number
      overflowPages: number
    }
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

  /** The first commit ever is answered when the folder says that it has data. */
  async #transact(writes: readonly StoreWrite[], byteCount: number): Promise<void> {
    try {
      this.#space.check(byteCount)
      await this.#write(writes)
      if (!this.#isMade) markMade(this.#folder)
      this.#isMade = true
    } catch (error) {
      throw storeError(error, this.#folder)
    }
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

/** lmdb-js gives copies, but as Buffers, whose `slice` is no copy. */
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
    // lmdb-js takes the start in and leaves the end out, whichever way it goes.
    ...(reverse ? { exclusiveStart: true, inclusiveEnd: true } : {}),
    ...(limit === undefined ? {} : { limit }),
    ...(transaction ? { transaction } : {}),
  })
  for (const { key, value } of rows) yield { key: plain(key), value: plain(value) }
}
