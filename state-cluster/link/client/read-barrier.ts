/**
 * Asks one group's leader for its commit index, and waits until this process has reached it, on behalf of all concurrent readers.
 *
 * One round is in flight at a time. It may have begun before a write that a later reader must see, so that reader joins the
 * next round. Source: docs/internals/spec.md LINK9; Raft dissertation §6.4.
 */
import { SharedRead } from '../../../lib/runtime/shared-read.ts'
import type { Timing } from '../../../lib/wire/timing.ts'
import type { NodeLink } from './node-link.ts'

interface ReadBarrierContext {
  readonly timing: Pick<Timing, 'afterTurn' | 'clock'>
  /** For each of the two steps, so that a round which has waited for an election can still change nodes. */
  readonly timeoutMs: number
  readonly findLeader: () => NodeLink | undefined
  /** Resolves with the leader's commit index. Waits for a leader if there is none. */
  readonly askLeader: () => Promise<number>
  /** Resolves with whether all that this process holds has reached the index. */
  readonly catchUp: (index: number) => Promise<boolean>
}

interface Round {
  readonly end: (index: number | undefined) => void
  asked: NodeLink | undefined
}

export class ReadBarrier {
  readonly #context: ReadBarrierContext
  readonly #rounds = new SharedRead(() => this.#runRound())
  /** Shared by the readers of this event-loop iteration, so that none of them just misses a round. */
  #gathered: Promise<boolean> | undefined
  #round: Round | undefined
  #hasFailed = false

  constructor(context: ReadBarrierContext) {
    this.#context = context
  }

  /** Resolves with false if no leader confirms in time, or this process does not catch up in time. Never rejects. */
  pass(): Promise<boolean> {
    if (this.#isLeaderless()) return Promise.resolve(false)
    this.#gathered ??= new Promise((resolve) =>
      this.#context.timing.afterTurn(() => {
        this.#gathered = undefined
        resolve(this.#rounds.ask())
      }),
    )
    return this.#gathered
  }

  /** A paused leader keeps its connection, so its successor is asked without waiting for it. */
  leaderChanged(): void {
    const round = this.#round
    const leader = this.#context.findLeader()
    if (round?.asked !== undefined && leader !== undefined && leader !== round.asked) this.#ask(round)
  }

  /** Readers wait for one election, but not again and again through an outage. */
  #isLeaderless(): boolean {
    return this.#hasFailed && this.#context.findLeader() === undefined
  }

  async #runRound(): Promise<boolean> {
    if (this.#isLeaderless()) return false

    const index = await this.#inTime(
      new Promise<number | undefined>((end) => {
        this.#round = { end, asked: undefined }
        this.#ask(this.#round)
      }),
    )
    this.#round = undefined
    this.#hasFailed = index === undefined
    if (index === undefined) return false

    return (await this.#inTime(this.#context.catchUp(index))) === true
  }

  /** Resolves with `undefined` if the step fails or takes too long. */
  #inTime<Result>(step: Promise<Result>): Promise<Result | undefined> {
    const { timeoutMs, timing } = this.#context
    return new Promise((resolve) => {
      const end = (result?: Result): void => {
        cancelTimer()
        resolve(result)
      }
      const cancelTimer = timing.clock.setTimer(timeoutMs, () => end())
      step.then(end, () => end())
    })
  }

  #ask(round: Round): void {
    round.asked = this.#context.findLeader()
    this.#context.askLeader().then(
      (index) => round.end(index),
      () => round.end(undefined),
    )
  }
}
