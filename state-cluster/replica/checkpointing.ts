/**
 * Runs a replica's background storage work: checkpoints, log compaction and deletion of removed history.
 *
 * One job runs at a time. The log is compacted only up to a durable checkpoint. A failure is reported once.
 *
 * Source: docs/internals/spec.md STORE7, STORE8, STORE16, STORE23, STORE24, ARCHIVE5.
 */

import type { Timing } from '../../lib/wire/timing.ts'
import type { DiskLog } from '../storage/disk-log.ts'
import type { Store, StoreWrite } from '../storage/store.ts'
import type { AppliedState } from './applied-state.ts'
import { CheckpointPacer } from './checkpoint-pacer.ts'
import type { HistoryRemoval } from './history-removal.ts'
import type { ReplicaSettings } from './settings.ts'

/** Entries that one commit of compaction removes. */
const compactionEntriesMax = 1_000

/** At this multiple of the checkpoint threshold, rows are gathered at full speed. */
const overdueTimes = 2

/** Unsaved changes may reach this multiple of the checkpoint threshold before log writes are delayed. */
const unsavedTimesFree = 8
/** The delay added for each further multiple. */
const slowdownMs = 25
/** The longest delay. */
const slowdownMsMax = 250

type Unsaved = Pick<AppliedState, 'unsavedCount' | 'bytesSinceCheckpoint'>
type Thresholds = Pick<ReplicaSettings, 'checkpointBytes' | 'checkpointRows'>

/** The amount of unsaved changes, as a multiple of the checkpoint threshold. */
function timesDue(
  { unsavedCount, bytesSinceCheckpoint }: Unsaved,
  { checkpointBytes, checkpointRows }: Thresholds,
): number {
  return Math.max(unsavedCount / checkpointRows, bytesSinceCheckpoint / checkpointBytes)
}

/**
 * Returns how long to delay log writes. The log is written faster than checkpoints are, and the difference
 * accumulates in memory. This backpressure slows commands down until checkpoints keep up.
 */
export function slowdownMsOf(unsaved: Unsaved, thresholds: Thresholds): number {
  const times = timesDue(unsaved, thresholds)
  return Math.min(slowdownMsMax, Math.ceil(slowdownMs * Math.max(0, times - unsavedTimesFree)))
}

export interface CheckpointingOptions {
  readonly store: Store
  readonly log: DiskLog
  readonly removal: HistoryRemoval
  readonly settings: ReplicaSettings
  readonly timing: Timing
  /** A getter, because installing a snapshot replaces the object. */
  readonly applied: () => AppliedState
  /** Compaction must keep the entries after this index, because others still need them. */
  readonly keepAfter: () => number
  /** Asks for another `look` in the next iteration, because more rows have to be gathered. */
  readonly again: () => void
  /** Called when a checkpoint starts. */
  readonly began: () => void
  /** Called when a job has finished. */
  readonly done: () => void
  readonly failed: (error: unknown) => void
}

export class Checkpointing {
  readonly #options: CheckpointingOptions
  #isWanted = false
  #beganAtTick = 0
  #removedAtTick = 0
  #work: Promise<void> | undefined
  /** The pacer of the latest checkpoint. */
  #pacer: CheckpointPacer | undefined
  #isStopped = false
  #hasResumed = false

  constructor(options: CheckpointingOptions) {
    this.#options = options
  }

  get isBusy(): boolean {
    return this.#work !== undefined
  }

  /** Completes a checkpoint that a crash interrupted. Only the first call does anything. */
  finish(): void {
    if (this.#hasResumed) return
    this.#hasResumed = true
    this.#keepBusy(this.#options.applied().checkpointer.resume())
  }

  /** Makes the next `look` start a checkpoint even if none is due. */
  want(): void {
    this.#isWanted = true
    this.hurry()
  }

  /** Lets a running checkpoint continue at full speed. */
  hurry(): void {
    this.#pacer?.hurry()
  }

  /**
   * Starts a checkpoint if one is due, after gathering its rows over several calls. Otherwise deletes one
   * chunk of removed history, at most once per tick.
   */
  look(tick: number): void {
    if (this.#work !== undefined) return
    const { settings } = this.#options
    const { checkpointMs, tickMs } = settings
    const applied = this.#options.applied()
    const unsaved = applied.unsavedCount
    const isDue =
      this.#isWanted ||
      timesDue(applied, settings) >= 1 ||
      (unsaved > 0 && (tick - this.#beganAtTick) * tickMs >= checkpointMs)
    if (!isDue) {
      if (tick > this.#removedAtTick) this.#removeSome(tick)
      return
    }
    // A new node waits for peers before it starts its replicas, and can want a checkpoint meanwhile.
    if (!this.#hasResumed) {
      this.finish()
      return
    }
    if (!applied.gatherAhead()) {
      // Otherwise the next entry or tick is soon enough.
      if (this.#isWanted || timesDue(applied, settings) >= overdueTimes) this.#options.again()
      return
    }
    this.#beganAtTick = tick
    const nextDue = () => timesDue(applied, settings)
    this.#pacer = new CheckpointPacer({ timing: this.#options.timing, total: unsaved, nextDue })
    if (this.#isWanted) this.hurry()
    this.#isWanted = false
    this.#keepBusy(this.#checkpointAndCompact(this.#pacer))
    this.#options.began()
  }

  /** Speeds up the running job and resolves when it has finished. */
  async ended(): Promise<void> {
    this.#options.applied().checkpointer.hurry()
    await this.#work
  }

  /** Prevents further jobs from starting. */
  stop(): void {
    this.#isStopped = true
    this.hurry()
  }

  async #checkpointAndCompact({ pace }: CheckpointPacer): Promise<void> {
    const { store, log, applied, keepAfter } = this.#options
    await applied().checkpoint((position) => log.checkpointed(position), pace)
    for (;;) {
      const writes = this.#isStopped ? undefined : log.compaction(compactionEntriesMax, keepAfter())
      if (writes === undefined) break
      await store.commit(writes)
    }
    // When checkpoints run back to back, this is the only chance to delete removed history.
    const removed = this.#isStopped ? undefined : this.#nextRemoval()
    if (removed !== undefined) await store.commit(removed)
  }

  #removeSome(tick: number): void {
    const writes = this.#nextRemoval()
    if (writes === undefined) return
    this.#removedAtTick = tick
    this.#keepBusy(this.#options.store.commit(writes))
  }

  #nextRemoval(): readonly StoreWrite[] | undefined {
    const { removal, settings } = this.#options
    return removal.next(settings.checkpointPieceRows)
  }

  #keepBusy(work: Promise<void>): void {
    const { done, failed } = this.#options
    this.#work = work.then(
      () => {
        this.#work = undefined
        done()
      },
      (error: unknown) => {
        this.#work = undefined
        failed(error)
      },
    )
  }
}
