import { expect, expectTypeOf, test } from 'vitest'
import { house, openOneHouse, seller } from './one-house.ts'

openOneHouse()

test('a call by operation id sends its path, query, body and key, and has a typed response', async () => {
  const create = () => house.call(seller, 'createSale', { body: { title: 'Gala' }, idempotencyKey: 'gala' })
  const { id } = await create()
  await house.call(seller, 'createSale', { body: { title: 'Fair' } })
  expect((await create()).id).toBe(id)

  const { title } = await house.call(undefined, 'showSale', { id })
  expectTypeOf(title).toEqualTypeOf<string>()
  expect(title).toBe('Gala')

  expect((await house.call(seller, 'listSales', { query: { limit: 1 } })).sales).toHaveLength(1)
})

test('a call resolves to nothing if the response has no body, and rejects if it is refused', async () => {
  const { id } = await house.call(seller, 'createSale', { body: { title: 'Gala', draft: true } })
  expect(await house.call(seller, 'removeSale', { id })).toBeUndefined()
  await expect(house.call(seller, 'showSale', { id })).rejects.toThrow('showSale was refused with 404')
})
