/** Turns the rows of a catalogue into lots, by a mapping of its columns. Every filled cell is used, skipped by the mapping, or reported. */

import { sumBy, takeRightWhile } from 'es-toolkit'
import { type Column, cellAt, quote, type Row } from '../tables/table.ts'
import type { CatalogueFile } from './catalogue-file.ts'
import { meansWithdrawn } from './cell-values.ts'
import { amountFields, type Field, priceFields, privateFields } from './fields.ts'
import { type FileLot, isObject, toText } from './lots.ts'
import type { Mapping } from './mapping.ts'
import { checkMapping, describeTitleDoubt } from './mapping-checks.ts'
import { describeParts, findMixedLots, joinRows, type MixedLot } from './mixed-lots.ts'
import { isOtherRow } from './other-rows.ts'
import { cellProblem, groupNotices, type Problem } from './problems.ts'
import { addPictures, isReadable, readCell } from './read-cell.ts'
import { checkPrices, readEstimate } from './read-prices.ts'
import { type Draft, RowCursor } from './row-cursor.ts'
import { findUnusedRows } from './unused-rows.ts'

export interface FileLots {
  /** The rows without errors, in the order of the file. */
  readonly lots: readonly FileLot[]
  /** With any of these, nothing may be imported. */
  readonly errors: readonly Problem[]
  /** What the user should know about how the file was read. */
  readonly notices: readonly Problem[]
}

export function readLots(file: CatalogueFile, mapping: Mapping): FileLots {
  const columnErrors = checkMapping(file, mapping)
  const cursor = new RowCursor(file, mapping)
  const reader = new RowReader(cursor)
  const lots: FileLot[] = []
  if (!columnErrors.some(({ code }) => code === 'column_missing'))
    for (const row of file.rows) {
      const lot = reader.read(row)
      if (lot !== undefined) lots.push(lot)
    }
  const titles = describeTitleDoubt(mapping)
  const errors = [...columnErrors, ...titles.errors, ...(file.json?.errors ?? []), ...cursor.errors]
  if (errors.length === 0 && lots.length === 0)
    errors.push({ code: 'no_lots', message: 'the file has no lots' })
  const notices: Problem[] = [
    // The mapping says what becomes of such columns.
    ...file.notices.filter(({ code }) => code !== 'heading_repeated' && code !== 'heading_missing'),
    ...(file.json?.notices ?? []),
    ...titles.notices,
    ...cursor.skipped,
    ...groupNotices(cursor.notices),
  ]
  if (lots[0]?.isNumbered)
    notices.push({
      code: 'lots_numbered',
      message: 'there is no column of lot numbers, so new lots are numbered in the order of the file',
    })
  return { lots, errors, notices }
}

/** The rows among `numbers` that have a title and an amount or a lot number, so that skipping them probably loses a lot. */
export function findLikelyLots(
  { rows }: CatalogueFile,
  mapping: Mapping,
  numbers: readonly number[],
): number[] {
  const wanted = new Set(numbers)
  const has = (row: Row, targets: readonly string[], shape: RegExp): boolean =>
    mapping.columns.some((column) => targets.includes(column.target) && shape.test(cellAt(row, column).text))
  return rows
    .filter((row) => wanted.has(row.number))
    .filter((row) => has(row, ['title', 'description'], /\p{L}/u))
    .filter((row) => has(row, ['lot', 'value', ...amountFields], /\d/))
    .map(({ number }) => number)
}

class RowReader {
  /** The row of each lot number so far. */
  readonly #rows = new Map<string, number>()
  readonly #cursor: RowCursor
  readonly #mixedLots: ReadonlyMap<Row, MixedLot>
  readonly #unusedRows: ReadonlySet<Row>

  constructor(cursor: RowCursor) {
    this.#cursor = cursor
    this.#mixedLots = findMixedLots(cursor)
    this.#unusedRows = findUnusedRows(cursor)
  }

  /** Returns `undefined` for a row that has errors, is not a lot, or was joined to an earlier row. */
  read(row: Row): FileLot | undefined {
    const cursor = this.#cursor
    const mixed = this.#mixedLots.get(row)
    if (!cursor.mapping.joinsRows || mixed === undefined || mixed.conflict !== undefined)
      return this.#readRow(row)
    if (row !== mixed.rows[0]) return undefined

    const lot = this.#readRow(joinRows(cursor, mixed))
    if (lot === undefined) return undefined
    const message = `rows ${mixed.rows.map(({ number }) => number).join(', ')} are joined as lot ${lot.lot}`
    cursor.skipped.push({ code: 'rows_joined', message, row: row.number, detail: lot.lot })
    return describeParts(cursor, mixed, lot)
  }

