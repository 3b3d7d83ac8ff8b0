/**
 * Tracks the members of one group, their addresses and liveness, and this replica's pending changes.
 *
 *   context of a change   nothing, or [addresses of new members, an entry of the machine that is applied with it]
 *
 * Membership changes only through applied entries and installed snapshots. Every requested change settles
 * exactly once. A change and its audit event share one log entry, so neither exists without the other.
 * membership.ts decides which changes are allowed.
 *
 * Source: docs/internals/raft.md, duties 6, 9 and 18; docs/internals/spec.md MEMBER1 to MEMBER4.
 */
import type { GroupId } from '../../protocol/ids.ts'
import type { ActFacts, EntryTuple, Sender } from '../machine/index.ts'
import {
  asV2,
  type ConfChangeSingle,
  type ConfState,
  decodeConfChange,
  EMPTY_BYTES,
  type Entry,
  type RawNode,
} from '../raft/index.ts'
import type { DiskLog } from '../storage/disk-log.ts'
import {
  decodeMembers,
  encodeMembers,
  type Members,
  readMembers,
  writeOfMembers,
} from '../storage/member-record.ts'
import { pack, unpack } from '../storage/pack.ts'
import type { Store } from '../storage/store.ts'
import { isDecision } from './decisions.ts'
import {
  type ChangeOutcome,
  type MemberChange,
  type MemberView,
  membersOf,
  promotionOf,
  type RefusedChange,
  refusalOf,
  refused,
  successorOf,
} from './membership.ts'

export interface GroupMembersOptions {
  readonly groupId: GroupId
  readonly nodeId: number
  readonly raft: RawNode
  readonly log: DiskLog
  readonly store: Store
  /** Ticks without a message after which a node counts as silent. */
  readonly silentTicks: number
  /** Ticks within which a node must have sent a message to become a voter: a few heartbeats. */
  readonly freshTicks: number
  /** See `promotionOf`. */
  readonly promotesInPairs?: boolean | undefined
  readonly onMembers: (members: Members) => void
  /** Builds the entry that records a change's audit events. `undefined` if another group records them. */
  readonly entryOfActs: (acts: readonly ActFacts[]) => EntryTuple | undefined
  /** Called when a leadership transfer to another member starts. */
  readonly handedOver: (to: number) => void
  /** A write has failed. */
  readonly failed: (error: unknown) => void
}

interface PendingChange {
  readonly term: number
  readonly resolve: (outcome: ChangeOutcome) => void
}

const leadershipLost = refused(
  'leadership_lost',
  'leadership was lost during the change: check the members, then retry',
)

function encodeContext(named: Members, entry: EntryTuple | undefined): Uint8Array {
  if (named.size === 0 && entry === undefined) return EMPTY_BYTES
  return pack([encodeMembers(named), entry === undefined ? null : pack(entry)])
}

/** The context is empty in the change that Raft itself proposes to leave a joint configuration. */
function decodeContext(context: Uint8Array): {
  readonly named: Members
  readonly beside: Uint8Array | undefined
} {
  if (context.length === 0) return { named: new Map(), beside: undefined }
  const [named, entry] = unpack(context) as [Uint8Array, Uint8Array | null]
  return { named: decodeMembers(named), beside: entry ?? undefined }
}

/** The bytes of an entry that the state machine applies; empty if the entry concerns only Raft or the replicas. */
export function machineDataOf(entry: Entry): Uint8Array {
  if (entry.type === 'EntryNormal') return isDecision(entry) ? EMPTY_BYTES : entry.data
  return decodeContext(asV2(decodeConfChange(entry)).context).beside ?? EMPTY_BYTES
}

const nameOf = (nodeId: number): string => `node:${nodeId}`

function actOf(act: string, nodeId: number, by?: Sender): ActFacts {
  const object = nameOf(nodeId)
  if (by === undefined) return { act, object, role: 'house' }
  const { subject: actor, ...rest } = by
  return { act, object, role: 'operator', actor, ...rest }
}

