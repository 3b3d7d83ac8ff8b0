import { expect, onTestFinished, test } from 'vitest'
import { TestHouse } from '../../testing/test-server.ts'
import { salesPerSellerMax } from './sales-limit.ts'

test('SHARE5 an independent seller cannot take more than their share of the sales, and others still can', async () => {
  const house = await TestHouse.open({ settings: { requestsBurst: 10_000 } })
  onTestFinished(() => house.close())
  const greedy = await house.tokenFor('shop:greedy', 'seller')
  const create = (token: string) => house.ask('/sales', { token, body: { title: 'Lamps' } })
  await house.call(house.operatorToken, 'setPlatformFee', {
    body: { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } },
  })

  const { body: first } = await create(greedy)
  for (let made = 1; made < salesPerSellerMax; made++) expect((await create(greedy)).status).toBe(201)

  expect((await create(greedy)).body).toMatchObject({ code: 'limit_exceeded' })
  const copy = await house.ask(`/sales/${first['id']}/copy`, { token: greedy, body: { title: 'More lamps' } })
  expect(copy.body).toMatchObject({ code: 'limit_exceeded' })
  expect((await create(await house.tokenFor('shop:sue', 'seller'))).status).toBe(201)
})
