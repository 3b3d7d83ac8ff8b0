/** What a server is given when it starts, and what the caller gets back. */

import type { Clock } from '../lib/runtime/clock.ts'
import type { Logger } from '../lib/runtime/logger.ts'
import type { Metrics } from '../lib/runtime/metrics.ts'
import type { Traces } from '../lib/runtime/traces.ts'
import type { GroupId } from '../protocol/ids.ts'
import type { Cluster } from '../state-cluster/index.ts'
import type { ServerConfig } from './config.ts'
import type { OrderDesk } from './http/after-sale-routes.ts'
import type { OpenBackup } from './http/backup-routes.ts'
import type { Notifications } from './http/notification-routes.ts'
import type { SearchLogs } from './http/report-routes.ts'
import type { NotificationSink } from './jobs/publisher.ts'

export interface ServerOptions {
  readonly config: ServerConfig
  readonly cluster: Cluster
  readonly clock: Clock
  /** 0 to below 1, for jitter. */
  readonly random: () => number
  readonly logger: Logger
  readonly metrics: Metrics
  /** Absent: this server publishes no notifications; they stay in the outbox. */
  readonly sink?: NotificationSink
  /** Absent: no web push, and no dead letters. */
  readonly notifications?: Notifications
  /** The secret that signs a buyer's notifications. Absent: registration returns none. */
  readonly webhookSecretOf?: (signer: string) => string
  /** Orders after a sale, `undefined` until they can be asked for. Absent: this house has none. */
  readonly orderDesk?: () => OrderDesk | undefined
  /** Default: contexts of clients are handed on, and no spans are made. */
  readonly traces?: Traces
  /** Absent: this server has no access to logs. */
  readonly searchLogs?: SearchLogs
  /** Absent: this server offers no backups. */
  readonly openBackup?: OpenBackup
  /** Folder of the built web page. Absent or missing: none is served. */
  readonly webDir?: string
}

export interface RunningServer {
  /** Where clients connect, as `http://127.0.0.1:8080`. */
  readonly url: string
  /**
   * Stops serving: the server is not ready, and `drain` goes to every socket. After the grace, or when no socket is
   * left, it accepts no new connections and closes the remaining sockets with 1012. Further calls await the first.
   */
  drain(): Promise<void>
  /** Stops everything, without grace unless drained before. */
  close(): Promise<void>
  /** The report to the monitors: number of sockets, and the epoch in each group. */
  load(): ServerLoad
  /** Whether clients should come: every group has a leader, and the server does not drain. */
  isReady(): boolean
}

export interface ServerLoad {
  readonly sockets: number
  readonly epochs: readonly { readonly groupId: GroupId; readonly epoch: number }[]
}
