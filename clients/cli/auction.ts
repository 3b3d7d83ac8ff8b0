/**
 * `martillo auction …`: creates, lists, shows and manages auctions. Amounts are typed and printed in major
 * units (12.50), and sent as integer minor units.
 */
import type { Command } from 'commander'
import { systemClock } from '../../lib/runtime/clock.ts'
import { auctionStatuses } from '../../protocol/auctions/auction-statuses.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { asBidOn } from '../../protocol/auctions/lot-prices.ts'
import type { AuctionsQuery } from '../../protocol/http/http-queries.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { pageLimitMax } from '../../protocol/limits.ts'
import { apiOf } from '../core/api/index.ts'
import {
  type AuctionAction,
  amountText,
  askingBidAt,
  type ExpectedState,
  type HouseHttp,
} from '../core/index.ts'
import { formatBid } from './amounts.ts'
import { registerEditVerb } from './auction-edit.ts'
import { usageFailure } from './failure.ts'
import { readCurrency } from './house-currency.ts'
import { type Io, printJson, printLine } from './io.ts'
import { unlessReconnecting, whileReconnecting } from './reconnecting.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { readTerms, type TermOptions, withTermOptions } from './term-options.ts'
import { auctionText, clip, plain, statusText } from './text.ts'
import { readAmount, readAuctionId, readDuration, readInteger } from './values.ts'

type CreateOptions = TargetOptions &
  TermOptions &
  Required<Pick<TermOptions, 'duration' | 'opening' | 'title'>>

interface ListOptions extends TargetOptions {
  readonly closing?: true
  readonly status?: string
  readonly tag?: string
  readonly limit: string
}

