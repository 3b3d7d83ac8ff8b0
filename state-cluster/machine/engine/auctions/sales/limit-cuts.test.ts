import { describe, expect, it } from 'vitest'
import { isPublic } from '../../../core/streams.ts'
import { belowReserve } from '../../../office/billing/resale/below-reserve.ts'
import { LimitRoom, on } from '../../../testing/held-limits.ts'
import { saleId } from '../../../testing/room.ts'
import { paddles, Saleroom } from '../../../testing/saleroom.ts'

const listNotices = (room: Saleroom, wanted: string): string[] =>
  room
    .outbox()
    .flatMap(({ auctionId, kind, recipient }) => (kind === wanted ? `${recipient} ${auctionId}` : []))

describe('a spending limit', () => {
  it('PADDLE12: cuts the other maximums when a lot is won, and tells the bidder', () => {
    const room = new LimitRoom()
    room.bidOn(2, 'cy', 900)
    room.winLiveLot(820)
    expect(room.standing('cy', on(2).auctionId)).toEqual({
      status: 'winning',
      maxBid: 18_000,
      isCapped: true,
    })
    expect(listNotices(room, 'MAXIMUM_CUT')).toEqual([`cy ${on(2).auctionId}`])

    room.restart().bidOn(2, 'bob', 800)
    expect(room.view(on(2).auctionId).price).toBe(19_000)
    expect(room.closeAndAudit(2)).toBe(true)
    expect(room.paddle('cy')?.won).toBe(82_000)
    room.check()
  })

  it('PADDLE12: lets only one of two maximums use what is left', () => {
    const room = new LimitRoom()
    room.bidOn(2, 'cy', 400)
    room.bidOn(3, 'cy', 400)
    room.winLiveLot(600)
    expect([room.findMaximum(2), room.findMaximum(3)]).toEqual([300, 300])

    room.bidOn(2, 'bob', 275)
    room.bidOn(3, 'bob', 275)
    expect([room.findMaximum(2), room.findMaximum(3)]).toEqual([300, 100])
    expect([room.closeAndAudit(2), room.closeAndAudit(3)]).toEqual([true, true])
    expect(room.paddle('cy')?.won).toBe(90_000)
    room.check()
  })

  it('PADDLE12: leaves a maximum alone if its paddle only led another lot for a while', () => {
    const room = new LimitRoom()
    room.bidOn(2, 'cy', 900)
    room.leadLiveLot(700)
    room.bidOn(2, 'bob', 200)
    expect(room.bidOn(2, 'bob', 150).ok).toBe(false)
    room.takeFromRoom(750)
    room.bidOn(2, 'bob', 600)
    expect(room.standing('cy', on(2).auctionId)).toEqual({ status: 'winning', maxBid: 90_000 })
  })

  it('PADDLE12: cuts after a sale on paper, and never below the price', () => {
    const room = new LimitRoom()
    room.bidOn(2, 'cy', 900)
    room.bidOn(2, 'bob', 275)
    expect(room.send('enter_paper_result', { paddle: paddles.cy, amount: 70_000 }).ok).toBe(true)
    expect(room.findMaximum(2)).toBe(300)
    expect(room.closeAndAudit(2)).toBe(true)
  })

  it('PADDLE12: holds when a lower reserve would raise the price', () => {
    const room = new LimitRoom({ reserve: 95_000 })
    room.bidOn(2, 'cy', 900)
    room.leadLiveLot(700)
    expect(room.send('edit_auction', { ...on(2), patch: { reserve: 80_000 }, reason: 'Agreed' }).ok).toBe(
      true,
    )
    expect([room.view(on(2).auctionId).price, room.findMaximum(2)]).toEqual([10_000, 300])
    expect(room.closeAndAudit(2)).toBe(true)
  })

  it('PADDLE12: cuts a sealed bid at the close', () => {
    const room = new LimitRoom({ format: 'sealed' })
    room.bidOn(2, 'cy', 900)
    room.bidOn(2, 'bob', 500)
    room.winLiveLot(820)
    expect(room.closeAndAudit(2)).toBe(true)
    expect([room.paddle('cy')?.won, room.paddle('bob')?.won]).toEqual([82_000, 50_000])
    room.check()
  })

  it('PADDLE12: no removal of bids brings back a maximum that was cut twice, and then lowered', () => {
    const room = new LimitRoom()
    room.lot('4', { openingBid: 10_000, usesHouseIncrements: true })
    room.bidOn(2, 'cy', 900)
    room.winLiveLot(300)
    room.bidOn(2, 'bob', 150)
    room.winLiveLot(300, 4)
    expect(room.findMaximum(2)).toBe(400)
    expect(room.send('lower_maximum', { ...on(2), amount: 30_000 }, 'cy').ok).toBe(true)

    room.bidOn(2, 'ann', 500)
    expect(room.restart().send('remove_bids', { ...on(2), bidderId: 'ann', reason: 'A mistake' }).ok).toBe(
      true,
    )
    room.bidOn(2, 'di', 350)
    expect(room.view(on(2).auctionId).price).toBe(32_500)
    expect(room.closeAndAudit(2)).toBe(true)
    room.check()
  })

  it('PADDLE12: publishes the same events whether or not it has cut a maximum', () => {
    const [kept, cut] = [150, 900].map((maximum) => {
      const room = new LimitRoom()
      room.bidOn(2, 'cy', maximum)
      room.winLiveLot(820)
      const events = room.events.map((event) =>
        isPublic(event) ? { ...event, secret: undefined } : event.type,
      )
      return { events, exposure: room.paddle('cy')?.publicExposure }
    })
    expect(cut).toEqual(kept)
  })
})

describe('the book before the call', () => {
  const listBelowReserve = (room: Saleroom, withBook: { readonly withBook?: true } = { withBook: true }) =>
    belowReserve.run([room.group.source], { saleId, ...withBook }).lots

  it('RESALE10: takes a lot off the list below the reserve, as far as the limit allows', () => {
    const room = new Saleroom({ reserve: 40_000 })
    room.leave('ann', 150)
    room.write('cy', 500)
    expect(listBelowReserve(room)).toEqual([])

    room.admit('cy', 'approved', 35_000)
    expect(listBelowReserve(room)).toMatchObject([
      { price: 10_000, writtenBid: 35_000, bidder: { bidderId: 'ann' } },
    ])
    room.admit('cy', 'blocked')
    expect(listBelowReserve(room).map(({ writtenBid }) => writtenBid)).toEqual([undefined])
  })

  it('RESALE10: puts a lot on that list, but only for staff who may read the book', () => {
    const room = new Saleroom({ reserve: 40_000 })
    room.write('cy', 300)
    expect(listBelowReserve(room)).toMatchObject([
      { price: 10_000, writtenBid: 30_000, bidder: { bidderId: 'cy' } },
    ])
    expect(listBelowReserve(room, {})).toEqual([])
  })

  it('ADVANCE8: an outbid bidder gets a notice when the price reaches their written bid', () => {
    const room = new Saleroom()
    const findNoticedPrice = (): number | undefined =>
      room.outbox().findLast(({ kind, recipient }) => kind === 'OUTBID' && recipient === 'cy')?.price
    room.leave('cy', 150)
    room.write('cy', 300)
    room.leave('ann', 500)
    room.leave('bob', 200)
    expect(findNoticedPrice()).toBe(16_000)

    room.leave('bob', 280)
    expect(findNoticedPrice()).toBe(30_000)
  })
})
