/**
 * The types of a table, and the limits and errors that its readers share.
 *
 * This file is small and loads no library, so a page can import it without loading the readers.
 */

export interface Cell {
  /**
   * The value without surrounding spaces; empty for an empty cell. A workbook's dates are `2026-05-01`, `2026-05-01 19:30:00`
   * or `19:30:00`. Its numbers are plain (`1200.5`), except percentages (`25%`) and digit patterns (`001`, `555-0100`).
   */
  readonly text: string
  /** Absent for text, and so for every cell of a CSV file. An `error` is a formula that has no usable result. */
  readonly kind?: 'number' | 'date' | 'boolean' | 'error'
  /** The text that a number's format shows beside the digits, such as `€` or `kg`. */
  readonly unit?: string
  /** What the format shows, if it leaves out a part of the value: `20.00` for 19.996, or `June 2027` for 2027-06-01. */
  readonly shown?: string
}

export interface Row {
  /** The row number that a spreadsheet program shows, from 1. */
  readonly number: number
  /** By column index. Empty cells may be missing, so read them with `cellAt`. */
  readonly cells: readonly (Cell | undefined)[]
  readonly isHidden?: true
  /** CSV only: the number of fields, empty ones included. */
  readonly fieldCount?: number
}

export interface Column {
  /** From 0. */
  readonly index: number
  /** As a spreadsheet shows it: `A`, `B`, `AA`. */
  readonly letter: string
  /** Empty if the column has values but no heading. */
  readonly heading: string
  readonly isHidden?: true
}

/** Where a notice or an error applies. */
export interface Place {
  readonly row?: number
  /** The column's letter. */
  readonly column?: string
  readonly value?: string
}

/** Something that the user should be told. `message` is English; a page can translate by `code`. */
export interface Notice<Code extends string = TableNoticeCode> extends Place {
  readonly code: Code
  readonly message: string
}

export type TableNoticeCode =
  | 'encoding_guessed'
  | 'title_skipped'
  | 'header_repeated'
  | 'heading_missing'
  | 'heading_repeated'
  | 'sheet_skipped'
  | 'rows_hidden'
  | 'pictures_skipped'
  | 'links_skipped'

export interface Table {
  /** The name of the sheet that was read; absent for CSV. */
  readonly sheet?: string
  /** The names of the workbook's other sheets that have data. */
  readonly otherSheets: readonly string[]
  readonly headerRow: number
  /** CSV only: the number of fields in the header, empty ones included. */
  readonly fieldCount?: number
  /** Text files only: some fields with characters outside ASCII, which show whether the character set is right. */
  readonly accented?: readonly string[]
  /** The character set that was detected, if it is not Unicode and the file has `accented` fields. It may be wrong. */
  readonly guessedEncoding?: string
  /** Every column that has a heading or a value. Two columns can have the same heading. */
  readonly columns: readonly Column[]
  /** The rows below the header that have a value. */
  readonly rows: readonly Row[]
  /** Every filled cell of the file is in the header, in `rows`, or covered by a notice. */
  readonly notices: readonly Notice[]
}

/** The filled rows of one sheet, before the header is known. */
export interface Sheet {
  readonly name?: string
  readonly isHidden?: boolean
  /** Only the first rows were read. */
  readonly isPartial?: boolean
  /** The indexes of the first and the last column of each hidden range. */
  readonly hiddenColumns?: readonly (readonly [number, number])[]
  readonly notices?: readonly Notice[]
  readonly rows: readonly Row[]
}

/**
 * A cell to write. A string stays text, even `001`. `{ decimal: '1200.50' }` is a number that keeps its decimals.
 * A date is written in UTC.
 */
export type OutputCell = string | number | { readonly decimal: string } | Date | undefined

export interface OutputSheet {
  readonly name: string
  readonly headings: readonly string[]
  readonly rows: readonly (readonly OutputCell[])[]
}

type TableErrorCode =
  'unsupported_format' | 'damaged' | 'encoding' | 'too_large' | 'empty' | 'sheet_not_found' | 'column_missing'

/** The file cannot be read. The message says why and what to do, without the file's name. */
export class TableError extends Error {
  readonly code: TableErrorCode
  readonly place: Place
  constructor(code: TableErrorCode, message: string, place: Place = {}) {
    super(message)
    this.name = 'TableError'
    this.code = code
    this.place = place
  }
}

export const tableBytesMax = 64 * 1024 * 1024
/** Rows above the header, the header included, that are searched for it. */
export const titleRowsMax = 50
export const columnsMax = 1_000
/** Counts the empty cells to the left of filled ones, because they take memory too. */
const cellsMax = 2_000_000

const emptyCell: Cell = { text: '' }

export const cellAt = (row: Row, column: Column): Cell => row.cells[column.index] ?? emptyCell

/** The cell's text, but a date without the day or the year that its format hides. */
export const showDate = ({ kind, shown, text }: Cell): string => (kind === 'date' && shown) || text

/** The first few different values of a column, shortened. */
export const pickSamples = (values: readonly string[]): string[] =>
  [...new Set(values.filter((text) => text !== '').slice(0, 50))]
    .slice(0, 3)
    .map((text) => text.slice(0, 60).replace(/\s+/g, ' '))

export function columnLetter(index: number): string {
  const last = String.fromCharCode(65 + (index % 26))
  return index < 26 ? last : columnLetter(Math.floor(index / 26) - 1) + last
}

/** A user's text for a message: on one line, shortened and in quotes. */
export function quote(text: string): string {
  const points = [...text.slice(0, 200).replace(/\s+/g, ' ')]
  return `"${points.length > 60 ? `${points.slice(0, 59).join('')}…` : points.join('')}"`
}

export const tooManyRows = (rowsMax: number): TableError =>
  new TableError('too_large', `there are more than ${rowsMax} rows: split the table into smaller files`)

/** Stops a reader as soon as a file exceeds a limit, so that the rest never takes time or memory. */
export class SizeLimit {
  readonly #rowsMax: number
  readonly #cellsMax: number
  #cells = 0

  constructor(rowsMax: number, cells = cellsMax) {
    this.#cellsMax = cells
    this.#rowsMax = rowsMax
  }

  /** Call for each filled row, with the number of filled rows that its sheet has so far. */
  countRow(rows: number, width: number): void {
    if (rows > this.#rowsMax + titleRowsMax) throw tooManyRows(this.#rowsMax)
    this.countCells(width)
  }

  countCells(count: number): void {
    this.#cells += count
    if (this.#cells > this.#cellsMax)
      throw new TableError(
        'too_large',
        `there are more than ${this.#cellsMax} cells: save only the table that you need`,
      )
  }

  /** Call for each filled cell. */
  checkColumn(index: number, row: number): void {
    if (index < columnsMax) return
    const column = columnLetter(index)
    const message = `row ${row} has a value in column ${column}, but a table can have at most ${columnsMax} columns`
    throw new TableError('too_large', message, { row, column })
  }
}
