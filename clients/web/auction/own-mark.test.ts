import { expect, it } from 'vitest'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { markCard, markInWords, markOf, markOn } from './own-mark.ts'

const view = (fields: Partial<AuctionView>) => fields as AuctionView

it('marks a standing, a bid that has none yet, and nothing else', () => {
  expect(markOf(view({ you: { status: 'outbid', maxBid: 5 } })).status).toBe('outbid')
  expect(markOf(view({ you: { status: 'none', maxBid: 5 } })).status).toBe('bid')
  expect(markOf(view({ you: { status: 'none' } })).status).toBe('none')
  expect(markOf(view({})).status).toBe('none')
})

it('never says that the reader leads an ended lot, or has won an open one', () => {
  expect(markOn(view({ status: 'passed' }), { status: 'winning' }).status).toBe('none')
  expect(markOn(view({ status: 'open' }), { status: 'won' }).status).toBe('none')
  expect(markOn(view({ status: 'sold' }), { status: 'won' }).status).toBe('won')
  expect(markOn(view({ status: 'open' }), { status: 'winning' }).status).toBe('winning')
})

it('says that another bidder won only of a lot that was sold', () => {
  expect(markInWords(markOn(view({ status: 'sold' }), { status: 'lost' }))).toBe('Another bidder won')
  expect(markInWords(markOn(view({ status: 'passed' }), { status: 'lost' }))).toBe('Unsold')
  const outcome = { type: 'won', quantity: 13, total: 52_000 } as const
  expect(markInWords(markOn(view({ status: 'sold', outcome }), { status: 'won' }))).toBe('You won 13 units')
})

it('a card takes its standing from the view that has its price, and a cancelled purchase from the list', () => {
  expect(markCard(view({ you: { status: 'outbid' } }), { status: 'winning' }).status).toBe('outbid')
  expect(markCard(view({}), { status: 'winning' }).status).toBe('winning')
  expect(markCard(view({ status: 'sold', you: { status: 'won' } }), { status: 'cancelled' }).status).toBe(
    'cancelled',
  )
})
