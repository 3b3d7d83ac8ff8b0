import { expect, it } from 'vitest'
import { limits } from '../../../../core/limits.ts'
import { lot, saleId } from '../../../../testing/room.ts'
import { startMs } from '../../../../testing/sale.ts'
import { buildRates, WholeSaleRoom } from '../../../../testing/whole-sale.ts'

const hourMs = 3_600_000
const dayMs = 86_400_000
const at = (hours: number): number => startMs + hours * hourMs

/** Lots 1 and 2 close after 48 and 49 hours, and lot 3, which has its own duration, after 5. Lots 1 and 3 have bids. */
function openSale(within = limits): WholeSaleRoom {
  const room = new WholeSaleRoom({ closesAtMs: at(48), closesEveryMs: hourMs }, within)
  room.addScheduled('1', '2')
  room.lot('3', { durationMs: 5 * hourMs })
  room.enter('ann', 'bob')
  for (const number of ['1', '3']) room.accept('ann', 500, 'max', lot(number))
  return room
}
const listCloses = (room: WholeSaleRoom): number[] =>
  ['1', '2', '3'].map((one) => (room.view(lot(one)).closesAt - startMs) / hourMs)

it('DATE3: heartbeats finish a move after a restart, and then correct the rates of the same edit', () => {
  const room = openSale({ ...limits, movedLotsMax: 1 })
  expect(room.move(dayMs, { charges: buildRates(10) })).toMatchObject({ ok: true })
  expect(room.move(dayMs)).toMatchObject({ code: 'state_changed', field: 'busy' })
  room.finishTask()
  expect(listCloses(room)).toEqual([72, 73, 29])
  expect(room.state.sales.get(saleId)?.task).toMatchObject({ action: 'reprice', isDone: true })
  room.check()
})

it('DATE4: a sale with bids goes back no further than it has been', () => {
  const room = openSale()
  expect(room.move(-hourMs)).toMatchObject({ code: 'terms_locked', field: 'closesAt' })
  room.move(280 * dayMs)
  room.restart().accept('bob', 900, 'max', lot('1'))
  const { highBidder, price } = room.view(lot('1'))
  expect(room.move(-280 * dayMs - 1)).toMatchObject({ code: 'terms_locked' })
  expect(room.move(-279 * dayMs)).toMatchObject({ ok: true })
  expect(listCloses(room)).toEqual([72, 73, 29])
  expect(room.view(lot('1'))).toMatchObject({ highBidder, price, corrections: [{ reason: 'Snow' }] })
  expect(room.move(-dayMs)).toMatchObject({ ok: true })
  expect(listCloses(room)).toEqual([48, 49, 5])
  room.check()
})

it('DATE4: bidders get as much notice as the later date has stood, up to a day', () => {
  const room = openSale()
  room.control('extend', { spanMs: 10 * dayMs })
  room.pass(40 * hourMs)
  expect(room.edit({ closesAtMs: at(63) })).toMatchObject({ code: 'terms_locked', field: 'closesAt' })
  expect(room.edit({ closesAtMs: at(64) })).toMatchObject({ ok: true })
  // Lot 3 would have closed already.
  expect(listCloses(room).slice(0, 2)).toEqual([64, 65])
})

it('DATE4: an edit takes a mistyped extension back immediately', () => {
  const room = openSale()
  room.control('extend', { spanMs: 100 * hourMs })
  room.pass(60_000).edit({ closesAtMs: at(49) })
  expect(listCloses(room)).toEqual([49, 50, 6])
})