  #readRow(row: Row): FileLot | undefined {
    this.#cursor.row = row
    const errorCount = this.#cursor.errors.length
    const lot = this.#cursor.file.json === undefined ? this.#readCells() : this.#readEntry()
    if (lot === undefined) return undefined
    if (lot.lot !== undefined && !lot.isWithdrawn) {
      const earlier = this.#rows.get(lot.lot)
      if (earlier === undefined) this.#rows.set(lot.lot, row.number)
      else this.#cursor.errors.push(this.#describeRepeat(lot.lot, earlier))
    }
    return this.#cursor.errors.length === errorCount ? ({ ...lot, row: row.number } as FileLot) : undefined
  }

  #describeRepeat(number: string, earlier: number): Problem {
    const { byField, row } = this.#cursor
    const place = {
      row: row.number,
      column: byField.get('lot'),
      value: this.#cursor.readText('lot') || number,
    }
    const mixed = this.#mixedLots.get(row)
    const difference = mixed?.conflict ? `, and the rows differ under ${quote(mixed.conflict.heading)}` : ''

    const problem = cellProblem(
      'lot_repeated',
      place,
      `is already the lot number of row ${earlier}${difference}`,
      earlier,
    )
    return mixed !== undefined && mixed.conflict === undefined ? { ...problem, mayJoin: true } : problem
  }

  /** The schema has checked a JSON entry already. The mapping decides only which members of its `item` are public. */
  #readEntry(): Draft {
    const {
      item,
      private: texts,
      lot,
      title,
      openingBid,
      ...terms
    } = this.#cursor.file.json?.bodies.get(this.#cursor.row.number) ?? {}
    const draft = { lot, title, openingBid, terms, facts: {}, private: { ...(texts as object) } } as Draft
    if (typeof item === 'string') draft.descriptions = { '': item }
    for (const column of this.#cursor.columns) {
      const { heading, target } = column
      const value = isObject(item) ? item[heading] : undefined
      if (value === undefined) continue
      if (target === 'images') addPictures(this.#cursor, column, draft)
      else if (target === 'private' || privateFields.includes(target as Field))
        draft.private[target === 'private' ? heading : target] = toText(value)
      else draft.facts[heading] = value
    }
    return draft
  }

  #readCells(): Draft | undefined {
    if (this.#isNotALot()) {
      const value = this.#cursor.row.cells.flatMap((cell) => cell?.text ?? []).join(' ')
      this.#cursor.skipped.push(
        cellProblem('row_skipped', { row: this.#cursor.row.number, value }, 'is not a lot and was skipped'),
      )
      return undefined
    }
    const errorCount = this.#cursor.errors.length
    const draft: Draft = { facts: Object.create(null), private: Object.create(null) }
    if (!this.#cursor.byField.has('lot'))
      Object.assign(draft, { lot: String(this.#rows.size + 1), isNumbered: true })
    for (const column of this.#cursor.columns)
      if (isReadable(this.#cursor, column)) readCell(this.#cursor, column, draft)
    if (meansWithdrawn(this.#cursor.readText('status'))) {
      // Such a row is often incomplete, and only has to identify its lot.
      this.#cursor.errors.length = errorCount
      return { lot: '', ...draft, isWithdrawn: true }
    }
    if (this.#cursor.errors.length === errorCount) readEstimate(this.#cursor, draft)
    if (this.#cursor.errors.length === errorCount) checkPrices(this.#cursor, draft)
    return draft
  }

  #isNotALot(): boolean {
    const [number, title] = (['lot', 'title'] as const).map((field) =>
      this.#cursor.byField.has(field) ? this.#cursor.readText(field) : undefined,
    )
    const { row } = this.#cursor
    if (!number && !title && this.#isSum()) return true

    // A price without a label is a lot that lacks its title.
    const prices = this.#listPriceColumns()
      .filter((column) => this.#readAmount(row, column) > 0)
      .map((column) => cellAt(row, column))
    const hasLabel = row.cells.some((cell) => cell && !prices.includes(cell) && /\p{L}{3}/u.test(cell.text))
    if (prices.length > 0 && !hasLabel && !title) return false
    return this.#unusedRows.has(row) || isOtherRow(row.cells, number, title)
  }

  #listPriceColumns(): Column[] {
    return priceFields.flatMap((field) => this.#cursor.byField.get(field) ?? [])
  }

  #readAmount(row: Row, column: Column): number {
    const read = this.#cursor.amounts.read(cellAt(row, column))
    return 'amount' in read ? read.amount : 0
  }

  /** Whether one of the row's prices is the sum of the lots since the last row without a title, or of all lots above it. */
  #isSum(): boolean {
    const { byField, file, row } = this.#cursor
    const title = byField.get('title') ?? byField.get('lot')
    const isLot = (one: Row): boolean => title === undefined || cellAt(one, title).text !== ''
    const above = file.rows.slice(0, file.rows.indexOf(row))

    return this.#listPriceColumns().some((column) => {
      const amount = this.#readAmount(row, column)
      if (amount === 0) return false
      // A total may repeat the only subtotal, but no lot follows it then.
      const repeats = takeRightWhile(above, (one) => !isLot(one)).filter(
        (one) => this.#readAmount(one, column) === amount,
      )
      if (repeats.length > 1 || (repeats.length === 1 && file.rows.slice(above.length).some(isLot)))
        return false
      return [above.filter(isLot), takeRightWhile(above, isLot)].some(
        (lots) => lots.length > 1 && sumBy(lots, (lot) => this.#readAmount(lot, column)) === amount,
      )
    })
  }
}
