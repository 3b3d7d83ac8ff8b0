/**
 * Reads a recorded sale from a workbook or CSV file: auctions, bids by time, winners and prices.
 *
 * Every row is one bid. Columns may be in any order, and unknown ones are ignored. Names are compared in Unicode normal form C.
 */
import type { Amount } from '../../../protocol/money.ts'
import { AmountReader, findDecimalMarks } from '../../spreadsheets/catalogue/cell-values.ts'
import {
  cellError,
  checkRowLengths,
  describeCell,
  NamedColumns,
  readCellText,
} from '../../spreadsheets/tables/named-columns.ts'
import { type FileOptions, readTable } from '../../spreadsheets/tables/read-table.ts'
import { type Column, cellAt, type Notice, type Row, TableError } from '../../spreadsheets/tables/table.ts'
import { bidTimes } from './bid-times.ts'

export interface RecordedBid {
  readonly bidder: string
  readonly amount: Amount
  /** The time of the bid, in the file's own unit. It determines the order of the bids. */
  readonly time: number
}

export interface RecordedAuction {
  readonly id: string
  readonly item: string
  readonly openingBid: Amount
  /** The recorded sale price. */
  readonly price: Amount
  /** The highest bidder. In a tie, the one who bid first. */
  readonly winner: string
  /** Sorted by time, then by position in the file. Never empty. */
  readonly bids: readonly RecordedBid[]
}

/**
 * Whether the bids must be hidden maximums. With exact bids, each bid exceeds the earlier ones and the price
 * is never below the highest bid.
 */
export function showsMaxima({ bids, price }: RecordedAuction): boolean {
  let highest = -1
  for (const { amount } of bids) {
    if (amount <= highest) return true
    highest = amount
  }
  return price < highest
}

export const recordedSaleBytesMax = 256 * 1024 * 1024

const headings = new NamedColumns({
  auctionid: ['auction'],
  item: ['title'],
  days: [],
  openbid: ['opening bid', 'opening'],
  price: [],
  bidtime: [],
  bidder: [],
  bid: [],
})
const needed = ['auctionid', 'item', 'openbid', 'price', 'bidtime', 'bidder', 'bid'] as const
type Columns = Readonly<Record<(typeof needed)[number], Column>>

export interface RecordedSale {
  readonly auctions: readonly RecordedAuction[]
  readonly notices: readonly Notice<string>[]
  /** The length of each auction in days, for a replay in time. Absent unless `isTimed` was set. */
  readonly days?: ReadonlyMap<string, number>
}

interface SaleOptions extends FileOptions {
  readonly currency: string
  readonly isTimed?: boolean
}

/** Rejects with `TableError`. Where the rows of an auction disagree about its opening bid or price, the first row counts. */
export async function readRecordedSale(
  bytes: Uint8Array,
  { currency, isTimed, ...file }: SaleOptions,
): Promise<RecordedSale> {
  const table = await readTable(bytes, {
    ...file,
    isHeading: headings.isHeading,
    rowsMax: Number.POSITIVE_INFINITY,
    csvBytesMax: recordedSaleBytesMax,
  })
  const columns = headings.find(table, needed)
  checkRowLengths(table)
  const { rows } = table
  if (rows.length === 0) throw new TableError('empty', 'the file contains no bids')
  const notices: Notice<string>[] = table.notices.filter(({ code }) => !code.startsWith('heading_'))
  const auctions = readAuctions(rows, columns, currency, notices)
  if (!isTimed) return { auctions, notices }
  return { auctions, notices, days: readDays(rows, headings.find(table, [...needed, 'days'])) }
}

function readName(row: Row, column: Column): string {
  const text = readCellText(row, column)
  if (text === '') throw cellError(row, column, '')
  return text.normalize('NFC')
}

function* listAmounts(rows: readonly Row[], { bid, openbid, price }: Columns): Generator<string> {
  for (const row of rows)
    for (const column of [bid, openbid, price]) {
      const { kind, text } = cellAt(row, column)
      if (kind === undefined) yield text
    }
}

function readAuctions(
  rows: readonly Row[],
  columns: Columns,
  currency: string,
  notices: Notice<string>[],
): RecordedAuction[] {
  const amounts = new AmountReader(currency, findDecimalMarks(listAmounts(rows, columns)))
  const readAmount = (row: Row, column: Column): Amount => {
    const read = amounts.read(cellAt(row, column))
    if ('cause' in read) throw cellError(row, column, read.cause)
    if (read.isRounded)
      notices.push({ code: 'amount_rounded', message: describeCell(row, column, 'was rounded') })
    return read.amount
  }
  const findDifference = ([first, ...others]: readonly [Row, ...Row[]], column: Column): void => {
    const row = others.find((one) => {
      const cell = cellAt(one, column)
      if (cell.text === cellAt(first, column).text) return false
      const read = amounts.read(cell)
      return 'cause' in read || read.amount !== readAmount(first, column)
    })
    if (row === undefined) return
    const cause = `differs from row ${first.number} of the same auction, whose value is used`
    notices.push({ code: 'amounts_differ', message: describeCell(row, column, cause) })
  }
  const readTime = bidTimes(rows.map((row) => cellAt(row, columns.bidtime).text))
  const readBid = (row: Row): RecordedBid => {
    const time = readTime(cellAt(row, columns.bidtime).text)
    if (typeof time === 'string') throw cellError(row, columns.bidtime, time)
    return { bidder: readName(row, columns.bidder), amount: readAmount(row, columns.bid), time }
  }
  const byAuction = new Map<string, [Row, ...Row[]]>()
  for (const row of rows) {
    const id = readName(row, columns.auctionid)
    const known = byAuction.get(id)
    if (known === undefined) byAuction.set(id, [row])
    else known.push(row)
  }
  return [...byAuction].map(([id, own]) => {
    const [first] = own
    const bids = own.map(readBid).sort((a, b) => a.time - b.time)
    findDifference(own, columns.openbid)
    findDifference(own, columns.price)
    return {
      id,
      item: readCellText(first, columns.item).normalize('NFC'),
      openingBid: readAmount(first, columns.openbid),
      price: readAmount(first, columns.price),
      winner: bids.reduce((best, bid) => (bid.amount > best.amount ? bid : best)).bidder,
      bids,
    }
  })
}

function readDays(
  rows: readonly Row[],
  columns: Columns & { readonly days: Column },
): ReadonlyMap<string, number> {
  const read = (row: Row, column: Column, least: number): number => {
    const days = Number(cellAt(row, column).text.replace(',', '.'))
    if (days >= least && days <= 366) return days
    throw cellError(row, column, 'is not a number of days since the opening, which --speed needs')
  }
  return new Map(
    rows.map((row) => {
      read(row, columns.bidtime, 0)
      return [readName(row, columns.auctionid), read(row, columns.days, Number.MIN_VALUE)]
    }),
  )
}
