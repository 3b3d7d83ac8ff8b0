import { range } from 'es-toolkit'
import { expect, it } from 'vitest'
import { dayMs } from '../../../../protocol/auctions/recovery.ts'
import type { SaleId, ServerId } from '../../../../protocol/ids.ts'
import { knownFeatures } from '../../core/features.ts'
import { limits } from '../../core/limits.ts'
import { lot, saleId } from '../../testing/room.ts'
import { startMs } from '../../testing/sale.ts'
import { UnreachableHouse, UnreachableRoom } from '../../testing/unreachable-room.ts'
import { roomRecovery } from './lost-room.ts'
import { ownersView } from './view.ts'

// Times are in seconds from the start. The sale's lots are to close after 10, 15 and 20 seconds.
const day = dayMs / 1_000
const allOpen = ['open', 'open', 'open']
const allClosed = ['passed', 'passed', 'passed']

const readClose = (house: UnreachableRoom, id: string): number => (house.view(id).closesAt - startMs) / 1_000

/** Adds a second sale, whose lot `other:1` is due after `seconds`. */
function addSale(house: UnreachableRoom, seconds: number, id = 'other'): void {
  house.make({}, id as SaleId)
  house.auction(`${id}:1`, { durationMs: seconds * 1_000 })
}

function connect(house: UnreachableHouse, bidders: readonly number[], server = 's1'): UnreachableHouse {
  house.report({ serverId: server as ServerId, hasClients: true, service: 'serving', bidders })
  return house
}

it('FAIR20 a lost room holds every sale and item, and all get one recovery time after a bidder', () => {
  const house = new UnreachableHouse()
  addSale(house, 50)
  house.lose().wait(100).auction('new', { durationMs: 1_000 })
  house.wait(400).check()
  expect(house.listStatuses()).toEqual(allOpen)
  expect(roomRecovery.run([house.group.source], { saleId: 'other' as SaleId })).toHaveProperty(
    'awaitsVisitor',
  )

  house.visit().auction('after', { durationMs: 1_000 })
  expect(house.listCloses()).toEqual([430, 435, 440])
  house.wait(441)
  expect(['other:1', 'new', 'after'].map((id) => readClose(house, id))).toEqual([430, 430, 401])
  expect(house.listStatuses()).toEqual(allClosed)
  expect(house.state.recovery.holds).toBeUndefined()
})

it('FAIR19 the room of an independent seller, or of a rehearsal, holds only its own sale', () => {
  const independent = new UnreachableHouse()
  addSale(independent, 50)
  independent.lose(20, {}).wait(100)
  expect(independent.listStatuses()).toEqual(allOpen)
  expect(independent.view('other:1')).toMatchObject({ status: 'passed', extensions: 0 })
  expect(independent.report({})).not.toHaveProperty('loss')

  const rehearsed = new UnreachableHouse()
  const practiceId = 'practice-sale' as SaleId
  addSale(rehearsed, 50, practiceId)
  rehearsed.ask({
    type: 'report_lost_bidders',
    saleId: practiceId,
    serverId: 's1' as ServerId,
    bidders: 20,
    noticedMs: startMs,
    hashes: range(20),
    holdsAll: true,
  })
  expect(rehearsed.wait(60).listCloses()).toEqual([10, 15, 20])
  expect(rehearsed.view('practice-sale:1').status).toBe('open')
})

it.each([
  ['restarts', (house: UnreachableHouse) => house.reboot(3)],
  ['stalls', (house: UnreachableHouse) => house.pass(2_500).report({ hasStalled: true })],
  [
    'stops by plan',
    (house: UnreachableHouse) => {
      const bidders = house.state.servers.sorted()[0]?.contact?.bidders ?? []
      house.report({ service: 'serving', bidders, sentAway: { bidders: range(30), withinMs: 5_000 } })
      house.ask({ type: 'release_server', serverId: 's1' as ServerId, epoch: 1 })
      house.reboot(3)
    },
  ],
])('FAIR19 a server that %s holds the lots if it had twenty bidders', (_, fail) => {
  for (const count of [19, 20]) {
    const house = connect(new UnreachableHouse(), range(count))
    fail(house)
    expect(house.wait(100).listStatuses()).toEqual(count === 20 ? allOpen : allClosed)
  }
})

