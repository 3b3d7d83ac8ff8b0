import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { AuctionId, GroupId, SubjectId } from '../../../../protocol/ids.ts'
import type { Command } from '../../core/domain.ts'
import { lot, Room } from '../../testing/room.ts'
import { viableBids } from './viable-bids.ts'

function openRoom(): Room {
  const room = new Room()
  room.enter('ann', 'ben')
  room.admit('cy', 'approved', 3_000)
  room.lot('1', { buyNow: 5_000 })
  room.lot('2', { multiplier: 4 })
  room.lot('3', { opensAtMs: room.atMs + 30_000, durationMs: 30_000 })
  room.auction('tender', { format: 'reverse', openingBid: 4_000 })
  return room
}

const anyBid = fc.record({
  type: fc.constantFrom('place_bid', 'place_bid', 'buy_now'),
  bidder: fc.constantFrom('ann', 'ben', 'cy', 'sam', 'stranger'),
  auctionId: fc.constantFrom(...([lot('1'), lot('2'), lot('3'), 'tender', 'unknown'] as AuctionId[])),
  amount: fc.constantFrom(1, 500, 1_000, 2_000, 6_000),
  kind: fc.constantFrom('max', 'exact'),
  seen: fc.constantFrom({}, {}, { multiplier: 4 }, { version: 2 }),
})

it('FAIR18 a bid is viable exactly if it would be accepted', async () => {
  const acceptedOn = new Set<string>()
  const agrees = fc.property(fc.array(anyBid, { minLength: 30 }), (bids) => {
    const room = openRoom()
    for (const { bidder, ...fields } of bids) {
      const bid = { ...fields, ...room.by(bidder) }
      const args = { groupId: 0 as GroupId, bids: [{ ...bid, ...bid.seen }] }
      const [isViable] = viableBids.run([room.group.source], args)
      expect(room.ask(bid as Command).ok).toBe(isViable)
      if (isViable) acceptedOn.add(bid.auctionId)
    }
  })
  await fc.assert(agrees, { numRuns: 40 })
  expect(acceptedOn.size).toBe(4)
})

it('FAIR18 a bid counts only if its lot is due within a minute', () => {
  const room = new Room()
  room.enter('ann')
  room.lot('1', { durationMs: 59_000 })
  room.lot('2', { durationMs: 3_600_000 })
  const bid = { type: 'place_bid', amount: 2_000, ...room.by('ann') } as const
  const bids = [lot('1'), lot('2')].map((auctionId) => ({ ...bid, auctionId }))
  expect(viableBids.run([room.group.source], { groupId: 0 as GroupId, bids })).toEqual([true, false])
})

it('FAIR18 nothing counts that a blocked bidder sends', () => {
  const room = new Room()
  room.enter('ann')
  room.lot('1', { durationMs: 59_000 })
  room.accept('ann', 2_000, 'max', lot('1'))
  const types = ['place_bid', 'withdraw_bid', 'lower_maximum', 'reveal_bid'] as const
  const bids = types.map((type) => ({ type, auctionId: lot('1'), amount: 3_000, ...room.by('ann') }))
  const check = () => viableBids.run([room.group.source], { groupId: 0 as GroupId, bids })
  expect(check()).not.toContain(false)

  room.ask({
    type: 'block_bidder',
    ...room.by('op'),
    bidderId: 'ann' as SubjectId,
    isBlocked: true,
    isAct: true,
  })
  expect(check()).not.toContain(true)
})
