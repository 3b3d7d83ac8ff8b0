/** Prints what `martillo sale import` found in a file, and what it did or would do with each lot. */

import { formatAmount } from '../core/index.ts'
import type { PlannedLot } from '../spreadsheets/catalogue/compare-lots.ts'
import { findFlatStep, isObject, type LotTerms, toText } from '../spreadsheets/catalogue/lots.ts'
import type { Difference } from '../spreadsheets/catalogue/merge.ts'
import type { Problem } from '../spreadsheets/catalogue/problems.ts'
import { quote } from '../spreadsheets/tables/table.ts'
import { type Io, note } from './io.ts'
import { plain } from './text.ts'

/** Problems of one kind that are printed before the rest are only counted. */
const linesShown = 50

const hints: Partial<Record<Problem['code'], string>> = {
  sheet_skipped: 'choose one with --sheet',
  column_missing: 'name it with --column "Heading=FIELD"',
  column_unset: '--column "LETTER=FIELD", or =private, =public or =skip',
  column_repeated: '--column "LETTER=private"',
  amount_ambiguous: 'or add --decimal point or --decimal comma',
  opening_from_estimate: 'change it with --opening-percent',
  picture_missing: 'name their folder with --pictures',
  lot_repeated: '--renumber adds a letter',
  cell_empty: 'see --cell, --skip-rows and --skip-invalid',
  pictures_skipped: 'save them as files, and name their folder with --pictures',
  schedule_too_long: '--duration, --every',
}

export function printProblems(io: Io, file: string, problems: readonly Problem[]): void {
  const counts = new Map<string, number>()
  for (const { answers, code, message, row } of problems) {
    const count = (counts.get(code) ?? 0) + 1
    counts.set(code, count)
    const advice = answers ? `--row ${row}=${answers.slice(-10).join(' or =')}` : count === 1 && hints[code]
    const hint = advice ? ` (${advice})` : ''
    if (count <= linesShown) note(io, `${file}: ${plain(message)}${hint}`)
  }
  for (const [code, count] of counts)
    if (count > linesShown)
      note(io, `${file}: ${count - linesShown} more like these (${code.replaceAll('_', ' ')})`)
}

const amountNames: Readonly<Record<string, string>> = {
  openingBid: 'opening bid',
  reserve: 'reserve',
  buyNow: 'buy-now price',
  lotFee: 'fee',
}

function formatDifference({ after, before, field }: Difference, currency: string): string {
  const format = (value: unknown): string => {
    if (value === undefined) return 'none'
    if (field === 'closesAt') return new Date(value as number).toISOString()
    if (Object.hasOwn(amountNames, field)) return formatAmount(value as number, currency)
    const step = field === 'increments' ? findFlatStep(value as LotTerms['increments']) : undefined
    if (step !== undefined) return formatAmount(step, currency)
    if (field === 'item.images') return `${(value as unknown[]).length}`
    if (field === 'item.estimate' && isObject(value))
      return [value['low'], value['high']]
        .map((amount) => formatAmount(amount as number, currency))
        .join(' to ')
    return quote(Array.isArray(value) ? value.map(toText).join(', ') : toText(value))
  }
  const name =
    amountNames[field] ??
    field
      .replace('item.images', 'pictures')
      .replace(/^item\./, '')
      .replace('private.', 'private ')
  const from = format(before)
  const to = format(after)
  // Long texts are shortened, and pictures are counted.
  return from === to ? `${name} changed` : `${name} ${from} → ${to}`
}

/** Lot numbers with runs shortened, as in `1-40, 40A, 52`. */
function formatNumbers(lots: readonly PlannedLot[]): string {
  const runs: [string, string][] = []
  for (const { lot } of lots) {
    const last = runs.at(-1)
    if (last !== undefined && Number(last[1]) + 1 === Number(lot)) last[1] = lot
    else runs.push([lot, lot])
  }
  return runs.map(([from, to]) => (from === to ? from : `${from}-${to}`)).join(', ')
}

export function countOutcomes(lots: readonly PlannedLot[]): Record<PlannedLot['outcome'], number> {
  const counts = { added: 0, changed: 0, unchanged: 0, refused: 0 }
  for (const { outcome } of lots) counts[outcome] += 1
  return counts
}

export function formatOutcomes(lots: readonly PlannedLot[], currency: string, isDryRun: boolean): string {
  const { added, changed, refused, unchanged } = countOutcomes(lots)
  if (added === 1 && lots.length === 1) return `1 lot ${isDryRun ? 'is valid, and would be added' : 'added'}`
  if (added === lots.length) return `${added} lots ${isDryRun ? 'are valid, and would be added' : 'added'}`
  const lines = (['added', 'unchanged'] as const).flatMap((outcome) => {
    const listed = lots.filter((lot) => lot.outcome === outcome)
    return listed.length === 0 ? [] : `${outcome}: ${formatNumbers(listed)}`
  })
  for (const { code, detail = code, differences, lot, outcome, row } of lots) {
    const text = differences.map((difference) => formatDifference(difference, currency)).join('; ')
    if (outcome === 'changed') lines.push(plain(`changed: lot ${lot} (row ${row}): ${text}`))
    if (outcome === 'refused')
      lines.push(plain(`cannot change: lot ${lot} (row ${row}): ${text || 'new'} (${detail})`))
  }
  const total = `${added} added, ${changed} changed, ${unchanged} unchanged${refused === 0 ? '' : `, ${refused} cannot change`}`
  return [...lines, isDryRun ? `dry run, so nothing was changed: ${total}` : total].join('\n')
}
