import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { publicEventFrame } from '../../../../../server/engine/frames/frames.ts'
import { decodeEvent, encodeEvent } from '../../../core/events.ts'
import { limits } from '../../../core/limits.ts'
import { isPublic } from '../../../core/streams.ts'
import { Sale } from '../../../testing/sale.ts'
import { violationsOf } from '../../../violations.ts'
import type { AuctionTerms } from '../commands.ts'
import { rankingFor } from './reads.ts'

const byRank = { visibility: 'rank' }

function sale(change: Partial<AuctionTerms> = {}, within = limits): Sale {
  const one = new Sale(within)
  one.enlist()
  one.auction('a1', {
    format: 'reverse',
    formatTerms: byRank,
    openingBid: 10_000,
    increments: [{ from: 0, step: 50 }],
    ...change,
  })
  return one
}

/** Lists the `ranked` events from index `mark` on, as `BIDDER RANK`. */
const heard = (one: Sale, mark: number): string[] =>
  one.events
    .slice(mark)
    .flatMap((event) => (event.type === 'ranked' ? [`${event.bidderId} ${event.rank}`] : []))

const ranking = (one: Sale, subject: string, operator = false) =>
  rankingFor(one.state, 'a1' as AuctionId, { subject: subject as SubjectId, operator })

