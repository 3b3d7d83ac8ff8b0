/** CSV with a header. Times are ISO 8601 in UTC. */
import { writeCsv, writeCsvRow } from '../../spreadsheets/tables/write.ts'
import type { ReportFormat } from '../report.ts'
import { toSheet } from './sheet.ts'

const createFormat = (name: string, hasByteOrderMark: boolean): ReportFormat => ({
  name,
  // The extensions differ, so that both formats can be written to one folder.
  extension: hasByteOrderMark ? 'bom.csv' : 'csv',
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
/** For Excel, which needs the byte-order mark to read UTF-8. */
export const csvBom: ReportFormat = createFormat('csv-bom', true)
