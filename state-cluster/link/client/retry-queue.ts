/**
 * Sends commands to the leaders of their groups, in batches, and repeats those.
 *
 *   add ──end of the turn──► fresh ──leader known──► sent ──replies──► settled
 *                                                    │  ▲
 *                                                    ▼  │ at the pace of repeat-pace.ts
 *                                                   repeats   (nothing was proposed, or it may be repeated; otherwise
 *                                                              settled as `unknown`)
 *
 * A batch is written once: a repeat is the same bytes, with the batch's age beside them. It counts once, because each of
 * its commands does. Invariant: every batch settles once, at the latest at its deadline; it is `unavailable`,
 * `overloaded` or `unsupported` only if it was certainly not proposed; the waiting commands are bounded. Source:
 * docs/spec.md LINK5 to LINK7, LINK12, LINK13, LINK15, LINK17.
 */
import type { GroupId } from '../../../protocol/ids.ts'
import type { CancelTimer } from '../../../runtime/clock.ts'
import { corrupt } from '../../../wire/codec.ts'
import { TransportError } from '../../../wire/errors.ts'
import type { Timing } from '../../../wire/timing.ts'
import { understood } from '../../../wire/tuples.ts'
import type { Added, BatchOutcome } from '../../cluster.ts'
import type { Command } from '../../machine/index.ts'
import { BatchWriter } from '../../replica/batch-writer.ts'
import { batchBytesMax, batchCommandsMax, type CommandBatch } from '../../replica/command-batch.ts'
import { encodeRequest, type Failure, proposeAnswer, type ReplyBody } from '../wire.ts'
import type { Leaders } from './leaders.ts'
import type { NodeLink } from './node-link.ts'
import { heldUpMsMin, PauseWatch } from './pause-watch.ts'
import { RepeatPace } from './repeat-pace.ts'

export interface ProposalLimits {
  /** From `propose` to the deadline of its outcome. */
  readonly proposalTimeoutMs: number
  /** A repeatable command without a reply is sent again after this time. */
  readonly attemptTimeoutMs: number
  /** So long without a leader, and what was certainly not proposed waits no more: an election takes less. */
  readonly leaderlessMs: number
  readonly commandsMax: number
  readonly commandBytesMax: number
}

export interface RetryQueueOptions {
  readonly timing: Timing
  readonly limits: ProposalLimits
  readonly leaders: Leaders
  /** Called with the index of the state that an answer shows. */
  readonly noteIndex: (groupId: GroupId, index: number) => void
  readonly count: CountLink
}

/** Commands that have to be sent again, or whose outcome nobody knows. */
export type CountLink = (what: 'repeat' | 'unknown', count: number) => void

interface Pending extends CommandBatch {
  /** The number of the batch in this queue, rising. */
  readonly order: number
  /** The earliest time at which its commands may have reached this process. */
  readonly arrivedMs: number
  readonly deadlineMs: number
  readonly settle: (outcome: BatchOutcome) => void
  /** The last attempt, while it is open. */
  attempt: Attempt | undefined
  /** The node whose connection ended instead of an answer. */
  lostOn: NodeLink | undefined
  /** An attempt ended, and the commands may have been proposed. */
  isUncertain: boolean
  isSettled: boolean
}

/** The batches of one group. */
interface Lane {
  readonly groupId: GroupId
  /** The commands of this turn. */
  readonly writer: BatchWriter
  /** Never sent. */
  fresh: Pending[]
  /** Sent before. */
  repeats: Pending[]
  readonly pace: RepeatPace<Attempt>
  /** The leader to which the pace applies. */
  node: NodeLink | undefined
  term: number
  /** Since when no leader is known. */
  leaderlessSinceMs: number | undefined
}

interface Attempt {
  readonly lane: Lane
  readonly node: NodeLink
  readonly term: number
  readonly sentMs: number
  readonly batches: readonly Pending[]
}

/** How often deadlines are checked. */
const sweepMs = 50

