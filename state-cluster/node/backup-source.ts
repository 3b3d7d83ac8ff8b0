/**
 * What a backup reads from a running node: a snapshot that is known to be up to date, and the applied log.
 */
import { createHash } from 'node:crypto'
import { sleep } from '../../lib/runtime/clock.ts'
import { ClusterError } from '../cluster.ts'
import { decodeEntry } from '../machine/index.ts'
import { machineDataOf } from '../replica/members.ts'
import type { Replica } from '../replica/replica.ts'
import { readCheckpoint } from '../storage/checkpoint.ts'
import { unpack } from '../storage/pack.ts'
import { type BackupView, backupOf } from './backup.ts'
import { listIntentStamps } from './cuts.ts'
import type { ReplicaHost } from './host.ts'
import type { LogBatch } from './log-batch.ts'

/** How long a member gets to reach the leader's commit index. This covers an election and ordinary replication lag. */
const catchUpMs = 3_000
const pollMs = 25
/** How long a snapshot waits for a pause in the work across groups. */
const cutWaitMs = 30_000
const tailBytesMax = 32 * 2 ** 20

export interface LogRead {
  /** Only groups that have new entries. */
  readonly batches: readonly LogBatch[]
  /** The last index that was read, by group. */
  readonly indexes: readonly number[]
  /** Whether everything that has been applied was read. */
  readonly isComplete: boolean
}

/** Whether the batches hold nothing but owners' heartbeats. */
export const areHeartbeats = (batches: readonly LogBatch[]): boolean =>
  batches.every(({ entries }) =>
    entries.every(
      ([, data]) =>
        data.length === 0 || decodeEntry(unpack(data)).commands.every(({ type }) => type === 'conduct'),
    ),
  )

export class BackupSource {
  readonly #host: ReplicaHost

  constructor(host: ReplicaHost) {
    this.#host = host
  }

  /** Changes with every restore and recovery. */
  get clusterId(): string {
    return this.#host.clusterId
  }

  /** True on one node of a cluster at a time, apart from a moment during an election. */
  get leadsFirstGroup(): boolean {
    return this.#host.replicas[0]?.status().ready === true
  }

  /** By group. */
  appliedIndexes(): readonly number[] {
    return this.#host.replicas.map(({ applied }) => applied.appliedIndex)
  }

  counts(): { readonly auctions: number; readonly buyers: number } {
    const { groups } = this.#host.status()
    return {
      auctions: groups.reduce((sum, { auctions }) => sum + auctions, 0),
      buyers: groups.reduce((sum, { buyers }) => sum + buyers, 0),
    }
  }

  /**
   * A snapshot with everything that the cluster had acknowledged when this was called, for `restoreBackup`. Resolves with
   * `undefined` if this node cannot confirm that: it is new, lags behind, or is cut off from a majority.
   */
  async openSnapshot(): Promise<AsyncIterable<Uint8Array> | undefined> {
    return (await this.catchUp()) ? this.readSnapshot(() => this.beginCut()) : undefined
  }

