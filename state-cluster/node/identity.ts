/**
 * Which data folder each node has, and what follows from another one.
 *
 * A node with another folder could vote twice in a term, or not know what it has acknowledged.
 *
 *   founding:  each founder notes every other's incarnation ─► reports it (`acquainted`) ─► all have: takes part
 *   joining:   the membership change that adds a node names its incarnation
 *   later:     a hello with another incarnation is refused; a node that is refused ends
 *
 * Invariant: nobody takes part in a vote or an acknowledgement before every node that counts it has noted its
 * incarnation durably, in the record that makes it a member. So a folder in the place of a lost one is known as
 * another to all who relied on the lost one. Older states of one folder are for own-promise.ts and the replica.
 * Source: docs/reference/spec.md IDENT1 to IDENT5; docs/internals/raft.md, duty 11.
 */

import type { Hello, Refusal } from '../../lib/wire/handshake.ts'
import type { Members } from '../storage/member-record.ts'

/** The members of one group. */
interface GroupOfMembers {
  readonly addresses: Members
  /** The entry as of which they are the members. */
  readonly applied: { readonly appliedIndex: number }
  noteIncarnation(nodeId: number, incarnation: string): Promise<void>
}

export interface IdentitiesOptions {
  readonly nodeId: number
  readonly incarnation: string
  readonly isFounding: boolean
  readonly groups: readonly GroupOfMembers[]
  /** This node has noted a node's incarnation durably. */
  readonly noted: (nodeId: number, incarnation: string) => void
  /** Every founder knows every other: this node may take part. Called once, in a founding. */
  readonly founded: () => void
  /** A write has failed. */
  readonly failed: (error: unknown) => void
}

/** This node's folder is not what the others rely on: nothing may be served from it. */
export class LostDataError extends Error {
  override readonly name = 'LostDataError'
  readonly code = 'data_lost'
  readonly retryable = false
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

  /** By group: the entry as of which this folder is a member, as far as its own record says; otherwise 0. */
  get memberAsOf(): readonly number[] {
    const { groups, incarnation, nodeId } = this.#options
    return groups.map(({ addresses, applied }) =>
      addresses.get(nodeId)?.incarnation === incarnation ? applied.appliedIndex : 0,
    )
  }

  /**
   * Why a node is not the one that the members' record names, if so. A node whose own record is newer has been rebuilt
   * while this one was away: if it leads, this one learns of that from nobody else.
   *
   * `isReplayed`: the record names all that this node's log had named at its start; until then it may name a folder
   * that was lost and replaced.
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

  /** Whether what a node says may count: not before its incarnation is noted, where the log has not named it. */
  isTaken(nodeId: number): boolean {
    return !this.#isFounding && (!this.isMember(nodeId) || this.#isNoted(nodeId))
  }

  /** A node is connected, with this folder; also after the members have changed. */
  met(nodeId: number, incarnation: string): void {
    if (this.#underWay.has(nodeId)) return
    // What is noted stays noted: a message that is dropped may be a snapshot's, whose rows would wait for it for ever.
    if (!this.#isNoted(nodeId)) this.#underWay.add(nodeId)
    const { groups, noted, failed } = this.#options
    Promise.all(groups.map((group) => group.noteIncarnation(nodeId, incarnation))).then(() => {
      this.#underWay.delete(nodeId)
      if (this.isMember(nodeId)) noted(nodeId, incarnation)
      this.#look()
    }, failed)
  }

  /** A node has noted this one durably. */
  acquainted(nodeId: number): void {
    if (!this.isMember(nodeId)) return
    this.#knownTo.add(nodeId)
    this.#refusing.delete(nodeId)
    this.#look()
  }

  /** A node refuses this one because of its folder. Gives the end of this one, where that is certain. */
  refusedBy(nodeId: number): LostDataError | undefined {
    const others = this.#others()
    // A node that joins and is no member yet has promised nothing: it waits until the old one has left. A founder can
    // be known to members alone of a cluster that has begun, and those of its own list may have left it long ago.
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
   * A node of another cluster of this name has dialled this one as one of its members. Gives the end of this one where
   * it is alone: it began anew in the place of a folder that is lost.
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