export class RetryQueue {
  readonly #timing: Timing
  readonly #limits: ProposalLimits
  readonly #leaders: Leaders
  readonly #noteIndex: (groupId: GroupId, index: number) => void
  readonly #count: CountLink
  readonly #pauses: PauseWatch
  readonly #lanes = new Map<GroupId, Lane>()
  /** In order of deadline. */
  readonly #pending = new Set<Pending>()
  /** In order of sending. */
  readonly #attempts = new Set<Attempt>()
  #lastOrder = 0
  /** Commands without an outcome, and their bytes; without those of this turn. */
  #commands = 0
  #bytes = 0
  #flushAwaited = false
  #cancelSweep: CancelTimer | undefined
  #closed = false

  constructor({ timing, limits, leaders, noteIndex, count }: RetryQueueOptions) {
    this.#timing = timing
    this.#limits = limits
    this.#leaders = leaders
    this.#noteIndex = noteIndex
    this.#count = count
    this.#pauses = new PauseWatch(timing.clock)
  }

  /** Commands without an outcome. */
  get count(): number {
    let count = this.#commands
    for (const { writer } of this.#lanes.values()) count += writer.count
    return count
  }

  /** Adds a command to the batch that this turn sends to the group's leader. */
  add(groupId: GroupId, command: Command, followers = 0): Added {
    if (this.#closed) return 'stopped'
    const lane = this.#laneOf(groupId)
    const { writer } = lane
    // Once a turn is often enough.
    if (writer.count === 0 && this.#isLeaderless(lane)) return 'unavailable'
    const { commandsMax, commandBytesMax } = this.#limits
    this.flushSoon()
    const room = { commandsMax: commandsMax - this.#commands, bytesMax: commandBytesMax - this.#bytes }
    return writer.add(command, room, followers)
  }

  /** After this turn, sends the batches of groups with a known leader. */
  flushSoon(): void {
    if (this.#flushAwaited) return
    this.#flushAwaited = true
    this.#timing.afterTurn(() => {
      this.#flushAwaited = false
      for (const lane of this.#lanes.values()) this.#flush(lane)
    })
  }

  /** Open attempts at another node are repeated at the new leader, if there is one and they may be repeated. */
  leaderChanged(groupId: GroupId): void {
    const leader = this.#leaders.of(groupId)
    const lane = this.#laneOf(groupId)
    // Notes since when there is none, too.
    this.#isLeaderless(lane)
    if (leader === undefined) return
    const term = this.#leaders.termOf(groupId)
    if (term !== lane.term) lane.pace.open()
    lane.term = term
    for (const attempt of this.#attempts) {
      if (attempt.lane === lane && attempt.node !== leader) this.#giveUp(attempt)
    }
    this.flushSoon()
  }

  close(): void {
    this.#closed = true
    for (const lane of this.#lanes.values()) {
      lane.pace.open()
      this.#endBatches(lane)
    }
    for (const pending of this.#pending) {
      this.#settle(pending, pending.isUncertain || pending.attempt !== undefined ? 'unknown' : 'stopped')
    }
    this.#cancelSweep?.()
    this.#pauses.close()
    this.#lanes.clear()
    this.#attempts.clear()
  }

  #laneOf(groupId: GroupId): Lane {
    let lane = this.#lanes.get(groupId)
    if (lane === undefined) {
      lane = {
        groupId,
        writer: new BatchWriter(),
        fresh: [],
        repeats: [],
        pace: new RepeatPace<Attempt>(this.#timing, () => this.flushSoon()),
        node: undefined,
        term: 0,
        leaderlessSinceMs: undefined,
      }
      this.#lanes.set(groupId, lane)
    }
    return lane
  }

  /** Whether a group has had no leader for longer than an election takes: its majority is away. */
  #isLeaderless(lane: Lane): boolean {
    if (this.#leaders.of(lane.groupId) !== undefined) {
      lane.leaderlessSinceMs = undefined
      return false
    }
    const nowMs = this.#timing.clock.monotonicMs()
    lane.leaderlessSinceMs ??= nowMs
    return nowMs - lane.leaderlessSinceMs >= this.#limits.leaderlessMs
  }

  /** The turn is over: what was added in it waits to be sent. */
  #endBatches(lane: Lane): void {
    for (const written of lane.writer.take()) {
      const proposedMs = this.#timing.clock.monotonicMs()
      const batch = written.written()
      const pending: Pending = {
        ...batch,
        order: ++this.#lastOrder,
        arrivedMs: this.#pauses.earliestArrivalMs(proposedMs),
        deadlineMs: proposedMs + this.#limits.proposalTimeoutMs,
        settle: written.settle,
        attempt: undefined,
        lostOn: undefined,
        isUncertain: false,
        isSettled: false,
      }
      this.#pending.add(pending)
      this.#commands += batch.count
      this.#bytes += batch.bytes.length
      lane.fresh.push(pending)
    }
    if (this.#pending.size > 0) this.#sweepLater()
  }

  #flush(lane: Lane): void {
    this.#endBatches(lane)
    const node = this.#leaders.of(lane.groupId)
    if (node === undefined) return
    if (node !== lane.node) lane.pace.open()
    lane.node = node
    if (lane.pace.isOpen || lane.pace.mayTry) lane.repeats.sort((a, b) => a.order - b.order)
    if (lane.pace.isOpen) this.#sendAll(lane, lane.repeats, node)
    this.#sendAll(lane, lane.fresh, node)
    if (!lane.pace.isOpen) this.#repeat(lane, node)
  }

  #sendAll(lane: Lane, queue: Pending[], node: NodeLink): void {
    while (queue.length > 0) {
      const [taken, batches] = nextRequest(queue)
      if (batches.length > 0 && this.#send(lane, node, batches) === undefined) return
      queue.splice(0, taken)
    }
  }

  /** Sends one request to a leader in trouble, if the pace allows it. */
  #repeat(lane: Lane, node: NodeLink): void {
    if (!lane.pace.mayTry) return
    const [taken, batches] = nextRequest(lane.repeats)
    if (batches.length > 0) {
      const attempt = this.#send(lane, node, batches)
      if (attempt === undefined) return
      lane.pace.tries(attempt)
    } else lane.pace.open()
    lane.repeats.splice(0, taken)
  }

  /** `undefined`: the node has no room. */
  #send(lane: Lane, node: NodeLink, batches: readonly Pending[]): Attempt | undefined {
    const { groupId, term } = lane
    const sentMs = this.#timing.clock.monotonicMs()
    const attempt: Attempt = { lane, node, term, sentMs, batches }
    const sent = batches.map((pending) => ({ ageMs: ageOf(pending, sentMs), bytes: pending.bytes }))
    const taken = node.request(
      (id) => encodeRequest({ type: 'propose', id, groupId, batches: sent }),
      (outcome) => this.#answered(attempt, outcome),
    )
    if (!taken) return undefined
    this.#attempts.add(attempt)
    for (const pending of batches) pending.attempt = attempt
    return attempt
  }

