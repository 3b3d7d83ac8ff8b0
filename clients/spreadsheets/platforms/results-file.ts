/** Reads a platform's results: one row for each lot, with its hammer price and its buyer. The user confirms columns and words. */
import { groupBy } from 'es-toolkit'
import { titleLengthMax } from '../../../protocol/limits.ts'
import { completeBuyers } from '../../../protocol/office/platform-buyers.ts'
import type { ListedLot, PlatformResult } from '../../../protocol/office/platform-results.ts'
import { foldWords } from '../../../protocol/office/same-guest.ts'
import { AmountReader, findDecimalMarks, readLotNumber } from '../catalogue/cell-values.ts'
import { parseUnits } from '../catalogue/quantities.ts'
import type { GuestColumn } from '../tables/guest-columns.ts'
import { readGuests } from '../tables/guest-list.ts'
import { cellError, checkRowLengths } from '../tables/named-columns.ts'
import { type FileOptions, readTable } from '../tables/read-table.ts'
import { type Column, cellAt, type Notice, type Row, type Table, TableError } from '../tables/table.ts'
import {
  buyerFields,
  isAmong,
  isResultHeading,
  nameFields,
  type ResultColumn,
  type ResultField,
} from './result-columns.ts'
import { type Meaning, mayBeStandIn, readStatus, readStatusWord } from './result-words.ts'

const rowsMax = 10_000
const quantityMax = 999_999_999

const meansSum = (text: string): boolean => /^(grand |sub ?)?total(s|es)?\b/i.test(text)

export const readResultsTable = (bytes: Uint8Array, options: FileOptions = {}): Promise<Table> =>
  readTable(bytes, { ...options, rowsMax, isHeading: isResultHeading })

/** `row` is the row number that a spreadsheet program shows. */
export type ResultRow = PlatformResult & { readonly row: number }
export type UnsoldRow = ListedLot & { readonly row: number }

/** A status, or a buyer's name that may be a placeholder such as "on site". */
export interface Word {
  /** The same in every file that has this word. */
  readonly key: string
  readonly kind: 'status' | 'buyer'
  readonly text: string
  /** The heading of a status. */
  readonly heading: string
  /** Absent: the user must say, and the word's rows are left out until then. */
  readonly meaning: Meaning | undefined
  readonly rows: number[]
}

export interface ResultsFile {
  readonly results: readonly ResultRow[]
  readonly faults: readonly Notice<string>[]
  /** Contact details that are left out. Their rows are imported. */
  readonly notices: readonly Notice<'detail_unused'>[]
  readonly words: readonly Word[]
  /** Lots that the platform did not sell. */
  readonly unsold: readonly UnsoldRow[]
  /** Rows with a word that has no meaning yet. */
  readonly undecided: readonly number[]
  /** Rows whose buyer is a placeholder, not a person. */
  readonly unnamed: readonly number[]
}

type FindAnswer = (key: string) => Meaning | undefined

/** Throws `TableError` if a needed column is missing, or no row is a lot. `findAnswer` gives the user's meaning of a word. */
export function readResults(
  table: Table,
  columns: readonly ResultColumn[],
  currency: string,
  findAnswer: FindAnswer = () => undefined,
): ResultsFile {
  const reader = new ResultReader(table, columns, currency, findAnswer)
  const rows = table.rows.filter((row) => !reader.isAside(row))
  if (rows.length === 0)
    throw new TableError('empty', `there are no lots below the headings in row ${table.headerRow}`)
  const judged = rows.map((row) => ({ row, ...reader.identify(row), verdict: reader.judge(row) }))
  const byLot = groupBy(judged, ({ lot = '' }) => `lot ${lot}`)
  const results: ResultRow[] = []
  const unsold: UnsoldRow[] = []
  const faults: Notice<string>[] = []
  for (const { lot, name, row, verdict } of judged) {
    const others = byLot[`lot ${lot ?? ''}`]?.filter((other) => other.row !== row) ?? []
    if (verdict === 'unsold' && lot !== undefined && others.every((other) => other.verdict === 'unsold'))
      unsold.push({ row: row.number, lot, ...reader.readTitle(row) })
    if (verdict !== 'sold') continue
    // A file may also list the bidders who lost.
    const isRepeated = others.some((other) => other.verdict !== 'unsold' || ['', name].includes(other.name))
    try {
      results.push(reader.readSale(row, lot, isRepeated))
    } catch (error) {
      if (!(error instanceof TableError)) throw error
      faults.push({ ...error.place, row: row.number, code: error.code, message: error.message })
    }
  }
  const list = (wanted: Verdict): number[] =>
    judged.flatMap(({ row, verdict }) => (verdict === wanted ? row.number : []))
  return {
    results: completeBuyers(results).rows,
    faults,
    notices: reader.notices,
    words: [...reader.words.values()],
    unsold,
    undecided: list('undecided'),
    unnamed: list('unnamed'),
  }
}

