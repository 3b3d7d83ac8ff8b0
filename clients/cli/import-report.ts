/** Prints what `martillo sale import` found in a file, and what it did or would do with each lot. */

import type { PlannedLot } from '../spreadsheets/catalogue/compare-lots.ts'
import {
  findFlatStep,
  isObject,
  type LotTerms,
  type SaleLot,
  toText,
} from '../spreadsheets/catalogue/lots.ts'
import type { Difference } from '../spreadsheets/catalogue/merge.ts'
import { isUnitPrice, previewLots, unitPriceNames } from '../spreadsheets/catalogue/preview.ts'
import { isDoubt, type Problem } from '../spreadsheets/catalogue/problems.ts'
import { quote } from '../spreadsheets/tables/table.ts'
import { formatAmount, formatBid } from './amounts.ts'
import { type Io, note } from './io.ts'
import { plain } from './text.ts'

/** Problems of one kind that are printed before the rest are only counted. */
const linesShown = 50

const hints: Partial<Record<Problem['code'], string>> = {
  encoding_guessed: '--encoding NAME',
  sheet_skipped: 'choose one with --sheet',
  column_missing: 'name it with --column "Heading=FIELD"',
  column_unset: '--column "LETTER=FIELD", or =private, =public or =skip',
  titles_doubtful: '--column "LETTER=title"',
  column_repeated: '--column "LETTER=private"',
  amount_ambiguous: 'or add --decimal point or --decimal comma',
  opening_from_estimate: 'change it with --opening-percent',
  picture_missing: 'name their folder with --pictures',
  lot_repeated: '--renumber adds a letter',
  cell_empty: 'see --cell, --skip-rows and --skip-invalid',
  pictures_skipped: 'save them as files, and name their folder with --pictures',
  consignor_kept: 'to give the lot to somebody else, write their name, or edit the lot',
  schedule_too_long: '--duration, --every',
}

const matchHints: Readonly<Record<string, string>> = {
  items: '--match items: each item keeps its lot and its number, and new items get free numbers',
  numbers: '--match numbers: no row has moved, so each row changes the lot with its number',
  rows: '--match rows: list a question for each row',
}

function adviseOnAnswers({ answers = [], row }: Problem): string {
  if (row === undefined) return answers.map((answer) => matchHints[answer]).join('; ')
  return `--row ${row}=${answers.slice(-10).join(' or =')}`
}

const joinHint =
  '--join makes one mixed lot of these rows; if they are separate lots, --renumber adds a letter'

export function printProblems(io: Io, file: string, problems: readonly Problem[]): void {
  const counts = new Map<string, number>()
  const firstToJoin = problems.find(({ mayJoin }) => mayJoin)
  for (const problem of problems) {
    const { answers, code, message } = problem
    const count = (counts.get(code) ?? 0) + 1
    counts.set(code, count)
    const usual = problem === firstToJoin ? joinHint : count === 1 && hints[code]
    const advice = answers ? adviseOnAnswers(problem) : usual
    const hint = advice ? ` (${advice})` : ''
    if (count <= linesShown)
      note(io, `${file}: ${isDoubt(problem) ? 'warning: ' : ''}${plain(message)}${hint}`)
  }
  for (const [code, count] of counts)
    if (count > linesShown)
      note(io, `${file}: ${count - linesShown} more like these (${code.replaceAll('_', ' ')})`)
}

export function printPreview(
  io: Io,
  planned: readonly PlannedLot[],
  existing: readonly SaleLot[],
  currency: string,
): void {
  const { groups, multiplied } = previewLots(planned, existing)
  const nameLot = ({ lot, title }: LotTerms): string => `lot ${lot} ${quote(title)}`

  for (const [name, lots] of groups)
    note(io, plain(`${quote(name)} closes together: ${lots.map(nameLot).join(', ')}`))
  for (const lot of multiplied) {
    const prices = unitPriceNames.flatMap((name) => {
      const price = lot[name]
      return price === undefined ? [] : `${amountNames[name]} ${formatBid(price, { ...lot, currency })}`
    })
    note(io, plain(`${nameLot(lot)}: ${prices.join('; ')}`))
  }
}

const amountNames: Readonly<Record<string, string>> = {
  openingBid: 'opening bid',
  reserve: 'reserve',
  buyNow: 'buy-now price',
  lotFee: 'fee',
}

function formatDifference(
  { after, before, field }: Difference,
  { stored, terms }: PlannedLot,
  currency: string,
): string {
  const format = (value: unknown, lot = terms): string => {
    if (value === undefined) return 'none'
    if (field === 'closesAt') return new Date(value as number).toISOString()
    if (isUnitPrice(field)) return formatBid(value as number, { ...lot, currency })
    if (Object.hasOwn(amountNames, field)) return formatAmount(value as number, currency)
    const step = field === 'increments' ? findFlatStep(value as LotTerms['increments']) : undefined
    if (step !== undefined) return formatBid(step, { ...lot, currency })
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
  const from = format(before, stored)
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
  for (const planned of lots) {
    const { code, detail = code, differences, lot, outcome, row } = planned
    const text = differences.map((difference) => formatDifference(difference, planned, currency)).join('; ')
    if (outcome === 'changed') lines.push(plain(`changed: lot ${lot} (row ${row}): ${text}`))
    if (outcome === 'refused')
      lines.push(plain(`cannot change: lot ${lot} (row ${row}): ${text || 'new'} (${detail})`))
  }
  const total = `${added} added, ${changed} changed, ${unchanged} unchanged${refused === 0 ? '' : `, ${refused} cannot change`}`
  return [...lines, isDryRun ? `dry run, so nothing was changed: ${total}` : total].join('\n')
}
