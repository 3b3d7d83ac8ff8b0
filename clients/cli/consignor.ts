/** `martillo consignor …`: consignors, their statements, expenses and payouts, and the settlement of a sale. */
import { type Command, Option } from 'commander'
import { isId } from '../../protocol/ids.ts'
import {
  type Commission,
  type ConsignedLotBody,
  type ConsignorBody,
  type PayoutMethod,
  payoutMethods,
  type StatementBody,
  type StatementsBody,
} from '../../protocol/office/billing/consignors.ts'
import { buildPath } from '../core/api/call.ts'
import { apiOf } from '../core/api/index.ts'
import { type HouseHttp, ProblemError } from '../core/index.ts'
import { formatAmount } from './amounts.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { houseCurrencyHelp, readCurrency } from './house-currency.ts'
import { type Io, inert, note, printJson, printLine } from './io.ts'
import { print } from './sale-shared.ts'
import { readPremium } from './sale-terms.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { clip, facts, momentText, plain } from './text.ts'
import { readAmount, readSaleId } from './values.ts'

interface Options extends TargetOptions {
  readonly name?: string
  readonly email?: string
  readonly phone?: string
  readonly postalAddress?: string
  readonly code?: string
  readonly commission?: string
  readonly minimum?: string
  readonly currency?: string
  readonly reprice?: string
  readonly lotsFollow?: string
  readonly method?: PayoutMethod
  readonly reference?: string
  readonly repayment?: true
}

interface Session {
  readonly target: Target
  readonly http: HouseHttp
  readonly io: Io
  readonly options: Options
}

const commissionHelp = 'a rate such as 15%, or bands such as 0:15%,5000:10%'
const currencyHelp = `currency in which the amounts of the terms are written. ${houseCurrencyHelp}`

const withDetails = (command: Command): Command =>
  command
    .option('--email <address>', 'e-mail address; you vouch that it is theirs')
    .option('--phone <number>', 'phone number')
    .option('--postal-address <text>', 'postal address')
    .option('--code <code>', "short name that a lot's consignor field may use instead of the name")
    .option('--minimum <amount>', 'least commission on a sold lot')
    .option('--currency <code>', currencyHelp)

export function registerConsignorVerbs(program: Command, io: Io): void {
  const consignor = program
    .command('consignor')
    .description('enter consignors, settle a sale and record payouts')
  const define = (
    usage: string,
    description: string,
    example: string,
    run: (session: Session, ...args: string[]) => Promise<void>,
  ): Command => {
    const command = withTargetOptions(consignor.command(usage).description(description))
    return command.addHelpText('after', `\nExample:\n  $ martillo consignor ${example}`).action(async () => {
      const options = command.opts<Options>()
      const target = new Target(options, io)
      await run(
        { target, io, options, http: target.http(await target.requireManagingToken()) },
        ...command.args,
      )
    })
  }
  withDetails(
    define('add', 'enter a consignor', 'add --name "Ann Lee" --code AL --commission 15%', add)
      .requiredOption('--name <name>', 'full name')
      .requiredOption('--commission <terms>', commissionHelp),
  )
  withDetails(
    define('edit <consignor>', 'change details or terms', 'edit AL --commission 10% --reprice SALE', edit)
      .option('--name <name>', 'full name')
      .option('--commission <terms>', commissionHelp)
      .option('--reprice <sale>', 'also apply the terms to the lots already sold in this sale')
      .option(
        '--lots-follow <answer>',
        "whether the lots that use the previous code or name are this consignor's, and get the new one: yes, no, or the ids of those that are, with commas. Default: ask",
      ),
  )
  define('list', 'list consignors with their terms', 'list', list).option('--currency <code>', currencyHelp)
  define(
    'statement <sale> [consignor]',
    "show one consignor's statement, or the totals of all",
    'statement SALE AL',
    show,
  )
  define(
    'expense <sale> <consignor> <amount> <description>',
    'charge an expense to a consignor',
    'expense SALE AL 25 Transport',
    charge,
  )
  define(
    'remove-expense <sale> <consignor> <expense>',
    'remove an expense, by the id in the statement',
    'remove-expense SALE AL EXPENSE',
    uncharge,
  )
  define(
    'payout <sale> <consignor> <amount>',
    'record a payment to a consignor',
    'payout SALE AL 825 --reference SEPA-4711',
    pay,
  )
    .addOption(new Option('--method <method>', 'how it was paid').choices(payoutMethods).default('transfer'))
    .option('--reference <text>', 'payment reference; the same reference is counted only once')
    .option('--repayment', 'record money that the consignor paid back')
  define('settle <sale>', 'record each new or changed statement in the ledger', 'settle SALE', settle)
  define(
    'proof <sale> <consignor>',
    'print the proof of a settled statement, for `martillo verify`',
    'proof SALE AL > statement.json',
    prove,
  )
}

