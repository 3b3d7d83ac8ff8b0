/**
 * Rules for the membership changes that a leader may propose: one node at a time, and learners first.
 *
 * No change is proposed that would leave the reachable voters without a majority. The leader is never removed
 * while it leads.
 *
 * Source: docs/internals/raft.md, duties 6 and 18; Raft dissertation §4.2; docs/internals/spec.md MEMBER1 to
 * MEMBER4.
 */
import type { Sender } from '../machine/index.ts'
import type { ConfState, Status } from '../raft/index.ts'

/** Who requested a change, and why. Absent if the cluster made the change itself. */
interface Asked {
  readonly by?: Sender
}

export interface AddLearner extends Asked {
  readonly type: 'add'
  readonly nodeId: number
  readonly host: string
  readonly port: number
  /** The id of the joining data folder. Default: that of the node connected to the leader under `nodeId`. */
  readonly incarnation?: string
  /** A voter to remove in the same change that promotes this node. */
  readonly replaces?: number
}

export interface RemoveMember extends Asked {
  readonly type: 'remove'
  readonly nodeId: number
}

export type MemberChange = AddLearner | RemoveMember

/** Reasons for refusing a change. `isRetryable` means that a retry may succeed without operator action. */
const refusals = {
  /** Another replica leads, or this leader has not applied its first entry. */
  not_leader: { isRetryable: true },
  /** Leadership was lost while the change was in the log: it may have been made. */
  leadership_lost: { isRetryable: true },
  /** The replica stopped while the change was in the log: it may have been made. */
  stopped: { isRetryable: true },
  /** The member to remove is the leader, which must transfer leadership first. */
  leader_leaves: { isRetryable: true },
  in_progress: { isRetryable: true },
  /** The node to add is not connected to the leader. */
  not_connected: { isRetryable: true },
  already_member: { isRetryable: true },
  not_member: { isRetryable: false },
  only_voter: { isRetryable: false },
  /** The remaining reachable voters would not be a majority. */
  unreachable: { isRetryable: false },
  /** The leader is to leave and no other voter can lead. */
  no_successor: { isRetryable: false },
  /** The request is not authorized to change membership. */
  not_allowed: { isRetryable: false },
} as const

export type ChangeRefusal = keyof typeof refusals

/** How a change ended. `reason` is a sentence for the operator; programs decide by `code`. */
export type ChangeOutcome = { readonly ok: true } | RefusedChange

export interface RefusedChange {
  readonly ok: false
  readonly code: ChangeRefusal
  readonly reason: string
}

export function isRetryable(code: ChangeRefusal): boolean {
  return refusals[code].isRetryable
}

export function refused(code: ChangeRefusal, reason: string): RefusedChange {
  return { ok: false, code, reason }
}

export interface MemberView {
  readonly nodeId: number
  readonly role: 'voter' | 'learner'
  /** Whether the reporting node has recently received a message from this member. */
  readonly isActive: boolean
  /** The last entry that the member is known to have. Only the leader knows this. */
  readonly matchIndex: number
}

/** A learner within this many entries of the commit index counts as caught up. */
const learnerLagMax = 64

const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1

/** Lists the members. `isHeard` tells whether a node has sent a message recently. */
export function membersOf(
  status: Status,
  confState: ConfState,
  isHeard: (nodeId: number) => boolean,
): MemberView[] {
  const view = (nodeId: number, role: MemberView['role']): MemberView => ({
    nodeId,
    role,
    isActive: nodeId === status.id || isHeard(nodeId),
    matchIndex: status.progress.get(nodeId)?.match ?? 0,
  })
  const ids = [...new Set([...confState.voters, ...confState.votersOutgoing])]
  return [
    ...ids.map((nodeId) => view(nodeId, 'voter')),
    ...[...confState.learners, ...confState.learnersNext].map((nodeId) => view(nodeId, 'learner')),
  ]
}

