/**
 * Notices that this replica's disk is much slower than the disks of a majority.
 *
 * A replica applies only what it has stored itself, so its disk delays every reply and read that it serves. This class
 * follows one entry at a time, and compares when the group commits it with when it is stored here. An entry can commit
 * first only if the other voters are a majority without this one.
 *
 * The comparison needs no message. It finds nothing when all disks are slow, and it counts ticks, which a busy
 * process skips.
 *
 * Source: docs/internals/spec.md LINK20.
 */
import type { ReplicaSettings } from './settings.ts'

/** Among equal disks, an entry that just misses a write takes twice as long. This leaves a margin beyond that. */
const slowerFactor = 4
/** A write that is quicker than this is never slow. */
const slowWriteMs = 100
/** How long consecutive entries must be slow in total, in election timeouts. A handover costs less than one. */
const lagTimeouts = 3
/** A replica that leads again soon after a handover bears a longer lag, because the other disks evidently stall too. */
const repeatedLagTimeouts = 15
const repeatMs = 300_000

export interface LogProgress {
  readonly lastIndex: number
  readonly commitIndex: number
  readonly storedIndex: number
  /** See `ReplicaStatus`. It tells a slow disk from a write that backpressure holds back. */
  readonly writeMs: number
}

interface Sample {
  readonly index: number
  ticks: number
  /** How many ticks the majority needed. */
  commitTicks: number | undefined
}

export class DiskLag {
  readonly #settings: Pick<ReplicaSettings, 'electionTicks' | 'tickMs'>
  #sample: Sample | undefined
  #lastIndex = 0
  /** The time of the consecutive slow entries before the present one. */
  #earlierTicks = 0
  #lagTicks = 0
  #handedOver: { readonly tick: number; readonly term: number } | undefined

  constructor(settings: Pick<ReplicaSettings, 'electionTicks' | 'tickMs'>) {
    this.#settings = settings
  }

  get isLagging(): boolean {
    return this.#lagTicks >= lagTimeouts * this.#settings.electionTicks
  }

  /** Call this at every tick. */
  advance(progress: LogProgress): void {
    const { lastIndex, storedIndex } = progress
    const hasGrown = lastIndex > this.#lastIndex
    this.#lastIndex = lastIndex

    // A new leader may have removed the entry.
    if (this.#sample !== undefined && this.#sample.index > lastIndex) this.#sample = undefined
    if (this.#sample !== undefined) this.#follow(this.#sample, progress)

    // An entry that is stored already is followed too, because it shows that the disk has recovered.
    if (hasGrown || lastIndex > storedIndex)
      this.#sample ??= { index: lastIndex, ticks: 0, commitTicks: undefined }
  }

  #follow(sample: Sample, { commitIndex, storedIndex, writeMs }: LogProgress): void {
    sample.ticks += 1
    if (commitIndex >= sample.index) sample.commitTicks ??= sample.ticks

    const { commitTicks = sample.ticks, ticks } = sample
    const isSlow = writeMs >= slowWriteMs && ticks >= slowerFactor * commitTicks
    if (isSlow) this.#lagTicks = this.#earlierTicks + ticks
    if (storedIndex < sample.index) return

    if (!isSlow) this.#lagTicks = 0
    this.#earlierTicks = this.#lagTicks
    this.#sample = undefined
  }

  /** Whether the leader of this term should start a handover now. If so, the attempt is recorded. */
  claimHandover(tick: number, term: number): boolean {
    if (!this.isLagging) return false
    const { electionTicks, tickMs } = this.#settings
    const last = this.#handedOver

    if (last !== undefined) {
      // Raft takes no commands during an attempt, so failed attempts must leave time between them.
      if (tick - last.tick < lagTimeouts * electionTicks) return false
      const isRepeated = last.term !== term && (tick - last.tick) * tickMs < repeatMs
      if (isRepeated && this.#lagTicks < repeatedLagTimeouts * electionTicks) return false
    }

    this.#handedOver = { tick, term }
    return true
  }
}
