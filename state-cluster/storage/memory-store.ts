/**
 * An in-memory disk with fault injection, for tests and the simulator.
 *
 * `MemoryDisk` is the durable medium and survives a crash; a `Store` opened on it does not. As on a real
 * disk, one log transaction and one state transaction can be in flight, and each is atomic. A crash loses the
 * writes that are not durable, and their commits never settle. The caller decides when a sync completes, so
 * the simulator can give it a virtual latency.
 */
import { DataStore, unfinished } from './data-store.ts'
import { isLogKey } from './layout.ts'
import {
  type Store,
  StoreError,
  type StoreErrorCode,
  type StoreRange,
  type StoreRow,
  type StoreStats,
  type StoreView,
  type StoreWrite,
} from './store.ts'

/** Calls `done` when a transaction of this size is durable. `isOfLog` is true for a log transaction. */
export type Sync = (byteCount: number, done: () => void, isOfLog: boolean) => void

/** Chooses how many of the waiting commits, oldest first, go into the next transaction. At least 1. */
export type Gather = (waiting: number) => number

interface Waiting {
  readonly writes: readonly StoreWrite[]
  readonly resolve: () => void
  readonly reject: (error: StoreError) => void
}

/** Whether the in-flight log and state transactions survive a crash. */
export type Surviving = boolean | { readonly log: boolean; readonly state: boolean }

/** With more added or deleted keys than this, a full sort is faster than inserting each. */
const movedKeysMax = 64

export class MemoryDisk {
  #log = new Platter()
  #state = new Platter()
  #open: readonly MemoryStore[] = []

  /** Returns a new disk with a copy of the durable data. */
  copy(): MemoryDisk {
    const copy = new MemoryDisk()
    copy.#log = this.#log.copy()
    copy.#state = this.#state.copy()
    return copy
  }