it.each([
  [range(10, 20), allOpen],
  [range(9, 19), allClosed],
])('FAIR19 the bidders of all lost servers add up, and each counts once', (others, statuses) => {
  const house = new UnreachableHouse()
  house.enlist('s2')
  connect(connect(house, range(10)), others, 's2')
  expect(house.reboot(8).wait(100).listStatuses()).toEqual(statuses)
})

it.each([
  [[], allOpen],
  [[0], allClosed],
])('FAIR19 a planned stop holds the lots if its bidders reach no other server', (arrived, statuses) => {
  const house = new UnreachableHouse()
  const serverId = 's2' as ServerId
  house.enlist(serverId)
  house.report({ serverId, bidders: range(20), sentAway: { bidders: range(20), withinMs: 5_000 } })
  house.ask({ type: 'release_server', serverId, epoch: 1 })
  house.report({ arrived })
  expect(house.wait(100).listStatuses()).toEqual(statuses)
})

it('FAIR19 a quiet sale closes on time, also after a restart, and so does one with hard deadlines', () => {
  const quiet = connect(new UnreachableHouse(), range(20))
  quiet.pass(500).conduct()
  quiet.reboot(2)

  const hard = new UnreachableHouse()
  const settings = { ...hard.state.house.settings, recoveryMs: 0 }
  hard.ask({ type: 'configure_house', settings, features: [] })

  for (const house of [quiet, new UnreachableHouse().lose(19), hard.lose()]) {
    expect(house.wait(20).listCloses()).toEqual([10, 15, 20])
    expect(house.listStatuses()).toEqual(allClosed)
  }
})

it('FAIR20 another group takes over a loss with its ten minutes, and a late copy begins nothing', () => {
  const loss = { sinceMs: startMs - 500_000, lostAtMs: startMs }
  const overdue = new UnreachableHouse()
  expect(overdue.report({ lossElsewhere: loss })).toMatchObject({ loss })
  expect(overdue.wait(100).listCloses()[0]).toBe(day + 100)

  const reached = new UnreachableHouse()
  reached.report({ lossElsewhere: loss })
  reached.wait(1).visit().wait(32)
  expect(reached.report({ lossElsewhere: loss })).not.toHaveProperty('loss')
})

it('FAIR20 a large sale is held in batches, and no lot closes or drifts meanwhile', () => {
  const house = new UnreachableHouse({ ...limits, conductBatchMax: 1, movedLotsMax: 1 }, {})
  expect(house.lose().wait(100).visit().wait(105).listCloses()).toEqual([130, 130, 130])
})

it('FAIR20 staff can close a held sale', () => {
  const house = new UnreachableHouse().lose().wait(5)
  expect(house.manage('close_auction', 'sam', lot('1'))).toMatchObject({ ok: true })
  const close = { ...house.by('sam'), operator: false, saleId, action: 'close' } as const
  expect(house.ask({ type: 'control_sale', ...close })).toMatchObject({ ok: true })
  expect(house.wait(6).listStatuses()).toEqual(allClosed)
})

it('FAIR21 a bidder who came before the loss ends nothing', () => {
  const house = new UnreachableHouse().wait(1).lose().wait(6)
  house.report({ visitedAtMs: startMs + 1_000 })
  expect(house.wait(100).listStatuses()).toEqual(allOpen)
})

it('FAIR22 a room that keeps vanishing and returning adds five recovery times, and moves nothing by days', () => {
  const house = new UnreachableHouse()
  addSale(house, 700)
  for (const round of range(1, 150))
    house
      .lose()
      .wait(round * 6)
      .visit()
  expect(house.listCloses()).toEqual([160, 165, 170])
  expect(house.view('other:1')).toMatchObject({ status: 'passed', closesAt: startMs + 850_000 })
})

