import { range } from 'es-toolkit'
import { expect, it } from 'vitest'
import { dayMs } from '../../../../protocol/auctions/recovery.ts'
import type { GroupId, SaleId, ServerId } from '../../../../protocol/ids.ts'
import { featureNumbers } from '../../core/feature-numbers.ts'
import { knownFeatures } from '../../core/features.ts'
import { limits } from '../../core/limits.ts'
import { lot, saleId } from '../../testing/room.ts'
import { startMs } from '../../testing/sale.ts'
import { UnreachableHouse } from '../../testing/unreachable-room.ts'
import { closingRooms, roomRecovery } from './lost-room.ts'
import { ownersView } from './view.ts'

// Times are in seconds from the start. The sale's lots are to close after 10, 15 and 20 seconds.
const day = dayMs / 1_000
const allClosed = ['passed', 'passed', 'passed']

const readClose = (house: UnreachableHouse, id: string): number => (house.view(id).closesAt - startMs) / 1_000

/** The server has twenty bidders when it dies. */
function crash(house: UnreachableHouse, backAtSeconds: number): UnreachableHouse {
  house.report({ hasClients: true, service: 'serving', bidders: range(20) })
  return house.reboot(backAtSeconds)
}

function switchOff(house: UnreachableHouse): UnreachableHouse {
  house.state.group.features = knownFeatures.filter((one) => one !== featureNumbers.returning_bidders)
  return house
}

function switchOn(house: UnreachableHouse): UnreachableHouse {
  house.ask({ type: 'configure_house', settings: house.state.house.settings, features: knownFeatures })
  return house
}

it('FAIR16 a lost room keeps its sale open for five recovery times from the first bidder, and no other auction', () => {
  const house = new UnreachableHouse().lose().wait(100)
  house.auction('item', { durationMs: 1_000 })
  house.visitAlone().wait(200).check()
  expect(readClose(house, 'item')).toBe(130)
  expect(roomRecovery.run([house.group.source], { saleId })).toMatchObject({ awaitsMissing: true })

  expect(house.wait(300).listCloses()).toEqual([250, 255, 260])
  expect(house.listStatuses()).toEqual(allClosed)
})

it('FAIR16 the bidders of a lost server keep every lot open that is older than the first bidder', () => {
  const house = crash(new UnreachableHouse(), 2).wait(100)
  house.auction('item', { durationMs: 100_000 })
  house.visitAlone().auction('after', { durationMs: 1_000 })
  house.wait(300)
  expect(['item', 'after'].map((id) => readClose(house, id))).toEqual([250, 101])
})

it.each([
  [9, 160],
  [10, 90],
])('FAIR16 when %i of 20 are connected after a minute, the first lot closes after %i s', (count, close) => {
  const house = new UnreachableHouse().lose().wait(20).visitAlone().wait(60)
  house.report({ returned: range(count) })
  expect(house.wait(200).listCloses()[0]).toBe(close)
})

it.each([
  ['s2', 90],
  ['s1', 160],
])('FAIR16 returns add up across servers, but not over time: the second five are on %s', (server, close) => {
  const house = new UnreachableHouse().lose().wait(20).visitAlone().wait(60)
  const serverId = server as ServerId
  house.enlist('s2')
  house.report({ returned: range(5) })
  house.report({ serverId, returned: range(5, 10) })
  house.ask({ type: 'release_server', serverId: 's2' as ServerId, epoch: 1 })
  expect(house.wait(200).listCloses()[0]).toBe(close)
})

it('FAIR16 a large sale waits in batches, and no lot closes or drifts meanwhile', () => {
  const house = new UnreachableHouse({ ...limits, conductBatchMax: 1, movedLotsMax: 1 }, {})
  expect(house.lose().wait(100).visitAlone().wait(245).listCloses()).toEqual([250, 250, 250])
})

