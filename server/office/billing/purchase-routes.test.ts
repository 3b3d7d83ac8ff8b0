import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { type PurchaseRecord, purchaseRecordsBody } from '../../../protocol/office/billing/purchases.ts'
import { purchasesBody } from '../../../protocol/sales/sale-answers.ts'
import { openSingleNode, type SingleNode } from '../../../state-cluster/index.ts'
import { NodeBench } from '../../../state-cluster/node/testing/nodes.ts'
import { TestHouse } from '../../testing/test-server.ts'

const bench = new NodeBench()
let house: TestHouse<SingleNode>
let sam = ''
let ann = ''
let bob = ''

async function start() {
  const onFatal = (error: Error) => expect.fail(error.message)
  const node = await openSingleNode({
    dataDir: bench.dataDirOf(1),
    groupCount: 3,
    clock: systemClock,
    onFatal,
  })
  house = await TestHouse.openOn(node, { settings: { serverId: 'test', requestsBurst: 10_000 } })
  sam = await house.tokenFor('sam', 'seller')
  ann = await house.tokenFor('ann', 'bidder')
  bob = await house.tokenFor('bob', 'bidder')
}
async function stop() {
  await house.close()
  await house.cluster.close()
}
beforeAll(start)
afterAll(async () => {
  await stop()
  await bench.close()
})

async function post(path: string, token: string, body: object = {}) {
  const answer = await house.ask(path, { token, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body as { id: string; token: string }
}
const statusOf = async (path: string, token: string, method = 'GET') =>
  (await house.ask(path, { token, method })).status
const terms = { title: 'A clock', openingBid: 1_000, durationMs: 600_000 }

async function sell(sale: string, lot: string, token: string) {
  const { id: auctionId } = await post(`/sales/${sale}/lots`, sam, { ...terms, lot })
  await post(`/sales/${sale}/paddle`, token)
  await post('/bids', token, { auctionId, amount: 1_000 })
  await post(`/auctions/${auctionId}/close`, sam)
  return auctionId
}

async function sellAlone(token: string, more: object = {}) {
  const { id: auctionId } = await post('/auctions', sam, { ...terms, ...more })
  await post('/bids', token, { auctionId, amount: 1_000 })
  await post(`/auctions/${auctionId}/close`, sam)
  return auctionId
}

async function readAll(path: string, token: string, query = '') {
  const all: Partial<PurchaseRecord>[] = []
  for (let after = ''; ;) {
    const { body } = await house.ask(`${path}/purchases?limit=2${query}${after}`, { token })
    const { next, purchases } = (path.startsWith('/sales') ? purchasesBody : purchaseRecordsBody).parse(body)
    all.push(...purchases)
    if (next === undefined) return all
    after = `&after=${next}`
  }
}

test("PURCHASE7: a sale's purchases are in catalogue order, also after its removal and a restart", async () => {
  const { id } = await post('/sales', sam, { title: 'Gala', charges: { taxBasisPoints: 1_000 } })
  const path = `/sales/${id}`
  await sell(id, '10', ann)
  await sell(id, '2A', bob)
  const last = await sell(id, '2', ann)
  await post(`/auctions/${last}/reopen`, sam)
  await post(`/auctions/${last}/close`, sam)
  const lots = async (token: string, query = '') =>
    (await readAll(path, token, query)).map(({ lot, status }) => `${lot} ${status}`)
  async function expectAll() {
    expect(await lots(sam)).toEqual(['2 live', '2A live', '10 live'])
    expect(await lots(sam, '&include=void&paddle=1')).toEqual(['2 void', '2 live', '10 live'])
    const [own, ...others] = await readAll(path, bob)
    expect([own, others]).toMatchObject([{ lot: '2A', paddle: 2, hammerPrice: 1_000, total: 1_100 }, []])
    expect(own).not.toHaveProperty('commission')
    expect(await statusOf(`${path}/purchases?paddle=1`, bob)).toBe(403)
    expect(await readAll(`/auctions/${last}`, ann, '&include=void')).toHaveLength(2)
    expect(await statusOf(`/auctions/${last}/purchases`, bob)).toBe(404)
    expect(await statusOf(`/auctions/${id}/purchases`, sam)).toBe(404)
  }
  await expectAll()
  expect(await statusOf(path, sam, 'DELETE')).toBe(204)
  await stop()
  await start()
  await expectAll()
  expect(await statusOf(`${path}/purchases`, await house.tokenFor('eve', 'seller'))).toBe(404)
})

test("PURCHASE7: a person's purchases come from every group, and the owner of a reverse auction pays", async () => {
  const cy = await house.tokenFor('cy', 'bidder')
  const ids = []
  const groups = new Set()
  while (groups.size < 3) {
    ids.push(await sellAlone(cy))
    groups.add(house.cluster.groupOf(ids.at(-1) as never))
  }
  const { id: sale } = await post('/sales', sam, { title: 'Gala' })
  for (const lot of ['1', '2', '3']) ids.push(await sell(sale, lot, cy))
  const tender = await sellAlone(cy, { format: 'reverse' })
  const all = await readAll('/buyers/cy', cy)
  expect(all.map(({ auctionId }) => auctionId).sort()).toEqual([...ids, tender].sort())
  const ofSale = await readAll('/buyers/cy', cy, `&saleId=${sale}`)
  expect(ofSale.map(({ auctionId }) => auctionId)).toEqual(ids.slice(-3))
  expect(await readAll('/buyers/cy', cy, '&saleId=none')).toEqual([])
  expect(await readAll('/buyers/sam', sam)).toMatchObject([
    { auctionId: tender, payerId: 'sam', payeeId: 'cy' },
  ])
  expect(await statusOf('/buyers/cy/purchases', sam)).toBe(403)
  expect((await house.ask('/buyers/cy/export', { token: cy })).body).toMatchObject({ purchases: all })
})

test('PURCHASE8: an unpaid purchase delays an erasure, in a removed sale and outside a sale', async () => {
  const { id, token } = await post('/buyers', house.operatorToken, { name: 'Pat' })
  const { id: sale } = await post('/sales', sam, { title: 'Gala' })
  await sell(sale, '1', token)
  const auctionId = await sellAlone(token)
  expect(await statusOf(`/sales/${sale}`, sam, 'DELETE')).toBe(204)
  expect(await statusOf(`/buyers/${id}`, token, 'DELETE')).toBe(204)
  expect((await house.ask('/erasures', { token: house.operatorToken })).body).toMatchObject({
    erasures: [{ id, name: 'Pat', unpaid: { sales: [sale], auctions: [auctionId] } }],
  })
  for (const path of [`/sales/${sale}`, `/auctions/${auctionId}`])
    expect(await readAll(path, sam)).toMatchObject([{ name: 'Pat' }])
  expect(await statusOf(`/buyers/${id}/retained-details`, house.operatorToken, 'DELETE')).toBe(204)
  expect((await readAll(`/sales/${sale}`, sam))[0]).not.toHaveProperty('name')
})
