/**
 * Combines two stores into one: a journal for the Raft log, and LMDB for everything else.
 *
 *   commit ─┬─ rows of the log ──► journal          an entry never waits behind a checkpoint
 *           ├─ other rows ───────► LMDB
 *           └─ both ─► LMDB, with the rows of the log beside the others and a number ─► journal, with that number
 *
 * A joint commit, which writes to both, is still atomic. It takes effect once LMDB has it. If the journal's
 * number is behind at startup, `unfinished` supplies the missing log writes. All later commits wait while a
 * joint commit is in flight.
 *
 * Source: docs/internals/spec.md STORE21.
 */
import { corrupt, decodeBytes, encodeBytes, isLogKey, jointDoneKey, jointKey } from './layout.ts'
import { pack, unpack } from './pack.ts'
import type {
  LogStore,
  Store,
  StoreError,
  StoreRange,
  StoreReader,
  StoreRow,
  StoreStats,
  StoreView,
  StoreWrite,
} from './store.ts'

/** A joint commit's sequence number and log writes. */
interface Joint {
  readonly number: number
  readonly writes: readonly StoreWrite[]
}

function jointIn(state: StoreReader): Joint | undefined {
  const value = state.get(jointKey)
  if (value === undefined) return undefined
  const fields = unpack(decodeBytes(jointKey, value, 'commit of log and state'))
  const [number, writes] = Array.isArray(fields) ? fields : []
  if (typeof number !== 'number' || !Array.isArray(writes))
    throw corrupt('commit of log and state', 'its layout is unknown')
  return {
    number,
    writes: writes.map(([key, value]: [Uint8Array, Uint8Array | null]) => ({
      key,
      value: value ?? undefined,
    })),
  }
}

const writeOfJoint = ({ number, writes }: Joint): StoreWrite => ({
  key: jointKey,
  value: encodeBytes(jointKey, pack([number, writes.map(({ key, value }) => [key, value ?? null])])),
})

/** The journal's part of a joint commit. */
const logWritesOf = ({ number, writes }: Joint): StoreWrite[] => [
  ...writes,
  { key: jointDoneKey, value: encodeBytes(jointDoneKey, pack(number)) },
]

function numberIn(log: StoreReader): number {
  const value = log.get(jointDoneKey)
  return value === undefined ? 0 : (unpack(decodeBytes(jointDoneKey, value, 'number of a commit')) as number)
}

/**
 * Returns the log writes of a joint commit that a crash interrupted. Commit them before using the two stores
 * together. Throws StoreError `corrupt` if the log does not belong to this state.
 */
export function unfinished(state: StoreReader, log: StoreReader): readonly StoreWrite[] | undefined {
  const joint = jointIn(state)
  const done = numberIn(log)
  const due = joint?.number ?? 0
  if (due === done) return undefined
  if (joint === undefined || due !== done + 1)
    throw corrupt('log', `it is not that of this state (${done} of ${due})`)
  return logWritesOf(joint)
}

export class DataStore implements Store {
  readonly #state: Store
  readonly #log: LogStore
  #jointNumber: number
  #isJoining = false
  /** Commits held back during a joint commit, in order. */
  #held: (() => void)[] = []
  #failure: StoreError | undefined

  constructor(state: Store, log: LogStore) {
    this.#state = state
    this.#log = log
    this.#jointNumber = numberIn(log)
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#of(key).get(key)
  }

  range(range: StoreRange): Iterable<StoreRow> {
    return this.#of(range.from).range(range)
  }

  view(): StoreView {
    if (this.#failure) throw this.#failure
    return this.#state.view()
  }

  stats(): StoreStats {
    const state = this.#state.stats()
    const log = this.#log.stats()
    return {
      fileBytes: state.fileBytes + log.fileBytes,
      usedBytes: state.usedBytes + log.usedBytes,
      entryCount: state.entryCount + log.entryCount,
      backlog: state.backlog + log.backlog + this.#held.length,
      transactions: state.transactions + log.transactions,
      commits: state.commits + log.commits,
    }
  }

  commit(writes: readonly StoreWrite[]): Promise<void> {
    // Held and direct commits may share a transaction. The same promise depth for both keeps them in order.
    return new Promise((resolve, reject) => {
      const begin = (writes: readonly StoreWrite[]): void => {
        if (this.#failure) reject(this.#failure)
        else this.#commit(writes).then(resolve, reject)
      }
      if (!this.#isJoining) return begin(writes)
      const copies = copiesOf(writes)
      this.#held.push(() => begin(copies))
    })
  }

  async close(): Promise<void> {
    if (this.#isJoining) await this.commit([]).catch(() => undefined)
    await Promise.all([this.#state.close(), this.#log.close()])
  }

  #of(key: Uint8Array): StoreReader {
    if (this.#failure) throw this.#failure
    return isLogKey(key) ? this.#log : this.#state
  }

  #commit(writes: readonly StoreWrite[]): Promise<void> {
    const ofLog = writes.filter(({ key }) => isLogKey(key))
    if (ofLog.length === writes.length) return this.#watched(this.#log.commit(writes))
    if (ofLog.length === 0) return this.#watched(this.#state.commit(writes))
    const others = writes.filter(({ key }) => !isLogKey(key))
    return this.#join(others, ofLog)
  }

  async #join(others: readonly StoreWrite[], ofLog: readonly StoreWrite[]): Promise<void> {
    this.#isJoining = true
    this.#jointNumber += 1
    const joint: Joint = { number: this.#jointNumber, writes: copiesOf(ofLog) }
    const writes = [...copiesOf(others), writeOfJoint(joint)]
    try {
      // All earlier log writes must be durable before this commit takes effect.
      await this.#log.commit([])
      await this.#state.commit(writes)
      await this.#log.commit(logWritesOf(joint))
    } catch (error) {
      this.#failure ??= error as StoreError
      throw error
    } finally {
      this.#isJoining = false
      this.#release()
    }
  }

  #release(): void {
    while (!this.#isJoining) {
      const next = this.#held.shift()
      if (next === undefined) return
      next()
    }
  }

  /** A failure of either store fails both. */
  #watched(commit: Promise<void>): Promise<void> {
    commit.catch((error: StoreError) => {
      this.#failure ??= error
    })
    return commit
  }
}

const copiesOf = (writes: readonly StoreWrite[]): readonly StoreWrite[] =>
  writes.map(({ key, value }) => ({ key: key.slice(), value: value?.slice() }))
