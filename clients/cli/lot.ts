/** `martillo lot …` and `martillo sale written-bids`: what an auctioneer and the clerks do. */

import type { Command } from 'commander'
import { systemClock } from '../../lib/runtime/clock.ts'
import { readPages } from '../../lib/runtime/read-pages.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { asBidOn, type PricedLot } from '../../protocol/auctions/lot-prices.ts'
import type { UnitPrice } from '../../protocol/money.ts'
import type { LaterWork } from '../../protocol/sales/later-work.ts'
import type { DeskBody, WrittenBid } from '../../protocol/sales/live-sales.ts'
import { lotOfId } from '../../protocol/sales/lots.ts'
import { type Api, apiOf, type Input, type Output } from '../core/api/index.ts'
import type { HouseHttp, SaleId } from '../core/index.ts'
import { formatBid } from './amounts.ts'
import { type Io, printJson, printLine } from './io.ts'
import { confirmMultiplier, type MultiplierOptions, multiplierOption } from './multiplier.ts'
import { unlessReconnecting, whileReconnecting } from './reconnecting.ts'
import { print } from './sale-shared.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { auctionText, facts, plain, statusText } from './text.ts'
import { readAmount, readAuctionId, readInteger, readSaleId } from './values.ts'

interface LotOptions extends TargetOptions, MultiplierOptions {
  readonly reason?: string
  readonly telephone?: true
  readonly belowReserve?: true
  readonly unlessReconnecting?: boolean
  readonly lower?: true
  /** A switch of `paper`, and a list of `reopen`. */
  readonly override?: true | LaterWork[]
}

/** The operations that take a lot's id and a body, and return `Result`. */
type LotOperation<Result> = {
  [Id in keyof Api]: Input<Id> extends { id: unknown } ? (Output<Id> extends Result ? Id : never) : never
}[keyof Api]

/** Builds a request from the arguments after the lot's id. */
type BuildBody<Id extends keyof Api> = (
  words: readonly string[],
  view: DeskBody['auction'],
  options: LotOptions,
) => Input<Id> extends { body?: infer Body } ? Body & object : never

const readPaddle = (text: string): number => readInteger('PADDLE', text, 1, 1_000_000)
/** The server checks the words, and its refusal lists the valid ones. */
const readLaterWork = (text: string): LaterWork[] => text.split(',').map((word) => word.trim() as LaterWork)
const belowReserve = ['--below-reserve', 'allow a price below the reserve; this is recorded'] as const

/** Returns the functions that declare a command of `lot`, and those that create its handler. */
function makeBuilders(lot: Command, io: Io) {
  const verb = (words: string, description: string): Command =>
    withTargetOptions(
      lot
        .command(words)
        .description(description)
        .option('--reason <text>', 'reason, recorded in the audit log'),
    )
  /** Creates the handler of a command that calls an operation on the lot. */
  const post =
    <Body>(text: (body: Body) => string) =>
    <Id extends LotOperation<Body>>(operation: Id, buildBody?: BuildBody<Id>) =>
    async (...given: readonly unknown[]): Promise<void> => {
      const [id, ...words] = given.filter((one): one is string => typeof one === 'string')
      const options = given.at(-2) as LotOptions
      const target = new Target(options, io)
      const auctionId = readAuctionId(id ?? '')
      const http = target.http(await target.requireManagingToken())
      const view = await http.auction(auctionId)
      const { reason } = options
      const fields: object | undefined = buildBody?.(words, view, options)
      const body = { ...fields, reason }
      const call = apiOf(http)[operation] as (input: object) => Promise<Body>
      print(target, io, await call({ id: auctionId, body }), text)
    }
  const act = post((view: DeskBody['auction']) => auctionText(view, systemClock.nowMs()))
  const write = post(deskText)
  return { act, verb, write }
}

function readBid(
  text: string,
  view: DeskBody['auction'],
  options: MultiplierOptions,
): { amount: number; multiplier?: number } {
  const amount = readAmount(text, view.currency)
  return { amount, ...confirmMultiplier(options, view, amount) }
}

export function registerLotVerbs(program: Command, io: Io): Command {
  const lot = program
    .command('lot')
    .description('run a lot as the auctioneer or a clerk; `auction cancel` withdraws a lot')
  const { act, verb } = makeBuilders(lot, io)
  verb('open <id>', 'call a lot of a live sale, or open a lot ahead of schedule').action(act('openLot'))
  verb('reopen <id>', 'reopen a closed lot; this cancels its purchase')
    .option(
      '--override <work>',
      'later work to undo too, as a refusal names it, such as collected,paid',
      readLaterWork,
    )
    .action(act('reopenLot', (_words, _view, { override }) => (Array.isArray(override) ? { override } : {})))
  verb('ask <id> <amount>', 'set the asking bid').action(
    act('setAskingBid', ([amount = ''], { currency }) => ({ amount: readAmount(amount, currency) })),
  )
  verb(
    'bid <id> <paddle> <amount>',
    'place a bid from the room; in a live sale, the paddle "room" waits for the hammer',
  )
    .option('--telephone', 'the bid comes by telephone')
    .option(...multiplierOption)
    .action(
      act('placeFloorBid', ([paddle = '', amount = ''], view, { telephone, ...options }) => ({
        ...(paddle !== 'room' && { paddle: readPaddle(paddle) }),
        ...readBid(amount, view, options),
        ...(telephone && { source: 'telephone' as const }),
      })),
    )
  verb('retract <id>', 'retract the last bid').action(act('retractBid'))
  verb('sell <id> [paddle]', 'bring the hammer down; give the paddle if the leading bid has none')
    .option(...belowReserve)
    .option(...unlessReconnecting)
    .option(...whileReconnecting)
    .action(
      act('hammerLot', ([paddle], _, { belowReserve, unlessReconnecting }) => ({
        ...(paddle !== undefined && { paddle: readPaddle(paddle) }),
        belowReserve,
        unlessReconnecting,
      })),
    )
  verb('pass <id>', 'end a lot unsold')
    .option(...unlessReconnecting)
    .option(...whileReconnecting)
    .action(act('passLot', (_, __, { unlessReconnecting }) => ({ unlessReconnecting })))
  withTargetOptions(
    lot.command('say <id> <text>').description('send a message to everyone following the sale'),
  ).action(act('announce', ([text = '']) => ({ text })))
  withTargetOptions(lot.command('warn <id>').description('give fair warning before the hammer')).action(
    act('announce', () => ({ kind: 'fair_warning' as const, text: 'Fair warning' })),
  )
  registerClerkVerbs(lot, io)
  return lot
}