/** Finds a consignor by id, code or name. */
function choose<Known extends { readonly name: string; readonly code?: string }>(
  all: readonly Known[],
  idOf: (known: Known) => string,
  text: string,
): Known {
  const isSame = (other: string | undefined): boolean => other?.toLowerCase() === text.toLowerCase()
  const named = all.filter(({ name }) => isSame(name))
  const exact = all.find((known) => idOf(known) === text || isSame(known.code))
  if (exact === undefined && named.length > 1)
    throw usageFailure(`several consignors are named ${text}: use the code or the id`)
  const found = exact ?? named[0]
  if (found === undefined)
    throw usageFailure(`no such consignor: ${text} (list them: martillo consignor list)`)
  return found
}

const findConsignor = async (http: HouseHttp, text: string): Promise<ConsignorBody> =>
  choose((await apiOf(http).listConsignors()).consignors, ({ id }) => id, text)

/** A consignor's own token cannot list consignors, and an erased one is not listed, so an id is tried as it is. */
async function findStatement(http: HouseHttp, sale: string, text: string): Promise<StatementBody> {
  const saleId = readSaleId(sale)
  const byId = isId(text)
    ? await apiOf(http)
        .showStatement({ id: saleId, consignorId: text })
        .catch((error: unknown) => {
          if (!(error instanceof ProblemError) || error.problem.code !== 'not_found') throw error
        })
    : undefined
  return byId ?? apiOf(http).showStatement({ id: saleId, consignorId: (await findConsignor(http, text)).id })
}

function readCommission({ commission, minimum }: Options, currency: string, before?: Commission): Commission {
  const least = minimum === undefined ? before?.minimum : readAmount(minimum, currency)
  return {
    bands: commission === undefined ? (before?.bands ?? []) : readPremium(commission, currency),
    ...(least !== undefined && least > 0 && { minimum: least }),
  }
}

const readDetails = ({ code, email, name, phone, postalAddress }: Options): Record<string, string> =>
  Object.fromEntries(
    Object.entries({ name, email, phone, postalAddress, code }).flatMap(([field, value]) =>
      value === undefined ? [] : [[field, value]],
    ),
  )

function formatCommission({ bands, minimum }: Commission, currency: string): string {
  const rates = bands.map(
    ({ basisPoints, from }) =>
      `${basisPoints / 100}%${from === 0 ? '' : ` above ${formatAmount(from, currency)}`}`,
  )
  const least = minimum === undefined ? [] : [`at least ${formatAmount(minimum, currency)}`]
  return [...rates, ...least].join(', ') || 'none'
}

const formatConsignors = (consignors: readonly ConsignorBody[], currency: string): string =>
  table(
    ['ID', 'CODE', 'NAME', 'E-MAIL', 'COMMISSION'].map((title) => ({ title })),
    consignors.map(({ code = '-', commission, email = '-', id, name }) => [
      id,
      ...[code, name, email].map((text) => clip(plain(text), 60)),
      formatCommission(commission, currency),
    ]),
  )

async function add({ http, io, options, target }: Session): Promise<void> {
  const currency = await readCurrency(target, options.currency)
  const consignor = { name: '', ...readDetails(options), commission: readCommission(options, currency) }
  print(target, io, await apiOf(http).addConsignor({ body: consignor }), (one) =>
    formatConsignors([one], currency),
  )
}

