import { describe, expect, it } from 'vitest'
import type { AuctionId } from '../../../../../../protocol/ids.ts'
import { isPublic } from '../../../../core/streams.ts'
import { lot, saleId } from '../../../../testing/room.ts'
import { startMs } from '../../../../testing/sale.ts'
import { dayMs, type Guest, id, paddles, Saleroom } from '../../../../testing/saleroom.ts'
import { buildRates, WholeSaleRoom } from '../../../../testing/whole-sale.ts'
import { bySchedule } from '../../commands.ts'
import { biddersPage } from '../../views.ts'

const on = (number: number): { auctionId: AuctionId } => ({ auctionId: lot(`${number}`) as AuctionId })

function addLots(room: Saleroom, last: number): void {
  for (let number = 2; number <= last; number++)
    room.lot(`${number}`, { openingBid: 10_000, usesHouseIncrements: true })
}

const listBook = ({ state }: Saleroom): string[] =>
  (state.auctions.get(id)?.bidders ?? []).flatMap(({ onLot }) => onLot?.written?.kind ?? [])

describe('a written bid', () => {
  it('ADVANCE3: leaves the price alone until the call, and a cover bid waits until it is released', () => {
    const room = new Saleroom()
    room.leave('ann', 400)
    room.write('cy', 260)
    room.write('di', 600, 'telephone')
    expect(room.lead).toEqual(['ann', 100])
    expect(room.send('execute_written_bid', { paddle: paddles.di })).toMatchObject({
      code: 'auction_not_open',
    })

    room.restart().send('open_lot')
    expect(room.lead).toEqual(['ann', 280])
    room.send('execute_written_bid', { paddle: paddles.di })
    expect(room.lead).toEqual(['di', 420])
    room.send('restart_lot')
    expect(room.lead).toEqual(['ann', 280])
    room.expectSound()
  })

  it("ADVANCE3: is changed or withdrawn without touching its bidder's own maximum", () => {
    const room = new Saleroom()
    room.leave('ann', 400)
    expect(room.write('ann', 900).ok).toBe(true)
    expect(room.write('ann', 200, 'written', { mayLower: true }).ok).toBe(true)
    expect(room.withdrawWritten('ann').ok).toBe(true)
    room.leave('bob', 150)
    room.send('open_lot')
    expect([room.lead, room.standing('ann', id)?.maxBid]).toEqual([['ann', 160], 40_000])
    room.expectSound()
  })

  it('ADVANCE3: loses a tie with an online bid, and wins one with a later written bid', () => {
    const room = new Saleroom()
    room.write('cy', 300)
    room.leave('ann', 300)
    room.send('open_lot')
    expect(room.lead).toEqual(['ann', 300])
    room.expectSound()

    const written = new Saleroom()
    written.leave('bob', 150)
    written.write('cy', 300)
    written.write('bob', 300)
    written.send('open_lot')
    expect(written.lead).toEqual(['cy', 300])
    written.expectSound()
  })

  it('ADVANCE3: within its own maximum keeps the premium, even if the clerk bids from the book', () => {
    const room = new Saleroom({}, { charges: buildRates(10) })
    room.leave('ann', 400)
    room.edit({ charges: buildRates(30) })
    room.finishTask()
    room.write('ann', 200)
    room.send('open_lot')
    expect(room.view(id).bidCount).toBe(1)

    expect(room.send('execute_written_bid', { paddle: paddles.ann }).ok).toBe(true)
    room.takeFromRoom(360)
    room.send('hammer_lot')
    expect(room.events.find(({ type }) => type === 'sale_made')).toMatchObject({
      charged: { premium: 3_800 },
    })
    room.expectSound()
  })

  it('ADVANCE3: is placed at the call once the opening bid is lowered to it, or its lot has become silent', () => {
    const room = new Saleroom()
    room.beforeWaitingBook(() => room.write('cy', 80))
    room.write('bob', 60)
    room.send('edit_auction', { patch: { openingBid: 5_000 } })
    expect(room.view(id).bidCount).toBe(0)
    room.send('open_lot')
    expect(room.lead).toEqual(['cy', 65])
    room.expectSound()

    const times = { opensAtMs: startMs + dayMs, closesAtMs: startMs + 2 * dayMs }
    const moved = new Saleroom(
      {},
      { sections: [{ id: 'tables', title: 'Tables', mode: 'silent', ...times }] },
    )
    moved.write('cy', 300)
    expect(moved.send('edit_auction', { patch: { section: 'tables' } }).ok).toBe(true)
    moved.send('open_lot')
    expect(moved.lead).toEqual(['cy', 100])
  })

  it('ADVANCE4: stays on the book when its bidder lowers their own maximum', () => {
    const room = new Saleroom({}, { allowsLowerMaximum: true })
    room.leave('ann', 4_000)
    room.write('ann', 600)
    room.send('lower_maximum', { amount: 20_000 }, 'ann')
    room.send('open_lot')
    expect(room.standing('ann', id)).toMatchObject({ maxBid: 60_000 })
    room.expectSound()
  })
})

