/**
 * Checks that each node still has the data folder that its peers know, identified by its incarnation.
 *
 * A node with a different folder could vote twice in one term, or forget entries that it has acknowledged.
 *
 *   founding:  each founder notes every other's incarnation ─► reports it (`acquainted`) ─► all have: takes part
 *   joining:   the membership change that adds a node names its incarnation
 *   later:     a hello with another incarnation is refused; a node that is refused ends
 *
 * A node may vote or acknowledge only after every node that counts on it has durably recorded its
 * incarnation. A replacement for a lost folder is therefore always recognized. An outdated copy of the same
 * folder is detected by replica/stale-folder.ts.
 *
 * Source: docs/internals/spec.md IDENT1 to IDENT5; docs/internals/raft.md, duty 11.
 */

import type { Hello, Refusal } from '../../lib/wire/handshake.ts'
import type { Members } from '../storage/member-record.ts'

/** The members of one group. */
interface GroupOfMembers {
  readonly addresses: Members
  /** The log index up to which this membership is current. */
  readonly applied: { readonly appliedIndex: number }
  noteIncarnation(nodeId: number, incarnation: string): Promise<void>
}

export interface IdentitiesOptions {
  readonly nodeId: number
  readonly incarnation: string
  readonly isFounding: boolean
  readonly groups: readonly GroupOfMembers[]
  /** Called when this node has durably recorded another node's incarnation. */
  readonly noted: (nodeId: number, incarnation: string) => void
  /** Called once, in a new cluster, when all founders know each other and this node may take part. */
  readonly founded: () => void
  /** A write has failed. */
  readonly failed: (error: unknown) => void
}

/** This node's folder is not the one that its peers rely on, so nothing may be served from it. */
export class LostDataError extends Error {
  override readonly name = 'LostDataError'
  readonly code = 'data_lost'
  readonly retryable = false
}

/** This empty node was about to found a cluster whose name a recovered or restored cluster already has. */
export class ClusterExistsError extends Error {
  override readonly name = 'ClusterExistsError'
  readonly code = 'cluster_exists'
  readonly retryable = false

  constructor(self: number, other: number) {
    super(
      `node ${other} belongs to a recovered or restored cluster of this name, so node ${self} must join that ` +
        'cluster instead of founding another',
    )
  }
}

export class Identities {
  readonly #options: IdentitiesOptions
  #isFounding: boolean
  /** Nodes whose incarnation is being noted. */
  readonly #underWay = new Set<number>()
  /** Other founders that know this one. */
  readonly #knownTo = new Set<number>()
  /** Nodes that refuse this one because of its folder. */
  readonly #refusing = new Set<number>()

  constructor(options: IdentitiesOptions) {
    this.#options = options
    this.#isFounding = options.isFounding
  }

  get isFounding(): boolean {
    return this.#isFounding
  }

  /** Founders that do not know this node yet, or that it does not know. */
  get awaited(): readonly number[] {
    return this.#others().filter((nodeId) => !this.#knownTo.has(nodeId) || !this.#isNoted(nodeId))
  }

  isMember(nodeId: number): boolean {
    return this.#options.groups.some(({ addresses }) => addresses.has(nodeId))
  }

  /**
   * For each group, the applied index if this node's own record lists this folder as a member, otherwise 0.
   */
  get memberAsOf(): readonly number[] {
    const { groups, incarnation, nodeId } = this.#options
    return groups.map(({ addresses, applied }) =>
      addresses.get(nodeId)?.incarnation === incarnation ? applied.appliedIndex : 0,
    )
  }

