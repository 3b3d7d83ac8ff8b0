import { describe, expect, it } from 'vitest'
import { Random } from '../../../../../lib/runtime/random.ts'
import type { Reply } from '../../../core/domain.ts'
import { isPublic } from '../../../core/streams.ts'
import { belowReserve } from '../../../office/billing/resale/below-reserve.ts'
import { LimitRoom, on } from '../../../testing/held-limits.ts'
import { saleId } from '../../../testing/room.ts'
import { guests, paddles, Saleroom } from '../../../testing/saleroom.ts'
import type { TermsRecorded } from '../../ledger/events.ts'
import { replayAuction } from '../../ledger/replay.ts'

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
    // Cy has lost lot 3, so its price no longer counts against lot 2.
    expect([room.findMaximum(2), room.findMaximum(3)]).toEqual([400, 100])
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

  it('PADDLE12: takes nothing from a silent lot for a lead on the lot that is being called', () => {
    const room = new LimitRoom()
    room.bidOn(2, 'cy', 900)
    room.write('cy', 800)
    room.leave('ann', 700)
    room.send('open_lot')
    room.bidOn(2, 'bob', 300)
    expect(room.standing('cy', on(2).auctionId)).toEqual({ status: 'winning', maxBid: 90_000 })

    room.send('hammer_lot')
    expect(room.findMaximum(2)).toBe(325)
    expect(room.closeAndAudit(2)).toBe(true)
  })

  it('PADDLE12: marks a secret absentee bid that is cut at the call', () => {
    const room = new LimitRoom({}, { showsAdvanceBids: false })
    room.lot('4', { openingBid: 10_000, usesHouseIncrements: true })
    room.bidOn(4, 'cy', 900)
    room.winLiveLot(820)
    room.send('open_lot', on(4))
    expect(room.standing('cy', on(4).auctionId)).toEqual({
      status: 'winning',
      maxBid: 18_000,
      isCapped: true,
    })
    expect(room.closeAndAudit(4)).toBe(true)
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
    room.admit('cy', 'approved', 30_000)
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
      room.send('close_auction', on(2))
      const events = room.events.map((event) =>
        isPublic(event) ? { ...event, secret: undefined } : event.type,
      )
      return { events, exposure: room.paddle('cy')?.publicExposure }
    })
    expect(cut).toEqual(kept)
  })
})