it('UNDO2: removing bids also takes the written bid of a joined record off the book', () => {
  const room = new Saleroom()
  room.leave('ann', 400)
  room.write('di', 600)
  expect(room.onBook('link_paddles', { bidderId: 'di', intoId: 'ann' }).ok).toBe(true)
  expect(room.send('remove_bids', { bidderId: 'ann', reason: 'At her request' }).ok).toBe(true)
  room.send('open_lot')
  expect([listBook(room), room.lead]).toEqual([[], [undefined, 0]])
  room.expectSound()
})

describe('a spending limit', () => {
  it('ADVANCE7: holds over written bids on six lots', () => {
    const room = new Saleroom()
    addLots(room, 6)
    room.admit('cy', 'approved', 100_000)
    const numbers = [1, 2, 3, 4, 5, 6]
    for (const number of numbers) room.write('cy', 400, 'written', on(number))

    for (const number of numbers) {
      room.send('open_lot', on(number))
      room.send('place_floor_bid', { ...on(number), paddle: paddles.bob, amount: 38_000 })
      room.send('hammer_lot', on(number))
    }
    expect(room.paddle('cy')?.won).toBe(80_000)
    room.check()
  })

  function winOtherLot(maximum: number): Saleroom {
    const room = new Saleroom()
    addLots(room, 2)
    room.admit('cy', 'approved', 100_000)
    room.write('cy', 900, 'written', on(2))
    room.leave('cy', maximum)
    room.send('open_lot', on(2))
    room.send('place_floor_bid', { ...on(2), paddle: 0, amount: 70_000 })
    room.send('hammer_lot', on(2))
    room.send('open_lot')
    return room
  }

  it("ADVANCE7: cuts the leader's advance maximum at the call, and no correction brings it back", () => {
    const room = winOtherLot(900)
    expect(room.paddle('cy')?.won).toBe(75_000)
    expect(room.standing('cy', id)).toMatchObject({ status: 'winning', maxBid: 24_000, isCapped: true })
    expect(room.events.findLast(({ type }) => type === 'leading')).toMatchObject({
      auctionId: id,
      bidderId: 'cy',
    })

    room.restart().takeFromRoom(300)
    room.send('restart_lot')
    room.takeFromRoom(260)
    expect(room.lead).toEqual(['room', 260])
    room.send('hammer_lot', { paddle: paddles.bob })
    room.expectSound()
  })

  it('ADVANCE7: leaves no mark on a new lot that takes the number', () => {
    const room = winOtherLot(900)
    room.send('cancel_auction')
    expect(room.lot('1', { openingBid: 10_000, usesHouseIncrements: true }).ok).toBe(true)
    room.leave('cy', 240)
    expect(room.standing('cy', id)).toEqual({ status: 'winning', maxBid: 24_000 })
    room.check()
  })

  it('ADVANCE7: never cuts a maximum below the price', () => {
    const room = new Saleroom()
    room.leave('ann', 400)
    room.leave('bob', 300)
    room.admit('ann', 'approved', 5_000)
    room.send('open_lot')
    expect([room.lead, room.standing('ann', id)?.maxBid]).toEqual([['ann', 320], 32_000])
    room.send('hammer_lot')
    room.expectSound()
  })

  it('ADVANCE7: shows nobody else whether it has cut a maximum', () => {
    const [kept, cut] = [200, 900].map((maximum) => {
      const room = winOtherLot(maximum)
      const events = room.events.map((event) =>
        isPublic(event) ? { ...event, secret: undefined } : event.type,
      )
      const dossier = room.state.past.eventsOf('dossier', id).length
      const toOthers = room.outbox().filter(({ recipient }) => recipient !== 'cy')
      return { events, dossier, notices: toOthers.map(({ kind }) => kind) }
    })
    expect(cut).toEqual(kept)
  })
})

