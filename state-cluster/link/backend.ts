/**
 * The interface between `LinkService` and the replicas of its process.
 *
 * A read sees the local applied state at one moment. A watcher receives an entry before any read reflects it.
 *
 * Source: ARCHITECTURE.md, "The life of a bid"; docs/internals/spec.md LINK9.
 */

import type { Address } from '../../lib/wire/stream.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { BatchOutcome, Cluster, ClusterStatus } from '../cluster.ts'
import type { Command } from '../machine/index.ts'
import type { CommandBatch } from '../replica/command-batch.ts'
import type { GroupWatcher, LeaderView } from '../replica/feed.ts'

export type ProposeOutcome =
  /** One outcome for each batch, in order. All replies are applied at `index`. */
  | { readonly kind: 'done'; readonly index: number; readonly outcomes: readonly BatchOutcome[] }
  /** Nothing was proposed. */
  | ({ readonly kind: 'not_leader' } & LeaderView)

/** A member of the cluster, and the address of its link. */
export interface Member {
  readonly nodeId: number
  readonly address: Address
}

/** `read` answers from the local applied state. */
export interface LinkBackend extends Pick<Cluster, 'read'> {
  readonly groups: readonly GroupId[]
  /**
   * Whether a command may enter the log of a group that this node leads. If not, its refusal is logged
   * instead. Throws ClusterError `unavailable` while that cannot be decided yet.
   */
  admits(groupId: GroupId, command: Command): boolean
  /** Proposes the batches, in order. A rejection by the machine is a reply. */
  propose(groupId: GroupId, batches: readonly CommandBatch[]): Promise<ProposeOutcome>
  /**
   * Returns the index that a linearizable read must wait for, once a majority has confirmed this node as
   * leader. Returns `undefined` if it is not the leader or was not confirmed.
   */
  readIndex(groupId: GroupId): Promise<number | undefined>
  /** Whether the group commits and applies entries now. `undefined`: this node is not its leader. */
  probe(groupId: GroupId): Promise<boolean | undefined>
  /** Whether the replica cannot get past an entry without an operator. */
  isStalled(groupId: GroupId): boolean
  appliedIndex(groupId: GroupId): number
  leader(groupId: GroupId): LeaderView
  /** Calls the watcher from now on. Returns the function that ends the watch. */
  watch(groupId: GroupId, watcher: GroupWatcher): () => void
  status(): ClusterStatus
  /** Numbers of the features that are on in some group. */
  features(): readonly number[]
  members(): readonly Member[]
}
