/**
 * `martillo sale deposit
 *  deposits`: records and lists the deposits that bidders paid, had refunded or forfeited.
 *
 * Each entry has the payment's own reference, so an entry that is recorded twice counts once.
 * Source: docs/internals/spec.md PADDLE7, PADDLE8.
 */
import type { Command } from 'commander'
import type { SubjectId } from '../../protocol/ids.ts'
import type { DepositsBody, PaddleBody, SaleBody } from '../../protocol/sales/sale-answers.ts'
import { apiOf } from '../core/api/index.ts'
import { formatAmount } from './amounts.ts'
import { usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { bidderText, facts, momentText, plain } from './text.ts'
import { readAmount, readInteger, readSaleId } from './values.ts'

interface DepositOptions extends TargetOptions {
  readonly reference: string
  readonly refunded?: true
  readonly forfeited?: true
  readonly reason?: string
}

/** Parses `500:10`: a minimum deposit of 500, and a bidding limit of 10 times the deposit. */
export function readDepositTerms(text: string, currency: string): NonNullable<SaleBody['deposit']> {
  const [least = '', times, ...rest] = text.split(':')
  if (times === undefined || rest.length > 0)
    throw usageFailure(`invalid deposit terms: ${text} (write them as 500:10)`)
  return { least: readAmount(least, currency), multiple: readInteger('--deposit', times, 1, 1_000) }
}

/** The staff see open bids at their current prices, because a bidder's maximums are hidden from them. */
export function paddleText(currency: string, reader: 'staff' | 'bidder'): (paddle: PaddleBody) => string {
  return ({ deposit, email, exposure, limit, paddle, phone, status, won, ...bidder }) =>
    facts([
      ['paddle', String(paddle)],
      ['bidder', bidderText(bidder)],
      ...(email === undefined ? [] : [['email', plain(email)] as const]),
      ...(phone === undefined ? [] : [['phone', plain(phone)] as const]),
      ['status', status],
      [reader === 'staff' ? 'may owe at current prices' : 'may owe', formatAmount(exposure, currency)],
      ['of which won', formatAmount(won, currency)],
      ['limit', limit === undefined ? 'none' : formatAmount(limit, currency)],
      ...(deposit === undefined ? [] : [['deposit', formatAmount(deposit, currency)] as const]),
    ])
}

/** Registers subcommands of `martillo sale`. */
export function registerDepositVerbs(sale: Command, io: Io): void {
  withTargetOptions(
    sale
      .command('deposit <id> <bidder> <amount>')
      .description("record a bidder's deposit, which determines their bidding limit")
      .requiredOption('--reference <text>', 'payment reference; the same reference is counted only once')
      .option('--refunded', 'record that the amount was refunded')
      .option('--forfeited', 'record that the amount was forfeited')
      .option('--reason <text>', 'reason, recorded in the audit log'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo sale deposit ID ada 500 --reference SEPA-4711')
    .action((id: string, bidder: string, amount: string, options: DepositOptions) =>
      recordDeposit(new Target(options, io), [id, bidder, amount], options, io),
    )
  withTargetOptions(sale.command('deposits <id>').description('list deposits paid and refunded'))
    .addHelpText('after', '\nExample:\n  $ martillo sale deposits ID --json')
    .action((id: string, options: TargetOptions) => listDeposits(new Target(options, io), id, io))
}

async function recordDeposit(
  target: Target,
  [id, bidder, text]: readonly [string, string, string],
  { forfeited, reason, reference, refunded }: DepositOptions,
  io: Io,
): Promise<void> {
  if (refunded && forfeited) throw usageFailure('--refunded and --forfeited cannot be used together')
  const saleId = readSaleId(id)
  const http = target.http(await target.requireManagingToken())
  const { currency } = await http.sale(saleId)
  const paddle = await apiOf(http).recordDeposit({
    id: saleId,
    body: {
      bidderId: bidder as SubjectId,
      kind: refunded ? 'refunded' : forfeited ? 'forfeited' : 'received',
      amount: readAmount(text, currency),
      reference,
      ...(reason !== undefined && { reason }),
    },
  })
  if (target.isJson) printJson(io, paddle)
  else printLine(io, paddleText(currency, 'staff')(paddle))
}

async function listDeposits(target: Target, id: string, io: Io): Promise<void> {
  const saleId = readSaleId(id)
  const http = target.http(await target.requireManagingToken())
  const { currency } = await http.sale(saleId)
  const deposits: DepositsBody['deposits'][number][] = []
  let after: number | undefined
  do {
    const page = await apiOf(http).listDeposits({ id: saleId, query: after === undefined ? {} : { after } })
    deposits.push(...page.deposits)
    after = page.next
  } while (after !== undefined)
  if (target.isJson) for (const one of deposits) printJson(io, one)
  else if (deposits.length === 0) printLine(io, 'no deposits yet')
  else
    printLine(
      io,
      table(
        [
          { title: 'WHEN' },
          { title: 'PADDLE', isRight: true },
          { title: 'BIDDER' },
          { title: 'AMOUNT', isRight: true },
          { title: 'WHAT' },
          { title: 'REFERENCE' },
        ],
        deposits.map(({ amount, at, kind, paddle, reference, ...bidder }) => [
          ...[momentText(at), String(paddle), bidderText(bidder), formatAmount(amount, currency)],
          ...[kind, plain(reference)],
        ]),
      ),
    )
}