describe('a reverse auction in which bidders see ranks', () => {
  it('RANK1: a bidder sees its own place, the view nothing of any bid', () => {
    const one = sale({ reserve: 9_000 })
    const before = one.view()
    one.accept('ann', 8_000)
    one.accept('bob', 7_000)
    one.accept('eve', 7_000)
    expect(one.view()).toEqual(before)
    expect(one.standing('bob')).toEqual({ status: 'none', maxBid: 7_000, rank: 1, rankAtMs: one.atMs })
    expect(one.standing('eve')).toMatchObject({ rank: 2 })
    expect(one.standing('ann')).toMatchObject({ rank: 3 })
    expect(one.standing('zoe')).toEqual({ status: 'none' })
    expect(one.restart().standing('eve')).toMatchObject({ rank: 2 })
    expect(violationsOf(one.state)).toEqual([])
  })

  it('RANK2: a bid goes a step below its own one, whatever others bid, and stands', () => {
    const one = sale()
    expect(one.refuse('ann', 10_001)).toMatchObject({ code: 'bid_too_high', askingBid: 10_000 })
    one.accept('ann', 8_000)
    one.accept('bob', 5_000)
    expect(one.refuse('ann', 7_951)).toMatchObject({ code: 'bid_too_high', askingBid: 7_950 })
    expect(one.accept('ann', 7_950).you).toEqual({ status: 'none', maxBid: 7_950 })
    expect(one.withdraw('ann')).toMatchObject({ code: 'bid_binding' })
    one.accept('ann', 0)
    expect(one.refuse('ann', 0)).toMatchObject({ code: 'bid_too_high', askingBid: 0 })
  })

  it('RANK3: who gets another place hears of it, and who is passed at the top is notified without a price', () => {
    const one = sale()
    one.buyer('ann', [], 'https://ann.example/')
    const say = (bidder: string, amount: number): string[] => {
      const mark = one.events.length
      one.accept(bidder, amount)
      return heard(one, mark)
    }
    expect(say('ann', 8_000)).toEqual(['ann 1'])
    expect(say('bob', 9_000)).toEqual(['bob 2'])
    expect(say('eve', 8_500)).toEqual(['eve 2', 'bob 3'])
    expect(say('eve', 8_100), 'no place changes').toEqual([])
    expect(say('bob', 7_000)).toEqual(['bob 1', 'ann 2', 'eve 3'])
    const sent = one.outbox().filter(({ kind }) => kind === 'OUTBID')
    expect(sent).toMatchObject([{ recipient: 'ann' }])
    expect(sent[0]?.price).toBeUndefined()
  })

  it('RANK4: the seller hears of every bid and reads all; nobody else does', () => {
    const one = sale()
    one.accept('ann', 8_000)
    one.accept('bob', 7_000)
    const offers = one.events.filter((event) => event.type === 'offer_made')
    expect(offers).toMatchObject([
      { bidderId: 'sam', bidder: 'bidder-1', price: 8_000, rank: 1 },
      { bidderId: 'sam', bidder: 'bidder-2', price: 7_000, rank: 1 },
    ])
    for (const event of one.events) expect(decodeEvent(encodeEvent(event))).toEqual(event)
    const all = [
      { bidder: 'bidder-2', amount: 7_000 },
      { bidder: 'bidder-1', amount: 8_000 },
    ]
    expect(ranking(one, 'sam')).toEqual(all)
    expect(ranking(one, 'olga', true)).toEqual(all)
    expect(ranking(one, 'bob')).toBeUndefined()
    one.auction('a2', { format: 'reverse', openingBid: 10_000 })
    expect(rankingFor(one.state, 'a2' as AuctionId, { operator: true }), 'all see the price').toBeUndefined()
  })

  it('RANK5: a soft close extends when the first place changes hands, or at any bid where the terms say so', () => {
    const softClose = { windowMs: 10_000, extensionMs: 15_000 }
    for (const anyBid of [undefined, true] as const) {
      const one = sale({ softClose: { ...softClose, ...(anyBid && { anyBid }) } })
      one.accept('ann', 8_000)
      one.runTo(one.view().closesAt - 5_000)
      one.accept('bob', 9_000)
      expect(one.view().extensions).toBe(anyBid ? 1 : 0)
      one.runTo(one.view().closesAt - 5_000)
      one.accept('bob', 7_000)
      expect(one.view().extensions).toBe(anyBid ? 2 : 1)
      const frames = one.events.filter(isPublic).map((event) => JSON.stringify(publicEventFrame(event)))
      expect(frames.join()).not.toMatch(/[789]000\b/)
    }
  })

  it('RANK6: the close opens the bids: the lowest wins at its price, and the terms say who may read the others', () => {
    for (const afterClose of ['result', 'ranking']) {
      const one = sale({ reserve: 7_500, formatTerms: { ...byRank, afterClose } })
      one.accept('ann', 8_000)
      one.accept('bob', 7_000)
      expect(ranking(one, 'ann')).toBeUndefined()
      one.manage('close_auction')
      expect(one.view()).toMatchObject({
        status: 'sold',
        hammerPrice: 7_000,
        winner: 'bidder-2',
        bidCount: 2,
      })
      expect(one.standing('ann')).toMatchObject({ status: 'lost', maxBid: 8_000, rank: 2 })
      expect(ranking(one, 'ann')?.length).toBe(afterClose === 'ranking' ? 2 : undefined)
    }
    const short = sale({ reserve: 6_999, formatTerms: { ...byRank, afterClose: 'ranking' } })
    short.accept('bob', 7_000)
    short.manage('close_auction')
    expect(short.view()).toMatchObject({ status: 'passed', reserve: 'not_met' })
    const cancelled = sale({ formatTerms: { ...byRank, afterClose: 'ranking' } })
    cancelled.accept('bob', 7_000)
    cancelled.manage('cancel_auction')
    expect(ranking(cancelled, 'bob')).toBeUndefined()
    expect(cancelled.standing('bob')).toEqual({ status: 'none', maxBid: 7_000 })
  })

  it('RANK7: terms that make no sense with ranks are refused, and so is a bidder too many', () => {
    const one = new Sale()
    one.enlist()
    for (const change of [
      { formatTerms: byRank, bidsOnLadder: true as const },
      { formatTerms: byRank, buyNow: 5_000 },
      { formatTerms: byRank, reserve: 10_001 },
      { formatTerms: { visibility: 'none' } },
      { formatTerms: { afterClose: 'ranking' } },
      { format: 'english', formatTerms: byRank },
    ])
      expect(
        one.auction('a1', { format: 'reverse', openingBid: 10_000, ...change }),
        JSON.stringify(change),
      ).toMatchObject({ code: 'terms_invalid' })
    const small = sale({}, { ...limits, rankedBiddersMax: 2 })
    small.accept('ann', 8_000)
    small.accept('bob', 7_000)
    expect(small.refuse('eve', 6_000)).toEqual({ ok: false, code: 'limit_exceeded' })
    small.accept('ann', 6_000)
  })

  it('RANK1, RANK3: what bidders have heard is where their bids are, after any bids', async () => {
    const bid = fc.record({ bidder: fc.constantFrom('ann', 'bob', 'eve', 'zoe'), steps: fc.nat(12) })
    await fc.assert(
      fc.property(fc.array(bid, { maxLength: 30 }), (bids) => {
        const one = sale()
        const best = new Map<string, { readonly amount: number; readonly at: number }>()
        bids.forEach(({ bidder, steps }, at) => {
          const amount = 10_000 - steps * 50
          const before = best.get(bidder)?.amount ?? 10_050
          expect(one.bid(bidder, amount).ok).toBe(amount <= before - 50)
          if (amount <= before - 50) best.set(bidder, { amount, at })
        })
        const places = new Map<string, number>()
        for (const event of one.events) if (event.type === 'ranked') places.set(event.bidderId, event.rank)
        for (const [bidder, { amount, at }] of best) {
          const ahead = [...best.values()].filter(
            (other) => other.amount < amount || (other.amount === amount && other.at < at),
          )
          expect(places.get(bidder)).toBe(ahead.length + 1)
          expect(one.standing(bidder).rank).toBe(ahead.length + 1)
        }
      }),
      { numRuns: 300 },
    )
  })
})
