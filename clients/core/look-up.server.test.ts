import { expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import type { RequestId } from '../../protocol/ids.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { connect, type WebSocketClass } from './index.ts'

it('CLIENT9 a look-up returns the decision on a bid, and places none that has not arrived', async () => {
  const house = await TestHouse.open()
  const token = await house.tokenFor('ann', 'bidder')
  const { http, session } = connect(house.server.url, {
    token,
    WebSocket: WebSocket as unknown as WebSocketClass,
  })
  onTestFinished(() => {
    session.close()
    return house.close()
  })
  const auctionId = await house.createAuction()
  const bid = (amount: number) => ({ auctionId, amount, requestId: `bid-${amount}` as RequestId })
  await session.placeBid(bid(1))
  await session.placeBid(bid(500))

  expect(await session.lookUpBid(bid(1))).toMatchObject({ code: 'bid_too_low' })
  expect(await session.lookUpBid(bid(500))).toMatchObject({ type: 'bid_accepted' })
  expect(await session.lookUpBid(bid(900))).toBeUndefined()
  expect(await http.auction(auctionId)).toMatchObject({ bidCount: 1, you: { maxBid: 500 } })
})
