/**
 * One replica of one group. It connects Raft, the state machine and the disk.
 *
 *       add ─► queue ─► one entry a turn ─► Raft ─┬─► MsgStorageAppend ─► store ─► responses ─┐
 *   tick, step ──────────────────────────────────►│                                           ├─► Raft
 *                 replies, feed ◄── machine ◄─────┴─◄ MsgStorageApply ◄───────────────────────┘
 *
 * In each iteration ("turn") the replica drains Raft's Ready, writes, sends and applies. No acknowledgement,
 * to a client or a peer, is sent before the data it depends on is durable. Every committed entry is applied
 * once, in order.
 *
 * This class decides when each part runs, and the parts do the work. To follow a bid, read `add`, `#turn`,
 * `#drain`, `#applyBatch` and `#answer`, with leading.ts for the entry and log-writer.ts for the disk.
 * `#applyBatch` takes the bid to the state machine's place-bid.ts, and feed.ts takes its events to the servers.
 *
 * The members agree on setting aside a command that throws (failed-entries.ts). Any other broken invariant, a
 * disk failure or a damaged value stops the replica, which reports the cause once to `onFatal`. The clock,
 * randomness, disk and peers are injected, so the simulator runs this same code.
 *
 * Source: docs/internals/raft.md, the caller's duties and the replica's turn.
 */

import { type CancelTimer, sleep } from '../../lib/runtime/clock.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { type Added, type BatchOutcome, ClusterError, replyOf } from '../cluster.ts'
import {
  type Applied,
  type Command,
  deadlinesOf,
  fedPartOf,
  knownFeatures,
  type Lane,
  listTouchedKeys,
  type Reply,
} from '../machine/index.ts'
import type { FailureReport } from '../peers/failure-report.ts'
import { clockBoundMs, ownWallClock, type WallClocks } from '../peers/peer-clocks.ts'
import type { SnapshotSink } from '../peers/peer-transport.ts'
import {
  EMPTY_BYTES,
  type Entry,
  LOCAL_APPEND_THREAD,
  LOCAL_APPLY_THREAD,
  type Message,
  NONE,
  RawNode,
  type StateType,
} from '../raft/index.ts'
import { DiskLog } from '../storage/disk-log.ts'
import type { Members } from '../storage/member-record.ts'
import { AppliedState, EntryError, isDiskFault } from './applied-state.ts'
import { Checkpointing, slowdownMsOf } from './checkpointing.ts'
import type { CommandBatch } from './command-batch.ts'
import { CommitProbe } from './commit-probe.ts'
import type { Contained } from './containment.ts'
import { isDecision } from './decisions.ts'
import { DiskLag } from './disk-lag.ts'
import { Divergence, DivergenceError, isCompared } from './divergence.ts'
import { FailedEntries, type FailedEntry, type Standstill } from './failed-entries.ts'
import { FastElection } from './fast-election.ts'
import { Feed, type FeedListener, type GroupWatcher, type LeaderView } from './feed.ts'
import { HistoryRemoval } from './history-removal.ts'
import { Leading } from './leading.ts'
import { LogKeeping } from './log-keeping.ts'
import { LogWriter } from './log-writer.ts'
import { GroupMembers } from './members.ts'
import { type ChangeOutcome, type MemberChange, type MemberView, refused } from './membership.ts'
import type { RareEvent } from './rare-events.ts'
import { ReadIndex } from './read-index.ts'
import {
  type ReplicaPorts,
  type ReplicaSettings,
  type ReplicaStart,
  type ReplicaStatus,
  raftSettingsOf,
} from './settings.ts'
import { SnapshotArrival } from './snapshot-arrival.ts'
import { type InstalledState, snapshotInstaller } from './snapshot-installer.ts'
import { SnapshotTransfer } from './snapshot-transfer.ts'
import { checkStaleFolder, type OwnLog } from './stale-folder.ts'
import { type HouseTime, StampClock } from './stamp-clock.ts'
import { checkStartClock } from './start-clock.ts'
import { listStoredFeatures } from './stored-features.ts'

/** The shortest interval between the state comparisons that checkpoints trigger. */
const compareMsMin = 1_000
/** Interval at which a leader announces which part of the log the members still need. */
const neededMs = 1_000
/** Delay before a member that refused a snapshot is offered one again. */
const refusedMs = 1_000

export class Replica {
  readonly groupId: GroupId
  /** Compaction keeps the log after this index for the continuous backup, within `logKeptBytesMax`. */
  retainLogAfter: number = Number.POSITIVE_INFINITY
  readonly #nodeId: number
  readonly #settings: ReplicaSettings
  readonly #ports: ReplicaPorts
  #applied: AppliedState
  readonly #log: DiskLog
  readonly #raft: RawNode
  readonly #leading: Leading
  readonly #stampClock: StampClock
  readonly #wallClocks: WallClocks
  readonly #writer: LogWriter<InstalledState>
  readonly #diskLag: DiskLag
  readonly #logKeeping: LogKeeping
  readonly #removal: HistoryRemoval
  readonly #checkpointing: Checkpointing
  readonly #fastElection: FastElection
  readonly #failedEntries: FailedEntries
  /** Set from an entry's failure until the replica is past it. No command is proposed, applied or read meanwhile. */
  #recovery: Promise<void> | undefined
  /** Reads that wait for the recovery. */
  #recoveryWaiters: (() => void)[] = []
  /** Membership changes, by index, that Raft has been given ahead of the state machine. */
  readonly #earlyChanges = new Map<number, ReturnType<GroupMembers['apply']>>()
  readonly #feed = new Feed()
  readonly #reads = new ReadIndex()
  readonly #probe: CommitProbe
  readonly #transfers: SnapshotTransfer
  readonly #arrival: SnapshotArrival
  readonly #members: GroupMembers
  /** A MsgSnap whose rows have arrived. It is passed to Raft once the apply queue is empty. */
  #heldSnapshot: Message | undefined
  readonly #divergence = new Divergence()
  /** The tick at which this replica last triggered a state comparison. */
  #comparedTick = 0
  readonly #onProgress: ReplicaStart['onProgress']
  /** Batches of committed entries that are waiting to be applied. */
  readonly #applyQueue: Message[] = []
  readonly #replayUpTo: number
  #tick = 0
  /** The role and the count of unknown outcomes when they were last reported. */
  #notedRole: StateType = 'StateFollower'
  #notedUnknown = 0
  #cancelTick: CancelTimer | undefined
  #turnIsDeferred = false
  #turnIsSoon = false
  #readyWaiters: { resolve: () => void; reject: (error: Error) => void }[] = []
  #end: ClusterError | undefined
  readonly #failed = (error: unknown): void => this.#fail(asError(error))