describe('a written bid that was placed before the book waited', () => {
  function placeEarly(): Saleroom {
    const room = new Saleroom()
    room.leave('ann', 400)
    room.beforeWaitingBook(() => room.write('cy', 260))
    expect(room.lead).toEqual(['ann', 280])
    return room
  }

  it('ADVANCE6: stays, and is not placed again', () => {
    const room = placeEarly()
    expect(room.withdrawWritten('cy')).toMatchObject({ code: 'state_changed' })
    expect(room.write('cy', 600, 'telephone')).toMatchObject({ code: 'state_changed' })
    room.send('open_lot')
    expect([room.lead, room.view(id).bidCount]).toEqual([['ann', 280], 2])
    room.expectSound()
  })

  it('ADVANCE6: can be raised for the call, and lowered again as far as it runs', () => {
    const room = placeEarly()
    room.write('cy', 5_000)
    expect(room.write('cy', 200, 'written', { mayLower: true })).toMatchObject({ code: 'state_changed' })
    expect(room.write('cy', 500, 'written', { mayLower: true }).ok).toBe(true)
    expect(room.withdrawWritten('cy')).toMatchObject({ code: 'state_changed' })
    expect(room.lead).toEqual(['ann', 280])
    room.send('open_lot')
    expect(room.lead).toEqual(['cy', 420])
    room.expectSound()
  })

  it.each([true, false])(
    'ADVANCE6: does not come back once it was passed over (earlier too: %s)',
    (isEarly) => {
      const room = placeEarly()
      function passOver(): void {
        room.admit('cy', 'refused')
        room.send('remove_bids', { bidderId: 'ann', reason: 'At her request' })
        room.admit('cy', 'approved')
        room.write('di', 600, 'telephone')
      }
      if (isEarly) room.beforeWaitingBook(passOver)
      else passOver()

      room.send('open_lot')
      expect(room.lead).toEqual([undefined, 0])
      room.expectSound()
    },
  )

  it("ADVANCE6: stays on the book when its bidder's records are joined", () => {
    const room = placeEarly()
    room.write('di', 600, 'telephone')
    expect(room.onBook('link_paddles', { bidderId: 'cy', intoId: 'di' }).ok).toBe(true)
    expect(listBook(room)).toEqual(['written'])
    room.check()
  })
})