function readLotsFollow(answer: string): boolean | string[] {
  if (/^(yes|no|y|n)$/i.test(answer)) return /^y/i.test(answer)
  return answer.split(',').map((id) => id.trim())
}

/** Lists the lots, and returns the answer as a value of `--lots-follow`. Neither answer is a safe default. */
async function askAboutLots(
  io: Io,
  { name }: ConsignorBody,
  lots: readonly ConsignedLotBody[],
): Promise<string> {
  const listed = table(
    ['ID', 'SALE', 'CONSIGNOR', 'SOLD'].map((title) => ({ title })),
    lots.map(({ auctionId, isSold, saleTitle, text }) => [
      auctionId,
      ...[saleTitle, text].map((one) => clip(plain(one), 40)),
      isSold ? 'yes' : 'no',
    ]),
  )
  for (const line of listed.split('\n')) note(io, line)
  note(
    io,
    'A lot that follows gets the new code or name. Any other keeps its text, and pays whomever that names.',
  )

  const answer = (await io.prompt?.(inert(`Do these lots belong to ${plain(name)}? [yes/no] `)))?.trim() ?? ''
  if (typeof readLotsFollow(answer) === 'boolean' && !io.signal.aborted) return answer
  throw new CliFailure(
    exitCodes.usage,
    'nothing was changed, because lots use the previous code or name: add --lots-follow yes, no, or the ids of those that follow',
    { code: 'consignor_has_lots' },
  )
}

async function edit({ http, io, options, target }: Session, text: string): Promise<void> {
  const currency = await readCurrency(target, options.currency)
  const before = await findConsignor(http, text)
  const body = {
    ...readDetails(options),
    commission: readCommission(options, currency, before.commission),
    ...(options.reprice !== undefined && { repriceSaleId: readSaleId(options.reprice) }),
  }
  const send = (answer: string | undefined): Promise<ConsignorBody> =>
    apiOf(http).changeConsignor({
      id: before.id,
      body: answer === undefined ? body : { ...body, lotsFollow: readLotsFollow(answer) },
    })

  const changed = await send(options.lotsFollow).catch(async (error: unknown) => {
    if (!(error instanceof ProblemError) || error.problem.lots === undefined) throw error
    return send(await askAboutLots(io, before, error.problem.lots))
  })
  print(target, io, changed, (one) => formatConsignors([one], currency))
}

async function list({ http, io, options, target }: Session): Promise<void> {
  const currency = await readCurrency(target, options.currency)
  const { consignors } = await apiOf(http).listConsignors()
  if (target.isJson) for (const consignor of consignors) printJson(io, consignor)
  else printLine(io, consignors.length === 0 ? 'no consignors yet' : formatConsignors(consignors, currency))
}

const right = (...titles: readonly string[]) => titles.map((title) => ({ title, isRight: true }))

const formatSettled = ({ isChanged, settledAt }: StatementBody): string =>
  settledAt === undefined ? 'no' : isChanged ? 'changed since: settle again' : momentText(settledAt)

function formatStatement(statement: StatementBody): string {
  const money = (amount: number): string => formatAmount(amount, statement.currency)
  const lots = table(
    [{ title: 'LOT' }, { title: 'TITLE' }, ...right('PRICE', 'COMMISSION'), { title: 'STATUS' }],
    statement.lots.map(
      ({
        commission,
        isMarginScheme,
        isPaid,
        isPending,
        lot = '-',
        outcome,
        payment = isPaid ? 'paid' : 'unpaid',
        price,
        status,
        title,
      }) => [
        lot,
        clip(plain(title), 50),
        ...(status === 'sold'
          ? [
              money(price),
              money(commission),
              `${payment === 'unpaid' ? 'not paid yet' : payment.replace('_', ' ')}${isMarginScheme ? ', margin scheme' : ''}`,
            ]
          : ['-', '-', isPending ? 'still for sale' : (outcome ?? status)]),
      ],
    ),
  )
  const totals = facts([
    ['sold', money(statement.sold)],
    ['commission', money(statement.commission)],
    ...statement.expenses.map(
      ({ amount, description, id }) =>
        ['expense', `${money(amount)}, ${plain(description)} (${id})`] as const,
    ),
    ...(statement.tax ? [['tax', `${money(statement.tax)}, on commission and expenses`] as const] : []),
    ['due', money(statement.due)],
    ...statement.payouts.map(
      ({ amount, kind, method, reference }) =>
        [kind, `${money(amount)}, ${method} ${plain(reference)}`.trim()] as const,
    ),
    ...(statement.writtenOff ? [['written off', money(statement.writtenOff)] as const] : []),
    ['balance', money(statement.balance)],
    ['settled', formatSettled(statement)],
    ...(statement.number ? [['number', statement.number] as const] : []),
  ])
  return `${plain(`${statement.name || statement.consignorId}: ${statement.saleTitle}`)}\n${lots}\n${totals}`
}