it.each([
  { backAt: 480, firstBidderAt: 660 },
  { backAt: 660, firstBidderAt: 670 },
  { backAt: 2, firstBidderAt: 670 },
])(
  'FAIR16 lots wait for the others however late the first bidder is: a start after $backAt s, and a bidder after $firstBidderAt s',
  ({ backAt, firstBidderAt }) => {
    const house = new UnreachableHouse()
    house.auction('item', { durationMs: 700_000 })
    crash(house, backAt).wait(firstBidderAt).visitAlone()

    expect(house.wait(firstBidderAt + 100).view('item').status).toBe('open')
    expect(ownersView(house.state).unreachableItems).toMatchObject([{ auctionId: 'item' }])
    expect(ownersView(house.wait(firstBidderAt + 400).state).unseenCloses).toHaveLength(1)
  },
)

it('FAIR17 a room is the people with an accepted bid in a sale that closes soon', () => {
  const house = new UnreachableHouse()
  const read = (withinMs: number) =>
    closingRooms.run([house.group.source], { groupId: 0 as GroupId, withinMs })
  const bidders = range(10, 30).map((at) => `guest-${at}`)
  house.enter('onlooker', ...bidders)
  house.auction('other')
  house.accept('onlooker', 1_000, 'exact', 'other')
  expect(read(60_000)).toEqual([])

  for (const [at, bidder] of bidders.entries()) house.accept(bidder, 1_000 * (at + 1), 'exact', lot('3'))
  expect(read(60_000)).toMatchObject([{ saleId, dueMs: startMs + 10_000, bidders, followsReturn: true }])
  expect(read(5_000)).toEqual([])
  switchOff(house)
  expect(read(60_000)[0]).not.toHaveProperty('followsReturn')
})

it.each([
  ['first', [range(300, 500), range(200)]],
  ['last', [range(200), range(300, 500)]],
])('FAIR19 the group follows the smallest hashes, although the largest are reported %s', (_, reports) => {
  const house = new UnreachableHouse()
  const loss = { saleId, serverId: 's1' as ServerId, bidders: 200, noticedMs: house.atMs }
  for (const hashes of reports) house.ask({ type: 'report_lost_bidders', ...loss, hashes })
  expect(house.report({})).toMatchObject({ missing: { bidders: range(200) } })
})

it.each([
  [100, false],
  [101, true],
])('FAIR19 when %i of 200 named bidders miss a planned stop, a wait begins: %s', (missed, isLost) => {
  const house = new UnreachableHouse()
  const bidders = range(200)
  house.report({ service: 'serving', bidders, sentAway: { bidders, withinMs: 1_000 } })
  house.report({ service: 'serving', arrived: range(missed, 200) })
  expect('awaitsVisitor' in house.wait(2).report({})).toBe(isLost)
})

it('FAIR22 a room that stays away again and again adds five recovery times in all', () => {
  const house = new UnreachableHouse()
  for (const round of range(1, 40))
    house
      .lose()
      .wait(round * 6)
      .visitAlone()
  expect(house.listCloses()).toEqual([160, 165, 170])
})

it('FAIR23 after ten minutes a hold covers only the lots that existed at its loss, and ends with them', () => {
  const house = new UnreachableHouse().lose().wait(100)
  house.auction('newer', { durationMs: dayMs })
  expect(house.wait(601).report({})).not.toHaveProperty('loss')

  house.skip(day - 400).wait(day + 101)
  expect(house.view('newer')).toMatchObject({ status: 'passed', extensions: 0 })
  expect(house.state.recovery.holds).toHaveLength(1)

  expect(house.wait(day + 620).listStatuses()).toEqual(allClosed)
  expect(house.state.recovery).toMatchObject({ holds: undefined, lostGroups: undefined })
})

it('FAIR23 a server that was stopped after a sale holds nothing new when it starts a month later', () => {
  const house = crash(new UnreachableHouse().wait(21), 30 * day)
  house.auction('item', { durationMs: 5_000 })
  expect(house.wait(30 * day + 5).view('item')).toMatchObject({ status: 'passed', extensions: 0 })
  expect(house.state.recovery).toMatchObject({ holds: undefined, lostGroups: undefined })
})

