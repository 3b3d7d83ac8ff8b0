import { expect, it } from 'vitest'
import { Random } from '../../../../../../lib/runtime/random.ts'
import { isPublic } from '../../../../core/streams.ts'
import { lot, saleId } from '../../../../testing/room.ts'
import { startMs } from '../../../../testing/sale.ts'
import { dayMs, type Guest, guests, id, paddles, Saleroom } from '../../../../testing/saleroom.ts'
import { WholeSaleRoom } from '../../../../testing/whole-sale.ts'

it('ADVANCE2: two maximums set a price, the loser is told, and the room goes on from there', () => {
  const room = new Saleroom()
  room.leave('ann', 400)
  expect(room.leave('bob', 150)).toMatchObject({ price: 16_000, you: { status: 'outbid' } })
  expect(room.view(id)).toMatchObject({ status: 'scheduled', showsAdvanceBids: true })
  expect(room.lead).toEqual(['ann', 160])
  expect(room.events.filter(({ type }) => type === 'outbid')).toMatchObject([{ bidderId: 'bob' }])

  room.pass(7 * dayMs).send('open_lot')
  expect(room.view(id)).toMatchObject({ status: 'open', price: 16_000, askingBid: 17_000, bidCount: 2 })
  room.takeFromRoom(170)
  expect(room.lead).toEqual(['ann', 180])
  room.send('hammer_lot')
  expect(room.audit()).toMatchObject({ status: 'sold', winner: 'paddle-1', hammerPrice: 18_000 })
  room.expectSound()
})

it('ADVANCE2: a maximum that covers the reserve moves the price there', () => {
  const room = new Saleroom({ reserve: 30_000 })
  expect(room.leave('ann', 250)).toMatchObject({ you: { maxBid: 24_000 } })
  expect(room.view(id)).toMatchObject({ price: 10_000, reserve: 'not_met' })
  room.leave('ann', 400)
  expect(room.view(id)).toMatchObject({ price: 30_000, reserve: 'met' })
  room.expectSound()
})

it('ADVANCE5: the earlier of equal maximums leads, also after a room bid is taken back', () => {
  const room = new Saleroom()
  room.leave('ann', 300)
  room.leave('bob', 300)
  expect(room.lead).toEqual(['ann', 300])
  room.send('open_lot')
  room.takeFromRoom(320)
  expect(room.lead).toEqual(['room', 320])
  room.send('retract_bid')
  expect(room.lead).toEqual(['ann', 300])
  room.expectSound()
})

it('ADVANCE5: staff remove bids before the call, and a new start keeps the others', () => {
  const room = new Saleroom()
  room.leave('ann', 400)
  room.leave('bob', 150)
  room.leave('cy', 300)
  expect(room.lead).toEqual(['ann', 320])
  room.send('remove_bids', { bidderId: 'cy', reason: 'Mistyped' })
  expect(room.lead).toEqual(['ann', 160])
  expect(room.send('remove_bids', { bidderId: 'di', reason: 'Mistyped' })).toMatchObject({ code: 'no_bid' })
  room.send('open_lot')
  room.takeFromRoom(170)
  expect(room.lead).toEqual(['ann', 180])
  room.send('restart_lot')
  expect(room.lead).toEqual(['ann', 160])
  room.expectSound()
})

it('ADVANCE3: a line that was booked before the first bid, and a low written bid, wait for the call', () => {
  const room = new Saleroom()
  room.write('di', 600, 'telephone')
  room.write('cy', 80)
  expect(room.view(id).bidCount).toBe(0)
  room.leave('ann', 400)
  room.send('open_lot')
  expect(room.lead).toEqual(['ann', 100])
  expect(room.standing('ann', id)).toMatchObject({ maxBid: 40_000 })
  room.expectSound()
})

it('ADVANCE2: plain bids, floor bids and buy-now wait for the call, and strangers never bid', () => {
  const room = new Saleroom({ buyNow: 90_000 })
  const early = [
    room.bid('ann', 10_000, 'exact', id),
    room.takeFromRoom(100),
    room.send('place_floor_bid', { paddle: 1, amount: 10_000 }),
    room.send('buy_now', {}, 'ann'),
  ]
  expect(early).toMatchObject(early.map(() => ({ code: 'auction_not_open' })))
  expect(room.bid('zoe', 10_000, 'max', id)).toMatchObject({ code: 'not_admitted' })
  expect(room.bid('sam', 10_000, 'max', id)).toMatchObject({ code: 'own_auction' })

  const sections = [{ id: 'stage', title: 'On stage', mode: 'live', roomOnly: true }] as const
  expect(new Saleroom({ section: 'stage' }, { sections }).leave('ann', 400)).toMatchObject({
    code: 'room_only',
  })
})

