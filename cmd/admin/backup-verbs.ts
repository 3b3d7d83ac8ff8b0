/** The options and help of `martillo backup`, `restore` and `backup-key`. Their code is loaded when one of them runs. */
import { type Command, Option } from 'commander'
import { withTargetOptions } from '../../clients/cli/index.ts'
import type { BackupOptions } from './backup-command.ts'
import type { RestoreCommandOptions } from './restore-command.ts'
import { withPurposeOptions } from './restore-purpose.ts'
import { asFailures, type Shell } from './shell.ts'

const jsonHelp = 'print machine-readable lines'

/** The options with which `restore` and `verify` read a backup. */
export function withBackupReadOptions(command: Command): Command {
  return command
    .option('--identity <file>', 'decrypt a backup with the private key in this file')
    .option('--passphrase-file <file>', 'decrypt a backup with the passphrase in this file')
    .option(
      '--at <time>',
      'of a continuous backup: stop at this time, as 2027-03-01T18:30:00Z (default: the latest entry)',
    )
    .option('--prefix <name>', 'of a continuous backup that holds several deployments: which one')
}

export function registerBackupCommands(program: Command, shell: Shell): void {
  withTargetOptions(program.command('backup <file>'))
    .description('write the state, pictures, keys and orders of a running deployment to one file')
    .option(
      '--health <urls>',
      "for a cluster: the state nodes' health addresses, separated by commas (MARTILLO_BACKUP_NODES)",
    )
    .option('--recipient <key>', 'encrypt to this public key (MARTILLO_BACKUP_RECIPIENT)')
    .addOption(
      new Option('--passphrase-file <file>', 'encrypt with the passphrase in this file').conflicts(
        'recipient',
      ),
    )
    .addHelpText(
      'after',
      `
An existing file is never overwritten.
Examples:
  $ martillo backup monday.tar.gz
  $ martillo backup monday.tar.gz.age --passphrase-file passphrase.txt
  $ martillo backup monday.tar.gz --health http://10.0.0.1:9090,http://10.0.0.2:9090`,
    )
    .action((file: string, options: BackupOptions) =>
      asFailures(async () => (await import('./backup-command.ts')).runBackup(file, options, shell)),
    )
  withBackupReadOptions(withPurposeOptions(program.command('restore <backup>')))
    .description(
      'create a data folder from a backup file, or from the folder or s3:// address of a continuous backup',
    )
    .requiredOption('--data <folder>', 'the new data folder; it must be empty or absent')
    .option('--cluster <name>', 'for a cluster: its new name, which must differ from the old one')
    .option('--node-id <number>', 'for a cluster: the node that will use this folder', '1')
    .option('--members <list>', 'for a cluster: all members, as 1=host:port,2=host:port,3=host:port')
    .option('--json', jsonHelp)
    .addHelpText(
      'after',
      `
Give --live or --drill. At a terminal, the command asks if both are missing.
Examples:
  $ martillo restore monday.tar.gz --data trial --drill
  $ martillo restore s3://backups/martillo --data restored --live --at 2027-03-01T18:30:00Z`,
    )
    .action((backup: string, options: RestoreCommandOptions) =>
      asFailures(async () => (await import('./restore-command.ts')).runRestore(backup, options, shell)),
    )
  program
    .command('backup-key <file>')
    .description('write a new private key for backups to a file, and print its public key')
    .option('--json', jsonHelp)
    .addHelpText('after', '\nExample:\n  $ martillo backup-key backup-key.txt')
    .action((file: string, options: { readonly json?: true }) =>
      asFailures(async () => (await import('./backup-command.ts')).createKey(file, options, shell)),
    )
}
