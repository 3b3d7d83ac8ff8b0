/**
 * `martillo bids`: lists a bidder's bids in unfinished auctions, or the auctions that they have won.
 *
 * Unlike `martillo bid`, it never registers a new bidder. Amounts are in each auction's own currency.
 * Source: docs/internals/spec.md LIST2, LIST3.
 */
import type { Command } from 'commander'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionView, Standing } from '../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { pageLimitMax } from '../../protocol/limits.ts'
import type { StreamEventBody } from '../../protocol/socket/server-frames.ts'
import { firstCursor } from '../../protocol/socket/streams.ts'
import { formatAmount, type HouseHttp, ProblemError } from '../core/index.ts'
import { usageFailure } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { clip, momentText, plain, statusText, table } from './text.ts'
import { readInteger } from './values.ts'

interface BidsOptions extends TargetOptions {
  readonly as?: string
  readonly won?: true
  readonly after?: string
  readonly limit: string
}

export function registerBidsVerb(program: Command, io: Io): void {
  withTargetOptions(
    program
      .command('bids')
      .description('list the unfinished auctions in which you have a bid')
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
  const list = options.won === true ? printWins : printOpen
  const next = await list(http, { after: options.after, limit }, target.isJson, io)
  if (next !== undefined) note(io, `more results are available: use --after ${next}`)
}

interface Asked {
  readonly after: string | undefined
  readonly limit: number
}

/**
 * Prints the unfinished auctions in which the bidder has bid. Returns the next page's cursor if there may be
 * more.
 */
async function printOpen(
  http: HouseHttp,
  asked: Asked,
  isJson: boolean,
  io: Io,
): Promise<string | undefined> {
  const views: AuctionView[] = []
  let { after } = asked
  do {
    const limit = Math.min(pageLimitMax, asked.limit - views.length)
    const page = await http.ownBids({ limit, ...(after !== undefined && { after }) })
    views.push(...page.auctions)
    after = page.next
  } while (after !== undefined && views.length < asked.limit)
  if (isJson) for (const view of views) printJson(io, view)
  else if (views.length === 0) printLine(io, 'you have no bids in unfinished auctions')
  else printLine(io, openText(views))
  return after
}

function openText(views: readonly AuctionView[]): string {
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
    views.map((view) => {
      const money = (amount: number | null | undefined) =>
        amount == null ? '-' : formatAmount(amount, view.currency)
      const price = money(view.price)
      const status = statusText(view, nowMs)
      return [view.id, standingText(view.you), price, money(view.you?.maxBid), status, title(view)]
    }),
  )
}

const title = (view: AuctionView): string => clip(plain(view.title), 60)

/** While bids are sealed nobody leads. */
const standingText = (you: Standing | undefined): string =>
  you === undefined || you.status === 'none' ? 'sealed' : you.status

async function printWins(
  http: HouseHttp,
  asked: Asked,
  isJson: boolean,
  io: Io,
): Promise<string | undefined> {
  const wins: Extract<StreamEventBody, { readonly type: 'won' }>[] = []
  let after = asked.after ?? firstCursor
  let isEnd = false
  while (!isEnd && wins.length < asked.limit) {
    const limit = Math.min(pageLimitMax, asked.limit - wins.length)
    const page = await http.stream('account', { after, limit, type: 'won' })
    for (const { cursor, event } of page.events) {
      if (isJson) printJson(io, { cursor, event })
      if (event.type === 'won') wins.push(event)
    }
    after = page.next
    isEnd = page.isEnd
  }
  const rows = []
  // A lot that was reopened or corrected can be won more than once, and only its last win counts.
  for (const win of isJson ? [] : new Map(wins.map((one) => [one.auctionId, one])).values()) {
    const row = await winRow(http, win)
    if (row !== undefined) rows.push(row)
  }
  if (!isJson && rows.length === 0) printLine(io, 'nothing won yet')
  else if (!isJson) {
    const price = { title: 'PRICE', isRight: true }
    printLine(io, table([{ title: 'AUCTION' }, price, { title: 'WON' }, { title: 'TITLE' }], rows))
  }
  return isEnd ? undefined : after
}

/**
 * Returns `undefined` if the win no longer stands. If the auction's history was removed, its title and price
 * show as `-`.
 */
async function winRow(
  http: HouseHttp,
  {
    auctionId,
    price,
    serverTime,
    total = price,
  }: { auctionId: AuctionId; price: number; serverTime: number; total?: number },
): Promise<readonly string[] | undefined> {
  const view = await http.auction(auctionId).catch((error: unknown) => {
    if (error instanceof ProblemError) return undefined
    throw error
  })
  if (view !== undefined && view.you?.status !== 'won') return undefined
  const amount = view === undefined ? '-' : formatAmount(total, view.currency)
  return [auctionId, amount, momentText(serverTime), view === undefined ? '-' : title(view)]
}
