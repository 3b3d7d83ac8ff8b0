/**
 * Commits that wait for a disk, and what is known of it.
 *
 *   commit ─► waiting ─► one transaction of all that waits ─► durable: resolved, in order
 *
 * What a transaction is, is up to the store. Invariant: at most one is in flight; commits resolve in the order of the calls,
 * before the next transaction begins; after a failure nothing is tried again, and every later commit is rejected with it.
 * Source: docs/reference/spec.md STORE1 to STORE3.
 */
import { StoreError, type StoreWrite } from './store.ts'

/** A transaction takes what waits up to this; a bigger single commit goes alone. */
const transactionWritesMax = 4_096
export const transactionBytesMax = 8 * 2 ** 20
/** Seconds of running (a stopped process does not count) after which a transaction counts as stalled. */
const stallSecondsMax = 30

interface Waiting {
  readonly writes: readonly StoreWrite[]
  readonly byteCount: number
  readonly resolve: () => void
  readonly reject: (error: StoreError) => void
}

export interface CommitQueueOptions {
  /** In errors. */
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
  /** Whole seconds of running since the transaction in flight began. */
  #secondsInFlight = 0
  readonly #stallTimer: NodeJS.Timeout

  constructor(options: CommitQueueOptions) {
    this.#options = options
    this.#stallTimer = setInterval(() => this.#watchForStall(), 1_000).unref()
  }

  /** Why nothing can be read or written any more, if so. */
  get refusal(): StoreError | undefined {
    return this.#failure ?? (this.#closing && closedError())
  }

  /** What ended the store, if something did. */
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

  /** Takes no more commits; resolves when those before have ended, however. */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    // The last commit that was accepted ends after all others; its caller gets the failure, not this one.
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
    // After the caller's synchronous work, so that all groups that write in one turn share the transaction.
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

  /** The commits that go next: all that wait, within the bounds of one transaction. */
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
    // It came too late: the callers have their answer.
    if (this.#failure) return
    const done = this.#inFlight
    this.#inFlight = []
    this.#transactions += 1
    this.#commits += done.length
    // Before the next batch begins: one without writes succeeds at once, and must not be reported first. The
    // callers run in microtasks, after the next batch was handed to the disk.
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

  /** A transaction that could not even begin may not be reported, and a dying disk may simply hang. */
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
