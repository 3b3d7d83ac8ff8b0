import { describe, expect, it } from 'vitest'
import { amountMax } from '../../../../../protocol/money.ts'
import { Sale } from '../../../testing/sale.ts'

function sale(change: Parameters<Sale['auction']>[1] = {}): Sale {
  const one = new Sale()
  one.enlist()
  one.auction('a1', change)
  return one
}

describe('steps and rungs', () => {
  const increments = [
    { from: 0, step: 200 },
    { from: 3_000, step: 500 },
  ]

  it('BID14: on the ladder prices are rungs, and a maximum between two counts as the lower', () => {
    const one = sale({ increments, openingBid: 1_000, bidsOnLadder: true })
    expect(one.view()).toMatchObject({ bidsOnLadder: true, askingBid: 1_000 })
    one.accept('bob', 10_000)
    expect(one.accept('eve', 3_300)).toMatchObject({ price: 3_500, you: { status: 'outbid', maxBid: 3_000 } })
    expect(one.view()).toMatchObject({ price: 3_500, askingBid: 4_000 })
    expect(one.refuse('eve', 3_999)).toMatchObject({ code: 'bid_too_low', askingBid: 4_000 })
    expect(one.accept('eve', 10_400)).toMatchObject({
      price: 10_000,
      you: { status: 'outbid', maxBid: 10_000 },
    })
    expect(one.accept('eve', 11_111)).toMatchObject({
      price: 10_500,
      you: { status: 'winning', maxBid: 11_000 },
    })
    expect(one.refuse('eve', 11_499)).toMatchObject({ code: 'already_leading' })
    expect(one.accept('bob', 12_345, 'exact')).toMatchObject({ price: 12_000, you: { maxBid: 12_000 } })
  })

  it('BID14: without it the same bids give the prices of before', () => {
    const one = sale({ increments, openingBid: 1_000 })
    one.accept('bob', 10_000)
    expect(one.accept('eve', 3_300)).toMatchObject({ price: 3_800 })
    expect(one.view()).not.toHaveProperty('bidsOnLadder')
  })

  it('BID14: an opening bid between rungs stands; a reserve between two is met at the upper one', () => {
    const one = sale({ increments, openingBid: 3_250, reserve: 4_200, bidsOnLadder: true })
    expect(one.accept('bob', 3_300)).toMatchObject({ price: 3_250, askingBid: 3_500, you: { maxBid: 3_250 } })
    expect(one.accept('eve', 4_300)).toMatchObject({ price: 3_500, you: { maxBid: 4_000 } })
    expect(one.view().reserve).toBe('not_met')
    expect(one.accept('eve', 4_600)).toMatchObject({ price: 4_500, you: { maxBid: 4_500 } })
    expect(one.view().reserve).toBe('met')
    one.restart()
    expect(one.accept('bob', 6_000)).toMatchObject({ price: 5_000 })
  })

  it('BID15: by basis points a bid rises by a part of the price, and by the step at least', () => {
    const one = sale({ increments: [{ from: 0, step: 100, stepBasisPoints: 500 }], openingBid: 1_000 })
    one.accept('bob', 1_000)
    expect(one.view().askingBid).toBe(1_100)
    expect(one.accept('eve', 10_001, 'exact')).toMatchObject({ price: 10_001, askingBid: 10_501 })
    expect(one.accept('bob', 20_000)).toMatchObject({ price: 10_501 })
    one.restart()
    expect(one.accept('eve', 30_000)).toMatchObject({ price: 21_000, askingBid: 22_050 })
  })

  it('BID14: at the top of the range the asking bid is the top itself', () => {
    const one = sale({ increments, openingBid: amountMax - 3, bidsOnLadder: true })
    one.accept('bob', amountMax - 3)
    expect(one.view().askingBid).toBe(amountMax)
    expect(one.accept('eve', amountMax)).toMatchObject({ price: amountMax })
    expect(one.refuse('bob', amountMax).code).toBe('bid_too_low')
  })
})

