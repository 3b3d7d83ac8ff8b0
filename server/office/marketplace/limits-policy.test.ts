import { expect, onTestFinished, test } from 'vitest'
import { TestHouse } from '../../testing/test-server.ts'
import { lotsPerSellerMax } from '../directory/seller-lots.ts'
import { salesPerSellerMax } from './limits-policy.ts'

test('SHARE5 an independent seller cannot take more than their share of the sales, and others still can', async () => {
  const house = await TestHouse.open({ settings: { requestsBurst: 10_000 } })
  onTestFinished(() => house.close())
  const greedy = await house.plainTokenFor('shop:greedy', 'seller')
  const create = (token: string) => house.ask('/sales', { token, body: { title: 'Lamps' } })
  await house.call(house.operatorToken, 'setPlatformFee', {
    body: { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } },
  })

  const { body: first } = await create(greedy)
  for (let made = 1; made < salesPerSellerMax; made++) expect((await create(greedy)).status).toBe(201)

  expect((await create(greedy)).body).toMatchObject({ code: 'limit_exceeded' })
  const copy = await house.ask(`/sales/${first['id']}/copy`, { token: greedy, body: { title: 'More lamps' } })
  expect(copy.body).toMatchObject({ code: 'limit_exceeded' })
  expect((await create(await house.plainTokenFor('shop:sue', 'seller'))).status).toBe(201)
})

test('SHARE5 unfinished lots count towards a seller’s limit, in drafts, in sales and as single items', async () => {
  const house = await TestHouse.open()
  onTestFinished(() => house.close())
  const token = await house.plainTokenFor('shop:greedy', 'seller')
  const post = (path: string, body: object = {}) => house.ask(path, { token, body })
  const terms = { title: 'A lamp', openingBid: 1_000, durationMs: 3_600_000 }

  const draft = `/sales/${(await post('/sales', { title: 'Lamps', draft: true })).body['id']}`
  const sale = `/sales/${(await post('/sales', { title: 'Clocks' })).body['id']}`
  await post(`${draft}/lots`, { ...terms, lot: '1' })
  await post(`${sale}/lots`, { ...terms, lot: '1' })
  // Stands for lots that would take seconds to create.
  house.cluster.state.auctions.unfinishedBySeller.set('shop:greedy', lotsPerSellerMax - 2)
  const { body: item } = await post('/auctions', terms)

  const refused = [
    await post('/auctions', terms),
    await post(`${draft}/lots`, { ...terms, lot: '2' }),
    await post(`${sale}/lots/batch`, { lots: [{ ...terms, lot: '2' }] }),
    await post(`${draft}/copy`, { title: 'More lamps', lots: 'all' }),
  ]
  expect(refused.map(({ body }) => body['code'])).toEqual(Array(4).fill('limit_exceeded'))
  expect((await post(`${sale}/lots/batch`, { lots: [{ lot: '1', title: 'A clock' }] })).status).toBe(200)

  await post(`/auctions/${item['id']}/close`)
  expect((await post('/auctions', terms)).status).toBe(201)
})

test('SHARE5 copies that are requested together stop at the seller’s limit', async () => {
  const house = await TestHouse.open()
  onTestFinished(() => house.close())
  const token = await house.plainTokenFor('shop:greedy', 'seller')
  const post = (path: string, body: object) => house.ask(path, { token, body })

  // A copy takes these in two pages.
  const lots = Array.from({ length: 101 }, (_, at) => ({
    lot: String(at + 1),
    title: 'A lamp',
    openingBid: 1_000,
    durationMs: 3_600_000,
  }))
  const draft = `/sales/${(await post('/sales', { title: 'Lamps', draft: true })).body['id']}`
  for (const some of [lots.slice(0, 100), lots.slice(100)]) await post(`${draft}/lots/batch`, { lots: some })
  house.cluster.state.auctions.unfinishedBySeller.set('shop:greedy', lotsPerSellerMax - 2 * lots.length)

  const copies = await Promise.all(
    ['A', 'B', 'C', 'D', 'E', 'F'].map((title) => post(`${draft}/copy`, { title, lots: 'all' })),
  )
  expect(copies.filter(({ body }) => body['code'] === 'limit_exceeded').length).toBeGreaterThanOrEqual(5)
})