export function registerAuctionVerbs(program: Command, io: Io): void {
  const auction = program.command('auction').description('create, list, show and manage auctions')
  withTargetOptions(
    withTermOptions(
      auction
        .command('create')
        .description('create an auction that opens now or later')
        .requiredOption('--title <text>', 'title shown to bidders'),
      { opening: '1', duration: '10m', format: 'english' },
    ),
  )
    .addHelpText(
      'after',
      '\nExample:\n  $ martillo auction create --title "A ship\'s clock" --opening 10 --duration 1h --tag clocks --soft-close 1m\n  $ martillo auction create --title "400 tulips" --format dutch --opening 80 --floor 20 --fall-by 0.50 --fall-every 1s',
    )
    .action((options: CreateOptions) => createAuction(new Target(options, io), options, io))

  withTargetOptions(
    auction
      .command('list')
      .description('list auctions')
      .option('--status <status>', auctionStatuses.join(', '))
      .option('--tag <tag>', 'only auctions with this tag')
      .option('--closing', 'only open auctions, closing soonest first')
      .option('--limit <count>', 'maximum number of results', '50'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo auction list --closing --tag clocks')
    .action((options: ListOptions) => listAuctions(new Target(options, io), options, io))

  withTargetOptions(
    auction.command('show').description('show one auction').argument('<id>', 'id of the auction'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo auction show ID --json')
    .action((id: string, options: TargetOptions) => showAuction(new Target(options, io), id, io))

  registerEditVerb(auction, io)
  registerManagingVerbs(auction, io)
}

interface ManagingOptions extends TargetOptions {
  readonly reason?: string
  readonly unlessReconnecting?: boolean
}

const withReason = (command: Command): Command =>
  command.option('--reason <text>', 'reason, recorded in the audit log (martillo stream house)')

const reasonOf = ({ reason }: ManagingOptions): { reason?: string } =>
  reason === undefined ? {} : { reason }

const isEnding = (action: AuctionAction): boolean => action === 'close' || action === 'cancel'

function registerManagingVerbs(auction: Command, io: Io): void {
  const actions: readonly (readonly [AuctionAction, string])[] = [
    ['close', 'close an auction now, as sold or passed'],
    ['cancel', 'cancel an auction; nobody wins it'],
    ['pause', 'pause the countdown and stop accepting bids'],
    ['resume', 'resume a paused auction with its remaining time'],
  ]
  for (const [action, description] of actions) {
    const verb = auction.command(action).description(description).argument('<id>', 'id of the auction')
    if (isEnding(action)) verb.option(...unlessReconnecting).option(...whileReconnecting)
    withTargetOptions(withReason(verb))
      .addHelpText('after', `\nExample:\n  $ martillo auction ${action} ID`)
      .action(async (id: string, options: ManagingOptions) => {
        const target = new Target(options, io)
        const auctionId = readAuctionId(id)
        const token = await target.requireManagingToken()
        const http = target.http(token)
        const expect = await stateFor(http, auctionId, action)
        const terms = {
          ...reasonOf(options),
          ...(expect === undefined ? {} : { expect }),
          ...(options.unlessReconnecting !== undefined && { unlessReconnecting: options.unlessReconnecting }),
        }
        printAuction(target, await http.manage(auctionId, action, terms), io)
      })
  }

  withTargetOptions(
    withReason(
      auction
        .command('extend')
        .description('give an auction more time')
        .argument('<id>', 'id of the auction')
        .argument('<duration>', 'time to add, e.g. 90s, 10m, 1h30m'),
    ),
  )
    .addHelpText('after', '\nExample:\n  $ martillo auction extend ID 10m')
    .action(async (id: string, duration: string, options: ManagingOptions) => {
      const target = new Target(options, io)
      const auctionId = readAuctionId(id)
      const byMs = readDuration(duration)
      const token = await target.requireManagingToken()
      const http = target.http(token)
      const { closesAt } = await http.auction(auctionId)
      printAuction(
        target,
        await apiOf(http).extendAuction({
          id: auctionId,
          body: { byMs, expect: { closesAt }, ...reasonOf(options) },
        }),
        io,
      )
    })
}

/**
 * Pausing and resuming send the current deadline as the expected state, so that a delayed request cannot
 * apply twice. Closing and cancelling can happen only once anyway.
 */
async function stateFor(
  http: HouseHttp,
  auctionId: AuctionId,
  action: AuctionAction,
): Promise<ExpectedState | undefined> {
  if (isEnding(action)) return undefined
  const { closesAt } = await http.auction(auctionId)
  return { closesAt }
}

function printAuction(target: Target, view: AuctionView, io: Io): void {
  if (target.isJson) printJson(io, view)
  else printLine(io, auctionText(view, systemClock.nowMs()))
}

async function createAuction(target: Target, options: CreateOptions, io: Io): Promise<void> {
  const { duration, opening, title } = options
  const currency = await readCurrency(target, options.currency)
  const terms = {
    tags: [],
    ...readTerms(options, currency),
    currency,
    title,
    openingBid: readAmount(opening, currency),
    durationMs: readDuration(duration),
  }
  const token = await target.requireManagingToken()
  const view = await target.http(token).createAuction(terms)
  printAuction(target, view, io)
  if (!target.isJson)
    printLine(io, `bid on it: martillo bid ${view.id} ${amountText(view.askingBid, view.currency)}`)
}

async function showAuction(target: Target, id: string, io: Io): Promise<void> {
  printAuction(target, await target.http(target.givenToken).auction(readAuctionId(id)), io)
}

async function listAuctions(target: Target, options: ListOptions, io: Io): Promise<void> {
  const limit = readInteger('--limit', options.limit, 1, 1_000_000)
  const status = auctionStatuses.find((name) => name === options.status)
  if (options.status !== undefined && status === undefined)
    throw usageFailure(`not a status: ${options.status} (one of ${auctionStatuses.join(', ')})`)
  const query: AuctionsQuery = {
    ...(options.closing && { order: 'closing' }),
    ...(status === undefined ? {} : { status }),
    ...(options.tag === undefined ? {} : { tag: options.tag }),
  }
  const http = target.http(target.givenToken)
  const views: AuctionView[] = []
  let after: string | undefined
  do {
    const pageLimit = Math.min(pageLimitMax, limit - views.length)
    const page = await http.auctions({
      ...query,
      limit: pageLimit,
      ...(after === undefined ? {} : { after }),
    })
    views.push(...page.auctions)
    after = page.next
  } while (after !== undefined && views.length < limit)
  if (target.isJson) {
    for (const view of views) printJson(io, view)
    return
  }
  if (views.length === 0) {
    printLine(io, 'no auctions found (create one: martillo auction create --title "A clock" --opening 10)')
    return
  }
  const nowMs = systemClock.nowMs()
  printLine(
    io,
    table(
      [
        { title: 'AUCTION' },
        { title: 'PRICE', isRight: true },
        { title: 'ASKING', isRight: true },
        { title: 'BIDS', isRight: true },
        { title: 'STATUS' },
        { title: 'TITLE' },
      ],
      views.map((view) => [
        view.id,
        view.price === null ? '-' : formatBid(view.price, view),
        formatBid(askingBidAt(view, nowMs), asBidOn(view)),
        String(view.bidCount),
        statusText(view, nowMs),
        clip(plain(view.title), 60),
      ]),
    ),
  )
  if (after !== undefined) printLine(io, `more results are available: use --limit ${limit * 2}`)
}
