/**
 * `martillo bids`: lists a bidder's bids in unfinished or ended auctions, or the auctions that they have won.
 *
 * Unlike `martillo bid`, it never registers a new bidder. Amounts are in each auction's own currency.
 * Source: docs/internals/spec.md LIST2 to LIST4.
 */
import { type Command, Option } from 'commander'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { asBidOn, type PricedLot } from '../../protocol/auctions/lot-prices.ts'
import { pageLimitMax } from '../../protocol/limits.ts'
import { firstCursor } from '../../protocol/socket/streams.ts'
import type { OwnBidsQuery } from '../core/http/http.ts'
import type { HouseHttp } from '../core/index.ts'
import { readOwnLots } from '../core/lots/read-own-lots.ts'
import { formatAmount, formatBid } from './amounts.ts'
import { usageFailure } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { describeStanding } from './standing.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { clip, momentText, plain, statusText } from './text.ts'
import { readInteger } from './values.ts'

interface BidsOptions extends TargetOptions {
  readonly as?: string
  readonly won?: true
  readonly ended?: true
  readonly after?: string
  readonly limit: string
}

export function registerBidsVerb(program: Command, io: Io): void {
  withTargetOptions(
    program
      .command('bids')
      .description('list the unfinished auctions in which you have a bid')
      .addOption(new Option('--ended', 'list the ended auctions instead, latest first').conflicts('won'))
      .option('--won', 'list the auctions you have won, oldest first')
      .option('--as <name>', 'show the bids of this named bidder')
      .option('--after <cursor>', 'continue from the cursor that an earlier list printed')
      .option('--limit <count>', 'maximum number of results', '100'),
  )
    .addHelpText('after', '\nExamples:\n  $ martillo bids --as ada\n  $ martillo bids --won --json')
    .action((options: BidsOptions) => listBids(new Target(options, io), options, io))
}

async function listBids(target: Target, options: BidsOptions, io: Io): Promise<void> {
  const limit = readInteger('--limit', options.limit, 1, 1_000_000)
  const token = options.as === undefined ? target.givenToken : undefined
  const known = token ?? (await target.keptToken(options.as))
  if (known === undefined)
    throw usageFailure(
      'no bidder with that name is stored here: place a bid with that name first, or use --token',
    )
  const http = target.http(known)
  const asked = { limit, ...(options.after !== undefined && { after: options.after }) }
  const next = options.won
    ? await (target.isJson ? printWinEvents : printWins)(http, asked, io)
    : await printLots(http, { ...asked, ...(options.ended && { status: 'ended' }) }, target.isJson, io)
  if (next !== undefined) note(io, `more results are available: use --after ${next}`)
}

interface Asked {
  readonly after?: string
  readonly limit: number
}

/** Prints a list, and returns the next page's cursor if there may be more. */
async function printLots(
  http: HouseHttp,
  query: OwnBidsQuery,
  isJson: boolean,
  io: Io,
): Promise<string | undefined> {
  const { auctions, next } = await readOwnLots(http, query)
  if (isJson) for (const view of auctions) printJson(io, view)
  else if (auctions.length > 0) printLine(io, lotsText(auctions))
  else printLine(io, `you have no bids in ${query.status ?? 'unfinished'} auctions`)
  return next
}

function lotsText(views: readonly AuctionView[]): string {
  const nowMs = systemClock.nowMs()
  return table(
    [
      { title: 'AUCTION' },
      { title: 'YOU' },
      { title: 'PRICE', isRight: true },
      { title: 'UP TO', isRight: true },
      { title: 'STATUS' },
      { title: 'TITLE' },
    ],
    views.map((view) => [
      view.id,
      standingText(view),
      priceText(view),
      bidText(findHighestBid(view), asBidOn(view)),
      statusText(view, nowMs),
      title(view),
    ]),
  )
}

const findHighestBid = ({ you }: AuctionView): number | undefined =>
  you?.writtenBid === undefined ? you?.maxBid : Math.max(you.writtenBid, you.maxBid ?? 0)

const bidText = (bid: number | null | undefined, lot: PricedLot): string =>
  bid == null ? '-' : formatBid(bid, lot)

/** A buyer reads their own total, which staff may have corrected. */
function priceText(view: AuctionView): string {
  const total = view.result?.cancelledTotal ?? (view.outcome?.type === 'won' ? view.outcome.total : undefined)
  return total === undefined
    ? bidText(view.hammerPrice ?? view.price, view)
    : formatAmount(total, view.currency)
}

const title = (view: AuctionView): string => clip(plain(view.title), 60)

function standingText(view: AuctionView): string {
  const { outcome, result, you } = view
  if (result?.cancelledTotal !== undefined) return 'cancelled'
  if (outcome !== undefined) return outcome.type === 'outbid' ? 'lost' : outcome.type
  if (you !== undefined && you.status !== 'none') return describeStanding(you.status, view)
  // Nobody leads while bids wait for the opening, or are sealed.
  return view.status === 'scheduled' ? 'waiting' : 'sealed'
}

/** `latestFirst` is every win. `after` is the id of one, or a cursor of the account's stream, as `--json` prints it. */
async function pickWinsAfter(
  http: HouseHttp,
  latestFirst: readonly AuctionView[],
  after: string,
): Promise<readonly AuctionView[]> {
  if (after === firstCursor) return latestFirst
  const end = latestFirst.findIndex(({ id }) => id === after)
  if (end !== -1) return latestFirst.slice(0, end)

  const wonSince = new Set<string>()
  for (let next = after; ;) {
    const page = await http.stream('account', { after: next, limit: pageLimitMax, type: 'won' })
    for (const { event } of page.events) if (event.type === 'won') wonSince.add(event.auctionId)
    if (page.isEnd) return latestFirst.filter(({ id }) => wonSince.has(id))
    next = page.next
  }
}

/** The oldest win comes first, so the whole list is read. The cursor is the id of the last lot printed. */
async function printWins(
  http: HouseHttp,
  { after = firstCursor, limit }: Asked,
  io: Io,
): Promise<string | undefined> {
  const { auctions } = await readOwnLots(http, { status: 'won' })
  const later = await pickWinsAfter(http, auctions, after)
  const wins = later.filter((view) => standingText(view) === 'won').reverse()
  const rows = wins
    .slice(0, limit)
    .map((view) => [view.id, priceText(view), momentText(view.result?.at ?? view.closesAt), title(view)])
  const columns = [
    { title: 'AUCTION' },
    { title: 'PRICE', isRight: true },
    { title: 'WON' },
    { title: 'TITLE' },
  ]
  printLine(io, rows.length === 0 ? 'nothing won yet' : table(columns, rows))
  return wins.length > limit ? wins[limit - 1]?.id : undefined
}

/** With `--json`, scripts get the account's `won` events, each with a cursor from which to continue. */
async function printWinEvents(
  http: HouseHttp,
  { after = firstCursor, limit }: Asked,
  io: Io,
): Promise<string | undefined> {
  let next = after
  for (let left = limit; left > 0;) {
    const page = await http.stream('account', {
      after: next,
      limit: Math.min(pageLimitMax, left),
      type: 'won',
    })
    for (const { cursor, event } of page.events) printJson(io, { cursor, event })
    if (page.isEnd) return undefined
    left -= page.events.length
    next = page.next
  }
  return next
}