type Verdict = 'sold' | 'unsold' | 'undecided' | 'unnamed'

class ResultReader {
  readonly words = new Map<string, Word>()
  readonly notices: Notice<'detail_unused'>[] = []
  readonly #table: Table
  readonly #columns: readonly ResultColumn[]
  readonly #findAnswer: FindAnswer
  readonly #lot: Column
  readonly #price: Column
  readonly #statuses: readonly Column[]
  readonly #amounts: AmountReader
  readonly #hasContacts: boolean

  constructor(table: Table, columns: readonly ResultColumn[], currency: string, findAnswer: FindAnswer) {
    this.#table = table
    this.#columns = columns
    this.#findAnswer = findAnswer
    this.#lot = this.#findOnly('lot', 'lot number')
    this.#price = this.#findOnly('hammer', 'hammer price')
    if (this.#find([...nameFields, 'company']).length === 0)
      throw new TableError('column_missing', "choose a column for the buyer's name")
    checkRowLengths(table)
    const prices = table.rows.map((row) => cellAt(row, this.#price).text)
    this.#amounts = new AmountReader(currency, findDecimalMarks(prices))
    if (this.#amounts.namesOtherCurrency(this.#price.heading))
      throw new TableError('column_missing', `choose a column with hammer prices in ${currency}`)
    this.#statuses = this.#find(['status']).filter((column) =>
      table.rows.some((row) => cellAt(row, column).text !== ''),
    )
    this.#hasContacts = table.rows.some((row) => this.#hasContact(row))
  }

  #find(fields: readonly ResultField[]): ResultColumn[] {
    return this.#columns.filter(({ field }) => isAmong(fields, field))
  }

  #findOnly(field: ResultField, meaning: string): Column {
    const [found, second] = this.#find([field])
    if (found === undefined || second !== undefined)
      throw new TableError('column_missing', `choose exactly one column for the ${meaning}`)
    return found
  }

  #join(row: Row, fields: readonly ResultField[]): string {
    return this.#find(fields)
      .map((column) => cellAt(row, column).text)
      .filter((text) => text !== '')
      .join(' ')
  }

  #hasContact(row: Row): boolean {
    return /@|\d{3}/.test(this.#join(row, ['email', 'phone']))
  }