  /** Loads the checkpoint. The log after it is replayed gradually after `start`. Rejects with StoreError. */
  static async open(start: ReplicaStart): Promise<Replica> {
    const { groupId, ports, onProgress } = start
    const { store, machine, timing } = ports
    const applied = await AppliedState.open({
      store,
      groupId,
      machine,
      pieceRows: start.settings.checkpointPieceRows,
      afterTurn: timing.afterTurn,
      onProgress: (done) => onProgress?.({ phase: 'rows', done }),
    })
    return new Replica(start, applied)
  }

  private constructor(start: ReplicaStart, appliedState: AppliedState) {
    const { groupId, nodeId, settings, ports, onProgress } = start
    const { store, timing } = ports
    this.groupId = groupId
    this.#nodeId = nodeId
    this.#settings = settings
    this.#ports = ports
    this.#onProgress = onProgress
    this.#applied = appliedState

    // Raft starts from the log, and the log from the checkpoint. Most other parts need one of the two.
    this.#log = DiskLog.open({
      reader: store,
      groupId,
      checkpoint: appliedState.position,
      tailBytesMax: settings.logTailBytesMax,
      keptBytesMax: settings.logKeptBytesMax,
    })
    this.#raft = new RawNode({
      ...raftSettingsOf(settings),
      id: nodeId,
      storage: this.#log,
      random: (bound) => Math.floor(timing.random() * bound),
      applied: appliedState.appliedIndex,
    })

    this.#probe = new CommitProbe(this.#raft, settings, appliedState.appliedIndex)
    this.#members = this.#newMembers()
    this.#transfers = this.#newTransfers()
    this.#arrival = new SnapshotArrival({ store, groupId, pause: this.#pause, failed: this.#failed })
    this.#writer = this.#newWriter()
    this.#diskLag = new DiskLag(settings)

    // A getter, because a snapshot or a recovery replaces the applied state.
    const applied = (): AppliedState => this.#applied
    this.#stampClock = new StampClock(timing.clock)
    this.#stampClock.applied(appliedState.state.group.lastAtMs)
    this.#wallClocks = ports.wallClocks ?? ownWallClock(timing)
    this.#leading = new Leading({
      raft: this.#raft,
      settings,
      clock: timing.clock,
      stampClock: this.#stampClock,
      wallClocks: this.#wallClocks,
      voters: () => this.#members.voters,
      applied,
      timeline: () => ports.timeline?.(),
      features: ports.features ?? (() => knownFeatures),
      holdsFloor: ports.holdsFloor ?? (() => false),
      isFirstGroup: groupId === 0,
      randomBytes: timing.randomBytes,
    })

    this.#logKeeping = new LogKeeping({
      raft: this.#raft,
      silenceTicks: Math.ceil(settings.memberSilenceMs / settings.tickMs),
      sentTo: (member) => this.#transfers.sentTo(member),
    })
    this.#removal = new HistoryRemoval(store, groupId, applied)
    this.#checkpointing = this.#newCheckpointing()

    const run = (work: () => void): void => this.#guardedTurn(work)
    this.#fastElection = new FastElection({ nodeId, raft: this.#raft, timing, run })
    this.#replayUpTo = this.#log.lastIndex()
    this.#failedEntries = new FailedEntries({
      start,
      raft: this.#raft,
      log: this.#log,
      members: this.#members,
      checkpointing: this.#checkpointing,
      appliedIndex: appliedState.appliedIndex,
      tick: () => this.#tick,
      again: () => this.#deferTurn(),
    })
  }

  #newCheckpointing(): Checkpointing {
    const { store, timing } = this.#ports
    return new Checkpointing({
      store,
      log: this.#log,
      removal: this.#removal,
      settings: this.#settings,
      timing,
      applied: () => this.#applied,
      keepAfter: () => this.#keepAfter(),
      began: () => this.#compareStates(),
      again: () => this.#deferTurn(),
      done: () => {
        if (this.#heldSnapshot !== undefined) this.#deferTurn()
      },
      failed: this.#failed,
    })
  }

  #newMembers(): GroupMembers {
    const { store, onMembers } = this.#ports
    return new GroupMembers({
      groupId: this.groupId,
      nodeId: this.#nodeId,
      raft: this.#raft,
      log: this.#log,
      store,
      silentTicks: this.#settings.electionTicks,
      freshTicks: 3 * this.#settings.heartbeatTicks,
      promotesInPairs: this.#settings.promotesInPairs,
      entryOfActs: (acts) => this.#leading.entryOfActs(acts),
      onMembers: (members) => onMembers?.(members),
      handedOver: (to) => this.#note({ type: 'handover', to }),
      failed: this.#failed,
    })
  }

  /** Yields to the event loop. */
  readonly #pause = (): Promise<void> => new Promise((resolve) => this.#ports.timing.afterTurn(resolve))

  #newTransfers(): SnapshotTransfer {
    const { store, transport } = this.#ports
    return new SnapshotTransfer({
      store,
      groupId: this.groupId,
      transport,
      members: () => this.#members.addresses,
      firstIndex: () => this.#log.firstIndex(),
      resumeTicks: Math.ceil(this.#settings.snapshotResumeMs / this.#settings.tickMs),
      refusedTicks: Math.ceil(refusedMs / this.#settings.tickMs),
      pause: this.#pause,
      isNew: (to) => this.#members.isNew(to),
      note: (event) => this.#note(event),
      sent: (to, isStored) =>
        this.#guardedTurn(() =>
          this.#raft.reportSnapshot(to, isStored ? 'SnapshotFinish' : 'SnapshotFailure'),
        ),
      failed: this.#failed,
    })
  }

  #newWriter(): LogWriter<InstalledState> {
    const { store, machine, timing } = this.#ports
    return new LogWriter({
      store,
      log: this.#log,
      installer: snapshotInstaller({
        store,
        groupId: this.groupId,
        arrival: this.#arrival,
        release: () => this.#applied.release(),
        machine,
        pieceRows: this.#settings.checkpointPieceRows,
        afterTurn: timing.afterTurn,
      }),
      written: (responses) => {
        this.#deliver(responses)
        this.#turnSoon()
      },
      installed: ({ applied, members }) => this.#installed(applied, members),
      slowdownMs: () => slowdownMsOf(this.#applied, this.#settings),
      slowed: (ms) => this.#note({ type: 'slowdown', ms }),
      monotonicMs: () => timing.clock.monotonicMs(),
      after: (ms, run) => timing.clock.setTimer(ms, run),
      run: (work) => this.#guard(work),
      failed: this.#failed,
    })
  }

  /** Starts the replica. If it is the only voter, it campaigns immediately. */
  start(): void {
    this.#guard(() => {
      this.#checkpointing.finish()

      const { voters, learners, votersOutgoing } = this.#log.initialState().confState
      const isAlone = voters.length === 1 && learners.length === 0 && votersOutgoing.length === 0
      if (isAlone && voters[0] === this.#nodeId) this.#raft.campaign()

      this.#scheduleTick()
      this.#deferTurn()
    })
  }

  // ── Input ────────────────────────────────────────────────────────────────────────────────────────────

  /** Proposes a command from this process, batched with the others of this iteration. */
  add(command: Command, followers = 0, lane?: Lane): Added {
    if (this.#end) return this.#end.code
    this.#deferTurn()
    return this.#leading.add(command, followers, lane)
  }

  /** Resolves with the reply when the command is committed and applied. Rejects with ClusterError. */
  propose(command: Command): Promise<Reply> {
    return replyOf(this.add(command))
  }

  /** See `LinkBackend`. */
  admits(command: Command): boolean {
    return this.#leading.admits(command)
  }

  /** Proposes a batch from another process. Resolves with its replies once applied, or with an error code. */
  take(batch: CommandBatch): Promise<BatchOutcome> {
    if (this.#end) return Promise.resolve(this.#end.code)
    this.#deferTurn()
    return this.#leading.take(batch)
  }

  /** Handles a message from a peer. A MsgSnap arrives after its rows were passed to `receiveSnapshot`. */
  step(message: Message): void {
    if (this.#end) return
    this.#guard(() => {
      this.#members.received(message.from, this.#tick)
      this.#logKeeping.heard(message.from, this.#tick)

      if (message.type === 'MsgSnap') this.#heldSnapshot = message
      // Drop a MsgApp while a snapshot is held. Rejecting it would trigger another snapshot, and the leader
      // resends it anyway.
      else if (message.type !== 'MsgApp' || this.#heldSnapshot === undefined) {
        checkStaleFolder(message, this.#ownLog())
        this.#raft.step(message)
      }

      this.#deferTurn()
    })
  }

  #ownLog(): OwnLog {
    const { term, lastIndex } = this.#raft
    return { nodeId: this.#nodeId, groupId: this.groupId, term, lastIndex }
  }

  /**
   * Returns a sink for a peer's snapshot rows, or `undefined` if the replica is busy or does not need them.
   */
  receiveSnapshot({ snapshot }: Message): SnapshotSink | undefined {
    const isBusy = this.#end !== undefined || this.#heldSnapshot !== undefined
    if (isBusy || this.#writer.isInstalling || snapshot === null) return undefined
    // A new leader may offer a snapshot because of a response sent before the last one was installed.
    if (snapshot.metadata.index <= this.#raft.basicStatus().commit) return undefined
    return this.#arrival.receive(snapshot)
  }

  /** Reports that a message to a node was not delivered. */
  unreachable(nodeId: number): void {
    this.#guard(() => {
      this.#raft.reportUnreachable(nodeId)
      this.#deferTurn()
    })
  }

  /**
   * Reports that a node's connection closed because it exited. If it was the leader, starts a fast election.
   */
  peerGone(nodeId: number): void {
    this.#members.gone(nodeId)
    if (this.#end || nodeId !== this.#raft.basicStatus().lead || nodeId === this.#nodeId) return

    this.#guard(() => {
      this.#raft.forgetLeader()
      this.#deferTurn()
    })
    this.#fastElection.begin(this.#members.voters, nodeId)
  }

  // ── Feed ─────────────────────────────────────────────────────────────────────────────────────────────

  /** Reports this group's applied entries and leader changes, in order. Returns the function that unsubscribes. */
  watch(watcher: GroupWatcher): () => void {
    return this.#feed.watch(watcher)
  }

  /**
   * Calls the listener for each applied entry with events or outbox entries. Returns an unsubscribe function.
   */
  subscribe(listener: FeedListener): () => void {
    return this.#feed.subscribe(listener)
  }

  // ── Confirming leadership ────────────────────────────────────────────────────────────────────────────

  get leader(): LeaderView {
    return this.#feed.leader
  }

  get isLeader(): boolean {
    return this.#leading.isLeader
  }

  /** The index that a linearizable read must wait for, or `undefined` if this replica cannot confirm one. */
  readIndex(): Promise<number | undefined> {
    return this.#leading.isLeader ? this.confirmedCommitIndex() : Promise.resolve(undefined)
  }

  /** The leader's commit index, confirmed by a quorum. A follower asks the leader. `undefined`: no response in time. */
  confirmedCommitIndex(): Promise<number | undefined> {
    if (this.#end) return Promise.resolve(undefined)
    const { context, index } = this.#reads.add(this.#tick + 2 * this.#settings.electionTicks)
    this.#guard(() => {
      this.#raft.readIndex(context)
      this.#deferTurn()
    })
    return index
  }

  /** Whether this replica leads, and a command would be committed and applied now. */
  probe(): Promise<boolean> {
    if (!this.#leading.isLeader || this.#failedEntries.isStalled) return Promise.resolve(false)
    return this.#probe.ask(this.#tick)
  }

  readonly #takesCommands = (): boolean => !this.#recovery && this.#leading.canStamp

  // ── Checkpoints and log retention ────────────────────────────────────────────────────────────────────

  /** Resolves when everything applied so far is checkpointed. Rejects if the replica stops first. */
  async checkpointed(): Promise<void> {
    const { appliedIndex } = this.#applied
    const { clock } = this.#ports.timing
    while (this.#applied.checkpointer.position.index < appliedIndex) {
      if (this.#end) throw this.#end
      this.#checkpointing.want()
      this.#deferTurn()
      await sleep(clock, this.#settings.tickMs)
    }
  }

  /** Whether history that the last checkpoint counts as removed is still on disk. */
  get isRemoving(): boolean {
    return this.#removal.isDue
  }

  /** Handles a node's announcement that members need the log after this index. Only the leader's counts. */
  logNeeded(nodeId: number, index: number): void {
    if (nodeId === this.#raft.basicStatus().lead) this.#logKeeping.noteNeeded(index, this.#tick)
  }

  #keepAfter(): number {
    return Math.min(this.#logKeeping.keepAfter(this.#log.firstIndex(), this.#tick), this.retainLogAfter)
  }

  /** Applied entries after an index, up to about `bytesMax`; `undefined` if the log no longer starts that early. */
  appliedEntries(after: number, bytesMax: number): readonly Entry[] | undefined {
    return this.read(({ appliedIndex }) => {
      if (after + 1 < this.#log.firstIndex()) return undefined
      const last = Math.min(appliedIndex, this.#log.lastIndex())
      return after < last ? this.#log.entries(after + 1, last + 1, bytesMax) : []
    })
  }

  /**
   * Includes this leader's checkpoint index, so that the next leader has the log that follows its snapshot.
   */
  #tellNeeded(): void {
    if (!this.#leading.isLeader || this.#tick % Math.ceil(neededMs / this.#settings.tickMs) !== 0) return
    this.#ports.onNeeded?.(Math.min(this.#keepAfter(), this.#applied.checkpointer.position.index))
  }

  // ── Comparing states ─────────────────────────────────────────────────────────────────────────────────

  /** The hash of another replica's state at an index. A replica that differs from a majority stops serving. */
  hashOf(nodeId: number, index: number, hash: string): void {
    this.#guard(() => this.#compare(nodeId, index, hash))
  }

  #noteHash(entry: Entry): void {
    if (!isCompared(entry)) return
    const { index } = entry
    const hash = this.#applied.hash()
    this.#ports.onHash?.(index, hash)
    this.#compare(this.#nodeId, index, hash)
  }

  /** Proposes an empty entry, at which all replicas compare state hashes. At most once per second. */
  #compareStates(): void {
    if (!this.#leading.isReady || this.#members.voters.length === 1) return
    if ((this.#tick - this.#comparedTick) * this.#settings.tickMs < compareMsMin) return

    this.#comparedTick = this.#tick
    this.#raft.propose(EMPTY_BYTES)
    this.#deferTurn()
  }

  #compare(nodeId: number, index: number, hash: string): void {
    this.#divergence.report(nodeId, index, hash)
    if (!this.#divergence.isDivergent(this.#nodeId, index, this.#members.voters)) return
    throw new DivergenceError(
      `the state of node ${this.#nodeId} in group ${this.groupId} differs from that of a majority as of ` +
        `entry ${index}: it must not be used`,
    )
  }

  // ── Members ──────────────────────────────────────────────────────────────────────────────────────────

  get addresses(): Members {
    return this.#members.addresses
  }

  members(): MemberView[] {
    return this.#members.view(this.#tick)
  }

  /** Records a member's incarnation (data folder id) if the log has none. Resolves when that is durable. */
  noteIncarnation(nodeId: number, incarnation: string): Promise<void> {
    return this.#members.note(nodeId, incarnation)
  }

  /** Changes the membership by one node. Resolves when the change is applied here or is refused. */
  change(change: MemberChange): Promise<ChangeOutcome> {
    if (this.#end || this.#recovery || !this.#leading.isReady) {
      return Promise.resolve(refused('not_leader', 'this replica is not the leader of the group: retry'))
    }
    if (!this.#leading.canStamp) {
      return Promise.resolve(refused('in_progress', "the cluster's clock is being set: retry"))
    }

    const outcome = this.#members.change(change, this.#tick)
    this.#deferTurn()
    return outcome
  }

  /** Transfers leadership to another voter, if there is one. `successors` limits the choice. */
  handOver(successors?: readonly number[]): void {
    if (!this.#leading.isLeader) return
    // A successor with a wrong clock would only hand leadership back.
    const mayLead = (nodeId: number): boolean =>
      successors === undefined ||
      (successors.includes(nodeId) &&
        Math.abs(this.#wallClocks.offsetOf(nodeId, this.voters) ?? 0) <= clockBoundMs)
    this.#guard(() => {
      this.#members.handOver(this.#tick, mayLead)
      this.#deferTurn()
    })
  }

  // ── Time ─────────────────────────────────────────────────────────────────────────────────────────────

  get voters(): readonly number[] {
    return this.#members.voters
  }

  /**
   * The cluster time to report to peers. `undefined` unless this replica leads or its clock is synchronized.
   */
  houseTime(): HouseTime | undefined {
    const { isCounted } = this.#stampClock
    if (this.#end || !(this.#leading.isReady || isCounted)) return undefined
    const houseMs = this.#stampClock.nowMs()
    const { shifts } = this.#applied.state.group
    return houseMs === 0 ? undefined : { houseMs, isCounted, shifts }
  }

  /**
   * Handles a peer's cluster time, accurate to `errorMs`. The leader's is used, and so is that of a
   * synchronized peer while this replica is not synchronized.
   */
  heardHouseTime(nodeId: number, time: HouseTime, errorMs: number): void {
    const isOfLeader = nodeId === this.#raft.basicStatus().lead
    // The times are not comparable if only one of the two replicas has applied a clock shift.
    if (time.shifts !== this.#applied.state.group.shifts) return
    if (this.#end || !(isOfLeader || (time.isCounted && !this.#stampClock.isCounted))) return
    this.#stampClock.heard(time, errorMs, this.#applied.state.group.lastAtMs)
  }

  /** A sole voter checks that its wall clock is plausible before adopting it. Throws ClockError. */
  #checkClock(): void {
    if (this.#settings.acceptClock || this.#members.voters.length > 1 || this.#stampClock.isCounted) return
    const { group, servers } = this.#applied.state
    const isIdle = servers.sorted().every(({ load }) => load === 0)
    checkStartClock(group.lastAtMs, this.#ports.timing.clock.nowMs(), isIdle)
  }

  /** Cluster time minus the voters' agreed wall time, in ms. Known only on the leader. */
  houseOffsetMs(): number | undefined {
    const agreed = this.#wallClocks.agreed(this.#members.voters)
    return agreed && this.#leading.isReady ? this.#stampClock.nowMs() - agreed.wallMs : undefined
  }

  /** If the leader's wall clock is wrong, transfers leadership to a node whose clock is right. */
  #leadByRightClock(): void {
    const { voters } = this.#members
    const isRight = (nodeId: number): boolean => {
      const offMs = this.#wallClocks.offsetOf(nodeId, voters)
      return offMs !== undefined && Math.abs(offMs) <= clockBoundMs
    }
    const ownMs = this.#wallClocks.offsetOf(this.#nodeId, voters)
    if (ownMs !== undefined && !isRight(this.#nodeId)) this.#members.handOver(this.#tick, isRight)
  }

  // ── Reads and status ────────────────────────────────────────────────────────────────────────────────

  /** The applied state, for status and tests. It stays available after the replica has stopped. */
  get applied(): AppliedState {
    return this.#applied
  }

  /** The features of the checkpoint, and those that the log after it switches on. It decodes all of that log. */
  listStoredFeatures(): number[] | undefined {
    return listStoredFeatures(this.#applied, this.#log)
  }

  /** Whether every entry that was in the log at startup has been applied or replaced. */
  get hasReplayed(): boolean {
    return this.#applied.appliedIndex >= this.#replayUpTo
  }

  /** Whether an entry has failed, and the replica is not past it yet. */
  get isRecovering(): boolean {
    return this.#recovery !== undefined
  }

  /** During a recovery that needs no operator so far, a promise that resolves when that changes. */
  awaitRecovery(): Promise<void> | undefined {
    if (this.#end || !this.#recovery || this.#failedEntries.isStalled) return undefined
    return new Promise((resolve) => this.#recoveryWaiters.push(resolve))
  }

  /** Reads the applied state. Throws ClusterError if the replica has stopped; a damaged value stops it. */
  read<T>(work: (applied: AppliedState) => T): T {
    if (this.#end) throw this.#end
    if (this.#writer.isInstalling) {
      throw new ClusterError('unavailable', 'this replica is installing a snapshot')
    }
    if (this.#recovery) throw new ClusterError('unavailable', 'this replica cannot apply an entry')

    try {
      return work(this.#applied)
    } catch (error) {
      if (!isDiskFault(error)) throw error
      this.#fail(error)
      throw new ClusterError('unavailable', `this replica has failed: ${error.message}`, { cause: error })
    }
  }

  /** Resolves when this replica accepts commands. Rejects if it stops first. */
  whenReady(): Promise<void> {
    if (this.#end) return Promise.reject(this.#end)
    if (this.#leading.isReady) return Promise.resolve()
    return new Promise((resolve, reject) => {
      this.#readyWaiters.push({ resolve, reject })
    })
  }

  status(): ReplicaStatus {
    const { term, commit, lead } = this.#raft.basicStatus()
    const { isStalled } = this.#failedEntries
    return {
      isLeader: this.#leading.isLeader,
      leader: lead,
      ready: this.#end === undefined && this.#leading.isReady && !isStalled,
      term,
      commitIndex: commit,
      appliedIndex: this.#applied.appliedIndex,
      firstIndex: this.#log.firstIndex(),
      lastIndex: this.#log.lastIndex(),
      checkpointIndex: this.#applied.checkpointer.position.index,
      isInstalling: this.#writer.isInstalling,
      isStalled,
      writeMs: this.#writer.writeMs,
      isDiskLagging: this.#diskLag.isLagging,
      queuedCommands: this.#leading.queuedCommands,
      inFlightCommands: this.#leading.pending.inFlightCommands,
      inFlightEntries: this.#leading.pending.inFlightEntries,
      unappliedEntries: this.#applyQueue.reduce((sum, message) => sum + message.entries.length, 0),
    }
  }

  // ── Turns ────────────────────────────────────────────────────────────────────────────────────────────

  /** Schedules an iteration after the current event-loop iteration, so that input is batched. */
  #deferTurn(): void {
    if (this.#turnIsDeferred || this.#end) return
    this.#turnIsDeferred = true
    this.#ports.timing.afterTurn(() => {
      this.#turnIsDeferred = false
      this.#guard(() => this.#turn())
    })
  }

  /** Schedules an iteration as a microtask, because a write has finished and callers are waiting. */
  #turnSoon(): void {
    if (this.#turnIsSoon || this.#end) return
    this.#turnIsSoon = true
    queueMicrotask(() => {
      this.#turnIsSoon = false
      this.#guard(() => this.#turn())
    })
  }

  /** One iteration: propose, write and send, apply one batch, and then consider a checkpoint. */
  #turn(): void {
    if (this.#recovery) {
      this.#turnInRecovery()
      return
    }

    // Propose first, so that the disk and the followers are busy while older entries are applied.
    this.#leading.proposeQueued()
    this.#drain()

    // Hash before applying, so that only events whose commands were already answered are hashed.
    this.#applied.ledger?.hashBatch()

    this.#stepHeldSnapshot()
    const batch = this.#applyQueue.shift()
    if (batch !== undefined) {
      this.#applyBatch(batch)
      if (this.#recovery) return

      // Applying makes room for more entries in flight, and requeues the commands of an entry that was cut.
      this.#leading.proposeQueued()
      this.#drain()
    }

    this.#applied.gather()
    if (!this.#writer.isInstalling && this.#heldSnapshot === undefined) this.#checkpointing.look(this.#tick)

    // Further batches wait for the next iteration, so that input is read between them.
    if (this.#applyQueue.length > 0) this.#deferTurn()
  }

  #scheduleTick(): void {
    this.#cancelTick = this.#ports.timing.clock.setTimer(this.#settings.tickMs, () => {
      this.#guard(() => this.#runTick())
    })
  }

  #runTick(): void {
    this.#tick += 1
    this.#raft.tick()
    this.#leading.correctTime()

    // Commands expire before `#noteUnknown`, which reports those whose outcome is now unknown.
    this.#leading.expire(this.#tick)
    this.#reads.expire(this.#tick)
    this.#probe.advance(this.#tick, this.#applied.appliedIndex, this.#takesCommands)
    this.#noteUnknown()
    this.#transfers.expire(this.#tick)
    this.#watchDisk()

    // The leader's periodic jobs.
    this.#tellNeeded()
    if (this.#tick % this.#settings.electionTicks === 0 && this.#leading.isReady && !this.#recovery) {
      if (this.#leading.canStamp) this.#members.promote(this.#tick)
      this.#leadByRightClock()
    }

    this.#deferTurn()
    this.#scheduleTick()
  }

  /** If this leader's disk lags behind a majority's, transfers leadership to a voter of that majority. */
  #watchDisk(): void {
    const { commit: commitIndex, term } = this.#raft.basicStatus()
    const { lastIndex } = this.#raft
    const storedIndex = this.#log.lastIndex()
    this.#diskLag.advance({ lastIndex, commitIndex, storedIndex, writeMs: this.#writer.writeMs })

    const isOvertaken = this.#leading.isLeader && commitIndex > storedIndex
    if (!isOvertaken || !this.#diskLag.claimHandover(this.#tick, term)) return
    const ahead = this.members().filter(({ matchIndex }) => matchIndex >= commitIndex)
    this.handOver(ahead.map(({ nodeId }) => nodeId))
  }

  /** Processes every pending Ready from Raft. */
  #drain(): void {
    while (this.#raft.hasReady()) {
      const { messages, softState, readStates } = this.#raft.ready()
      if (softState !== null) this.#noteRole()
      this.#reads.answered(readStates)
      for (const message of messages) {
        if (message.to === LOCAL_APPEND_THREAD) this.#append(message)
        else if (message.to === LOCAL_APPLY_THREAD) this.#applyQueue.push(message)
        else this.#send(message)
      }
    }

    const { lead, term } = this.#raft.basicStatus()
    // Clients move their reads and feeds away from a follower that names no leader.
    const isBehind = this.#failedEntries.isStalled || this.#diskLag.isLagging
    this.#feed.leads(isBehind && lead !== this.#nodeId ? NONE : lead, term)
  }

  #append(message: Message): void {
    const { decisions } = this.#failedEntries
    if (message.snapshot !== null) decisions.forgetUpTo(Number.POSITIVE_INFINITY)
    decisions.noteAppended(message.entries)
    this.#writer.append(message)
  }

  #send(message: Message): void {
    // Raft passes on a request that reached a former leader, in its sender's name. A peer would close the connection
    // over such a message, so it is dropped, and its sender asks again.
    if (message.from !== this.#nodeId) return
    if (message.type === 'MsgSnap') this.#transfers.send(message)
    else this.#ports.transport.send(this.groupId, message)
  }

  #note(event: RareEvent): void {
    this.#ports.onRare?.(event)
  }

  #noteUnknown(): void {
    const { unknownCount } = this.#leading.pending
    const count = unknownCount - this.#notedUnknown
    this.#notedUnknown = unknownCount
    if (count > 0) this.#note({ type: 'unknown_outcomes', count })
  }

  #noteElection(): void {
    const { raftState, term } = this.#raft.basicStatus()
    const before = this.#notedRole
    this.#notedRole = raftState
    if (raftState === before) return

    if (raftState === 'StateLeader') {
      this.#transfers.elected()
      this.#note({ type: 'elected', term })
      return
    }

    // A pre-vote and the vote after it are one campaign.
    const isNewCampaign =
      raftState === 'StatePreCandidate' || (raftState === 'StateCandidate' && before !== 'StatePreCandidate')
    if (isNewCampaign) this.#note({ type: 'campaign', term })
  }

  #noteRole(): void {
    this.#noteElection()
    this.#leading.noteRole()
    this.#logKeeping.noteRole(this.#leading.isLeader, this.#tick)
    if (this.#leading.isLeader) return
    this.#reads.drop()
    this.#members.drop()
  }

  #deliver(responses: readonly Message[]): void {
    for (const message of responses) {
      if (message.to === this.#nodeId) this.#raft.step(message)
      else this.#send(message)
    }
  }

  // ── Installing a snapshot ───────────────────────────────────────────────────────────────────────────

  /** Raft adopts a snapshot's membership immediately, so all older entries must be applied first. */
  #stepHeldSnapshot(): void {
    const held = this.#heldSnapshot
    if (held === undefined) return

    this.#checkpointing.hurry()
    const isBehind = this.#recovery ? !this.#failedEntries.isWaiting : this.#applyQueue.length > 0
    if (isBehind || this.#checkpointing.isBusy) return

    const { term, lead } = this.#raft.basicStatus()
    // The sender is no longer the leader, but a snapshot holds only committed state. Treating it as sent by
    // the current leader saves a second full transfer.
    const isLate = held.term < term
    if (isLate && lead === NONE) return

    this.#heldSnapshot = undefined
    if (lead !== this.#nodeId) this.#raft.step(isLate ? { ...held, term, from: lead } : held)
    this.#drain()

    // Raft ignored the snapshot because its log already has those entries.
    if (!this.#writer.isInstalling) this.#arrival.done()
    else if (this.#recovery) {
      this.#applyQueue.length = 0
      this.#earlyChanges.clear()
      this.#failedEntries.cancel()
    }
  }

  #installed(applied: AppliedState, members: Members): void {
    const { index, term, confState } = applied.position
    const reason = this.#applied.appliedIndex === 0 ? 'new_member' : 'compacted'
    this.#note({ type: 'snapshot_installed', index, reason })

    this.#applied = applied
    this.#stampClock.applied(applied.state.group.lastAtMs)
    this.#members.replaced(confState, members)

    // This replica never applied the entries up to the snapshot, so it has neither their replies nor events.
    this.#leading.pending.skipTo(index, term)
    this.#feed.gap(index)
    this.#turnSoon()
  }

  // ── Applying ─────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Handles a MsgStorageApply: applies its entries, reports progress and delivers its responses. Small
   * entries can cause much work, so after `workPerEntryMax` events the rest waits for the next iteration.
   */
  #applyBatch(message: Message): void {
    const { knowsTime: knewTime } = this.#leading
    const { group, limits } = this.#applied.state
    const { cuts, eventsMade } = group

    let count = 0
    for (const entry of message.entries) {
      count++
      const failed = this.#tryEntry(entry)
      if (failed !== undefined) {
        this.#feed.applied(this.#applied.appliedIndex)
        this.#applyQueue.unshift({ ...message, entries: message.entries.slice(count) })
        this.#recover(failed, cuts)
        return
      }

      this.#noteHash(entry)
      if (group.cuts !== cuts || group.eventsMade - eventsMade >= limits.workPerEntryMax) break
    }

    this.#feed.applied(this.#applied.appliedIndex)
    // The responses tell Raft that the whole batch is applied, so they stay with any entries that remain.
    if (count === message.entries.length) this.#deliver(message.responses)
    else this.#applyQueue.unshift({ ...message, entries: message.entries.slice(count) })

    const done = this.#applied.appliedIndex
    if (done <= this.#replayUpTo) this.#onProgress?.({ phase: 'entries', done, total: this.#replayUpTo })
    if (!knewTime && this.#leading.knowsTime) this.#checkClock()
    this.#wakeReadyWaiters()
  }

  /** Resolves the promises of `whenReady`, if this replica now accepts commands. */
  #wakeReadyWaiters(): void {
    if (this.#readyWaiters.length === 0 || !this.#leading.isReady) return

    const waiters = this.#readyWaiters
    this.#readyWaiters = []
    for (const { resolve } of waiters) resolve()
  }

  /** Applies the entry, or returns why it needs a recovery. */
  #tryEntry(entry: Entry): FailedEntry | undefined {
    const isAgreed = this.#applied.state.group.has('agreed_incidents')
    let error: EntryError | undefined
    try {
      if (!this.#failedEntries.holds(entry)) {
        this.#applyEntry(entry)
        return undefined
      }
    } catch (thrown) {
      const isOfCommands = entry.type === 'EntryNormal'
      if (!(thrown instanceof EntryError && thrown.code === 'entry_not_applied' && isOfCommands)) throw thrown
      error = thrown
    }
    return { entry, error, isAgreed, confState: this.#applied.position.confState }
  }

  #applyEntry(entry: Entry): void {
    const { index, term } = entry

    // A membership change, which may carry audit events.
    if (entry.type !== 'EntryNormal') {
      const { beside, confState } = this.#earlyChanges.get(index) ?? this.#members.apply(entry)
      this.#earlyChanges.delete(index)
      this.#checkpointing.want()
      if (beside === undefined) this.#applied.pass(entry, confState)
      else this.#report(entry, this.#applied.applyBeside(entry, confState, beside))
      this.#leading.applied(index, term, [])
      return
    }

    // An entry without commands: an empty one, or a decision about a failed entry.
    if (isDecision(entry)) this.#failedEntries.passDecision(entry)
    if (entry.data.length === 0 || isDecision(entry)) {
      this.#applied.pass(entry)
      this.#leading.applied(index, term, [])
      this.#members.passed(entry)
      return
    }

    // A batch of commands.
    const { group } = this.#applied.state
    const { cuts } = group
    const applied = this.#applied.apply(entry)
    this.#answer(entry, applied, group.cuts !== cuts)
  }

  /** Settles the replies to the entry's commands, then publishes its events. */
  #answer(entry: Entry, applied: Applied, isCut: boolean): void {
    const { index, term } = entry
    if (isCut && this.#leading.isReady) this.#note({ type: 'entry_cut', index })
    this.#leading.applied(index, term, applied.replies, isCut)
    this.#report(entry, applied)
  }

  /** Publishes the results of an entry to the feed. */
  #report({ index }: Entry, applied: Applied): void {
    const { events: all, firstPosition, outboxCount, gained, traces } = applied
    this.#stampClock.applied(this.#applied.state.group.lastAtMs)

    if (traces.length > 0) {
      const { isLeader } = this.#leading
      const atMs = this.#applied.state.group.lastAtMs
      this.#ports.onTraces?.(traces, { index, atMs, isLeader, traced: applied.traced ?? [] })
    }

    const events = fedPartOf(all)
    const { state } = this.#applied
    const keys = listTouchedKeys(state, events)
    if (events.length === 0 && keys.length === 0 && outboxCount === 0 && gained.length === 0) return

    const deadlines = deadlinesOf(state, events)
    this.#feed.batch({
      groupId: this.groupId,
      index,
      atMs: state.group.lastAtMs,
      events,
      firstPosition,
      hasOutboxEntries: outboxCount > 0,
      keys,
      ...(gained.length > 0 && { gained }),
      ...(deadlines.length > 0 && { deadlines }),
    })
  }

  // ── Recovering from an entry that failed ─────────────────────────────────────────────────────────────

  /** Handles another replica's report that it cannot get past an entry. */
  failureOf(nodeId: number, report: FailureReport): void {
    this.#guardedTurn(() => this.#failedEntries.receive(nodeId, report))
  }

  /** See `FailedEntries.confirm`. */
  confirmSetAside(isAccepted: boolean): Standstill | undefined {
    return this.#failedEntries.confirm(isAccepted)
  }

  /** Starts the recovery. `cuts` are the group's counts of cut entries from before the failed entry. */
  #recover(failed: FailedEntry, cuts: readonly number[]): void {
    this.#applied.abandon()

    const resume = (contained: Contained | undefined): void => {
      this.#recovery = undefined
      this.#wakeReaders()
      if (contained === undefined) return

      const { applied, entry, state } = contained
      this.#applied = state
      this.#checkpointing.finish()
      this.#answer(entry, applied, String(state.state.group.cuts) !== String(cuts))
      this.#feed.applied(entry.index)
    }

    this.#recovery = this.#failedEntries
      .recover(failed)
      .then((contained) => this.#guardedTurn(() => resume(contained)), this.#failed)
  }

  #turnInRecovery(): void {
    this.#drain()
    if (this.#heldSnapshot !== undefined || this.#raft.basicStatus().lead === NONE) this.#runRaftAhead()
    this.#stepHeldSnapshot()
    this.#failedEntries.look()
    this.#drain()
    if (this.#failedEntries.isStalled) this.#wakeReaders()
  }

  /**
   * Raft neither campaigns nor takes a snapshot while a committed membership change is unapplied, and the recovery may need
   * either. So Raft is told that the waiting entries are applied, and they stay queued for the state machine.
   */
  #runRaftAhead(): void {
    for (let at = 0; at < this.#applyQueue.length; at++) {
      const message = this.#applyQueue[at] as Message
      if (message.responses.length === 0) continue

      for (const entry of message.entries)
        if (entry.type !== 'EntryNormal') this.#earlyChanges.set(entry.index, this.#members.apply(entry))
      this.#applyQueue[at] = { ...message, responses: [] }
      this.#deliver(message.responses)
      this.#drain()
    }
  }

  #wakeReaders(): void {
    for (const wake of this.#recoveryWaiters.splice(0)) wake()
  }

  // ── Stopping ─────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Stops accepting commands and writes a final checkpoint. Commands in flight get `unknown`. The caller
   * closes the store afterwards.
   */
  async stop(): Promise<void> {
    if (this.#end) return
    this.#finish(new ClusterError('stopped', 'this process is stopping'))

    const recovery = this.#recovery
    try {
      if (recovery !== undefined) await recovery
      await this.#checkpointing.ended()
      // A recovery, or a snapshot that is half installed, is finished at the next start.
      if (recovery !== undefined || this.#writer.isInstalling) return
      if (this.#applied.unsavedCount > 0) await this.#applied.checkpoint(() => undefined)
    } catch (error) {
      this.#ports.onFatal(asError(error))
    }
  }

  /** Runs the work of a timer or a transfer, then schedules an iteration. */
  #guardedTurn(work: () => void): void {
    this.#guard(() => {
      work()
      this.#deferTurn()
    })
  }

  /** Wraps all background work. An exception stops the replica. */
  #guard(work: () => void): void {
    if (this.#end) return
    try {
      work()
    } catch (error) {
      this.#fail(asError(error))
    }
  }

  #fail(error: Error): void {
    if (this.#end) return
    this.#finish(
      new ClusterError('unavailable', `this replica has failed: ${error.message}`, { cause: error }),
    )
    this.#ports.onFatal(error)
  }

  #finish(end: ClusterError): void {
    this.#end = end

    // Stop the background work.
    this.#cancelTick?.()
    this.#fastElection.end()
    this.#checkpointing.stop()
    this.#failedEntries.stop()

    // Release every caller that is still waiting.
    this.#wakeReaders()
    this.#transfers.end()
    this.#leading.end(end.code)
    this.#noteUnknown()
    this.#reads.drop()
    this.#probe.drop()
    this.#members.drop(refused('stopped', end.message))
    for (const { reject } of this.#readyWaiters.splice(0)) reject(end)
  }
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error))
}
