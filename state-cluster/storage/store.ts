/**
 * The storage interface: an ordered map of bytes with durable commits. One store serves all groups of a
 * process, and layout.ts defines its keys and values.
 *
 * When `commit` resolves, its writes and all earlier ones survive a power cut. A crash before that leaves all
 * of a commit's writes or none, and never a later commit without the earlier ones. Bytes are copied in both
 * directions. A failed commit is not retried, and the store refuses all further reads and writes.
 * store-contract.ts tests an implementation.
 */

export type StoreErrorCode =
  /** The disk, the quota or LMDB's memory map is full. */
  | 'disk_full'
  /** The folder cannot be written, or not by this user. */
  | 'disk_read_only'
  /** A write or a sync failed: the state of the disk is no longer known. */
  | 'disk_failed'
  /** The process has run out of address space or of file descriptors. */
  | 'machine_limit'
  /** A commit has taken far too long. */
  | 'disk_stalled'
  /** A value does not match its checksum or its layout. */
  | 'corrupt'
  /** The folder had data, and its file is missing or empty. */
  | 'data_lost'
  /** The file is truncated or its pages are inconsistent, so it is unsafe to read. */
  | 'data_damaged'
  /** The folder belongs to another cluster or node, or to a version that this one cannot read. */
  | 'foreign_data'
  /** Another process holds the folder. */
  | 'folder_in_use'
  | 'closed'

/** A storage failure. It is never retryable: the caller must stop serving from this store. */
export class StoreError extends Error {
  override readonly name = 'StoreError'
  readonly code: StoreErrorCode
  readonly retryable = false
  /** True if no write was attempted, so the store can be closed and reopened later. */
  readonly isStoreIntact: boolean

  constructor(
    code: StoreErrorCode,
    message: string,
    options?: ErrorOptions & { readonly isStoreIntact?: boolean },
  ) {
    super(message, options)
    this.code = code
    this.isStoreIntact = options?.isStoreIntact ?? false
  }
}

export interface StoreRow {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

/** One change. `value: undefined` deletes the key, which need not exist. */
export interface StoreWrite {
  readonly key: Uint8Array
  readonly value: Uint8Array | undefined
}

/** `from` ≤ key < `to`, in order of bytes, at most `limit` rows; `reverse` gives the last first. */
export interface StoreRange {
  readonly from: Uint8Array
  readonly to: Uint8Array
  readonly reverse?: boolean
  readonly limit?: number
}

/** Reads see every commit that has resolved. Keys are 1 to 511 bytes. */
export interface StoreReader {
  get(key: Uint8Array): Uint8Array | undefined
  /** Finish the iteration, or break out of it, before yielding to the event loop. */
  range(range: StoreRange): Iterable<StoreRow>
}

/**
 * A point-in-time view of the store. Close it promptly, because its pages cannot be reused while it is open.
 */
export interface StoreView extends StoreReader {
  close(): void
}

export interface StoreStats {
  /** Bytes of the data file. */
  readonly fileBytes: number
  /** Bytes in use inside it; the rest is reused before the file grows. */
  readonly usedBytes: number
  readonly entryCount: number
  /** Commits that wait for the disk, the one in flight included. */
  readonly backlog: number
  /** Transactions that became durable, and the commits that they carried. */
  readonly transactions: number
  readonly commits: number
}

/** A store without views, as used for the Raft log. */
export interface LogStore extends StoreReader {
  /**
   * Applies the writes atomically and resolves, in call order, when they are durable. Waiting commits share
   * one transaction and one fsync. An empty commit resolves when the earlier ones are durable. Rejects with
   * StoreError, as does every later commit.
   */
  commit(writes: readonly StoreWrite[]): Promise<void>
  stats(): StoreStats
  /** Waits for what is in flight. Later commits reject with `closed`. */
  close(): Promise<void>
}

/**
 * A store that may keep the log separately (data-store.ts). Log commits and empty commits are ordered among
 * themselves, as are all other commits, and neither kind waits for the other. A commit that writes both kinds
 * is still atomic, and is ordered with all commits.
 */
export interface Store extends LogStore {
  /** The view does not include the log. */
  view(): StoreView
}

/** Wraps a store's `commit`, so that the simulator and tests can observe writes or make them fail. */
export function withCommit(
  store: Store,
  commit: (writes: readonly StoreWrite[], commit: Store['commit']) => Promise<void>,
): Store {
  return {
    get: (key) => store.get(key),
    range: (range) => store.range(range),
    view: () => store.view(),
    stats: () => store.stats(),
    close: () => store.close(),
    commit: (writes) => commit(writes, (all) => store.commit(all)),
  }
}
