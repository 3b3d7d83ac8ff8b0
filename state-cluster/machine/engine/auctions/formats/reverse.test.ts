import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Sale } from '../../../testing/sale.ts'

function sale(change: Parameters<Sale['auction']>[1] = {}): Sale {
  const one = new Sale()
  one.enlist()
  one.auction('a1', {
    format: 'reverse',
    openingBid: 10_000,
    increments: [
      { from: 0, step: 50 },
      { from: 5_000, step: 100 },
    ],
    ...change,
  })
  return one
}

describe('a reverse auction', () => {
  it('REVERSE1: the price falls, a hidden minimum is bid down to, and the lowest bid wins', () => {
    const one = sale()
    expect(one.view()).toMatchObject({ askingBid: 10_000, openingBid: 10_000 })
    expect(one.refuse('ann', 10_001)).toMatchObject({ code: 'bid_too_high', askingBid: 10_000 })
    expect(one.accept('ann', 7_000)).toMatchObject({ price: 10_000, askingBid: 9_900 })
    expect(one.accept('bob', 8_000)).toMatchObject({
      price: 7_900,
      askingBid: 7_800,
      you: { status: 'outbid', maxBid: 8_000 },
    })
    expect(one.accept('bob', 6_000)).toMatchObject({ price: 6_900, you: { status: 'winning' } })
    expect(one.refuse('ann', 6_900)).toMatchObject({ code: 'bid_too_high', askingBid: 6_800 })
    expect(one.refuse('bob', 6_500)).toMatchObject({ code: 'already_leading' })
    one.manage('close_auction')
    expect(one.view()).toMatchObject({ status: 'sold', hammerPrice: 6_900, winner: 'bidder-2' })
  })

  it('REVERSE1: of equal minima the earlier one leads', () => {
    const one = sale()
    one.accept('ann', 7_000)
    expect(one.accept('bob', 7_000)).toMatchObject({ price: 7_000, you: { status: 'outbid' } })
    expect(one.view().highBidder).toBe('bidder-1')
  })

  it('REVERSE2: a step is that of the band at the price; nothing is below 0', () => {
    const one = sale()
    one.accept('ann', 5_000, 'exact')
    expect(one.view().askingBid).toBe(4_900)
    one.accept('bob', 4_900, 'exact')
    expect(one.view().askingBid).toBe(4_850)
    one.accept('ann', 20, 'exact')
    expect(one.view().askingBid).toBe(0)
    expect(one.accept('bob', 0)).toMatchObject({ price: 0, askingBid: 0 })
    expect(one.refuse('ann', 0).code).toBe('bid_too_high')
  })

  it('REVERSE2: on the ladder an amount between two rungs counts as the upper one', () => {
    const one = sale({ bidsOnLadder: true })
    one.accept('ann', 5_000)
    expect(one.accept('bob', 7_010)).toMatchObject({ price: 7_000, you: { maxBid: 7_100 } })
    expect(one.accept('bob', 4_930)).toMatchObject({ price: 4_950, you: { maxBid: 4_950 } })
    expect(one.view().askingBid).toBe(4_900)
  })

  it('REVERSE3: it is sold at the reserve or below, or it passes', () => {
    const one = sale({ reserve: 6_000 })
    one.accept('ann', 6_100)
    expect(one.view()).toMatchObject({ price: 10_000, reserve: 'not_met' })
    one.accept('ann', 5_500)
    expect(one.view()).toMatchObject({ price: 6_000, reserve: 'met' })
    one.manage('close_auction')
    expect(one.view()).toMatchObject({ status: 'sold', hammerPrice: 6_000 })
    const other = sale({ reserve: 6_000 })
    other.accept('ann', 6_001)
    other.manage('close_auction')
    expect(other.view().status).toBe('passed')
  })

  it('REVERSE4: terms of a rising price are refused', () => {
    for (const change of [{ buyNow: 5_000 }, { openingBid: 0 }, { reserve: 0 }, { reserve: 10_001 }]) {
      const one = new Sale()
      one.enlist()
      const reply = one.auction('a1', { format: 'reverse', openingBid: 10_000, ...change })
      expect(reply, JSON.stringify(change)).toMatchObject({ ok: false, code: 'terms_invalid' })
    }
  })

  it('REVERSE1: with equal steps it is the English auction in a mirror', async () => {
    const bid = fc.record({
      bidder: fc.constantFrom('ann', 'bob', 'eve'),
      by: fc.integer({ min: 0, max: 4_000 }),
      kind: fc.constantFrom('max', 'max', 'exact'),
    })
    await fc.assert(
      fc.property(fc.array(bid, { maxLength: 14 }), fc.option(fc.nat(4_000)), (bids, short) => {
        const top = 1_000_000
        const increments = [{ from: 0, step: 70 }]
        const limit = short === null ? undefined : short + 1
        const rising = new Sale()
        const falling = new Sale()
        for (const one of [rising, falling]) one.enlist()
        rising.auction('a1', {
          increments,
          openingBid: 100,
          ...(limit !== undefined && { reserve: 100 + limit }),
        })
        falling.auction('a1', {
          format: 'reverse',
          increments,
          openingBid: top - 100,
          ...(limit !== undefined && { reserve: top - 100 - limit }),
        })
        for (const { bidder, by, kind } of bids) {
          const up = rising.bid(bidder, by, kind)
          const down = falling.bid(bidder, top - by, kind)
          expect(down.ok).toBe(up.ok)
          if (!up.ok && !down.ok) expect(down.code).toBe(up.code.replace('low', 'high'))
        }
        for (const one of [rising, falling]) one.manage('close_auction')
        const up = rising.view()
        const down = falling.view()
        expect([down.status, down.winner, down.bidCount, down.reserve]).toEqual([
          up.status,
          up.winner,
          up.bidCount,
          up.reserve,
        ])
        expect(down.price).toBe(up.price === undefined ? undefined : top - up.price)
      }),
      { numRuns: 300 },
    )
  })
})