describe('hidden maxima', () => {
  it('BID4: the first maximum sets the price to the opening bid', () => {
    const one = sale()
    expect(one.accept('bob', 5_000)).toMatchObject({ price: 100, you: { status: 'winning', maxBid: 5_000 } })
    expect(one.view()).toMatchObject({ price: 100, askingBid: 125, bidCount: 1, highBidder: 'bidder-1' })
  })

  it('BID3: the asking bid is the opening bid, later the price plus the increment at the price', () => {
    const one = sale()
    expect(one.view().askingBid).toBe(100)
    expect(one.refuse('bob', 99)).toEqual({ ok: false, code: 'bid_too_low', askingBid: 100, seq: 1 })
    one.accept('bob', 100)
    expect(one.view().askingBid).toBe(125)
    expect(one.refuse('eve', 124)).toEqual({ ok: false, code: 'bid_too_low', askingBid: 125, seq: 2 })
    expect(one.accept('eve', 125)).toMatchObject({ price: 125, askingBid: 150 })
  })

  it('BID5: a bid above the maximum leads at the smaller of itself and the former maximum plus an increment', () => {
    const one = sale()
    one.accept('bob', 1_000)
    expect(one.accept('eve', 2_000)).toMatchObject({ price: 1_050, you: { status: 'winning' } })
    expect(one.accept('bob', 2_010)).toMatchObject({ price: 2_010, you: { status: 'winning' } })
    expect(one.view()).toMatchObject({ price: 2_010, highBidder: 'bidder-1', bidCount: 3 })
  })

  it('BID6: a bid that does not beat the maximum is accepted, raises the price and is outbid at once', () => {
    const one = sale()
    one.accept('bob', 1_010)
    expect(one.accept('eve', 900)).toMatchObject({ price: 950, you: { status: 'outbid', maxBid: 900 } })
    expect(one.accept('eve', 1_000)).toMatchObject({ price: 1_010, you: { status: 'outbid', maxBid: 1_000 } })
    expect(one.view()).toMatchObject({ highBidder: 'bidder-1', price: 1_010 })
  })

  it('BID7: at equal maxima the earlier one leads, at that amount', () => {
    const one = sale()
    one.accept('bob', 1_000)
    expect(one.accept('eve', 1_000)).toMatchObject({ price: 1_000, you: { status: 'outbid', maxBid: 1_000 } })
    expect(one.view()).toMatchObject({ highBidder: 'bidder-1', askingBid: 1_050 })
  })

  it('BID8: the high bidder raises its own maximum at any time and the price stays', () => {
    const one = sale()
    one.accept('bob', 1_000)
    expect(one.accept('bob', 1_001)).toMatchObject({ price: 100, you: { status: 'winning', maxBid: 1_001 } })
    one.accept('eve', 1_001)
    // The asking bid is 1,051; the high bidder may go anywhere above its own maximum.
    expect(one.accept('bob', 1_002)).toMatchObject({ price: 1_001, askingBid: 1_051 })
    expect(one.refuse('bob', 1_002)).toMatchObject({ code: 'already_leading', askingBid: 1_051 })
    expect(one.refuse('bob', 10)).toMatchObject({ code: 'already_leading' })
    expect(one.refuse('bob', 1_002, 'exact')).toMatchObject({ code: 'already_leading' })
  })

  it('BID10: every bid of another raises the price; at the very top nothing can', () => {
    const one = sale({ openingBid: amountMax - 10 })
    one.accept('bob', amountMax)
    expect(one.accept('eve', amountMax)).toMatchObject({ price: amountMax, askingBid: amountMax })
    expect(one.refuse('ann', amountMax)).toMatchObject({ code: 'bid_too_low', askingBid: amountMax })
    expect(one.refuse('bob', amountMax)).toMatchObject({ code: 'already_leading' })
  })
})

