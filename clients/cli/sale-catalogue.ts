/** `martillo sale import`, `sale export` and `sale template`. Their work is in files that load on demand. */

import type { Command } from 'commander'
import { collect } from './buyer.ts'
import type { Io } from './io.ts'
import { withFixOptions } from './row-fixes.ts'
import type { ExportOptions, TemplateOptions } from './sale-export.ts'
import type { ImportOptions } from './sale-import.ts'
import { withTableOutput } from './table-output.ts'
import { withTargetOptions } from './target.ts'

const importHelp = `
The file needs a title and an opening bid or estimate for each lot. The usual headings are recognised
in English and Spanish. Importing again updates the lots, and a file with errors changes nothing.
The options for times apply to new lots, in a sale that has no closing time of its own.

Examples:
  $ martillo sale import ID catalogue.xlsx --pictures photos --dry-run
  $ martillo sale import ID catalogue.csv --column "Ask=opening" --opens-at +10m --every 45s`

export function registerCatalogues(sale: Command, io: Io): void {
  withTargetOptions(
    withFixOptions(sale.command('import <id> <file>'))
      .description('add or update lots from a catalogue (.xlsx, CSV or JSON)')
      .option('--dry-run', 'show what each column becomes and what would change, without changing anything')
      .option(
        '--column <heading=field>',
        'say what a column is, by its heading or letter: a field such as opening, or public, private or skip; repeatable',
        collect,
      )
      .option('--public <column>', 'show an unknown or private column to bidders; repeatable', collect)
      .option('--private <column>', 'show a column only to staff; repeatable', collect)
      .option('--join', 'make one mixed lot of the rows that have the same number and prices')
      .option('--void-written-bids', 'also change lots whose written bids the change deletes, without asking')
      .option('--renumber', 'add a letter to repeated lot numbers, so that a second 12 becomes 12A')
      .option(
        '--match <how>',
        "if rows seem to have moved: items (each keeps its lot and number), numbers (the file's are right) or rows (ask about each)",
      )
      .option(
        '--row <row=answer>',
        'answer a question about a row: a lot number, new, restore or withdraw; repeatable',
        collect,
      )
      .option(
        '--value-percent <percent>',
        'opening bid of a lot that has only a value, in percent of it, such as 40',
      )
      .option('--pictures <folder>', 'add photos named by lot number or title, such as 12.jpg and 12_2.jpg')
      .option('--reason <text>', 'reason shown to bidders; needed to correct a lot that has bids')
      .option('--opens-at <moment>', 'when the lots open, e.g. +10m or 2026-11-20T18:00:00Z; default: now')
      .option('--duration <duration>', 'how long the first lot is open; default: 1h')
      .option('--every <duration>', "time between lot closings; default: the sale's setting, or 30s")
      .option(
        '--soft-close <duration>',
        'a bid within this time before the close extends the lot by the same time',
      )
      .option(
        '--opening-percent <percent>',
        'opening bid of a lot that has only an estimate, in percent of the low estimate; default: 50',
      )
      .option(
        '--decimal <mark>',
        'the mark before the decimals of amounts, point or comma; default: detected',
      )
      .option('--sheet <name>', 'the sheet of a workbook; default: the one with the most known headings')
      .option(
        '--encoding <name>',
        'character set of a text file, such as windows-1252 or macintosh; default: detected',
      ),
  )
    .addHelpText('after', importHelp)
    .action(async (id: string, file: string, options: ImportOptions) => {
      const { importCatalogue } = await import('./sale-import.ts')
      await importCatalogue(id, file, options, io)
    })
  withTargetOptions(
    withTableOutput(
      sale
        .command('export <id>')
        .description(
          'write the lots and their results as CSV or a workbook; staff also get buyers, reserves and private fields',
        ),
    ).option('--public', 'leave out what only staff may see'),
  ).action(async (id: string, options: ExportOptions) => {
    const { exportCatalogue } = await import('./sale-export.ts')
    await exportCatalogue(id, options, io)
  })
  withTableOutput(sale.command('template').description('write an empty catalogue to fill in'))
    .option('--language <code>', 'language of the headings, en or es', 'en')
    .addHelpText('after', '\nExample:\n  $ martillo sale template --out catalogue.xlsx')
    .action(async (options: TemplateOptions) => {
      const { writeTemplate } = await import('./sale-export.ts')
      await writeTemplate(options, io)
    })
}
