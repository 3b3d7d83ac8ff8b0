/**
 * Batches of commands that wait for the log, and for their replies.
 *
 *   add ──► queued ──► proposed ──► in flight at (index, term) ──► applied there: the replies
 *             ▲                                                ├─► an entry of a later term was applied at or before
 *             │                                                │   that index: not proposed
 *             └────────────────────────────────────────────────┴── it, or one before it, was cut: what has not run
 *
 * Invariant: every batch settles exactly once, by the entry that carries it or by the reason why there is none;
 * `unknown` only where the entry may still be committed, or a part of the batch has run. An entry is known by index and term, because a later term may
 * put another one at the same index. Commands that wait, queued and in flight, are bounded in number and bytes: who
 * adds a batch asks before whether it fits. Stamping and proposing are done by leading.ts.
 * Source: Raft dissertation §3.5 (log matching); docs/reference/spec.md STORE10, STORE11, ENTRY6.
 */
import { assert } from '../../lib/runtime/assert.ts'
import type { ClusterErrorCode } from '../cluster.ts'

export interface PendingBatch<Reply> {
  /** Commands in it. */
  readonly count: number
  readonly byteLength: number
  /** Absent: 0. */
  readonly lane?: number
  /** The tick at which its caller waits no longer. */
  readonly untilTick: number
  readonly settle: (outcome: readonly Reply[] | ClusterErrorCode) => void
}

/** The batches of one proposed entry. */
interface EntryInFlight<Batch> {
  readonly index: number
  readonly term: number
  /** Of its first batch; an entry that may be cut has no other. */
  readonly lane: number
  /** Empty once their callers were answered `unknown`. */
  batches: readonly Batch[]
  readonly untilTick: number
}

/** What may wait, queued and in flight together. */
export interface PendingLimits {
  readonly commandsMax: number
  readonly commandBytesMax: number
}

/** A batch without its first `count` commands. */
export type RestOf<Batch> = (batch: Batch, count: number) => Batch

export class PendingCommands<Batch extends PendingBatch<Reply>, Reply> {
  readonly #limits: PendingLimits
  readonly #restOf: RestOf<Batch>
  #queued: Batch[] = []
  /** In the order of the proposals: by term, then by index. */
  #inFlight: EntryInFlight<Batch>[] = []
  #queuedCommands = 0
  #inFlightCommands = 0
  /** Of all commands that wait. */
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

  /** Commands that were answered `unknown`, so far. */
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

  /** How many more commands may wait, and how many bytes of them. */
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
   * The entry (index, term) was applied; `replies` are those of its commands that ran, and `isCut` says that it stopped before
   * the last one. Terms never fall along a log, so no entry in flight of an earlier term can be at this index or after it.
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
      // It follows a cut that a snapshot has hidden.
      this.#inFlightCommands -= commandsIn(first.batches)
      this.#settleAll(first.batches, 'unavailable')
    }
  }

  /**
   * An entry was cut in the first of `batches`, after `replies`. No entry in flight in its lane will run a command, so all of
   * it is queued again, in order and before what came later.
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

  /** What is left of a batch whose first commands have these replies. It settles the whole batch. */
  #continued(batch: Batch, replies: readonly Reply[]): Batch {
    if (replies.length === 0) return batch
    const { byteLength, count, settle } = batch
    const rest = this.#restOf(batch, replies.length)
    this.#bytes -= byteLength - rest.byteLength
    const settleWhole: Batch['settle'] = (outcome) => {
      if (typeof outcome !== 'string') return settle([...replies, ...outcome])
      // "Not proposed" is not true of all of it.
      this.#unknownCount += outcome === 'unknown' ? replies.length : count
      settle('unknown')
    }
    return { ...rest, settle: settleWhole }
  }

  /** A snapshot replaced everything up to (index, term): the outcome of what was proposed there is not known. */
  skipTo(index: number, term: number): void {
    this.#settleInFlight((entry) => entry.index <= index && entry.term <= term, 'unknown')
    this.#settleOverwritten(term)
  }

  /** What is queued, all of it by default, will not be proposed. */
  dropQueued(isMeant: (batch: Batch) => boolean = () => true): void {
    this.#settleQueued(isMeant, 'unavailable')
  }

  /** Settles what has waited past its time: queued as not proposed, in flight as unknown. */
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

  /** The replica ends, for this reason: the outcome of commands in flight is unknown. */
  end(code: ClusterErrorCode): void {
    this.#settleQueued(() => true, code)
    this.#settleInFlight(() => true, 'unknown')
  }

  #settleOverwritten(term: number): void {
    const first = this.#inFlight[0]
    // The usual case, which should cost nothing.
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

  /** Entries of an earlier term whose callers were all answered; those of the last term still bound what is proposed. */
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
