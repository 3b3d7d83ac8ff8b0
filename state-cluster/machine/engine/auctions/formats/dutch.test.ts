import { describe, expect, it } from 'vitest'
import { applyEvent, askingBidAt } from '../../../../../clients/core/lots/auction-state.ts'
import { Random } from '../../../../../lib/runtime/random.ts'
import type { AuctionView } from '../../../../../protocol/auctions/auction-view.ts'
import { publicEventFrame, wireView } from '../../../../../server/engine/frames/frames.ts'
import { isPublic } from '../../../core/streams.ts'
import { Sale, startMs } from '../../../testing/sale.ts'
import { violationsOf } from '../../../violations.ts'

const formatTerms = { floor: 2_000, fallBy: 100, fallEveryMs: 1_000 }

function sale(change: Parameters<Sale['auction']>[1] = {}): Sale {
  const one = new Sale()
  one.enlist()
  one.auction('a1', { format: 'dutch', openingBid: 5_000, durationMs: 60_000, formatTerms, ...change })
  return one
}

describe('a Dutch auction', () => {
  it('DUTCH1: the first bid takes it at the price of its stamp, whatever more it offers', () => {
    const one = sale()
    one.runTo(startMs + 10_000)
    expect(one.view().askingBid).toBe(4_000)
    expect(one.refuse('ann', 3_999)).toMatchObject({ code: 'bid_too_low', askingBid: 4_000 })
    one.pass(999)
    expect(one.accept('ann', 4_900)).toMatchObject({ price: 4_000, you: { status: 'won', maxBid: 4_000 } })
    expect(one.view()).toMatchObject({ status: 'sold', hammerPrice: 4_000, winner: 'bidder-1', bidCount: 1 })
    expect(one.refuse('bob', 9_999)).toMatchObject({ code: 'auction_closed' })
  })

  it('DUTCH2: at the floor the price stands until the close, and the auction passes', () => {
    const one = sale()
    one.runTo(startMs + 59_000)
    expect(one.view()).toMatchObject({ status: 'open', askingBid: 2_000 })
    one.restart().runTo(startMs + 60_000)
    expect(one.view()).toMatchObject({ status: 'passed', askingBid: 2_000 })
  })

  it.each([
    [999, 36_000],
    [1_000, 37_000],
  ])('DUTCH5, OPEN3: opened %i ms late, it reaches its floor before it closes', (lateMs, closesAfterMs) => {
    const one = sale({ opensAtMs: startMs + 5_000, durationMs: 31_000 })
    one.runTo(startMs + 4_900)
    one.pass(100 + lateMs).conduct()
    expect(one.view()).toMatchObject({ status: 'open', closesAt: startMs + closesAfterMs })
    one.runTo(startMs + closesAfterMs - 1)
    expect(one.view()).toMatchObject({ status: 'open', askingBid: 2_000 })
    one.runTo(startMs + closesAfterMs)
    expect(one.view().status).toBe('passed')
  })

  it('DUTCH3: while it is paused the price stands, and then has the time that was left', () => {
    const one = sale()
    one.runTo(startMs + 2_400)
    one.manage('pause_auction')
    one.runTo(startMs + 30_000)
    expect(one.view().askingBid).toBe(4_800)
    one.manage('resume_auction')
    expect(one.view()).toMatchObject({
      closesAt: startMs + 87_600,
      schedule: { price: 4_800, nextAt: startMs + 30_600 },
    })
    one.runTo(startMs + 30_600)
    expect(one.view().askingBid).toBe(4_700)
    one.manage('pause_auction')
    one.pass(5_000).manage('cancel_auction')
    expect(one.pass(5_000).view().askingBid).toBe(4_700)
  })

  it('DUTCH4: an outage stops the price, not only the close, for a bid before the next pulse too', () => {
    const one = sale()
    one.runTo(startMs + 3_100)
    one.pass(3_000)
    expect(one.refuse('ann', 4_600)).toMatchObject({ code: 'bid_too_low', askingBid: 4_700 })
    one.restart().conduct()
    // The earlier price holds for the minimum outage extension. The rest of the schedule keeps its length.
    expect(one.view()).toMatchObject({
      askingBid: 4_700,
      closesAt: startMs + 11_100 + 56_000,
      schedule: { price: 4_700, nextAt: startMs + 11_100 },
    })
    one.runTo(startMs + 11_100)
    expect(one.view().askingBid).toBe(4_600)
    expect(violationsOf(one.state)).toEqual([])
  })

  it('DUTCH4: a new owner goes on at the price of before', () => {
    const one = sale()
    one.enlist('s2')
    one.runTo(startMs + 3_000)
    one.conduct('s2')
    one.pass(400)
    one.ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 5_000 })
    one.ask({ type: 'reassign', monitorId: 'm1', token: 1, serverId: 's1' as never, epoch: 1 })
    expect(one.view()).toMatchObject({ owner: 's2', askingBid: 4_700, extensions: 1 })
  })

  it('DUTCH5: terms that no clock needs, or that do not agree, are refused with the field', () => {
    const changes: readonly Parameters<Sale['auction']>[1][] = [
      { formatTerms: { fallBy: 100, fallEveryMs: 1_000 } },
      { formatTerms: { ...formatTerms, fallEveryMs: 99 } },
      { formatTerms: { ...formatTerms, fallBy: 0.5 } },
      { formatTerms: { ...formatTerms, visibility: 'rank' } },
      { formatTerms: { ...formatTerms, floor: 5_000 } },
      { durationMs: 30_000 },
      { reserve: 3_000 },
      { buyNow: 6_000 },
      { softClose: { windowMs: 1_000, extensionMs: 1_000 } },
      { format: 'english' },
    ]
    for (const change of changes) {
      const one = new Sale()
      one.enlist()
      const terms = { format: 'dutch', openingBid: 5_000, durationMs: 60_000, formatTerms, ...change }
      expect(one.auction('a1', terms), JSON.stringify(change)).toMatchObject({ code: 'terms_invalid' })
    }
  })

  it('DUTCH6: the price that a client computes is that of the machine at every stamp', () => {
    let compared = 0
    for (let seed = 1; seed <= 40; seed++) {
      const random = new Random(seed)
      const one = sale()
      let view: AuctionView = wireView(one.view())
      let seen = one.events.length
      let conductedMs = one.atMs
      for (let step = 0; step < 120 && one.view().status !== 'sold'; step++) {
        const silent = random.chance(0.05)
        one.pass(silent ? 3_000 + random.below(4_000) : random.below(240))
        const roll = random.unit()
        if (roll < 0.04) one.manage('pause_auction')
        else if (roll < 0.1) one.manage('resume_auction')
        else if (roll < 0.13) one.extend(1 + random.below(5_000))
        if (roll > 0.2 || silent) {
          one.conduct()
          conductedMs = one.atMs
        }
        for (const event of one.events.slice(seen))
          if (isPublic(event)) view = applyEvent(view, publicEventFrame(event))
        seen = one.events.length
        if (one.atMs - conductedMs > 400) continue
        if (view.status !== 'open') continue
        const { askingBid } = one.refuse('zoe', 1)
        expect(askingBidAt(view, one.atMs), `seed ${seed}, step ${step}`).toBe(askingBid)
        compared++
      }
    }
    expect(compared).toBeGreaterThan(2_000)
  })
})
