/** Converts the rows of a report for the CSV and workbook writers. */
import { toWallClockMs } from '../../../protocol/values/calendar.ts'
import type { OutputCell, OutputSheet } from '../../spreadsheets/tables/write.ts'
import type { Batch, Cell, Column } from '../report.ts'

function toCell({ type }: Column, cell: Cell, timeZone?: string): OutputCell {
  if (cell === undefined) return undefined
  if (type === 'time')
    return new Date(timeZone === undefined ? Number(cell) : toWallClockMs(Number(cell), timeZone))
  return type === 'text' ? String(cell) : { decimal: String(cell) }
}

/** With `timeZone`, times are shifted to that zone's local time, for formats that cannot store a zone. */
export const toSheet = ({ columns, report, rows }: Batch, timeZone?: string): OutputSheet => ({
  name: report.name,
  headings: columns.map(({ name }) => name),
  rows: rows.map((row) => columns.map((column, at) => toCell(column, row[at], timeZone))),
})
