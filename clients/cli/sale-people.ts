/** `martillo sale paddles | purchases | buyers`: who takes part in a sale, and who bought what. */
import type { Command } from 'commander'
import type { SaleId } from '../../protocol/ids.ts'
import type { PaddleBody, PurchaseBody } from '../../protocol/sales/sale-answers.ts'
import { apiOf } from '../core/api/index.ts'
import { type HouseHttp, ProblemError } from '../core/index.ts'
import { indexWinners } from '../spreadsheets/catalogue/export-lots.ts'
import { formatAmount } from './amounts.ts'
import { usageFailure } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { table } from './table.ts'
import { outputTable, type TableOutputOptions, withTableOutput } from './table-output.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { bidderText, plain } from './text.ts'
import { readInteger, readSaleId } from './values.ts'

interface PurchaseOptions extends TargetOptions {
  readonly paddle?: string
}

/** Registers subcommands of `martillo sale`. */
export function registerSalePeopleVerbs(sale: Command, io: Io): void {
  withTargetOptions(
    sale.command('paddles <id>').description('list the paddles of a sale, and who holds them'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo sale paddles SALE')
    .action((id: string, options: TargetOptions) => listPaddles(new Target(options, io), readSaleId(id), io))
  withTargetOptions(
    sale
      .command('purchases <id>')
      .description('print who bought what, and what it costs with premium, tax and fee')
      .option('--paddle <number>', 'only the purchases of this paddle'),
  ).action(async (id: string, options: PurchaseOptions) => {
    const target = new Target(options, io)
    const saleId = readSaleId(id)
    const http = target.http(await target.requireManagingToken())
    const { currency } = await http.sale(saleId)
    const paddle =
      options.paddle === undefined ? {} : { paddle: readInteger('--paddle', options.paddle, 1, 1_000_000) }
    const purchases = await readPurchases(http, saleId, paddle)
    if (target.isJson) for (const one of purchases) printJson(io, one)
    else
      printLine(io, purchases.length === 0 ? 'nothing has been sold yet' : purchasesText(purchases, currency))
  })
  withTargetOptions(
    withTableOutput(sale.command('buyers <id>')).description(
      "print the contact details of a sale's buyers as CSV, e.g. for invoices",
    ),
  )
    .addHelpText(
      'after',
      '\nExample:\n  $ martillo sale buyers SALE > buyers.csv\n  $ martillo sale buyers SALE --out buyers.xlsx\n  $ martillo reports run buyers --format pdf --source forms=buyers.csv',
    )
    .action((id: string, options: TargetOptions & TableOutputOptions) =>
      listBuyers(new Target(options, io), readSaleId(id), options, io),
    )
}

async function readPurchases(
  http: HouseHttp,
  saleId: SaleId,
  filter: { readonly paddle?: number } = {},
): Promise<PurchaseBody[]> {
  const purchases: PurchaseBody[] = []
  let after: string | undefined
  do {
    const page = await apiOf(http).listPurchases({
      id: saleId,
      query: { ...filter, ...(after !== undefined && { after }) },
    })
    purchases.push(...page.purchases)
    after = page.next
  } while (after !== undefined)
  return purchases
}

/** The purchases of a sale by lot number. `undefined` without a token of the sale's staff. */
export async function readWinners(
  target: Target,
  saleId: SaleId,
  io: Io,
): Promise<Map<string, PurchaseBody> | undefined> {
  const token = target.managingToken
  if (token === undefined) return undefined
  const http = target.http(token)
  try {
    // Bidders may read their own purchases, so that request alone does not show who is staff.
    await apiOf(http).listPaddles({ id: saleId, query: { limit: 1 } })
  } catch (error) {
    if (!(error instanceof ProblemError && [401, 403].includes(error.problem.status))) throw error
    note(io, "paddle and name are empty: they need a token of the sale's staff")
    return undefined
  }
  return indexWinners(await readPurchases(http, saleId))
}

function purchasesText(purchases: readonly PurchaseBody[], currency: string): string {
  const columns = ['hammerPrice', 'premium', 'tax', 'fee', 'total'] as const
  const money = (amount: number): string => formatAmount(amount, currency)
  const sums = columns.map((column) => money(purchases.reduce((sum, one) => sum + one[column], 0)))
  const rows = purchases.map((one) => [
    one.lot,
    String(one.paddle),
    bidderText(one),
    ...columns.map((column) => money(one[column])),
  ])
  const amounts = ['HAMMER', 'PREMIUM', 'TAX', 'FEE', 'TOTAL'].map((title) => ({ title, isRight: true }))
  return table(
    [{ title: 'LOT', isRight: true }, { title: 'PADDLE', isRight: true }, { title: 'BIDDER' }, ...amounts],
    [...rows, ['', '', 'together', ...sums]],
  )
}

async function readPaddles(http: HouseHttp, saleId: SaleId): Promise<PaddleBody[]> {
  const paddles: PaddleBody[] = []
  for (let after: number | undefined = 0; after !== undefined;) {
    const page = await apiOf(http).listPaddles({ id: saleId, query: { after, limit: 1_000 } })
    paddles.push(...page.paddles)
    after = page.next
  }
  return paddles
}

/** A change of a limit or a number must not also let in somebody whom staff have shut out. */
export async function requireNotBarred(http: HouseHttp, saleId: SaleId, bidderId: string): Promise<void> {
  const status = (await readPaddles(http, saleId)).find((one) => one.bidderId === bidderId)?.status
  if (status === 'blocked' || status === 'refused')
    throw usageFailure(`${bidderId} is ${status}: add --status ${status} to keep that, or --status approved`)
}

async function listPaddles(target: Target, saleId: SaleId, io: Io): Promise<void> {
  const paddles = await readPaddles(target.http(await target.requireManagingToken()), saleId)
  if (target.isJson) for (const one of paddles) printJson(io, one)
  else if (paddles.length === 0) printLine(io, 'no paddles yet')
  else {
    const columns = ['BIDDER', 'EMAIL', 'PHONE', 'STATUS'].map((title) => ({ title }))
    const rows = paddles.map((one) => [
      ...[String(one.paddle), bidderText(one)],
      ...[plain(one.email ?? '-'), plain(one.phone ?? '-'), one.status],
    ])
    printLine(io, table([{ title: 'PADDLE', isRight: true }, ...columns], rows))
  }
}

/** The columns `account`, `name` and `address` are those that the report source `forms` reads. */
async function listBuyers(
  target: Target,
  saleId: SaleId,
  options: TableOutputOptions,
  io: Io,
): Promise<void> {
  const purchases = await readPurchases(target.http(await target.requireManagingToken()), saleId)
  const buyers = [...new Map(purchases.map((one) => [one.paddle, one])).values()]
    .sort((a, b) => a.paddle - b.paddle)
    .map(({ bidderId: account, paddle, name, email, phone, postalAddress: address }) => ({
      account,
      paddle,
      name,
      email,
      phone,
      address,
    }))
  if (target.isJson) {
    for (const one of buyers) printJson(io, one)
    return
  }
  const headings = ['account', 'paddle', 'name', 'email', 'phone', 'address'] as const
  const rows = buyers.map((buyer) => headings.map((column) => buyer[column]))
  await outputTable({ name: 'Buyers', headings, rows }, options, io)
}
