/**
 * Starts an election immediately when the leader's process has exited, without waiting for the timeout.
 *
 * Voters campaign one after another, in member order, so that they do not split the vote. A voter campaigns
 * at most `triesMax` times and never while it knows a leader. Pre-vote keeps a campaign from disturbing a
 * leader that is still alive. If no attempt succeeds, the normal election timeout applies.
 *
 * Source: docs/internals/spec.md NODE2; Raft dissertation §9.6.
 */
import type { CancelTimer } from '../../lib/runtime/clock.ts'
import { scaleTimeout, type Timing } from '../../lib/wire/timing.ts'
import { NONE, type RawNode } from '../raft/index.ts'

/** Delay between the campaigns of two voters, long enough for an election over a network. */
const stepMs = 80
/** The most campaigns per voter. */
const triesMax = 3

export interface FastElectionOptions {
  readonly nodeId: number
  readonly raft: RawNode
  readonly timing: Timing
  /** Runs a timer's work and then schedules a replica iteration. */
  readonly run: (work: () => void) => void
}

export class FastElection {
  readonly #options: FastElectionOptions
  #cancelTimer: CancelTimer | undefined

  constructor(options: FastElectionOptions) {
    this.#options = options
  }

  /** Call this when the leader's process has exited. */
  begin(voters: readonly number[], leaderId: number): void {
    const { nodeId, timing } = this.#options
    const candidates = voters.filter((voter) => voter !== leaderId)
    const rank = candidates.indexOf(nodeId)
    if (rank < 0) return
    const gapMs = scaleTimeout(timing, stepMs)
    const delayMs = rank * gapMs + timing.random() * (gapMs / 4)
    this.#campaignAfter(delayMs, candidates.length * gapMs, triesMax)
  }

  end(): void {
    this.#cancelTimer?.()
  }

  /** Campaigns and retries, because at first the other voters may not know that the leader is gone. */
  #campaignAfter(delayMs: number, everyMs: number, triesLeft: number): void {
    const { raft, timing, run } = this.#options
    this.#cancelTimer?.()
    this.#cancelTimer = timing.clock.setTimer(delayMs, () =>
      run(() => {
        if (raft.basicStatus().lead !== NONE) return
        raft.campaign()
        if (triesLeft > 1) this.#campaignAfter(everyMs, everyMs, triesLeft - 1)
      }),
    )
  }
}