  #hasPrice(row: Row): boolean {
    return /[1-9]/.test(cellAt(row, this.#price).text)
  }

  identify(row: Row): { readonly lot: string | undefined; readonly name: string } {
    const name = this.#join(row, nameFields) || this.#join(row, ['company'])
    return { lot: readLotNumber(cellAt(row, this.#lot).text), name }
  }

  /** A company is the buyer of a row that names no person. */
  #findBuyerColumns(row: Row): GuestColumn[] {
    const columns = this.#find(buyerFields) as GuestColumn[]
    const company = this.#find(['company']).find((column) => cellAt(row, column).text !== '')
    if (company === undefined || this.#join(row, nameFields) !== '') return columns
    return [{ ...company, field: 'name' }, ...columns.filter(({ field }) => !isAmong(nameFields, field))]
  }

  /** A sum, a row of units or a remark. Any other row with a price or a buyer is reported, so that no sale is lost. */
  isAside(row: Row): boolean {
    const { lot, name } = this.identify(row)
    return name === '' && lot === undefined && (!this.#hasPrice(row) || meansSum(cellAt(row, this.#lot).text))
  }

  /** Lists the word, and returns its meaning. The user's answer comes before the `usual` one. */
  #ask(row: Row, kind: Word['kind'], text: string, heading: string, usual?: Meaning): Meaning | undefined {
    // A question mark or a tick can be all that tells two statuses apart.
    const key = [kind, foldWords(heading), text.toLowerCase().replace(/[\s_]+/g, ' ')].join(':')
    const word = this.words.get(key) ?? {
      key,
      kind,
      text,
      heading,
      meaning: this.#findAnswer(key) ?? usual,
      rows: [],
    }
    this.words.set(key, word)
    word.rows.push(row.number)
    return word.meaning
  }

  judge(row: Row): Verdict {
    const { name } = this.identify(row)
    if (readStatusWord(cellAt(row, this.#price).text) === 'unsold') return 'unsold'
    if (!this.#hasPrice(row) && (name === '' || readStatusWord(name) === 'unsold')) {
      const saysSold = this.#statuses.some((column) => /^sold$/i.test(cellAt(row, column).text))
      if (!saysSold) return 'unsold'
    }
    const meanings = this.#statuses.map((column) => {
      const { text } = cellAt(row, column)
      return this.#ask(row, 'status', text, column.heading, readStatus(text, column.heading))
    })
    if (meanings.includes('unsold')) return 'unsold'
    const isDoubtful = name !== '' && mayBeStandIn(name, this.#hasContacts && !this.#hasContact(row))
    const buyer = isDoubtful ? this.#ask(row, 'buyer', name, '') : 'person'
    if (buyer === 'nobody') return 'unnamed'
    return [...meanings, buyer].includes(undefined) ? 'undecided' : 'sold'
  }

  readTitle(row: Row): Pick<ListedLot, 'title'> {
    const title = this.#join(row, ['title'])
      .slice(0, titleLengthMax)
      .replace(/[\uD800-\uDBFF]$/, '')
    return title === '' ? {} : { title: title.replace(/\s+/g, ' ') }
  }

  /** Throws `TableError` for a faulty row. */
  readSale(row: Row, lot: string | undefined, isRepeated: boolean): ResultRow {
    if (lot === undefined) throw cellError(row, this.#lot, 'is not a lot number')
    if (isRepeated) throw cellError(row, this.#lot, 'is in more than one row')
    const foreign = this.#amounts.findOtherCurrency(this.#table.columns, row)
    if (foreign !== undefined) throw cellError(row, foreign, 'is not the currency of the sale')
    const price = this.#amounts.read(cellAt(row, this.#price))
    if ('cause' in price) throw cellError(row, this.#price, price.cause)
    const buyerNumber = this.#join(row, ['buyerNumber']).slice(0, 100)
    return {
      row: row.number,
      lot,
      ...this.readTitle(row),
      ...this.#readQuantity(row),
      hammerPrice: price.amount,
      buyer: this.#readBuyer(row, this.#findBuyerColumns(row)),
      ...(buyerNumber !== '' && { buyerNumber }),
    }
  }

  #readQuantity(row: Row): Pick<PlatformResult, 'quantity'> {
    const [column] = this.#find(['quantity'])
    if (column === undefined || cellAt(row, column).text === '') return {}

    const quantity = parseUnits(cellAt(row, column), this.#amounts.groupMark)
    if (typeof quantity !== 'number' || quantity > quantityMax)
      throw cellError(row, column, 'is not a whole number')
    return { quantity }
  }

  /** Only the name is needed for a sale, so any other detail that cannot be read is left out. */
  #readBuyer(row: Row, columns: readonly GuestColumn[]): PlatformResult['buyer'] {
    const { faults, guests } = readGuests({ ...this.#table, rows: [row] }, columns)
    if (guests[0] !== undefined) return guests[0].guest
    const [fault] = faults
    const detail = columns.find(
      ({ field, letter }) => letter === fault?.column && !isAmong(nameFields, field),
    )
    if (fault === undefined || detail === undefined)
      throw new TableError(
        'damaged',
        fault?.message ?? `row ${row.number}: the buyer's name is missing`,
        fault,
      )
    const buyer = this.#readBuyer(
      row,
      columns.filter((column) => column !== detail),
    )
    this.notices.push({
      ...fault,
      code: 'detail_unused',
      message: `${fault.message}; the lot is imported without it`,
    })
    return buyer
  }
}
