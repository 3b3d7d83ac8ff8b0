/** Gives a server the archives that operators download. The code that writes them is loaded on first use. */
import type { Clock } from '../../lib/runtime/clock.ts'
import type { OpenBackup, ServerOptions } from '../../server/index.ts'
import type { BackupSource } from '../../state-cluster/index.ts'
import { BackupError } from './backup-error.ts'
import type { BackupConfig } from './settings.ts'
import type { Deployment } from './snapshot.ts'
import type { Bytes } from './streams.ts'

export interface DownloadOptions {
  readonly config: BackupConfig
  readonly deployment: Deployment
  readonly clock: Clock
  readonly openState: () => Promise<Bytes>
}

/** Returns the server's options. A member's `config` can change while it runs. */
export function backupDownloads(
  options: DownloadOptions,
): Pick<ServerOptions, 'offersBackups' | 'openBackup'> {
  return { offersBackups: () => options.config.backupDownloads, openBackup: () => openArchive(options) }
}

export async function openArchive({
  clock,
  config,
  deployment,
  openState,
}: DownloadOptions): ReturnType<OpenBackup> {
  const [{ writeArchive }, { loadEncryption }, { snapshotEntries }] = await Promise.all([
    import('./archive.ts'),
    import('./encryption.ts'),
    import('./snapshot.ts'),
  ])
  const encrypt = await loadEncryption({ recipient: config.backupRecipient })
  const state = await openState()
  const archive = writeArchive(snapshotEntries({ ...deployment, state, nowMs: clock.nowMs() }))
  return {
    body: encrypt?.(archive) ?? archive,
    extension: encrypt === undefined ? 'tar.gz' : 'tar.gz.age',
  }
}

export async function openLocalState(source: BackupSource): Promise<Bytes> {
  const state = await source.openSnapshot()
  if (state === undefined) throw new BackupError('this node has not caught up with a leader')
  return state
}
