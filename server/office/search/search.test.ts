import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import type { OfficeSearchBody } from '../../../protocol/office/office-search.ts'
import { ClusterError } from '../../../state-cluster/index.ts'
import { SaleIndex } from '../../engine/catalogue/sale-index.ts'
import { CustomerHouse } from '../../testing/customer-house.ts'
import { LotSearch } from './lots.ts'

type Sale = Awaited<ReturnType<CustomerHouse['holdSale']>>

const office = new CustomerHouse()
let first: Sale
let second: Sale
let third: Sale
let seller = ''

/** The three sales are in three groups, and each has a paddle 1, a lot 1 and an invoice 1. The second is the seller's. */
beforeAll(async () => {
  await office.start()
  seller = await office.house.tokenFor('sue', 'seller')
  const add = async (name: string) => (await office.send('/people', { name })).id
  const scratch = await office.send('/sales', { title: 'Scratch' }, { token: seller })
  const smith = await office.send('/people', { name: 'Ann Smith', saleId: scratch.id }, { token: seller })
  first = await office.holdSale([[await add('Ann Núñez'), 100]])
  second = await office.holdSale([[smith.id, 200]], { token: seller })
  third = await office.holdSale([[await add('Bob Stone'), 300]])
  await add('Ann Nowhere')
  await office.send(`/sales/${scratch.id}`, undefined, { method: 'DELETE' })
}, 120_000)
afterAll(() => office.close())

async function find(q: string, token?: string, saleId = ''): Promise<string[]> {
  const path = `/search?${new URLSearchParams({ q, saleId })}`
  const { invoices, lots, people } = await office.send<OfficeSearchBody>(path, undefined, { token })
  return [
    ...invoices.map(({ number }) => number),
    ...people.map(({ name, paddle, sale }) => (sale ? `${name}: paddle ${paddle} in ${sale.title}` : name)),
    ...lots.map(({ lot, sale }) => `lot ${lot} in ${sale.title}`),
  ]
}

async function hire(job: string, sale: Sale): Promise<string> {
  await office.send(`${sale.path}/staff/${job}`, { jobs: [job] }, { method: 'PUT' })
  return office.house.tokenFor(job, 'seller')
}

test('SEARCH1: one box finds people, paddles and lots across sales, the chosen sale first', async () => {
  expect((await find('ann')).sort()).toEqual([
    'Ann Nowhere',
    'Ann Núñez: paddle 1 in Week 1',
    'Ann Smith: paddle 1 in Week 2',
  ])
  expect(await find('nunez')).toEqual(['Ann Núñez: paddle 1 in Week 1'])
  expect(await find('Lote 1')).toEqual(['lot 1 in Week 3', 'lot 1 in Week 2', 'lot 1 in Week 1'])
  expect(await find('CHAIR', undefined, first.id)).toEqual([
    'lot 1 in Week 1',
    'lot 1 in Week 3',
    'lot 1 in Week 2',
  ])
  expect(await find('paddle #1')).toHaveLength(3)
  expect(await find('1')).toHaveLength(9)
  for (const nothing of ['', ' ', 'zebra', '2', '(*', 'inv 0']) expect(await find(nothing)).toEqual([])
})

test('SEARCH1: everybody finds only what their position shows them', async () => {
  const door = await hire('door', first)
  const cashier = await hire('cashier', third)
  expect(await find('1', door)).toEqual(['Ann Núñez: paddle 1 in Week 1', 'lot 1 in Week 1'])
  expect(await find('ann', door, second.id)).toEqual(['Ann Núñez: paddle 1 in Week 1'])
  expect(await find('INV-G1-000001', door)).toEqual([])
  expect(await find('1', cashier)).toEqual(['INV-000001', 'Bob Stone: paddle 1 in Week 3', 'lot 1 in Week 3'])
  expect(await find('1', seller)).toEqual([
    'INV-G2-000001',
    'Ann Smith: paddle 1 in Week 2',
    'lot 1 in Week 2',
  ])
  expect(await find('ann', seller)).toEqual(['Ann Smith: paddle 1 in Week 2'])
  expect(await find('INV-G1-000001', seller)).toEqual([])
  const bookkeeper = await office.house.tokenFor('books', 'bookkeeper')
  expect(await find('invoice 1', bookkeeper)).toEqual(['INV-000001'])
  expect([...(await find('ann', bookkeeper)), ...(await find('paddle 1', bookkeeper))]).toEqual([])
})

test('SEARCH1: drafts are found, and a practice sale only from within', async () => {
  const draft = await office.send('/sales', { title: 'Spring', draft: true })
  const lots = [{ lot: 'A-7', title: 'A kite', openingBid: 100, durationMs: 3_600_000 }]
  await office.send(`/sales/${draft.id}/lots/batch`, { lots })
  for (const text of ['kite', 'a-7', 'lot A-7']) expect(await find(text)).toEqual(['lot A-7 in Spring'])
  expect(await find('kite', seller)).toEqual([])
  const practice = await office.send(`/sales/${draft.id}/copy`, { title: 'Try', practice: true, lots: 'all' })
  await office.send('/people', { name: 'Ann Trial', saleId: practice.id })
  expect(await find('kite')).toEqual(['lot A-7 in Spring'])
  expect(await find('trial')).toEqual([])
  expect(await find('kite', undefined, practice.id)).toEqual(['lot A-7 in Try'])
  expect(await find('ann', undefined, practice.id)).toEqual(['Ann Trial: paddle 1 in Try'])
  expect(await find('INV-000001', undefined, practice.id)).toEqual([])
})

