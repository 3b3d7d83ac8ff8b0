/** The parts of a member's replica process, in the order in which they start. */

import type { Logger } from '../../lib/runtime/logger.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import type { Timing } from '../../lib/wire/timing.ts'
import type { RemoteCluster, StateNode } from '../../state-cluster/index.ts'
import type { CallClient } from './calls.ts'
import type { OwnCondition } from './condition.ts'
import type { Directory } from './directory.ts'
import type { Greetings } from './greetings.ts'
import type { MemberNetwork } from './network.ts'
import type { ParentLink } from './parent-link.ts'
import type { MemberPort } from './port.ts'
import type { ReplicaSettings } from './replica-messages.ts'
import type { SharedRecord } from './shared-record.ts'

export interface ReplicaContext {
  readonly settings: ReplicaSettings
  readonly parent: ParentLink
  readonly timing: Timing
  readonly logger: Logger
  readonly metrics: Metrics
  readonly onFatal: (error: unknown) => void
}

export interface Presence {
  readonly directory: Directory
  readonly network: MemberNetwork
  readonly client: CallClient
  readonly port: MemberPort
  readonly greetings: Greetings
  readonly version: string
  readonly condition: OwnCondition
  /** Tells the main process of any change among the members. */
  readonly report: () => void
}

/** What a further service of the replica process can build on. */
export interface ReplicaParts extends ReplicaContext, Presence {
  readonly self: { readonly name: string; readonly nodeId: number }
  readonly dataDir: string
  readonly clusterId: string
  /** Undefined while the disk is full. */
  readonly node: () => StateNode | undefined
  readonly cluster: RemoteCluster
  readonly record: SharedRecord
  readonly calls: Pick<MemberPort, 'handle'>
  readonly clock: Timing['clock']
}
