import { describe, expect, it } from 'vitest'
import { Random } from '../../../../../lib/runtime/random.ts'
import { Sale, startMs } from '../../../testing/sale.ts'
import { violationsOf } from '../../../violations.ts'
import type { AuctionFacts, BidderFacts } from './format.ts'
import { sealed, vickrey } from './sealed.ts'

/** How many random cases are compared with a naive solver. CONTRIBUTING.md shows how to run more. */
const randomCases = Number(process.env['MARTILLO_CASES'] ?? 5_000)

function sale(format: 'sealed' | 'vickrey', change: Parameters<Sale['auction']>[1] = {}): Sale {
  const one = new Sale()
  one.enlist()
  one.auction('a1', { format, openingBid: 100, ...change })
  return one
}

/** Serialises the data that is public or reaches every server, and so must not reveal a bid. */
function seen(one: Sale): string {
  return JSON.stringify([one.view(), one.events, one.outbox()])
}

describe('sealed bids', () => {
  it('SEALED1: the highest wins at the close and pays its bid', () => {
    const one = sale('sealed')
    one.accept('ann', 700)
    one.accept('bob', 900)
    one.accept('eve', 800)
    one.restart().runTo(startMs + 60_000)
    expect(one.view()).toMatchObject({ status: 'sold', hammerPrice: 900, winner: 'bidder-2', bidCount: 3 })
    expect(one.standing('ann')).toEqual({ status: 'lost', maxBid: 700 })
    expect(one.typesSince(0).filter((type) => type !== 'lost' && type !== 'won')).toEqual([
      'auction_opened',
      'bids_opened',
      'auction_sold',
      'sale_made',
    ])
  })

  it('SEALED1: of equal bids the earlier one wins; one that was raised counts from then', () => {
    const one = sale('sealed')
    one.accept('ann', 800)
    one.accept('bob', 900)
    one.accept('ann', 900)
    one.manage('close_auction')
    expect(one.view().winner).toBe('bidder-2')
  })

  it('SEALED2: until the close nothing that others read or servers get changes by a bid', () => {
    for (const format of ['sealed', 'vickrey'] as const) {
      const one = sale(format, { reserve: 777 })
      const before = seen(one)
      const { eventsMade, outboxEntriesMade } = one.state.group
      for (let bid = 0; bid < 300; bid++) {
        const bidder = `bidder-of-${bid % 90}`
        const applied = one.pass(7).bid(bidder, 1_000 + bid, bid % 2 === 0 ? 'max' : 'exact')
        expect(applied).toMatchObject({ ok: true, seq: 1, price: 100, askingBid: 100 })
        if (bid % 50 === 0) one.withdraw(bidder)
      }
      expect(seen(one)).toBe(before)
      // Cursors have positions of the history: these would count bids as well.
      expect(one.state.group).toMatchObject({ eventsMade, outboxEntriesMade })
      expect(violationsOf(one.state)).toEqual([])
      one.restart()
      expect(seen(one)).toBe(before)
    }
  })

  it('SEALED3: a bid can be raised, or withdrawn and made anew', () => {
    const one = sale('sealed')
    expect(one.accept('ann', 900)).toMatchObject({ you: { status: 'none', maxBid: 900 } })
    expect(one.refuse('ann', 900)).toMatchObject({ code: 'bid_too_low', askingBid: 901 })
    expect(one.refuse('bob', 99)).toMatchObject({ code: 'bid_too_low', askingBid: 100 })
    expect(one.withdraw('ann')).toMatchObject({ ok: true, you: { status: 'none' } })
    expect(one.standing('ann')).toEqual({ status: 'none' })
    expect(one.withdraw('ann')).toMatchObject({ code: 'no_bid' })
    one.accept('bob', 300)
    expect(one.accept('ann', 200)).toMatchObject({ you: { maxBid: 200 } })
    one.accept('eve', 5_000)
    one.restart().withdraw('eve')
    one.manage('close_auction')
    expect(one.view()).toMatchObject({ hammerPrice: 300, winner: 'bidder-2', bidCount: 2 })
    expect(one.standing('eve')).toEqual({ status: 'none' })
    expect(one.withdraw('ann')).toMatchObject({ code: 'auction_closed' })
    expect(violationsOf(one.state)).toEqual([])
  })

  it('SEALED3: a bid that others have seen stands', () => {
    const one = new Sale()
    one.enlist()
    one.auction()
    one.accept('ann', 900)
    expect(one.withdraw('ann')).toMatchObject({ code: 'bid_binding' })
    expect(one.withdraw('ann', 'a9')).toMatchObject({ code: 'auction_not_found' })
  })

  it('SEALED4: below the reserve it passes; a cancelled one is never opened', () => {
    const one = sale('sealed', { reserve: 1_000 })
    one.accept('ann', 999)
    expect(one.view().reserve).toBe('not_met')
    one.manage('close_auction')
    expect(one.view()).toMatchObject({ status: 'passed', reserve: 'not_met', bidCount: 1 })
    expect(one.view()).not.toHaveProperty('price')
    const other = sale('sealed', { reserve: 1_000 })
    other.accept('ann', 5_000)
    other.manage('cancel_auction')
    expect(other.view()).toMatchObject({ status: 'cancelled', reserve: 'not_met', bidCount: 0 })
    expect(other.typesSince(0)).not.toContain('bids_opened')
  })

  it('SEALED5: terms that would tell of bids, or that only open ones need, are refused', () => {
    const softClose = { windowMs: 1_000, extensionMs: 1_000 }
    for (const change of [{ softClose }, { buyNow: 900 }, { bidsOnLadder: true as const }, { reserve: 99 }]) {
      const one = new Sale()
      one.enlist()
      const reply = one.auction('a1', { format: 'vickrey', openingBid: 100, ...change })
      expect(reply, JSON.stringify(change)).toMatchObject({ code: 'terms_invalid' })
    }
  })
})

