/** Reads a platform's results: one row for each lot, with its hammer price and its buyer. The user confirms the columns. */
import type { PlatformResult } from '../../../protocol/platform-results.ts'
import { foldWords } from '../../../protocol/same-guest.ts'
import { AmountReader, findDecimalMarks, readLotNumber } from '../catalogue/cell-values.ts'
import { type GuestColumn, isGuestHeading, mapGuestColumns } from '../tables/guest-columns.ts'
import { readGuests } from '../tables/guest-list.ts'
import { cellError, checkRowLengths } from '../tables/named-columns.ts'
import { type FileOptions, readTable } from '../tables/read-table.ts'
import { type Column, cellAt, type Notice, type Row, type Table, TableError } from '../tables/table.ts'

const rowsMax = 10_000

/** A platform's paddle numbers are its own, so they are not imported. */
const buyerFields = [
  'name',
  'firstName',
  'middleName',
  'lastName',
  'secondLastName',
  'email',
  'phone',
  'street',
  'street2',
  'city',
  'region',
  'postcode',
  'country',
] as const
export const resultFields = ['lot', 'hammer', 'status', ...buyerFields] as const
export type ResultField = (typeof resultFields)[number]
export type ResultColumn = Omit<GuestColumn, 'field'> & { readonly field: ResultField | undefined }

const headings: readonly (readonly [ResultField | undefined, RegExp])[] = [
  ['lot', /^(lot(n|no|nr|num|number)?|(n|no|numero)?(de)?lote)$/],
  ['hammer', /^(hammer(price)?|(sale|sold)price|soldfor|winningbid|(preciode)?(remate|martillo))$/],
  ['status', /^((lot)?status|result|sold|estado|resultado)$/],
  ['name', /^(winner(name)?|winningbidder|adjudicatario)$/],
  [undefined, /^(lot|item)?(title|description)$|^(lot|item)name$/],
]

const recognise = (heading: string): (typeof headings)[number] | undefined =>
  headings.find(([, shape]) => shape.test(foldWords(heading.replace(/\(.*\)|_/g, ' ')).replaceAll(' ', '')))

const meansUnsold = (text: string): boolean =>
  /^(no|unsold|not sold|no sale|pass(ed)?|withdrawn|bought in|cancell?ed|false|no vendido|retirado)$/i.test(
    text,
  )

const meansSum = (text: string): boolean => /^(grand |sub ?)?total(s|es)?\b/i.test(text)

export const readResultsTable = (bytes: Uint8Array, options: FileOptions = {}): Promise<Table> =>
  readTable(bytes, {
    ...options,
    rowsMax,
    isHeading: (text) => isGuestHeading(text) || recognise(text) !== undefined,
  })

/** Proposes a field for each column. */
export const mapResultColumns = (table: Table): ResultColumn[] =>
  mapGuestColumns(table).map((column) => {
    const own = recognise(column.heading)
    return { ...column, field: own ? own[0] : buyerFields.find((field) => field === column.field) }
  })

export interface ResultRow extends PlatformResult {
  /** The row number that a spreadsheet program shows. */
  readonly row: number
}

export interface ResultsFile {
  readonly results: readonly ResultRow[]
  readonly faults: readonly Notice<string>[]
  /** Rows of lots that the platform did not sell. */
  readonly unsold: number
}

function findColumn(columns: readonly ResultColumn[], wanted: ResultField, meaning: string): Column {
  const [found, second] = columns.filter(({ field }) => field === wanted)
  if (found === undefined || second !== undefined)
    throw new TableError('column_missing', `choose exactly one column for the ${meaning}`)
  return found
}

function readBuyer(table: Table, columns: readonly ResultColumn[], row: Row): PlatformResult['buyer'] {
  const own = columns.filter(({ field }) => buyerFields.some((one) => one === field)) as GuestColumn[]
  const {
    faults: [fault],
    guests: [first],
  } = readGuests({ ...table, rows: [row] }, own)
  if (first !== undefined) return first.guest
  throw new TableError('damaged', fault?.message ?? `row ${row.number}: the buyer's name is missing`, fault)
}

/** Throws `TableError` if a needed column is missing, or no row is a lot. */
export function readResults(table: Table, columns: readonly ResultColumn[], currency: string): ResultsFile {
  const lotColumn = findColumn(columns, 'lot', 'lot number')
  const priceColumn = findColumn(columns, 'hammer', 'hammer price')
  if (!columns.some(({ field = '' }) => /name$/i.test(field)))
    throw new TableError('column_missing', "choose a column for the buyer's name")
  checkRowLengths(table)
  const amounts = new AmountReader(
    currency,
    findDecimalMarks(table.rows.map((row) => cellAt(row, priceColumn).text)),
  )
  if (amounts.namesOtherCurrency(priceColumn.heading))
    throw new TableError('column_missing', `choose a column with hammer prices in ${currency}`)
  const telling = columns.filter(({ field }) => field === 'status' || field === 'hammer')
  const names = columns.filter(({ field = '' }) => /name$/i.test(field))
  const hasNoBuyer = (row: Row): boolean => names.every((column) => cellAt(row, column).text === '')
  const hasNoPrice = (row: Row): boolean => !/[1-9]/.test(cellAt(row, priceColumn).text)
  /** A sum, a row of units or a remark. Any other row with a price or a buyer is reported, so that no sale is lost. */
  const isAside = (row: Row): boolean => {
    const { text } = cellAt(row, lotColumn)
    return hasNoBuyer(row) && readLotNumber(text) === undefined && (hasNoPrice(row) || meansSum(text))
  }
  const rows = table.rows.filter((row) => !isAside(row))
  if (rows.length === 0)
    throw new TableError('empty', `there are no lots below the headings in row ${table.headerRow}`)
  const isUnsold = (row: Row): boolean =>
    telling.some((column) => meansUnsold(cellAt(row, column).text)) || (hasNoPrice(row) && hasNoBuyer(row))
  const sold = rows.filter((row) => !isUnsold(row))
  const lots = sold.map((row) => readLotNumber(cellAt(row, lotColumn).text))
  const results: ResultRow[] = []
  const faults: Notice<string>[] = []
  for (const [at, row] of sold.entries()) {
    const [lot, price] = [lots[at], amounts.read(cellAt(row, priceColumn))]
    try {
      if (lot === undefined) throw cellError(row, lotColumn, 'is not a lot number')
      if (lots.indexOf(lot) !== lots.lastIndexOf(lot))
        throw cellError(row, lotColumn, 'is in more than one row')
      if ('cause' in price) throw cellError(row, priceColumn, price.cause)
      results.push({ row: row.number, lot, hammerPrice: price.amount, buyer: readBuyer(table, columns, row) })
    } catch (error) {
      if (!(error instanceof TableError)) throw error
      faults.push({ ...error.place, row: row.number, code: error.code, message: error.message })
    }
  }
  return { results, faults, unsold: rows.length - sold.length }
}