  /**
   * Returns a refusal if a node's incarnation differs from the recorded one. A node with a newer membership
   * record is accepted: it was rebuilt while this node was away, and if it is the leader, nobody else would
   * bring the news.
   *
   * `isReplayed` is false while the log is still being replayed, when the record may name a folder that has
   * since been replaced.
   */
  judge({ nodeId, incarnation = '', memberAsOf = [] }: Hello, isReplayed = true): Refusal | undefined {
    for (const [at, { addresses, applied }] of this.#options.groups.entries()) {
      const expected = addresses.get(nodeId)?.incarnation
      if (expected === undefined || expected === incarnation) continue
      if ((memberAsOf[at] ?? 0) > applied.appliedIndex) continue
      const reason = `node ${nodeId} has a different data folder (${incarnation}) than before (${expected})`
      if (!isReplayed) return { code: 'not_replayed', reason: `${reason}, as far as the log is replayed` }
      return { code: 'wrong_incarnation', reason }
    }
    return undefined
  }

  /** Whether to accept a node's messages. A member's are accepted only once its incarnation is recorded. */
  isTaken(nodeId: number): boolean {
    return !this.#isFounding && (!this.isMember(nodeId) || this.#isNoted(nodeId))
  }

  /** Records a connected node's incarnation. It is also called after membership changes. */
  met(nodeId: number, incarnation: string): void {
    if (this.#underWay.has(nodeId)) return
    // Never block a recorded node again: a dropped MsgSnap would leave its rows waiting forever.
    if (!this.#isNoted(nodeId)) this.#underWay.add(nodeId)
    const { groups, noted, failed } = this.#options
    Promise.all(groups.map((group) => group.noteIncarnation(nodeId, incarnation))).then(() => {
      this.#underWay.delete(nodeId)
      if (this.isMember(nodeId)) noted(nodeId, incarnation)
      this.#look()
    }, failed)
  }

  /** Handles a node's report that it has durably recorded this node's incarnation. */
  acquainted(nodeId: number): void {
    if (!this.isMember(nodeId)) return
    this.#knownTo.add(nodeId)
    this.#refusing.delete(nodeId)
    this.#look()
  }

  /** Handles a node's refusal of this node's folder. Returns a fatal error once the data loss is certain. */
  refusedBy(nodeId: number): LostDataError | undefined {
    const others = this.#others()
    // A joining node has promised nothing yet, so it waits until its predecessor is removed. For a founder
    // any one refusal is proof: only members of a running cluster can know it, and they need not be on its
    // list.
    if (!this.#isFounding && !others.includes(nodeId)) return undefined
    this.#refusing.add(nodeId)
    const needed = this.#isFounding ? 1 : Math.floor(others.length / 2) + 1
    const refusing = this.#isFounding
      ? this.#refusing.size
      : others.filter((other) => this.#refusing.has(other)).length
    if (refusing < needed) return undefined
    const { nodeId: self } = this.#options
    const what = `the other nodes know node ${self} with another data folder: this folder lacks the votes and entries that the node acknowledged`
    const remedy =
      '; if the cluster has never started successfully, empty the folders of all its nodes and start them again'
    return new LostDataError(this.#isFounding ? what + remedy : what)
  }

  /**
   * Handles a connection from a same-named but different cluster that counts this node as a member. Returns a
   * fatal error if this node is alone, which means that it started afresh after losing its folder.
   */
  countedBy(nodeId: number): LostDataError | undefined {
    if (this.#others().length > 0) return undefined
    const { nodeId: self } = this.#options
    return new LostDataError(
      `node ${nodeId} counts node ${self} as a member of an earlier cluster of this name, but this folder belongs to a ` +
        `new cluster: rebuild node ${self} from the others, or, to discard the earlier cluster, stop its nodes ` +
        'first',
    )
  }

  #look(): void {
    if (!this.#isFounding || this.awaited.length > 0) return
    this.#isFounding = false
    this.#options.founded()
  }

  #isNoted(nodeId: number): boolean {
    if (this.#underWay.has(nodeId)) return false
    return this.#options.groups.every(({ addresses }) => {
      const member = addresses.get(nodeId)
      return member === undefined || member.incarnation !== undefined
    })
  }

  #others(): readonly number[] {
    const all = new Set(this.#options.groups.flatMap(({ addresses }) => [...addresses.keys()]))
    all.delete(this.#options.nodeId)
    return [...all]
  }
}
