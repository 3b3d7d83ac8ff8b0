/**
 * A node's status, for operators, tests and metrics. A status is a copy and does not change with the node.
 */
import type { Progress } from './progress.ts'
import type { Raft } from './raft.ts'
import type { TrackerConfig } from './tracker.ts'
import type { StateType } from './types.ts'

/** The part of the status that is cheap to compute. */
export interface BasicStatus {
  id: number
  term: number
  vote: number
  commit: number
  applied: number
  lead: number
  raftState: StateType
  leadTransferee: number
}

export interface Status extends BasicStatus {
  config: TrackerConfig
  /** Each member's progress, by ascending id. Empty unless this node is the leader. */
  progress: ReadonlyMap<number, Progress>
}

export function basicStatusOf(r: Raft): BasicStatus {
  return {
    id: r.id,
    term: r.term,
    vote: r.vote,
    commit: r.log.committed,
    applied: r.log.applied,
    lead: r.lead,
    raftState: r.state,
    leadTransferee: r.leadTransferee,
  }
}

export function statusOf(r: Raft): Status {
  const peers = r.state === 'StateLeader' ? r.trk.peers : []
  return {
    ...basicStatusOf(r),
    config: r.trk.config,
    progress: new Map(peers.map((pr) => [pr.id, pr.copy()])),
  }
}
