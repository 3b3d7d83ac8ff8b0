/** The list and the search of auctions outside any sale, with three groups. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { OfficeSearchBody, SingleItemsBody } from '../../../protocol/office/office-search.ts'
import { reads } from '../../../state-cluster/index.ts'
import { CustomerHouse } from '../../testing/customer-house.ts'

const office = new CustomerHouse()
beforeAll(() => office.start(), 120_000)
afterAll(() => office.close())

const terms = { openingBid: 1_000, durationMs: 3_600_000 }
const sell = async (title: string, token?: string) =>
  (await office.send('/auctions', { title, ...terms }, { token })).id

async function find(q: string, token?: string): Promise<string[]> {
  const found = await office.send<OfficeSearchBody>(`/search?q=${q}`, undefined, { token })
  return (found.singleItems ?? []).map(({ title }) => title).sort()
}

async function list(filter: Record<string, string>, token?: string): Promise<string[]> {
  const titles: string[] = []
  let after: string | undefined
  do {
    const query = new URLSearchParams({ ...filter, ...(after && { after }) })
    const page = await office.send<SingleItemsBody>(`/single-items?${query}`, undefined, { token })
    titles.push(...page.items.map(({ title }) => title))
    after = page.next
  } while (after !== undefined)
  return titles.sort()
}

test('SEARCH3: a seller finds their own single items, after an edit and in the archive too', async () => {
  const sue = await office.house.tokenFor('sue', 'seller')
  const sam = await office.house.tokenFor('sam', 'seller')
  const lamp = await sell('A brass lamp', sue)
  await sell('A brass hook', sam)
  const sale = await office.send('/sales', { title: 'Spring' })
  await office.send(`/sales/${sale.id}/lots`, { lot: '1', title: 'A brass bell', ...terms })

  expect(await find('brass')).toEqual(['A brass hook', 'A brass lamp'])
  expect(await find('brass', sue)).toEqual(['A brass lamp'])
  expect(await list({}, sue)).toEqual(['A brass lamp'])

  await office.send(`/auctions/${lamp}`, { title: 'A copper lamp' }, { token: sue, method: 'PATCH' })
  expect(await find('brass', sue)).toEqual([])
  expect(await find('copper', sue)).toEqual(['A copper lamp'])

  await office.send(`/auctions/${lamp}/close`, {}, { token: sue })
  expect(await list({}, sue)).toEqual([])
  expect(await list({ ended: 'true' }, sue)).toEqual(['A copper lamp'])

  await office.send('/house', { archiveAfterMs: 1_000 })
  const { cluster } = office.house
  const wanted = { groupId: cluster.groupOf(lamp as AuctionId), hasEnded: true, limit: 1 }
  await expect
    .poll(async () => (await cluster.read(reads.singleItems, wanted)).items, { timeout: 60_000 })
    .toEqual([{ id: lamp, ordinal: expect.any(Number) }])
  expect(await find('lamp', sue)).toEqual(['A copper lamp'])
  expect(await find('lamp', sam)).toEqual([])
  expect(await list({ ended: 'true' }, sam)).toEqual([])
}, 120_000)

test('SEARCH3: the pages of the list have each item once', async () => {
  const token = await office.house.tokenFor('pat', 'seller')
  const titles = Array.from({ length: 70 }, (_, at) => `Plate ${at}`).sort()
  await Promise.all(titles.map((title) => sell(title, token)))

  expect(await list({}, token)).toEqual(titles)
  expect(await office.send('/search?q=plate')).toMatchObject({ singleItems: { length: 8 }, hasMore: true })
  expect((await office.ask('/single-items?after=x')).status).toBe(400)
})
