/** The health of the continuous backup, and drill mode. Source: docs/internals/spec.md BACKUP8 to BACKUP10. */
import { z } from 'zod'
import { count, instantMs } from '../values/fields.ts'

export const backupHealth = z.strictObject({
  state: z
    .enum(['off', 'starting', 'good', 'failing', 'unknown'])
    .describe(
      '`off`: there is no destination. `unknown`: this server of a cluster cannot ask the state nodes',
    ),
  lagMs: count.exactOptional().describe('How much a restore would lose now'),
  checkedAt: instantMs.exactOptional().describe('The last check that found the backup whole'),
  problem: z.string().exactOptional().describe('Why the backup is failing'),
})
export type BackupHealth = z.infer<typeof backupHealth>

/** 200 of GET /house/backup and POST /house/end-drill. */
export const backupStatus = z.strictObject({
  continuous: backupHealth,
  drill: z
    .enum(['setting', 'requested', 'source_running', 'source_unknown', 'checking', 'replaced'])
    .exactOptional()
    .describe(
      'Why the deployment is in drill mode, if it is. `checking` ends by itself unless the original responds. With `replaced`, it also refuses bids and other changes',
    ),
})
export type BackupStatusBody = z.infer<typeof backupStatus>
