/**
 * Streams a backup to an operator, shows the continuous backup's health, and ends drill mode. The process that runs the server
 * supplies all three.
 *
 * A failure after the response has started drops the connection, so a client never takes a part for the whole.
 */
import { Readable } from 'node:stream'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { type Drill, noDrill } from '../../../lib/runtime/drill.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { BackupHealth, BackupStatusBody } from '../../../protocol/operating/backup.ts'
import { subjectOf } from '../auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../http/answers.ts'
import { identityOf } from '../http/call-parts.ts'
import type { Handlers } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'

/**
 * Concurrent backup downloads (`overloaded`). Each holds a view of the store, which keeps the data file from reusing
 * pages.
 */
const downloadsMax = 2

/** Rejects with a message for the operator. `body` does no work until it is read. */
export type OpenBackup = () => Promise<{
  readonly body: AsyncIterable<Uint8Array>
  readonly extension: string
}>

export interface BackupContext {
  readonly clock: Clock
  readonly logger: Logger
  /** Absent if this server offers no backups. */
  readonly openBackup?: OpenBackup | undefined
  readonly offersBackups?: (() => boolean) | undefined
  readonly readBackupHealth?: (() => Promise<BackupHealth>) | undefined
  readonly drill?: Drill | undefined
}

/** The transport ends a stream prematurely when its client has left or has stopped reading. */
function describeFailure(
  error: NodeJS.ErrnoException,
): { readonly reason: string } | { readonly error: Error } {
  return error.code === 'ERR_STREAM_PREMATURE_CLOSE'
    ? { reason: 'the connection to the client was closed or stalled' }
    : { error }
}

export function backupHandlers({
  clock,
  logger,
  offersBackups,
  openBackup,
  readBackupHealth,
  drill = noDrill,
}: BackupContext): Pick<Handlers, 'downloadBackup' | 'showBackupStatus' | 'endDrill'> {
  let downloads = 0
  async function showBackupStatus(): Promise<HttpAnswer> {
    const continuous = (await readBackupHealth?.()) ?? { state: 'unknown' }
    const { reason } = drill
    return jsonAnswer(200, { continuous, ...(reason && { drill: reason }) } satisfies BackupStatusBody)
  }
  return {
    showBackupStatus,
    async endDrill() {
      if (drill.reason === 'setting')
        return problemAnswer('state_changed', {
          detail: 'drill mode comes from MARTILLO_DRILL or --drill: restart without it',
        })
      try {
        await drill.end()
      } catch (error) {
        return problemAnswer('unavailable', { detail: (error as Error).message })
      }
      return await showBackupStatus()
    },
    async downloadBackup(call) {
      if (openBackup === undefined || offersBackups?.() === false)
        return problemAnswer('not_found', {
          detail:
            'backup downloads are turned off (MARTILLO_BACKUP_DOWNLOADS), or this server of a cluster has no MARTILLO_BACKUP_NODES',
        })
      if (downloads >= downloadsMax)
        return problemAnswer('overloaded', { detail: 'other backups are being downloaded: try again later' })
      const subject = subjectOf(identityOf(call))
      downloads += 1
      try {
        const { body, extension } = await openBackup()
        const stream = Readable.from(body, { objectMode: false })
          .on('error', (error) =>
            logger.warn('backup_download_failed', { subject, ...describeFailure(error) }),
          )
          .on('end', () => logger.info('backup_downloaded', { subject, address: call.address }))
          .on('close', () => (downloads -= 1))
        const time = new Date(clock.nowMs()).toISOString().slice(0, 19).replaceAll(':', '-')
        const headers = {
          'Content-Type': 'application/octet-stream',
          'Content-Disposition': `attachment; filename="martillo-${time}Z.${extension}"`,
          'Cache-Control': 'no-store',
        }
        return { status: 200, headers, body: '', stream }
      } catch (error) {
        downloads -= 1
        logger.warn('backup_download_failed', { subject, error })
        return problemAnswer('unavailable', { detail: (error as Error).message })
      }
    },
  }
}