  /** A snapshot of what this node has applied. By default, any moment counts as a safe cut. */
  readSnapshot(beginCut: BackupSource['beginCut'] = async () => async () => true): AsyncIterable<Uint8Array> {
    return backupOf(this.#host, () => this.#openAtCut(beginCut))
  }

  async #openAtCut(beginCut: BackupSource['beginCut']): Promise<BackupView> {
    const { groups, replicas, timing } = this.#host
    for (const untilMs = timing.clock.monotonicMs() + cutWaitMs; timing.clock.monotonicMs() < untilMs;) {
      for (const replica of replicas) await replica.checkpointed()
      if (groups.length === 1) return { view: this.#host.view(), tail: [] }
      const isCut = await beginCut()
      const view = this.#host.view()
      let isOpen = false
      try {
        const checkpoints = groups.map((groupId) => readCheckpoint(view, groupId)?.index ?? 0)
        const read = this.readLog(checkpoints, tailBytesMax)
        isOpen = read?.isComplete === true && (await isCut())
        if (isOpen) return { view, tail: read?.batches ?? [] }
      } finally {
        if (!isOpen) view.close()
      }
      await sleep(timing.clock, pollMs)
    }
    throw new ClusterError('overloaded', 'work across sales did not pause for a backup: try again')
  }

  /**
   * Prepares to read all groups at one moment. After the read, call the result to learn whether that was a safe cut
   * (cuts.ts). It is on a node that leads every group, and elsewhere if no intent moved while this node caught up.
   */
  async beginCut(): Promise<() => Promise<boolean>> {
    const { replicas } = this.#host
    const [first] = replicas
    if (first === undefined || replicas.length === 1 || replicas.every((one) => one.status().ready))
      return async () => true
    const before = first.applied.appliedIndex
    const isCaughtUp = await this.catchUp()
    return async () => {
      if (!isCaughtUp || !(await this.#catchUp(first))) return false
      const read = this.readLog([before, ...this.appliedIndexes().slice(1)], tailBytesMax)
      return read?.isComplete === true && listIntentStamps(read.batches).length === 0
    }
  }

  /** Resolves with whether this node has applied everything that the cluster had acknowledged when this was called. */
  async catchUp(): Promise<boolean> {
    if (this.#host.meta.isFounding) return false
    return (await Promise.all(this.#host.replicas.map((replica) => this.#catchUp(replica)))).every(Boolean)
  }

  /** The number of events so far, and whether any auction has yet to open or close. */
  readActivity(): { readonly events: number; readonly hasDeadlines: boolean } {
    const states = this.#host.replicas.map(({ applied }) => applied.state)
    return {
      events: states.reduce((sum, { group }) => sum + group.eventsMade, 0),
      hasDeadlines: states.some(({ servers }) =>
        servers.sorted().some((one) => Number.isFinite(one.nextDueMs())),
      ),
    }
  }

  /** A digest of each group's entry at the given index. It is empty if the entry is not in the log. */
  digestLog(indexes: readonly number[]): readonly string[] {
    return this.#host.replicas.map((replica) => {
      const [entry] = replica.appliedEntries((indexes[replica.groupId] ?? 0) - 1, 1) ?? []
      return entry === undefined ? '' : createHash('sha256').update(entry.data).digest('hex').slice(0, 16)
    })
  }

  /** Compares this node's log with one that ended at `indexes`. `unknown`: the entries were compacted, or there are no digests. */
  compareLog(
    indexes: readonly number[],
    digests: readonly string[] | undefined,
  ): 'continues' | 'differs' | 'unknown' {
    const applied = this.appliedIndexes()
    if (indexes.some((index, group) => index > (applied[group] ?? -1))) return 'differs'
    if (digests === undefined) return 'unknown'
    const own = this.digestLog(indexes)
    if (digests.some((digest, group) => digest !== '' && own[group] !== '' && digest !== own[group]))
      return 'differs'
    const isVerified = digests.every((digest, group) => digest === '' || own[group] !== '')
    return isVerified && this.readLog(indexes, 1) !== undefined ? 'continues' : 'unknown'
  }

  async #catchUp(replica: Replica): Promise<boolean> {
    const { clock } = this.#host.timing
    const untilMs = clock.monotonicMs() + catchUpMs
    let commitIndex: number | undefined
    for (;;) {
      const { isLeader, leader, ready } = replica.status()
      if (isLeader ? ready : leader !== 0) commitIndex ??= await replica.confirmedCommitIndex()
      const { appliedIndex, isInstalling } = replica.status()
      if (commitIndex !== undefined && appliedIndex >= commitIndex && !isInstalling) return true
      if (clock.monotonicMs() > untilMs) return false
      await sleep(clock, pollMs)
    }
  }

  /**
   * Reads the applied entries after the given index of each group, about `bytesMax` in all. Returns `undefined` if one of
   * the logs has been compacted beyond its index. Throws ClusterError while a replica cannot be read.
   */
  readLog(after: readonly number[], bytesMax: number): LogRead | undefined {
    const { replicas } = this.#host
    const batches: LogBatch[] = []
    const indexes: number[] = []
    let isComplete = true
    for (const replica of replicas) {
      const { applied, groupId } = replica
      const from = after[groupId] ?? 0
      const entries = replica.appliedEntries(from, Math.ceil(bytesMax / replicas.length))
      if (entries === undefined) return undefined
      const last = from + entries.length
      indexes.push(last)
      isComplete &&= last >= applied.appliedIndex
      if (entries.length === 0) continue
      batches.push({
        groupId,
        firstIndex: from + 1,
        entries: entries.map((entry) => [entry.term, machineDataOf(entry)]),
        ...(last === applied.appliedIndex && { stateHash: applied.hash() }),
      })
    }
    return { batches, indexes, isComplete }
  }

  /** Keeps the log from these indexes on, on disk, up to `logKeptBytesMax`. `undefined` releases it. */
  retainLog(after: readonly number[] | undefined): void {
    for (const replica of this.#host.replicas)
      replica.retainLogAfter = Math.max(0, (after?.[replica.groupId] ?? Number.POSITIVE_INFINITY) - 1)
  }
}