it('FAIR23 a sale that an old hold does not cover is not said to wait', () => {
  const house = new UnreachableHouse().wait(21)
  house.lot('4', { durationMs: 60 * dayMs })
  crash(house, 30 * day).make({}, 'newer' as SaleId)
  house.auction('newer:1', { durationMs: 5_000 })

  const read = (id: string) => roomRecovery.run([house.group.source], { saleId: id as SaleId })
  expect(read(saleId)).toHaveProperty('awaitsVisitor')
  expect(read('newer')).toEqual({})
})

it('FAIR24 a sale whose bidders are still missing is reported after one recovery time, while it waits', () => {
  const house = new UnreachableHouse().lose().wait(5).visitAlone()
  expect(ownersView(house.wait(34).state)).not.toHaveProperty('unreachableSales')
  expect(ownersView(house.wait(35).state).unreachableSales).toEqual([
    { saleId, sinceMs: startMs, limitMs: startMs + 155_000 },
  ])
  expect(house.report({ returned: range(10) })).not.toHaveProperty('unreachableSales')
})

it('FAIR24 after a second loss, staff are given the time at which the first lot closes', () => {
  const house = new UnreachableHouse().lose().wait(5).visitAlone().wait(60).visit().wait(80)
  house.lose().wait(81).visitAlone().wait(115)
  expect(ownersView(house.state).unreachableSales).toMatchObject([{ limitMs: startMs + 160_000 }])
  expect(house.wait(300).listCloses()[0]).toBe(160)
})

it('FAIR24 of too many single items, those that can close first are named, each with its own time', () => {
  const house = new UnreachableHouse()
  for (const at of range(20)) house.auction(`later-${at}`, { durationMs: 300_000 })
  house.auction('soon', { durationMs: 10_000 })
  const { unreachableItems } = ownersView(crash(house, 2).wait(5).visitAlone().wait(40).state)

  expect(unreachableItems).toHaveLength(20)
  expect(unreachableItems?.slice(0, 2)).toMatchObject([
    { auctionId: 'soon', limitMs: startMs + 155_000 },
    { auctionId: 'later-0', limitMs: house.view('later-0').closesAt },
  ])
})

it.each([
  [9, [{ auctionId: lot('1'), lostAtMs: startMs }]],
  [10, undefined],
])('FAIR25 a close is reported unless half of the lost bidders are back: %i of 20', (count, closes) => {
  const house = new UnreachableHouse().lose().wait(5).visitAlone()
  house.report({ returned: range(count) })
  house.wait(200).check()
  expect(ownersView(house.state).unseenCloses).toEqual(closes)
  expect(house.wait(800).state.recovery.lostGroups).toBeUndefined()
  expect(ownersView(house.state)).not.toHaveProperty('unseenCloses')
})

it('FAIR26 one bidder ends the whole wait until the feature is on, and a running wait then follows the new rule', () => {
  const before = switchOff(new UnreachableHouse()).lose().wait(100).visitAlone()
  expect(before.wait(300).listCloses()[0]).toBe(130)

  const switched = switchOn(switchOff(new UnreachableHouse()).lose().wait(50))
  switched.wait(100).visitAlone().wait(300).check()
  expect(switched.listCloses()[0]).toBe(250)
})

it('FAIR26 lots wait for the others if the feature is switched on after the hold has ended', () => {
  const house = switchOff(new UnreachableHouse().wait(21))
  house.lot('4', { durationMs: 80_000 })
  house.lose().wait(26).visitAlone().wait(70)
  expect(house.state.recovery.holds).toBeUndefined()

  switchOn(house).wait(300).check()
  expect(readClose(house, lot('4'))).toBe(176)
})

it('FAIR26 a hold that has outlived its lots ends when the feature is switched on', () => {
  const house = crash(switchOff(new UnreachableHouse()).wait(21), 30).wait(700)
  house.auction('newer', { durationMs: dayMs })
  expect(house.state.recovery.holds).toHaveLength(1)
  expect(switchOn(house).wait(701).state.recovery.holds).toBeUndefined()
})
