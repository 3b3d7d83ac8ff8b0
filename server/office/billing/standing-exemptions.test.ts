/** Tax exemptions that carry into later sales, on three groups. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import { TestHouse } from '../../testing/test-server.ts'

const dataDir = temporaryFolder()
let house: TestHouse<Cluster>

async function open(): Promise<void> {
  const onFatal = (error: Error) => expect.fail(error.message)
  const cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  house = await TestHouse.openOn(cluster, { settings: { requestsBurst: 10_000 } })
}

async function close(): Promise<void> {
  await house.close()
  await house.cluster.close()
}

beforeAll(open)
afterAll(async () => {
  await close()
  removeFolder(dataDir)
})

async function must(path: string, body?: object, token = house.operatorToken) {
  const { status, text } = await house.ask(path, { token, body })
  expect(status, text).toBeLessThan(300)
  return JSON.parse(text)
}

async function enterNewSale(bidderId: string, sellerToken?: string) {
  const { id } = await must('/sales', { title: 'Weekly', charges: { taxBasisPoints: 1_000 } }, sellerToken)
  const path = `/sales/${id}`
  const token = await house.tokenFor(bidderId, 'bidder')
  await must(`${path}/paddle`, {}, token)

  return {
    path,
    groupId: house.cluster.groupOf(id),
    decide: (taxExempt: boolean) => must(`${path}/standing-exemption`, { bidderId, taxExempt }, sellerToken),
    isExempt: async () => (await must(`${path}/paddle`, undefined, token)).taxExempt === true,
    async buy() {
      const lot = await must(`${path}/lots`, {
        lot: '1',
        title: 'Gate',
        openingBid: 100_00,
        durationMs: 600_000,
      })
      await must('/bids', { auctionId: lot.id, amount: 100_00 }, token)
      await must(`/auctions/${lot.id}/close`, {})
      return (await must(`${path}/purchases`)).purchases[0]
    },
  }
}

test('EXEMPT1: a dealer pays no tax in the later sales of any group, also after a restart', async () => {
  await (await enterNewSale('ann')).decide(true)
  await close()
  await open()

  const groups = new Set<number>()
  while (groups.size < 3) {
    const sale = await enterNewSale('ann')
    groups.add(sale.groupId)
    expect(await sale.buy()).toMatchObject({ tax: 0, total: 100_00 })
  }
})

test('EXEMPT1: a decision reaches a paddle that has won nothing, and changes no purchase', async () => {
  const past = await enterNewSale('bob')
  const next = await enterNewSale('bob')
  await past.buy()

  await past.decide(true)
  expect([await past.isExempt(), await next.isExempt()]).toEqual([false, true])
  expect((await must(`${past.path}/purchases`)).purchases).toMatchObject([{ tax: 10_00 }])

  await past.decide(false)
  expect(await next.buy()).toMatchObject({ tax: 10_00 })
})

test('EXEMPT2: an exemption that has ended stays with its purchases, and a copy does not bring it back', async () => {
  const sale = await enterNewSale('cy')
  await sale.decide(true)
  const purchase = await sale.buy()
  await sale.decide(false)

  const copy = await must(`${sale.path}/copy`, { title: 'Next week', guests: true })
  expect((await must(`/sales/${copy.id}/paddles`)).paddles[0]).not.toHaveProperty('taxExempt')

  expect((await house.ask(sale.path, { token: house.operatorToken, method: 'DELETE' })).status).toBe(204)
  await must(`/purchases/${purchase.id}/correction`, { price: 90_00, reason: 'A slip' })
  expect((await must(`${sale.path}/purchases`)).purchases).toMatchObject([{ total: 90_00 }])
})

test("EXEMPT2: a seller's decision covers only their own sales, and a practice sale decides nothing", async () => {
  const seller = await house.tokenFor('sam', 'seller')
  const sale = await enterNewSale('dee', seller)
  await sale.decide(true)
  expect(await (await enterNewSale('dee', seller)).isExempt()).toBe(true)
  expect(await (await enterNewSale('dee')).isExempt()).toBe(false)

  const { id } = await must(`${sale.path}/copy`, { title: 'Practice', practice: true }, seller)
  const refused = await house.ask(`/sales/${id}/standing-exemption`, {
    token: seller,
    body: { bidderId: 'dee', taxExempt: false },
  })
  expect(refused.text).toContain('a practice sale cannot')
})

test('EXEMPT2: a merge keeps the exemption of the record that goes', async () => {
  const register = async (name: string) =>
    JSON.parse((await house.ask('/buyers', { body: { name } })).text).id
  const duplicateId = await register('Eve Dealer')
  const personId = await register('Eve Dealer Ltd')
  await (await enterNewSale(duplicateId)).decide(true)

  await must(`/buyers/${personId}/merge`, { duplicateId })
  expect(await (await enterNewSale(personId)).isExempt()).toBe(true)
})
