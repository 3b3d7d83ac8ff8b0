/**
 * Decides which of a sale's lots each row of a file is. Where a wrong choice would change another lot, double an item or bring a
 * withdrawn lot back, the row becomes a question. Source: docs/internals/spec.md CLI41.
 */

import { isSimilar } from '../../../protocol/office/same-title.ts'
import { nextLotNumber } from '../../../protocol/sales/lots.ts'
import type { RowFix } from '../tables/fixes.ts'
import { cellAt, type Table } from '../tables/table.ts'
import { type AmountReader, readLotNumber } from './cell-values.ts'
import { RetitledLots } from './earlier-imports.ts'
import {
  askWhichLot,
  candidatesMax,
  groupByTitle,
  hasSameText,
  type Identified,
  isAlike,
  isCorrection,
  mayBeSameItem,
  type Row,
  type Stored,
  toItem,
} from './likeness.ts'
import type { FileLot, Match, SaleLot } from './lots.ts'
import { checkMovedRows } from './moved-rows.ts'
import { pairNamesakes, Rivals } from './namesakes.ts'
import type { Problem } from './problems.ts'

export function identifyLots(
  lots: readonly FileLot[],
  existing: readonly SaleLot[],
  amounts: AmountReader,
): Identified {
  if (!lots[0]?.isNumbered) return checkMovedRows(lots, existing)

  const rows = lots.map(toItem)
  const stored = existing.map(toItem)
  return numberRows(rows, stored, matchRows(rows, stored, amounts), amounts)
}

const isGuarded = ({ lot }: Stored): boolean => lot.hasBids || lot.status === 'cancelled'

/** Gives each row the lot with its title, or a neighbour with a similar one. */
function matchRows(
  rows: readonly Row[],
  existing: readonly Stored[],
  amounts: AmountReader,
): Map<Row, Stored> {
  const matches = new Map<Row, Stored>()
  const free = new Set(existing)
  function match(row: Row, stored: Stored | undefined): void {
    if (stored !== undefined && free.delete(stored)) matches.set(row, stored)
  }
  const isOpen = (row: Row): boolean => !matches.has(row) && row.lot.answer !== 'new'
  for (const row of rows)
    if (row.lot.answer)
      match(
        row,
        existing.find(({ lot }) => lot.lot === row.lot.answer),
      )
  const byTitle = groupByTitle([...free])
  for (const [title, namesakes] of groupByTitle(rows.filter(isOpen)))
    for (const pair of pairNamesakes(namesakes, byTitle.get(title) ?? [], amounts)) match(...pair)

  const unpaired = new Map([...free].map((stored) => [stored.lot, stored]))
  const retitled = new RetitledLots(rows.some(isOpen) ? [...unpaired.keys()] : [])
  const listFree = (lots: readonly SaleLot[]): Stored[] =>
    lots.flatMap((lot) => unpaired.get(lot) ?? []).filter((stored) => free.has(stored))
  for (const namesakes of groupByTitle(rows.filter(isOpen)).values()) {
    const former = new Set(namesakes.flatMap(({ lot }) => retitled.listCertain(lot)))
    for (const pair of pairNamesakes(namesakes, listFree([...former]), amounts)) match(...pair)
  }

  const contested = new Set(rows.filter(isOpen).map(({ title }) => title))
  for (const step of [1, -1])
    for (const [at, row] of step === 1 ? rows.entries() : [...rows.entries()].reverse()) {
      const neighbour = isOpen(row) && matches.get(rows[at - step] as Row)
      const next = neighbour ? existing[existing.indexOf(neighbour) + step] : undefined
      if (next === undefined || isGuarded(next) || contested.has(next.title)) continue
      if (isSimilar(next.title, row.title) && isCorrection(row, next)) match(row, next)
    }
  return matches
}

