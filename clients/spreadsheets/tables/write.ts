/** Writes tables as CSV or as an .xlsx workbook, in Node and in browsers. Text is never written as a formula. */
import { csvField } from './csv-field.ts'
import type { OutputCell, OutputSheet } from './table.ts'
import type { LayoutName } from './write-workbook.ts'

export type { OutputCell, OutputSheet }

interface CsvOptions {
  /** Starts the text with a byte-order mark, without which Excel does not read it as UTF-8. */
  readonly hasByteOrderMark?: boolean | undefined
  /** Default: CRLF. */
  readonly lineEnd?: '\n' | '\r\n'
}

function formatField(cell: OutputCell): string {
  if (cell === undefined) return ''
  if (cell instanceof Date) return cell.toISOString()
  if (typeof cell === 'string') return csvField(cell)
  return typeof cell === 'number' ? String(cell) : cell.decimal
}

/** One record, without a line end. */
export const writeCsvRow = (row: readonly OutputCell[]): string => row.map(formatField).join(',')

/** Every record ends with a line end. */
export function writeCsv(
  { headings, rows }: Omit<OutputSheet, 'name'>,
  { hasByteOrderMark = false, lineEnd = '\r\n' }: CsvOptions = {},
): string {
  const lines = [headings, ...rows].map((row) => writeCsvRow(row) + lineEnd)
  return (hasByteOrderMark ? '\uFEFF' : '') + lines.join('')
}

/** Each sheet gets a bold header that stays in view. Sheet names must differ. The ZIP library is loaded on demand. */
export async function writeWorkbook(
  sheets: readonly OutputSheet[],
  layout: LayoutName = 'editable',
): Promise<Uint8Array<ArrayBuffer>> {
  const { packWorkbook } = await import('./write-workbook.ts')
  return packWorkbook(sheets, layout)
}
