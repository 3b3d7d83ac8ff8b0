/**
 * Release 0.3.0 has sold Ann two lots in each of two sales with charges, one of them twice, and a tender. It then removed one
 * of the sales. After the upgrade these are purchases, with the charges that it showed.
 */
import { expect, test } from 'vitest'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { askHouse } from '../support/kept-orders.ts'
import { unpackScene } from '../support/kept-scenes.ts'

test('PURCHASE6: the sales of release 0.3.0 become purchases, also those of a removed sale', async () => {
  const { dataDir, env, facts } = unpackScene('0.3.0', 'purchases', folderForTest())
  const { ann, kept, removed, tender } = facts
  let house = await houseForTest({ dataDir, env })
  const listPurchases = async (path: string, token?: string) =>
    (await askHouse(house, path, undefined, token))['purchases']

  expect(kept.purchases).toMatchObject([{ total: 1_550 }, { total: 1_507 }])
  expect(await listPurchases(`/sales/${kept.id}/purchases`)).toMatchObject(kept.purchases)
  await house.stop('SIGKILL')

  house = await houseForTest({ dataDir, env })
  expect(await listPurchases(`/sales/${kept.id}/purchases`)).toMatchObject(kept.purchases)
  expect(await listPurchases(`/sales/${removed.id}/purchases?include=void`)).toMatchObject([
    { lot: '1', via: 'derived', payerId: ann.id, premium: 250, tax: 250, fee: 50, status: 'live' },
    { lot: '2', total: 1_507, status: 'void' },
    { lot: '2', total: 1_507, status: 'live' },
  ])
  expect(await listPurchases(`/auctions/${tender}/purchases`)).toMatchObject([{ payeeId: ann.id }])
  expect(await listPurchases(`/buyers/${ann.id}/purchases`, ann.token)).toHaveLength(5)
})
