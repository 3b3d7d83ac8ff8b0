/**
 * The shared objects that every host of a run is given, such as the scheduler, network and ledger. It does
 * not refer to the classes that depend on it; run-parts.ts adds those.
 */

import type { MemoryWires } from '../../lib/wire/memory-stream.ts'
import type { Address } from '../../lib/wire/stream.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { Applied, MachineEntry, State } from '../../state-cluster/machine/index.ts'
import type { Replica } from '../../state-cluster/replica/replica.ts'
import type { Members } from '../../state-cluster/storage/member-record.ts'
import type { CheckedGroup } from './checked-group.ts'
import type { Checks } from './checks.ts'
import type { HostClock } from './clock.ts'
import type { Counts } from './counts.ts'
import type { SimDisk } from './disk.ts'
import type { History } from './history.ts'
import type { Network } from './network.ts'
import type { SimOptions } from './options.ts'
import type { Plant } from './planted.ts'
import type { Process } from './process.ts'
import type { World } from './world.ts'

/** A state node as another one reaches it over the network. */
interface ReachableNode {
  readonly id: number
  readonly host: string
  readonly clock: HostClock
  readonly disk: Pick<SimDisk, 'asideCount' | 'damage'>
  /** One replica per group. Empty while the node is down. */
  readonly replicas: readonly Replica[]
}

export interface RunContext {
  readonly world: World
  readonly options: SimOptions
  readonly plant: Plant | undefined
  readonly counts: Counts
  readonly checks: Checks
  /** By group id. */
  readonly groups: readonly CheckedGroup[]
  /** See bugs.ts. */
  readonly bugs: {
    readonly hasInjected: boolean
    readonly isActive: boolean
    strike(nodeId: number, state: State, entry: MachineEntry, applied: Applied): void
  }
  readonly history: History
  readonly network: Network
  readonly wires: MemoryWires
  /** The process on each host. */
  readonly processes: Map<string, Process>
  /** The first members. */
  readonly founders: Members
  /** Includes nodes that were added later and nodes that were retired. */
  readonly nodes: readonly ReachableNode[]
  /** The addresses of all present nodes, as given to a process at its start. */
  addresses(): Members
  monitorAddresses(): readonly Address[]
  /** Returns the group that holds an auction or, without an id, the group that holds the buyers. */
  groupOf(auctionId?: string): CheckedGroup
  /** Called when a replica has applied a membership change or installed a snapshot. */
  membersChanged(replica: Replica): void
  /** Called when a node sends a message that only leaders send. */
  leads(groupId: GroupId, nodeId: number, term: number): void
  receivesSnapshot(nodeId: number): void
  votes(nodeId: number): void
  /** Called when a node's folder has become unusable. */
  lost(nodeId: number): void
  /** Called when a process exits on its own, to schedule its restart. */
  restartLater(nodeId: number): void
  /** An error was thrown that no code handles. */
  fail(error: unknown): void
}
