/** Reads CSV text as a sheet. The separator is the one that a `sep=` line names, or the one that gives the best header. */
import { TextDecoder, TextEncoder } from '@exodus/bytes/encoding-browser.js'
import { CsvError, parse } from 'csv-parse/sync'
import { findHeader, type IsHeading } from './header.ts'
import {
  type Cell,
  columnLetter,
  quote,
  type Row,
  type Sheet,
  type SizeLimit,
  TableError,
  titleRowsMax,
} from './table.ts'

const separators = [',', ';', '\t', '|']
/** Characters and records at the start of a file from which the separator is chosen. */
const sampleLength = 256 * 1024
const sampleRecords = 10 * titleRowsMax
/** A longer record is refused, so that one line cannot use up the memory. */
const recordLengthMax = 1024 * 1024
/** The width of a spreadsheet. Further separators are text, and so count towards the record's length. */
const fieldsMax = 16_384
/** The height of a spreadsheet, which may export each of its empty rows as a line of separators. */
const blankRowsMax = 1_048_576
/** The parser takes about this many times longer for a record whose length is not that of the first. */
const raggedCost = 10

export function readCsvSheet(original: string, isHeading: IsHeading, limit: SizeLimit): Sheet {
  const all = original.replace(/\r\n?/g, '\n')
  const named = /^"?sep=([^\n"])"?[,;\t]*\n/i.exec(all)
  // Spreadsheets hide that line, so it has no row number.
  const text = all.slice(named?.[0].length ?? 0)
  const separator = named?.[1] ?? chooseSeparator(text.slice(0, sampleLength), isHeading)

  const rows: Row[] = []
  const fault = readRows(text, separator, (row) => {
    limit.checkColumn(row.cells.length - 1, row.number)
    limit.countRow(rows.push(row), row.cells.length)
  })
  if (fault !== undefined) throw fault
  return { rows }
}

/**
 * Passes on the filled rows, and returns the fault that ends the reading. A record with quoted line breaks is one row, as in
 * a spreadsheet. What people type by hand is accepted: a quote inside a field (`12" vase`), and spaces around a quoted field.
 */
function readRows(
  text: string,
  separator: string,
  onRow: (row: Row) => void,
  recordsMax = -1,
): TableError | undefined {
  const bytes: Uint8Array = new TextEncoder().encode(text)
  let firstLength: number | undefined
  let blankRows = 0
  try {
    parse(bytes, {
      delimiter: separator,
      record_delimiter: '\n',
      relax_quotes: true,
      relax_column_count: true,
      ltrim: true,
      // Without this, a quote that is not closed swallows the rows up to the next quote.
      rtrim: true,
      skip_empty_lines: true,
      max_record_size: recordLengthMax,
      ignore_last_delimiters: fieldsMax,
      to: recordsMax,
      on_record(fields, { empty_lines, records }) {
        firstLength ??= fields.length
        const cells = fields.map(readCell)
        cells.length = cells.findLastIndex((cell) => cell !== undefined) + 1
        if (cells.length > 0) onRow({ number: records + empty_lines, cells, fieldCount: fields.length })
        else blankRows += fields.length === firstLength ? 1 : raggedCost
        if (blankRows > blankRowsMax)
          throw new TableError(
            'too_large',
            'there are too many empty rows: save only the table that you need',
          )
        return null
      },
    })
    return undefined
  } catch (error) {
    if (!(error instanceof CsvError)) throw error
    return describeFault(error, bytes, separator)
  }
}

function describeFault(error: CsvError, bytes: Uint8Array, separator: string): TableError {
  const row = Number(error['records']) + Number(error['empty_lines']) + 1
  if (error.code === 'CSV_MAX_RECORD_SIZE')
    return new TableError('damaged', `row ${row}: the line is longer than ${recordLengthMax} characters`, {
      row,
    })

  // The parser's offset is the end of the last field that it read, and only a quoted field can fail.
  const start = bytes.indexOf('"'.charCodeAt(0), Number(error['bytes']))
  const [line = '']: string[] = new TextDecoder().decode(bytes.subarray(start, start + 1_000)).split('\n')
  const end = line.indexOf(separator, line.includes('"', 1) ? line.indexOf('"', 1) : line.length)
  const value = end === -1 ? line : line.slice(0, end)

  const column = columnLetter(Number(error['index']))
  const cause =
    error.code === 'CSV_QUOTE_NOT_CLOSED'
      ? 'a quoted field is not closed'
      : 'text after the closing quote of a field'
  const advice = 'put the whole cell in quotes and double those inside it, or save the file as .xlsx'
  const message = `row ${row}: ${cause}, in column ${column}: ${quote(value)}: ${advice}`
  return new TableError('damaged', message, { row, column, value })
}

function readCell(field: string): Cell | undefined {
  // Exports protect leading zeros from spreadsheets as ="007".
  const text = (/^="([^"]*)"$/.exec(field)?.[1] ?? field).trim()
  return text === '' ? undefined : { text }
}

function chooseSeparator(sample: string, isHeading: IsHeading): string {
  const scored = separators.map((separator) => {
    const rows: Row[] = []
    const fault = readRows(sample, separator, (row) => rows.push(row), sampleRecords)
    const { at = 0, known = 0, width = 0 } = findHeader(rows, isHeading) ?? {}
    const length = rows[at]?.cells.length ?? 0
    const fitting = rows.slice(at).filter(({ cells }) => cells.length <= length).length
    const characters = rows[at]?.cells.reduce((sum, cell) => sum + (cell?.text.length ?? 0), 0) ?? 0
    return { separator, known, width, characters, fitting, isEmpty: rows.length === 0 && fault === undefined }
  })
  // In a file with one column, `characters` finds the separator of "Name;;", and `fitting` keeps "Smith, Ann" whole.
  scored.sort(
    (a, b) => b.known - a.known || b.width - a.width || a.characters - b.characters || b.fitting - a.fitting,
  )
  return (scored.find(({ isEmpty }) => isEmpty) ?? scored[0])?.separator ?? ','
}