/** Takes the numbers of the matched lots, unless they are in doubt. New lots follow the sale's last. */
function numberRows(
  rows: readonly Row[],
  existing: readonly Stored[],
  matches: ReadonlyMap<Row, Stored>,
  amounts: AmountReader,
): Identified {
  const rivals = new Rivals(matches, existing, amounts)
  const matched = new Set(matches.values())
  const free = existing.filter((stored) => !matched.has(stored))
  const freeByTitle = groupByTitle(free)
  const retitled = new RetitledLots(matches.size < rows.length ? free.map(({ lot }) => lot) : [])

  // If the file is the sale's list again, a lot that it lacks may have a new title.
  const isSameList = matched.size >= free.length && free.length <= candidatesMax
  const suspects = isSameList ? free : free.filter(isGuarded)
  const mayBe = (row: Row, stored: Stored, at: number): boolean =>
    isSimilar(row.title, stored.title) ||
    hasSameText(row, stored) ||
    (isAlike(row, stored) && matches.get(rows[at - 1] as Row) === existing[existing.indexOf(stored) - 1]) ||
    (stored.lot.status === 'cancelled' && mayBeSameItem(row.lot, stored.lot))

  function listChoices(row: Row, at: number): Stored[] {
    const { answer = '', isWithdrawn } = row.lot
    if (isWithdrawn || answer === 'new') return []
    const own = matches.get(row)
    if (own !== undefined)
      return answer !== 'restore' && rivals.isDoubtful(row, own) ? rivals.listAsLikely(row, own) : []

    const lacking = [
      ...(freeByTitle.get(row.title) ?? []),
      ...suspects.filter((stored) => mayBe(row, stored, at)),
    ].slice(0, candidatesMax)
    // Identical rows took their lots in order, so the lot that is left over may be the wrong one.
    const twins = [...groupByTitle(lacking).values()].flatMap(([lot]) =>
      rivals.listAsLikely(row, lot as Stored),
    )
    const former = new Set(retitled.listPossible(row.lot))
    const withOtherTitle = former.size > 0 ? free.filter(({ lot }) => former.has(lot)) : []
    return [...withOtherTitle, ...twins, ...lacking, ...rivals.listOvertaken(row)]
  }

  const questions: Problem[] = []
  let last = existing.map(({ lot }) => lot.lot)
  const lots = rows.flatMap((row, at) => {
    const numbers = new Set(listChoices(row, at).map(({ lot }) => lot.lot))
    if (numbers.size > 0) {
      questions.push(askWhichLot(row.lot, [...numbers].slice(0, candidatesMax)))
      return []
    }

    const number = matches.get(row)?.lot.lot
    if (number !== undefined || row.lot.isWithdrawn) return { ...row.lot, lot: number ?? '' }
    const lot = nextLotNumber(last)
    last = [lot]
    return { ...row.lot, lot }
  })
  return { lots, questions }
}

/** Gives the rows their answers, which are by row number, and the answer for the whole file. */
export function withAnswers(
  lots: readonly FileLot[],
  answers: ReadonlyMap<number, string>,
  match?: Match,
): FileLot[] {
  return lots.map((lot) => {
    const answer = answers.get(lot.row)
    return { ...lot, ...(answer && { answer }), ...(match && { match }) }
  })
}

/** Gives each repeated number the first letter that the file does not use, so that a second 12 becomes 12A. */
export function letterRepeats({ columns, rows }: Table, errors: readonly Problem[]): [number, RowFix][] {
  const repeats = errors.filter(({ code }) => code === 'lot_repeated')
  const column = columns.find(({ letter }) => letter === repeats[0]?.column)
  if (column === undefined) return []
  const used = new Set(rows.map((row) => readLotNumber(cellAt(row, column).text)))
  return repeats.flatMap(({ row = 0, value = '' }): [number, RowFix][] => {
    const stem = readLotNumber(value)?.replace(/[A-Z]$/, '')
    const number = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ']
      .map((letter) => stem + letter)
      .find((one) => !used.has(one))
    used.add(number)
    return number === undefined ? [] : [[row, { cells: { [column.letter]: number } }]]
  })
}
