/** The options and the result of `startServer`. */

import type { Mailer } from '../lib/mail/mailer.ts'
import type { MailConfig } from '../lib/mail/settings.ts'
import type { Clock } from '../lib/runtime/clock.ts'
import type { Drill } from '../lib/runtime/drill.ts'
import type { Logger } from '../lib/runtime/logger.ts'
import type { Metrics } from '../lib/runtime/metrics.ts'
import type { Traces } from '../lib/runtime/traces.ts'
import type { BackupHealth } from '../protocol/backup.ts'
import type { GroupId } from '../protocol/ids.ts'
import type { Cluster } from '../state-cluster/index.ts'
import type { ServerConfig } from './engine/config.ts'
import type { OpenBackup } from './engine/deployment/backup-routes.ts'
import type { Notifications } from './engine/jobs/notification-routes.ts'
import type { NotificationSink } from './engine/jobs/publisher.ts'
import type { OrderDesk } from './office/after-sale/routes.ts'
import type { SitePoster } from './office/marketplace/site-webhooks.ts'
import type { SearchLogs } from './office/reports/routes.ts'
import type { OfficeSetup } from './office/setup/setup-routes.ts'

export interface ServerOptions {
  readonly config: ServerConfig
  readonly cluster: Cluster
  readonly clock: Clock
  /** Returns a number in [0, 1), for jitter. */
  readonly random: () => number
  readonly logger: Logger
  readonly metrics: Metrics
  /** Without a sink, this server publishes no notifications, and they stay in the outbox. */
  readonly sink?: NotificationSink
  /** The mailer of a notifier in the same process, which closes it. Default: the server creates its own. */
  readonly mailer?: Mailer | undefined
  /** If absent, the site's webhooks are unavailable. The server closes it. */
  readonly sitePoster?: SitePoster | undefined
  /** If absent, web push and dead letters are unavailable. */
  readonly notifications?: Notifications
  /** Returns the secret that signs a buyer's notifications. If absent, registration returns no secret. */
  readonly webhookSecretOf?: (signer: string) => string
  /**
   * Returns the client for after-sale queries, or `undefined` until it is ready. Absent if after-sale is off.
   */
  readonly orderDesk?: () => OrderDesk | undefined
  /** By default, clients' trace contexts are propagated but no spans are recorded. */
  readonly traces?: Traces
  /** Absent if this server has no access to logs. */
  readonly searchLogs?: SearchLogs
  /** Absent if this server offers no backups. */
  readonly openBackup?: OpenBackup
  /** Absent if this server knows nothing about the continuous backup. */
  readonly readBackupHealth?: () => Promise<BackupHealth>
  /** Absent if the office cannot change this server's settings. */
  readonly setup?: OfficeSetup
  /** Says why the last attempt to renew the certificate failed, if it did. */
  readonly readRenewalProblem?: () => string | undefined
  /** Runs before new features are switched on. If it rejects, they stay off, and the operator sees its message. */
  readonly beforeUpgrade?: () => Promise<void>
  /** In drill mode, notifications stay in the outbox, and neither the mail server nor Stripe is called. */
  readonly drill?: Drill
  /** The folder of the built web client. If it is unset or missing, no pages are served. */
  readonly webDir?: string
}

export interface RunningServer {
  /** Where clients connect, as `http://127.0.0.1:8080`. */
  readonly url: string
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
  /** Follows a change of the `mailer` in the options. */
  changeMail(config: MailConfig, mailer: Mailer | undefined): void
  /** Work in flight with the previous key is abandoned, as at a restart. */
  changeCards(config: Pick<ServerConfig, 'stripeKey' | 'stripeWebhookSecret'>): void
}

export interface ServerLoad {
  readonly sockets: number
  readonly epochs: readonly { readonly groupId: GroupId; readonly epoch: number }[]
}
