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

/** Whether an argument's help adds anything to its command's description, unlike "id of the auction". */
const isExplained = ({ description }: Argument): boolean =>
  description !== '' && !/^(the )?ids? of the \w+$/.test(description)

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

/** The page's introduction says this once for all roles. */
const otherSettingsNote = /^All other settings are variables: .*\n*/

/** Whether the closing help is only an example that the usage line already gives, such as `sale show SALE`. */
const isBareExample = (closingHelp: string, path: string): boolean =>
  new RegExp(`^Example:\\n +\\$ martillo ${path}( [A-Z]+)*( --json)?$`).test(closingHelp)

const clientOptions = listOptions(withTargetOptions(new Command()))

const isSameOption = (one: Option, other: Option): boolean =>
  one.flags === other.flags && one.description === other.description

interface CommonOption {
  readonly flags: string
  /** The help texts that `meaning` covers. An option with another text stays in its command's table. */
  readonly helpText: RegExp
  readonly meaning: string
}

/** Options that mean the same in many commands. A command names them only in its usage. */
const commonOptions: readonly CommonOption[] = [
  {
    flags: '--config <file>',
    helpText: /^read variables from this file/,
    meaning: 'read [settings](settings.md) from this file, which `martillo init` writes',
  },
  {
    flags: '--json',
    helpText:
      /^print (machine-readable lines|JSON, one object per line)($|; the first is \{"event":"listening")/,
    meaning:
      'print JSON, one object per line; with `start`, `cluster` and the roles, the first is `{"event":"listening",…}`',
  },
  {
    flags: '--reason <text>',
    helpText: /^reason(, recorded| to record) in the audit log( \(martillo stream house\))?$/,
    meaning: 'reason to record in the audit log, which `martillo stream house` prints',
  },
]

const isCommonOption = (option: Option, { flags, helpText }: CommonOption): boolean =>
  option.flags === flags && !option.mandatory && helpText.test(option.description)

/** The options in each table so far, by the command's path. Later commands link to them. */
type Tables = Map<string, readonly Option[]>

/** Fewer rows are easier to read again than to look up. */
const linkedRowsMin = 3

const isSameRow = (one: Option, other: Option): boolean =>
  formatOption(one).join() === formatOption(other).join()

/** Finds the earlier table that has the most of these options. A required option is never left to a link. */
function findLinkedOptions(
  options: Option[],
  tables: Tables,
): { path: string; options: Option[] } | undefined {
  const candidates = [...tables].map(([path, listed]) => ({
    path,
    options: options.filter((one) => !one.mandatory && listed.some((other) => isSameRow(one, other))),
  }))
  const [best] = candidates.sort((one, other) => other.options.length - one.options.length)
  return best !== undefined && best.options.length >= linkedRowsMin ? best : undefined
}

/** Describes a command's arguments and own options, and adds its table to `tables`. */
function formatParameters(command: Command, options: Option[], tables: Tables): string[] {
  const linked = findLinkedOptions(options, tables)
  const listed = options.filter((one) => !linked?.options.includes(one))
  tables.set(formatPath(command, command.name()), listed)

  const rows = [
    ...command.registeredArguments.filter(isExplained).map(formatArgument),
    ...listed.map(formatOption),
  ]
  const table = rows.length > 0 ? [formatTable(['argument or option', 'meaning'], rows)] : []
  if (linked === undefined) return table

  const link = `[${linked.path}](#${linked.path.replaceAll(' ', '-')})`
  if (listed.length === 0 && linked.options.length === tables.get(linked.path)?.length)
    return [...table, `It takes the same options as ${link}.`]

  const names = linked.options.map((one) => formatCode(one.long ?? one.flags)).join(', ')
  return [...table, `It ${listed.length > 0 ? 'also takes' : 'takes'} these options of ${link}: ${names}.`]
}

/** Describes a command and its subcommands. */
function formatCommand(command: Command, tables: Tables): string[] {
  const path = formatPath(command, command.name())
  const options = listOptions(command)
  const isClient = clientOptions.every((shared) => options.some((one) => isSameOption(one, shared)))
  const otherOptions = options.filter(
    (one) => !(isClient && clientOptions.some((shared) => isSameOption(one, shared))),
  )
  const common = commonOptions.filter((shared) => otherOptions.some((one) => isCommonOption(one, shared)))
  const ownOptions = otherOptions.filter((one) => !common.some((shared) => isCommonOption(one, shared)))

  const usage = [
    `martillo ${path}`,
    ownOptions.length > 0 && '[options]',
    isClient && '[client-options]',
    ...common.map(({ flags }) => `[${flags}]`),
    command.usage().replace('[options]', '').trim(),
  ]
  const paragraphs = [
    `${command.parent?.parent ? '###' : '##'} ${path}`,
    formatCode(usage.filter(Boolean).join(' ')),
    formatSentence(command.description()),
    ...formatParameters(command, ownOptions, tables),
  ]

  const closingHelp = readClosingHelp(command).replace(otherSettingsNote, '')
  if (closingHelp !== '' && !isBareExample(closingHelp, path))
    paragraphs.push(`\`\`\`text\n${closingHelp}\n\`\`\``)
  return [...paragraphs, ...listSubcommands(command).flatMap((one) => formatCommand(one, tables))]
}

export async function writeCommandsPage(): Promise<string> {
  const commands = listSubcommands(await defineCommands())
  const tables: Tables = new Map()
  const commonRows = commonOptions.map(({ flags, meaning }) => [formatCode(flags), meaning])
  const contents = commands.map((command) => [
    `[${command.name()}](#${command.name()})`,
    formatText(command.description()),
  ])

  return `# Commands

${generatedNote}

This page lists every \`martillo\` command with its options. The [guide](../guides/command-line.md) shows the
common tasks, and the [protocol](protocol.md#command-line) has the exit codes. Servers have further [settings](settings.md),
which \`martillo check-config\` lists for each role.

${formatTable(['command', 'purpose'], contents)}

## Common options

A command takes these options if its usage names them.

${formatTable(['option', 'meaning'], commonRows)}

## Client options

Commands that call a server share these options. Their usage shows them as \`[client-options]\`.

${formatTable(['option', 'meaning'], clientOptions.map(formatOption))}

${commands.flatMap((one) => formatCommand(one, tables)).join('\n\n')}
`
}
