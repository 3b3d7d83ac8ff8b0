/** Finds the header of a sheet, and makes a table of the rows below it. */
import {
  type Column,
  columnLetter,
  type Notice,
  quote,
  type Row,
  type Sheet,
  type Table,
  titleRowsMax,
} from './table.ts'

export type IsHeading = (text: string) => boolean

export interface Header {
  /** Index into the sheet's rows. */
  readonly at: number
  /** How many different headings the caller knows. */
  readonly known: number
  /** How many cells are filled. */
  readonly width: number
}

const filledTexts = ({ cells }: Row): string[] =>
  cells.flatMap((cell) => (cell === undefined ? [] : cell.text))

/** The first row with the most known headings. Without any, the first row that is not much narrower than the widest. */
export function findHeader(rows: readonly Row[], isHeading: IsHeading): Header | undefined {
  const candidates = rows.slice(0, titleRowsMax).map((row, at): Header => {
    const texts = filledTexts(row)
    return { at, known: new Set(texts.filter((text) => isHeading(text))).size, width: texts.length }
  })
  const most = Math.max(...candidates.map(({ known }) => known))
  const best = candidates.filter(({ known }) => known === most)
  // A title can be a known word too, such as "Guests", but it is narrower than the header.
  const widest = Math.max(...best.map(({ width }) => width))
  return best.find(({ width }) => width * 2 > widest)
}

export function buildTable(
  { hiddenColumns = [], name, notices: ofSheet = [], rows: all }: Sheet,
  { at }: Header,
): Omit<Table, 'otherSheets'> {
  const header = all[at] as Row
  const notices: Notice[] = all.slice(0, at).map((row) => {
    const value = filledTexts(row).join(' ')
    const message = `row ${row.number} is above the headings and was skipped: ${quote(value)}`
    return { code: 'title_skipped', message, row: row.number, value }
  })
  const rows: Row[] = []
  /** The first filled row of each column. */
  const firstRows = new Map<number, Row>()
  for (const row of all.slice(at + 1)) {
    if (repeatsHeader(row, header)) {
      const message = `row ${row.number} repeats the headings and was skipped`
      notices.push({ code: 'header_repeated', message, row: row.number })
      continue
    }
    rows.push(row)
    row.cells.forEach((cell, index) => {
      if (cell !== undefined && !firstRows.has(index)) firstRows.set(index, row)
    })
  }
  const columns: Column[] = []
  for (
    let index = 0, end = Math.max(header.cells.length - 1, ...firstRows.keys());
    index <= end;
    index += 1
  ) {
    const heading = header.cells[index]?.text.replace(/\s+/g, ' ') ?? ''
    const isHidden = hiddenColumns.some(([first, last]) => index >= first && index <= last)
    if (heading !== '' || firstRows.has(index))
      columns.push({ index, letter: columnLetter(index), heading, ...(isHidden && { isHidden }) })
  }
  notices.push(...columnNotices(columns, firstRows), ...hiddenNotices(rows), ...ofSheet)
  return {
    ...(name !== undefined && { sheet: name }),
    ...(header.fieldCount !== undefined && { fieldCount: header.fieldCount }),
    headerRow: header.number,
    columns,
    rows,
    notices,
  }
}

const repeatsHeader = ({ cells }: Row, header: Row): boolean =>
  cells.length === header.cells.length &&
  cells.every((cell, index) => cell?.text === header.cells[index]?.text) &&
  header.cells.every((cell, index) => cell?.text === cells[index]?.text)

function* columnNotices(columns: readonly Column[], firstRows: ReadonlyMap<number, Row>): Generator<Notice> {
  const letters = new Map<string, string>()
  for (const { heading, index, letter: column } of columns) {
    const first = firstRows.get(index)
    if (heading === '' && first !== undefined) {
      const value = first.cells[index]?.text ?? ''
      const message = `column ${column} has no heading, but row ${first.number} has ${quote(value)} in it`
      yield { code: 'heading_missing', message, row: first.number, column, value }
      continue
    }
    const earlier = letters.get(heading.toLowerCase())
    if (earlier === undefined) letters.set(heading.toLowerCase(), column)
    else {
      const message = `columns ${earlier} and ${column} are both called ${quote(heading)}`
      yield { code: 'heading_repeated', message, column, value: heading }
    }
  }
}

function hiddenNotices(rows: readonly Row[]): Notice[] {
  const hidden = rows.filter((row) => row.isHidden)
  const row = hidden[0]?.number
  if (row === undefined) return []
  const message = `hidden or filtered rows were read too: ${hidden.length}, starting at row ${row}`
  return [{ code: 'rows_hidden', message, row }]
}
