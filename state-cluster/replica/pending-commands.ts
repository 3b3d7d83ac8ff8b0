/**
 * Tracks command batches from the time they are queued until their replies are known.
 *
 *   add ──► queued ──► proposed ──► in flight at (index, term) ──► applied there: the replies
 *             ▲                                                ├─► an entry of a later term was applied at or before
 *             │                                                │   that index: not proposed
 *             └────────────────────────────────────────────────┴── it, or one before it, was cut: what has not run
 *
 * Every batch settles exactly once, with replies or an error code. The code is `unknown` only if the entry
 * may still be committed or part of the batch has run. An entry is identified by index and term, because a
 * later term may put another entry at the same index. An entry is "cut" when the state machine stops partway
 * through it at its work limit. Callers must check `commandsLeft` and `bytesLeft` before adding a batch.
 *
 * Source: Raft dissertation §3.5 (log matching); docs/internals/spec.md STORE10, STORE11, ENTRY6.
 */
import { assert } from '../../lib/runtime/assert.ts'
import type { ClusterErrorCode } from '../cluster.ts'

export interface PendingBatch<Reply> {
  /** Number of commands in the batch. */
  readonly count: number
  readonly byteLength: number
  /** Default: 0. */
  readonly lane?: number
  /** The tick at which the batch times out. */
  readonly untilTick: number
  readonly settle: (outcome: readonly Reply[] | ClusterErrorCode) => void
}

/** The batches of one proposed entry. */
interface EntryInFlight<Batch> {
  readonly index: number
  readonly term: number
  /** The lane of the first batch. An entry that can be cut contains only one lane. */
  readonly lane: number
  /** Empty once their callers were answered `unknown`. */
  batches: readonly Batch[]
  readonly untilTick: number
}

/** Limits on queued and in-flight commands together. */
export interface PendingLimits {
  readonly commandsMax: number
  readonly commandBytesMax: number
}

/** Returns a batch without its first `count` commands. */
export type RestOf<Batch> = (batch: Batch, count: number) => Batch

export class PendingCommands<Batch extends PendingBatch<Reply>, Reply> {
  readonly #limits: PendingLimits
  readonly #restOf: RestOf<Batch>
  #queued: Batch[] = []
  /** In the order of the proposals: by term, then by index. */
  #inFlight: EntryInFlight<Batch>[] = []
  #queuedCommands = 0
  #inFlightCommands = 0
  /** Total size of the queued and in-flight commands. */
  #bytes = 0
  #unknownCount = 0

  constructor(limits: PendingLimits, restOf: RestOf<Batch>) {
    this.#limits = limits
    this.#restOf = restOf
  }

  /** The batches that wait for the log, in order. */
  get queued(): readonly Batch[] {
    return this.#queued
  }

  get queuedCommands(): number {
    return this.#queuedCommands
  }

  get inFlightCommands(): number {
    return this.#inFlightCommands
  }

  /** Total number of commands answered `unknown`. */
  get unknownCount(): number {
    return this.#unknownCount
  }

  /** Entries of all terms that are not known to be applied or overwritten. */
  get inFlightEntries(): number {
    return this.#inFlight.length
  }

