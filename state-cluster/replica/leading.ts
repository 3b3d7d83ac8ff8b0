/**
 * What a leading replica does with commands: gathers, stamps and proposes them.
 *
 *   add ─► the turn's batch ─┐
 *   take: a batch of others ─┴► queue ─► one entry for as many batches as fit ─► Raft ─► settle: applied, the replies
 *
 * Invariant: nothing is proposed before everything that was in the log when this replica was elected is applied,
 * because only then the last stamp is known; a stamp is never less than one before it. The first command of all is the
 * leader's own: the features of a new group, the opening of its ledger, or the timeline of a house that was restored or recovered. The replica has
 * the turns and what is committed, batch-writer.ts and command-batch.ts the bytes, pending-commands.ts who waits,
 * stamp-clock.ts the time.
 * Source: docs/reference/spec.md STORE10 to STORE12, STORE14, STORE18, ENTRY6, ENTRY8, TIME1, TIME2, TIMELINE3, HOUSE3, COMPAT8.
 */

import type { Clock } from '../../lib/runtime/clock.ts'
import { type Added, type BatchOutcome, ClusterError, type ClusterErrorCode } from '../cluster.ts'
import {
  type ActFacts,
  type Command,
  type EntryTuple,
  encodeEntry,
  entryVersion,
  featureNumberOf,
  isApplicable,
  type Lane,
  laneOf,
  type Reply,
  refusalOf,
  stampMsMax,
} from '../machine/index.ts'
import type { WallClocks } from '../peers/peer-clocks.ts'
import type { RawNode } from '../raft/index.ts'
import { pack } from '../storage/pack.ts'
import type { AppliedState } from './applied-state.ts'
import { BatchWriter } from './batch-writer.ts'
import { batchAfter, batchBytesMax, batchCommandsMax, type CommandBatch, entryOf } from './command-batch.ts'
import { type PendingBatch, PendingCommands } from './pending-commands.ts'
import type { ReplicaSettings } from './settings.ts'
import type { StampClock } from './stamp-clock.ts'

/** `untilMs`: `untilTick` by the monotonic clock. */
type Waiting = CommandBatch & PendingBatch<Reply> & { readonly untilMs: number }

export interface LeadingOptions {
  readonly raft: RawNode
  readonly settings: ReplicaSettings
  readonly clock: Clock
  readonly stampClock: StampClock
  readonly wallClocks: WallClocks
  readonly voters: () => readonly number[]
  /** As it is now: a snapshot replaces it. */
  readonly applied: () => AppliedState
  /** See `ReplicaPorts`. */
  readonly timeline: () => string | undefined
  /** See `ReplicaPorts`. */
  readonly features: () => readonly number[]
  /** The first group keeps the acts of the whole house. */
  readonly isFirstGroup: boolean
  readonly randomBytes: (length: number) => Uint8Array
}

/** How long a new leader that misses time waits for the clocks of the others before it stamps without them. */
const agreementMsMax = 1_000

const ledgerFeature = featureNumberOf('ledger') ?? 0

export class Leading {
  readonly pending: PendingCommands<Waiting, Reply>
  /** The commands of this process, of this turn. */
  readonly #writer: BatchWriter
  readonly #options: LeadingOptions
  #tick = 0
  /** The first entry of this leader's term; when it is applied, so is all that was before. */
  #leadsFrom: number | undefined
  #lastStampMs = 0
  /** Of the last entry: the lanes take turns. */
  #lastLane: Lane = 0
  /** The entry by which this leader shifts house time: a stamp made before it is applied would not fit after it. */
  #shiftIndex = 0
  /** The entry by which this leader begins the group or its timeline. */
  #beginningIndex = 0
  /** Of the ledger that this replica would open. */
  #seed: string | undefined
  /** By the monotonic clock: until then a leader that misses time waits for agreement. */
  #agreementUntilMs = 0

