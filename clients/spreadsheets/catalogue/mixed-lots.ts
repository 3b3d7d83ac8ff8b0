/**
 * Joins the rows of a mixed lot, which a wine house lists with one row for each wine.
 *
 * The rows share a number. Each price or other term is that of the whole lot, so it is the same in every row that has it.
 * Quantities are added up, and texts are kept side by side.
 */
import { groupBy, uniq } from 'es-toolkit'
import { asksForAnonymity } from '../../../protocol/auctions/anonymous-donor.ts'
import { titleLengthMax } from '../../../protocol/limits.ts'
import { type Cell, cellAt, type Row, showDate } from '../tables/table.ts'
import { findWithheldField } from './anonymous-donors.ts'
import { meansWithdrawn, readLotNumber } from './cell-values.ts'
import type { FileLot } from './lots.ts'
import { isPublished, type MappedColumn, type Target, withoutPrefix } from './mapping.ts'
import { isQuantityColumn, parseUnits } from './quantities.ts'
import type { RowCursor } from './row-cursor.ts'

/** The columns whose cells may differ, and what stands between them. */
const separators: Partial<Record<Target, string>> = {
  title: '; ',
  public: '; ',
  private: '; ',
  skip: '; ',
  unset: '; ',
  status: '; ',
  contact: '; ',
  cost: '; ',
  location: '; ',
  notes: '; ',
  tags: '; ',
  related: '; ',
  description: '\n\n',
  provenance: '\n',
  images: '\n',
}

export interface MixedLot {
  readonly rows: readonly Row[]
  /** A column on which the rows disagree, so that they cannot be one lot. */
  readonly conflict: MappedColumn | undefined
}

/** Finds the rows that share their lot number with others. */
export function findMixedLots(cursor: RowCursor): ReadonlyMap<Row, MixedLot> {
  const { byField, file, mapping } = cursor
  const number = byField.get('lot')
  const status = byField.get('status')
  const mixedLots = new Map<Row, MixedLot>()
  if (number === undefined || file.json !== undefined) return mixedLots

  const listed = file.rows.filter((row) => status === undefined || !meansWithdrawn(cellAt(row, status).text))
  const byNumber = groupBy(listed, (row) => readLotNumber(cellAt(row, number).text) ?? '')
  for (const [lot, rows] of Object.entries(byNumber)) {
    if (lot === '' || rows.length === 1) continue
    const conflict = mapping.columns.find((column) => column !== number && !canJoin(cursor, column, rows))
    for (const row of rows) mixedLots.set(row, { rows, conflict })
  }
  return mixedLots
}

const listFilled = (rows: readonly Row[], column: MappedColumn): Cell[] =>
  rows.map((row) => cellAt(row, column)).filter(({ kind, text }) => text !== '' || kind === 'error')

const listTexts = (rows: readonly Row[], column: MappedColumn): string[] =>
  uniq(listFilled(rows, column).map(showDate))

function canJoin({ amounts }: RowCursor, column: MappedColumn, rows: readonly Row[]): boolean {
  // "No; yes" would not keep a donor anonymous.
  const isMark = asksForAnonymity([[column.heading, 'yes']])
  if (!isMark && (column.target in separators || isQuantityColumn(column))) return true

  const values = listFilled(rows, column).map((cell) => {
    const read = amounts.read(cell)
    return 'amount' in read ? read.amount : cell.text.toLowerCase()
  })
  return uniq(values).length <= 1
}

function joinCells({ amounts }: RowCursor, column: MappedColumn, rows: readonly Row[]): Cell | undefined {
  const cells = listFilled(rows, column)
  const broken = cells.find(({ kind }) => kind === 'error')
  if (broken !== undefined || cells.length <= 1) return broken ?? cells[0]

  if (isQuantityColumn(column)) {
    const counts = cells.map((cell) => parseUnits(cell, amounts.groupMark))
    if (!counts.every((count) => typeof count === 'number'))
      return { text: cells.map(({ text }) => text).join(' + ') }
    return { text: String(counts.reduce((sum, count) => sum + count, 0)) }
  }

  const texts = listTexts(rows, column)
  const separator = separators[column.target]
  if (separator === undefined || texts.length === 1) return cells[0]

  const text = texts.join(separator)
  if (column.target !== 'title' || text.length <= titleLengthMax) return { text }
  return { text: `${text.slice(0, titleLengthMax - 1).replace(/;?\s+\S*$|[\uD800-\uDBFF]$/, '')}…` }
}

/** One row that stands for all, in the place of the first. */
export function joinRows(cursor: RowCursor, { rows }: MixedLot): Row {
  const cells: (Cell | undefined)[] = []
  for (const column of cursor.mapping.columns) cells[column.index] = joinCells(cursor, column, rows)
  return { number: rows[0]?.number ?? 0, cells }
}

/** Begins the description with a line for each part, such as `6 × River Rosé (Vintage: 2019)`. It uses only public columns. */
export function describeParts(cursor: RowCursor, { rows }: MixedLot, lot: FileLot): FileLot {
  const title = cursor.byField.get('title')
  if (title === undefined) return lot

  const shown = cursor.columns.filter(
    (column) => isPublished(column) && !rows.some((row) => findWithheldField(column, row, cursor.mapping)),
  )
  const quantity = shown.find(isQuantityColumn)
  const facts = shown.filter(
    (column) => column.target === 'public' && column !== quantity && listTexts(rows, column).length > 1,
  )

  const lines = rows.map((row) => {
    const name = [quantity && cellAt(row, quantity).text, cellAt(row, title).text].filter(Boolean).join(' × ')
    const details = facts.flatMap((column) =>
      listTexts([row], column).map((text) => `${withoutPrefix(column.heading)}: ${text}`),
    )
    return details.length === 0 ? name : `${name} (${details.join(', ')})`
  })
  const parts = lines
    .filter(Boolean)
    .map((line) => `- ${line}`)
    .join('\n')

  const descriptions = Object.entries(lot.descriptions ?? { '': '' }).map(([language, text]) => [
    language,
    `${parts}\n\n${text}`.trim(),
  ])
  return { ...lot, descriptions: Object.fromEntries(descriptions) }
}