  #answered(attempt: Attempt, outcome: ReplyBody | TransportError): void {
    const { lane, node, batches } = attempt
    if (outcome instanceof TransportError) {
      this.#lost(attempt)
      this.#failed(attempt, batches, 'unknown')
    } else if (outcome.type === 'failed') {
      if (outcome.leader !== undefined) this.#leaders.set(node, lane.groupId, outcome.leader)
      this.#failed(attempt, batches, outcome.failure)
    } else {
      const { index, outcomes } = understood(() => outcomesOf(batches, outcome.answer))
      this.#noteIndex(lane.groupId, index)
      for (const [at, pending] of batches.entries()) {
        const replies = outcomes[at] as BatchOutcome | Failure
        if (typeof replies === 'string') this.#failed(attempt, [pending], replies)
        else this.#settle(pending, replies)
      }
    }
    this.#attempts.delete(attempt)
    lane.pace.answered(attempt)
    if (lane.repeats.length > 0) this.flushSoon()
  }

  /** The connection ended, perhaps because of these commands, so none of them is sent to a third node. */
  #lost(attempt: Attempt): void {
    for (const pending of attempt.batches) {
      if (pending.lostOn !== undefined && pending.lostOn !== attempt.node) this.#settle(pending, 'unknown')
      pending.lostOn = attempt.node
    }
  }

  /** Settles or requeues the batches of an attempt that brought no replies. */
  #failed(attempt: Attempt, batches: readonly Pending[], failure: Failure): void {
    const again: Pending[] = []
    for (const pending of batches) {
      // An earlier attempt settled it, or a later one is in progress.
      if (pending.isSettled || pending.attempt !== attempt) continue
      pending.attempt = undefined
      if (failure === 'unknown') pending.isUncertain = true
      if (failure === 'unknown' && pending.alone !== undefined) this.#settle(pending, 'unknown')
      else if ((failure === 'overloaded' || failure === 'unsupported') && !pending.isUncertain)
        this.#settle(pending, failure)
      else again.push(pending)
    }
    if (again.length === 0 || this.#closed) return
    const { lane, node, term } = attempt
    lane.repeats.push(...again)
    this.#count('repeat', commandsIn(again))
    if (node === lane.node && term === lane.term) lane.pace.trouble(attempt)
    this.flushSoon()
  }

  /** Stops waiting for the replies of an attempt; late ones still count. */
  #giveUp(attempt: Attempt): void {
    this.#attempts.delete(attempt)
    const repeatable = attempt.batches.filter(({ alone }) => alone === undefined)
    this.#failed(attempt, repeatable, 'unknown')
  }

  #sweepLater(): void {
    if (this.#cancelSweep !== undefined) return
    this.#cancelSweep = this.#timing.clock.setTimer(sweepMs, () => {
      this.#cancelSweep = undefined
      this.#sweep()
      if (this.#pending.size > 0) this.#sweepLater()
    })
  }

  #sweep(): void {
    const nowMs = this.#timing.clock.monotonicMs()
    const { size } = this.#pending
    for (const pending of this.#pending) {
      if (pending.deadlineMs > nowMs) break
      this.#settle(pending, pending.isUncertain || pending.attempt !== undefined ? 'unknown' : 'unavailable')
    }
    for (const lane of this.#lanes.values()) if (this.#isLeaderless(lane)) this.#refuseWaiting(lane)
    if (this.#pending.size < size) this.#forgetSettled()
    for (const attempt of this.#attempts) {
      if (attempt.sentMs + this.#limits.attemptTimeoutMs > nowMs) break
      this.#giveUp(attempt)
    }
  }

  /** Refuses what waits and was certainly not proposed; the rest may still be committed, and waits. */
  #refuseWaiting(lane: Lane): void {
    for (const pending of [...lane.fresh, ...lane.repeats])
      if (!pending.isUncertain && pending.attempt === undefined) this.#settle(pending, 'unavailable')
  }

  #forgetSettled(): void {
    for (const lane of this.#lanes.values()) {
      lane.fresh = lane.fresh.filter((pending) => !pending.isSettled)
      lane.repeats = lane.repeats.filter((pending) => !pending.isSettled)
    }
  }

  #settle(pending: Pending, outcome: BatchOutcome): void {
    if (pending.isSettled) return
    pending.isSettled = true
    pending.attempt = undefined
    this.#pending.delete(pending)
    this.#commands -= pending.count
    this.#bytes -= pending.bytes.length
    if (outcome === 'unknown') this.#count('unknown', pending.count)
    pending.settle(outcome)
  }
}

