/** `martillo accounts export` and `martillo sale totals`. */
import { type Command, Option } from 'commander'
import {
  type AccountsFormat,
  accountsFormats,
  type SaleTotalsBody,
} from '../../protocol/office/billing/accounts.ts'
import { formatPercent } from '../../protocol/sales/charges.ts'
import { apiOf } from '../core/api/index.ts'
import { usageFailure } from './failure.ts'
import { formatSigned } from './invoice.ts'
import { type Io, inert } from './io.ts'
import { readCalendar } from './report-options.ts'
import { print } from './sale-shared.ts'
import { saveFile } from './save-file.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { facts, plain } from './text.ts'
import { readSaleId } from './values.ts'

interface ExportOptions extends TargetOptions {
  readonly sale?: string
  readonly month?: string
  readonly format?: AccountsFormat
  readonly out?: string
}

/** `martillo sale` must be registered first. */
export function registerAccountsVerbs(program: Command, io: Io): void {
  registerTotalsVerb(program.commands.find((one) => one.name() === 'sale') as Command, io)
  const verbs = program.command('accounts').description('export the books for an accountant')
  withTargetOptions(
    verbs
      .command('export')
      .description('write the double-entry accounts of a sale or a month')
      .option('--sale <id>', 'one sale, or one standalone auction')
      .addOption(
        new Option(
          '--month <month>',
          "all sales in a month of the organisation's time zone, e.g. 2026-11",
        ).conflicts('sale'),
      )
      .addOption(
        new Option(
          '--format <format>',
          'default: the extension of --out, or csv; journal is for hledger',
        ).choices(accountsFormats),
      )
      .option('--out <file>', 'save to a file instead of printing'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo accounts export --month 2026-11 --out november.journal')
    .action((options: ExportOptions) => exportAccounts(options, io))
}

function registerTotalsVerb(sale: Command, io: Io): void {
  withTargetOptions(
    sale
      .command('totals <id>')
      .description("show a sale's totals and sell-through rate")
      .option('--workbook <file>', 'also save winners, donors and totals as a workbook (.xlsx)'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo sale totals SALE --workbook gala.xlsx')
    .action(async (id: string, options: TargetOptions & { readonly workbook?: string }) => {
      const target = new Target(options, io)
      const saleId = readSaleId(id)
      const http = target.http(await target.requireManagingToken())
      if (options.workbook !== undefined)
        saveFile(options.workbook, await apiOf(http).exportSaleWorkbook({ id: saleId }))
      print(target, io, await apiOf(http).showSaleTotals({ id: saleId }), formatTotals)
    })
}

async function exportAccounts(options: ExportOptions, io: Io): Promise<void> {
  const { month, out, sale } = options
  const format =
    options.format ?? accountsFormats.find((one) => out?.toLowerCase().endsWith(`.${one}`)) ?? 'csv'
  if (month !== undefined) readCalendar('month', month)
  else if (sale === undefined) throw usageFailure('give --sale or --month')
  if (out === undefined && (format === 'xlsx' || options.json))
    throw usageFailure(`${options.json ? '--json' : 'a workbook'} needs --out FILE`)
  const target = new Target(options, io)
  const http = target.http(await target.requireManagingToken())
  const bytes = await (month === undefined
    ? apiOf(http).exportSaleAccounts({ id: readSaleId(sale ?? ''), query: { format } })
    : apiOf(http).exportMonthAccounts({ query: { month, format } }))
  if (out === undefined) {
    // Decoding drops the byte-order mark, which programs in a pipe do not expect.
    io.stdout.write(inert(new TextDecoder().decode(bytes).replaceAll('\r\n', '\n')))
    return
  }
  saveFile(out, bytes)
  print(target, io, { file: out, bytes: bytes.length }, () => `saved ${out}`)
}

function formatTotals(body: SaleTotalsBody): string {
  const totals = {
    ...body,
    outstanding: body.debts ?? body.outstanding,
    'refunds due': body.unsettled?.toRefund,
  }
  const { currency, incomplete, sellThroughBasisPoints: rate, testPayments } = totals
  const always = ['hammer', 'total', 'paid', 'outstanding']
  const amounts = (
    [
      'hammer',
      'premium',
      'fee',
      'tax',
      'shipping',
      'donations',
      'items',
      'other',
      'discounts',
      'total',
      'uninvoiced',
      'paid',
      'writtenOff',
      'outstanding',
      'refunds due',
      'commission',
    ] as const
  )
    .filter((name) => (totals[name] ?? 0) !== 0 || always.includes(name))
    .map(
      (name) =>
        [name === 'writtenOff' ? 'written off' : name, formatSigned(totals[name] ?? 0, currency)] as const,
    )
  return facts([
    ['sale', plain(totals.title)],
    [
      'lots',
      `${totals.sold} sold, ${totals.unsold} unsold, ${totals.open} open, ${totals.withdrawn} withdrawn`,
    ],
    ['sell-through', rate === undefined ? 'no lot has ended' : `${formatPercent(rate)}%`],
    ['buyers', String(totals.buyers)],
    ...amounts,
    ...(testPayments === undefined
      ? []
      : [['test payments', `${formatSigned(testPayments, currency)}, counted as outstanding`] as const]),
    ...(incomplete === 0
      ? []
      : [['unknown charges', `${incomplete} purchases, counted at their hammer price`] as const]),
  ])
}
