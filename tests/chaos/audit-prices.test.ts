/** The price audit reports differences, except those that an outage explains. */
import { expect, test } from 'vitest'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import type { PublicEventFrame } from '../../protocol/socket/server-frames.ts'
import { Prices } from './audit-prices.ts'

const schedule = { price: 1_000, nextAt: 10_000, step: 100, stepMs: 250, floor: 100 }
const view = (id: string, owner = 'server-1') =>
  ({ id, owner, status: 'open', askingBid: 1_000, closesAt: 20_000, schedule }) as unknown as AuctionView
const bid = (serverTime: number, price: number) =>
  ({ type: 'bid_placed', auctionId: 'tulip', serverTime, price }) as PublicEventFrame
/** The auction's clock stopped from 10,300 to 14,000, at a price of 800, which then holds until 19,000. */
const extended = (id: string, more = {}, closesAt = 28_500) =>
  ({
    type: 'auction_extended',
    auctionId: id,
    serverTime: 14_000,
    closesAt,
    schedule: { ...schedule, price: 800, nextAt: 19_000, ...more },
  }) as PublicEventFrame
const unsold = new Set(['rose' as AuctionId])

test('a client that draws the price of the house has no fault, and each price is counted', () => {
  const prices = new Prices()
  prices.compare(view('tulip'), bid(9_999, 1_000))
  prices.compare(view('tulip'), bid(10_250, 800))
  prices.compare(view('tulip'), extended('tulip'))
  expect(prices.verdict(unsold, 2)).toEqual({
    counts: { pricesDrawn: 2, pricesDifferent: 0, pricesInSilence: 0, clocksMoved: 1 },
    faults: [],
  })
  expect(prices.verdict(unsold, 3).faults).toEqual(['2 prices were drawn at bids, not 3'])
})

test('a price that differs is a fault, but where the owner was silent', () => {
  const prices = new Prices()
  prices.compare(view('tulip'), bid(12_000, 800))
  const fault = 'tulip at 12000: a client drew 100, the house had 800'
  expect(prices.verdict(unsold, 1).faults).toEqual([fault])
  prices.compare(view('rose', 'server-2'), extended('rose'))
  expect(prices.verdict(unsold, 1).faults).toEqual([fault])
  prices.compare(view('rose'), extended('rose'))
  expect(prices.verdict(unsold, 1)).toMatchObject({ counts: { pricesInSilence: 1 }, faults: [] })
})

test.each([
  ['another step', { step: 50 }, 28_500, 'falls in another way'],
  ['a price that never was', { price: 850 }, 28_500, 'is no price of before'],
  ['a higher price', { price: 1_100 }, 28_500, 'is no price of before'],
  ['a close that moves by itself', {}, 28_501, 'moved by 8500 ms, the close by 8501 ms'],
])('a clock that is moved with %s is a fault', (_, more, closesAt, fault) => {
  const prices = new Prices()
  prices.compare(view('tulip'), extended('tulip', more, closesAt))
  const { faults } = prices.verdict(unsold, 0)
  expect(faults).toHaveLength(1)
  expect(faults[0]).toContain(fault)
})
