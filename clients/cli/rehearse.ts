/**
 * `martillo rehearse FILE.csv`: replays a recorded sale on a server and compares the outcomes.
 *
 * Under the recorded rules, exit code 0 means that every auction had its recorded winner, and either its
 * recorded price or an explained difference. An unreadable file gives exit code 2 before anything is sent.
 * Source: docs/reference/protocol.md, "Command line".
 */
import { writeFileSync } from 'node:fs'
import { type Command, Option } from 'commander'
import { smallFileBytesMax } from '../../lib/runtime/bounded-file.ts'
import type { IncrementTable } from '../../protocol/money.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import { comparisonOf, comparisonPicture, comparisonText } from './rehearsal/comparison.ts'
import { readIncrementsFile } from './rehearsal/increments-file.ts'
import { Progress } from './rehearsal/progress.ts'
import { type RecordedSale, readRecordedSale, recordedSaleBytesMax } from './rehearsal/recorded-sale.ts'
import { type AuctionResult, rehearse } from './rehearsal/rehearsal.ts'
import { auctionJson, resultsText, summaryOf } from './rehearsal/report.ts'
import { type RuleOptions, readRules } from './rehearsal/rules.ts'
import { explainTableErrors, mentionOption, printNotices } from './table-file.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { readBytes } from './text-file.ts'
import { readInteger } from './values.ts'

interface RehearseOptions extends TargetOptions, RuleOptions {
  readonly compare?: true
  readonly picture?: string
  readonly concurrency: string
  readonly encoding?: string
  readonly sheet?: string
  readonly exact?: true
  readonly increments?: string
}

export function registerRehearseVerb(program: Command, io: Io): void {
  withTargetOptions(
    program
      .command('rehearse')
      .description('replay a recorded sale on the server and compare the results')
      .argument('<file>', 'workbook or CSV: auctionid,item,days,openbid,price,bidtime,bidder,bid')
      .option('--concurrency <count>', 'number of auctions to run concurrently', '24')
      .option('--currency <code>', 'currency of the recorded amounts', 'USD')
      .option('--exact', 'place each bid for its exact amount instead of as a hidden maximum')
      .option('--increments <file>', 'table of increments: columns from,step in units; 0:0.50,100:5; or JSON')
      .addOption(
        new Option('--format <name>', 'use a different auction format').choices([
          'english',
          'sealed',
          'vickrey',
        ]),
      )
      .option('--reserve <amount>', 'add a reserve: an amount, or a share of the recorded price, e.g. 90%')
      .option('--speed <factor>', 'keep the recorded timing, sped up by this factor; default: no pauses')
      .option(
        '--soft-close <duration>',
        'with --speed: extend the auction after a late bid, in recorded time, e.g. 5m',
      )
      .option(
        '--compare',
        'print totals and accept differences; implied by --format, --reserve and --soft-close',
      )
      .option('--picture <file>', 'plot recorded against rehearsed prices, as SVG')
      .option('--sheet <name>', 'sheet of the workbook (default: the one with these columns)')
      .option('--encoding <name>', 'encoding of a CSV file (default: detected)'),
  )
    .addHelpText(
      'after',
      [
        '',
        'Bids are placed in time order as hidden maximums (or as plain bids with --exact), and then the auction is',
        "closed. A difference is explained as hidden_reserve when the winner's maximum is the recorded price, unless the",
        'whole sale appears to use plain bids (plain_bids). Unexplained differences cause exit code 1.',
        '',
        'Examples:',
        '  $ martillo rehearse ebay-auctions.csv --json',
        '  $ martillo rehearse saleroom.csv --exact --increments saleroom-increments.csv',
        '  $ martillo rehearse sale.csv --format vickrey --reserve 90% --picture prices.svg',
      ].join('\n'),
    )
    .action((file: string, options: RehearseOptions) => runRehearsal(file, options, io))
}

async function readSale(
  file: string,
  { currency, encoding, sheet, speed }: RehearseOptions,
  io: Io,
): Promise<RecordedSale> {
  const bytes = readBytes(file, recordedSaleBytesMax)
  const sale = await explainTableErrors(file, () =>
    readRecordedSale(bytes, { currency, encoding, sheet, isTimed: speed !== undefined }),
  )
  printNotices(io, file, sale.notices.map(mentionOption))
  return sale
}

async function readBands(options: RehearseOptions, io: Io): Promise<IncrementTable | undefined> {
  const file = options.increments
  if (file === undefined) return undefined
  const bytes = readBytes(file, smallFileBytesMax)
  const { bands, notices } = await explainTableErrors(file, () => readIncrementsFile(bytes, file, options))
  printNotices(io, file, notices)
  return bands
}

async function runRehearsal(file: string, options: RehearseOptions, io: Io): Promise<void> {
  const { currency } = options
  if (!/^[A-Z]{3}$/.test(currency)) throw usageFailure(`not a currency: ${currency} (write it as USD)`)
  const concurrency = readInteger('--concurrency', options.concurrency, 1, 1000)
  const { auctions: sale, days } = await readSale(file, options, io)
  const increments = await readBands(options, io)
  const rules = readRules(options, days)
  const target = new Target(options, io)
  const operatorToken = await target.requireManagingToken()
  const progress = new Progress(sale, io)
  const results: AuctionResult[] = []
  try {
    await rehearse(sale, {
      target,
      operatorToken,
      currency,
      kind: options.exact === true ? 'exact' : 'max',
      ...(increments === undefined ? {} : { increments }),
      concurrency,
      rules,
      signal: io.signal,
      onBid: () => progress.bid(),
      onAuction: (result) => {
        results.push(result)
        progress.auction()
        if (target.isJson) printJson(io, auctionJson(result, currency))
      },
    })
  } finally {
    progress.end()
  }
  const summary = summaryOf(sale, results)
  const isComparison =
    (options.compare ?? options.format ?? options.reserve ?? options.softClose) !== undefined
  if (target.isJson) printJson(io, isComparison ? comparisonOf(results) : summary)
  else
    printLine(
      io,
      isComparison ? comparisonText(results, currency) : resultsText(sale, results, summary, currency),
    )
  if (options.picture !== undefined) writePicture(options.picture, comparisonPicture(results, currency))
  if (io.signal.aborted)
    throw new CliFailure(exitCodes.refused, `stopped after ${results.length} of ${sale.length} auctions`)
  if (summary.unexplained > 0 && !isComparison)
    throw new CliFailure(
      exitCodes.refused,
      `${summary.unexplained} of ${sale.length} auctions differ without an explanation`,
    )
}

function writePicture(file: string, svg: string): void {
  try {
    writeFileSync(file, svg)
  } catch (error) {
    throw usageFailure(
      `cannot write ${file}: ${(error as Error).message} (choose another path for --picture)`,
    )
  }
}
