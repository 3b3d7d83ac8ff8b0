/** `martillo --help` shows the commands that a newcomer needs, and `martillo commands` lists them all. */
import { type Command, Help } from 'commander'
import type { Io } from './io.ts'

const firstCommands = [
  'start',
  'cluster',
  'doctor',
  'sign-in',
  'auction',
  'sale',
  'bid',
  'watch',
  'backup',
  'restore',
]

/** Call it after all other commands are registered. */
export function shortenHelp(program: Command, io: Io): void {
  program
    .command('commands')
    .description('list all commands')
    .addHelpText('after', '\nExample:\n  $ martillo commands')
    .action(() => {
      const help = new Help()
      io.stdout.write(help.formatHelp(program, help))
    })
  program.configureHelp({ formatHelp: formatShortHelp })
}

function formatShortHelp(program: Command, help: Help): string {
  const all = help.visibleCommands(program)
  const first = firstCommands.flatMap((name) => all.filter((command) => command.name() === name))
  const width = Math.max(...firstCommands.map(({ length }) => length))
  return [
    `Usage: ${help.commandUsage(program)}`,
    '',
    program.description(),
    '',
    'Commands:',
    ...first.map((command) => help.formatItem(command.name(), width, command.description(), help)),
    '',
    `martillo commands lists the other ${all.length - first.length}, for invoices, reports, separate processes and more.`,
    'martillo COMMAND --help explains one, and martillo --version prints the version.',
    '',
    'Exit codes: 0 success, 1 refused by the server, 2 usage error, 3 server unreachable.',
    'Try:',
    '  $ martillo start',
    '  $ martillo auction create --title "A ship\'s clock" --opening 10',
    '  $ martillo bid ID 12.50',
    '  $ martillo cluster --demo --chaos --seconds 60',
    '',
  ].join('\n')
}
