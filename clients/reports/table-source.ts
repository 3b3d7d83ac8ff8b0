/** Reads a source that is a table: a workbook or CSV. */
import {
  cellError,
  checkRowLengths,
  describeCell,
  NamedColumns,
  readCellText,
} from '../spreadsheets/tables/named-columns.ts'
import { readTable } from '../spreadsheets/tables/read-table.ts'
import { type Column, quote, type Row, tableBytesMax } from '../spreadsheets/tables/table.ts'
import { type Found, type Source, sourceText } from './source.ts'

function readValue(row: Row, column: Column | undefined): string | undefined {
  if (column === undefined) return undefined
  const read = sourceText.safeParse(readCellText(row, column))
  if (!read.success) throw cellError(row, column, 'is longer than 1,000 characters')
  return read.data
}

/**
 * Indexes a table by its `key` column. Of two rows with the same key, the later one counts.
 * `aliases` has the key and the fields, in the order of the source's columns, each with its other headings.
 */
export function parseTable<Name extends string>(
  key: NoInfer<Name>,
  aliases: Readonly<Record<Name, readonly string[]>>,
): Source['parse'] {
  const headings = new NamedColumns(aliases)
  const fields = (Object.keys(aliases) as Name[]).filter((name) => name !== key)
  return async (bytes, warn) => {
    const table = await readTable(bytes, {
      isHeading: headings.isHeading,
      rowsMax: Number.POSITIVE_INFINITY,
      csvBytesMax: tableBytesMax,
    })
    const columns = headings.find(table, [key])
    checkRowLengths(table)
    for (const { message } of table.notices) warn(message)
    const missing = fields.filter((name) => columns[name] === undefined)
    const unused = table.columns.filter((column) => !Object.values(columns).includes(column))
    if (missing.length > 0 && unused.length > 0) {
      const others = unused.slice(0, 12).map(({ heading }) => quote(heading))
      const message = `row ${table.headerRow} has no column ${missing.map(quote).join(', ')}; these are not used: ${others.join(', ')}`
      if (missing.length === fields.length) throw new Error(message)
      warn(message)
    }
    const index = new Map<unknown, Found>()
    for (const row of table.rows) {
      const id = readCellText(row, columns[key])
      if (id === '') warn(`${describeCell(row, columns[key], '')}, so the row was skipped`)
      else
        index.set(id, {
          cells: fields.map((name) => readValue(row, columns[name])),
          place: `row=${row.number}`,
        })
    }
    return ([id]) => index.get(id)
  }
}
