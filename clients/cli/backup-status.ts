/** `martillo house backup` and `martillo house end-drill`. */

import type { Command } from 'commander'
import type { BackupHealth, BackupStatusBody } from '../../protocol/operating/backup.ts'
import { apiOf } from '../core/api/index.ts'
import { type Io, printJson, printLine } from './io.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { facts, plain } from './text.ts'

function describeBackup({ checkedAt, problem = '', state }: BackupHealth): string {
  const check = `last good check: ${checkedAt === undefined ? 'none yet' : new Date(checkedAt).toISOString()}`
  return {
    off: 'no continuous backup: set MARTILLO_BACKUP_TO',
    unknown: 'unknown: this server reaches no state node through MARTILLO_BACKUP_NODES',
    starting: `not ready to be restored yet; ${check}`,
    good: `whole; ${check}`,
    failing: `failing: ${plain(problem)}; ${check}`,
  }[state]
}

export function describeDrill(reason: NonNullable<BackupStatusBody['drill']>): string {
  const toEnd = 'If this copy replaces the original, stop the original and run martillo house end-drill'
  const why = {
    setting: 'MARTILLO_DRILL or --drill is set. Restart without it to end drill mode',
    requested: `this copy was restored with --drill. ${toEnd}`,
    source_running: `the original was running when this copy started. ${toEnd}`,
    source_unknown: `this copy could not find out whether the original is running. ${toEnd}`,
    checking: `this copy is still waiting for a sign of life from the original, for about a minute. ${toEnd}`,
    replaced:
      'a restored copy has replaced this deployment. It takes no bid and closes no lot. To overrule that, stop the copy and run martillo house end-drill',
  }[reason]
  return `nothing is sent, charged, shipped or backed up, because ${why}`
}

export function registerBackupStatus(house: Command, io: Io): void {
  const run = (method: 'showBackupStatus' | 'endDrill') => async (options: TargetOptions) => {
    const target = new Target(options, io)
    const status = await apiOf(target.http(await target.requireManagingToken()))[method]()
    if (target.isJson) return printJson(io, status)
    const { continuous, drill } = status
    printLine(
      io,
      facts([
        ['backup', describeBackup(continuous)],
        ['drill mode', drill === undefined ? 'off' : describeDrill(drill)],
      ]),
    )
  }
  withTargetOptions(
    house.command('backup').description("show the continuous backup's last check, and drill mode"),
  )
    .addHelpText('after', '\nExample:\n  $ martillo house backup')
    .action(run('showBackupStatus'))
  withTargetOptions(
    house.command('end-drill').description('confirm that this restored copy is the real deployment now'),
  )
    .addHelpText(
      'after',
      `
Stop the original first; on a replaced server, stop the copy, whose changes are not carried over.
This is final: everything that waited in drill mode is then sent, charged and shipped.

Example:
  $ martillo house end-drill`,
    )
    .action(run('endDrill'))
}
