/** Converts the rows of a report for the CSV and workbook writers. */
import type { OutputCell, OutputSheet } from '../../core/tables/write.ts'
import type { Batch, Cell, Column } from '../report.ts'

function toCell({ type }: Column, cell: Cell): OutputCell {
  if (cell === undefined) return undefined
  if (type === 'time') return new Date(Number(cell))
  return type === 'text' ? String(cell) : { decimal: String(cell) }
}

export const toSheet = ({ columns, report, rows }: Batch): OutputSheet => ({
  name: report.name,
  headings: columns.map(({ name }) => name),
  rows: rows.map((row) => columns.map((column, at) => toCell(column, row[at]))),
})