describe('a Vickrey auction', () => {
  it('VICKREY1: the highest bid wins at the second; the reserve counts as a bid', () => {
    const one = sale('vickrey', { reserve: 500 })
    one.accept('ann', 700)
    one.accept('bob', 900)
    one.manage('close_auction')
    expect(one.view()).toMatchObject({ status: 'sold', hammerPrice: 700, winner: 'bidder-2', reserve: 'met' })
    const other = sale('vickrey', { reserve: 500 })
    other.accept('ann', 900)
    other.accept('bob', 400)
    other.manage('close_auction')
    expect(other.view().hammerPrice).toBe(500)
    const alone = sale('vickrey')
    alone.accept('ann', 900)
    alone.manage('close_auction')
    expect(alone.view().hammerPrice).toBe(100)
  })

  it('VICKREY1 and SEALED1: in random cases winner and price are those of a sorted list', () => {
    const random = new Random(1961)
    for (let round = 0; round < randomCases; round++) {
      const openingBid = random.below(5)
      const reserve = random.chance(0.5) ? openingBid + random.below(12) : undefined
      const bidders: BidderFacts[] = Array.from({ length: random.below(7) }, (_, at) => ({
        id: `b${at}` as never,
        maxBid: openingBid + random.below(15),
        order: random.chance(0.2) ? 0 : 100 - at,
        offers: [],
      }))
      const terms = { openingBid, reserve, increments: [], bidsOnLadder: false, own: undefined }
      const auction: AuctionFacts = {
        terms,
        bidders,
        clock: undefined,
        price: undefined,
        highBidder: undefined,
      }
      const least = reserve ?? openingBid
      const sorted = bidders
        .filter(({ order }) => order > 0)
        .sort((one, other) => other.maxBid - one.maxBid || one.order - other.order)
      const [first] = sorted
      const isSold = first !== undefined && first.maxBid >= least
      // The seller's own bid is one of the list, and the price is what the winner had to beat.
      const beaten = [...sorted.slice(1).map(({ maxBid }) => maxBid), least].sort((one, other) => other - one)
      expect(vickrey.hammer(auction)).toEqual(isSold ? { winner: first, price: beaten[0] } : undefined)
      expect(sealed.hammer(auction)).toEqual(isSold ? { winner: first, price: first.maxBid } : undefined)
    }
  })
})
