/** Opens a catalogue: a workbook, CSV, or a JSON list of the bodies that `POST /sales/:id/lots` takes. */
import { lotsPerSaleMax } from '../../../protocol/limits.ts'
import { decodeTable } from '../tables/decode.ts'
import { type FileOptions, readTable } from '../tables/read-table.ts'
import { type Column, columnLetter, type Table, TableError, tableBytesMax } from '../tables/table.ts'
import { optionalFields } from './fields.ts'
import { matchHeading } from './headings.ts'
import type { JsonLots } from './json-lots.ts'

export interface CatalogueFile extends Table {
  /** Present for JSON. Its columns are the members of the lots' `item`, and its rows are the entries of the list. */
  readonly json?: JsonLots
  /** Set for CSV whose header has no empty fields at its end, so that a longer row probably lacks quotes. */
  readonly hasExactHeader?: boolean
}

/** Leaves room for the totals and section titles of a full sale. */
const spareRows = 500

/** Rejects with `TableError` if the file cannot be read at all. */
export async function readCatalogueFile(
  bytes: Uint8Array,
  { currency, ...options }: FileOptions & { readonly currency: string },
): Promise<CatalogueFile> {
  // Only ASCII matters here, so this works for UTF-16 too.
  const start = String.fromCharCode(...bytes.subarray(0, 16_384).filter((byte) => byte > 0 && byte < 128))
  if (/^\s*(\[\s*([[\]{"\d]|null|$)|\{\s*")/.test(start) && bytes.length <= tableBytesMax) {
    const { readJsonCatalogue } = await import('./json-lots.ts')
    const { notices, text, ...decoding } = await decodeTable(bytes, options.encoding)
    const list = readJsonCatalogue(text, currency)
    return { ...list, ...decoding, notices: [...notices, ...list.notices] }
  }
  function isHeading(text: string): boolean {
    const match = matchHeading(text, currency)
    return match !== undefined && !optionalFields.includes(match.field)
  }
  const table = await readTable(bytes, { ...options, isHeading, rowsMax: lotsPerSaleMax + spareRows }).catch(
    (error: unknown) => {
      if (!(error instanceof TableError)) throw error
      const advice = `a sale can have at most ${lotsPerSaleMax} lots: split the file into several sales`
      throw new TableError(
        error.code,
        error.message.replace(/there are more than \d+ rows.*/, advice),
        error.place,
      )
    },
  )
  if (table.sheet !== undefined) return table
  const header = start.replace(/^"?sep=.*[\r\n]+/i, '').split(/\r\n?|\n/)[table.headerRow - 1] ?? ''
  return {
    ...table,
    hasExactHeader: !/[,;\t|](""| *)$/.test(header),
    columns: table.columns.map((column) => ({ ...column, heading: unprotect(column.heading) })),
    rows: table.rows.map((row) => ({
      ...row,
      cells: row.cells.map((cell) => (cell?.text.startsWith("'") ? { text: unprotect(cell.text) } : cell)),
    })),
  }
}

/** CSV exports put an apostrophe before text that a spreadsheet would compute. */
const unprotect = (text: string): string => (/^'+\s*'*[=+\-@]/.test(text) ? text.slice(1) : text)

/** An empty column after the file's last, in which the review takes opening bids that the file has no place for. */
export function spareColumn({ columns }: Table, heading: string): Column {
  const index = (columns.at(-1)?.index ?? 0) + 1
  return { index, letter: columnLetter(index), heading }
}
