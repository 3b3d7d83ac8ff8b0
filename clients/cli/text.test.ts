import { describe, expect, it } from 'vitest'
import type { PrivateEventFrame } from '../../protocol/socket/server-frames.ts'
import { view } from '../core/testing/frames.ts'
import { table } from './table.ts'
import { auctionText, ownEventText } from './text.ts'

const event = { auctionId: view().id, seq: 1, epoch: 1, serverTime: 5 }

describe('RANK3 and RANK4: an auction in which bidders see ranks, in a terminal', () => {
  it('says what a bidder and the seller hear', () => {
    const heard: readonly PrivateEventFrame[] = [
      { type: 'ranked', ...event, you: { status: 'none', rank: 2, rankAt: 5 } },
      { type: 'offer_made', ...event, bidder: 'bidder-4', price: 35_750, rank: 1 },
      { type: 'outbid', ...event, price: 900, you: { status: 'outbid' } },
    ]
    expect(heard.map((one) => ownEventText(one, { currency: 'EUR' }))).toEqual([
      'ranked 2',
      'offered 357.50 EUR by bidder-4, ranked 1',
      'outbid at 9.00 EUR',
    ])
    expect(ownEventText(heard[2] as PrivateEventFrame, undefined)).toBe('outbid at 900')
  })

  it('shows the place of a bid, and the ranking to those who may see it', () => {
    const you = { status: 'none', maxBid: 900, rank: 2, rankAt: 5 } as const
    expect(auctionText(view({ currency: 'EUR', you }), 0)).toMatch(/^you +ranked 2, with 9\.00 EUR$/m)
    const ranking = [{ bidder: 'bidder-2', amount: 850 }]
    expect(auctionText(view({ currency: 'EUR', ranking }), 0)).toMatch(/^number 1 +8\.50 EUR by bidder-2$/m)
  })
})

it('a table aligns its columns by their width in a terminal', () => {
  const rows = [
    ['青花瓷', '1'],
    ['Cafe\u0301', '2'],
  ]
  expect(table([{ title: 'title' }, { title: 'lot' }], rows).split('\n')).toEqual([
    'title   lot',
    '青花瓷  1',
    'Cafe\u0301    2',
  ])
})
