/**
 * Divides a service's orders among its processes, with PostgreSQL's advisory locks.
 *
 * An order id hashes to one of 64 partitions. Only the process that holds a partition's lock sends that partition's tasks to the
 * provider. The holder of partition 0 also does the work that cannot be divided, such as publishing the outbox.
 * Every second, each process counts the processes in `pg_locks`, and takes or releases locks until it has its share.
 * PostgreSQL frees the locks of a process that dies. The other processes end the sessions of one that is paused.
 * Source: docs/internals/spec.md AFTER27.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import { Loop } from '../../../lib/runtime/loop.ts'
import { Database, writerLock } from './database.ts'
import { migrationLock } from './migrations.ts'
import type { Session } from './session.ts'

/** The orders that one round of tasks may work on. */
export interface Share {
  /** Null stands for all orders. */
  readonly partitions: readonly number[] | null
  /** Changes whenever this process gains a partition. */
  readonly term: number
  /** False once another process may have taken one of the partitions. */
  isHeld(): boolean
}

/** What a process tells the others: there are new events, there are due tasks, or partitions are to be moved. */
export type Notice = 'outbox' | 'due' | 'partitions'

export interface PartitionsOptions {
  readonly url: string
  readonly clock: Clock
  readonly random: () => number
  /** How long a process may be silent before it loses its partitions, in ms. Default: 10 s. */
  readonly silenceMs?: number | undefined
  /** While this is false, the process leaves all partitions to the others. */
  readonly canWork: () => boolean
  readonly onNotice: (notice: Notice) => void
  readonly onChange: (partitions: readonly number[]) => void
  readonly onFault: (error: unknown) => void
}

const partitionCount = 64
/** The first key of these locks. The second is a partition, or `memberKey`, which all processes hold in shared mode. */
const lockClass = 4_713
const memberKey = partitionCount
const heartbeatMs = 1_000
const channel = 'martillo'

/** An SQL condition on `order_id`. The parameter holds `Share.partitions`. */
export const inPartitions = (parameter: string): string =>
  `(${parameter}::int[] is null or (hashtext(order_id) & ${partitionCount - 1}) = any(${parameter}))`

/** The other processes get the notice when the transaction commits. */
export async function notify(session: Pick<Session, 'rows'>, notice: Notice): Promise<void> {
  await session.rows('select pg_notify($1, $2)', [channel, notice])
}

const readLocks = `select pid, objid::int as key, pid = pg_backend_pid() as "isOwn" from pg_locks
  where locktype = 'advisory' and classid = ${lockClass} and granted
    and database = (select oid from pg_database where datname = current_database()) order by key, pid`

/** PostgreSQL's own idle timeouts would miss a process that was paused halfway through sending or reading a statement. */
const endSilentSessions = `select pg_terminate_backend(pid) from pg_stat_activity
  where datname = current_database() and usename = current_user and wait_event_type = 'Client'
    and state_change < now() - $1 * interval '1 ms'
    and pid in (select pid from pg_locks where locktype = 'advisory' and (classid = ${lockClass}
      or (xact_start is not null and classid = 0 and objid in (${writerLock}, ${migrationLock}))))`

interface Lock {
  readonly pid: number
  readonly key: number
  readonly isOwn: boolean
}

export class Partitions {
  readonly #options: PartitionsOptions
  readonly #database: Database
  readonly #loop: Loop
  /** The partitions on which new work may start. */
  #owned: readonly number[] = []
  /** The partitions of the round in progress, which stay locked until it ends. */
  #inUse: readonly number[] = []
  #hasSurplus = false
  #term = 0
  #losses = 0
  #validUntilMs = 0

  constructor(options: PartitionsOptions) {
    const { clock, onFault, onNotice, random, url } = options
    this.#options = options
    this.#database = new Database({
      url,
      onNotification: (notice) => (notice === 'partitions' ? this.#loop.wake() : onNotice(notice as Notice)),
    })
    this.#loop = new Loop({ clock, random, idleMs: heartbeatMs, onFault, turn: () => this.#balance() })
  }

  get isLeader(): boolean {
    return this.#isValid && this.#owned[0] === 0
  }

  /** Runs one round of tasks, or resolves with false if this process has no partitions. Rounds must not overlap. */
  async use(round: (share: Share) => Promise<boolean>): Promise<boolean> {
    if (!this.#isValid || this.#owned.length === 0) return false
    const losses = this.#losses
    this.#inUse = this.#owned
    try {
      const isHeld = (): boolean => this.#isValid && this.#losses === losses
      return await round({ partitions: this.#owned, term: this.#term, isHeld })
    } finally {
      this.#inUse = []
      if (this.#hasSurplus) this.#loop.wake()
    }
  }

  async stop(): Promise<void> {
    await this.#loop.stop()
    this.#lose()
    await this.#database.close()
  }

  /** A process that resumes from a pause sees here that time has passed, before it learns that its session has ended. */
  get #isValid(): boolean {
    return this.#database.isConnected && this.#options.clock.monotonicMs() < this.#validUntilMs
  }

  /** Resolves with true if it changed a lock. Only the next run uses a new lock, after it has seen it in `pg_locks`. */
  async #balance(): Promise<boolean> {
    const { canWork, clock, silenceMs = 10_000 } = this.#options
    const database = this.#database
    if (!database.isConnected || !canWork()) this.#lose()
    if (!canWork()) {
      if (database.isConnected) await database.rows('select pg_advisory_unlock_all()')
      return false
    }
    const beganMs = clock.monotonicMs()
    const locks = await database.rows<Lock>(readLocks)
    const members = locks.filter(({ key }) => key === memberKey)
    const rank = members.findIndex(({ isOwn }) => isOwn)
    if (rank < 0) {
      this.#lose()
      await database.rows(`listen ${channel}; select pg_advisory_lock_shared(${lockClass}, ${memberKey})`)
      await notify(database, 'partitions')
      return true
    }
    const count = Math.floor(partitionCount / members.length) + Number(rank < partitionCount % members.length)
    const held = locks.filter(({ isOwn, key }) => isOwn && key !== memberKey).map(({ key }) => key)
    this.#validUntilMs = beganMs + silenceMs
    this.#own(held.slice(0, count))
    this.#hasSurplus = held.length > count
    const surplus = held.slice(count).filter((key) => !this.#inUse.includes(key))
    if (surplus.length > 0) {
      await database.rows(`select pg_advisory_unlock(${lockClass}, unnest($1::int[]))`, [surplus])
      await notify(database, 'partitions')
      return true
    }
    const wanted = Array.from({ length: partitionCount }, (_, key) => key)
      .filter((key) => !locks.some((lock) => lock.key === key))
      .slice(0, Math.max(0, count - held.length))
    if (wanted.length > 0) {
      await database.rows(`select pg_try_advisory_lock(${lockClass}, unnest($1::int[]))`, [wanted])
      return true
    }
    await database.rows(endSilentSessions, [silenceMs])
    return false
  }

  #lose(): void {
    this.#losses++
    this.#own([])
  }

  #own(partitions: readonly number[]): void {
    const before = this.#owned
    const hasGained = partitions.some((key) => !before.includes(key))
    if (!hasGained && partitions.length === before.length) return
    if (hasGained) this.#term++
    this.#owned = partitions
    this.#options.onChange(partitions)
  }
}
