/**
 * The leader's side of a replica: batches commands, timestamps them and proposes them to Raft.
 *
 *   add ─► the turn's batch ─┐
 *   take: a batch of others ─┴► queue ─► one entry for as many batches as fit ─► Raft ─► settle: applied, the replies
 *
 * A new leader proposes nothing until it has applied every entry that was in its log at the election, because
 * only then does it know the last timestamp. Timestamps never decrease, except through `shift_clock`. Before
 * any client command, the leader proposes its own where needed: it switches features on, opens the
 * ledger, and starts a new timeline after a restore or recovery.
 *
 * A bid comes in a batch from link/client/retry-queue.ts, or directly from a server in this process. Raft
 * then hands its entry to log-writer.ts on every node.
 *
 * Source: docs/internals/spec.md STORE10 to STORE12, STORE14, STORE18, ENTRY6, ENTRY8, TIME1, TIME2,
 * TIMELINE3, HOUSE3, COMPAT8.
 */

import type { Clock } from '../../lib/runtime/clock.ts'
import { type Added, type BatchOutcome, ClusterError, type ClusterErrorCode } from '../cluster.ts'
import {
  type ActFacts,
  type Command,
  type EntryTuple,
  encodeEntry,
  entryVersion,
  floorFeatures,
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

/** `untilMs` is the same deadline as `untilTick`, on the monotonic clock. */
type Waiting = CommandBatch & PendingBatch<Reply> & { readonly untilMs: number }

export interface LeadingOptions {
  readonly raft: RawNode
  readonly settings: ReplicaSettings
  readonly clock: Clock
  readonly stampClock: StampClock
  readonly wallClocks: WallClocks
  readonly voters: () => readonly number[]
  /** A getter, because installing a snapshot replaces the object. */
  readonly applied: () => AppliedState
  /** See `ReplicaPorts`. */
  readonly timeline: () => string | undefined
  /** See `ReplicaPorts`. */
  readonly features: () => readonly number[]
  /** See `ReplicaPorts`. */
  readonly holdsFloor: () => boolean
  /** The first group records the audit events of the whole deployment. */
  readonly isFirstGroup: boolean
  readonly randomBytes: (length: number) => Uint8Array
}

/**
 * How long a new leader without a synchronized clock waits for the voters' clocks before it proceeds alone.
 */
const agreementMsMax = 1_000

export class Leading {
  readonly pending: PendingCommands<Waiting, Reply>
  /** Collects this process's commands during the current iteration. */
  readonly #writer: BatchWriter
  readonly #options: LeadingOptions
  #tick = 0
  /** Index of the first entry of this leader's term. Once it is applied, so are all earlier entries. */
  #leadsFrom: number | undefined
  #lastStampMs = 0
  /** The lane of the last entry. Lanes are served round-robin. */
  #lastLane: Lane = 0
  /** Index of this leader's `shift_clock` entry. Nothing may be timestamped until it is applied. */
  #shiftIndex = 0
  /** Index of the entry with which this leader initializes the group or its timeline. */
  #beginningIndex = 0
  /** The seed for the ledger, should this replica open it. */
  #seed: string | undefined
  /** Monotonic deadline for the voters' clocks to agree. See `agreementMsMax`. */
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

  /** A new leader knows the last timestamp only after applying everything before its own first entry. */
  get knowsTime(): boolean {
    return this.#leadsFrom !== undefined && this.#options.applied().appliedIndex >= this.#leadsFrom
  }

  /** Whether commands are accepted: the time is known and no initializing command is outstanding. */
  get isReady(): boolean {
    return this.knowsTime && this.#beginning.length === 0
  }

  /** Adds a command from this process to the current iteration's batch. */
  add(command: Command, followers: number, lane = laneOf(command)): Added {
    if (!this.isLeader) return 'unavailable'
    const isApplicable = this.#isApplicable(command)
    if (!isApplicable && !this.isReady) return 'unavailable'

    const { commandsLeft, bytesLeft } = this.pending
    const room = { commandsMax: commandsLeft, bytesMax: bytesLeft }
    return this.#writer.add(isApplicable ? command : refusalOf(command), room, followers, lane)
  }

  /** Whether a remote command may enter the log. If not, its refusal is logged instead. See `LinkBackend`. */
  admits(command: Command): boolean {
    // A non-leader leaves the decision to the leader.
    if (!this.isLeader || this.#isApplicable(command)) return true
    // The features that a leader begins with are on once its first entry is applied.
    if (this.isReady) return false
    throw new ClusterError(
      'unavailable',
      'this replica is the leader, but has not yet applied all earlier entries',
    )
  }

  /** A command that a replica cannot compute would crash that replica, now and at every restart. */
  #isApplicable(command: Command): boolean {
    return isApplicable(command, this.#options.applied().state.group)
  }

  /** Queues a batch from another process, whole or not at all. */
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
   * Builds a timestamped entry of audit events, to be committed with a membership change. Returns `undefined`
   * if another group records audit events. Call it only while `canStamp` is true.
   */
  entryOfActs(acts: readonly ActFacts[]): EntryTuple | undefined {
    if (!this.#options.isFirstGroup) return undefined
    const atMs = this.#stampMs()
    this.#lastStampMs = atMs
    const commands = acts.map((act): Command => ({ type: 'note_act', ...act }))
    return encodeEntry({ version: entryVersion, atMs, commands })
  }

  /** Whether an entry can be timestamped now: the time is known and no clock shift is pending. */
  get canStamp(): boolean {
    return this.isReady && !this.#isShifting && this.#hasTime()
  }

  /** Closes the batches of the current iteration and queues them. */
  #endBatches(): void {
    for (const batch of this.#writer.take()) this.#queue(batch.written(), batch.settle)
  }

  #queue(batch: CommandBatch, settle: (outcome: BatchOutcome) => void): void {
    const { proposalTimeoutMs, tickMs } = this.#options.settings
    const untilTick = this.#tick + Math.ceil(proposalTimeoutMs / tickMs)
    const untilMs = this.#options.clock.monotonicMs() + proposalTimeoutMs
    // The fields are listed because a spread gives each batch its own V8 shape and slows all readers.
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
    // Long iterations delay ticks, so a command requeued repeatedly could outlive its reported age.
    const nowMs = this.#options.clock.monotonicMs()
    this.pending.dropQueued(({ untilMs }) => untilMs <= nowMs)
  }

  /** Call this when Raft's role may have changed. */
  noteRole(): void {
    const { raft } = this.#options
    if (!raft.isLeader) {
      this.#leadsFrom = undefined
      this.#dropQueued()
    } else if (this.#leadsFrom === undefined) {
      this.#leadsFrom = raft.lastIndex
      // Timestamps from an earlier term as leader are either in the log or were never committed.
      this.#lastStampMs = 0
      this.#shiftIndex = 0
      this.#beginningIndex = 0
      this.#agreementUntilMs = this.#options.clock.monotonicMs() + agreementMsMax
    }
  }

  /** Fails the batches that have timed out or that this replica cannot propose. */
  expire(tick: number): void {
    this.#tick = tick
    this.pending.expire(tick)
    if (!this.isLeader) this.#dropQueued()
  }

  #dropQueued(): void {
    this.#endBatches()
    this.pending.dropQueued()
  }

  /** Proposes the queued batches, packing as many as fit into each entry. */
  proposeQueued(): void {
    const { raft, settings } = this.#options
    const { pending } = this
    this.#endBatches()

    // The initializing command needs a timestamp, and client commands must wait until it is applied.
    if (!this.knowsTime || !this.#hasTime()) return
    this.#begin()
    if (!this.isReady || this.#isFloorHeld) return

    const { group } = this.#options.applied().state
    while (pending.queued.length > 0 && pending.inFlightEntriesOf(raft.term) < settings.entriesInFlightMax) {
      pending.prefer(1 - this.#lastLane)
      const { lane } = pending.queued[0] as Waiting
      const batches = firstEntryOf(pending.queued, settings, lane)

      // A clock shift changes the time base, so no other entry may be in flight with it.
      const isShift = isShiftClock(batches[0])
      if (this.#isShifting || (isShift && pending.inFlightEntriesOf(raft.term) > 0)) return

      const atMs = this.#stampMs()
      const bounded = { lane, cuts: group.cutsIn(lane) }
      // Raft drops proposals during a leadership transfer or with too much uncommitted. They stay queued.
      if (raft.propose(entryOf(atMs, batches, bounded)) !== null) return

      this.#lastLane = lane
      this.#lastStampMs = isShift ? 0 : atMs
      if (isShift) this.#shiftIndex = raft.lastIndex
      pending.proposed(batches.length, raft.lastIndex, raft.term)
    }
  }

  /** Settles all waiting commands because the replica is stopping with this error code. */
  end(code: ClusterErrorCode): void {
    this.#leadsFrom = undefined
    this.#endBatches()
    this.pending.end(code)
  }

  /** Corrects cluster time towards the voters' wall clocks while this replica is the leader. */
  correctTime(): void {
    const { stampClock, wallClocks, voters } = this.#options
    if (this.knowsTime) stampClock.correct(wallClocks.agreed(voters()))
  }

  /**
   * The initializing commands, which are committed in one entry before any other. The features come first, because they decide
   * how the outage before this entry and a restore are judged.
   */
  get #beginning(): readonly Command[] {
    if (this.#isFloorHeld) return []
    const { applied, features, isFirstGroup, randomBytes, settings } = this.#options
    const { group, house, ledger } = applied().state
    const commands: Command[] = []

    const isNew = group.lastAtMs === 0
    if (isNew || !this.#hasFloor) {
      const wanted = isNew ? [...new Set([...floorFeatures, ...features()])] : floorFeatures
      commands.push({ type: 'configure_house', settings: house.settings, features: wanted })
    }

    if (settings.opensLedger && !ledger.isOpen) {
      this.#seed ??= Buffer.from(randomBytes(32)).toString('hex')
      commands.push({ type: 'open_ledger', seed: this.#seed })
    }

    const timeline = this.#timelineDue
    if (timeline !== undefined)
      commands.push({ type: 'begin_timeline', timeline, ...(isFirstGroup && { isAct: true as const }) })
    return commands
  }

  /** The timeline that a restored or recovered group has yet to begin. */
  get #timelineDue(): string | undefined {
    const timeline = this.#options.timeline()
    return timeline === this.#options.applied().state.house.timeline ? undefined : timeline
  }

  /** Both lists rise, and the floor has the lowest numbers, so one comparison is enough. */
  get #hasFloor(): boolean {
    const { features } = this.#options.applied().state.group
    return features[floorFeatures.length - 1] === floorFeatures.at(-1)
  }

  /** Whether the group is left as an older release wrote it, for a backup. A new or a restored group needs none. */
  get #isFloorHeld(): boolean {
    if (this.#hasFloor || !this.#options.holdsFloor()) return false
    return this.#options.applied().state.group.lastAtMs > 0 && this.#timelineDue === undefined
  }

  #begin(): void {
    const { applied, raft } = this.#options
    const commands = this.#beginning
    if (commands.length === 0 || this.#beginningIndex > applied().appliedIndex) return

    const atMs = this.#stampMs()
    const entry = encodeEntry({ version: entryVersion, atMs, commands })

    // Raft drops the proposal during a leadership transfer. The next leader proposes it again.
    if (raft.propose(pack(entry)) !== null) return
    this.#lastStampMs = atMs
    this.#beginningIndex = raft.lastIndex
  }

  get #isShifting(): boolean {
    return this.#shiftIndex > this.#options.applied().appliedIndex
  }

  /** Whether entries can be timestamped: the clock is synchronized, or the wait for agreement timed out. */
  #hasTime(): boolean {
    const { stampClock, wallClocks, voters, clock } = this.#options
    if (!stampClock.isCounted) this.correctTime()
    if (stampClock.isCounted) return true
    if (clock.monotonicMs() < this.#agreementUntilMs) return false

    stampClock.passed(wallClocks.passed(voters()))
    if (stampClock.nowMs() === 0) stampClock.begin(clock.nowMs())
    return true
  }

  /** Capped at `stampMsMax`, because an entry with a later timestamp would crash every replica. */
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
 * Picks the batches for the next entry from the front of the queue: at least one, as many as fit, and all
 * from `lane`. A `shift_clock` command gets its own entry, because the entries before and
 * after it are timestamped on different time bases.
 */
function firstEntryOf(
  queued: readonly Waiting[],
  { commandsPerEntryMax, entryBytesMax }: ReplicaSettings,
  lane: Lane,
): readonly Waiting[] {
  let taken = 0
  let commands = 0
  let bytes = 0
  for (const batch of queued) {
    if (batch.lane !== lane) break
    commands += batch.count
    bytes += batch.byteLength
    const fits = commands <= commandsPerEntryMax && bytes <= entryBytesMax && !isShiftClock(batch)
    if (taken > 0 && !fits) break
    taken += 1
    if (isShiftClock(batch)) break
  }
  return queued.slice(0, taken)
}
