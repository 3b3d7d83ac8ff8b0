/** Serves the accounts export, a sale's totals and its workbook. Source: docs/reference/billing.md, "Accounts". */

import { chunk } from 'es-toolkit'
import { packWorkbookInSteps } from '../../../../clients/spreadsheets/tables/write-workbook.ts'
import type { HttpQueryOf } from '../../../../protocol/http/http-queries.ts'
import { isId, type SaleId, type SubjectId } from '../../../../protocol/ids.ts'
import { type AccountsFormat, accountsMediaTypes } from '../../../../protocol/office/billing/accounts.ts'
import type { accountsOperations } from '../../../../protocol/operations/accounts.ts'
import {
  type CalendarPeriod,
  formatLocalDate,
  parseCalendarPeriod,
} from '../../../../protocol/values/calendar.ts'
import { type BillingBookView, type Cluster, reads } from '../../../../state-cluster/index.ts'
import { may, seesAllPayers } from '../../../engine/access/policy.ts'
import { dependOnDate } from '../../../engine/dependencies.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { identityOf, invalid } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { readPaddleHolders, readPeople } from '../../directory/contacts.ts'
import type { DebtSources } from '../../directory/debts.ts'
import type { ReportContext } from '../../reports/routes.ts'
import { findHiddenConsignors } from '../consignor-scope.ts'
import { toFileName } from '../file-name.ts'
import { readIssuer } from '../invoice-reader.ts'
import { readUnsettled } from '../read-position.ts'
import { linkConsignors } from '../statements.ts'
import { readClearing } from './clearing.ts'
import type { Bookkeeper, Entry } from './entries.ts'
import { accountsWriters, findHolder } from './formats.ts'
import { AccountsReader, TooLargeError } from './reader.ts'
import { findQuarterStart, readTaxReport, writeTaxReport } from './tax-report.ts'
import { computeTotals, type SaleRecords } from './totals.ts'
import { layOutWorkbook, type Person } from './workbook.ts'

/** Accounts exports and totals that one server works on at a time (`overloaded`). Each holds its entries in memory. */
const accountsExportsMax = 8
const peoplePerRead = 200

type Context = ReportContext & DebtSources

/** A title in another script leaves nothing for a file name. */
const nameBook = ({ id, title }: BillingBookView): string => toFileName(title) || id

function fileAnswer(name: string, format: AccountsFormat, body: Uint8Array): HttpAnswer {
  const headers = {
    'Content-Type': `${accountsMediaTypes[format]}${format === 'xlsx' ? '' : '; charset=utf-8'}`,
    'Content-Disposition': `attachment; filename="${toFileName(name)}.${format}"`,
    'Cache-Control': 'no-store',
  }
  return { status: 200, headers, body }
}

export function accountsHandlers(context: Context): Pick<Handlers, keyof typeof accountsOperations> {
  const { clock, cluster, exportPace } = context
  let running = 0

  /** A response that can be a live read passes its call's cluster as `source`. */
  async function withReader(
    use: (reader: AccountsReader) => Promise<HttpAnswer>,
    source = cluster,
  ): Promise<HttpAnswer> {
    if (running >= accountsExportsMax)
      return problemAnswer('overloaded', { detail: 'too many exports are running: try again shortly' })
    running += 1
    try {
      return await use(new AccountsReader(source, exportPace))
    } catch (error) {
      if (error instanceof TooLargeError) return problemAnswer('limit_exceeded', { detail: error.message })
      throw error
    } finally {
      running -= 1
    }
  }

  const withAccounts = (
    book: BillingBookView,
    use: (reader: AccountsReader) => Promise<HttpAnswer>,
    source = cluster,
  ) =>
    withReader(async (reader) => {
      await linkConsignors(source, book.id)
      return use(reader)
    }, source)

  return {
    exportSaleAccounts: (call, _, book) =>
      withAccounts(book, async (reader) => {
        const { accountNames, format } = call.query
        const sale = await cluster.read(reads.sale, { saleId: book.id as SaleId })
        const { entries, keeper } = await reader.readAccounts(
          book.id,
          book.isRemoved || sale?.terms.deposit !== undefined,
        )
        const people = await readSalePeople(context, call, reader, book, keeper)
        const names = new Map([...people].flatMap(([id, { name }]) => (name ? [[id, name] as const] : [])))
        const { timeZone } = await readIssuer(cluster)
        const pieces = accountsWriters[format]({ title: book.title, timeZone, entries, names, accountNames })
        return fileAnswer(`accounts-${nameBook(book)}`, format, await reader.collect(pieces))
      }),

    async exportMonthAccounts({ identity, query: { accountNames, format, month: given } }) {
      return await withReader(async (reader) => {
        const { timeZone } = await readIssuer(cluster)
        const findMonth = (label: string) => parseCalendarPeriod('month', label, timeZone) as CalendarPeriod
        const nameMonth = (atMs: number): string => formatLocalDate(atMs, timeZone).slice(0, 7)
        const month = given ?? nameMonth(findMonth(nameMonth(clock.nowMs())).fromMs - 1)
        const entries = await reader.readPeriod(findMonth(month))
        const names = await readNames(context, reader, seesAllPayers(identity) ? listPeople(entries) : [])
        const title = `Accounts for ${month}`
        const pieces = accountsWriters[format]({ title, timeZone, entries, names, accountNames })
        return fileAnswer(`accounts-${month}`, format, await reader.collect(pieces))
      })
    },

    showClearingAccount: (call) =>
      withReader(async (reader) => jsonAnswer(200, await readClearing(call.cluster, reader)), call.cluster),
    showTaxReport: (call) =>
      withReader(
        (reader) => answerTaxReport({ clock, cluster: call.cluster }, reader, call.query),
        call.cluster,
      ),
    exportTaxReport: ({ query }) => withReader((reader) => answerTaxReport(context, reader, query)),

    showSaleTotals: (call, _body, book) =>
      withAccounts(
        book,
        async (reader) => jsonAnswer(200, computeTotals(await readRecords(call.cluster, reader, book))),
        call.cluster,
      ),

    exportSaleWorkbook: (call, _, book) =>
      withAccounts(book, async (reader) => {
        const records = await readRecords(cluster, reader, book)
        const people = await readSalePeople(context, call, reader, book, records.keeper)
        const sheets = layOutWorkbook({ ...records, people, lines: await reader.readLines(book.id) })
        const isSaleroom = (await readIssuer(cluster)).kind === 'saleroom'
        const shown = sheets.filter(({ name }) => !(isSaleroom && name === 'Donors'))
        const workbook = await reader.collect(packWorkbookInSteps(shown))
        return fileAnswer(`results-${nameBook(book)}`, 'xlsx', workbook)
      }),
  }
}

