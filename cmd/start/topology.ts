/** Everything in which a single server and a member differ. `martillo start` chooses one of them, once. */

import type { ContinuousBackupOptions } from '../../deployment/backup/continuous-backup.ts'
import type { FolderDrill } from '../../deployment/backup/folder-drill.ts'
import type { BackupConfig } from '../../deployment/backup/settings.ts'
import type { Bytes } from '../../deployment/backup/streams.ts'
import type { CertificateKeeper } from '../../deployment/certificates/certificate-keeper.ts'
import type { MemberNotifications } from '../../deployment/members/notifications.ts'
import type { Inheritance } from '../../deployment/settings/inherited-settings.ts'
import type { SettingsStore } from '../../deployment/settings/saved-settings.ts'
import type { OwnData } from '../../deployment/upgrade/upgrade-backup.ts'
import type { Drill } from '../../lib/runtime/drill.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import type { Heartbeats } from '../../monitor/index.ts'
import type { BackupHealth } from '../../protocol/operating/backup.ts'
import type { RunningServer, ServerOptions } from '../../server/index.ts'
import type { Cluster } from '../../state-cluster/index.ts'
import type { logSpans } from '../wiring/traces.ts'
import type { Options } from './settings.ts'

/** Starts the state and the certificate. The topology starts its other services with the same `start`. */
export type StartTopology = (
  start: StartService,
  options: Options,
  onTraces: ReturnType<typeof logSpans>,
) => Promise<Topology>

/** The methods are in the order of their calls. Each topology leaves out the parts that it does not need. */
export interface Topology {
  /** The machine's own settings, and those that it inherits. */
  readonly config: Options['config']
  /** The replicated state, in this process or behind a link. */
  readonly cluster: Cluster & { readonly clusterId: string }
  readonly certificate: CertificateKeeper | undefined
  readonly serverId: string
  /** Whether other machines hold the same data. */
  readonly isShared: boolean
  /** Absent if the data is shared. */
  readonly ownData?: OwnData
  /** Added to the line that the process prints at startup. */
  readonly facts?: { readonly member: string }
  readonly settingsStore?: SettingsStore
  readonly inheritance: Inheritance

  startBackup(options: BackupParts): Promise<RunningBackup>
  /** Opens a snapshot of the state, for an archive. */
  openState(): Promise<Bytes>
  /** Resolves when every group has the floor of features. No command may be sent before. */
  reachFloor(): Promise<void>
  startPictures?(folder: string): Promise<ServerOptions['pictureStores']>
  shareNotifications?(): MemberNotifications
  /** Resolves with the server's options that depend on the topology. */
  prepareServer(
    drill: Drill,
  ): Promise<Pick<ServerOptions, 'isSecondSite' | 'listSigners' | 'members' | 'metrics' | 'readServerUrls'>>
  reportToMonitors?(server: RunningServer): Pick<Heartbeats, 'close' | 'leave'>
  /** Without monitors, the server takes over the work of any earlier servers. */
  takeOver?(): Promise<void>
  /** Tells clients of the server, once every service runs. */
  announce?(server: RunningServer): Promise<void>
}

type BackupParts = Omit<ContinuousBackupOptions, 'config' | 'source'> & { readonly folder: FolderDrill }

interface RunningBackup {
  switchTo(config: BackupConfig): Promise<void>
  startShipping(): Promise<void>
  readHealth(): BackupHealth | Promise<BackupHealth>
  /** A member has neither: its replica process stops its own backup, and there is no embedded PostgreSQL. */
  stop?(): Promise<void>
  releasePostgres?(): Promise<void>
}
