/** Finds the columns of a table that has a fixed set of them, and describes its faulty cells. */
import { foldWords } from '../../../protocol/office/same-guest.ts'
import { type Column, cellAt, columnLetter, quote, type Row, type Table, TableError } from './table.ts'

/** `Tax ID`, `tax_id` and `TaxId` are one heading. */
const foldHeading = (heading: string): string => foldWords(heading.replaceAll('_', ' ')).replaceAll(' ', '')

export class NamedColumns<Name extends string> {
  readonly #names = new Map<string, Name>()

  /** Takes each name with the other headings that mean the same. */
  constructor(aliases: Readonly<Record<Name, readonly string[]>>) {
    for (const name of Object.keys(aliases) as Name[])
      for (const heading of [name, ...aliases[name]]) this.#names.set(foldHeading(heading), name)
  }

  readonly isHeading = (heading: string): boolean =>
    heading.length <= 80 && this.#names.has(foldHeading(heading))

  /** A column with the name itself wins over one with an alias. Throws `TableError` if the choice is not clear. */
  find<Needed extends Name>(
    { columns, headerRow }: Table,
    needed: readonly Needed[],
  ): Record<Needed, Column> & Partial<Record<Name, Column>> {
    const found: Partial<Record<Name, Column>> = {}
    for (const name of new Set(this.#names.values())) {
      const all = columns.filter(({ heading }) => this.#names.get(foldHeading(heading)) === name)
      const exact = all.filter(({ heading }) => heading === name)
      const alike = all.filter(({ heading }) => foldHeading(heading) === foldHeading(name))
      const [first, second] = [exact, alike, all].find(({ length }) => length > 0) ?? []
      if (first === undefined) continue
      if (second !== undefined)
        throw new TableError(
          'damaged',
          `row ${headerRow}: columns ${first.letter} and ${second.letter} both mean "${name}": rename or remove one`,
        )
      found[name] = first
    }
    const missing = needed.filter((name) => found[name] === undefined).map(quote)
    if (missing.length > 0) {
      const headings = columns.slice(0, 12).map(({ heading }) => quote(heading))
      const message = `row ${headerRow} has no column ${missing.join(', ')}; its headings are ${headings.join(', ')}`
      throw new TableError('column_missing', message, { row: headerRow })
    }
    return found as Record<Needed, Column> & typeof found
  }
}

/** As `row 3, column H (bid): "x" is not an amount`. */
export function describeCell(row: Row, column: Column, cause: string): string {
  const { text } = cellAt(row, column)
  const heading = column.heading === '' ? '' : ` (${column.heading})`
  return `row ${row.number}, column ${column.letter}${heading}: ${text === '' ? 'the cell is empty' : `${quote(text)} ${cause}`}`
}

export const cellError = (row: Row, column: Column, cause: string): TableError =>
  new TableError('damaged', describeCell(row, column, cause), { row: row.number, column: column.letter })

/** Throws for a formula without a result, which must not be taken for text. */
export function readCellText(row: Row, column: Column): string {
  const { kind, text } = cellAt(row, column)
  if (kind === 'error') throw cellError(row, column, 'is a formula without a usable result')
  return text
}

/** Throws if a CSV row has values beyond the header, because a separator without quotes has then shifted its cells. */
export function checkRowLengths({ fieldCount = Number.POSITIVE_INFINITY, rows }: Table): void {
  const row = rows.find(({ cells }) => cells.length > fieldCount)
  if (row === undefined) return
  const index = row.cells.length - 1
  const cause = 'is beyond the last heading: put quotes around a value that contains the separator'
  throw cellError(row, { index, letter: columnLetter(index), heading: '' }, cause)
}
