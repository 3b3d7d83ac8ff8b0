/**
 * Group commit: queues a store's commits and writes all that are waiting in one transaction.
 *
 *   commit ─► waiting ─► one transaction of all that waits ─► durable: resolved, in order
 *
 * At most one transaction is in flight. Commits resolve in call order, before the next transaction starts. A
 * failed transaction is never retried, and every later commit is rejected with the same error.
 *
 * Source: docs/internals/spec.md STORE1 to STORE3.
 */
import { StoreError, type StoreWrite } from './store.ts'

/** Limits on one transaction. A single commit that exceeds them is written alone. */
const transactionWritesMax = 4_096
export const transactionBytesMax = 8 * 2 ** 20
/**
 * A transaction counts as stalled after this many seconds. Time while the process is suspended is excluded.
 */
const stallSecondsMax = 30

interface Waiting {
  readonly writes: readonly StoreWrite[]
  readonly byteCount: number
  readonly resolve: () => void
  readonly reject: (error: StoreError) => void
}

export interface CommitQueueOptions {
  /** Used in error messages. */
  readonly folder: string
  /** Makes these writes durable, all or none. Rejects with StoreError. */
  readonly transact: (writes: readonly StoreWrite[], byteCount: number) => Promise<void>
}

export class CommitQueue {
  readonly #options: CommitQueueOptions
  #waiting: Waiting[] = []
  #inFlight: readonly Waiting[] = []
  #startScheduled = false
  #failure: StoreError | undefined
  #closing: Promise<void> | undefined
  #transactions = 0
  #commits = 0
  /** The age of the transaction in flight, in seconds during which this process was running. */
  #secondsInFlight = 0
  readonly #stallTimer: NodeJS.Timeout

  constructor(options: CommitQueueOptions) {
    this.#options = options
    this.#stallTimer = setInterval(() => this.#watchForStall(), 1_000).unref()
  }

  /** The error to throw for reads and writes, if the store has failed or is closed. */
  get refusal(): StoreError | undefined {
    return this.#failure ?? (this.#closing && closedError())
  }

  /** The error that made the store fail, if any. */
  get failure(): StoreError | undefined {
    return this.#failure
  }

  get stats(): { readonly backlog: number; readonly transactions: number; readonly commits: number } {
    return {
      backlog: this.#waiting.length + this.#inFlight.length,
      transactions: this.#transactions,
      commits: this.#commits,
    }
  }

  /** See `Store`. The bytes are copied. */
  commit(writes: readonly StoreWrite[]): Promise<void> {
    const { refusal } = this
    if (refusal) return Promise.reject(refusal)
    const { copies, byteCount } = copyWrites(writes)
    return new Promise((resolve, reject) => {
      this.#waiting.push({ writes: copies, byteCount, resolve, reject })
      this.#scheduleStart()
    })
  }

  /** Stops accepting commits. Resolves when the earlier ones have succeeded or failed. */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    // An empty commit settles after all others. Failures go to their own callers, not to `close`.
    await new Promise<void>((resolve) => {
      const end = (): void => resolve()
      if (this.#waiting.length === 0 && this.#inFlight.length === 0) end()
      else this.#waiting.push({ writes: [], byteCount: 0, resolve: end, reject: end })
    })
    clearInterval(this.#stallTimer)
  }

  #scheduleStart(): void {
    if (this.#startScheduled || this.#inFlight.length > 0) return
    this.#startScheduled = true
    // A microtask lets all groups that write in the same iteration share the transaction.
    queueMicrotask(() => {
      this.#startScheduled = false
      this.#start()
    })
  }

  #start(): void {
    if (this.#failure || this.#inFlight.length > 0 || this.#waiting.length === 0) return
    this.#inFlight = this.#takeBatch()
    const writes = this.#inFlight.flatMap((commit) => commit.writes)
    if (writes.length === 0) {
      this.#succeed()
      return
    }
    const byteCount = this.#inFlight.reduce((sum, commit) => sum + commit.byteCount, 0)
    this.#secondsInFlight = 0
    this.#options.transact(writes, byteCount).then(
      () => this.#succeed(),
      (error: StoreError) => this.#fail(error),
    )
  }

  /** Takes as many waiting commits as fit into one transaction. */
  #takeBatch(): readonly Waiting[] {
    let writeCount = 0
    let byteCount = 0
    let taken = 0
    for (const commit of this.#waiting) {
      writeCount += commit.writes.length
      byteCount += commit.byteCount
      if (taken > 0 && (writeCount > transactionWritesMax || byteCount > transactionBytesMax)) break
      taken += 1
    }
    return this.#waiting.splice(0, taken)
  }

  #succeed(): void {
    // The transaction had stalled, and its callers were already rejected.
    if (this.#failure) return
    const done = this.#inFlight
    this.#inFlight = []
    this.#transactions += 1
    this.#commits += done.length
    // Resolve before starting the next batch, because an empty batch succeeds immediately and must not be
    // reported first. The callers run in microtasks, after the next batch has been handed to the disk.
    for (const commit of done) commit.resolve()
    this.#start()
  }

  #fail(error: StoreError): void {
    if (this.#failure) return
    this.#failure = error
    clearInterval(this.#stallTimer)
    const lost = [...this.#inFlight, ...this.#waiting]
    this.#inFlight = []
    this.#waiting = []
    for (const commit of lost) commit.reject(error)
  }

  /** A transaction that fails to start may never report back, and a dying disk may simply hang. */
  #watchForStall(): void {
    if (this.#inFlight.length === 0) return
    this.#secondsInFlight += 1
    if (this.#secondsInFlight <= stallSecondsMax) return
    const text = `a write to ${this.#options.folder} has not completed in ${stallSecondsMax} s`
    this.#fail(new StoreError('disk_stalled', text))
  }
}

export function closedError(): StoreError {
  return new StoreError('closed', 'the store is closed')
}

/** One allocation for all keys and values of a commit. */
function copyWrites(writes: readonly StoreWrite[]): { copies: StoreWrite[]; byteCount: number } {
  let byteCount = 0
  for (const { key, value } of writes) byteCount += key.length + (value?.length ?? 0)
  const slab = new Uint8Array(byteCount)
  let at = 0
  const copy = (bytes: Uint8Array): Uint8Array => {
    slab.set(bytes, at)
    at += bytes.length
    return slab.subarray(at - bytes.length, at)
  }
  const copies = writes.map(({ key, value }) => ({
    key: copy(key),
    value: value === undefined ? undefined : copy(value),
  }))
  return { copies, byteCount }
}