it('FAIR22 a lot without allowance still does not close unseen', () => {
  const house = new UnreachableHouse()
  for (const round of range(1, 27))
    house
      .lose()
      .wait(round * 6)
      .visit()
  expect(house.lose().wait(300).visit().listCloses()[0]).toBe(330)
})

it('FAIR23 after ten minutes each lot moves by a day, once, and the others close', () => {
  const house = new UnreachableHouse()
  house.addDutchLot('4')
  addSale(house, 900)
  house.auction('brief', { durationMs: 60_000 })
  house.lose().wait(599)
  expect([lot('4'), 'brief'].map((id) => house.view(id).status)).toEqual(['open', 'open'])

  house.wait(899).check()
  expect(house.listCloses()).toEqual([day + 600, day + 605, day + 610])
  expect([lot('4'), 'brief'].map((id) => house.view(id).status)).toEqual(['passed', 'passed'])
  expect(readClose(house, 'other:1')).toBe(900)

  expect(readClose(house.wait(900), 'other:1')).toBe(day + 900)
  expect(ownersView(house.state).longInterruption).toMatchObject({ lots: 4, wasUnreachable: true })
  expect(house.state.recovery.announceAtMs).toBe(startMs + 1_500_000)

  house.skip(day).check()
  expect(house.wait(day + 900).listStatuses()).toEqual(allClosed)
  expect(house.view('other:1').status).toBe('passed')
})

it('FAIR23 the second day of a sale moves without the lots that have moved to that day', () => {
  const house = new UnreachableHouse()
  house.lot('4', { durationMs: dayMs })
  house
    .lose()
    .wait(601)
    .skip(day - 400)
  expect(readClose(house.wait(day), lot('4'))).toBe(2 * day)
  expect(house.listCloses()).toEqual([day + 600, day + 605, day + 610])
  expect(house.state.sales.get(saleId)?.terms.closesAtMs).toBe(startMs + dayMs + 600_000)
})

it.each([5, 25, 300, 572, 599, 620, 700])(
  'FAIR23 a restart that ends after %i s changes nothing',
  (seconds) => {
    const house = new UnreachableHouse().lose().wait(2).reboot(seconds)
    house.wait(Math.max(601, seconds + 1))
    expect(house.listCloses().map((close) => Math.floor(close / day))).toEqual([1, 1, 1])
    house.skip(day - 400).wait(day + 1_000)
    expect(house.listStatuses()).toEqual(allClosed)
  },
)

it('FAIR23 a proxy that keeps failing does not start the ten minutes again', () => {
  const house = new UnreachableHouse()
  for (const round of range(1, 4))
    house
      .lose()
      .wait(round * 150)
      .visit()
      .wait(round * 150 + 10)
  expect(house.lose().wait(601).listCloses()).toEqual([day + 600, day + 605, day + 610])
})

it('FAIR24 what is due within ten minutes is reported after one recovery time', () => {
  const house = new UnreachableHouse()
  addSale(house, 3_600)
  house.auction('item', { durationMs: 100_000 })
  expect(ownersView(house.lose().wait(29).state)).not.toHaveProperty('unreachableSales')
  expect(ownersView(house.wait(30).state)).toMatchObject({
    unreachableSales: [{ saleId, sinceMs: startMs }],
    unreachableItems: [{ auctionId: 'item', sinceMs: startMs }],
  })
  expect(ownersView(house.visit().state)).not.toHaveProperty('unreachableSales')
})

it('FAIR26 a sale that waits when the feature is switched on keeps its ten minutes, and holds the others', () => {
  const room = new UnreachableRoom()
  addSale(room, 200)
  room.lose().wait(100).check()
  room.ask({ type: 'configure_house', settings: room.state.house.settings, features: knownFeatures })

  room.wait(601).check()
  expect(room.state.recovery.roomHolds).toBeUndefined()
  expect([room.listCloses()[0], readClose(room, 'other:1')]).toEqual([day + 600, day + 600])
})
