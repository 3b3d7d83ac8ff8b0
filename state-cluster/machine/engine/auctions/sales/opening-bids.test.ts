import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { defaultIncrements, stepUp } from '../../../../../protocol/money.ts'
import { lot, Room } from '../../../testing/room.ts'
import type { TermsRecorded } from '../../ledger/events.ts'
import { replayAuction } from '../../ledger/replay.ts'
import type { AuctionTerms } from '../commands.ts'

const id = lot('1')
type Bids = readonly (readonly [string, number])[]

/** A lot that opens at 500.00, with these absentee bids. The increment is 10.00, and 25.00 from 1,000.00 on. */
function leave(bids: Bids, terms: Partial<AuctionTerms> = {}): Room {
  const room = new Room()
  room.ask({ type: 'open_ledger', seed: 'seed' })
  room.lot('1', { openingBid: 50_000, opensAtMs: room.atMs + 60_000, ...terms })
  for (const [bidder, amount] of bids) {
    room.enter(bidder)
    room.accept(bidder, amount, 'max', id)
  }
  return room
}

function open(room: Room): { leader: string | undefined; price: number | undefined } {
  room.restart().clerk('open_lot', '1')
  room.check()
  const { highBidder, price } = room.state.auctions.get(id as never) ?? {}
  return { leader: highBidder?.id, price }
}

describe('ABSENT3: absentee bids are resolved together', () => {
  it.each<[string, Record<string, number>, Partial<AuctionTerms>, string, number]>([
    ['the highest is less than a step ahead', { ann: 100_000, bob: 99_000, cy: 102_000 }, {}, 'cy', 102_000],
    ['the second is below the first asking bid', { ann: 90_000, bob: 50_500 }, {}, 'ann', 51_500],
    ['all are at the opening bid', { ann: 50_000, bob: 50_000, cy: 50_000 }, {}, 'ann', 50_000],
    ['two are just above the reserve', { ann: 70_100, bob: 70_500 }, { reserve: 70_000 }, 'bob', 70_500],
    ['only the highest meets the reserve', { ann: 90_000, bob: 60_000 }, { reserve: 70_000 }, 'ann', 70_000],
    [
      'two are on one rung of the ladder',
      { ann: 100_000, bob: 102_000 },
      { bidsOnLadder: true },
      'bob',
      100_000,
    ],
  ])('%s', (_, bids, terms, leader, price) => {
    expect(open(leave(Object.entries(bids), terms))).toEqual({ leader, price })
  })

  it('the highest leads at the price that the second sets; every bid is in the history, and the ledger agrees', async () => {
    const amount = fc.integer({ min: 100, max: 112 }).map((units) => units * 500)
    const increments = defaultIncrements('USD')
    await fc.assert(
      fc.property(fc.array(amount, { minLength: 1, maxLength: 6 }), fc.option(amount), (amounts, reserve) => {
        const bids = amounts.map((one, at) => [`b${at}`, one] as const)
        const room = leave(bids, reserve === null ? {} : { reserve })
        const [[leader, highest] = ['', 0], second] = [...bids].sort((x, y) => y[1] - x[1])
        const bySecond = second
          ? Math.min(highest, stepUp({ increments, bidsOnLadder: false }, second[1]))
          : 50_000
        const price = reserve !== null && highest >= reserve ? Math.max(bySecond, reserve) : bySecond
        expect(open(room)).toEqual({ leader, price })
        expect(room.view(id).bidCount).toBe(bids.length)
        for (const [bidder, maxBid] of bids) {
          expect(room.standing(bidder, id)).toEqual({
            status: bidder === leader ? 'winning' : 'outbid',
            maxBid,
          })
          const told = room.events.filter((event) => 'bidderId' in event && event.bidderId === bidder)
          expect(told.map(({ type }) => type)).toEqual([bidder === leader ? 'leading' : 'outbid'])
        }
        const terms = room.state.past.eventsOf('dossier', id).find(({ type }) => type === 'terms_recorded')
        const events = room.state.past.eventsOf('auction', id)
        expect(replayAuction(terms as TermsRecorded, events)).toMatchObject({
          ok: true,
          bidCount: bids.length,
        })
      }),
    )
  })

  it('an unchanged amount keeps its time; a changed or withdrawn one does not', () => {
    const tied = (...later: number[]): Room =>
      leave([['ann', 60_000], ['bob', 60_000], ...later.map((amount) => ['ann', amount] as const)])
    expect(open(tied(60_000)).leader).toBe('ann')
    expect(open(tied(70_000, 60_000)).leader).toBe('bob')
    const room = tied()
    room.withdraw('ann', id)
    room.accept('ann', 60_000, 'max', id)
    expect(open(room).leader).toBe('bob')
  })

  it.each<[string, (room: Room) => unknown, string, number]>([
    ['withdrawn', (room) => room.withdraw('cy', id), 'bob', 61_000],
    ['by a blocked bidder', (room) => room.admit('cy', 'blocked'), 'bob', 61_000],
    [
      'above a limit that is now below the opening bid',
      (room) => room.admit('cy', 'approved', 1),
      'bob',
      61_000,
    ],
    [
      'above a limit that is now below the second',
      (room) => room.admit('cy', 'approved', 65_000),
      'bob',
      66_000,
    ],
    ['above a limit that is still the highest', (room) => room.admit('cy', 'approved', 70_500), 'cy', 70_500],
  ])('the highest bid is %s', (_, change, leader, price) => {
    const room = leave(Object.entries({ cy: 90_000, ann: 60_000, bob: 70_000 }))
    change(room)
    expect(open(room)).toEqual({ leader, price })
  })

  it('retracting the last bid takes back the highest one', () => {
    const room = leave(Object.entries({ cy: 90_000, ann: 60_000, bob: 70_000 }))
    open(room)
    expect(room.clerk('retract_bid', '1')).toMatchObject({ ok: true })
    expect(room.view(id)).toMatchObject({ price: 61_000, highBidder: 'bidder-3' })
    room.check()
  })
})
