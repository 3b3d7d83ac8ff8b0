import { expect, onTestFinished, test } from 'vitest'
import { silentLogger } from '../../../lib/runtime/logger.ts'
import { TestHouse } from '../../../server/testing/test-server.ts'
import type { Order } from '../schema/events.ts'
import { relist } from './unpaid-lots.ts'

test('SELLER11 an item that is listed again stays the house’s, or stays independent', async () => {
  const house = await TestHouse.open()
  onTestFinished(() => house.close())
  const { cluster, operatorToken } = house
  const ada = await house.tokenFor('ada', 'bidder')
  const terms = { title: 'A lamp', openingBid: 1_000, durationMs: 3_600_000 }

  for (const token of [operatorToken, await house.plainTokenFor('mal', 'seller')]) {
    const auctionId = (await house.ask('/auctions', { token, body: terms })).body['id']
    await house.ask('/bids', { token: ada, body: { auctionId, amount: 1_000 } })
    await house.ask(`/auctions/${auctionId}/close`, { token: operatorToken, body: {} })
    expect(await relist(cluster, { auctionId, hammer: 1_000 } as Order, 60_000, silentLogger)).toBe(true)
  }

  const relisted = [...cluster.state.auctions.all()].filter(({ hasEnded }) => !hasEnded)
  expect(relisted.map(({ terms }) => terms.listedAs).sort()).toEqual(['house', 'independent'])
})
