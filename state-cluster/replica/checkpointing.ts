/**
 * Checkpoints, log compaction and removal of history of one replica, in the background.
 * Invariant: one piece of work runs at a time; the log is compacted only up to a checkpoint that is durable; a failure
 * is reported once. What a checkpoint is, is up to applied-state.ts; the replica decides when to look for work.
 * Source: docs/reference/spec.md STORE7, STORE8, STORE16, STORE23, STORE24, ARCHIVE5.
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

/** With so many times what begins a checkpoint, its rows are gathered at full speed. */
const overdueTimes = 2

/** So many times what begins a checkpoint may wait in memory before entries are slowed down … */
const unsavedTimesFree = 8
/** … by so much for each further time … */
const slowdownMs = 25
/** … up to this. */
const slowdownMsMax = 250

type Unsaved = Pick<AppliedState, 'unsavedCount' | 'bytesSinceCheckpoint'>
type Thresholds = Pick<ReplicaSettings, 'checkpointBytes' | 'checkpointRows'>

/** What waits for a checkpoint, in times of what begins one. */
function timesDue(
  { unsavedCount, bytesSinceCheckpoint }: Unsaved,
  { checkpointBytes, checkpointRows }: Thresholds,
): number {
  return Math.max(unsavedCount / checkpointRows, bytesSinceCheckpoint / checkpointBytes)
}

/**
 * How long entries wait before they are written. The log is quicker than the state's way to the disk, and what waits there is
 * in memory. Where it is too much, commands come more slowly, until both are level.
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
  /** As it is now: a snapshot replaces it. */
  readonly applied: () => AppliedState
  /** The log after this index stays for others. */
  readonly keepAfter: () => number
  /** There is more to prepare: look again in the next turn. */
  readonly again: () => void
  /** A checkpoint has begun. */
  readonly began: () => void
  /** A piece of work is done. */
  readonly done: () => void
  readonly failed: (error: unknown) => void
}

export class Checkpointing {
  readonly #options: CheckpointingOptions
  #isWanted = false
  #beganAtTick = 0
  #removedAtTick = 0
  #work: Promise<void> | undefined
  /** Of the last checkpoint. */
  #pacer: CheckpointPacer | undefined
  #isStopped = false

  constructor(options: CheckpointingOptions) {
    this.#options = options
  }

  get isBusy(): boolean {
    return this.#work !== undefined
  }

  /** Brings to its end what a crash has interrupted. */
  finish(): void {
    this.#keepBusy(this.#options.applied().checkpointer.resume())
  }

  /** The next look makes a checkpoint, due or not. */
  want(): void {
    this.#isWanted = true
    this.hurry()
  }

  /** A checkpoint that is under way goes on at full speed. */
  hurry(): void {
    this.#pacer?.hurry()
  }

  /**
   * Makes a checkpoint if one is due, after some turns in which its rows are gathered; else removes a piece of history where
   * some is to go, one in a tick.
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

  /** Hurries what is under way, and resolves when it has ended. */
  async ended(): Promise<void> {
    this.#options.applied().checkpointer.hurry()
    await this.#work
  }

  /** Begins no further piece of work. */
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
    // Where one checkpoint follows the other, there is no other time for it.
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
