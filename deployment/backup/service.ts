/** Starts the continuous backup as a service of a process. Its code is loaded only if a destination is set. */
import type { Service } from '../../lib/runtime/services.ts'
import { deadlines } from '../process/settings.ts'
import type { ContinuousBackup, ContinuousBackupOptions } from './continuous-backup.ts'

/** The backup ships nothing until its `start` is called. Stop it before the node that it reads. */
export function backupService(options: ContinuousBackupOptions): Service<ContinuousBackup | undefined> {
  const { backupTo } = options.config
  return {
    ...deadlines,
    name: 'backup',
    async start() {
      if (backupTo === undefined) return undefined
      return await (await import('./continuous-backup.ts')).ContinuousBackup.open(backupTo, options)
    },
    stop: async (backup) => await backup?.stop(),
  }
}