describe('a cut maximum', () => {
  const buildCutRoom = (): LimitRoom => {
    const room = new LimitRoom()
    room.bidOn(2, 'cy', 900)
    room.hammerToCy(820)
    expect(room.findMaximum(2)).toBe(180)
    return room.restart()
  }

  const undoings: Record<string, (room: LimitRoom) => Reply> = {
    'the lot is reopened': (room) => room.send('reopen_lot'),
    'the purchase is cancelled': (room) => room.changePurchase('cancel_purchase'),
    'the purchase is moved': (room) => room.changePurchase('correct_purchase', { paddle: paddles.ann }),
    'the price is lowered': (room) => room.changePurchase('correct_purchase', { price: 8_200 }),
    'the limit is raised': (room) => room.admit('cy', 'approved', 200_000),
    'the limit is removed': (room) => room.admit('cy', 'approved'),
  }

  it.each(Object.entries(undoings))('PADDLE12: comes back when %s', (_, undo) => {
    const room = buildCutRoom()
    expect(undo(room).ok).toBe(true)
    expect(room.standing('cy', on(2).auctionId)).toEqual({ status: 'winning', maxBid: 90_000 })
    expect(listNotices(room, 'MAXIMUM_RESTORED')).toEqual([`cy ${on(2).auctionId}`])

    room.bidOn(2, 'bob', 200)
    expect(room.standing('cy', on(2).auctionId).status).toBe('winning')
    expect(room.closeAndAudit(2)).toBe(true)
    room.check()
  })

  it("PADDLE12: comes back when the sale's limit is raised", () => {
    const room = new LimitRoom({}, { limit: 100_000 })
    room.admit('cy', 'approved')
    room.bidOn(2, 'cy', 900)
    room.hammerToCy(820)
    expect(room.send('edit_sale', { saleId, patch: { limit: 200_000 }, reason: 'Agreed' }).ok).toBe(true)
    expect(room.findMaximum(2)).toBe(900)
  })

  it('PADDLE12: comes back as far as the limit allows, also after it has held a rival off', () => {
    const room = buildCutRoom()
    room.bidOn(2, 'bob', 180)
    room.changePurchase('correct_purchase', { price: 50_000 })
    expect(room.standing('cy', on(2).auctionId)).toEqual({
      status: 'winning',
      maxBid: 50_000,
      isCapped: true,
    })

    room.bidOn(2, 'ann', 400)
    room.bidOn(2, 'di', 450)
    room.send('remove_bids', { ...on(2), bidderId: 'di', reason: 'A mistake' })
    expect(room.view(on(2).auctionId).price).toBe(42_500)
    expect(room.closeAndAudit(2)).toBe(true)
    room.check()
  })

  it('PADDLE12: comes back for an outbid bidder only if they lead again', () => {
    const room = buildCutRoom()
    room.bidOn(2, 'bob', 200)
    room.send('reopen_lot')
    expect(room.standing('cy', on(2).auctionId)).toEqual({ status: 'outbid', maxBid: 18_000, isCapped: true })

    room.send('retract_bid', on(2))
    expect(room.findMaximum(2)).toBe(900)
    expect(room.closeAndAudit(2)).toBe(true)
  })

  it('PADDLE12: stays as its bidder has lowered it', () => {
    const room = buildCutRoom()
    room.send('lower_maximum', { ...on(2), amount: 15_000 }, 'cy')
    room.send('reopen_lot')
    expect(room.findMaximum(2)).toBe(150)
    expect(room.closeAndAudit(2)).toBe(true)
  })

  it('PADDLE12: stays cut if it would meet a reserve that was lowered meanwhile', () => {
    const room = new LimitRoom({ reserve: 95_000 })
    room.bidOn(2, 'cy', 900)
    room.hammerToCy(820)
    room.send('edit_auction', { ...on(2), patch: { reserve: 80_000 }, reason: 'Agreed' })
    room.send('reopen_lot')
    expect(room.standing('cy', on(2).auctionId)).toMatchObject({ maxBid: 18_000, isCapped: true })
    expect(room.closeAndAudit(2)).toBe(true)
  })

  it('PADDLE12: fails the audit if it comes back higher than it was bid', () => {
    const room = buildCutRoom()
    room.send('reopen_lot')
    room.send('close_auction', on(2))

    const events = room.events
      .filter((event) => (Object(event).auctionId ?? Object(event).object) === on(2).auctionId)
      .map((event) =>
        event.type === 'limits_applied'
          ? { ...event, changes: event.changes.map((change) => ({ ...change, restoredTo: 95_000 })) }
          : event,
      )
    const [terms] = room.state.past.eventsOf('dossier', on(2).auctionId)
    expect(replayAuction(terms as TermsRecorded, events)).toMatchObject({
      fault: expect.stringContaining('PADDLE12'),
    })
  })

  it('PADDLE12: agrees with the audit after any mix of limits, links and corrections', () => {
    let restored = 0
    for (let seed = 1; seed <= 60; seed++) {
      const random = new Random(seed)
      const room = new LimitRoom(seed % 3 === 0 ? { reserve: 70_000 } : {})
      room.bidOn(2, 'cy', 500)
      room.bidOn(3, 'cy', 500)
      for (let step = 0; step < 40; step++) actAtRandom(room, random)

      restored += listNotices(room, 'MAXIMUM_RESTORED').length
      room.check()
      expect([room.closeAndAudit(2), room.closeAndAudit(3)], `seed ${seed}`).toEqual([true, true])
    }
    expect(restored).toBeGreaterThan(20)
  })
})

function actAtRandom(room: LimitRoom, random: Random): void {
  const number = 2 + random.below(2)
  const guest = random.pick(guests)
  const dollars = 100 + 5 * random.below(120)
  const ofLot = { ...on(number), amount: dollars * 100, reason: 'A mistake' }
  const nearPrice = (room.view(on(number).auctionId).price ?? 10_000) / 100 + 10 * random.below(5)

  const acts: (() => unknown)[] = [
    () => room.bidOn(number, 'cy', dollars),
    () => room.bidOn(number, guest, nearPrice),
    () => room.bidOn(number, guest, nearPrice),
    () => room.write(random.pick(['cy', guest]), dollars, 'written', on(number)),
    () => room.admit('cy', 'approved', dollars * 100),
    () => room.admit('cy', 'approved', dollars * 400),
    () => room.hammerToCy(dollars),
    () => room.send('reopen_lot'),
    () => room.send('retract_bid', ofLot),
    () => room.send('remove_bids', { ...ofLot, bidderId: guest }),
    () => room.send('lower_maximum', ofLot, 'cy'),
    () => room.send('edit_auction', { ...ofLot, patch: { reserve: dollars * 100 } }),
    () => room.sendToBook(random.pick(['link_paddles', 'unlink_paddle']), { bidderId: 'di', intoId: 'cy' }),
    () => room.restart(),
  ]
  random.pick(acts)()
}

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
      { price: 35_000, isOnBook: true, bidder: { bidderId: 'cy' } },
    ])
    room.admit('cy', 'blocked')
    expect(listBelowReserve(room)).toMatchObject([{ price: 10_000, bidder: { bidderId: 'ann' } }])
  })

  it('RESALE10: puts a lot on that list, but only for staff who may read the book', () => {
    const room = new Saleroom({ reserve: 40_000 })
    room.write('cy', 300)
    expect(listBelowReserve(room)).toMatchObject([
      { price: 30_000, isOnBook: true, bidder: { bidderId: 'cy' } },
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
