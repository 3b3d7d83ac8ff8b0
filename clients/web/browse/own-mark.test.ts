import { expect, it } from 'vitest'
import type { AuctionView } from '../../../protocol/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { PublicEventFrame, StreamEventBody } from '../../../protocol/server-frames.ts'
import type { WatchEvent } from '../../core/index.ts'
import { markAfter, noMark, noteResult, type OwnMark, type OwnResult } from './own-mark.ts'

const snapshot = (fields: Partial<AuctionView>): WatchEvent => ({
  type: 'snapshot',
  auction: fields as AuctionView,
  missed: false,
})
const event = (type: PublicEventFrame['type'], fields: Partial<AuctionView>): WatchEvent => ({
  type: 'event',
  auction: fields as AuctionView,
  event: { type } as PublicEventFrame,
})
const after = (...events: WatchEvent[]): OwnMark['status'] => events.reduce(markAfter, noMark).status

it('a reader that was seen to lead is followed by its alias', () => {
  const leads = snapshot({ you: { status: 'winning' }, highBidder: 'bidder-2' })
  expect(after(leads)).toBe('winning')
  expect(after(leads, event('bid_placed', { highBidder: 'bidder-1' }))).toBe('outbid')
  expect(
    after(
      leads,
      event('bid_placed', { highBidder: 'bidder-1' }),
      event('bid_placed', { highBidder: 'bidder-2' }),
    ),
  ).toBe('winning')
  expect(after(leads, event('auction_sold', { winner: 'bidder-2' }))).toBe('won')
  expect(after(leads, event('auction_sold', { winner: 'bidder-1' }))).toBe('lost')
  expect(after(leads, event('auction_cancelled', {}))).toBe('none')
})

it('a reader whose alias is not known may lead again unseen: no more is said than that it has bid', () => {
  const outbid = snapshot({ you: { status: 'outbid' }, highBidder: 'bidder-1' })
  expect(after(outbid)).toBe('outbid')
  expect(after(outbid, event('bid_placed', { highBidder: 'bidder-3' }))).toBe('bid')
  expect(after(snapshot({ you: { status: 'none', maxBid: 5 } }))).toBe('bid')
})

it('who has not bid gets no mark', () => {
  expect(after(snapshot({ you: { status: 'none' } }), event('bid_placed', { highBidder: 'bidder-1' }))).toBe(
    'none',
  )
  expect(after(snapshot({}))).toBe('none')
})

it('of each auction the last result counts, and comes last', () => {
  const results = new Map<AuctionId, OwnResult>()
  const say = (type: string, auctionId: string, price: number): void =>
    noteResult(results, { type, auctionId, price, serverTime: price } as unknown as StreamEventBody)
  say('outbid', 'a', 1)
  say('outbid', 'b', 2)
  say('won', 'a', 3)
  say('auction_opened', 'c', 4)
  expect([...results.values()]).toEqual([
    { auctionId: 'b', status: 'outbid', price: 2, atMs: 2 },
    { auctionId: 'a', status: 'won', price: 3, atMs: 3 },
  ])
})
