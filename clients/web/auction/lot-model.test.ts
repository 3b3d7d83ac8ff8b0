import { describe, expect, it } from 'vitest'
import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import type { BidEntry } from '../../../protocol/http/http-answers.ts'
import { type AuctionId, epochsPerTimeline, type RequestId, type SubjectId } from '../../../protocol/ids.ts'
import type { PublicEventFrame, ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import type { BidOutcome } from '../../core/index.ts'
import { applyEvent } from '../../core/lots/auction-state.ts'
import { listHistory, nameLeadingLine } from '../../core/lots/bid-history.ts'
import { hiddenLine } from '../lot/hidden-bid.tsx'
import { headline } from './auction-card.ts'
import {
  emptyLot,
  historyMax,
  isOwnLine,
  isStale,
  type LotAction,
  type LotState,
  lotReducer,
  retractedBids,
} from './lot-model.ts'
import { standingOf } from './standing.ts'

const auctionId = 'a1' as AuctionId

function view(change: Partial<AuctionView> = {}): AuctionView {
  return {
    id: auctionId,
    title: 'Clock',
    tags: [],
    format: 'english',
    currency: 'EUR',
    status: 'open',
    openingBid: 1_000,
    askingBid: 1_000,
    bidCount: 0,
    reserve: 'none',
    opensAt: 0,
    closesAt: 60_000,
    extensions: 0,
    seq: 1,
    epoch: 1,
    owner: 's1',
    sellerId: 'sol' as SubjectId,
    ...change,
  }
}

type Placed = ServerFrameOf<'bid_placed'>

function placed(seq: number, bidder: string, price: number, highBidder = bidder): Placed {
  const askingBid = price + 50
  const bidCount = seq - 1
  return {
    type: 'bid_placed',
    auctionId,
    seq,
    epoch: 1,
    serverTime: seq * 1_000,
    price,
    askingBid,
    bidCount,
    bidder,
    highBidder,
    reserve: 'none',
  }
}

const entry = (frame: Placed, isOwn = false): BidEntry => {
  const { seq, epoch, serverTime, bidder, price, askingBid, bidCount, highBidder, reserve } = frame
  const own = { you: { amount: price, kind: 'max', requestId: 'r' as RequestId } } as const
  return {
    seq,
    epoch,
    serverTime,
    bidder,
    price,
    askingBid,
    bidCount,
    highBidder,
    reserve,
    ...(isOwn ? own : {}),
  }
}

const accepted = (seq: number, you: Standing): BidOutcome => ({
  type: 'bid_accepted',
  replyTo: 1,
  requestId: 'r' as RequestId,
  auctionId,
  seq,
  price: 1_000,
  askingBid: 1_050,
  you,
})

/** Feeds public events as the session does, with the view after each. */
function fed(state: LotState, ...happened: (LotAction | PublicEventFrame)[]): LotState {
  let next = state
  for (const one of happened)
    next =
      'auctionId' in one
        ? lotReducer(next, { type: 'event', event: one, auction: applyEvent(next.auction ?? view(), one) })
        : lotReducer(next, one)
  return next
}

const opened = fed(emptyLot, { type: 'snapshot', auction: view() })
const seqs = (state: LotState) => state.history.map(({ seq }) => seq)

describe('the model of one auction', () => {
  it('CLERK4 shows which bids were taken back, also where it learns of them afterwards', () => {
    const bids = [2, 3, 4, 5].map((seq) => ({
      ...entry(placed(seq, `bidder-${seq}`, seq * 1_000)),
      ...(seq === 5 && { retracted: true as const }),
    }))
    const known = fed(opened, { type: 'history', bids })
    const retract = (more: object) => {
      const event = { type: 'bid_retracted', seq: 7, ...more } as never
      return [...retractedBids(fed(known, { type: 'event', auction: view({ seq: 7 }), event }))]
    }
    expect(retract({})).toEqual([4, 5])
    expect(retract({ seqs: [2] })).toEqual([2, 5])
  })

  it('keeps each bid once, in order, whether it came as an event or as history', () => {
    const bids = [2, 3, 4, 5].map((seq) => placed(seq, 'bidder-1', seq * 1_000))
    const [second, third, fourth, fifth] = bids as [Placed, Placed, Placed, Placed]
    const state = fed(
      opened,
      fourth,
      { type: 'history', bids: [entry(second), entry(third), entry(fourth)], hasEarlier: true },
      fifth,
      { type: 'history', bids: [entry(fourth), entry(fifth)] },
    )
    expect(seqs(state)).toEqual([2, 3, 4, 5])
    expect(state.hasEarlier).toBe(true)
  })

  it('keeps a bounded number of bids, the youngest', () => {
    const bids = Array.from({ length: historyMax + 5 }, (_, i) => entry(placed(i + 2, 'bidder-1', i)))
    const state = fed(opened, { type: 'history', bids, hasEarlier: true })
    expect(state.history).toHaveLength(historyMax)
    expect(state.history.at(-1)?.seq).toBe(historyMax + 6)
    expect(state.hasEarlier).toBe(false)
  })

  it('takes the standing from the snapshot', () => {
    const auction = view({ you: { status: 'winning', maxBid: 5_000 } })
    expect(fed(emptyLot, { type: 'snapshot', auction }).you).toEqual({ status: 'winning', maxBid: 5_000 })
  })

  it('learns its own alias when the answer comes before the event', () => {
    const state = fed(
      opened,
      { type: 'bid_sent', bid: { amount: 3_000, kind: 'max' } },
      { type: 'bid_answered', outcome: accepted(2, { status: 'winning', maxBid: 3_000 }) },
      placed(2, 'bidder-7', 1_000),
    )
    expect(state).toMatchObject({ alias: 'bidder-7' })
    expect(state).not.toHaveProperty('pending')
  })

  it('learns its own alias when the event comes before the answer', () => {
    const state = fed(opened, placed(2, 'bidder-7', 1_000), {
      type: 'bid_answered',
      outcome: accepted(2, { status: 'winning', maxBid: 3_000 }),
    })
    expect(state).toMatchObject({ alias: 'bidder-7' })
  })

  it('a partner’s alias counts as the reader’s only while it leads', () => {
    const see = (status: 'winning' | 'won'): LotAction => ({
      type: 'snapshot',
      auction: view({ highBidder: 'bidder-1', you: { status } }),
    })
    expect(fed(emptyLot, see('winning')).alias).toBe('bidder-1')
    expect(fed(emptyLot, see('winning'), see('won'))).toEqual(fed(emptyLot, see('won')))
  })

  it('a bid stays the reader’s after its purchase is cancelled', () => {
    const bids = [entry(placed(2, 'bidder-1', 1_000), true)]
    const auction = view({ status: 'passed', highBidder: 'bidder-1', you: { status: 'lost' } })
    const state = fed(opened, { type: 'history', bids }, { type: 'snapshot', auction })
    expect(state.usedAliases).toEqual(['bidder-1'])
    expect(state.history[0]).not.toHaveProperty('isNamesake')
  })

  it('LIVE3: an underbidder is not shown as the leader who gets their old number', () => {
    const auction = view({ seq: 3, highBidder: 'paddle-1', you: { status: 'outbid' } })
    const before = { ...emptyLot, auction, alias: 'paddle-2', usedAliases: ['paddle-2'] }
    const event = { type: 'bid_retracted', seq: 4, seqs: [], renamed: true } as unknown as PublicEventFrame
    const renamed = { ...auction, seq: 4, highBidder: 'paddle-2' }
    expect(fed(before, { type: 'event', auction: renamed, event }).alias).toBeUndefined()
  })

  it.each([
    ['winning', [true, false, true]],
    ['outbid', [false, true, false]],
  ] as const)(
    'LIVE3: after a swap of paddles, a reader who is %s has only their own lines',
    (status, own) => {
      const auction = view({ seq: 4, price: 1_600, highBidder: 'paddle-2', you: { status } })
      const bids = [
        entry(placed(2, 'paddle-1', 1_000), own[0]),
        entry(placed(3, 'paddle-2', 1_600, 'paddle-1'), own[1]),
      ]
      const state = fed(emptyLot, { type: 'snapshot', auction }, { type: 'history', bids })
      const lines = nameLeadingLine(listHistory(bids), auction)
      expect(lines.map(({ bidder }) => bidder)).toEqual(['paddle-1', 'paddle-2', 'paddle-2'])
      expect(lines.map((line) => isOwnLine(state, line))).toEqual(own)
    },
  )

  it('a winner whose purchase is taken away and given back has their alias again', () => {
    const see = (status: 'won' | 'lost'): LotAction => ({
      type: 'snapshot',
      auction: view({ status: 'sold', highBidder: 'bidder-1', you: { status } }),
    })
    const bids = [entry(placed(2, 'bidder-1', 1_000), true)]
    const lost = fed(emptyLot, see('won'), { type: 'history', bids }, see('lost'))
    expect(lost.alias).toBeUndefined()

    expect(fed(lost, see('won')).alias).toBe('bidder-1')
    expect(fed(lost, { type: 'standing', you: { status: 'won' } }).alias).toBe('bidder-1')
  })

  it('SECOND1: the buyer of a second one does not take the winner’s alias', () => {
    const auction = view({ seq: 4, status: 'sold', highBidder: 'bidder-2', you: { status: 'won' } })
    const bids = [entry(placed(2, 'bidder-1', 800), true), entry(placed(3, 'bidder-2', 1_000))]
    expect(fed(emptyLot, { type: 'snapshot', auction }, { type: 'history', bids }).alias).toBe('bidder-1')
  })

  it('RANK3: puts a rank into words', () => {
    const auction = view({ format: 'reverse', formatTerms: { visibility: 'rank' } })
    const lineAt = (rank: number) =>
      standingOf({ ...emptyLot, auction, you: { status: 'none', maxBid: 900, rank, rankAt: 500 } })
    expect(lineAt(1)).toMatchObject({ tone: 'good', title: 'You are in the lead' })
    expect(lineAt(3)).toMatchObject({ tone: 'bad', title: 'You are ranked number 3' })
  })

  it('a bid is under way until it is answered or given up, and a new one takes the old outcome away', () => {
    const rejected: BidOutcome = {
      type: 'bid_rejected',
      replyTo: 1,
      requestId: 'r' as RequestId,
      auctionId,
      code: 'bid_too_low',
    }
    const sent: LotAction = { type: 'bid_sent', bid: { amount: 1, kind: 'exact' } }
    const answered = fed(opened, sent, { type: 'bid_answered', outcome: rejected })
    expect(answered.outcome).toEqual(rejected)
    expect(answered).not.toHaveProperty('pending')
    expect(fed(answered, sent)).not.toHaveProperty('outcome')
    expect(fed(opened, sent, { type: 'bid_failed' })).not.toHaveProperty('pending')
  })

  it('ARCHIVE6 keeps the auction when its bids are removed, and offers no earlier ones', () => {
    const removed = fed({ ...opened, hasEarlier: true }, { type: 'history_removed' })
    expect(removed).toMatchObject({ auction: opened.auction, isRemoved: true, hasEarlier: false })
  })

  it('keeps what it knows when the house refuses to let it watch', () => {
    expect(fed(emptyLot, { type: 'refused', code: 'auction_not_found' })).toMatchObject({
      refused: 'auction_not_found',
      history: [],
    })
  })
})

describe('how the reader stands, in a line', () => {
  const titleOf = (auction: AuctionView, you: Standing) => standingOf({ ...emptyLot, auction, you })

  it.each([
    [{}, { status: 'none' }, undefined],
    [{}, { status: 'winning', maxBid: 5_000 }, 'good'],
    [{}, { status: 'outbid' }, 'bad'],
    [{ status: 'sold', winner: 'bidder-1', hammerPrice: 9 }, { status: 'won' }, 'good'],
    [
      { status: 'sold', winner: 'bidder-1', hammerPrice: 9, outcome: { type: 'outbid' } },
      { status: 'lost' },
      'bad',
    ],
    [{ status: 'sold', winner: 'bidder-1', hammerPrice: 9 }, { status: 'none' }, 'plain'],
    [{ status: 'passed' }, { status: 'lost' }, 'plain'],
    [{ status: 'cancelled' }, { status: 'none' }, 'plain'],
    [{ status: 'paused' }, { status: 'winning' }, 'plain'],
    [{ status: 'scheduled' }, { status: 'none' }, 'plain'],
  ] as const)('%j and %j is %s', (auction, you, tone) => {
    expect(titleOf(view(auction), you)?.tone).toBe(tone)
  })

  it('tells a winner of several units their number and total', () => {
    const outcome = { type: 'won', quantity: 13, total: 52_000 } as const
    const line = titleOf(view({ status: 'sold', hammerPrice: 4_000, allocations: [], outcome }), {
      status: 'won',
    })
    expect(line).toMatchObject({ title: 'You won 13 units', text: expect.stringMatching(/520[.,]00/) })
  })

  it('tells the leader of an uncalled lot that the lead is not enough, and why', () => {
    const lot = view({ status: 'scheduled', live: true, showsAdvanceBids: true, reserve: 'not_met' })
    expect(titleOf(lot, { status: 'winning' })).toMatchObject({
      title: 'You lead so far',
      text: 'The room and written bids compete when the lot is called. The reserve has not been met yet.',
    })
    expect(standingOf({ ...emptyLot, auction: lot }, 'May 4')?.text).toMatch(/^Live bidding starts May 4\./)
  })

  it('asks nobody to bid again whose written bid is above the price', () => {
    const lot = view({ status: 'scheduled', live: true, showsAdvanceBids: true, price: 16_000 })
    const you = { status: 'outbid', maxBid: 15_000 } as const
    expect(titleOf(lot, { ...you, writtenBid: 50_000 })?.title).toBe('Your written bid waits for the call')
    expect(titleOf(lot, { ...you, writtenBid: 16_000 })?.title).toBe('You have been outbid')
  })

  it('says what would be enough, and why leading may not be', () => {
    expect(titleOf(view({ askingBid: 2_050 }), { status: 'outbid' })?.text).toMatch(/20[.,]50/)
    expect(titleOf(view({ reserve: 'not_met' }), { status: 'winning' })?.text).toContain(
      'reserve has not been met',
    )
    expect(titleOf(view({ status: 'passed', bidCount: 3 }), { status: 'lost' })?.text).toContain('reserve')
    expect(standingOf(emptyLot)).toBeUndefined()
  })
})

describe('another timeline', () => {
  it('CLIENT23: nothing of what was known beside the auction stays in a restored house', () => {
    const { alias: _, ...known } = [
      { type: 'snapshot', auction: view({ seq: 3, you: { status: 'winning', maxBid: 9_000 } }) },
      { type: 'history', bids: [entry(placed(2, 'bidder-1', 1_000), true)] },
      { type: 'event', auction: view({ seq: 9 }), event: placed(9, 'bidder-1', 7_000) },
      { type: 'standing', you: { status: 'won', maxBid: 9_000 } },
    ].reduce((state, action) => lotReducer(state, action as LotAction), emptyLot as LotState)
    expect(known).toMatchObject({ you: { status: 'won', maxBid: 9_000 } })
    const auction = view({ seq: 4, epoch: 5 * epochsPerTimeline, you: { status: 'outbid', maxBid: 2_000 } })
    const restored = lotReducer(known as LotState, { type: 'snapshot', auction })
    expect(restored).toEqual({ ...emptyLot, auction, you: { status: 'outbid', maxBid: 2_000 } })
    const same = lotReducer(known as LotState, { type: 'snapshot', auction: view({ seq: 10 }) })
    expect(same.history).toHaveLength(2)
  })
})

describe('CLIENT21 what may have changed unseen', () => {
  const led: LotState = {
    ...emptyLot,
    auction: view({ price: 1_000, highBidder: 'bidder-1', bidCount: 1 }),
    you: { status: 'winning', maxBid: 2_000 },
    alias: 'bidder-1',
  }
  const stale = lotReducer(led, { type: 'stale', sinceMs: Date.UTC(2026, 10, 20, 18, 0, 5) })

  it('is not claimed: a lead is something past, with the time when it was known', () => {
    expect(standingOf(led)?.title).toBe('You are in the lead')
    expect(standingOf(stale)).toMatchObject({ tone: 'stale', title: 'Out of date' })
    expect(standingOf(stale)?.text).toMatch(/Last updated at .*05.* You were in the lead at that time\./)
    expect(headline(led.auction as AuctionView, isStale(led)).label).toBe('Current bid')
    expect(headline(stale.auction as AuctionView, isStale(stale)).label).toBe('Last known bid')
  })

  it('is claimed again once it is current', () => {
    expect(standingOf(lotReducer(stale, { type: 'current' }))?.title).toBe('You are in the lead')
  })

  it('does not include what has ended', () => {
    const sold = view({ status: 'sold', winner: 'bidder-1', hammerPrice: 1_000, price: 1_000 })
    const ended: LotState = { ...stale, auction: sold, you: { status: 'won' } }
    expect([isStale(ended), standingOf(ended)?.title]).toEqual([false, 'You won this lot'])
  })
})

describe('COMMIT8 a bid that is hidden from the house', () => {
  const you = { status: 'none', commitment: 'a'.repeat(64) } as const
  const hidden = view({ format: 'sealed', formatTerms: { revealForMs: 60_000, deposit: 5_000 }, you })
  function titleOf(...actions: readonly LotAction[]): string | undefined {
    const state = actions.reduce(lotReducer, emptyLot)
    return state.auction && hiddenLine(state.auction, state.you)?.title
  }

  it('is known again from a snapshot, and shown until it is revealed', () => {
    const snapshot = { type: 'snapshot', auction: hidden } as const
    expect(titleOf(snapshot)).toBe('Your bid is hidden')
    const event = { type: 'reveal_started', auctionId, seq: 2, epoch: 1, serverTime: 1, closesAt: 9 } as const
    const revealing = { type: 'event', auction: applyEvent(hidden, event), event } as const
    expect(titleOf(snapshot, revealing)).toBe('Your bid has not been revealed yet')
    const revealed = { type: 'standing', you: { status: 'none', maxBid: 2_000 } } as const
    expect(titleOf(snapshot, revealing, revealed)).toBe('Your bid has been revealed')
  })
})

it('forgets the withdrawn lot’s bids when a snapshot shows that its number was used again', () => {
  const bid = placed(2, 'a', 1_000)
  const late: LotAction = { type: 'history', bids: [entry(bid, true)] }
  const before = fed(emptyLot, { type: 'snapshot', auction: view() }, bid, late)
  expect(before).toMatchObject({ history: [{ seq: 2 }], alias: 'a' })
  const auction = view({ seq: 5, relistedSeq: 4 })
  expect(fed(before, { type: 'snapshot', auction }, late)).toEqual({ ...emptyLot, auction })
  const again = fed(before, { type: 'snapshot', auction }, placed(6, 'b', 1_000), {
    type: 'snapshot',
    auction,
  })
  expect(again.history).toMatchObject([{ seq: 6 }])
})
