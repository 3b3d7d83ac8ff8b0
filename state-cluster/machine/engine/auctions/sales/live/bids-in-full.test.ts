/** The rungs in these tests are $240 and $260. */
import { describe, expect, it } from 'vitest'
import { featureNumbers } from '../../../../core/feature-numbers.ts'
import { id, paddles, Saleroom } from '../../../../testing/saleroom.ts'
import { splitSecrets } from '../../../ledger/events.ts'
import type { AuctionTerms } from '../../commands.ts'
import type { SaleTerms } from '../commands.ts'

const hidesBids = { showsAdvanceBids: undefined } as unknown as Partial<SaleTerms>

describe.each([
  ['with advance bids', {}],
  ['with absentee bids', hidesBids],
])('a written bid between two rungs, %s', (_, ofSale) => {
  const openRoom = (ofLot: Partial<AuctionTerms> = {}): Saleroom => new Saleroom(ofLot, ofSale)

  it('BID14: beats a lower bid from the room, and loses to the next rung', () => {
    const room = openRoom()
    room.write('ann', 255)
    room.restart().send('open_lot')
    room.takeFromRoom(250)
    expect(room.lead).toEqual(['ann', 255])

    room.leave('bob', 260)
    expect(room.lead).toEqual(['bob', 260])
    room.expectSound()
  })

  it.each([
    { written: 250, reserve: 250, price: 250 },
    { written: 255, reserve: 250, price: 255 },
    { written: 265, reserve: 250, price: 260 },
    { written: 245, reserve: 250, price: 100 },
  ])('RESERVE1: of $written against a reserve of $reserve opens at $price', ({ price, reserve, written }) => {
    const room = openRoom({ reserve: reserve * 100 })
    room.write('ann', written)
    room.send('open_lot')
    expect(room.lead).toEqual(['ann', price])
    expect(room.send('hammer_lot').ok).toBe(written >= reserve)
    room.expectSound()
  })

  it('EDIT5: meets a reserve that is lowered to it', () => {
    const room = openRoom({ reserve: 40_000 })
    room.write('ann', 250)
    room.send('open_lot')
    room.restart().send('edit_auction', { patch: { reserve: 25_000 }, reason: 'The seller agreed' })
    expect(room.lead).toEqual(['ann', 250])
    room.expectSound()
  })

  it('BID14: beats a higher online maximum, which stays on its rung', () => {
    const room = openRoom()
    room.leave('bob', 259)
    room.write('ann', 245)
    room.send('open_lot')
    expect(room.lead).toEqual(['ann', 245])
    room.expectSound()
  })

  it("LIVE8: counts instead of its bidder's own maximum, if that is rounded below it", () => {
    const room = openRoom()
    room.leave('ann', 259)
    room.write('ann', 255)
    room.send('open_lot')
    room.takeFromRoom(250)
    expect(room.lead).toEqual(['ann', 255])
    room.expectSound()
  })

  it('UNDO1: still counts in full, and meets the reserve, when the bids around it are removed', () => {
    const room = openRoom({ reserve: 25_000 })
    room.write('cy', 200)
    room.write('ann', 255)
    room.send('open_lot')
    room.leave('bob', 300)
    room.restart().send('remove_bids', { bidderId: 'cy' })
    room.send('remove_bids', { bidderId: 'bob' })
    expect([room.lead, room.standing('ann', id)?.maxBid]).toEqual([['ann', 255], 25_500])
    room.expectSound()
  })

  it('LIVE15: is marked only in the secret part of the ledger', () => {
    const room = openRoom()
    room.write('ann', 255)
    room.send('open_lot')
    const bid = room.events.find(({ type }) => type === 'bid_placed') ?? expect.fail()
    const { amount, open, party } = splitSecrets(bid)
    expect(amount).toEqual({ amount: 25_500, kind: 'max', inFull: true })
    expect(JSON.stringify([open, party])).not.toMatch(/inFull|via|written/)
  })

  it('BID14: is rounded without the feature `counted_book`', () => {
    const room = openRoom()
    const { group } = room.state
    group.features = group.features.filter((feature) => feature !== featureNumbers.counted_book)
    room.write('ann', 255)
    room.send('open_lot')
    room.takeFromRoom(250)
    expect(room.lead).toEqual(['room', 250])
    expect(room.audit()).toMatchObject({ ok: true })
  })
})

it('RESERVE1: a written bid that is entered after the call meets a reserve between two rungs', () => {
  const room = new Saleroom({ reserve: 25_000 })
  room.send('open_lot')
  room.write('ann', 250)
  expect(room.lead).toEqual(['ann', 250])
  room.expectSound()
})

it('BID14: on a timed lot with a ladder, written and floor bids count in full too', () => {
  const timed = { mode: 'silent', opensAtMs: undefined, ...hidesBids } as unknown as Partial<SaleTerms>
  const room = new Saleroom(
    {
      bidsOnLadder: true,
      increments: [{ from: 0, step: 2_000 }],
      usesHouseIncrements: undefined,
    } as unknown as Partial<AuctionTerms>,
    timed,
  )
  room.write('ann', 255)
  room.send('place_floor_bid', { paddle: paddles.bob, amount: 25_000 })
  expect(room.lead).toEqual(['ann', 255])

  room.send('place_floor_bid', { paddle: paddles.bob, amount: 27_000 })
  expect(room.lead).toEqual(['bob', 270])
  room.expectSound()
})
