import { expect, it, onTestFinished } from 'vitest'
import type { SubjectId } from '../../../protocol/ids.ts'
import { TestHouse } from '../../testing/test-server.ts'
import { ledBy } from '../ledger/audit-pages.ts'

it('LIST2 an absentee bid is in its bidder’s list and export, and in nobody else’s', async () => {
  const house = await TestHouse.open()
  onTestFinished(() => house.close())
  const staff = house.operatorToken
  const { id: saleId } = await house.call(staff, 'createSale', { body: { title: 'A sale', mode: 'live' } })
  const body = { lot: '1', title: 'A clock', openingBid: 100 }
  const auctionId = (await house.ask(`/sales/${saleId}/lots`, { token: staff, body })).body['id']
  const ada = await house.ask('/buyers', { body: { name: 'Ada', sale: { id: saleId } } })
  const { id, token } = ada.body as { id: SubjectId; token: string }
  await house.ask('/bids', { token, body: { auctionId, amount: 30_000 } })

  const listBids = async () => (await house.ask('/bids', { token })).body['auctions']
  const exportBids = async (reader: string) =>
    (await house.ask(`/buyers/${id}/export`, { token: reader })).body['bids']
  expect(await listBids()).toMatchObject([{ id: auctionId, you: { status: 'none', maxBid: 30_000 } }])
  expect(await exportBids(token)).toMatchObject([{ auctionId, currency: 'USD', maxBid: 30_000 }])
  expect(await exportBids(staff)).toEqual([])
  expect(await ledBy(house.cluster, id)).toEqual([])

  await house.ask(`/auctions/${auctionId}/withdraw-bid`, { token, body: {} })
  expect(await listBids()).toEqual([])
})
