/** An Excel workbook with one sheet, for small reports. */
import { writeWorkbook } from '../../spreadsheets/tables/write.ts'
import type { ReportFormat } from '../report.ts'
import { toSheet } from './sheet.ts'

export const xlsx: ReportFormat = {
  name: 'xlsx',
  extension: 'xlsx',
  rowsMax: 20_000,
  encode: async (batch) => ({
    bytes: await writeWorkbook([toSheet(batch, batch.period.timeZone)], 'report'),
  }),
}
