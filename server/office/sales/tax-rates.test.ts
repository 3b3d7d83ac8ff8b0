import { expect, test } from 'vitest'
import { house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

const create = (taxBasisPoints: number) =>
  house.ask('/sales', { token: seller, body: { title: 'Clocks', charges: { taxBasisPoints } } })
const edit = (id: unknown, taxBasisPoints: number) =>
  house.ask(`/sales/${id}`, { method: 'PATCH', token: seller, body: { charges: { taxBasisPoints } } })

test('a sale is created and edited with a rate finer than a basis point', async () => {
  const { body } = await create(887.5)
  expect(body).toMatchObject({ charges: { taxBasisPoints: 887.5, taxOn: 'both' } })
  expect((await edit(body['id'], 662.5)).body).toMatchObject({ charges: { taxBasisPoints: 662.5 } })
  expect((await create(887.555)).body['detail']).toContain('up to two decimals')
})
