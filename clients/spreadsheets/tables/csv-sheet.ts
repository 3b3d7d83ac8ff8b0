/** Reads CSV text as a sheet. The separator is the one that a `sep=` line names, or the one that gives the best header. */
import { readRecords } from './csv.ts'
import { findHeader, type IsHeading } from './header.ts'
import { type Cell, type Row, type Sheet, type SizeLimit, TableError, titleRowsMax } from './table.ts'

const separators = [',', ';', '\t', '|']
/** Characters at the start of a file from which the separator is chosen. */
const sampleLength = 256 * 1024

export function readCsvSheet(original: string, isHeading: IsHeading, limit: SizeLimit): Sheet {
  const all = original.replace(/\r\n?/g, '\n')
  const named = /^"?sep=([^\n"])"?[,;\t]*\n/i.exec(all)
  // Spreadsheets hide that line, so it has no row number.
  const text = all.slice(named?.[0].length ?? 0)
  const separator = named?.[1] ?? chooseSeparator(text.slice(0, sampleLength), isHeading)
  const rows: Row[] = []
  for (const row of readRows(text, separator)) {
    if (row instanceof TableError) throw row
    limit.checkColumn(row.cells.length - 1, row.number)
    limit.countRow(rows.push(row), row.cells.length)
  }
  return { rows }
}

/** Yields the filled rows. A record with quoted line breaks is one row, as in a spreadsheet. */
function* readRows(text: string, separator: string): Generator<Row | TableError> {
  let number = 0
  for (const record of readRecords(text, separator)) {
    number += 1
    if ('fault' in record) {
      yield new TableError('damaged', `row ${number}: ${record.fault}`, { row: number })
      continue
    }
    const cells = record.fields.map(readCell)
    cells.length = cells.findLastIndex((cell) => cell !== undefined) + 1
    if (cells.length > 0) yield { number, cells, fieldCount: record.fields.length }
  }
}

function readCell(field: string): Cell | undefined {
  // Exports protect leading zeros from spreadsheets as ="007".
  const text = (/^="([^"]*)"$/.exec(field)?.[1] ?? field).trim()
  return text === '' ? undefined : { text }
}

function chooseSeparator(sample: string, isHeading: IsHeading): string {
  const scored = separators.map((separator) => {
    const rows: Row[] = []
    let faults = 0
    for (const row of readRows(sample, separator)) {
      if (row instanceof TableError) faults += 1
      else rows.push(row)
      if (rows.length + faults === 2 * titleRowsMax) break
    }
    const { at = 0, known = 0, width = 0 } = findHeader(rows, isHeading) ?? {}
    const length = rows[at]?.cells.length ?? 0
    const fitting = rows.slice(at).filter(({ cells }) => cells.length <= length).length
    const characters = rows[at]?.cells.reduce((sum, cell) => sum + (cell?.text.length ?? 0), 0) ?? 0
    return { separator, known, width, characters, fitting, isEmpty: rows.length + faults === 0 }
  })
  // In a file with one column, `characters` finds the separator of "Name;;", and `fitting` keeps "Smith, Ann" whole.
  scored.sort(
    (a, b) => b.known - a.known || b.width - a.width || a.characters - b.characters || b.fitting - a.fitting,
  )
  return (scored.find(({ isEmpty }) => isEmpty) ?? scored[0])?.separator ?? ','
}
