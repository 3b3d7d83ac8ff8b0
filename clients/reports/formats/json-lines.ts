/**
 * JSON Lines: one object per row, keyed by column name.
 *
 * Values are as in the protocol: times are epoch milliseconds, and absent values are omitted.
 * Source: https://jsonlines.org.
 */
import type { Cell, ReportFormat } from '../report.ts'

export const jsonLines: ReportFormat = {
  name: 'json-lines',
  extension: 'jsonl',
  encode({ columns, rows }) {
    let text = ''
    for (const row of rows) {
      const object: Record<string, Cell> = {}
      for (const [at, { name }] of columns.entries()) object[name] = row[at]
      text += `${JSON.stringify(object)}\n`
    }
    return { bytes: Buffer.from(text) }
  },
}
