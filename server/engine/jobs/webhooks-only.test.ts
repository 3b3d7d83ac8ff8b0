import { afterEach, expect, test } from 'vitest'
import { eventually, TestHouse } from '../../testing/test-server.ts'
import type { NotificationSink } from './notification-sink.ts'

let house: TestHouse | undefined

afterEach(async () => {
  await house?.close()
})

const sinkOf = (webhooksOnly?: boolean): NotificationSink => ({
  ...(webhooksOnly !== undefined && { webhooksOnly }),
  publish: () => Promise.resolve(),
})

/** Counts the outbox entries created by two bids from buyers without a webhook, excluding the auction's own entry. */
async function positionsOfBids(sink?: NotificationSink): Promise<number> {
  house = await TestHouse.open(sink === undefined ? {} : { sink })
  const { servers } = house.cluster.state
  await eventually(() => servers.sorted().some(({ isLive }) => isLive))
  const auctionId = await house.createAuction()
  for (const [bidder, amount] of [
    ['ann', 500],
    ['bob', 900],
  ] as const) {
    const token = await house.tokenFor(bidder, 'bidder')
    expect((await house.ask('/bids', { token, body: { auctionId, amount } })).status).toBe(201)
  }
  return house.cluster.state.group.outboxEntriesMade - 1
}

test.each([
  ['without a sink', undefined, 0],
  ['with one that reaches webhooks alone', sinkOf(true), 0],
  ['with one whose messages others read', sinkOf(false), 3],
  ['with one that does not say', sinkOf(), 3],
])('OUTBOX8 %s a server enlists so that two bids make %3$i entries', async (_, sink, expected) => {
  expect(await positionsOfBids(sink)).toBe(expected)
})