  constructor(options: LeadingOptions) {
    this.#options = options
    const { commandsPerEntryMax, entryBytesMax } = options.settings
    this.pending = new PendingCommands(options.settings, restOf)
    this.#writer = new BatchWriter({
      commandsMax: Math.min(batchCommandsMax, commandsPerEntryMax),
      bytesMax: Math.min(batchBytesMax, entryBytesMax),
    })
  }

  /** Commands that are not in the log yet. */
  get queuedCommands(): number {
    return this.pending.queuedCommands + this.#writer.count
  }

  get isLeader(): boolean {
    return this.#leadsFrom !== undefined
  }

  /** A new leader knows the last stamp only when it has applied everything before its own first entry. */
  get knowsTime(): boolean {
    return this.#leadsFrom !== undefined && this.#options.applied().appliedIndex >= this.#leadsFrom
  }

  /** Whether commands are taken: the state is in the timeline in which they are meant. */
  get isReady(): boolean {
    return this.knowsTime && this.#beginning === undefined
  }

  /** Adds a command of this process to the batch of this turn. */
  add(command: Command, followers: number, lane = laneOf(command)): Added {
    if (!this.isLeader) return 'unavailable'
    const isApplicable = this.#isApplicable(command)
    if (!isApplicable && !this.isReady) return 'unavailable'
    const { commandsLeft, bytesLeft } = this.pending
    const room = { commandsMax: commandsLeft, bytesMax: bytesLeft }
    return this.#writer.add(isApplicable ? command : refusalOf(command), room, followers, lane)
  }

  /** Whether a command of another process may enter the log, and not its refusal. See `LinkBackend`. */
  admits(command: Command): boolean {
    // Another node decides.
    if (!this.isLeader || this.#isApplicable(command)) return true
    // The features of a new group are on once its first command is applied.
    if (this.isReady) return false
    throw new ClusterError(
      'unavailable',
      'this replica is the leader, but has not yet applied all earlier entries',
    )
  }

  /** One that some replica cannot compute would end it, now and at every start. */
  #isApplicable(command: Command): boolean {
    return isApplicable(command, this.#options.applied().state.group)
  }

  /** Takes a batch of another process, whole or not at all. */
  take(batch: CommandBatch): Promise<BatchOutcome> {
    return new Promise((settle) => {
      const { commandsLeft, bytesLeft } = this.pending
      const { count, byteLength } = this.#writer
      const hasSpace = count + batch.count <= commandsLeft && byteLength + batch.bytes.length <= bytesLeft
      if (!this.isLeader) settle('unavailable')
      else if (!hasSpace) settle('overloaded')
      else this.#queue(batch, settle)
    })
  }

  /**
   * An entry of these acts, stamped now, to be committed together with something else; `undefined` where another group
   * keeps the acts of the house. Only while `canStamp`.
   */
  entryOfActs(acts: readonly ActFacts[]): EntryTuple | undefined {
    if (!this.#options.isFirstGroup) return undefined
    const atMs = this.#stampMs()
    this.#lastStampMs = atMs
    const commands = acts.map((act): Command => ({ type: 'note_act', ...act }))
    return encodeEntry({ version: entryVersion, atMs, commands })
  }

  /** Whether an entry can be stamped now: time is known, and is not about to be shifted. */
  get canStamp(): boolean {
    return this.isReady && !this.#isShifting && this.#hasTime()
  }

  /** The turn is over: what was added in it is a batch now. */
  #endBatches(): void {
    for (const batch of this.#writer.take()) this.#queue(batch.written(), batch.settle)
  }

  #queue(batch: CommandBatch, settle: (outcome: BatchOutcome) => void): void {
    const { proposalTimeoutMs, tickMs } = this.#options.settings
    const untilTick = this.#tick + Math.ceil(proposalTimeoutMs / tickMs)
    const untilMs = this.#options.clock.monotonicMs() + proposalTimeoutMs
    // Spelled out: a spread gives each batch a shape of its own, and slows all code that reads it.
    const { ageMs, alone, bytes, count, lane } = batch
    this.pending.add({
      count,
      bytes,
      ageMs,
      alone,
      lane,
      byteLength: bytes.length,
      untilTick,
      untilMs,
      settle,
    })
  }

  /** See `PendingCommands.applied`. */
  applied(index: number, term: number, replies: readonly Reply[], isCut = false): void {
    this.pending.applied(index, term, replies, isCut)
    if (!isCut) return
    // Long turns make ticks slow, and a command that goes from entry to entry would outlive the age that it gives.
    const nowMs = this.#options.clock.monotonicMs()
    this.pending.dropQueued(({ untilMs }) => untilMs <= nowMs)
  }

  /** Raft may have another role than before. */
  noteRole(): void {
    const { raft } = this.#options
    if (!raft.isLeader) {
      this.#leadsFrom = undefined
      this.#dropQueued()
    } else if (this.#leadsFrom === undefined) {
      this.#leadsFrom = raft.lastIndex
      // What an earlier leadership stamped is in the log, or was never committed.
      this.#lastStampMs = 0
      this.#shiftIndex = 0
      this.#beginningIndex = 0
      this.#agreementUntilMs = this.#options.clock.monotonicMs() + agreementMsMax
    }
  }

  /** Settles what has waited too long or cannot be proposed here. */
  expire(tick: number): void {
    this.#tick = tick
    this.pending.expire(tick)
    if (!this.isLeader) this.#dropQueued()
  }

  #dropQueued(): void {
    this.#endBatches()
    this.pending.dropQueued()
  }

  /** What is queued becomes entries, one for as many batches as fit. */
  proposeQueued(): void {
    const { raft, settings } = this.#options
    const { pending } = this
    this.#endBatches()
    if (!this.knowsTime || !this.#hasTime()) return
    this.#begin()
    if (!this.isReady) return
    const { group } = this.#options.applied().state
    // Older replicas cannot read an entry that says its lane.
    const hasLanes = group.has('bounded_entries')
    while (pending.queued.length > 0 && pending.inFlightEntriesOf(raft.term) < settings.entriesInFlightMax) {
      if (hasLanes) pending.prefer(1 - this.#lastLane)
      const { lane } = pending.queued[0] as Waiting
      const batches = firstEntryOf(pending.queued, settings, hasLanes ? lane : undefined)
      const isShift = isShiftClock(batches[0])
      if (this.#isShifting || (isShift && pending.inFlightEntriesOf(raft.term) > 0)) return
      const atMs = this.#stampMs()
      const bounded = hasLanes ? { lane, cuts: group.cutsIn(lane) } : undefined
      // Dropped while leadership is handed over, or while too much is uncommitted: it stays queued.
      if (raft.propose(entryOf(atMs, batches, bounded)) !== null) return
      this.#lastLane = lane
      this.#lastStampMs = isShift ? 0 : atMs
      if (isShift) this.#shiftIndex = raft.lastIndex
      pending.proposed(batches.length, raft.lastIndex, raft.term)
    }
  }

  /** The replica ends, for this reason. */
  end(code: ClusterErrorCode): void {
    this.#leadsFrom = undefined
    this.#endBatches()
    this.pending.end(code)
  }

  /** House time is corrected while this replica leads. */
  correctTime(): void {
    const { stampClock, wallClocks, voters } = this.#options
    if (this.knowsTime) stampClock.correct(wallClocks.agreed(voters()))
  }

  /** What is to be committed before any command. */
  get #beginning(): Command | undefined {
    const { applied, features, isFirstGroup, timeline: timelineDue } = this.#options
    const { group, house } = applied().state
    const timeline = timelineDue()
    if (timeline !== undefined && timeline !== house.timeline)
      return { type: 'begin_timeline', timeline, ...(isFirstGroup && { isAct: true as const }) }
    if (group.lastAtMs > 0) return this.#opening(group.features)
    const known = features()
    return known.length === 0
      ? undefined
      : { type: 'configure_house', settings: house.settings, features: known }
  }

  /** What opens the ledger, if that is due with these features on. */
  #opening(features: readonly number[]): Command | undefined {
    const { applied, randomBytes, settings } = this.#options
    if (applied().state.ledger.isOpen || !settings.opensLedger || !features.includes(ledgerFeature))
      return undefined
    this.#seed ??= Buffer.from(randomBytes(32)).toString('hex')
    return { type: 'open_ledger', seed: this.#seed }
  }

  #begin(): void {
    const { applied, raft } = this.#options
    const command = this.#beginning
    if (command === undefined || this.#beginningIndex > applied().appliedIndex) return
    const atMs = this.#stampMs()
    const opening = command.type === 'configure_house' ? this.#opening(command.features) : undefined
    const entry = encodeEntry({
      version: entryVersion,
      atMs,
      commands: opening ? [command, opening] : [command],
    })
    // Dropped while leadership is handed over: the next leader does it.
    if (raft.propose(pack(entry)) !== null) return
    this.#lastStampMs = atMs
    this.#beginningIndex = raft.lastIndex
  }

  get #isShifting(): boolean {
    return this.#shiftIndex > this.#options.applied().appliedIndex
  }

  /** Whether entries can be stamped: no time is missing, or no agreement came in time. */
  #hasTime(): boolean {
    const { stampClock, wallClocks, voters, clock } = this.#options
    if (!stampClock.isCounted) this.correctTime()
    if (stampClock.isCounted) return true
    if (clock.monotonicMs() < this.#agreementUntilMs) return false
    stampClock.passed(wallClocks.passed(voters()))
    if (stampClock.nowMs() === 0) stampClock.begin(clock.nowMs())
    return true
  }

  /** Never after the last date that can be applied: an entry with such a stamp would end every replica. */
  #stampMs(): number {
    const { stampClock, applied } = this.#options
    const nowMs = Math.min(stampMsMax, Math.floor(stampClock.nowMs()))
    return Math.max(nowMs, this.#lastStampMs, applied().state.group.lastAtMs)
  }
}

function restOf(batch: Waiting, count: number): Waiting {
  const bytes = batchAfter(batch.bytes, count)
  return { ...batch, count: batch.count - count, bytes, byteLength: bytes.length }
}

const isShiftClock = (batch: CommandBatch | undefined): boolean => batch?.alone?.type === 'shift_clock'

/**
 * The first batches, as many as fit one entry and are of its lane, if it has one: one at least. A command that shifts house
 * time has an entry of its own, because the entries before and after it are stamped by different times.
 */
function firstEntryOf(
  queued: readonly Waiting[],
  { commandsPerEntryMax, entryBytesMax }: ReplicaSettings,
  lane: Lane | undefined,
): readonly Waiting[] {
  let taken = 0
  let commands = 0
  let bytes = 0
  for (const batch of queued) {
    if (lane !== undefined && batch.lane !== lane) break
    commands += batch.count
    bytes += batch.byteLength
    const fits = commands <= commandsPerEntryMax && bytes <= entryBytesMax && !isShiftClock(batch)
    if (taken > 0 && !fits) break
    taken += 1
    if (isShiftClock(batch)) break
  }
  return queued.slice(0, taken)
}