/** Returns the reason why a change is not allowed now, or `undefined` if it is allowed. */
export function refusalOf(change: MemberChange, members: readonly MemberView[]): RefusedChange | undefined {
  return change.type === 'add' ? refusalOfAdding(change, members) : refusalOfRemoving(change.nodeId, members)
}

function refusalOfAdding(
  { nodeId, replaces }: AddLearner,
  members: readonly MemberView[],
): RefusedChange | undefined {
  const known = members.find((member) => member.nodeId === nodeId)
  if (known !== undefined) return refused('already_member', `node ${nodeId} is a ${known.role} already`)
  if (
    replaces === undefined ||
    members.some((member) => member.nodeId === replaces && member.role === 'voter')
  ) {
    return undefined
  }
  return refused('not_member', `node ${replaces}, which node ${nodeId} is to replace, is not a voter`)
}

function refusalOfRemoving(nodeId: number, members: readonly MemberView[]): RefusedChange | undefined {
  const known = members.find((member) => member.nodeId === nodeId)
  if (known === undefined) return refused('not_member', `node ${nodeId} is not a member`)
  if (known.role === 'learner') return undefined
  const rest = members.filter((member) => member.role === 'voter' && member.nodeId !== nodeId)
  if (rest.length === 0) {
    return refused('only_voter', `node ${nodeId} is the only voter: without it there is no cluster`)
  }
  const active = rest.filter(({ isActive }) => isActive)
  const needed = majorityOf(rest.length)
  if (active.length >= needed) return undefined
  const silent = rest.filter(({ isActive }) => !isActive).map((member) => member.nodeId)
  return refused(
    'unreachable',
    `without node ${nodeId}, ${active.length} of ${rest.length} voters would be reachable and ` +
      `${needed} are needed: bring back node ${silent.join(', ')} first`,
  )
}

/** A learner that becomes a voter, and the voter that leaves by the same change. */
export interface Promotion {
  readonly nodeId: number
  readonly replaced: number | undefined
}

/**
 * Finds a learner that can be promoted. It must be caught up and recently active, and the active voters must
 * be a majority of both the old and the new configuration. `replacesOf` returns the voter that a learner is
 * meant to replace. With `inPairs`, an odd number of voters grows only once two learners are ready, because one more
 * voter alone would add a machine whose loss matters without allowing for any further loss.
 */
export function promotionOf(
  status: Status,
  members: readonly MemberView[],
  replacesOf: (nodeId: number) => number | undefined,
  inPairs = false,
): Promotion | undefined {
  if (status.config.voters.isJoint) return undefined
  const voters = members.filter(({ role }) => role === 'voter')
  const ready = members.filter(
    ({ isActive, nodeId, role }) => role === 'learner' && isActive && hasCaughtUp(status, nodeId),
  )
  if (inPairs && voters.length % 2 === 1 && ready.length < 2) return undefined

  for (const learner of ready) {
    const replaces = replacesOf(learner.nodeId)
    const replaced = voters.some(({ nodeId }) => nodeId === replaces) ? replaces : undefined
    const after = [...voters.filter(({ nodeId }) => nodeId !== replaced), learner]
    if (hasMajority(voters) && hasMajority(after)) return { nodeId: learner.nodeId, replaced }
  }
  return undefined
}

function hasCaughtUp(status: Status, nodeId: number): boolean {
  const progress = status.progress.get(nodeId)
  return progress?.state === 'StateReplicate' && progress.match + learnerLagMax >= status.commit
}

function hasMajority(voters: readonly MemberView[]): boolean {
  return voters.filter(({ isActive }) => isActive).length >= majorityOf(voters.length)
}

/** Picks the next leader: the reachable voter with the longest log. */
export function successorOf(self: number, members: readonly MemberView[]): number | undefined {
  const others = members.filter(
    ({ nodeId, role, isActive }) => nodeId !== self && role === 'voter' && isActive,
  )
  return others.sort((a, b) => b.matchIndex - a.matchIndex)[0]?.nodeId
}
