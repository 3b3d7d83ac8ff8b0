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

it.each([
  ['secret', false],
  ['shown', true],
])('LIST2 only its bidder lists a written bid, where advance bids are %s', async (_, showsAdvanceBids) => {
  const house = await TestHouse.open()
  onTestFinished(() => house.close())
  const staff = house.operatorToken
  const post = async (path: string, body: object) => (await house.ask(path, { token: staff, body })).body
  const saleId = (await post('/sales', { title: 'A sale', mode: 'live', showsAdvanceBids }))['id']
  const auctionId = (await post(`/sales/${saleId}/lots`, { lot: '1', title: 'A clock', openingBid: 100 }))[
    'id'
  ]
  async function register(name: string) {
    const { body } = await house.ask('/buyers', { body: { name, sale: { id: saleId } } })
    return body as { id: SubjectId; token: string }
  }
  const ada = await register('Ada')
  const rival = await register('Bo')
  await house.ask('/bids', { token: rival.token, body: { auctionId, amount: 2_000 } })
  const { paddle } = (await house.ask(`/sales/${saleId}/paddle`, { token: ada.token })).body
  const enterBid = () => post(`/auctions/${auctionId}/written-bid`, { paddle, amount: 30_000 })
  await enterBid()

  const listBids = async (token: string) => (await house.ask('/bids', { token })).body['auctions']
  const exportBids = async (token: string) =>
    (await house.ask(`/buyers/${ada.id}/export`, { token })).body['bids']
  const you = { status: 'none', writtenBid: 30_000 }
  expect(await listBids(ada.token)).toMatchObject([{ id: auctionId, you }])
  expect(await exportBids(ada.token)).toMatchObject([{ auctionId, ...you }])
  const socket = await house.client({ token: ada.token })
  expect(await socket.ask({ type: 'board', lots: [auctionId] })).toMatchObject({ standings: [{ you }] })
  expect(JSON.stringify(await listBids(rival.token))).not.toContain('writtenBid')
  expect(await exportBids(staff)).toEqual([])
  expect(await ledBy(house.cluster, ada.id)).toEqual([])

  await post(`/auctions/${auctionId}/withdraw-written-bid`, { paddle })
  expect(await listBids(ada.token)).toEqual([])

  await enterBid()
  await post(`/auctions/${auctionId}/open`, {})
  expect(await listBids(ada.token)).toMatchObject([{ you: { status: 'winning', maxBid: 30_000 } }])
  expect(JSON.stringify(await listBids(ada.token))).not.toContain('writtenBid')
})