  /**
   * Opens the disk, which must not be open already. `sync` may be handling two transactions at a time. By
   * default a sync completes in a microtask and a transaction takes all waiting commits.
   */
  open(
    sync: Sync = (_byteCount, done) => queueMicrotask(done),
    gather: Gather = (waiting) => waiting,
  ): Store {
    if (this.#open.length > 0) throw new StoreError('folder_in_use', 'the memory disk is open')
    const onClosed = (): void => {
      this.#open = []
    }
    const storeOf = (platter: Platter): MemoryStore => {
      const isOfLog = platter === this.#log
      return new MemoryStore(platter, {
        sync: (byteCount, done) => sync(byteCount, done, isOfLog),
        gather,
        onClosed,
      })
    }
    const log = storeOf(this.#log)
    const state = storeOf(this.#state)
    this.#open = [log, state]
    this.#log.apply(unfinished(state, log) ?? [])
    return new DataStore(state, log)
  }

  /**
   * Simulates a power cut. `survives` decides the fate of in-flight transactions; waiting commits are lost.
   */
  crash(survives: Surviving): void {
    const { log, state } = typeof survives === 'boolean' ? { log: survives, state: survives } : survives
    const [ofLog, ofState] = this.#open
    ofLog?.die(log)
    ofState?.die(state)
    this.#open = []
  }

  /**
   * Makes every transaction fail with this code. `undefined` clears the fault for the next store opened. With
   * `isWritten`, the failed writes are stored anyway, as can happen after a failed fsync.
   */
  failWith(code: StoreErrorCode | undefined, isWritten = false): void {
    for (const platter of [this.#log, this.#state]) platter.failWith(code, isWritten)
  }

  /** Flips one bit of a stored value without updating its checksum. Returns false if there is no value. */
  flipBit(key: Uint8Array, bit: number): boolean {
    return this.#of(key).flipBit(key, bit)
  }

  /** Returns the durable value at a key, which is what a crash would leave. */
  read(key: Uint8Array): Uint8Array | undefined {
    return this.#of(key).rows.get(textOf(key))
  }

  /** All durable keys, in order. */
  sortedKeys(): readonly string[] {
    return [...this.#log.sortedKeys(), ...this.#state.sortedKeys()].sort()
  }

  get isEmpty(): boolean {
    return this.#log.rows.size === 0 && this.#state.rows.size === 0
  }

  #of(key: Uint8Array): Platter {
    return isLogKey(key) ? this.#log : this.#state
  }
}

class Platter {
  /** By the key's bytes as Latin-1 text, which sorts as the bytes do. */
  #rows = new Map<string, Uint8Array>()
  /** Sorted at the last range read. The array is never changed in place, because views share it. */
  #sortedKeys: readonly string[] = []
  /** Keys that may have been added or deleted since the last sort. */
  readonly #movedKeys = new Set<string>()
  #byteCount = 0
  #failure: StoreErrorCode | undefined
  #failedIsWritten = false

  copy(): Platter {
    const copy = new Platter()
    copy.#rows = new Map(this.#rows)
    copy.#sortedKeys = this.sortedKeys()
    copy.#byteCount = this.#byteCount
    return copy
  }

  failWith(code: StoreErrorCode | undefined, isWritten: boolean): void {
    this.#failure = code
    this.#failedIsWritten = isWritten
  }

  flipBit(key: Uint8Array, bit: number): boolean {
    const value = this.#rows.get(textOf(key))
    if (value === undefined || value.length === 0) return false
    const flipped = value.slice()
    const at = Math.floor(bit / 8) % flipped.length
    flipped[at] = (flipped[at] as number) ^ (1 << (bit % 8))
    this.#rows.set(textOf(key), flipped)
    return true
  }

  /** Writes a whole transaction. Returns an error code if it fails. */
  apply(writes: readonly StoreWrite[]): StoreErrorCode | undefined {
    // As in LMDB, an empty transaction does not touch the disk.
    if (writes.length === 0) return undefined
    if (this.#failure && !this.#failedIsWritten) return this.#failure
    for (const { key, value } of writes) {
      const text = textOf(key)
      const old = this.#rows.get(text)
      this.#byteCount += (value?.length ?? -text.length) - (old?.length ?? -text.length)
      if (value === undefined) this.#rows.delete(text)
      else this.#rows.set(text, value)
      if ((old === undefined) !== (value === undefined)) this.#movedKeys.add(text)
    }
    return this.#failure
  }

  get rows(): ReadonlyMap<string, Uint8Array> {
    return this.#rows
  }

  get byteCount(): number {
    return this.#byteCount
  }

  sortedKeys(): readonly string[] {
    if (this.#movedKeys.size > 0) {
      this.#sortedKeys =
        this.#movedKeys.size > movedKeysMax ? [...this.#rows.keys()].sort() : this.#moveKeys()
      this.#movedKeys.clear()
    }
    return this.#sortedKeys
  }

  #moveKeys(): readonly string[] {
    const keys = [...this.#sortedKeys]
    for (const key of this.#movedKeys) {
      const at = lowerBound(keys, key)
      const wasThere = keys[at] === key
      if (wasThere && !this.#rows.has(key)) keys.splice(at, 1)
      else if (!wasThere && this.#rows.has(key)) keys.splice(at, 0, key)
    }
    return keys
  }
}

interface MemoryStoreOptions {
  readonly sync: (byteCount: number, done: () => void) => void
  readonly gather: Gather
  readonly onClosed: () => void
}

class MemoryStore implements Store {
  readonly #disk: Platter
  readonly #options: MemoryStoreOptions
  #waiting: Waiting[] = []
  #inFlight: readonly Waiting[] = []
  #startScheduled = false
  #failure: StoreError | undefined
  #isDead = false
  #isClosing = false
  #transactions = 0
  #commits = 0

  constructor(disk: Platter, options: MemoryStoreOptions) {
    this.#disk = disk
    this.#options = options
  }

  get(key: Uint8Array): Uint8Array | undefined {
    this.#assertOpen()
    return this.#disk.rows.get(textOf(key))?.slice()
  }

  range(range: StoreRange): Iterable<StoreRow> {
    this.#assertOpen()
    return scan(this.#disk.rows, this.#disk.sortedKeys(), range)
  }

  view(): StoreView {
    this.#assertOpen()
    const rows = new Map(this.#disk.rows)
    const keys = this.#disk.sortedKeys()
    return {
      get: (key) => rows.get(textOf(key))?.slice(),
      range: (range) => scan(rows, keys, range),
      close() {},
    }
  }

  commit(writes: readonly StoreWrite[]): Promise<void> {
    const refusal = this.#failure ?? (this.#isClosing ? closedError() : undefined)
    if (refusal) return Promise.reject(refusal)
    const copies = writes.map(({ key, value }) => ({ key: key.slice(), value: value?.slice() }))
    return new Promise((resolve, reject) => {
      this.#waiting.push({ writes: copies, resolve, reject })
      if (this.#startScheduled) return
      this.#startScheduled = true
      queueMicrotask(() => {
        this.#startScheduled = false
        this.#start()
      })
    })
  }

  stats(): StoreStats {
    this.#assertOpen()
    return {
      fileBytes: this.#disk.byteCount,
      usedBytes: this.#disk.byteCount,
      entryCount: this.#disk.rows.size,
      backlog: this.#waiting.length + this.#inFlight.length,
      transactions: this.#transactions,
      commits: this.#commits,
    }
  }

  async close(): Promise<void> {
    if (this.#isClosing) return
    const last = this.#failure || this.#isDead ? undefined : this.commit([])
    this.#isClosing = true
    await last?.catch(() => undefined)
    this.#options.onClosed()
  }

  /** Simulates a power cut. No pending commit ever settles. */
  die(inFlightSurvives: boolean): void {
    this.#isDead = true
    if (inFlightSurvives) this.#disk.apply(this.#inFlight.flatMap((commit) => commit.writes))
    this.#inFlight = []
    this.#waiting = []
  }

  #start(): void {
    if (this.#isDead || this.#failure || this.#inFlight.length > 0 || this.#waiting.length === 0) return
    this.#inFlight = this.#waiting.splice(0, this.#options.gather(this.#waiting.length))
    const writes = this.#inFlight.flatMap((commit) => commit.writes)
    const byteCount = writes.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0)
    this.#options.sync(byteCount, () => {
      if (this.#isDead) return
      const failure = this.#disk.apply(writes)
      if (failure === undefined) this.#succeed()
      else this.#fail(new StoreError(failure, `the memory disk was set to fail: ${failure}`))
    })
  }

  #succeed(): void {
    const done = this.#inFlight
    this.#inFlight = []
    this.#transactions += 1
    this.#commits += done.length
    // Before the next batch begins, which may succeed at once: promises resolve in the order of the commits.
    for (const commit of done) commit.resolve()
    this.#start()
  }

  #fail(error: StoreError): void {
    this.#failure = error
    const lost = [...this.#inFlight, ...this.#waiting]
    this.#inFlight = []
    this.#waiting = []
    for (const commit of lost) commit.reject(error)
  }

  #assertOpen(): void {
    if (this.#failure) throw this.#failure
    if (this.#isClosing || this.#isDead) throw closedError()
  }
}

function closedError(): StoreError {
  return new StoreError('closed', 'the store is closed')
}

function textOf(key: Uint8Array): string {
  // Keys are short, and asking a short array for its buffer moves it out of the heap, which costs more than this.
  return String.fromCharCode.apply(null, key as unknown as number[])
}

function bytesOf(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length)
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at)
  return bytes
}

function* scan(
  rows: ReadonlyMap<string, Uint8Array>,
  keys: readonly string[],
  range: StoreRange,
): Generator<StoreRow> {
  const begin = lowerBound(keys, textOf(range.from))
  const end = lowerBound(keys, textOf(range.to))
  const count = Math.min(Math.max(0, end - begin), range.limit ?? Number.POSITIVE_INFINITY)
  for (let i = 0; i < count; i++) {
    const text = keys[range.reverse ? end - 1 - i : begin + i] as string
    yield { key: bytesOf(text), value: (rows.get(text) as Uint8Array).slice() }
  }
}

/** Returns the index of the first key that does not sort before `text`. */
function lowerBound(keys: readonly string[], text: string): number {
  let low = 0
  let high = keys.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((keys[middle] as string) < text) low = middle + 1
    else high = middle
  }
  return low
}