function registerClerkVerbs(lot: Command, io: Io): void {
  const { act, verb, write } = makeBuilders(lot, io)
  verb('write <id> <paddle> [amount]', 'enter a written bid before the lot opens')
    .option('--telephone', 'book a telephone bid; the amount is then optional')
    .option('--lower', 'allow replacing a higher written bid')
    .option(...multiplierOption)
    .action(
      write('enterWrittenBid', ([paddle = '', amount], view, { lower, telephone, ...options }) => ({
        paddle: readPaddle(paddle),
        kind: telephone ? ('telephone' as const) : ('written' as const),
        ...(amount !== undefined && readBid(amount, view, options)),
        mayLower: lower,
      })),
    )
  verb('strike <id> <paddle>', 'withdraw a written or telephone bid').action(
    write('withdrawWrittenBid', ([paddle = '']) => ({ paddle: readPaddle(paddle) })),
  )
  verb('paper <id> <paddle> <amount>', 'record who bought a lot while the sale ran on paper')
    .option(...belowReserve)
    .option('--override', 'set aside a recorded bid or buyer at this price or more')
    .option(...unlessReconnecting)
    .option(...whileReconnecting)
    .option(...multiplierOption)
    .action(
      act('enterPaperResult', ([paddle = '', amount = ''], view, { belowReserve, override, ...options }) => ({
        paddle: readPaddle(paddle),
        ...readBid(amount, view, options),
        belowReserve,
        overrides: override && true,
        unlessReconnecting: options.unlessReconnecting,
      })),
    )
  withTargetOptions(
    lot.command('desk <id>').description('show the reserve, the current bid and the written bids'),
  ).action(async (id: string, options: TargetOptions) => {
    const target = new Target(options, io)
    print(
      target,
      io,
      await apiOf(target.http(await target.requireManagingToken())).showDesk({ id: readAuctionId(id) }),
      deskText,
    )
  })
}

export function registerWrittenBids(sale: Command, io: Io): void {
  withTargetOptions(
    sale
      .command('written-bids <id>')
      .description('list the written and telephone bids that clerks have entered'),
  ).action(async (id: string, options: TargetOptions) => {
    const target = new Target(options, io)
    const http = target.http(await target.requireManagingToken())
    const { id: saleId } = await http.sale(readSaleId(id))
    const bids: WrittenBid[] = []
    let after: string | undefined
    do {
      const page = await apiOf(http).listWrittenBids({
        id: saleId,
        query: after === undefined ? {} : { after },
      })
      bids.push(...page.bids)
      after = page.next
    } while (after !== undefined)
    if (target.isJson) for (const bid of bids) printJson(io, bid)
    else
      printLine(
        io,
        bids.length === 0 ? 'no written or telephone bids' : writtenText(bids, await readLots(http, saleId)),
      )
  })
}

async function readLots(http: HouseHttp, saleId: SaleId): Promise<AuctionView[]> {
  const pages = await readPages((after?: string) => http.lots(saleId, after === undefined ? {} : { after }))
  return pages.flatMap(({ lots }) => lots)
}

function writtenText(bids: readonly WrittenBid[], lots: readonly AuctionView[]): string {
  const byNumber = new Map(lots.map((view) => [lotOfId(view.id)?.number, asBidOn(view)]))
  const describe = (amount: UnitPrice | undefined, lot: PricedLot | undefined): string =>
    amount === undefined || lot === undefined ? '-' : formatBid(amount, lot)

  return table(
    [
      { title: 'LOT', isRight: true },
      { title: 'PADDLE', isRight: true },
      { title: 'KIND' },
      { title: 'UP TO', isRight: true },
      { title: 'PHONE' },
      { title: 'NAME' },
    ],
    bids.map(({ amount, kind, lot, name = '-', paddle, phone = '-' }) => [
      lot,
      String(paddle),
      kind,
      describe(amount, byNumber.get(lot)),
      plain(phone),
      plain(name),
    ]),
  )
}

function deskText({ auction, current, reserve, soldBelowReserve, writtenBids }: DeskBody): string {
  const money = (amount: number): string => formatBid(amount, auction)
  const bid = current && [
    money(current.amount),
    current.source,
    current.paddle && `paddle ${current.paddle}`,
    current.name,
  ]
  const summary = facts([
    ['lot', auction.id],
    ['title', plain(auction.title)],
    ['status', `${statusText(auction, systemClock.nowMs())}${soldBelowReserve ? ', below the reserve' : ''}`],
    ...(reserve === undefined ? [] : [['reserve', money(reserve)] as const]),
    ['current bid', bid === undefined ? 'none' : plain(bid.filter(Boolean).join(', '))],
    ['asking bid', money(auction.askingBid)],
  ])
  return writtenBids.length === 0 ? summary : `${summary}\n${writtenText(writtenBids, [auction])}`
}
