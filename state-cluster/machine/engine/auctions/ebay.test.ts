/**
 * Replays recorded eBay sales through the machine: each bid as a hidden maximum, in order of time, then the close.
 *
 * The file is not part of the repository. Without it the test reports that it was left out, or fails with
 * `TEST_REQUIRE_SHARED=1`.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { Sale } from '../../testing/sale.ts'
import { standingOf } from './views.ts'

const path = join(import.meta.dirname, '../../../../../shared/data/ebay-auctions.csv')
const isThere = existsSync(path)

/** Units with any number of digits after the point, as cents; fractions of a cent are an error. */
function cents(text: string): number {
  const match = /^(\d+)(?:\.(\d+))?$/.exec(text)
  if (match === null) throw new Error(`not an amount: ${text}`)
  const digits = (match[2] ?? '').padEnd(2, '0')
  if (!/^\d\d0*$/.test(digits)) throw new Error(`a fraction of a cent: ${text}`)
  return Number(match[1]) * 100 + Number(digits.slice(0, 2))
}

interface RecordedBid {
  readonly time: number
  readonly bidder: string
  readonly amount: number
}

interface Recorded {
  readonly openingBid: number
  readonly price: number
  readonly bids: RecordedBid[]
}

function read(): Map<string, Recorded> {
  const [head, ...lines] = readFileSync(path, 'utf8').trim().split(/\r?\n/)
  expect(head).toBe('auctionid,item,days,openbid,price,bidtime,bidder,bid')
  const auctions = new Map<string, Recorded>()
  for (const line of lines) {
    const [id, , , opening, price, time, bidder, bid] = line.split(',') as string[]
    const auction = auctions.get(id ?? '') ?? {
      openingBid: cents(opening ?? ''),
      price: cents(price ?? ''),
      bids: [],
    }
    auctions.set(id ?? '', auction)
    auction.bids.push({ time: Number(time), bidder: bidder ?? '', amount: cents(bid ?? '') })
  }
  return auctions
}

function replay(id: string, recorded: Recorded) {
  const sale = new Sale()
  sale.enlist()
  sale.auction(id, { openingBid: recorded.openingBid, durationMs: 86_400_000 })
  const bids = [...recorded.bids].sort((x, y) => x.time - y.time)
  for (const bid of bids) sale.bid(bid.bidder, bid.amount, 'max', id)
  sale.manage('close_auction', 'sam', id)
  const highest = Math.max(...bids.map((bid) => bid.amount))
  const expected = bids.find((bid) => bid.amount === highest)?.bidder ?? ''
  return { view: sale.view(id), standing: standingOf(sale.state, id as never, expected as never), highest }
}

describe('recorded eBay auctions', () => {
  if (!isThere && process.env['TEST_REQUIRE_SHARED'] !== '1') {
    it.skip(`LEFT OUT: ${path} is not there`, () => undefined)
    return
  }

  it('BID5, BID7, CLOSE1: the highest recorded bidder wins all 305; 294 at the recorded price, 11 below a hidden reserve', () => {
    const auctions = read()
    let same = 0
    let hiddenReserve = 0
    const unexplained: string[] = []
    for (const [id, recorded] of auctions) {
      const { view, standing, highest } = replay(id, recorded)
      expect(standing, id).toEqual({ status: 'won', maxBid: highest })
      if (view.hammerPrice === recorded.price) same++
      else if (highest === recorded.price) hiddenReserve++
      else unexplained.push(id)
    }
    expect(auctions.size).toBe(305)
    expect(unexplained).toEqual([])
    expect({ same, hiddenReserve }).toEqual({ same: 294, hiddenReserve: 11 })
  })
})