describe('plain bids', () => {
  it('BID9: when a plain bid leads, the price is its amount and it has no hidden maximum', () => {
    const one = sale()
    expect(one.accept('bob', 500, 'exact')).toMatchObject({ price: 500, you: { maxBid: 500 } })
    expect(one.accept('eve', 800, 'exact')).toMatchObject({ price: 800, askingBid: 850 })
    expect(one.accept('bob', 5_000)).toMatchObject({ price: 850 })
    expect(one.accept('eve', 6_000, 'exact')).toMatchObject({ price: 6_000 })
  })

  it('BID9: a plain bid below a hidden maximum is outbid at once like any other', () => {
    const one = sale()
    one.accept('bob', 1_000)
    expect(one.accept('eve', 600, 'exact')).toMatchObject({ price: 650, you: { status: 'outbid' } })
  })

  it("BID9: the high bidder's own plain bid must reach the asking bid and moves the price", () => {
    const one = sale()
    one.accept('bob', 500, 'exact')
    expect(one.refuse('bob', 549, 'exact')).toMatchObject({ code: 'bid_too_low', askingBid: 550 })
    expect(one.accept('bob', 550, 'exact')).toMatchObject({ price: 550, you: { maxBid: 550 } })
    expect(one.accept('bob', 900)).toMatchObject({ price: 550, you: { maxBid: 900 } })
  })
})

describe('reserve', () => {
  it('RESERVE1: a high bidder whose maximum reaches the reserve pays at least the reserve', () => {
    const one = sale({ reserve: 1_000 })
    expect(one.accept('bob', 500)).toMatchObject({ price: 100 })
    expect(one.accept('eve', 1_000)).toMatchObject({ price: 1_000 })
    expect(one.accept('bob', 1_500)).toMatchObject({ price: 1_050 })
  })

  it('RESERVE1: the very first bid, and a raise of the own maximum, bring the price to the reserve', () => {
    const first = sale({ reserve: 1_000 })
    expect(first.accept('bob', 2_000)).toMatchObject({ price: 1_000 })
    const raised = sale({ reserve: 1_000 })
    raised.accept('bob', 999)
    expect(raised.accept('bob', 1_000)).toMatchObject({ price: 1_000, you: { maxBid: 1_000 } })
    expect(raised.accept('bob', 1_100)).toMatchObject({ price: 1_000 })
  })

  it('RESERVE3: a reserve of 0 is none, before the first bid too', () => {
    const one = new Sale()
    one.enlist()
    one.auction('a1', { reserve: 0 })
    expect(one.view().reserve).toBe('none')
    one.accept('bob', 500)
    expect(one.view().reserve).toBe('none')
  })

  it('RESERVE3: the public status is none, not_met or met', () => {
    expect(sale().view().reserve).toBe('none')
    const one = sale({ reserve: 1_000 })
    expect(one.view().reserve).toBe('not_met')
    one.accept('bob', 999)
    expect(one.view().reserve).toBe('not_met')
    one.accept('eve', 1_000)
    expect(one.view().reserve).toBe('met')
    const { secret: _, ...shown } = one.events.at(-2) as { secret: unknown }
    expect(shown).toMatchObject({ type: 'bid_placed', reserve: 'met' })
    expect(JSON.stringify(one.view())).not.toContain('"reserve":1000')
  })

  it('RESERVE4: nothing tells of a hidden reserve, but for the price that reaches it', () => {
    for (const format of ['english', 'reverse', 'sealed']) {
      const terms = { format, openingBid: 1_000, reserve: 1_000, hidesReserve: true as const }
      const one = new Sale()
      one.enlist()
      expect(one.auction('a1', { ...terms, buyNow: 5_000 })).toMatchObject({ code: 'terms_invalid' })
      one.auction('a1', terms)
      one.accept('bob', 1_000)
      one.restart().accept('eve', format === 'reverse' ? 900 : 2_000)
      expect(one.view().reserve).toBe('none')
      one.manage('close_auction')
      expect(one.restart().view()).toMatchObject({ status: 'sold', reserve: 'none' })
      expect(JSON.stringify(one.events)).not.toMatch(/"reserve":"(not_)?met"/)
    }
  })

  it('RESERVE2: below its reserve an auction passes', () => {
    const one = sale({ reserve: 1_000 })
    one.accept('bob', 999)
    one.manage('close_auction')
    expect(one.view()).toMatchObject({ status: 'passed', reserve: 'not_met' })
    expect(one.view().winner).toBeUndefined()
    expect(one.view().hammerPrice).toBeUndefined()
  })
})
