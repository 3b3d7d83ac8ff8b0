/** Generates docs/reference/commands.md from the definitions of the `martillo` commands. */
import { type Argument, Command, Help, type Option } from 'commander'
import { createProgram, type Io, withTargetOptions } from '../../clients/cli/index.ts'
import type { Shell } from '../../cmd/admin/shell.ts'
import { createServerModule } from '../../cmd/command-module.ts'
import { formatCode, formatTable, generatedNote } from './markdown.ts'

const help = new Help()

/** No command runs, so nothing is written, and the environment cannot reach the page. */
function defineCommands(): Promise<Command> {
  const silent = { write: () => true }
  const io: Io = { stdout: silent, stderr: silent, env: {}, signal: new AbortController().signal }
  return createProgram(io, '', [createServerModule({ io } as Shell)])
}

const listSubcommands = (command: Command): Command[] => help.visibleCommands(command)

const listOptions = (command: Command): Option[] => command.options.filter(({ hidden }) => !hidden)

/** The words after `martillo`. */
const formatPath = ({ parent }: Command, name: string): string =>
  parent?.parent ? formatPath(parent, `${parent.name()} ${name}`) : name

/** Help texts are plain. Their options, placeholders and example addresses must not become markup or links. */
const formatText = (text: string): string =>
  text
    .replace(/\s+/g, ' ')
    .replace(
      /`[^`]*`|\b[a-z\d]+:\/\/[^\s,;)"]*[\w/]|(?<![\w-])--[a-z][\w-]*|\{[^}]*\}|\S*[<>*@]\S*[\w>*]/g,
      (word) => (word.startsWith('`') ? word : formatCode(word)),
    )

function formatSentence(text: string): string {
  const [first = '', ...rest] = formatText(text)
  return `${first.toUpperCase()}${rest.join('')}`.replace(/\.?$/, '.')
}

function formatOption(option: Option): string[] {
  const description = formatText(help.optionDescription(option))
  return [formatCode(option.flags), option.mandatory ? `**required:** ${description}` : description]
}

const formatArgument = (argument: Argument): string[] => [
  formatCode(argument.name()),
  formatText(help.argumentDescription(argument)),
]

/** The notes and examples that `--help` prints after the options. */
function readClosingHelp(command: Command): string {
  let printed = ''
  command.configureOutput({
    writeOut(text) {
      printed += text
    },
  })
  command.outputHelp()
  return printed.slice(command.helpInformation().length).replace(/^\n+|\s+$/g, '')
}

const sharedOptions = listOptions(withTargetOptions(new Command()))

const isSameOption = (one: Option, other: Option): boolean =>
  one.flags === other.flags && one.description === other.description

const isConfigOption = ({ description, long }: Option): boolean =>
  long === '--config' && description.startsWith('read variables from this file')

/** A shorter table is easier to read again than to look up. */
const linkedRowsMin = 3

/** `firstPaths` has the first command with each table, to which later ones link. */
function formatRows(rows: string[][], path: string, firstPaths: Map<string, string>): string {
  const table = formatTable(['argument or option', 'meaning'], rows)
  const first = firstPaths.get(table)
  if (first !== undefined) return `It takes the same options as [${first}](#${first.replaceAll(' ', '-')}).`

  if (rows.length >= linkedRowsMin) firstPaths.set(table, path)
  return table
}

/** Describes a command and its subcommands. */
function formatCommand(command: Command, firstPaths: Map<string, string>): string[] {
  const path = formatPath(command, command.name())
  const options = listOptions(command)
  const isClient = sharedOptions.every((shared) => options.some((one) => isSameOption(one, shared)))
  const ownOptions = options.filter(
    (one) => !isConfigOption(one) && !(isClient && sharedOptions.some((shared) => isSameOption(one, shared))),
  )
  const usage = [
    `martillo ${path}`,
    ownOptions.length > 0 && '[options]',
    isClient && '[client-options]',
    options.some(isConfigOption) && '[--config <file>]',
    command.usage().replace('[options]', '').trim(),
  ]
  const rows = [
    ...command.registeredArguments.filter(({ description }) => description !== '').map(formatArgument),
    ...ownOptions.map(formatOption),
  ]
  const closingHelp = readClosingHelp(command)

  const paragraphs = [
    `${command.parent?.parent ? '###' : '##'} ${path}`,
    formatCode(usage.filter(Boolean).join(' ')),
    formatSentence(command.description()),
  ]
  if (rows.length > 0) paragraphs.push(formatRows(rows, path, firstPaths))
  if (closingHelp !== '') paragraphs.push(`\`\`\`text\n${closingHelp}\n\`\`\``)
  return [...paragraphs, ...listSubcommands(command).flatMap((one) => formatCommand(one, firstPaths))]
}

export async function writeCommandsPage(): Promise<string> {
  const commands = listSubcommands(await defineCommands())
  const firstPaths = new Map<string, string>()
  const contents = commands.map((command) => [
    `[${command.name()}](#${command.name()})`,
    formatText(command.description()),
  ])

  return `# Commands

${generatedNote}

This page lists every \`martillo\` command with its options, as \`--help\` prints them. The [guide](../guides/command-line.md) shows the
common tasks, and the [protocol](protocol.md#command-line) has the exit codes. Servers have further [settings](settings.md),
which \`--config\` reads from a file that \`martillo init\` writes.

${formatTable(['command', 'purpose'], contents)}

## Client options

Commands that call a server share these options. Their usage shows them as \`[client-options]\`.

${formatTable(['option', 'meaning'], sharedOptions.map(formatOption))}

${commands.flatMap((one) => formatCommand(one, firstPaths)).join('\n\n')}
`
}
