/**
 * CSV: one line a row, with a heading.
 *
 * Invariant: a text that a spreadsheet would take for a formula is made text by an apostrophe; numbers are left as they are. Times are
 * ISO 8601 in UTC. Source: RFC 4180; https://owasp.org/www-community/attacks/CSV_Injection.
 */
import type { Cell, Column, ReportFormat } from '../report.ts'

/** Whether a spreadsheet computes it, whatever apostrophes and spaces stand before it. */
export const isFormula = (text: string): boolean => /^'*\s*'*[=+\-@]/.test(text)

/** One field of text, in quotes where it needs them. */
export function csvField(text: string): string {
  const safe = isFormula(text) ? `'${text}` : text
  return /[",;\t\r\n]|^\s|\s$/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe
}

function fieldOf({ type }: Column, cell: Cell): string {
  if (cell === undefined) return ''
  if (type === 'time') return new Date(cell as number).toISOString()
  return type === 'text' ? csvField(String(cell)) : String(cell)
}

export const csv: ReportFormat = {
  name: 'csv',
  extension: 'csv',
  encode({ columns, offset, rows }) {
    let text = offset === 0 ? `${columns.map(({ name }) => name).join(',')}\r\n` : ''
    for (const row of rows) text += `${columns.map((column, at) => fieldOf(column, row[at])).join(',')}\r\n`
    return { bytes: Buffer.from(text) }
  },
}
