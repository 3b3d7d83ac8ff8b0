/** Gives the cells of a catalogue's current row, and collects the problems of all rows with their places. */

import { cellAt, type Row } from '../tables/table.ts'
import type { CatalogueFile } from './catalogue-file.ts'
import { AmountReader, findDecimalMarks } from './cell-values.ts'
import { amountFields, type Field } from './fields.ts'
import type { FileLot } from './lots.ts'
import type { MappedColumn, Mapping } from './mapping.ts'
import { cellProblem, type Problem } from './problems.ts'
import { findQuantityColumn } from './quantities.ts'

export type Draft = { -readonly [Name in keyof FileLot]?: FileLot[Name] } & {
  facts: Record<string, unknown>
  private: Record<string, string>
}

export class RowCursor {
  readonly errors: Problem[] = []
  readonly notices: Problem[] = []
  /** Notices that are listed row by row. */
  readonly skipped: Problem[] = []
  readonly file: CatalogueFile
  readonly mapping: Mapping
  readonly columns: readonly MappedColumn[]
  readonly byField: ReadonlyMap<string, MappedColumn>
  /** It counts even if it is not imported. */
  readonly quantity: MappedColumn | undefined
  readonly amounts: AmountReader
  row: Row = { number: 0, cells: [] }

  constructor(file: CatalogueFile, mapping: Mapping) {
    this.file = file
    this.mapping = mapping
    this.columns = mapping.columns.filter(({ target }) => target !== 'skip' && target !== 'unset')
    this.byField = new Map(this.columns.map((column) => [column.target, column]))
    this.quantity = findQuantityColumn(mapping.columns.filter(({ target }) => target !== 'timesthemoney'))
    const texts = this.columns
      .filter(({ target }) => target === 'value' || amountFields.includes(target as Field))
      .flatMap((column) => file.rows.map((row) => cellAt(row, column)))
      .flatMap(({ kind, text }) => (kind === undefined ? text : []))
    const { currency, decimalMark } = mapping
    this.amounts = new AmountReader(
      currency,
      decimalMark === undefined ? findDecimalMarks(texts) : [decimalMark],
    )
  }

  readText(field: Field): string {
    const column = this.byField.get(field)
    return column === undefined ? '' : cellAt(this.row, column).text
  }

  describeProblem(
    code: Problem['code'],
    column: MappedColumn | undefined,
    cause: string,
    detail?: string | number,
  ): Problem {
    const value = column && this.amounts.show(cellAt(this.row, column))
    return cellProblem(code, { row: this.row.number, column, value }, cause, detail)
  }

  fail(
    code: Problem['code'],
    column: MappedColumn | undefined,
    cause: string,
    detail?: string | number,
  ): undefined {
    this.errors.push(this.describeProblem(code, column, cause, detail))
  }
}
