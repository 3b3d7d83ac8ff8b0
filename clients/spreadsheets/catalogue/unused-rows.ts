/** Finds the rows of a template that nobody has filled in. They have no title, and only a number or the template's defaults. */
import { cellAt, type Row } from '../tables/table.ts'
import { readLotNumber } from './cell-values.ts'
import { priceFields } from './fields.ts'
import { matchHeading } from './headings.ts'
import type { MappedColumn, Target } from './mapping.ts'
import { isBlank } from './other-rows.ts'
import type { RowCursor } from './row-cursor.ts'

/** A value is a default if this many rows without a title share it. Two lots can lack their titles by mistake. */
const repeatsMin = 3

/** A template has no default for these, so a row with one is a lot that lacks its title. */
const ownTargets: readonly Target[] = [
  ...priceFields,
  'description',
  'images',
  'donor',
  'consignor',
  'contact',
]

export function findUnusedRows({ byField, file, mapping }: RowCursor): ReadonlySet<Row> {
  const title = byField.get('title')
  if (title === undefined || file.json !== undefined) return new Set()

  // If no row has a title, the column is the wrong one, and its errors say so.
  const untitled = file.rows.filter((row) => cellAt(row, title).text === '')
  if (untitled.length === 0 || untitled.length === file.rows.length) return new Set()

  const tests = mapping.columns
    .filter(({ target }) => target !== 'lot' && target !== 'skip')
    .map((column) => {
      const defaults = listDefaults(column, untitled)
      const hasNumbers = mayCountRows(column, mapping.currency, byField.has('lot'))
      return (row: Row): boolean => {
        const cell = cellAt(row, column)
        if (cell.text === '' || isBlank(cell) || defaults.has(cell.text)) return true
        return hasNumbers && readLotNumber(cell.text) !== undefined
      }
    })
  return new Set(untitled.filter((row) => tests.every((isUntouched) => isUntouched(row))))
}

/** A template may have several defaults in a column, such as a category for each block of numbers. */
function listDefaults(column: MappedColumn, untitled: readonly Row[]): ReadonlySet<string> {
  if (ownTargets.includes(column.target)) return new Set()

  const counts = new Map<string, number>()
  for (const row of untitled) {
    const { text } = cellAt(row, column)
    counts.set(text, (counts.get(text) ?? 0) + 1)
  }
  return new Set([...counts].flatMap(([text, count]) => (count >= repeatsMin ? text : [])))
}

/** Whether a column that is only a detail may hold the template's own numbers. */
function mayCountRows({ heading, target }: MappedColumn, currency: string, hasLotColumn: boolean): boolean {
  if (target !== 'public' && target !== 'private') return false
  return !hasLotColumn || matchHeading(heading, currency)?.field === 'lot'
}
