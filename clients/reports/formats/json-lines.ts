/**
 * JSON Lines: one object a row, with the names of the columns.
 *
 * Invariant: values are those of the protocol: times in epoch milliseconds, absent values left out. Source: https://jsonlines.org.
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
