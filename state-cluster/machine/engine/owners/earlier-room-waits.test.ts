import { range } from 'es-toolkit'
import { expect, it } from 'vitest'
import { dayMs } from '../../../../protocol/auctions/recovery.ts'
import type { ServerId } from '../../../../protocol/ids.ts'
import { limits } from '../../core/limits.ts'
import { lot, saleId } from '../../testing/room.ts'
import { startMs } from '../../testing/sale.ts'
import { UnreachableRoom } from '../../testing/unreachable-room.ts'
import { roomRecovery } from './lost-room.ts'
import { ownersView } from './view.ts'

// Times are in seconds from the loss. The lots are to close after 10, 15 and 20 seconds.
const day = dayMs / 1_000

it('FAIR26 lots stay open while nobody visits, and close one recovery time after a visitor', () => {
  const room = new UnreachableRoom().lose()
  room.auction('other', { durationMs: 10_000 })
  room.wait(400)
  expect(room.listStatuses()).toEqual(['open', 'open', 'open'])
  expect(room.view('other')).toMatchObject({ status: 'passed', extensions: 0 })
  expect(roomRecovery.run([room.group.source], { saleId })).toMatchObject({ awaitsVisitor: true })

  room.visit()
  expect(room.listCloses()).toEqual([430, 435, 440])
  expect(roomRecovery.run([room.group.source], { saleId })).not.toHaveProperty('awaitsVisitor')
  room.wait(441).check()
  expect(room.listStatuses()).toEqual(['passed', 'passed', 'passed'])
  expect(room.state.recovery.roomHolds).toBeUndefined()
})

it.each([
  ['after the loss leaves one recovery time', 5, 'passed'],
  ['before the loss does not count', -1, 'open'],
])('FAIR26 a visitor %s', (_, seconds, status) => {
  const room = new UnreachableRoom().lose().wait(6).visit(seconds).wait(30)
  expect(room.listStatuses()[0]).toBe(status)
})

it('FAIR26 without a lost room, or with hard deadlines, a sale that nobody visits closes on time', () => {
  const hard = new UnreachableRoom()
  hard.ask({
    type: 'configure_house',
    settings: { ...hard.state.house.settings, recoveryMs: 0 },
    features: [],
  })

  for (const room of [new UnreachableRoom(), new UnreachableRoom().lose(19), hard.lose()]) {
    expect(room.wait(20).listCloses()).toEqual([10, 15, 20])
    expect(room.listStatuses()).toEqual(['passed', 'passed', 'passed'])
  }
})

it('FAIR26 a room that keeps vanishing and returning still adds only five recovery times', () => {
  const room = new UnreachableRoom()
  for (const round of range(1, 40))
    room
      .lose()
      .wait(round * 6)
      .visit()
  expect(room.listCloses()).toEqual([160, 165, 170])
})

it('FAIR26 a long wait leaves the lots their allowance for the next loss', () => {
  const room = new UnreachableRoom().lose().wait(300).visit().wait(325).lose()
  expect(room.listCloses()).toEqual([355, 360, 365])
})

it('FAIR26 a large sale is held in batches, and no lot closes or drifts meanwhile', () => {
  const room = new UnreachableRoom({ ...limits, conductBatchMax: 1, movedLotsMax: 1 }, {})
  room.lose().lose().lose().wait(100).visit().wait(105)
  expect(room.listCloses()).toEqual([130, 130, 130])
})

it('FAIR26 the hold keeps its age when the clock is shifted', () => {
  const room = new UnreachableRoom().lose().wait(100)
  room.ask({ type: 'shift_clock', toMs: startMs + 400_000 })
  expect(room.state.recovery.roomHolds).toMatchObject([{ sinceMs: startMs + 300_000 }])
})

it('FAIR26 the sale is reported after one recovery time, unless staff have dealt with it', () => {
  const room = new UnreachableRoom().lose()
  expect(ownersView(room.wait(29).state)).not.toHaveProperty('unreachableSales')
  expect(ownersView(room.wait(30).state).unreachableSales).toEqual([{ saleId, sinceMs: startMs }])
  expect(room.ask({ type: 'conduct', serverId: 's1' as ServerId, epoch: 1 })).toMatchObject({
    awaitsVisitor: true,
    unreachableSales: [saleId],
  })

  for (const number of ['1', '2', '3']) room.manage('pause_auction', 'sam', lot(number))
  expect(ownersView(room.wait(60).state)).not.toHaveProperty('unreachableSales')
})

it('FAIR26 after ten minutes the sale moves by a day, once, and a Dutch lot goes on', () => {
  const room = new UnreachableRoom()
  room.addDutchLot('4')
  room.lose().wait(599)
  expect(room.view(lot('4')).status).toBe('open')

  room.wait(700).check()
  expect(room.listCloses()).toEqual([day + 600, day + 605, day + 610])
  expect(room.view(lot('4')).status).toBe('passed')
  expect(ownersView(room.state).longInterruption).toMatchObject({ lots: 3, wasUnreachable: true })
  expect(room.state.recovery.roomHolds).toBeUndefined()
})

it('FAIR26 a proxy that keeps failing does not start the ten minutes again', () => {
  const room = new UnreachableRoom()
  for (const round of range(1, 4))
    room
      .lose()
      .wait(round * 150)
      .visit()
      .wait(round * 150 + 10)
  expect(room.lose().wait(601).listCloses()).toEqual([day + 600, day + 605, day + 610])
})