describe("a paddle's new number", () => {
  const renumber = (room: Saleroom, bidderId: Guest, number: number) =>
    room.send('admit_bidder', { saleId, bidderId, status: 'approved', number })

  it('LIVE3: names the leader and the buyer at once, and the lot passes its audit', () => {
    const room = new Saleroom()
    room.leave('ann', 400)
    renumber(room, 'ann', 214)
    renumber(room, 'bob', 1)
    expect(room.view(id)).toMatchObject({ highBidder: 'paddle-214', bidCount: 1 })
    expect(room.events.findLast(isPublic)).toMatchObject({ highBidder: 'paddle-214', renamed: true })
    const told = room.events.findLast(({ type }) => type === 'leading')
    expect(told).toMatchObject({ bidderId: 'ann', seq: room.view(id).seq })

    room.leave('bob', 150)
    room.restart().send('open_lot')
    room.send('hammer_lot')
    expect(room.audit()).toMatchObject({ ok: true, winner: 'paddle-214', hammerPrice: 16_000 })
    room.check()
  })

  it.each([
    ['retract_bid', {}],
    ['remove_bids', { bidderId: 'bob', reason: 'Mistyped' }],
  ])('LIVE3: names an underbidder who leads again after %s', (type, fields) => {
    const room = new Saleroom()
    room.leave('ann', 200)
    room.send('open_lot')
    room.leave('bob', 400)
    renumber(room, 'ann', 214)
    room.send(type, fields)
    expect(room.view(id).highBidder).toBe('paddle-214')
    room.expectSound()
  })

  it('LIVE3: does not fail the audit of a maximum that was withdrawn under the old number', () => {
    const room = new Saleroom()
    room.leave('ann', 400)
    room.send('edit_auction', { patch: { title: 'A later copy' }, reason: 'It is not an original' })
    expect(room.send('withdraw_bid', {}, 'ann').ok).toBe(true)
    renumber(room, 'ann', 214)
    room.send('open_lot')
    room.send('hammer_lot')
    room.expectSound()
  })

  it("LIVE3: keeps an underbidder among the losers when the winner has that bidder's old number", () => {
    const room = new Saleroom()
    room.leave('ann', 400)
    room.leave('bob', 150)
    room.onBook('swap_paddles', { paddle: 1, withPaddle: 2, move: [] })
    room.send('open_lot')
    room.send('hammer_lot')
    expect(biddersPage(room.state, id, 0, 10, ['paddle-2'])).toEqual(['bob'])
  })

  it('LIVE3: follows a swap, a link, and a change from before the feature', () => {
    const room = new Saleroom()
    room.leave('ann', 400)
    expect(room.onBook('swap_paddles', { paddle: 1, withPaddle: 2, move: [] }).ok).toBe(true)
    expect(room.view(id).highBidder).toBe('paddle-2')
    room.onBook('link_paddles', { bidderId: 'ann', intoId: 'cy' })
    expect(room.view(id).highBidder).toBe('paddle-3')

    room.beforeWaitingBook(() => renumber(room, 'cy', 214))
    room.send('open_lot')
    expect(room.view(id).highBidder).toBe('paddle-214')
    room.expectSound()
  })
})

describe('a lot that never opened', () => {
  it.each([
    ['cancel_auction', {}],
    ['enter_paper_result', { paddle: paddles.bob, amount: 50_000 }],
  ])('CLERK14: waits for its call again after %s, with its bids and its book', (type, fields) => {
    const room = new Saleroom()
    room.leave('ann', 400)
    room.write('cy', 260)
    expect([room.send(type, fields).ok, room.send('reopen_lot').ok]).toEqual([true, true])
    expect([room.view(id).status, room.lead]).toEqual(['scheduled', ['ann', 100]])

    room.leave('bob', 150)
    room.restart().send('open_lot')
    room.takeFromRoom(300)
    room.send('restart_lot')
    expect(room.lead).toEqual(['ann', 280])
    room.expectSound()
  })

  it.each([
    ['brought forward', { opensAtMs: startMs + dayMs, closesAtMs: startMs + 2 * dayMs }],
    ['opened later', { opensAtMs: startMs + 6 * dayMs, closesAtMs: startMs + 7 * dayMs }],
  ])('CLERK14: opens and closes with a sale that has been %s', (_, times) => {
    const room = new WholeSaleRoom({ opensAtMs: startMs + 5 * dayMs, closesAtMs: startMs + 7 * dayMs })
    for (const number of ['1', '2']) room.lot(number, { durationMs: bySchedule })
    room.ask({ type: 'cancel_auction', ...room.by('sam'), operator: false, auctionId: id })
    expect(room.edit(times).ok).toBe(true)
    room.finishTask()
    expect(room.clerk('reopen_lot', '1').ok).toBe(true)
    expect(room.view(id)).toMatchObject({
      status: 'scheduled',
      opensAt: times.opensAtMs,
      closesAt: times.closesAtMs,
    })
    room.check()
  })

  it('CLERK14: opens at its own time, with its absentee bids', () => {
    const room = new WholeSaleRoom()
    room.lot('1', { opensAtMs: startMs + dayMs, durationMs: dayMs })
    room.enter('ann')
    room.bid('ann', 40_000, 'max', id)
    const { closesAt, opensAt } = room.view(id)
    room.control('close', { withdraws: true })
    room.finishTask()
    room.clerk('reopen_lot', '1')
    expect(room.view(id)).toMatchObject({ status: 'scheduled', opensAt, closesAt, bidCount: 0 })

    room.restart().pass(dayMs).conduct()
    expect(room.view(id)).toMatchObject({ status: 'open', bidCount: 1 })
    room.check()
  })
})