it('ADVANCE4: a bid binds, and its leader can lower the maximum only until the call', () => {
  const room = new Saleroom({}, { allowsLowerMaximum: true })
  room.leave('ann', 4_000)
  expect(room.send('withdraw_bid', {}, 'ann')).toMatchObject({ code: 'bid_binding' })
  expect(room.send('lower_maximum', { amount: 40_000 }, 'ann').ok).toBe(true)
  room.leave('bob', 900)
  expect(room.lead).toEqual(['bob', 420])
  room.send('open_lot')
  expect(room.send('lower_maximum', { amount: 50_000 }, 'bob')).toMatchObject({ code: 'bid_binding' })
  room.expectSound()
})

it.each([
  ['lower_maximum', { amount: 40_000 }],
  ['withdraw_bid', {}],
])('ADVANCE4: after %s, the clerk cannot place a written bid that already ran again', (type, fields) => {
  const room = new Saleroom({}, { allowsLowerMaximum: true })
  room.beforeWaitingBook(() => room.write('ann', 4_000))
  room.leave('bob', 150)
  room.send('edit_auction', { patch: { title: 'A later copy' }, reason: 'It is not an original' })
  expect(room.send(type, fields, 'ann').ok).toBe(true)

  room.restart().send('open_lot')
  room.takeFromRoom(500)
  expect(room.send('execute_written_bid', { paddle: paddles.ann })).toMatchObject({ code: 'no_bid' })
  expect(room.lead).toEqual(['room', 500])
  room.send('hammer_lot', { paddle: paddles.cy })
  expect(room.audit()).toMatchObject({ status: 'sold', hammerPrice: 50_000 })
  room.expectSound()
})

it('ADVANCE4: a bidder who lowers a maximum keeps their telephone line', () => {
  const room = new Saleroom({}, { allowsLowerMaximum: true })
  room.leave('ann', 4_000)
  room.write('ann', 600, 'telephone')
  expect(room.send('lower_maximum', { amount: 40_000 }, 'ann').ok).toBe(true)

  room.send('open_lot')
  room.takeFromRoom(500)
  room.send('execute_written_bid', { paddle: paddles.ann })
  expect(room.lead).toEqual(['ann', 550])
})

it('ADVANCE1: no bid that was left in secret becomes public', () => {
  const secret = new WholeSaleRoom({ mode: 'live' })
  secret.lot('1')
  expect(secret.edit({ showsAdvanceBids: true })).toMatchObject({
    code: 'terms_locked',
    field: 'showsAdvanceBids',
  })
  expect(new Saleroom().edit({ showsAdvanceBids: null })).toMatchObject({ code: 'terms_locked' })

  const times = { opensAtMs: startMs + dayMs, closesAtMs: startMs + 2 * dayMs }
  const sections = [{ id: 'tables', title: 'Tables', mode: 'silent', ...times }] as const
  const room = new Saleroom({ section: 'tables' }, { sections })
  expect(room.leave('ann', 400)).toMatchObject({ you: { status: 'none' } })
  expect(room.send('edit_auction', { patch: { section: null } }).ok).toBe(true)
  expect(room.standing('ann', id)).toMatchObject({ status: 'none', corrected: { isVoid: true } })
  room.leave('bob', 150)
  room.send('open_lot')
  expect(room.lead).toEqual(['bob', 100])
  room.expectSound()
})

it('ADVANCE2: the first bid locks the terms, but the sale can move to a new date with its bids', () => {
  const room = new Saleroom()
  room.leave('ann', 400)
  const edit = { patch: { openingBid: 5_000 }, reason: 'Too high' }
  expect(room.send('edit_auction', edit)).toMatchObject({ code: 'terms_locked' })
  expect(room.move(7 * dayMs).ok).toBe(true)
  room.finishTask()
  expect(room.state.sales.get(saleId)?.terms.opensAtMs).toBe(startMs + 14 * dayMs)
  expect(room.lead).toEqual(['ann', 100])
  room.expectSound()
})

it.each([
  ['call off', { withdraws: true }, 'cancelled'],
  ['close', {}, 'sold'],
] as const)('ADVANCE5: when staff %s the whole sale, an uncalled lot is %s', (_, more, status) => {
  const room = new Saleroom()
  room.leave('ann', 400)
  room.control('close', more)
  room.finishTask()
  expect(room.view(id).status).toBe(status)
  expect(room.state.sales.get(saleId)?.wasCalledOff === true).toBe(status === 'cancelled')
  room.expectSound()
})

const comingUp = (...numbers: string[]): string[] => numbers.map((one) => `LOT_COMING_UP ${lot(one)}`)

it('CALL1: the first call announces the sale, and later calls each lot that has come within three', () => {
  const room = new Saleroom()
  for (let number = 2; number <= 12; number++) room.lot(String(number))

  expect(room.call('1')).toEqual([`SALE_STARTED ${saleId}`])
  expect(room.call('2')).toEqual(comingUp('5'))
  room.send('cancel_auction', { auctionId: lot('6') })
  expect(room.call('3')).toEqual(comingUp('7'))
  expect(room.call('10')).toEqual(comingUp('10', '11', '12'))
  expect(room.call('11')).toEqual([])

  const count = room.outbox().filter(({ kind }) => kind === 'LOT_COMING_UP').length
  room.control('close')
  room.finishTask()
  expect(room.outbox().filter(({ kind }) => kind === 'LOT_COMING_UP')).toHaveLength(count)
})

