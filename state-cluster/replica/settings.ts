/**
 * The ports (injected dependencies), settings and status of a replica.
 */

import { scaleTimeout, type Timing } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { TracedEvent } from '../machine/index.ts'
import type { FailureReport } from '../peers/failure-report.ts'
import type { WallClocks } from '../peers/peer-clocks.ts'
import type { PeerTransport } from '../peers/peer-transport.ts'
import type { Config } from '../raft/index.ts'
import { pieceRowsDefault } from '../storage/checkpoint.ts'
import type { Members } from '../storage/member-record.ts'
import type { Store } from '../storage/store.ts'
import type { Machine } from './applied-state.ts'
import type { RareEvent } from './rare-events.ts'

export interface AppliedEntry {
  readonly index: number
  /** The entry's timestamp. */
  readonly atMs: number
  readonly isLeader: boolean
  readonly traced: readonly TracedEvent[]
}

export interface ReplicaPorts {
  readonly store: Store
  /** All groups of a process run their `afterTurn` work together, so that their writes share one fsync. */
  readonly timing: Timing
  /** Sends to the replicas of the same group on other nodes. */
  readonly transport: Pick<PeerTransport, 'send' | 'sendSnapshot'>
  /** Called once when the replica has failed and cannot continue. The process should exit. */
  readonly onFatal: (error: Error) => void
  /** Default: the production state machine. */
  readonly machine?: Machine
  /** Called with the state hash at each index where replicas compare hashes. */
  readonly onHash?: (index: number, hash: string) => void
  /** Called on a leader to tell the other nodes that members need the log after this index. */
  readonly onNeeded?: (index: number) => void
  /** Called repeatedly while the replica cannot get past an entry, to tell the other nodes. */
  readonly onFailure?: (report: FailureReport) => void
  /** Default: only this machine's clock. */
  readonly wallClocks?: WallClocks
  /** The timeline that the state must be in before commands are accepted. Default: the current one. */
  readonly timeline?: () => string | undefined
  /** The features that a new group starts with besides the floor. All members must know them. Default: all in this build. */
  readonly features?: () => readonly number[]
  /** While this is true, a group that lacks the floor can be read and backed up, but its commands wait. Default: false. */
  readonly holdsFloor?: () => boolean
  /** Receives infrequent events, for metrics and logs. */
  readonly onRare?: (event: RareEvent) => void
  /** Called with the trace contexts of traced requests when they are applied. */
  readonly onTraces?: (traces: readonly string[], entry: AppliedEntry) => void
  /** Called with the members' addresses after each membership change. */
  readonly onMembers?: (members: Members) => void
}

export interface ReplicaSettings {
  /** The length of a Raft tick. Default 25 ms. */
  readonly tickMs: number
  /** Keeps a learner from voting until a second one has caught up, if the voters are an odd number. Default false. */
  readonly promotesInPairs?: boolean
  /** Ticks between a leader's heartbeats. Default 2. */
  readonly heartbeatTicks: number
  /** The election timeout in ticks, randomized up to twice this value. Default 12. */
  readonly electionTicks: number
  /** The most commands queued and in flight together. Further ones get `overloaded`. Default 20,000. */
  readonly commandsMax: number
  /** The most encoded bytes of commands queued and in flight together. Default 64 MiB. */
  readonly commandBytesMax: number
  /** How long a command waits for its reply. Default 5 s. */
  readonly proposalTimeoutMs: number
  /** The most entries proposed but not yet applied. At the limit, commands queue up. Default 4. */
  readonly entriesInFlightMax: number
  /**
   * The most commands in one entry, unless a single batch from a server has more. An entry is applied in one step, so a
   * higher limit stalls a full process, and a lower one lets a slow disk commit fewer. Default 250.
   */
  readonly commandsPerEntryMax: number
  /** The largest size of an entry, unless a single command is bigger. Default 1 MiB. */
  readonly entryBytesMax: number
  /** Size of the log tail that is cached in memory and kept on disk after compaction. Default 16 MiB. */
  readonly logTailBytesMax: number
  /** The most additional log that is kept on disk for lagging members. Default 1 GiB. */
  readonly logKeptBytesMax: number
  /** How long the log is kept for a member after its last message. Default 5 minutes. */
  readonly memberSilenceMs: number
  /** How long an interrupted snapshot transfer can be resumed. Default 30 s. */
  readonly snapshotResumeMs: number
  /** Number of unsaved rows and events that triggers a checkpoint. Default 75,000. */
  readonly checkpointRows: number
  /** Bytes of applied log that trigger a checkpoint. Default 32 MiB. */
  readonly checkpointBytes: number
  /** Time since the last checkpoint that triggers another, if anything has changed. Default 30 s. */
  readonly checkpointMs: number
  /**
   * Rows per checkpoint commit. The chunk sizes for events, bytes and gathering scale with it. Default 128.
   */
  readonly checkpointPieceRows: number
  /** Lets a sole voter start even if its wall clock is implausible. Default false. */
  readonly acceptClock: boolean
  /** Whether a leader opens the ledger. An open ledger stays open. Default true. */
  readonly opensLedger: boolean
}