/** Responds with JSON unless the query has a `format`. */
async function answerTaxReport(
  { clock, cluster }: Pick<Context, 'clock' | 'cluster'>,
  reader: AccountsReader,
  query: Partial<HttpQueryOf<'taxReportFile'>>,
): Promise<HttpAnswer> {
  const { timeZone } = await readIssuer(cluster)
  const today = formatLocalDate(dependOnDate({ cluster }, clock.nowMs()), timeZone)
  const { format, to = today, from = findQuarterStart(to) } = query
  const report = await readTaxReport(reader, { from, to, timeZone })
  if (report === undefined)
    return invalid('from must not be after to, and both must be in the years 1970 to 2999')
  if (format === undefined) return jsonAnswer(200, report.body)
  const titles = new Map<string, string>()
  for (const bookId of new Set(format === 'xlsx' ? report.details.map((row) => row.bookId) : []))
    titles.set(
      bookId,
      (await reader.step(() => cluster.read(reads.billingBook, { bookId }))).book?.title ?? '',
    )
  return fileAnswer(
    `tax-${from}-to-${to}`,
    format,
    await reader.collect(writeTaxReport(report, format, titles)),
  )
}

const listPeople = (entries: readonly Entry[]): SubjectId[] => [
  ...new Set(
    entries.flatMap(({ personId, postings }) => [
      personId,
      ...postings.flatMap((one) => findHolder(one) ?? []).filter(isId),
    ]),
  ),
]

async function readRecords(
  cluster: Cluster,
  reader: AccountsReader,
  book: BillingBookView,
): Promise<SaleRecords> {
  return {
    book,
    ...(await reader.readBook(book.id)),
    lots: await reader.readLots(book.id as SaleId),
    unsettled: await readUnsettled(cluster, book.id),
  }
}

async function readNames(
  { cluster }: Context,
  reader: AccountsReader,
  ids: readonly SubjectId[],
): Promise<Map<SubjectId, string>> {
  const names = new Map<SubjectId, string>()
  for (const some of chunk(ids, peoplePerRead))
    for (const { id, name } of await reader.step(() => readPeople(cluster, some))) names.set(id, name)
  return names
}

/** The bidders and consignors of a book, with the details that the caller may see. An auditor sees none. */
async function readSalePeople(
  context: Context,
  call: Call,
  reader: AccountsReader,
  book: BillingBookView,
  keeper: Bookkeeper,
): Promise<Map<SubjectId, Person>> {
  const people = new Map<SubjectId, Person>()
  if (!may(call.identity, 'money.read', book)) return people
  const saleId = book.id as SaleId
  const hidden = await findHiddenConsignors(call.cluster, identityOf(call), book, [...keeper.consignors])
  const consignors = [...keeper.consignors].filter((id) => !hidden.has(id))
  for (const [id, name] of await readNames(context, reader, consignors)) people.set(id, { name })
  const givers = [...keeper.lines.values()].flatMap(({ disclosure = 'id', paddle, payerId: bidderId }) =>
    paddle === undefined ? [] : [{ bidderId, paddle, disclosure }],
  )
  const holders = new Map(
    [...givers, ...keeper.bidders.values(), ...(await reader.readPaddles(saleId))].map((one) => [
      one.bidderId,
      one,
    ]),
  )
  for (const some of chunk([...holders.values()], peoplePerRead)) {
    const details = await reader.step(() => readPaddleHolders(context, identityOf(call), saleId, some))
    for (const { bidderId, paddle } of some)
      people.set(bidderId, { ...people.get(bidderId), ...details.get(bidderId), paddle })
  }
  return people
}