it('CALL1: a lot that is taken out of order repeats no notice, but a long detour does', () => {
  const room = new Saleroom()
  for (let number = 2; number <= 30; number++) room.lot(String(number))
  for (const number of ['1', '2', '20']) room.call(number)

  expect(room.call('3')).toEqual(comingUp('6'))
  expect(room.call('21')).toEqual(comingUp('24'))
  for (const number of ['10', '25']) room.call(number)
  expect(room.call('4')).toEqual(comingUp('4', '5', '6', '7'))
})

it('CALL1: a lot that was skipped is announced again when it does come up', () => {
  const room = new Saleroom()
  for (let number = 2; number <= 12; number++) room.lot(String(number))
  for (const number of ['1', '2', '4', '5']) room.call(number)

  expect(room.call('3')).toEqual(comingUp('3'))
  expect(room.call('6')).toEqual(comingUp('9'))
})

it('CALL1: the lots of a later section are not coming up, and each day of a sale has its start', () => {
  const hourMs = 3_600_000
  const sections = [
    { id: 'day', title: 'Day sale', mode: 'live', opensAtMs: startMs + hourMs },
    { id: 'evening', title: 'Evening sale', mode: 'live', opensAtMs: startMs + 4 * hourMs },
  ] as const
  const room = new Saleroom({ section: 'day' }, { sections })
  for (let number = 2; number <= 11; number++)
    room.lot(String(number), { section: number <= 5 ? 'day' : 'evening' })

  expect(room.call('1')).toEqual([`SALE_STARTED ${saleId}`])
  expect(room.call('2')).toEqual(comingUp('5'))
  expect(['3', '4', '5'].flatMap((number) => room.call(number))).toEqual([])
  room.pass(4 * hourMs)
  expect(room.call('6')).toEqual(comingUp('6', '7', '8', '9'))
  room.pass(dayMs)
  expect(room.call('7')).toEqual([`SALE_STARTED ${saleId}`])
  expect(room.call('8')).toEqual(comingUp('11'))
})

it('ADVANCE5: the audit refuses a bid before the call unless the recorded terms allow it', () => {
  const room = new Saleroom()
  room.leave('ann', 400)
  expect(room.audit({ showsAdvanceBids: undefined as never })).toMatchObject({ ok: false, seq: 1 })
})

it('ADVANCE2: nothing that others see depends on a maximum that nobody has reached', () => {
  const [low, high] = [1_000, 9_000].map((maximum) => {
    const room = new Saleroom({ reserve: 12_000 })
    room.leave('ann', maximum)
    const replies = [
      room.leave('bob', 150),
      room.write('cy', 260),
      room.write('ann', 500),
      room.send('open_lot'),
    ]
    const events = room.events.filter(isPublic).map((event) => ({ ...event, secret: undefined }))
    return { replies, events, view: room.view(id), bob: room.standing('bob', id) }
  })
  expect(low).toEqual(high)
})

it('ADVANCE5: after any bids and corrections, the book changes no standing before the call, and the lot passes its audit', () => {
  for (let seed = 1; seed <= Number(process.env['MARTILLO_CASES'] ?? 60); seed++) {
    const random = new Random(seed)
    const room = new Saleroom(random.chance(0.5) ? { reserve: 25_000 } : {}, { allowsLowerMaximum: true })
    function act(): void {
      const guest = random.pick(guests)
      const dollars = room.view(id).askingBid / 100 + random.pick([-30, 0, 0, 13, 270])
      random.pick([
        () => room.leave(guest, dollars),
        () => room.leave(guest, dollars),
        () => write(guest, dollars),
        () => room.admit(guest, 'approved', random.pick([20_000, 40_000, undefined])),
        () => room.takeFromRoom(dollars),
        () => room.send('lower_maximum', { amount: dollars * 100 }, guest),
        () => room.send('remove_bids', { bidderId: guest, reason: 'Mistyped' }),
        () => room.send(random.pick(['retract_bid', 'restart_lot'])),
      ])()
    }
    const listStandings = () => [room.lead, guests.map((guest) => room.standing(guest, id)?.maxBid)]
    function write(guest: Guest, dollars: number): void {
      const before = listStandings()
      room.write(guest, dollars, random.pick(['written', 'written', 'telephone']))
      if (random.chance(0.2)) room.withdrawWritten(guest)
      if (room.view(id).status === 'scheduled') expect(listStandings(), `seed ${seed}`).toEqual(before)
    }

    for (let step = 0; step < 10; step++) act()
    room.send('open_lot')
    for (let step = 0; step < 6; step++) act()

    // The ledger has the cuts of a spending limit only once the lot has ended.
    room.send('close_auction')
    room.expectSound()
  }
})
