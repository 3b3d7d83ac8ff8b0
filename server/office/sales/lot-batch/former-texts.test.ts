/** Requests that still have a consignor's former code, which somebody else has now. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { TestHouse } from '../../../testing/test-server.ts'

let house: TestHouse
let sales = 0

beforeAll(async () => {
  house = await TestHouse.open()
})
afterAll(() => house.close())

async function send(method: string, path: string, body?: object): Promise<Record<string, unknown>> {
  const answer = await house.ask(path, { method, token: house.operatorToken, ...(body && { body }) })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

/** Eve's lot 1 has followed her from the code `former` to `current`, and Dan has got `former`. */
async function openSale() {
  const former = `A${++sales}`
  const current = `B${sales}`
  const commission = { bands: [{ from: 0, basisPoints: 1_000 }] }
  const eve = await send('POST', '/consignors', { name: `Eve ${sales}`, code: former, commission })
  const { id } = await send('POST', '/sales', { title: 'Clocks', mode: 'live' })
  const entry = { lot: '1', title: 'A clock', openingBid: 10_000, private: { consignor: former, shelf: '4' } }
  await send('POST', `/sales/${id}/lots/batch`, { lots: [entry] })

  await send('PATCH', `/consignors/${eve['id']}`, { code: current, lotsFollow: true })
  await send('POST', '/consignors', { name: `Dan ${sales}`, code: former, commission })
  return { id, entry, former, current }
}

const sendEntry = async (saleId: unknown, entry: object): Promise<unknown> =>
  (await send('POST', `/sales/${saleId}/lots/batch`, { lots: [entry] }))['lots']

const readPrivate = async (saleId: unknown): Promise<unknown> =>
  (await send('GET', `/auctions/${saleId}:1/terms`))['private']

test('CONSIGN13 a batch keeps the consignor, says so, and applies the rest of the entry', async () => {
  const { current, entry, former, id } = await openSale()
  expect(await sendEntry(id, entry)).toEqual([{ lot: '1', outcome: 'unchanged', keepsConsignor: true }])

  const moved = { lot: '1', private: { consignor: former, shelf: '5' } }
  expect(await sendEntry(id, moved)).toMatchObject([{ outcome: 'changed', keepsConsignor: true }])
  expect(await readPrivate(id)).toEqual({ consignor: current, shelf: '5' })
})

test.each([{ restore: true }, { openingBid: 12_000 }])(
  'CONSIGN13 a withdrawn lot that comes back with %j keeps its consignor',
  async (change) => {
    const { current, entry, id } = await openSale()
    await send('POST', `/auctions/${id}:1/cancel`, { reason: 'To be repaired' })
    expect(await sendEntry(id, { ...entry, ...change })).toMatchObject([
      { outcome: 'added', keepsConsignor: true },
    ])
    expect(await readPrivate(id)).toEqual({ consignor: current, shelf: '4' })
  },
)

test("CONSIGN13 another item on a withdrawn lot's number has the code that it was sent with", async () => {
  const { entry, id } = await openSale()
  await send('POST', `/auctions/${id}:1/cancel`, { reason: 'Returned' })
  await sendEntry(id, { ...entry, title: 'A table' })
  expect(await readPrivate(id)).toEqual(entry.private)
})

test('CONSIGN13 an edit of the lot keeps the consignor, and applies the other fields', async () => {
  const { current, former, id } = await openSale()
  await send('PATCH', `/auctions/${id}:1`, { private: { consignor: former, shelf: '5' } })
  expect(await readPrivate(id)).toEqual({ consignor: current, shelf: '5' })
})

test('CONSIGN13 an edit or an entry with changesConsignor stores the former code', async () => {
  const edited = await openSale()
  await send('PATCH', `/auctions/${edited.id}:1`, { private: edited.entry.private, changesConsignor: true })
  expect(await readPrivate(edited.id)).toEqual(edited.entry.private)

  const { entry, id } = await openSale()
  await sendEntry(id, { ...entry, changesConsignor: true })
  expect(await readPrivate(id)).toEqual(entry.private)
})

test('CONSIGN13 a copy of the sale remembers the former code too', async () => {
  const { entry, id } = await openSale()
  const copy = await send('POST', `/sales/${id}/copy`, { title: 'More clocks', lots: 'all' })
  expect(await sendEntry(copy['id'], entry)).toMatchObject([{ outcome: 'unchanged', keepsConsignor: true }])
})
