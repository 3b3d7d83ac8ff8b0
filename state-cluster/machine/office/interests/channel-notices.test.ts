import { expect, test } from 'vitest'
import { pushAddressOf } from '../../../../protocol/auctions/web-push.ts'
import type { AuctionId, SaleId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { findSaleChange, noticeChannels } from '../../../../protocol/office/match-notices.ts'
import { Sale } from '../../testing/sale.ts'
import { interestReads } from './reads.ts'

const hourMs = 3_600_000
const dayMs = 24 * hourMs
const ada = 'ada' as SubjectId
const spring = 'spring' as SaleId

function subscribe(house: Sale, buyerId: SubjectId): void {
  house.buyer(buyerId, ['clock'])
  house.ask({ type: 'change_buyer', buyerId, email: `${buyerId}@example.org` })
  house.ask({ type: 'set_interest_notices', buyerId, isOn: true })
}

function openHouse(): Sale {
  const house = new Sale()
  house.enlist()
  subscribe(house, ada)
  return house
}

function noteNews(
  house: Sale,
  fields: { saleId?: SaleId; editedId?: AuctionId; buyerIds?: SubjectId[] } = {},
): void {
  house.ask({ type: 'note_news', buyerIds: [ada], channels: noticeChannels, fromMs: house.atMs, ...fields })
}

function addItem(house: Sale, id: string, terms: object = {}): void {
  house.pass(1).auction(id, { title: `${id} clocks`, durationMs: 20 * dayMs, ...terms })
  noteNews(house)
}

/** Returns the number of notices of this kind in the outbox. */
function queueAfter(house: Sale, ms: number, wanted = 'MATCH_MAIL'): number {
  house.pass(ms).ask({ type: 'queue_matches', serverId: 's1' as ServerId })
  return house.outbox('s1', 0, 10_000).filter(({ kind }) => kind === wanted).length
}

/** Does what the notifier does with a daily notice, and returns the items that it names. */
function deliverItems(house: Sale): string[] {
  const query = { buyerId: ada, channel: 'mail', limit: 20 } as const
  const { matches, told } = interestReads.matchNotice.run([house.group.source], query)
  if (told !== undefined) house.ask({ type: 'note_told', buyerId: ada, channel: 'mail', ...told })
  return matches.map(({ id }) => id)
}

test('MATCH2 a sale stays news until its notice is delivered, also after a restart', () => {
  const house = openHouse()
  noteNews(house, { saleId: spring })
  noteNews(house, { saleId: spring })
  expect(queueAfter(house, 0)).toBe(0)
  expect(queueAfter(house.restart(), 3_000)).toBe(1)

  noteNews(house, { saleId: spring })
  expect(queueAfter(house, 3_000)).toBe(2)

  house.ask({ type: 'note_told', buyerId: ada, channel: 'mail', saleId: spring, facts: {} })
  noteNews(house.restart(), { saleId: spring })
  expect(queueAfter(house, dayMs)).toBe(2)
})

test('MATCH2 a sale that was queued before the feature is not news', () => {
  const house = openHouse()
  house.ask({
    type: 'note_matches',
    buyerIds: [ada],
    saleId: spring,
    fromMs: house.atMs,
    untilMs: house.atMs,
  })
  noteNews(house, { saleId: spring })
  expect([queueAfter(house, 3_000, 'NEW_MATCHES'), queueAfter(house, 0)]).toEqual([1, 0])
})

test('MATCH3 the daily notice names an item once, even if it opens later or is edited', () => {
  const house = openHouse()
  house.auction('older', { title: 'Older clock', durationMs: 20 * dayMs })
  addItem(house.pass(1), 'longcase', { opensAtMs: house.atMs + 7 * dayMs })
  expect(queueAfter(house, 3_000)).toBe(1)
  expect(deliverItems(house)).toEqual(['longcase'])

  addItem(house, 'carriage')
  for (const editedId of ['longcase', 'older'] as AuctionId[]) noteNews(house, { editedId })
  expect(deliverItems(house)).toEqual([])
  expect(queueAfter(house.restart(), dayMs - 2)).toBe(1)
  expect(queueAfter(house, 1)).toBe(2)
  expect(deliverItems(house)).toEqual(['carriage', 'older'])

  queueAfter(house, dayMs)
  expect(deliverItems(house)).toEqual([])
})

test('MATCH4 a push message and a correction are queued while 400 e-mails wait', () => {
  const house = openHouse()
  const buyerIds = Array.from({ length: 500 }, (_, index) => `buyer-${index}` as SubjectId)
  for (const buyerId of buyerIds) subscribe(house, buyerId)
  for (let from = 0; from < buyerIds.length; from += 100)
    noteNews(house, { saleId: spring, buyerIds: buyerIds.slice(from, from + 100) })
  expect(Array.from({ length: 5 }, () => queueAfter(house, 3_000))).toEqual([100, 200, 300, 400, 400])

  const pia = 'pia' as SubjectId
  const keys = { p256dh: 'p'.repeat(87), auth: 'a'.repeat(22) }
  house.buyer(pia, ['clock'], pushAddressOf({ endpoint: 'https://push.example/1', keys }))
  house.ask({ type: 'set_interest_notices', buyerId: pia, isOn: true })
  noteNews(house, { saleId: spring, buyerIds: [pia] })
  expect(queueAfter(house, 3_000, 'MATCH_PUSH')).toBe(1)

  house.ask({ type: 'note_told', buyerId: ada, channel: 'mail', saleId: spring, facts: {} })
  house.ask({ type: 'note_sale_change', buyerIds: [ada], saleId: spring })
  expect(queueAfter(house.restart(), 3_000, 'MATCH_CORRECTION')).toBe(1)

  // No other entry about the sale waits for these.
  expect(house.state.outbox.listPositionsAbout(spring as string as AuctionId).next().done).toBe(true)
})

test.each(['stop', 'restore'])('MATCH1 MATCH6 a %s gives up the notices that wait', (cause) => {
  const house = openHouse()
  noteNews(house, { saleId: spring })
  addItem(house, 'bracket')

  if (cause === 'restore') house.ask({ type: 'begin_timeline', timeline: 'restored' })
  else for (const isOn of [false, true]) house.ask({ type: 'set_interest_notices', buyerId: ada, isOn })
  expect(queueAfter(house, dayMs)).toBe(0)
})

const friday = { closesAtMs: 4 * dayMs, placeHash: 1 }

test.each([
  [friday, { ...friday, closesAtMs: dayMs }, 0, 'new_date'],
  [friday, { ...friday, closesAtMs: 4 * dayMs + hourMs - 1 }, 0, undefined],
  [friday, { ...friday, opensAtMs: dayMs }, 0, 'new_date'],
  [friday, { ...friday, placeHash: 2 }, 0, 'new_place'],
  [friday, { end: 'called_off' }, 0, 'called_off'],
  [friday, { end: 'called_off' }, 5 * dayMs, undefined],
  [friday, { end: 'ended' }, dayMs, 'ended'],
  [friday, { end: 'ended' }, 4 * dayMs, undefined],
  [{ end: 'called_off' }, { end: 'called_off' }, 0, undefined],
  [{ nextCloseMs: 4 * dayMs }, { nextCloseMs: dayMs }, 0, 'new_date'],
  [{ nextCloseMs: dayMs }, { nextCloseMs: 4 * dayMs }, 2 * dayMs, undefined],
  [{ nextCloseMs: dayMs }, { end: 'ended' }, 0, 'ended'],
  [{ opensAtMs: 1, nextCloseMs: dayMs }, { end: 'called_off' }, hourMs, 'called_off'],
  [{ end: 'called_off' }, friday, 0, 'resumed'],
] as const)('MATCH9 after %j, the facts %j at %i need the correction %s', (told, now, nowMs, change) => {
  expect(findSaleChange(told, now, nowMs)).toBe(change)
})
