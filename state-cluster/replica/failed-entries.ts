/**
 * Takes a replica past an entry that throws. Raft keeps running meanwhile.
 *
 *   it throws ─► mark it on disk ─► replay cleanly ─► report to the members ─► a decision commits ─► rewrite it ─► go on
 *                                        └─ it applies, and nothing was reported ───────────────────────────────► go on
 *
 * The leader decides to replace the entry when every member reports the same remedy, and that it has never applied the entry.
 * Nobody can have acknowledged the entry then. With fewer reports, only an operator can decide.
 *
 * The mark makes a report binding. A replica that restarts with a mark, for example with a fixed build, does not apply the entry
 * until a decision has committed, because the leader may still count its report.
 *
 * Source: docs/internals/spec.md INCIDENT1, INCIDENT5, INCIDENT7.
 */
import type { FailureReport } from '../peers/failure-report.ts'
import { type Entry, NONE, type RawNode } from '../raft/index.ts'
import type { DiskLog } from '../storage/disk-log.ts'
import { decodeNumbers, encodeNumbers, failedEntryKey } from '../storage/layout.ts'
import { type AppliedState, EntryError } from './applied-state.ts'
import type { Checkpointing } from './checkpointing.ts'
import { type Contained, contain, describeFailing, type FailingCommand, nameIncident } from './containment.ts'
import {
  type Decision,
  decodeDecision,
  digestData,
  type EntryVersion,
  encodeDecision,
  PendingDecisions,
} from './decisions.ts'
import { DivergenceError } from './divergence.ts'
import type { GroupMembers } from './members.ts'
import type { ReplicaStart } from './settings.ts'

/** After this many election timeouts, a member without a report is taken to have applied the entry. */
const graceTimeouts = 3

export interface FailedEntriesOptions {
  readonly start: ReplicaStart
  readonly raft: RawNode
  readonly log: DiskLog
  readonly members: GroupMembers
  readonly checkpointing: Checkpointing
  readonly appliedIndex: number
  readonly tick: () => number
  /** Asks for an iteration of the replica, which calls `look`. */
  readonly again: () => void
}

export interface FailedEntry {
  readonly entry: Entry
  /** Absent if the entry was held back without running. */
  readonly error: EntryError | undefined
  /** The members as of the entry. */
  readonly confState: AppliedState['position']['confState']
  /** Whether `agreed_incidents` was on before the entry. Otherwise a member may run a release that ignores marks and decisions. */
  readonly isAgreed: boolean
}

/** What the leader knows of the entry that its group waits at. */
export interface Standstill {
  readonly index: number
  readonly commands: readonly FailingCommand[]
  /** Members that cannot show that they never applied the entry. */
  readonly unproven: readonly number[]
  /** Why an operator cannot set the commands aside now. */
  readonly obstacle?: string
}

interface Recovery extends FailedEntry {
  readonly memberIds: readonly number[]
  readonly sinceTick: number
  /** An earlier run may have reported this entry. */
  readonly wasMarked: boolean
  report: FailureReport
  /** The result of the clean replay, once it has finished. */
  trial: Contained | EntryError | undefined
  /** Set while the replica waits for a decision. */
  settle: ((verdict: Verdict) => void) | undefined
  isStalled: boolean
}

type Verdict = Pick<Decision, 'replacement'> | 'cancelled'

export class FailedEntries {
  readonly decisions: PendingDecisions
  readonly #options: FailedEntriesOptions
  /** The end of the log at startup. An earlier run may have applied the entries up to there. */
  readonly #inherited: Pick<Entry, 'index' | 'term'>
  #mark: Pick<Entry, 'index' | 'term'> | undefined
  #recovery: Recovery | undefined
  readonly #reports = new Map<number, { readonly report: FailureReport; readonly atTick: number }>()
  #reportedTick = 0
  #handOverTick = 0
  #isStopped = false

  /** Throws StoreError. */
  constructor(options: FailedEntriesOptions) {
    const { appliedIndex, log, start } = options
    this.#options = options
    this.decisions = new PendingDecisions(log, appliedIndex)
    this.#inherited = { index: log.lastIndex(), term: log.term(log.lastIndex()) }
    const key = failedEntryKey(start.groupId)
    const value = start.ports.store.get(key)
    if (value === undefined) return
    const [index, term] = decodeNumbers(key, value, 2, 'mark of a failed entry') as [number, number]
    this.#mark = { index, term }
  }

  /** Whether the replica has waited so long that it should count as unavailable. */
  get isStalled(): boolean {
    return this.#recovery?.isStalled === true
  }

  /** Whether the replica only waits, so that `cancel` may be called. */
  get isWaiting(): boolean {
    return this.#recovery?.settle !== undefined
  }

