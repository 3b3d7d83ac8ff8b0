/** The engine runs auctions on three real state nodes and two servers, with no office in the state machine or the servers. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { definitionOf } from '../../state-cluster/machine/tables.ts'
import { NodeBench } from '../../state-cluster/node/testing/nodes.ts'
import { eventually, TestHouse } from '../testing/test-server.ts'

vi.mock('../../state-cluster/machine/office/index.ts', async () => {
  const { noOffice } = await import('../../state-cluster/machine/testing/no-office.ts')
  return { office: noOffice, officeDomains: [], officeReads: {} }
})
vi.mock('../office/index.ts', () => ({
  openOffice: () => ({ handlers: {}, policies: [], jobs: [], topics: [] }),
}))

test('bids count once through the loss of the leader and of a server, and the auction sells', async () => {
  const bench = new NodeBench()
  onTestFinished(() => bench.close())
  const members = await bench.membersOf(3)
  const nodes = await Promise.all([...members.keys()].map((id) => bench.open(id, members, { groupCount: 1 })))
  await eventually(() => nodes.every((node) => node.isReady()))
  async function openServer(serverId: string) {
    const link = await bench.link(members, `server:${serverId}`)
    await eventually(() => link.status().ready)
    const server = await TestHouse.openOn(link, { settings: { serverId, jwtSecret: 's'.repeat(48) } })
    onTestFinished(() => server.close())
    await eventually(() => server.server.load().epochs.length === 1)
    return server
  }
  const first = await openServer('first')
  const second = await openServer('second')
  expect(definitionOf('issue_invoices')).toBeUndefined()
  expect((await first.ask('/consignors', { token: first.operatorToken })).status).toBe(404)

  const auctionId = await first.createAuction({ durationMs: 3_600_000 })
  const ann = await first.tokenFor('ann', 'bidder')
  const bob = await first.tokenFor('bob', 'bidder')
  const opening = { type: 'place_bid', auctionId, amount: 500, requestId: 'opening' }
  const accepted = await (await first.client({ token: ann })).ask(opening)
  expect(accepted).toMatchObject({ type: 'bid_accepted', price: 100 })

  const leader = nodes.find((node) => node.groups()[0]?.isLeader) ?? expect.fail('no node leads')
  await leader.close()
  await first.server.close()
  const raise = () => second.ask('/bids', { token: bob, key: 'raise', body: { auctionId, amount: 900 } })
  await eventually(async () => (await raise()).status < 300)
  expect(await (await second.client({ token: ann })).ask(opening)).toEqual(accepted)

  const token = second.operatorToken
  const closed = await second.ask(`/auctions/${auctionId}/close`, { token, body: {} })
  expect(closed.status, closed.text).toBe(200)
  expect((await second.ask(`/auctions/${auctionId}`)).body).toMatchObject({
    status: 'sold',
    bidCount: 2,
    hammerPrice: 550,
  })
  expect((await second.ask('/streams/sales?after=0', { token })).text).toContain('sale_made')
})
