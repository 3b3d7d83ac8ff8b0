/** `martillo sale …`: sales and their paddles. */

import type { Command } from 'commander'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { paddleStatuses } from '../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { paddleNumberMax } from '../../protocol/limits.ts'
import { digitsOf } from '../../protocol/money.ts'
import { billOf, formatPercent } from '../../protocol/sales/charges.ts'
import { lotOfId } from '../../protocol/sales/lots.ts'
import type { SaleBody } from '../../protocol/sales/sale-answers.ts'
import { formatLocalTime } from '../../protocol/values/local-time.ts'
import { apiOf } from '../core/api/index.ts'
import { formatAmount, formatBid } from './amounts.ts'
import { paddleText, registerDepositVerbs } from './deposit.ts'
import { usageFailure } from './failure.ts'
import { houseCurrencyHelp, readCurrency } from './house-currency.ts'
import { type Io, printJson, printLine } from './io.ts'
import { registerLotVerbs, registerWrittenBids } from './lot.ts'
import { registerResaleVerbs } from './resale.ts'
import { registerCatalogues } from './sale-catalogue.ts'
import { registerSaleEdits } from './sale-edit.ts'
import { registerSalePeopleVerbs, requireNotBarred } from './sale-people.ts'
import { lotsOf, print, readSale } from './sale-shared.ts'
import { readSaleTerms, type SaleOptions, withSaleOptions } from './sale-terms.ts'
import { readSaleTimes, scheduleFacts } from './sale-times.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { clip, facts, plain, statusText } from './text.ts'
import { readAmount, readInteger, readSaleId } from './values.ts'

interface CreateOptions extends TargetOptions, SaleOptions {
  readonly title: string
  readonly currency?: string
  readonly draft?: true
}

interface AdmitOptions extends TargetOptions {
  readonly status?: string
  readonly number?: string
  readonly limit?: string
  readonly clearLimit?: true
  readonly reason?: string
}

const partText = (basisPoints: number): string => `${formatPercent(basisPoints)}%`

function saleText({ charges, currency, ...sale }: SaleBody, lots: readonly AuctionView[] = []): string {
  const money = (amount: number): string => formatAmount(amount, currency)
  const premium = charges.premium.map(({ basisPoints, from }) =>
    from === 0 ? partText(basisPoints) : `${partText(basisPoints)} from ${money(from)}`,
  )
  const example = 1_000 * 10 ** digitsOf(currency)
  const bill = billOf(charges, example)
  return facts([
    ['sale', sale.id],
    ['title', plain(sale.title)],
    ...(sale.draft ? [['status', `draft (publish it: martillo sale publish ${sale.id})`] as const] : []),
    ...(sale.mode === undefined ? [] : [['mode', sale.mode] as const]),
    ...(sale.videoUrl === undefined ? [] : [['video', plain(sale.videoUrl)] as const]),
    ...(sale.version > 1 ? [['version', String(sale.version)] as const] : []),
    ...(sale.conditions === undefined
      ? []
      : [
          [
            'conditions',
            `version ${sale.conditionsVersion}: ${clip(plain(sale.conditions.replace(/\s+/g, ' ')), 60)}`,
          ] as const,
        ]),
    ...(sale.place === undefined ? [] : [['place', plain(sale.place)] as const]),
    ['premium', premium.length === 0 ? 'none' : premium.join(', ')],
    [
      'tax',
      charges.taxBasisPoints === 0 ? 'none' : `${partText(charges.taxBasisPoints)} on ${charges.taxOn}`,
    ],
    ...(charges.feePerLot === 0 ? [] : [['fee', `${money(charges.feePerLot)} per lot`] as const]),
    ...(bill === undefined ? [] : [['so', `${money(example)} costs ${money(bill.total)}`] as const]),
    ['bidders', sale.needsApproval ? 'need approval' : 'register themselves'],
    ...(sale.requiresCard ? [['card', 'bidders must save one'] as const] : []),
    ...(sale.showsAdvanceBids ? [['advance bids', 'public'] as const] : []),
    ['limit', sale.limit === undefined ? 'none' : money(sale.limit)],
    ...scheduleFacts(sale, lots),
    ...(sale.deposit === undefined
      ? []
      : [
          [
            'deposit',
            `from ${money(sale.deposit.least)}; allows ${sale.deposit.multiple} times as much`,
          ] as const,
        ]),
    ['lots', String(sale.lots)],
    ['paddles', String(sale.paddles)],
    ['seller', sale.sellerId],
  ])
}

