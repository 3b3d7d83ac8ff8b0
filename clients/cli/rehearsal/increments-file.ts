/**
 * Reads a table of increments from a file: a workbook or CSV (`from,step` in units), the command line's own form
 * (`0:0.50,100:5`), or JSON as POST /auctions takes it (minor units).
 */

import {
  type Amount,
  type IncrementBand,
  type IncrementTable,
  incrementTableFault,
} from '../../../protocol/money.ts'
import { readJson } from '../../../protocol/socket/json.ts'
import { AmountReader, findDecimalMarks } from '../../spreadsheets/catalogue/cell-values.ts'
import { decodeTable } from '../../spreadsheets/tables/decode.ts'
import { cellError, checkRowLengths, NamedColumns } from '../../spreadsheets/tables/named-columns.ts'
import { readTable } from '../../spreadsheets/tables/read-table.ts'
import { type Column, cellAt, type Notice, type Row, type Table } from '../../spreadsheets/tables/table.ts'
import { usageFailure } from '../failure.ts'
import { readIncrements, readStep } from '../values.ts'

const headings = new NamedColumns({
  from: ['from price', 'price from', 'price', 'current bid', 'desde'],
  step: ['increment', 'bid increment', 'incremento'],
})

/** Rejects with `TableError`, or with a usage failure that names the file. */
export async function readIncrementsFile(
  bytes: Uint8Array,
  file: string,
  { currency, encoding }: { readonly currency: string; readonly encoding?: string },
): Promise<{ readonly bands: IncrementTable; readonly notices: readonly Notice[] }> {
  const isWorkbook = String.fromCharCode(...bytes.subarray(0, 2)) === 'PK'
  const text = isWorkbook ? '' : (await decodeTable(bytes, encoding)).text.trim()
  let bands: IncrementBand[]
  let notices: readonly Notice[] = []
  if (text.startsWith('[')) bands = jsonTable(text, file)
  else if (/^\D{0,4}\d[\d.]*[A-Za-z]{0,3}:/.test(text))
    bands = readIncrements(text.replace(/[\s,;]+/g, ','), currency)
  else {
    const table = await readTable(bytes, { encoding, isHeading: headings.isHeading, rowsMax: 1_000 })
    bands = readBands(table, currency)
    notices = table.notices.filter(({ code }) => code !== 'heading_repeated')
  }
  const fault = incrementTableFault(bands)
  if (fault !== undefined) throw usageFailure(`${file}: not a table of increments: ${fault}`)
  return { bands, notices }
}

function jsonTable(text: string, file: string): IncrementBand[] {
  const read = readJson(text)
  if (read.ok && Array.isArray(read.value) && !read.value.includes(null))
    return read.value.map(({ from, step, stepBasisPoints }) => ({
      from,
      step,
      ...(stepBasisPoints !== undefined && { stepBasisPoints }),
    }))
  throw usageFailure(`${file}: not a table of increments (e.g. [{"from": 0, "step": 50}], in minor units)`)
}

/** A file may have no header. The reader then took the first band for one. */
function findBands(table: Table): { from: Column; step: Column; rows: readonly Row[] } {
  const [from, step, extra] = table.columns
  if (from === undefined || step === undefined || !/^\P{L}*\d|\d\P{L}*$/u.test(from.heading)) {
    // Any heading will do for the second of two columns, as in `from,by`.
    const isPair = from?.heading.toLowerCase() === 'from' && step !== undefined && extra === undefined
    return { ...(isPair ? { from, step } : headings.find(table, ['from', 'step'])), rows: table.rows }
  }
  const cells: { text: string }[] = []
  for (const { heading, index } of table.columns) cells[index] = { text: heading }
  const rows = [{ number: table.headerRow, cells }, ...table.rows]
  const wide = extra && rows.find((row) => cellAt(row, extra).text !== '')
  if (extra && wide)
    throw cellError(wide, { ...extra, heading: '' }, 'is too many: each row needs two values, from and step')
  return { from: { ...from, heading: 'from' }, step: { ...step, heading: 'step' }, rows }
}

function readBands(table: Table, currency: string): IncrementBand[] {
  checkRowLengths(table)
  const { from, rows, step } = findBands(table)
  const texts = rows
    .flatMap((row) => [cellAt(row, from), cellAt(row, step)])
    .flatMap(({ kind, text }) => (kind ? [] : text))
  const amounts = new AmountReader(currency, findDecimalMarks(texts))
  const readAmount = (row: Row, column: Column, cell = cellAt(row, column)): Amount => {
    const read = amounts.read(cell)
    if ('cause' in read) throw cellError(row, column, read.cause)
    if (read.isRounded) throw cellError(row, column, `has more decimals than ${currency} has`)
    return read.amount
  }
  return rows.map((row) => {
    const [, percent, least] =
      /^(\d{1,3}(?:[.,]\d\d?)?)\s?%(?:\s?\/\s?(.+))?$/.exec(cellAt(row, step).text) ?? []
    if (percent === undefined) return { from: readAmount(row, from), step: readAmount(row, step) }
    return {
      from: readAmount(row, from),
      ...readStep(`${percent.replace(',', '.')}%`, currency),
      ...(least !== undefined && { step: readAmount(row, step, { text: least }) }),
    }
  })
}