function formatStatements({ statements, unmatched }: StatementsBody): string {
  const hasTax = statements.some(({ tax }) => tax !== undefined)
  const rows = statements.map((one) => [
    clip(plain(one.name || one.consignorId), 40),
    String(one.lots.length),
    ...[
      one.sold,
      one.commission,
      one.expenseTotal,
      ...(hasTax ? [one.tax ?? 0] : []),
      one.paidOut,
      one.balance,
    ].map((amount) => formatAmount(amount, one.currency)),
    formatSettled(one),
  ])
  const columns = [
    { title: 'CONSIGNOR' },
    ...right('LOTS', 'SOLD', 'COMMISSION', 'EXPENSES', ...(hasTax ? ['TAX'] : []), 'PAID OUT', 'BALANCE'),
    { title: 'SETTLED' },
  ]
  return [
    rows.length === 0 ? 'no statements yet' : table(columns, rows),
    ...unmatched.map(
      ({ isAmbiguous, lots, text }) =>
        `"${plain(text)}" matches ${isAmbiguous ? 'several consignors' : 'no consignor'} (lots ${clip(lots.join(', '), 100)})`,
    ),
  ].join('\n')
}

async function show({ http, io, target }: Session, sale: string, text?: string): Promise<void> {
  if (text === undefined)
    print(target, io, await apiOf(http).listStatements({ id: readSaleId(sale) }), formatStatements)
  else print(target, io, await findStatement(http, sale, text), formatStatement)
}

async function charge(
  { http, io, target }: Session,
  sale: string,
  text: string,
  amount: string,
  description: string,
): Promise<void> {
  const { consignorId, currency } = await findStatement(http, sale, text)
  const expense = { description, amount: readAmount(amount, currency) }
  print(target, io, await apiOf(http).addExpense({ id: sale, consignorId, body: expense }), formatStatement)
}

async function uncharge(
  { http, io, target }: Session,
  sale: string,
  text: string,
  expenseId: string,
): Promise<void> {
  const { consignorId } = await findStatement(http, sale, text)
  print(target, io, await apiOf(http).removeExpense({ id: sale, consignorId, expenseId }), formatStatement)
}

async function pay(
  { http, io, options, target }: Session,
  sale: string,
  text: string,
  amount: string,
): Promise<void> {
  const { method = 'transfer', reference, repayment } = options
  const { consignorId, currency } = await findStatement(http, sale, text)
  const recorded = await apiOf(http).recordPayout({
    id: sale,
    consignorId,
    body: {
      amount: readAmount(amount, currency),
      method,
      ...(reference !== undefined && { reference }),
      ...(repayment && { kind: 'repayment' }),
    },
  })
  print(target, io, recorded, formatStatement)
}

async function settle({ http, io, target }: Session, sale: string): Promise<void> {
  print(target, io, await apiOf(http).settleSale({ id: readSaleId(sale) }), formatStatements)
}

async function prove({ http, io }: Session, sale: string, text: string): Promise<void> {
  const { consignorId } = await findStatement(http, sale, text)
  const path = buildPath('/sales/:id/statements/:consignorId/proof', { id: sale, consignorId })
  io.stdout.write(inert(await http.text(path)))
}