/** A repeat carries its age, and so does a batch that was held up: another copy of its commands may be in the log. */
function ageOf({ isUncertain, arrivedMs }: Pending, nowMs: number): number {
  const ageMs = Math.max(1, Math.ceil(nowMs - arrivedMs))
  return isUncertain || ageMs >= heldUpMsMin ? ageMs : 0
}

/** Throws CodecError where the answer does not belong to these batches. */
function outcomesOf(
  batches: readonly Pending[],
  answer: unknown,
): { readonly index: number; readonly outcomes: readonly (BatchOutcome | Failure)[] } {
  const { index, outcomes } = proposeAnswer.decode(answer)
  const fits = (of: BatchOutcome | Failure, at: number): boolean =>
    typeof of === 'string' || of.length === batches[at]?.count
  if (outcomes.length !== batches.length || !outcomes.every(fits)) corrupt('not one reply for each command')
  return { index, outcomes }
}

function commandsIn(batches: readonly Pending[]): number {
  return batches.reduce((sum, { count }) => sum + count, 0)
}

/** How many of the first batches fit one request, and which of them are not settled. */
function nextRequest(queue: readonly Pending[]): [taken: number, batches: Pending[]] {
  const batches: Pending[] = []
  let commands = 0
  let bytes = 0
  let taken = 0
  for (const pending of queue) {
    if (!pending.isSettled) {
      commands += pending.count
      bytes += pending.bytes.length
      if (batches.length > 0 && (commands > batchCommandsMax || bytes > batchBytesMax)) break
      batches.push(pending)
    }
    taken++
  }
  return [taken, batches]
}