const printSale = (target: Target, io: Io, sale: SaleBody): void => print(target, io, sale, saleText)

export function registerSaleVerbs(program: Command, io: Io): void {
  const sale = program.command('sale').description('manage sales with multiple lots')
  registerCreate(sale, io)
  registerSaleEdits(sale, io, saleText)
  registerSales(sale, io)
  registerCatalogues(sale, io)
  registerPaddles(sale, io)
  registerDepositVerbs(sale, io)
  registerWrittenBids(sale, io)
  registerSalePeopleVerbs(sale, io)
  registerResaleVerbs(program, sale, registerLotVerbs(program, io), io)
}

function registerCreate(sale: Command, io: Io): void {
  withTargetOptions(
    withSaleOptions(
      sale
        .command('create')
        .description('create a sale to add lots to')
        .requiredOption('--title <text>', 'title shown to bidders')
        .option('--draft', 'keep the sale and its lots private until "martillo sale publish"')
        .option('--currency <code>', `ISO 4217 currency code, e.g. EUR. ${houseCurrencyHelp}`),
    ),
  )
    .addHelpText(
      'after',
      '\nExample:\n  $ martillo sale create --title "Spring sale" --premium 25% --tax 20% --tax-on premium',
    )
    .action(async (options: CreateOptions) => {
      const target = new Target(options, io)
      const { draft, title } = options
      const currency = await readCurrency(target, options.currency)
      const wanted = { title, currency, ...readSaleTerms(options, currency), ...(draft && { draft }) }
      const http = target.http(await target.requireManagingToken())
      printSale(
        target,
        io,
        await apiOf(http).createSale({ body: { ...wanted, ...(await readSaleTimes(http, options)) } }),
      )
    })
}

function registerSales(sale: Command, io: Io): void {
  const list = sale.command('list').description('list sales').option('--drafts', 'include your drafts')
  withTargetOptions(list).action(async (options: TargetOptions & { readonly drafts?: true }) => {
    const target = new Target(options, io)
    const http = target.http(options.drafts ? await target.requireManagingToken() : target.givenToken)
    const sales: SaleBody[] = []
    let after: string | undefined
    do {
      const page = await http.sales(after === undefined ? {} : { after })
      sales.push(...page.sales)
      after = page.next
    } while (after !== undefined)
    if (target.isJson) for (const one of sales) printJson(io, one)
    else if (sales.length === 0)
      printLine(io, 'no sales (create one: martillo sale create --title "Spring sale")')
    else {
      const rows = sales.map(({ draft, id, lots, title }) => [
        id,
        String(lots),
        `${clip(plain(title), 60)}${draft ? ' (draft)' : ''}`,
      ])
      printLine(io, table([{ title: 'SALE' }, { title: 'LOTS', isRight: true }, { title: 'TITLE' }], rows))
    }
  })
  withTargetOptions(sale.command('show <id>').description('show a sale and its lots')).action(
    async (id: string, options: TargetOptions) => {
      const target = new Target(options, io)
      const saleId = readSaleId(id)
      const { sale: shown, http } = await readSale(target, saleId)
      const lots = target.isJson ? [] : await lotsOf(http, saleId)
      print(target, io, shown, () => saleText(shown, lots))
      printLots(io, lots, shown.timeZone)
    },
  )
  withTargetOptions(
    sale.command('remove <id>').description('remove a draft, or a sale whose lots have all ended'),
  ).action(async (id: string, options: TargetOptions) => {
    const target = new Target(options, io)
    const saleId = readSaleId(id)
    await apiOf(target.http(await target.requireManagingToken())).removeSale({ id: saleId })
    print(target, io, { id: saleId, removed: true }, () => `removed ${saleId}`)
  })
}