  /** Entries in flight that this leader has proposed in `term`. */
  inFlightEntriesOf(term: number): number {
    let count = 0
    for (const entry of this.#inFlight) if (entry.term === term) count += 1
    return count
  }

  /** How many more commands may be added. */
  get commandsLeft(): number {
    return this.#limits.commandsMax - this.#queuedCommands - this.#inFlightCommands
  }

  get bytesLeft(): number {
    return this.#limits.commandBytesMax - this.#bytes
  }

  add(batch: Batch): void {
    this.#bytes += batch.byteLength
    this.#queuedCommands += batch.count
    this.#queued.push(batch)
  }

  /** Puts the queued batches of a lane before the others. */
  prefer(lane: number): void {
    const isOfLane = (batch: Batch): boolean => (batch.lane ?? 0) === lane
    if (!this.#queued.some(isOfLane)) return
    this.#queued = [...this.#queued.filter(isOfLane), ...this.#queued.filter((batch) => !isOfLane(batch))]
  }

  /** The first `count` batches of the queue went into the log at (index, term). */
  proposed(count: number, index: number, term: number): void {
    const last = this.#inFlight.at(-1)
    assert(
      last === undefined || term > last.term || (term === last.term && index > last.index),
      'proposals rise by term, and within a term by index',
    )
    const batches = this.#queued.splice(0, count)
    const commands = commandsIn(batches)
    this.#queuedCommands -= commands
    this.#inFlightCommands += commands
    const untilTick = batches.reduce((latest, one) => Math.max(latest, one.untilTick), 0)
    this.#inFlight.push({ index, term, lane: batches[0]?.lane ?? 0, batches, untilTick })
  }

  /**
   * Settles the batches of the applied entry (index, term). `replies` belong to the commands that ran, and
   * `isCut` means that the entry stopped before its last command. Terms never decrease along a log, so
   * in-flight entries of earlier terms have been overwritten.
   */
  applied(index: number, term: number, replies: readonly Reply[], isCut = false): void {
    this.#settleOverwritten(term)
    const first = this.#inFlight[0]
    if (first === undefined || first.term !== term || first.index > index) return
    assert(first.index === index, 'every entry of the log is applied, in order')
    this.#inFlight.shift()
    let from = 0
    let done = 0
    for (const { byteLength, count, settle } of first.batches) {
      if (from + count > replies.length) break
      this.#inFlightCommands -= count
      this.#bytes -= byteLength
      settle(replies.slice(from, from + count))
      from += count
      done += 1
    }
    if (isCut) this.#queueAgain(first.lane, first.batches.slice(done), replies.slice(from))
    else if (done < first.batches.length) {
      assert(replies.length === 0, 'an entry that is not cut runs all of its commands or none')
      // The entry was skipped because of an earlier cut, which this replica missed by installing a snapshot.
      this.#inFlightCommands -= commandsIn(first.batches)
      this.#settleAll(first.batches, 'unavailable')
    }
  }

  /**
   * Requeues work after an entry was cut in its first unfinished batch, which got `replies` so far. Later
   * in-flight entries of that lane will run no commands, so their batches are requeued too, in order and
   * ahead of newer batches.
   */
  #queueAgain(lane: number, [first, ...others]: readonly Batch[], replies: readonly Reply[]): void {
    const own = first === undefined ? [] : [this.#continued(first, replies), ...others]
    const passed = this.#inFlight.filter((entry) => entry.lane === lane)
    const again = [...own, ...passed.flatMap(({ batches }) => batches)]
    for (const entry of passed) entry.batches = []
    this.#inFlightCommands -= commandsIn(again) + (first === undefined ? 0 : replies.length)
    this.#queuedCommands += commandsIn(again)
    this.#queued = [...again, ...this.#queued]
  }

  /** Returns the remainder of a partly executed batch. Settling the remainder settles the whole batch. */
  #continued(batch: Batch, replies: readonly Reply[]): Batch {
    if (replies.length === 0) return batch
    const { byteLength, count, settle } = batch
    const rest = this.#restOf(batch, replies.length)
    this.#bytes -= byteLength - rest.byteLength
    const settleWhole: Batch['settle'] = (outcome) => {
      if (typeof outcome !== 'string') return settle([...replies, ...outcome])
      // Part of the batch has run, so the caller must not be told that it was not proposed.
      this.#unknownCount += outcome === 'unknown' ? replies.length : count
      settle('unknown')
    }
    return { ...rest, settle: settleWhole }
  }

  /**
   * A snapshot replaced the log up to (index, term), so the outcome of proposals in that range is unknown.
   */
  skipTo(index: number, term: number): void {
    this.#settleInFlight((entry) => entry.index <= index && entry.term <= term, 'unknown')
    this.#settleOverwritten(term)
  }

  /** Fails the matching queued batches (default: all) as `unavailable`. */
  dropQueued(isMeant: (batch: Batch) => boolean = () => true): void {
    this.#settleQueued(isMeant, 'unavailable')
  }

  /** Fails timed-out batches: queued ones as `unavailable`, in-flight ones as `unknown`. */
  expire(tick: number): void {
    this.#settleQueued(({ untilTick }) => untilTick <= tick, 'unavailable')
    for (const entry of this.#inFlight) {
      if (entry.untilTick > tick || entry.batches.length === 0) continue
      this.#inFlightCommands -= commandsIn(entry.batches)
      this.#settleAll(entry.batches, 'unknown')
      entry.batches = []
    }
    this.#forgetAnswered()
  }

  /** Fails queued batches with `code` and in-flight batches as `unknown`, because the replica is stopping. */
  end(code: ClusterErrorCode): void {
    this.#settleQueued(() => true, code)
    this.#settleInFlight(() => true, 'unknown')
  }

  #settleOverwritten(term: number): void {
    const first = this.#inFlight[0]
    // Fast path for the usual case.
    if (first === undefined || first.term >= term) return
    this.#settleInFlight((entry) => entry.term < term, 'unavailable')
  }

  #settleQueued(isMeant: (batch: Batch) => boolean, code: ClusterErrorCode): void {
    const meant = this.#queued.filter(isMeant)
    if (meant.length === 0) return
    this.#queued = this.#queued.filter((batch) => !isMeant(batch))
    this.#queuedCommands -= commandsIn(meant)
    this.#settleAll(meant, code)
  }

  #settleInFlight(isMeant: (entry: EntryInFlight<Batch>) => boolean, code: ClusterErrorCode): void {
    const meant = this.#inFlight.filter(isMeant)
    this.#inFlight = this.#inFlight.filter((entry) => !isMeant(entry))
    for (const { batches } of meant) {
      this.#inFlightCommands -= commandsIn(batches)
      this.#settleAll(batches, code)
    }
  }

  #settleAll(batches: readonly Batch[], code: ClusterErrorCode): void {
    for (const { byteLength, count, settle } of batches) {
      if (code === 'unknown') this.#unknownCount += count
      this.#bytes -= byteLength
      settle(code)
    }
  }

  /**
   * Drops answered entries of earlier terms. Those of the last term still count towards the in-flight limit.
   */
  #forgetAnswered(): void {
    const lastTerm = this.#inFlight.at(-1)?.term
    const isDone = (entry: EntryInFlight<Batch>): boolean =>
      entry.batches.length === 0 && entry.term !== lastTerm
    this.#inFlight = this.#inFlight.filter((entry) => !isDone(entry))
  }
}

function commandsIn(batches: readonly PendingBatch<never>[]): number {
  return batches.reduce((sum, { count }) => sum + count, 0)
}
