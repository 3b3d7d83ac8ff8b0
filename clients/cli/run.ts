/**
 * Parses the command line, runs one command and turns failures into exit codes.
 *
 * `run` resolves to 0, 1, 2 or 3 and never exits the process. It rejects only on an unexpected error.
 * `main.ts` adds the server-side commands, such as `start` and `server`. Source: docs/reference/protocol.md,
 * "Command line".
 */

import { Command, CommanderError } from 'commander'
import { registerAccountsVerbs } from './accounts.ts'
import { registerAfterSaleVerbs } from './after-sale.ts'
import { registerAuctionVerbs } from './auction.ts'
import { registerBidVerbs } from './bid.ts'
import { registerBidsVerb } from './bids.ts'
import { registerBuyerVerbs } from './buyer.ts'
import { registerCompletionVerb } from './completion.ts'
import { registerConsignorVerbs } from './consignor.ts'
import { registerDemoVerb } from './demo/index.ts'
import { registerEndpointVerbs } from './endpoint.ts'
import { addExamples } from './examples.ts'
import { registerExchangeVerbs } from './exchange.ts'
import { exitCodes, failureOf, usageFailure } from './failure.ts'
import { shortenHelp } from './help.ts'
import { registerInvoiceVerbs } from './invoice.ts'
import { type Io, inert, note, printJson } from './io.ts'
import { registerLedgerVerbs } from './ledger.ts'
import { registerListenVerb } from './listen.ts'
import { registerLogsVerb } from './logs.ts'
import { registerMarketVerbs } from './market.ts'
import { registerMemberVerbs } from './member.ts'
import { registerHouseVerbs } from './operator.ts'
import { registerOrderVerbs } from './order.ts'
import { registerPeopleVerbs } from './people.ts'
import { registerProfileVerbs } from './profile.ts'
import { registerRecordVerb } from './record.ts'
import { registerRehearseVerb } from './rehearse.ts'
import { registerReportVerbs } from './reports.ts'
import { registerSaleVerbs } from './sale.ts'
import { registerSignInVerb } from './sign-in-link.ts'
import { registerStreamVerb } from './stream.ts'
import { waitUntilReady } from './target.ts'
import { registerWatchVerb } from './watch.ts'

function registerClientVerbs(program: Command, io: Io): void {
  program.commandsGroup('Client commands:')
  registerAuctionVerbs(program, io)
  registerSaleVerbs(program, io)
  registerInvoiceVerbs(program, io)
  registerAccountsVerbs(program, io)
  registerBidVerbs(program, io)
  registerBidsVerb(program, io)
  registerWatchVerb(program, io)
  registerStreamVerb(program, io)
  registerListenVerb(program, io)
  registerBuyerVerbs(program, io)
  registerPeopleVerbs(program, io)
  registerConsignorVerbs(program, io)
  registerSignInVerb(program, io)
  registerEndpointVerbs(program, io)
  registerMarketVerbs(program, io)
  registerOrderVerbs(program, io)
  registerExchangeVerbs(program, io)
  registerAfterSaleVerbs(program, io)
  registerLedgerVerbs(program, io)
  registerHouseVerbs(program, io)
  registerMemberVerbs(program, io)
  registerReportVerbs(program, io)
  registerLogsVerb(program, io)
  registerRehearseVerb(program, io)
  registerRecordVerb(program, io)
  registerProfileVerbs(program, io)
  registerDemoVerb(program, io)
  registerCompletionVerb(program, io)
}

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

/** Defines every command, with its options and help. The arguments are those of `run`. */
export function createProgram(io: Io, version: string, registerMore: (program: Command) => void): Command {
  const program = new Command('martillo').description('A real-time auction server.').version(version)
  registerMore(program)
  registerClientVerbs(program, io)

  shortenHelp(program, io)
  addExamples(program)
  program.hook('preAction', (_program, verb) => waitUntilReady(verb.opts(), io))
  adopt(program, io)
  return program
}

/**
 * Runs `martillo ARGV`. `argv` has the arguments after the script name, and `version` is printed by
 * `--version`. `registerMore` can add more commands, which also report failure by throwing `CliFailure`.
 */
export async function run(
  argv: readonly string[],
  io: Io,
  version: string,
  registerMore: (program: Command) => void = () => {},
): Promise<number> {
  const program = createProgram(io, version, registerMore)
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