function printLots(io: Io, lots: readonly AuctionView[], zone: string | undefined): void {
  if (lots.length === 0) return
  const nowMs = systemClock.nowMs()
  const rows = lots.map((lot) => [
    lotOfId(lot.id)?.number ?? lot.id,
    formatBid(lot.price ?? lot.openingBid, lot),
    lot.draft ? 'draft' : statusText(lot, nowMs),
    ...(zone === undefined ? [] : [lot.live ? '-' : formatLocalTime(lot.closesAt, zone)]),
    clip(plain(lot.title), 60),
  ])
  const columns = [
    { title: 'LOT', isRight: true },
    { title: 'PRICE', isRight: true },
    { title: 'STATUS' },
    ...(zone === undefined ? [] : [{ title: 'CLOSES' }]),
    { title: 'TITLE' },
  ]
  printLine(io, table(columns, rows))
}

function registerPaddles(sale: Command, io: Io): void {
  withTargetOptions(
    sale
      .command('admit <id> <bidder>')
      .description('approve, suspend or set a limit for a bidder in a sale')
      .option('--status <status>', `${paddleStatuses.join(', ')}; default: approved`)
      .option('--limit <amount>', 'the most that the bidder may owe; default: unchanged')
      .option('--clear-limit', "remove the bidder's own limit, so that the sale's applies")
      .option(
        '--number <number>',
        'the number printed on the paddle; default: its current number, or the next free one',
      )
      .option('--reason <text>', 'reason, recorded in the audit log'),
  ).action(async (id: string, bidder: string, options: AdmitOptions) => {
    const target = new Target(options, io)
    const status = paddleStatuses.find((one) => one === (options.status ?? 'approved'))
    if (status === undefined)
      throw usageFailure(`not a status: ${options.status} (${paddleStatuses.join(', ')})`)
    const http = target.http(await target.requireManagingToken())
    const saleId = readSaleId(id)
    const { currency } = await http.sale(saleId)
    const { clearLimit, limit, number, reason } = options
    if (clearLimit && limit !== undefined) throw usageFailure('give either --limit or --clear-limit')
    if (options.status === undefined && (limit ?? clearLimit ?? number) !== undefined)
      await requireNotBarred(http, saleId, bidder)

    const decision = {
      bidderId: bidder as SubjectId,
      status,
      ...(number !== undefined && { number: readInteger('--number', number, 1, paddleNumberMax) }),
      ...(limit !== undefined && { limit: readAmount(limit, currency) }),
      ...(clearLimit && { limit: null }),
      ...(reason !== undefined && { reason }),
    }
    print(
      target,
      io,
      await apiOf(http).admitBidder({ id: saleId, body: decision }),
      paddleText(currency, 'staff'),
    )
  })
  withTargetOptions(
    sale
      .command('enter <id>')
      .description('request a paddle for the bidder stored on this machine')
      .option('--accept-conditions <version>', 'accept this version of the conditions of sale'),
  ).action(async (id: string, options: TargetOptions & { readonly acceptConditions?: string }) => {
    const target = new Target(options, io)
    const saleId = readSaleId(id)
    const token = target.givenToken ?? (await target.bidder(undefined)).token
    const http = target.http(token)
    const { currency } = await http.sale(saleId)
    const version = options.acceptConditions
    const paddle = await (version === undefined
      ? http.enterSale(saleId)
      : apiOf(http).enterSale({
          id: saleId,
          body: {
            conditionsVersion: readInteger('--accept-conditions', version, 1, Number.MAX_SAFE_INTEGER),
          },
        }))
    print(target, io, paddle, paddleText(currency, 'bidder'))
  })
}