  /** Whether the entry must go through `recover` instead of being applied. */
  holds(entry: Entry): boolean {
    return this.#isMarked(entry) || this.decisions.replaces(entry)
  }

  #isMarked({ index, term }: Entry): boolean {
    return this.#mark?.index === index && this.#mark.term === term
  }

  /** Call this when a decision is applied. Throws DivergenceError if the replica applied the entry that it replaces. */
  passDecision(entry: Entry): void {
    const { log, start } = this.#options
    const { digest, index, replacement } = decodeDecision(entry)
    this.decisions.forgetUpTo(entry.index)
    if (replacement === undefined || index < log.firstIndex()) return
    if (digestData((log.entries(index, index + 1, 0)[0] as Entry).data) !== digest) return
    throw new DivergenceError(
      `node ${start.nodeId} applied entry ${index} of group ${start.groupId}, which an operator has set aside: ` +
        'restart it, and if it stops again, run martillo state rebuild',
    )
  }

  /**
   * Resolves once the log holds the entry that the new state has applied, or with `undefined` after `cancel` or `stop`. Rejects
   * with StoreError, or with EntryError if an earlier entry fails or if a sole member cannot decide.
   */
  async recover(failed: FailedEntry): Promise<Contained | undefined> {
    const { checkpointing, log, start } = this.#options
    const { store, timing } = start.ports
    const beganMs = timing.clock.monotonicMs()
    const recovery = this.#begin(failed)
    const key = failedEntryKey(start.groupId)
    let { entry } = failed
    try {
      if (recovery.report.isUnapplied)
        await store.commit([{ key, value: encodeNumbers(key, [entry.index, entry.term]) }])
      checkpointing.hurry()
      await checkpointing.ended()
      for (;;) {
        const trial = await this.#replay(recovery, entry)
        const verdict = await this.#awaitVerdict(recovery, entry, trial)
        if (verdict === 'cancelled') return undefined
        const { replacement: data } = verdict
        if (data !== undefined) {
          entry = { ...entry, data }
          await log.rewrite(entry, (write) => store.commit([write]))
        }
        if (trial instanceof EntryError || Buffer.compare(trial.entry.data, entry.data) !== 0) continue
        // From here on the entry may be acknowledged.
        await store.commit([{ key, value: undefined }])
        this.#mark = undefined
        if (this.#isStopped) return undefined
        this.#noteIncidents(failed, trial, Math.round(timing.clock.monotonicMs() - beganMs))
        return trial
      }
    } finally {
      this.#recovery = undefined
    }
  }

  #begin(failed: FailedEntry): Recovery {
    const { confState, entry } = failed
    const { index, term } = entry
    const wasMarked = this.#isMarked(entry)
    const isUnapplied = wasMarked || index > this.#inherited.index || term > this.#inherited.term
    const { learners, voters, votersOutgoing } = confState
    this.#recovery = {
      ...failed,
      memberIds: [...new Set([...voters, ...votersOutgoing, ...learners])],
      sinceTick: this.#options.tick(),
      wasMarked,
      report: { index, digest: digestData(entry.data), finding: 'checking', isUnapplied },
      trial: undefined,
      settle: undefined,
      isStalled: false,
    }
    return this.#recovery
  }

  async #replay(recovery: Recovery, entry: Entry): Promise<Contained | EntryError> {
    const { log, start } = this.#options
    const { groupId, ports, settings } = start
    const { index, isUnapplied } = recovery.report
    const facts = { index, digest: digestData(entry.data), isUnapplied }
    recovery.report = { ...facts, finding: 'checking' }
    recovery.trial = undefined
    const options = {
      store: ports.store,
      groupId,
      machine: ports.machine,
      pieceRows: settings.checkpointPieceRows,
      afterTurn: ports.timing.afterTurn,
      log,
      confState: recovery.confState,
      checkRunning: (): void => {
        if (this.#isStopped) throw new Error('the replica has stopped')
      },
    }
    const trial = await contain(options, entry).catch((error: unknown) => {
      if (error instanceof EntryError && error.index === index && error.code === 'entry_not_applied')
        return error
      throw error
    })
    recovery.trial = trial
    if (trial instanceof EntryError) recovery.report = { ...facts, finding: 'fails' }
    else if (trial.failure)
      recovery.report = { ...facts, finding: 'fails', remedy: digestData(trial.entry.data) }
    else recovery.report = { ...facts, finding: 'applies' }
    return trial
  }

  #awaitVerdict(recovery: Recovery, entry: Entry, trial: Contained | EntryError): Verdict | Promise<Verdict> {
    const { isAgreed, memberIds, report, wasMarked } = recovery
    const failure = trial instanceof EntryError ? trial : trial.failure
    if (this.#isStopped) return 'cancelled'
    const logged = this.decisions.listFor(report)
    const isAlone = memberIds.every((id) => id === this.#options.start.nodeId)
    if (failure === undefined && logged.length === 0 && !(wasMarked && isAgreed)) return {}
    if (failure !== undefined && isAlone && !this.decisions.replaces(entry)) {
      // No other member can take over. Exiting lets the operator repair the folder.
      if (trial instanceof EntryError || !report.isUnapplied || logged.length > 0) throw failure
      // Without the feature, the log must stay readable for the previous release, which knows no decisions.
      if (!isAgreed) return { replacement: trial.entry.data }
    }
    return new Promise((settle) => {
      recovery.settle = settle
      this.#report(recovery)
      this.#options.again()
    })
  }

  #noteIncidents({ entry, error }: FailedEntry, trial: Contained, ms: number): void {
    const { groupId, ports } = this.#options.start
    const { index } = entry
    const incident = nameIncident(groupId, index, error?.place?.position ?? 0)
    const isChanged = Buffer.compare(entry.data, trial.entry.data) !== 0
    if (!isChanged && error === undefined) {
      ports.onRare?.({ type: 'entry_kept', index })
      return
    }
    const found = trial.setAside.length > 0 ? trial.setAside : [{ incident, error: error?.cause }]
    for (const one of found)
      ports.onRare?.({ type: 'incident', kind: isChanged ? 'command' : 'transient', index, ms, ...one })
  }

  // ── Agreeing ─────────────────────────────────────────────────────────────────────────────────────────

  /** Call this in each iteration of a recovery, after Raft's pending work was handed out. */
  look(): void {
    const recovery = this.#recovery
    if (recovery === undefined) return
    const { raft, start, tick } = this.#options
    if (tick() - this.#reportedTick >= start.settings.heartbeatTicks) this.#report(recovery)
    const verdict = this.#findVerdict(recovery)
    if (verdict !== undefined) this.#settle(verdict)
    else if (raft.isLeader) this.#lead(recovery)
    if (verdict === undefined) this.#watchStall(recovery)
  }

  /** Handles a member's report. */
  receive(nodeId: number, report: FailureReport): void {
    this.#reports.set(nodeId, { report, atTick: this.#options.tick() })
    this.#release(report)
  }

  #report({ isAgreed, report }: Recovery): void {
    this.#reportedTick = this.#options.tick()
    // `applies` makes the leader log a decision, which only a group with the feature can read.
    if (report.finding !== 'applies' || (isAgreed && this.isWaiting))
      this.#options.start.ports.onFailure?.(report)
  }

  #findVerdict({ report, settle, wasMarked }: Recovery): Verdict | undefined {
    if (settle === undefined) return undefined
    const { commit } = this.#options.raft.basicStatus()
    const logged = this.decisions.listFor(report)
    const committed = logged.filter(({ loggedAt }) => loggedAt <= commit)
    const replacing = logged.find(({ replacement }) => replacement !== undefined)
    if (replacing !== undefined) return committed.includes(replacing) ? replacing : undefined
    return report.finding === 'applies' && (committed.length > 0 || !wasMarked) ? {} : undefined
  }

  #settle(verdict: Verdict): void {
    const recovery = this.#recovery
    recovery?.settle?.(verdict)
    if (recovery !== undefined) recovery.settle = undefined
  }

  /** A member's current report on the same version of the entry. */
  #findReport({ report: own }: Recovery, nodeId: number): FailureReport | undefined {
    const { start, tick } = this.#options
    if (nodeId === start.nodeId) return own
    const { atTick = 0, report } = this.#reports.get(nodeId) ?? {}
    const isFresh = tick() - atTick <= start.settings.electionTicks
    return isFresh && report?.index === own.index && report.digest === own.digest ? report : undefined
  }

  #failsAlike(recovery: Recovery, nodeId: number): boolean {
    const { remedy } = recovery.report
    return remedy !== undefined && this.#findReport(recovery, nodeId)?.remedy === remedy
  }

  #listUnproven(recovery: Recovery): number[] {
    return recovery.memberIds.filter(
      (id) => !this.#failsAlike(recovery, id) || this.#findReport(recovery, id)?.isUnapplied !== true,
    )
  }

  /** The running members whose logs have the entry. Leader only. */
  #listReached({ entry }: Recovery): number[] {
    const { members, tick } = this.#options
    return members
      .view(tick())
      .filter(({ isActive, matchIndex }) => isActive && matchIndex >= entry.index)
      .map(({ nodeId }) => nodeId)
  }

  #lead(recovery: Recovery): void {
    const { members, start, tick } = this.#options
    const { isAgreed, report, trial } = recovery
    const isOpen = isAgreed && this.decisions.listFor(report).length === 0
    if (isAgreed && this.isWaiting) this.#release(report)
    if (isOpen && trial && !(trial instanceof EntryError) && this.#listUnproven(recovery).length === 0)
      this.#propose(report, trial.entry.data)
    else if (this.#isPastGrace(recovery) && tick() >= this.#handOverTick) {
      this.#handOverTick = tick() + 2 * start.settings.electionTicks
      // A member that has applied the entry can serve.
      members.handOver(tick(), (id) => this.#findReport(recovery, id) === undefined)
    }
  }

  /** Keeps an entry that a member can apply. That ends the automatic agreement on it for good. */
  #release(report: FailureReport): void {
    const { raft } = this.#options
    if (report.finding === 'applies' && raft.isLeader && this.decisions.listFor(report).length === 0)
      this.#propose(report, undefined)
  }

  /** Raft drops a proposal during a leadership transfer. Reports are repeated, so it is made again. */
  #propose({ digest, index }: EntryVersion, replacement: Uint8Array | undefined): boolean {
    const { again, raft } = this.#options
    const data = encodeDecision({ index, digest, ...(replacement && { replacement }) })
    if (raft.propose(data) !== null) return false
    this.decisions.noteAppended([{ type: 'EntryNormal', index: raft.lastIndex, term: raft.term, data }])
    again()
    return true
  }

  #isPastGrace({ sinceTick }: Recovery): boolean {
    const { start, tick } = this.#options
    return tick() - sinceTick > graceTimeouts * start.settings.electionTicks
  }

  #watchStall(recovery: Recovery): void {
    if (recovery.isStalled || !this.#isPastGrace(recovery)) return
    const { raft, start } = this.#options
    const { lead } = raft.basicStatus()
    const ahead = raft.isLeader ? this.#listReached(recovery) : lead === NONE ? [] : [lead]
    const isLeftBehind = ahead.some((id) => this.#findReport(recovery, id) === undefined)
    const isChecking = recovery.memberIds.some((id) => this.#findReport(recovery, id)?.finding === 'checking')
    if (!isLeftBehind && (isChecking || !this.isWaiting || recovery.memberIds.length === 1)) return
    recovery.isStalled = true
    const advice = isLeftBehind
      ? 'another member applies this entry, so this node is faulty: run the same version here, or martillo state rebuild'
      : 'the members have not agreed on this entry: run martillo state set-aside'
    const { entry, error } = recovery
    start.ports.onRare?.({
      type: 'entry_stalled',
      index: entry.index,
      term: entry.term,
      advice,
      error: error?.cause,
    })
  }

  // ── The operator ─────────────────────────────────────────────────────────────────────────────────────

  /** Leader only. With `isAccepted`, proposes the remedy without the missing proof. `undefined`: no entry has failed. */
  confirm(isAccepted: boolean): Standstill | undefined {
    const recovery = this.#recovery
    if (recovery === undefined) return undefined
    const { report, trial } = recovery
    const remedy = trial instanceof EntryError ? undefined : trial
    let obstacle = this.#findObstacle(recovery)
    const isDecided = this.decisions.listFor(report).some(({ replacement }) => replacement !== undefined)
    if (isAccepted && obstacle === undefined && !isDecided && !this.#propose(report, remedy?.entry.data))
      obstacle = 'the leader is changing: retry'
    return {
      index: report.index,
      commands: remedy?.setAside.map(describeFailing) ?? [],
      unproven: this.#listUnproven(recovery),
      ...(obstacle !== undefined && { obstacle }),
    }
  }

  #findObstacle(recovery: Recovery): string | undefined {
    const { confState, entry, isAgreed, report, trial } = recovery
    if (trial instanceof EntryError)
      return `no command is at fault: stop every node, and run martillo state drop-entry --index ${entry.index} --term ${entry.term} on each`
    if (!isAgreed)
      return 'the feature agreed_incidents is off: stop every node, and run this command with --data on each'
    if (report.finding !== 'fails' || !this.isWaiting) return 'the leader is still checking the entry: retry'
    const differing = this.#listReached(recovery).find((id) => !this.#failsAlike(recovery, id))
    if (differing !== undefined) return `node ${differing} is running, and has not reported the same failure`
    const failing = confState.voters.filter((id) => this.#failsAlike(recovery, id))
    return 2 * failing.length > confState.voters.length
      ? undefined
      : 'fewer than a majority report this failure'
  }

  /** Ends the wait for a decision, because a snapshot replaces the entry. */
  cancel(): void {
    this.#settle('cancelled')
  }

  stop(): void {
    this.#isStopped = true
    this.cancel()
  }
}
