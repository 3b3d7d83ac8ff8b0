/** CSV with a header. Times are ISO 8601 in UTC. */
import { writeCsv, writeCsvRow } from '../../core/tables/write.ts'
import type { ReportFormat } from '../report.ts'
import { toSheet } from './sheet.ts'

const createFormat = (name: string, hasByteOrderMark: boolean): ReportFormat => ({
  name,
  extension: 'csv',
  encode(batch) {
    const sheet = toSheet(batch)
    const text =
      batch.offset === 0
        ? writeCsv(sheet, { hasByteOrderMark })
        : sheet.rows.map((row) => `${writeCsvRow(row)}\r\n`).join('')
    return { bytes: Buffer.from(text) }
  },
})

export const csv: ReportFormat = createFormat('csv', false)