export class GroupMembers {
  readonly #options: GroupMembersOptions
  #addresses: Members
  #confState: ConfState
  /** Proposed changes by log index. */
  readonly #changes = new Map<number, PendingChange>()
  /** The tick of the last message from each node. */
  readonly #heardAt = new Map<number, number>()

  constructor(options: GroupMembersOptions) {
    this.#options = options
    this.#confState = options.log.initialState().confState
    this.#addresses = readMembers(options.store, options.groupId)
  }

  get addresses(): Members {
    return this.#addresses
  }

  get voters(): readonly number[] {
    return this.#confState.voters
  }

  received(nodeId: number, tick: number): void {
    this.#heardAt.set(nodeId, tick)
  }

  gone(nodeId: number): void {
    this.#heardAt.delete(nodeId)
  }

  view(tick: number, withinTicks = this.#options.silentTicks): MemberView[] {
    const { raft } = this.#options
    return membersOf(raft.status(), this.#confState, (nodeId) => {
      const at = this.#heardAt.get(nodeId)
      return at !== undefined && tick - at <= withinTicks
    })
  }

  /** Proposes a change; leader only. If the leader itself is to be removed, transfers leadership instead. */
  change(change: MemberChange, tick: number): Promise<ChangeOutcome> {
    const { nodeId: self } = this.#options
    const members = this.view(tick)
    const refusal = refusalOf(change, members)
    if (refusal !== undefined) return Promise.resolve(refusal)
    if (change.type === 'add') {
      const { by, type: _, nodeId, ...member } = change
      const acts = [actOf('add_member', nodeId, by)]
      return this.#propose([{ type: 'ConfChangeAddLearnerNode', nodeId }], acts, new Map([[nodeId, member]]))
    }
    if (change.nodeId !== self)
      return this.#propose(
        [{ type: 'ConfChangeRemoveNode', nodeId: change.nodeId }],
        [actOf('remove_member', change.nodeId, change.by)],
      )
    const successor = this.handOver(tick)
    return Promise.resolve(
      successor === undefined
        ? refused('no_successor', `node ${self} is the leader, and no other voter can take over`)
        : refused(
            'leader_leaves',
            `node ${self} is the leader and is transferring leadership to node ${successor}: retry`,
          ),
    )
  }

  /** Transfers leadership to the best voter that `mayLead` allows. Returns its id, or `undefined` if none. */
  handOver(tick: number, mayLead: (nodeId: number) => boolean = () => true): number | undefined {
    const { nodeId, raft, handedOver } = this.#options
    const candidates = this.view(tick).filter((member) => mayLead(member.nodeId))
    const successor = successorOf(nodeId, candidates)
    if (successor === undefined) return undefined
    raft.transferLeadership(successor)
    handedOver(successor)
    return successor
  }

  /**
   * Promotes a learner that has caught up, and removes any voter it replaces in the same change. Leader only.
   */
  promote(tick: number): void {
    if (this.#changes.size > 0 || this.#confState.learners.length === 0) return
    const { nodeId: self, raft, freshTicks, promotesInPairs } = this.#options
    const replacesOf = (nodeId: number): number | undefined => this.#addresses.get(nodeId)?.replaces
    const promotion = promotionOf(raft.status(), this.view(tick, freshTicks), replacesOf, promotesInPairs)
    if (promotion === undefined) return
    const { nodeId, replaced } = promotion
    // The next leader sees the same learner and makes the change. A sole voter promotes the learner first.
    if (replaced === self && this.handOver(tick) !== undefined) return
    const isJoint = replaced !== undefined && replaced !== self
    const leaving: ConfChangeSingle[] = isJoint ? [{ type: 'ConfChangeRemoveNode', nodeId: replaced }] : []
    const replacing = isJoint
      ? [{ ...actOf('remove_member', replaced), reason: `${nameOf(nodeId)} votes in its place` }]
      : []
    const acts = [actOf('promote_member', nodeId), ...replacing]
    void this.#propose([{ type: 'ConfChangeAddNode', nodeId }, ...leaving], acts)
  }

  /** Whether a member is a learner with no known log entries. Leader only. */
  isNew(nodeId: number): boolean {
    return (this.#options.raft.status().progress.get(nodeId)?.match ?? 0) === 0 && this.#isLearner(nodeId)
  }

  #isLearner(nodeId: number): boolean {
    const { learners, learnersNext } = this.#confState
    return learners.includes(nodeId) || learnersNext.includes(nodeId)
  }

  /**
   * Applies a committed change. Returns the new configuration and the state machine entry that it carries.
   */
  apply(entry: Entry): { readonly confState: ConfState; readonly beside: Uint8Array | undefined } {
    const { raft, log, store, groupId, onMembers, failed } = this.#options
    const change = asV2(decodeConfChange(entry))
    this.#confState = raft.applyConfChange(change)
    const { voters, learners, votersOutgoing, learnersNext } = this.#confState
    const ids = new Set([...voters, ...learners, ...votersOutgoing, ...learnersNext])
    const { named, beside } = decodeContext(change.context)
    this.#addresses = new Map([...this.#addresses, ...named].filter(([nodeId]) => ids.has(nodeId)))
    // A new member may need a snapshot, and that snapshot must list it as a member.
    log.membersChanged(entry.index)
    store.commit([writeOfMembers(groupId, this.#addresses)]).catch(failed)
    onMembers(this.#addresses)
    this.#settle(entry, { ok: true })
    return { confState: this.#confState, beside }
  }

  /** Call this for an applied empty entry. Raft substitutes one for a change that is not allowed yet. */
  passed(entry: Entry): void {
    this.#settle(entry, refused('in_progress', 'another change is in progress: retry'))
  }

  /** A snapshot was installed. */
  replaced(confState: ConfState, addresses: Members): void {
    this.#confState = confState
    this.#addresses = addresses
    this.#options.log.membersChanged(0)
    this.#options.onMembers(addresses)
  }

  /**
   * Records the incarnation (data folder id) of a member for which the log has none: a founding member, or
   * one added before incarnations existed. Never overwrites one. Resolves when the record is durable.
   */
  async note(nodeId: number, incarnation: string): Promise<void> {
    const { store, groupId } = this.#options
    const known = this.#addresses.get(nodeId)
    if (known === undefined || known.incarnation !== undefined) return
    this.#addresses = new Map([...this.#addresses, [nodeId, { ...known, incarnation }]])
    await store.commit([writeOfMembers(groupId, this.#addresses)])
  }

  /** Settles all pending changes with this outcome. */
  drop(outcome: RefusedChange = leadershipLost): void {
    for (const { resolve } of this.#changes.values()) resolve(outcome)
    this.#changes.clear()
  }

  #propose(
    changes: readonly ConfChangeSingle[],
    acts: readonly ActFacts[],
    named: Members = new Map(),
  ): Promise<ChangeOutcome> {
    const { raft, entryOfActs } = this.#options
    const context = encodeContext(named, entryOfActs(acts))
    const transition = 'ConfChangeTransitionAuto'
    const fault = raft.proposeConfChange({ transition, changes, context })
    if (fault !== null) {
      return Promise.resolve(refused('in_progress', 'the change was not accepted: retry'))
    }
    const { term, lastIndex } = raft
    return new Promise((resolve) => {
      this.#changes.set(lastIndex, { term, resolve })
    })
  }

  #settle({ index, term }: Entry, outcome: ChangeOutcome): void {
    const pending = this.#changes.get(index)
    if (pending === undefined) return
    this.#changes.delete(index)
    pending.resolve(pending.term === term ? outcome : leadershipLost)
  }
}
