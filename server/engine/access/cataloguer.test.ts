import { afterAll, beforeAll, expect, test } from 'vitest'
import { TestHouse } from '../../testing/test-server.ts'

let house: TestHouse
let cataloguer: string
let sale: string
let buyerId: string

const operate = async (path: string, body: object, method = 'POST') => {
  const answer = await house.ask(path, { token: house.operatorToken, body, method })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}
const ask = (method: string, path: string, body?: object) =>
  house.ask(path, { method, token: cataloguer, ...(body && { body }) })

beforeAll(async () => {
  house = await TestHouse.open()
  const { code, id } = await operate('/staff', { name: 'Cat' })
  cataloguer = String((await house.ask('/sign-in/redeem', { body: { code } })).body['token'])
  sale = String((await operate('/sales', { title: 'Rugs' }))['id'])
  await operate(`/sales/${sale}/staff/${id}`, { jobs: ['cataloguer'] }, 'PUT')

  const buyer = await house.call(undefined, 'registerBuyer', {
    body: { name: 'Ann Lee', email: 'ann@example.org' },
  })
  buyerId = buyer.id
  await operate(`/sales/${sale}/lots`, { lot: '1', title: 'A rug', openingBid: 100, durationMs: 60_000 })
  await house.ask(`/sales/${sale}/paddle`, { token: buyer.token, body: {} })
  await house.ask('/bids', { token: buyer.token, body: { auctionId: `${sale}:1`, amount: 100 } })
  expect(await operate(`/auctions/${sale}:1/close`, {})).toMatchObject({ status: 'sold' })
})
afterAll(() => house.close())

test('PERMIT14 a cataloguer adds and edits lots, but not one that has sold', async () => {
  const added = await ask('POST', `/sales/${sale}/lots`, {
    lot: '2',
    title: 'A lamp',
    openingBid: 100,
    durationMs: 60_000,
  })
  expect(added.status).toBe(201)
  expect((await ask('PATCH', `/auctions/${sale}:2`, { title: 'A brass lamp' })).status).toBe(200)

  const change = { private: { consignor: 'Somebody else' } }
  expect((await ask('PATCH', `/auctions/${sale}:1`, change)).body['code']).toBe('not_the_seller')
  await ask('POST', `/sales/${sale}/lots/batch`, { lots: [{ lot: '1', ...change }] })
  expect((await ask('GET', `/auctions/${sale}:1/terms`)).text).not.toContain('Somebody else')

  await operate(`/auctions/${sale}:1`, change, 'PATCH')
})

test('PERMIT14 a cataloguer sees no guest', async () => {
  expect((await ask('GET', `/sales/${sale}`)).body['permissions']).toEqual([
    'sale.read',
    'catalogue.read',
    'lots.edit',
  ])

  const paths = [
    '/people',
    '/people?q=ann',
    '/search?q=ann',
    `/buyers/${buyerId}`,
    `/people/${buyerId}/overview`,
    `/sales/${sale}/paddles`,
    `/sales/${sale}/purchases`,
  ]
  for (const path of paths) expect((await ask('GET', path)).text, path).not.toMatch(/Ann Lee|ann@/)
  expect((await ask('POST', `/buyers/${buyerId}/sign-in-link`, {})).status).toBeGreaterThan(400)
  expect((await ask('PATCH', `/buyers/${buyerId}`, { name: 'Ann Other' })).status).toBeGreaterThan(400)
})