export const defaultReplicaSettings: ReplicaSettings = {
  tickMs: 25,
  heartbeatTicks: 2,
  electionTicks: 12,
  commandsMax: 20_000,
  commandBytesMax: 64 * 2 ** 20,
  proposalTimeoutMs: 5_000,
  entriesInFlightMax: 4,
  commandsPerEntryMax: 250,
  entryBytesMax: 2 ** 20,
  logTailBytesMax: 16 * 2 ** 20,
  logKeptBytesMax: 2 ** 30,
  memberSilenceMs: 300_000,
  snapshotResumeMs: 30_000,
  checkpointRows: 75_000,
  checkpointBytes: 32 * 2 ** 20,
  checkpointMs: 30_000,
  checkpointPieceRows: pieceRowsDefault,
  acceptClock: false,
  opensLedger: true,
}

/** Stretches the election and command timeouts by the process's `timeoutScale`. */
export function scaleReplicaSettings(settings: ReplicaSettings, timing: Timing): ReplicaSettings {
  return {
    ...settings,
    electionTicks: scaleTimeout(timing, settings.electionTicks),
    proposalTimeoutMs: scaleTimeout(timing, settings.proposalTimeoutMs),
  }
}

/**
 * Bytes of entries applied per iteration, unless a single entry is bigger. This is roughly 10 ms of work, so
 * a follower that is catching up on a busy machine does not miss heartbeats.
 */
const applyBytesPerTurn = 32 * 1024
/** The most bytes of uncommitted entries on a leader. Further commands stay queued. */
const uncommittedBytesMax = 64 * 2 ** 20

/** Derives the Raft configuration from the replica's settings. */
export function raftSettingsOf(settings: ReplicaSettings): Omit<Config, 'id' | 'storage' | 'random'> {
  const { electionTicks, heartbeatTicks, entryBytesMax } = settings
  return {
    electionTick: electionTicks,
    heartbeatTick: heartbeatTicks,
    asyncStorageWrites: true,
    maxSizePerMsg: entryBytesMax,
    maxCommittedSizePerReady: applyBytesPerTurn,
    maxUncommittedEntriesSize: uncommittedBytesMax,
    maxInflightMsgs: 256,
    maxInflightBytes: 16 * entryBytesMax,
    checkQuorum: true,
    preVote: true,
    disableProposalForwarding: true,
    stepDownOnRemoval: true,
    commitInVotes: true,
    unansweredCommits: true,
  }
}

export interface ReplicaStart {
  readonly groupId: GroupId
  /** This node's Raft id, > 0. */
  readonly nodeId: number
  readonly settings: ReplicaSettings
  readonly ports: ReplicaPorts
  /** Reports startup progress: first the checkpoint's rows, then the log entries after it. */
  readonly onProgress?: (progress: ReplicaProgress) => void
}

export interface ReplicaProgress {
  readonly phase: 'rows' | 'entries'
  readonly done: number
  /** Known only in the `entries` phase. */
  readonly total?: number
}

export interface ReplicaStatus {
  readonly isLeader: boolean
  /** Raft id of the leader; 0: none known. */
  readonly leader: number
  /** Whether commands are accepted: the replica is the leader and has applied all earlier entries. */
  readonly ready: boolean
  readonly term: number
  readonly commitIndex: number
  readonly appliedIndex: number
  readonly firstIndex: number
  readonly lastIndex: number
  readonly checkpointIndex: number
  /** True while a snapshot is being installed. Reads fail meanwhile. */
  readonly isInstalling: boolean
  /** True while the replica cannot get past a failed entry without an operator. */
  readonly isStalled: boolean
  /** How long the last write of the log took, or a write that has been in flight for longer. */
  readonly writeMs: number
  /** True while this replica's disk is much slower than those of a majority. */
  readonly isDiskLagging: boolean
  readonly queuedCommands: number
  readonly inFlightCommands: number
  readonly inFlightEntries: number
  /** Committed entries that wait to be applied. */
  readonly unappliedEntries: number
}
