/** Adds up the tax of a period, and writes it as a file. Source: docs/internals/spec.md TAX7. */
import { groupBy } from 'es-toolkit'
import { type OutputCell, writeCsvRow } from '../../../../clients/spreadsheets/tables/write.ts'
import { packWorkbookInSteps } from '../../../../clients/spreadsheets/tables/write-workbook.ts'
import {
  type TaxedKind,
  type TaxReportBody,
  taxedKinds,
} from '../../../../protocol/office/billing/tax-report.ts'
import { formatPercent } from '../../../../protocol/sales/charges.ts'
import { formatLocalDate, parseCalendarPeriod } from '../../../../protocol/values/calendar.ts'
import { type Pieces, toDecimalCell } from './formats.ts'
import { type AccountsReader, TooLargeError } from './reader.ts'

type Row = TaxReportBody['rows'][number]
type Period = Pick<TaxReportBody, 'from' | 'to' | 'timeZone'>

export interface TaxReport {
  readonly body: TaxReportBody
  /** For each day of each sale. */
  readonly details: readonly (Row & { readonly day: string; readonly bookId: string })[]
}

export const findQuarterStart = (day: string): string =>
  `${day.slice(0, 5)}${String(Math.floor((Number(day.slice(5, 7)) - 1) / 3) * 3 + 1).padStart(2, '0')}-01`

function add(one: number, other: number): number {
  if (!Number.isSafeInteger(one + other))
    throw new TooLargeError('a total exceeds the largest supported amount: choose a shorter period')
  return one + other
}

const merge = <Sum extends Row>(sum: Sum, one: Row): Sum => ({
  ...sum,
  taxable: add(sum.taxable, one.taxable),
  tax: add(sum.tax, one.tax),
})
const hasAmounts = ({ tax, taxable }: Row): boolean => tax !== 0 || taxable !== 0

const sumBy = (rows: readonly Row[], ...names: readonly (keyof Row)[]): Row[] =>
  Object.values(groupBy(rows, (row) => names.map((name) => row[name]).join(' '))).map((some) =>
    some.reduce(merge),
  )

const compareRows = (one: Row, other: Row): number =>
  one.currency.localeCompare(other.currency) ||
  (other.basisPoints ?? -1) - (one.basisPoints ?? -1) ||
  taxedKinds.indexOf(one.kind) - taxedKinds.indexOf(other.kind)

/** Resolves with `undefined` if the days are no period. */
export async function readTaxReport(reader: AccountsReader, period: Period): Promise<TaxReport | undefined> {
  const [first, last] = [period.from, period.to].map((day) =>
    parseCalendarPeriod('day', day, period.timeZone),
  )
  if (first === undefined || last === undefined || period.from > period.to) return undefined
  const sums = new Map<string, TaxReport['details'][number]>()
  await reader.readTaxes({ fromMs: first.fromMs, toMs: last.toMs }, (taxed, { atMs, bookId, currency }) => {
    const day = formatLocalDate(atMs, period.timeZone)
    for (const { basisPoints, ...amounts } of taxed) {
      const row = { day, bookId, currency, ...amounts, ...(basisPoints !== undefined && { basisPoints }) }
      const key = [day, bookId, currency, row.kind, basisPoints].join(' ')
      const known = sums.get(key)
      sums.set(key, known ? merge(known, row) : row)
    }
  })
  const details = [...sums.values()].filter(hasAmounts).sort((one, other) => one.day.localeCompare(other.day))
  const plain = details.map(({ bookId, day, ...row }) => row)
  const rows = sumBy(plain, 'currency', 'basisPoints', 'kind').filter(hasAmounts).sort(compareRows)
  const rates = sumBy(rows, 'currency', 'basisPoints').map(({ kind, ...rate }) => rate)
  const totals = sumBy(rows, 'currency').map(({ currency, tax }) => ({ currency, tax }))
  return { body: { ...period, totals, rates, rows }, details }
}

const kindNames: Readonly<Record<TaxedKind, string>> = {
  hammer: 'Hammer prices',
  premium: "Buyer's premium",
  other: 'Other charges and discounts',
  commission: 'Commission',
  expenses: 'Expenses',
  margin: 'Margin scheme: margins',
  margin_goods: 'Margin scheme: cost of goods',
  fees: 'Fees',
  levies: 'Levies',
  donations: 'Donations',
}

const listCells = ({ basisPoints, currency, tax, taxable }: Omit<Row, 'kind'>): OutputCell[] => [
  currency,
  basisPoints === undefined ? 'No rate' : { decimal: formatPercent(basisPoints) },
  toDecimalCell(taxable, currency),
  toDecimalCell(tax, currency),
]

/** `titles` has the titles of the books. */
export function writeTaxReport(
  { body, details }: TaxReport,
  format: 'csv' | 'xlsx',
  titles: ReadonlyMap<string, string>,
): Pieces {
  const sums = ['Currency', 'Rate (%)', 'Before tax', 'Tax']
  const headings = ['From', 'To', 'Charge', ...sums]
  const rows = body.rows.map((row) => [body.from, body.to, kindNames[row.kind], ...listCells(row)])
  if (format === 'csv') return ['\uFEFF', ...[headings, ...rows].map((row) => `${writeCsvRow(row)}\r\n`)]
  return packWorkbookInSteps([
    {
      name: 'By rate',
      headings: ['From', 'To', ...sums],
      rows: body.rates.map((rate) => [body.from, body.to, ...listCells(rate)]),
    },
    { name: 'By charge', headings, rows },
    {
      name: 'By sale',
      headings: ['Date', 'Sale', 'Charge', ...sums],
      rows: details.map((row) => [
        row.day,
        titles.get(row.bookId) || row.bookId,
        kindNames[row.kind],
        ...listCells(row),
      ]),
    },
  ])
}
