/**
 * Reads a table from the bytes of an .xlsx or CSV file, in Node and in browsers.
 *
 * The content decides the format, because file names often lie. Import this module on demand; it loads the libraries for
 * workbooks and for detecting a character set only when a file needs them.
 */
import { readCsvSheet } from './csv-sheet.ts'
import { decodeTable } from './decode.ts'
import { buildTable, findHeader, type IsHeading } from './header.ts'
import {
  type Notice,
  quote,
  type Sheet,
  SizeLimit,
  type Table,
  TableError,
  tableBytesMax,
  tooManyRows,
} from './table.ts'

/** What the user can say about a file. */
export interface FileOptions {
  /** The encoding of a CSV file, as a WHATWG label. A byte-order mark overrides it. Default: detected. */
  readonly encoding?: string | undefined
  /** The sheet of a workbook. Default: the first visible one with the most known headings. */
  readonly sheet?: string | undefined
}

export interface TableOptions extends FileOptions {
  /** Whether the caller knows this heading. It is used to find the header, the separator and the sheet. */
  readonly isHeading: IsHeading
  /** Filled rows below the header. */
  readonly rowsMax: number
  /** Raises the limits on bytes and cells for CSV, which cannot expand as a workbook can. */
  readonly csvBytesMax?: number
}

const firstPartBytes = 1024 * 1024

const signatures: readonly (readonly [start: string, message: string])[] = [
  [
    '\xD0\xCF\x11\xE0',
    'this is an old Excel workbook (.xls), or one with a password: save it as .xlsx without a password, or as CSV',
  ],
  ['%PDF-', 'this is a PDF file: use the spreadsheet that it was made from, saved as .xlsx or CSV'],
  [
    '{\\rtf',
    'this is a formatted document: copy its table into a spreadsheet, and save that as .xlsx or CSV',
  ],
  ['\x1F\x8B', 'this is a compressed file: unpack it first'],
]

/** Rejects with `TableError`. */
export async function readTable(bytes: Uint8Array, options: TableOptions): Promise<Table> {
  const { isHeading, rowsMax } = options
  const { sheets, notices, ...decoding } = await readSheets(bytes, options)
  const filled = sheets.flatMap((sheet) => {
    const header = findHeader(sheet.rows, isHeading)
    return header === undefined ? [] : [{ sheet, header }]
  })
  const [best, ...others] = filled.sort(
    (a, b) => Number(a.sheet.isHidden) - Number(b.sheet.isHidden) || b.header.known - a.header.known,
  )
  if (best === undefined)
    throw new TableError('empty', `the ${options.sheet === undefined ? 'file' : 'sheet'} is empty`)
  const table = best.sheet.isPartial
    ? await readChosenSheet(bytes, options, best.sheet.name ?? '')
    : buildTable(best.sheet, best.header)
  if (table.rows.length > rowsMax) throw tooManyRows(rowsMax)
  const otherSheets = others.map(({ sheet }) => sheet.name ?? '')
  const skipped = otherSheets.map((value): Notice => {
    const message = `only sheet ${quote(table.sheet ?? '')} was read, but sheet ${quote(value)} also has data`
    return { code: 'sheet_skipped', message, value }
  })
  return {
    ...table,
    ...decoding,
    otherSheets,
    notices: [...notices, ...skipped, ...table.notices],
  }
}

/** An error names the sheet, because the user may have meant another one. */
async function readChosenSheet(bytes: Uint8Array, options: TableOptions, sheet: string): Promise<Table> {
  return await readTable(bytes, { ...options, sheet }).catch((error: unknown) => {
    if (!(error instanceof TableError)) throw error
    throw new TableError(error.code, `sheet ${quote(sheet)}: ${error.message}`, error.place)
  })
}

async function readSheets(
  bytes: Uint8Array,
  { csvBytesMax, encoding, isHeading, rowsMax, sheet }: TableOptions,
): Promise<Pick<Table, 'accented' | 'guessedEncoding' | 'notices'> & { sheets: readonly Sheet[] }> {
  const start = String.fromCharCode(...bytes.subarray(0, 8))
  const isWorkbook = start.startsWith('PK\x03\x04')
  const raised = isWorkbook ? undefined : csvBytesMax
  const bytesMax = raised ?? tableBytesMax
  if (bytes.length > bytesMax)
    throw new TableError(
      'too_large',
      `the file is larger than ${bytesMax / 2 ** 20} MB: save only the table that you need`,
    )
  const limit = new SizeLimit(rowsMax, raised)
  if (isWorkbook) {
    const { readWorkbook } = await import('./workbook.ts')
    return { sheets: await readWorkbook(bytes, limit, sheet), notices: [] }
  }
  for (const [signature, message] of signatures)
    if (start.startsWith(signature)) throw new TableError('unsupported_format', message)
  if (Number.isFinite(rowsMax)) await checkFirstRows(bytes, { encoding, isHeading, rowsMax })
  const { text, ...decoding } = await decodeTable(bytes, encoding)
  if (/^\s*<(\?xml|!doctype|html|table|meta)\b/i.test(text.slice(0, 1024)))
    throw new TableError(
      'unsupported_format',
      'this is a web page or an XML file: open it in your spreadsheet program and save it as .xlsx or CSV',
    )
  if (sheet !== undefined) throw new TableError('sheet_not_found', 'this is a CSV file, which has no sheets')
  return { sheets: [readCsvSheet(text, isHeading, limit)], ...decoding }
}

/** Decoding takes seconds for a large file, so growing parts of its start are first checked against the limits on size. */
async function checkFirstRows(
  bytes: Uint8Array,
  { encoding, isHeading, rowsMax }: TableOptions,
): Promise<void> {
  for (let length = firstPartBytes; length < bytes.length / 2; length *= 4) {
    const end = bytes.subarray(0, length).findLastIndex((byte) => byte === 0x0a || byte === 0x0d)
    try {
      const { text } = await decodeTable(bytes.subarray(0, Math.max(0, end)), encoding)
      readCsvSheet(text, isHeading, new SizeLimit(rowsMax))
    } catch (error) {
      // Any other error may come from the cut, so only the whole file can confirm it.
      if (!(error instanceof TableError) || error.code === 'too_large') throw error
    }
  }
}
