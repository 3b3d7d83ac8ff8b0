/** Tests the JavaScript client's generated calls against a server. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Api, createApi, pages } from '../../../clients/core/api/index.ts'
import { connectHttp, ProblemError } from '../../../clients/core/index.ts'
import { TestHouse } from '../../testing/test-server.ts'

let house: TestHouse
let api: Api
beforeAll(async () => {
  house = await TestHouse.open()
  api = createApi(connectHttp(house.server.url, await house.tokenFor('olga', 'operator', 'seller')))
})
afterAll(() => house.close())

test('pages reads a list to its end, and a stream to its current end', async () => {
  const { id } = await api.createSale({ body: { title: 'Spring' } })
  for (const lot of ['1', '2', '3'])
    await api.createLot({ id, body: { lot, title: `Lot ${lot}`, openingBid: 100, durationMs: 3_600_000 } })
  const titles = []
  for await (const { lots } of pages(api.listLots, { id, query: { limit: 2 } }))
    titles.push(lots.map(({ title }) => title))
  expect(titles).toEqual([['Lot 1', 'Lot 2'], ['Lot 3']])

  const ends = []
  for await (const { isEnd } of pages(api.readStream, { kind: 'house' })) ends.push(isEnd)
  expect(ends).toEqual([true])
})

test('a key makes a write count once, and a refusal is a ProblemError', async () => {
  const input = { body: { title: 'Draft', draft: true }, idempotencyKey: 'one-draft' }
  const { id } = await api.createSale(input)
  expect((await api.createSale(input)).id).toBe(id)
  expect(await api.removeSale({ id })).toBeUndefined()
  await expect(api.showSale({ id })).rejects.toBeInstanceOf(ProblemError)
})

test('a file is returned as bytes, and plain text as a string', async () => {
  const { id } = await api.createSale({ body: { title: 'Autumn' } })
  expect(Buffer.from(await api.exportSaleWorkbook({ id })).toString('latin1', 0, 2)).toBe('PK')
  expect(await api.readMetrics()).toContain('# HELP')
})

test('a missing path parameter never reaches another operation', async () => {
  // @ts-expect-error: the lot is missing.
  await expect(api.deleteLot({ id: 'a' })).rejects.toThrow('needs a valid "lot"')
  await expect(api.deleteLot({ id: 'a', lot: '..' })).rejects.toThrow('needs a valid "lot"')
})