test.each([
  'INV-G1-000001',
  'inv g1 1',
  'invg1000001',
  'INV–G1–000 001',
  'INV-G1-OOOOO1',
  'SEPA ref: Nunez/inv.G1.000001 thanks 2027',
])('SEARCH2: the transfer quotes %s', async (text) => {
  expect(await find(text)).toEqual(['INV-G1-000001'])
})

test('SEARCH2: a transfer quotes two invoices, or leaves out the series', async () => {
  expect(await find('INV-000001, INV-G2-000001')).toEqual(['INV-000001', 'INV-G2-000001'])
  expect(await find('Invoice no. 1', seller)).toEqual(['INV-G2-000001'])
  expect(await find('000001', seller)).toContain('INV-G2-000001')
  expect(await find('INV-G1-000011')).toEqual([])
})

test('SEARCH2: a replaced invoice leads to the valid one, also after its sale was removed', async () => {
  let { id } = first.invoices[0] as InvoiceBody
  for (const name of ['Ann Ltd', 'Ann Inc'])
    ({ id } = await office.send(`/invoices/${id}/reissue`, { reason: 'A company', name }))
  await office.send(first.path, undefined, { method: 'DELETE' })
  expect(await find('inv-g1-1')).toEqual(['INV-G1-000001', 'INV-G1-000003'])
  expect(await find('invoice 3')).toEqual(['INV-G1-000003'])
})

test('SEARCH1 a draft is indexed again only after it has changed', async () => {
  const { id } = await office.send('/sales', { title: 'Later', mode: 'live', draft: true })
  const add = (title: string) => office.send(`/sales/${id}/lots`, { lot: '77', title, openingBid: 100 })
  await add('A zither')
  expect(await find('zither')).toEqual(['lot 77 in Later'])

  const read = vi.spyOn(SaleIndex.prototype, 'update')
  expect(await find('zither')).toEqual(['lot 77 in Later'])
  expect(read.mock.calls.map(([sale]) => sale.id)).not.toContain(id)

  // The new lot has the number and the version of the one that it replaces.
  await office.send(`/sales/${id}/lots/77`, undefined, { method: 'DELETE' })
  await add('A xylophone')
  expect([await find('zither'), await find('xylophone')]).toEqual([[], ['lot 77 in Later']])
})

test('SEARCH1: following `next` gives every matching lot and single item once', async () => {
  const terms = { title: 'A walnut clock', openingBid: 100, durationMs: 3_600_000 }
  const wanted: string[] = []
  for (const length of [3, 19, 3, 3]) {
    const { id } = await office.send('/sales', { title: 'Clocks', draft: true })
    const lots = Array.from({ length }, (_, at) => ({ lot: String(at + 1), ...terms }))
    await office.send(`/sales/${id}/lots/batch`, { lots })
    wanted.push(...lots.map(({ lot }) => `${id}:${lot}`))
  }
  for (let item = 0; item < 30; item++) wanted.push((await office.send('/auctions', terms)).id)
  await office.send('/people', { name: 'Wendy Walnut' })

  for (const q of ['walnut', 'walnut clock']) {
    const found: string[] = []
    for (let after: string | undefined = ''; after !== undefined;) {
      const page: OfficeSearchBody = await office.send<OfficeSearchBody>(
        `/search?${new URLSearchParams({ q, after })}`,
      )
      found.push(...[...page.lots, ...(page.singleItems ?? [])].map(({ id }) => id))
      after = page.next
    }
    expect(found.sort()).toEqual(wanted.toSorted())
  }
})

test('SEARCH1: whole words come first, also from an older sale or behind many ended items', async () => {
  const terms = { openingBid: 100, durationMs: 3_600_000 }
  for (const [title, length] of [
    ['A harp', 1],
    ['A sharpener', 30],
  ] as const) {
    const { id } = await office.send('/sales', { title, draft: true })
    const lots = Array.from({ length }, (_, at) => ({ lot: String(at + 1), title, ...terms }))
    await office.send(`/sales/${id}/lots/batch`, { lots })
    for (const _ of lots) {
      const item = await office.send('/auctions', { title, ...terms })
      await office.send(`/auctions/${item.id}/close`, {})
    }
  }
  await office.send('/auctions', { title: 'A harpoon', ...terms })

  const { lots, singleItems = [] } = await office.send<OfficeSearchBody>('/search?q=harp')
  expect(lots.slice(0, 2)).toMatchObject([{ title: 'A harp' }, { title: 'A sharpener' }])
  expect(singleItems.slice(0, 2)).toMatchObject([{ title: 'A harp' }, { title: 'A harpoon' }])
})

test('SEARCH1: if the archive is busy, a search returns its people and offers to go on with lots', async () => {
  const { id } = await office.send('/sales', { title: 'Tables', draft: true })
  await office.send(`/sales/${id}/lots`, { lot: '1', title: 'A maple table', openingBid: 100 })
  await office.send('/people', { name: 'Mary Maple' })
  vi.spyOn(LotSearch.prototype, 'find').mockRejectedValueOnce(new ClusterError('overloaded', 'busy'))

  const found = await office.send<OfficeSearchBody>('/search?q=maple')
  expect(found).toMatchObject({ people: [{ name: 'Mary Maple' }], lots: [], hasMore: true })
  expect(await office.send(`/search?q=maple&after=${found.next}`)).toMatchObject({
    people: [],
    lots: [{ title: 'A maple table' }],
  })
})
