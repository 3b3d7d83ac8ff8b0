import { expect, it } from 'vitest'
import { decodeEntry } from '../../../../commands.ts'
import { limits } from '../../../../core/limits.ts'
import { lot, saleId } from '../../../../testing/room.ts'
import { startMs } from '../../../../testing/sale.ts'
import { TestGroup } from '../../../../testing/test-group.ts'
import { WholeSaleRoom } from '../../../../testing/whole-sale.ts'
import { replayAuction } from '../../../ledger/replay.ts'

const numbers = ['1', '2', '3']

/** The lots close after 10, 80 and 30 seconds, because the second was extended. */
function openSale(within = limits): WholeSaleRoom {
  const room = new WholeSaleRoom({ closesAtMs: startMs + 10_000, closesEveryMs: 10_000 }, within)
  room.ask({ type: 'open_ledger', seed: 'seed' })
  room.addScheduled(...numbers)
  room.enter('ann', 'bob')
  room.accept('ann', 500, 'max', lot('1'))
  room.accept('bob', 500, 'max', lot('2'))
  room.extend(60_000, 'sam', lot('2'))
  return room
}
const listCloses = (room: WholeSaleRoom) =>
  numbers.map((one) => (room.view(lot(one)).closesAt - startMs) / 1_000)
const listStatuses = (room: WholeSaleRoom, all = numbers) => all.map((one) => room.view(lot(one)).status)

it('WHOLE1, WHOLE2: heartbeats finish an extension after a restart, and every lot moves once', () => {
  const room = openSale({ ...limits, movedLotsMax: 1 })
  expect(room.control('extend', { spanMs: 100_000 })).toMatchObject({ isDone: false, changed: 1 })
  expect(room.control('close')).toMatchObject({ code: 'state_changed', field: 'busy' })
  expect(room.edit({ title: 'Autumn' })).toMatchObject({ code: 'state_changed', field: 'busy' })
  room.finishTask()
  expect(listCloses(room)).toEqual([110, 180, 130])
  expect(room.state.sales.get(saleId)?.terms.closesAtMs).toBe(startMs + 110_000)
  room.check()
})

it('SCHEDULE4: a later closing time also moves an extended lot', () => {
  const room = openSale()
  room.edit({ closesAtMs: startMs + 110_000 })
  expect(listCloses(room)).toEqual([110, 180, 120])
})

it('WHOLE3: a pause costs no lot any time, covers late lots, and leaves a lot that was paused alone', () => {
  const room = openSale()
  room.manage('pause_auction', 'sam', lot('2'))
  expect(room.pass(1_000).control('pause')).toMatchObject({ changed: 2 })
  room.addScheduled('4')
  for (const one of ['1', '4']) expect(room.refuse('bob', 900, 'max', lot(one)).code).toBe('auction_not_open')
  room.check()
  expect(room.pass(100_000).control('resume')).toMatchObject({ changed: 3 })
  expect(listStatuses(room)).toEqual(['open', 'paused', 'open'])
  expect(listCloses(room)).toEqual([110, 80, 130])
  expect(room.control('resume')).toMatchObject({ code: 'not_paused' })
})

it('WHOLE4: closing ends a pause, and names a lot that has not opened', () => {
  const room = openSale()
  room.lot('4', { opensAtMs: startMs + 5_000 })
  room.control('pause')
  expect(room.control('close')).toMatchObject({
    changed: 3,
    skipped: [{ lot: '4', code: 'auction_not_open' }],
  })
  room.runTo(startMs + 5_000)
  expect(listStatuses(room, [...numbers, '4'])).toEqual(['sold', 'sold', 'passed', 'open'])
})

it('WHOLE5: a close is undone, except for lots that ended earlier, are paid or were bought outright', () => {
  const room = openSale()
  room.sell('4', 'cy')
  room.runTo(startMs + 80_000)
  room.sell('5', 'dee')
  room.pay(room.invoice('dee'), 1_000)
  room.lot('6', { buyNow: 900 })
  room.buyNow('cy', lot('6'))
  expect(room.control('reopen', { spanMs: 300_000, endedWithinMs: 75_000 })).toMatchObject({
    changed: 3,
    skipped: [{ lot: '5' }, { lot: '6' }],
  })
  expect(listCloses(room)).toEqual([380, 380, 390])
  expect(room.live().map((one) => one.lot)).toEqual(['4', '5', '6'])
  expect(room.standing('ann', lot('1')).status).toBe('winning')
  room.check()
})

it('WHOLE1: the audit replays a lot through every change to its sale', () => {
  const room = openSale()
  for (const action of ['extend', 'pause', 'resume', 'close', 'reopen'] as const)
    room.pass(100).control(action, { spanMs: 1_000, endedWithinMs: 1_000 })
  room.accept('bob', 900, 'exact', lot('1'))
  room.control('close')
  const group = new TestGroup()
  const events = room.entries
    .flatMap((entry) => group.apply(decodeEntry(entry)).events)
    .filter((event) => (Object(event).auctionId ?? Object(event).object) === lot('1'))
  const terms = events.find((event) => event.type === 'terms_recorded')
  expect(terms && replayAuction(terms, events)).toMatchObject({ ok: true, status: 'sold', hammerPrice: 900 })
})
