/**
 * Finds out whether a leader commits and applies entries, by watching one go through.
 *
 * Heartbeats and read barriers cannot tell: they also succeed while a disk hangs or an entry cannot be applied.
 * The probe waits for an entry that is in flight anyway, and proposes an empty one only in an idle group.
 *
 * Source: docs/internals/spec.md WATCH14.
 */
import { EMPTY_BYTES, type RawNode } from '../raft/index.ts'
import type { ReplicaSettings } from './settings.ts'

/** An entry that was applied this recently is proof enough. That limits probes to one entry per second. */
const recentMs = 1_000
/** The share of a command's timeout that a probe waits, so that its caller hears the result in time. */
const timeoutShare = 0.5

interface Round {
  readonly untilTick: number
  readonly end: (commits: boolean) => void
  readonly outcome: Promise<boolean>
  /** The entry to wait for. Unknown while Raft refuses proposals. */
  index: number | undefined
}

export class CommitProbe {
  readonly #raft: RawNode
  readonly #settings: ReplicaSettings
  #appliedIndex: number
  /** The tick at which this leader last applied an entry. */
  #appliedTick = Number.NEGATIVE_INFINITY
  #round: Round | undefined

  constructor(raft: RawNode, settings: ReplicaSettings, appliedIndex: number) {
    this.#raft = raft
    this.#settings = settings
    this.#appliedIndex = appliedIndex
  }

  /** Call this on a leader only. Concurrent callers share one round. */
  ask(tick: number): Promise<boolean> {
    const { proposalTimeoutMs, tickMs } = this.#settings
    const isCaughtUp = this.#appliedIndex >= this.#raft.lastIndex
    if (isCaughtUp && (tick - this.#appliedTick) * tickMs < recentMs) return Promise.resolve(true)

    if (this.#round === undefined) {
      const { promise: outcome, resolve: end } = Promise.withResolvers<boolean>()
      const untilTick = tick + Math.ceil((timeoutShare * proposalTimeoutMs) / tickMs)
      this.#round = { untilTick, end, outcome, index: undefined }
    }
    return this.#round.outcome
  }

  /** Call this at every tick. `takesCommands` says whether the replica would propose a bid now. */
  advance(tick: number, appliedIndex: number, takesCommands: () => boolean): void {
    const hasApplied = appliedIndex > this.#appliedIndex
    this.#appliedIndex = appliedIndex
    if (!this.#raft.isLeader) {
      this.drop()
      return
    }
    if (hasApplied && takesCommands()) this.#appliedTick = tick

    const round = this.#round
    if (round === undefined) return
    if (takesCommands()) round.index ??= this.#chooseEntry()

    const commits = round.index !== undefined && appliedIndex >= round.index
    if (commits || tick >= round.untilTick) this.#end(commits)
  }

  /** Ends the round as failed, because the replica has stopped or no longer leads. */
  drop(): void {
    this.#appliedTick = Number.NEGATIVE_INFINITY
    this.#end(false)
  }

  #chooseEntry(): number | undefined {
    const isIdle = this.#appliedIndex >= this.#raft.lastIndex
    if (isIdle && this.#raft.propose(EMPTY_BYTES) !== null) return undefined
    return this.#raft.lastIndex
  }

  #end(commits: boolean): void {
    this.#round?.end(commits)
    this.#round = undefined
  }
}
