/** Notices that began before the feature `delivered_notices`. channel-notices.test.ts has the later ones. */
import { expect, test } from 'vitest'
import type { SaleId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { Sale } from '../../testing/sale.ts'
import { matches } from './matches.ts'
import { joinNotices } from './notices.ts'

const dayMs = 86_400_000
const ada = 'ada' as SubjectId
const spring = 'spring' as SaleId

function subscribe(buyerIds: readonly SubjectId[] = [ada]): Sale {
  const house = new Sale()
  house.enlist()
  for (const buyerId of buyerIds) {
    house.buyer(buyerId, ['clocks'])
    house.ask({ type: 'set_interest_notices', buyerId, isOn: true })
  }
  return house
}

function noteMatches(house: Sale, saleId?: SaleId, buyerIds: readonly SubjectId[] = [ada]): void {
  const { atMs } = house
  house.ask({ type: 'note_matches', buyerIds, ...(saleId && { saleId }), fromMs: atMs, untilMs: atMs })
}

function addItem(house: Sale, title: string): void {
  house.pass(1).auction(title, { title, tags: ['clocks'], durationMs: 7 * dayMs })
  noteMatches(house)
}

/** Returns the number of notices in the outbox. */
function queueAfter(house: Sale, ms: number): number {
  house.pass(ms).ask({ type: 'queue_matches', serverId: 's1' as ServerId })
  return house.outbox().filter(({ kind }) => kind === 'NEW_MATCHES').length
}

function listMailed({ group }: Sale): string[] {
  const found = matches.run([group.source], { buyerId: ada, purpose: 'mail', limit: 20 })
  return found.map(({ title }) => title)
}

test('MATCH2 a sale leads to one notice, also if lots are added after a restart', () => {
  const house = subscribe()
  noteMatches(house, spring)
  noteMatches(house, spring)
  expect(queueAfter(house, 0)).toBe(0)
  expect(queueAfter(house.restart(), 3_000)).toBe(1)

  noteMatches(house.restart(), spring)
  expect(queueAfter(house, dayMs)).toBe(1)

  noteMatches(house, 'autumn' as SaleId)
  expect(queueAfter(house, 3_000)).toBe(2)
})

test('MATCH3 single items lead to one notice a day, counted from the e-mail, and none is named twice', () => {
  const house = subscribe()
  addItem(house, 'bracket')
  addItem(house, 'carriage')
  expect(queueAfter(house, 3_000)).toBe(1)

  addItem(house, 'longcase')
  expect(listMailed(house)).toEqual(['carriage', 'bracket'])
  house.pass(3_600_000).ask({ type: 'note_items_mailed', buyerId: ada })
  expect(listMailed(house)).toEqual([])

  expect(queueAfter(house, dayMs - 1)).toBe(1)
  expect(queueAfter(house, 1)).toBe(2)
  expect(listMailed(house)).toEqual(['longcase'])
})

test('MATCH4 at most 400 notices wait in the outbox, and one command queues at most 100', () => {
  const buyerIds = Array.from({ length: 500 }, (_, index) => `buyer-${index}` as SubjectId)
  const house = subscribe(buyerIds)
  for (let from = 0; from < buyerIds.length; from += 100)
    noteMatches(house, spring, buyerIds.slice(from, from + 100))

  const counts = Array.from({ length: 5 }, () => queueAfter(house, 3_000))
  expect(counts).toEqual([100, 200, 300, 400, 400])
})

test('MATCH1 a stop gives up the notices that wait, and asking again does not bring them back', () => {
  const house = subscribe()
  noteMatches(house, spring)
  addItem(house, 'bracket')

  house.ask({ type: 'set_interest_notices', buyerId: ada, isOn: false })
  house.ask({ type: 'set_interest_notices', buyerId: ada, isOn: true })
  expect(queueAfter(house, dayMs)).toBe(0)
})

test('MATCH1 after a merge, a stop in either record holds, and a sale that either was told of is not news', () => {
  const waiting = { isOn: true, sales: [{ saleId: spring, matchedAtMs: 5 }] }
  const told = { isOn: true, sales: [{ saleId: spring }] }

  expect(joinNotices(undefined, waiting, 9)).toEqual(waiting)
  expect(joinNotices(told, waiting, 9)).toEqual(told)
  expect(joinNotices(waiting, { isOn: false, sales: [] }, 9)).toEqual({ ...told, isOn: false })
})

test('MATCH6 a restore gives up the notices that wait, and marks the entries of the outbox as old', () => {
  const house = subscribe()
  noteMatches(house, spring)
  addItem(house, 'bracket')

  house.ask({ type: 'begin_timeline', timeline: 'restored' })
  expect(queueAfter(house.restart(), dayMs)).toBe(0)
  expect(house.state.house.restoredOutboxPosition).toBe(house.outbox().at(-1)?.position)
})
