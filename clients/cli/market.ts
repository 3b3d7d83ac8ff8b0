/**
 * `martillo market …`: creates markets and books, opens accounts, transfers funds and changes trading phases.
 *
 * Every command is safe to repeat. See exchange-text.ts for how amounts are written.
 */
import type { Command } from 'commander'
import type { BookBody } from '../../protocol/exchange/exchange-answers.ts'
import type { HttpRequestOf } from '../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { type Api, apiOf } from '../core/api/index.ts'
import { quantityText, readQuantityOf } from './exchange-text.ts'
import { type Io, printJson, printLine } from './io.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { plain } from './text.ts'
import { readDuration, readInteger } from './values.ts'

interface BookOptions extends TargetOptions {
  readonly base: string
  readonly quote: string
  readonly tick?: string
  readonly lotUnits: string
  readonly makerPpm: string
  readonly takerPpm: string
  readonly staticBandPpm: string
  readonly dynamicBandPpm: string
  readonly volatility?: string
  readonly protectionPpm: string
}

interface AccountOptions extends TargetOptions {
  readonly group?: string
  readonly suspend?: boolean
}

interface TransferOptions extends TargetOptions {
  readonly id: string
}

export function registerMarketVerbs(program: Command, io: Io): void {
  const market = program
    .command('market')
    .description('manage markets: books, accounts, funds and trading phases')
  const done: Act = async (options, call) => {
    const target = new Target(options, io)
    const token = await target.requireManagingToken()
    await call(apiOf(target.http(token)))
    if (target.isJson) printJson(io, { done: true })
    else printLine(io, 'done')
  }

  withTargetOptions(market.command('list').description('list markets and their books'))
    .addHelpText('after', '\nExample:\n  $ martillo market list')
    .action((options: TargetOptions) => list(new Target(options, io), io))

  withTargetOptions(
    market
      .command('create')
      .description('create a market')
      .argument('<id>', 'market name, without a colon')
      .requiredOption('--fees-to <subject>', 'account that receives the fees'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo market create nyx --fees-to house')
    .action((id: string, options: TargetOptions & { readonly feesTo: string }) =>
      done(options, (api) => api.createMarket({ body: { id, feesTo: options.feesTo } })),
    )

  registerBook(market, done)
  withTargetOptions(
    market
      .command('phase')
      .description('open, halt or close a book, or start an auction phase')
      .argument('<book>', 'book id, e.g. nyx:gold')
      .argument('<phase>', 'pre_open, opening_auction, continuous, closing_auction, halted or closed'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo market phase nyx:gold continuous')
    .action((book: string, phase: string, options: TargetOptions) =>
      done(options, (api) =>
        api.changePhase({ id: book, body: { phase: phase as HttpRequestOf<'changePhase'>['phase'] } }),
      ),
    )
  registerAccounts(market, done)
}

type Act = (options: TargetOptions, call: (api: Api) => Promise<unknown>) => Promise<void>

function registerBook(market: Command, done: Act): void {
  withTargetOptions(
    market
      .command('book')
      .description('create an order book')
      .argument('<id>', 'MARKET:NAME, e.g. nyx:gold')
      .requiredOption('--base <asset>', 'asset that is bought and sold')
      .requiredOption('--quote <asset>', 'asset in which prices are quoted')
      .option('--tick <price>', 'tick size: prices must be multiples of it; default: the smallest unit')
      .option('--lot-units <count>', 'lot size, in smallest units of the base asset', '1')
      .option('--maker-ppm <count>', 'maker fee (resting order), in parts per million', '0')
      .option('--taker-ppm <count>', 'taker fee (incoming order), in parts per million', '0')
      .option(
        '--static-band-ppm <count>',
        'maximum distance of a limit price from the reference price; 0 for no limit',
        '0',
      )
      .option(
        '--dynamic-band-ppm <count>',
        'maximum distance of a trade from the last price; 0 for no limit',
        '0',
      )
      .option(
        '--volatility <duration>',
        'length of the volatility auction that starts when a trade would exceed that distance',
      )
      .option(
        '--protection-ppm <count>',
        'maximum distance from the best price at which a market order trades',
        '50000',
      ),
  )
    .addHelpText('after', '\nExample:\n  $ martillo market book nyx:gold --base GOLD --quote USD --tick 0.05')
    .action((id: string, options: BookOptions) => {
      const ppm = (name: string, text: string): number => readInteger(name, text, 0, 500_000)
      const body: HttpRequestOf<'createBook'> = {
        id,
        base: options.base,
        quote: options.quote,
        ...(options.tick !== undefined && { tick: readQuantityOf(options.tick, options.quote) }),
        lotUnits: readInteger('--lot-units', options.lotUnits, 1, Number.MAX_SAFE_INTEGER),
        makerPpm: ppm('--maker-ppm', options.makerPpm),
        takerPpm: ppm('--taker-ppm', options.takerPpm),
        staticBandPpm: ppm('--static-band-ppm', options.staticBandPpm),
        dynamicBandPpm: ppm('--dynamic-band-ppm', options.dynamicBandPpm),
        volatilityMs: options.volatility === undefined ? 0 : readDuration(options.volatility),
        protectionPpm: ppm('--protection-ppm', options.protectionPpm),
      }
      return done(options, (api) => api.createBook({ body }))
    })
}

function registerAccounts(market: Command, done: Act): void {
  withTargetOptions(
    market
      .command('account')
      .description('create or update an account')
      .argument('<market>')
      .argument('<subject>', "trader's id (the subject of their token)")
      .option(
        '--group <number>',
        'self-trade prevention group: its accounts do not trade with each other; 0 for none',
      )
      .option('--suspend', "cancel all of the account's orders and reject new ones")
      .option('--no-suspend', "accept the account's orders again"),
  )
    .addHelpText('after', '\nExample:\n  $ martillo market account nyx SUBJECT')
    .action((marketId: string, subject: string, options: AccountOptions) => {
      const { group, suspend: suspended } = options
      return done(options, (api) =>
        api.configureAccount({
          body: {
            marketId,
            subject,
            ...(group !== undefined && { group: readInteger('--group', group, 0, Number.MAX_SAFE_INTEGER) }),
            ...(suspended !== undefined && { suspended }),
          },
        }),
      )
    })
  for (const [verb, direction, description] of [
    ['deposit', 'deposit', 'put money or goods into an account'],
    ['withdraw', 'withdrawal', 'take money or goods out of an account'],
  ] as const)
    withTargetOptions(
      market
        .command(verb)
        .description(description)
        .argument('<market>')
        .argument('<subject>')
        .argument('<amount>', 'decimal amount for a currency; smallest units for any other asset')
        .argument('<asset>')
        .requiredOption('--id <transfer>', 'external reference; the same reference is counted only once'),
    )
      .addHelpText('after', `\nExample:\n  $ martillo market ${verb} nyx SUBJECT 250.00 USD --id wire-4711`)
      .action(
        (marketId: string, subject: string, amount: string, asset: string, options: TransferOptions) => {
          const body: HttpRequestOf<'moveFunds'> = {
            id: options.id,
            marketId,
            subject: subject as SubjectId,
            asset,
            direction,
            amount: readQuantityOf(amount, asset),
          }
          return done(options, (api) => api.moveFunds({ body }))
        },
      )
}

async function list(target: Target, io: Io): Promise<void> {
  const { markets } = await target.http(target.givenToken).markets()
  if (target.isJson) {
    for (const market of markets) printJson(io, market)
    return
  }
  const books = markets.flatMap((market) => market.books)
  if (books.length === 0) {
    printLine(io, 'no books (create one: martillo market create, martillo market book)')
    return
  }
  const lastOf = ({ lastPrice, quote }: BookBody): string =>
    lastPrice === undefined ? '-' : quantityText(lastPrice, quote)
  const columns = [
    { title: 'BOOK' },
    { title: 'LAST', isRight: true },
    { title: 'PAID IN' },
    { title: 'PHASE' },
  ]
  printLine(
    io,
    table(
      columns,
      books.map((book) => [book.id, lastOf(book), plain(book.quote), book.phase]),
    ),
  )
}
