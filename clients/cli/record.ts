/**
 * `martillo record`: follows a sale until it ends, and prints it in the format that `martillo rehearse`
 * reads.
 *
 * It uses only public data. Maximum bids are secret, so it writes one exact bid each time the lead changes,
 * at the last price that the leader held. `rehearse --exact` with the same increments reproduces the winners
 * and prices.
 */
import type { Command } from 'commander'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import type { BidEntry } from '../../protocol/http/http-answers.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { pageLimitMax as limit } from '../../protocol/limits.ts'
import { amountText, type HouseHttp, isEnded } from '../core/index.ts'
import type { OutputCell } from '../spreadsheets/tables/write.ts'
import { type Io, note, printJson } from './io.ts'
import { outputTable, type TableOutputOptions, withTableOutput } from './table-output.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { readSaleId } from './values.ts'
import { untilEnded } from './watch.ts'

const dayMs = 86_400_000
const headings = ['auctionid', 'item', 'days', 'openbid', 'price', 'bidtime', 'bidder', 'bid'] as const
const textColumns = new Set(['auctionid', 'item', 'bidder'])

export function registerRecordVerb(program: Command, io: Io): void {
  withTargetOptions(
    withTableOutput(program.command('record <sale>')).description(
      'wait for a sale to end, and print its sold English lots as CSV for rehearse',
    ),
  )
    .addHelpText(
      'after',
      '\nCtrl-C prints the lots sold so far.\n\nExample:\n  $ martillo record SALE > sale.csv',
    )
    .action((id: string, options: TargetOptions & TableOutputOptions) =>
      record(new Target(options, io), readSaleId(id), options, io),
    )
}

async function lotsOf(http: HouseHttp, saleId: SaleId, after?: string): Promise<readonly AuctionView[]> {
  const { lots, next } = await http.lots(saleId, { limit, ...(after !== undefined && { after }) })
  return next === undefined ? lots : [...lots, ...(await lotsOf(http, saleId, next))]
}

async function record(target: Target, saleId: SaleId, options: TableOutputOptions, io: Io): Promise<void> {
  const http = target.http()
  const running = (await lotsOf(http, saleId)).filter((lot) => !isEnded(lot)).map(({ id }) => id)
  if (running.length > 0) {
    note(io, `waiting for lots to end: ${running.length} (Ctrl-C prints those sold so far)`)
    const session = target.session(undefined)
    await untilEnded(session, running, io.signal, { seen: () => undefined }).finally(() => session.close())
  }
  const rows: OutputCell[][] = []
  for (const lot of await lotsOf(http, saleId)) {
    if (lot.status !== 'sold' || lot.format !== 'english') continue
    for (const row of await rowsOf(http, lot)) {
      if (target.isJson) printJson(io, row)
      else
        rows.push(
          headings.map((name) => (textColumns.has(name) ? row[name] : { decimal: String(row[name]) })),
        )
    }
  }
  if (!target.isJson) await outputTable({ name: 'Bids', headings, rows }, options, io)
}

async function rowsOf(http: HouseHttp, lot: AuctionView) {
  const standing: BidEntry[] = []
  for (let after: number | undefined = 0; after !== undefined;) {
    const page = await http.bids(lot.id, { after, limit })
    // After a retraction the next bid has the same `bidCount`, so it overwrites the retracted bid.
    for (const bid of page.bids) standing[bid.bidCount - 1] = bid
    after = page.next
  }
  const bids = standing.slice(0, lot.bidCount)
  const daysTo = (atMs: number): string => (Math.max(0, atMs - lot.opensAt) / dayMs).toFixed(9)
  const units = (amount: number): string => amountText(amount, lot.currency)
  return bids
    .filter(({ highBidder }, at) => highBidder !== bids[at + 1]?.highBidder)
    .map(({ highBidder, price, serverTime }) => ({
      auctionid: lot.id,
      item: lot.title,
      days: daysTo(lot.closesAt),
      openbid: units(lot.openingBid),
      price: units(lot.hammerPrice ?? 0),
      bidtime: daysTo(serverTime),
      bidder: highBidder,
      bid: units(price),
    }))
}
