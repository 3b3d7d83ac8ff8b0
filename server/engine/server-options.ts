/** The options and the result of `startEngine`. */

import type { Clock } from '../../lib/runtime/clock.ts'
import type { Drill } from '../../lib/runtime/drill.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import type { OutsideCalls } from '../../lib/runtime/outside-calls.ts'
import type { Traces } from '../../lib/runtime/traces.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { EarlierSigners } from '../../protocol/ledger/checkpoint.ts'
import type { BackupHealth } from '../../protocol/operating/backup.ts'
import type { Cluster } from '../../state-cluster/engine.ts'
import type { ServerConfig } from './config.ts'
import type { OpenBackup } from './deployment/backup-routes.ts'
import type { MemberAdmin } from './deployment/member-routes.ts'
import type { Notifications } from './jobs/notification-routes.ts'
import type { NotificationSink } from './jobs/notification-sink.ts'
import type { ServerUrl } from './server-urls.ts'
import type { Edge } from './transport/socket.ts'

export interface EngineOptions {
  readonly config: ServerConfig
  readonly cluster: Cluster
  readonly clock: Clock
  /** Returns a number in [0, 1), for jitter. */
  readonly random: () => number
  readonly logger: Logger
  readonly metrics: Metrics
  /** Without a sink, this server publishes no notifications, and they stay in the outbox. */
  readonly sink?: NotificationSink
  /** While this returns true, the server publishes the entries of all servers, and otherwise none. Default: its own. */
  readonly publishesForAll?: () => boolean
  /** If absent, web push and dead letters are unavailable. */
  readonly notifications?: Notifications | undefined
  /** Returns the secret that signs a buyer's notifications. If absent, registration returns no secret. */
  readonly webhookSecretOf?: (signer: string) => string
  /** Absent if after-sale is off. */
  readonly orderDesk?: FindOrderDesk
  /** By default, clients' trace contexts are propagated but no spans are recorded. */
  readonly traces?: Traces
  /** Absent if this server offers no backups. */
  readonly openBackup?: OpenBackup
  /** While this returns false, `openBackup` counts as absent. */
  readonly offersBackups?: () => boolean
  /** Absent if this server knows nothing about the continuous backup. */
  readonly readBackupHealth?: () => Promise<BackupHealth>
  /** Runs before new features are switched on. If it rejects, they stay off, and the operator sees its message. */
  readonly beforeUpgrade?: () => Promise<void>
  /** Says what keeps the features of this release off, if anything does. */
  readonly readUpgradeWait?: () => UpgradeWait | undefined
  /** The sets of members that have signed the ledger. */
  readonly listSigners?: () => readonly PastSigners[]
  /** Absent unless this server is a member. */
  readonly members?: MemberAdmin | undefined
  /** While this returns true, the server is not ready, because it seems to be a member that has lost its data. */
  readonly isSecondSite?: () => boolean
  /** In drill mode, notifications stay in the outbox, and neither the mail server nor Stripe is called. */
  readonly drill?: Drill
  /** Returns the current address of every server, this one included. It is called often. Default: `config.serverUrls`. */
  readonly readServerUrls?: () => readonly ServerUrl[]
  /** The folder of the built web client. If it is unset or missing, no pages are served. */
  readonly webDir?: string
  /** Records how calls to outside services end. Without it, the readiness checks leave those services out. */
  readonly outside?: OutsideCalls | undefined
}

export interface UpgradeWait {
  readonly cause: 'held' | 'outdated' | 'settling' | 'backup_failing'
  /** By cause: the hold's release, the names of the processes, the time of the switch, or the whole message. */
  readonly detail: string
  /** The features have been off for a day. */
  readonly isOverdue: boolean
}

/** `size` is absent while they still sign. */
export type PastSigners = Omit<EarlierSigners, 'size'> & { readonly size?: number | undefined }

export interface RunningEngine {
  /** Where clients connect, as `http://127.0.0.1:8080`. */
  readonly url: string
  /** The HTTP transport that serves them. */
  readonly carrier: Edge['carrier']
  /**
   * Starts a graceful shutdown: the server reports that it is not ready and sends `drain` to every socket.
   * After the grace period, or when no socket is left, it stops accepting connections and closes the
   * remaining sockets with 1012. Later calls wait for the first.
   */
  drain(): Promise<void>
  /** Stops everything. There is no grace period unless `drain` was called first. */
  close(): Promise<void>
  /** Returns the report for the monitors: the number of sockets, and the ownership epoch in each group. */
  load(): ServerLoad
  /** Whether the server should get traffic: every group has a leader, and the server is not draining. */
  isReady(): boolean
}

export interface ServerLoad {
  readonly sockets: number
  /** Present while the server cannot reach the state nodes. */
  readonly isCutOff?: true
  readonly epochs: readonly { readonly groupId: GroupId; readonly epoch: number }[]
}

/** Lets an audit find the auction of an order. It returns `undefined` until the after-sale services are ready. */
export type FindOrderDesk = () =>
  | { order(id: string): Promise<{ readonly auctionId: string } | undefined> }
  | undefined
