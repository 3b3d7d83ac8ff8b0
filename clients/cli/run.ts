/**
 * Parses the command line, runs one command and turns failures into exit codes.
 *
 * `run` resolves to 0, 1, 2 or 3 and never exits the process. It rejects only on an unexpected error.
 * `main.ts` adds the server-side commands, such as `start` and `server`. Source: docs/reference/protocol.md,
 * "Command line".
 */

import { Command, CommanderError } from 'commander'
import { type CommandModule, clientModules } from './command-modules.ts'
import { addExamples } from './examples.ts'
import { exitCodes, failureOf, usageFailure } from './failure.ts'
import { shortenHelp } from './help.ts'
import { type Io, inert, note, printJson } from './io.ts'

/** Reduces commander's usage error to one line. */
function usageText(text: string): string {
  const words = text.trim().split('\n').join(' ')
  return `${words}\n`
}

/** Makes a command and all its subcommands write to `io`, and throw instead of exiting the process. */
function adopt(command: Command, io: Io): void {
  command
    .exitOverride()
    .helpCommand(false)
    .configureOutput({
      writeOut: (text) => void io.stdout.write(text),
      writeErr: (text) => void io.stderr.write(inert(text)),
      outputError: (text, write) => write(usageText(text)),
    })
  for (const verb of command.commands) adopt(verb, io)
}

function chooseModules(all: readonly CommandModule[], firstWord: string): readonly CommandModule[] {
  if (firstWord === '--version' || firstWord === '-V') return []
  const needed = all.filter(({ names }) => names.includes(firstWord))
  return needed.length > 0 ? needed : all
}

/**
 * Defines the commands, with their options and help: those that a command line with this first word needs, or else all.
 * The other arguments are those of `run`.
 */
export async function createProgram(
  io: Io,
  version: string,
  more: readonly CommandModule[],
  firstWord = '',
): Promise<Command> {
  const program = new Command('martillo').description('A real-time auction server.').version(version)
  const modules = chooseModules([...more, ...clientModules], firstWord)
  for (const module of modules) {
    if (!more.includes(module)) program.commandsGroup('Client commands:').enablePositionalOptions()
    const register = await module.load()
    register(program, io)
  }

  shortenHelp(program, io)
  addExamples(program)
  program.hook('preAction', async (_program, verb) => {
    if (verb.opts()['waitReady'] === undefined) return
    const { waitUntilReady } = await import('./target.ts')
    await waitUntilReady(verb.opts(), io)
  })
  adopt(program, io)
  return program
}

/**
 * Runs `martillo ARGV`. `argv` has the arguments after the script name, and `version` is printed by
 * `--version`. `more` can add further commands, which also report failure by throwing `CliFailure`.
 */
export async function run(
  argv: readonly string[],
  io: Io,
  version: string,
  more: readonly CommandModule[] = [],
): Promise<number> {
  const program = await createProgram(io, version, more, argv[0])
  try {
    // Node replaces bytes that are not UTF-8 with U+FFFD, which would turn Müller and Möller into the same
    // name.
    const damaged = argv.find((word) => word.includes('\uFFFD'))
    if (damaged !== undefined) throw usageFailure(`not UTF-8: ${damaged} (set the terminal to UTF-8)`)
    await program.parseAsync([...argv], { from: 'user' })
    return exitCodes.done
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? exitCodes.done : exitCodes.usage
    const failure = failureOf(error)
    if (failure === undefined) throw error
    note(io, `martillo: ${failure.message}`)
    if (argv.includes('--json') && failure.facts.code !== undefined)
      printJson(io, { event: 'failed', message: failure.message, ...failure.facts })
    return failure.exitCode
  }
}
