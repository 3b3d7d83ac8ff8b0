/** `martillo sale import` and `martillo sale export`. */

import type { Command } from 'commander'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { RequestId } from '../../protocol/ids.ts'
import { lotOfId } from '../../protocol/lots.ts'
import { type LotPlan, readCatalogue } from '../core/catalogue/read.ts'
import { collect } from './buyer.ts'
import { catalogueText } from './catalogue.ts'
import { formatColumns } from './column-table.ts'
import { usageFailure } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { ProgressLine } from './progress-line.ts'
import { readWinners } from './sale-people.ts'
import { lotsOf, print } from './sale-shared.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { readTextFile } from './text-file.ts'
import { readDuration, readMoment, readSaleId } from './values.ts'

interface ImportOptions extends TargetOptions {
  readonly dryRun?: true
  readonly opensAt?: string
  readonly duration: string
  readonly every?: string
  readonly softClose?: string
  readonly encoding?: string
  readonly public?: readonly string[]
}

export function registerCatalogues(sale: Command, io: Io): void {
  withTargetOptions(
    sale
      .command('import <id> <file>')
      .description('add the lots of a catalogue (CSV or JSON)')
      .option('--dry-run', 'check the file and show how each column is used, without adding lots')
      .option('--public <column>', 'publish a column that looks private; repeatable', collect)
      .option('--opens-at <moment>', 'when the lots open, e.g. +10m or 2026-11-20T18:00:00Z; default: now')
      .option('--duration <duration>', 'how long the first lot is open', '1h')
      .option('--every <duration>', "time between lot closings; default: the sale's setting, or 30s")
      .option(
        '--soft-close <duration>',
        'a bid within this time before the close extends the lot by the same time',
      )
      .option('--encoding <name>', 'file encoding, if it is not UTF-8'),
  )
    .addHelpText(
      'after',
      '\nExample:\n  $ martillo sale import ID catalogue.csv --opens-at 2026-11-20T18:00:00Z --every 45s',
    )
    .action(importCatalogue(io))
  withTargetOptions(
    sale
      .command('export <id>')
      .description(
        'print the lots with their results as CSV; staff also get the paddle and name of each buyer',
      ),
  ).action(async (id: string, options: TargetOptions) => {
    const target = new Target(options, io)
    const saleId = readSaleId(id)
    const lots = await lotsOf(target.http(target.givenToken), saleId)
    const winners = await readWinners(target, saleId, io)
    if (!target.isJson) printLine(io, catalogueText(lots, winners))
    else
      for (const lot of lots) {
        const { name, paddle } = winners.get(lotOfId(lot.id)?.number ?? '') ?? {}
        printJson(io, { ...lot, paddle, name })
      }
  })
}

function importCatalogue(io: Io) {
  return async (id: string, file: string, options: ImportOptions): Promise<void> => {
    const target = new Target(options, io)
    const saleId = readSaleId(id)
    const { closesEveryMs = 30_000, currency } = await target.http(target.givenToken).sale(saleId)
    const windowMs = options.softClose === undefined ? undefined : readDuration(options.softClose)
    const plan: LotPlan = {
      currency,
      publicColumns: options.public ?? [],
      ...(options.opensAt !== undefined && { opensAt: readMoment(options.opensAt, systemClock.nowMs()) }),
      durationMs: readDuration(options.duration),
      everyMs: options.every === undefined ? closesEveryMs : readDuration(options.every),
      ...(windowMs !== undefined && { softClose: { windowMs, extensionMs: windowMs } }),
    }
    const { columns, faults, lots } = readCatalogue(readTextFile(file, options.encoding), file, plan)
    for (const fault of faults) note(io, fault)
    if (faults.length > 0) throw usageFailure(`${faults.length} errors in ${file}; no lot was added`)
    if (columns.length > 0) note(io, formatColumns(columns))
    if (options.dryRun !== true) {
      const http = target.http(await target.requireManagingToken())
      const progress = new ProgressLine(io)
      try {
        for (const [at, lot] of lots.entries()) {
          progress.show(() => `added ${at} of ${lots.length} lots`, at / lots.length)
          // The same request for the same lot, so that a run that broke off can be repeated.
          await http.createLot(saleId, lot, `import:${saleId}:${lot.lot}`.slice(0, 128) as RequestId)
        }
      } finally {
        progress.end()
      }
    }
    const done = {
      id: saleId,
      lots: lots.length,
      added: options.dryRun !== true,
      columns: columns.map(({ example: _example, ...column }) => column),
    }
    print(target, io, done, () => `${lots.length} lots ${options.dryRun === true ? 'are valid' : 'added'}`)
  }
}
