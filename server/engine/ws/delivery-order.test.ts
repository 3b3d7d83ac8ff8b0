import { expect, it } from 'vitest'
import type { StreamEvent } from '../../../state-cluster/engine.ts'
import { orderForDelivery } from './delivery-order.ts'

const event = (type: string, auctionId: string, more: object = {}) =>
  ({ type, auctionId, seq: 3, ...more }) as unknown as StreamEvent

it('tells the bidders of each lot where they stand before its leader gets another name', () => {
  const first = event('bid_retracted', 'a', { seqs: [] })
  const second = event('bid_retracted', 'b', { seqs: [] })
  const leading = event('leading', 'a')
  const outbid = event('outbid', 'a')
  const other = event('leading', 'b')
  const events = [first, leading, outbid, second, other] as StreamEvent[]
  expect([...orderForDelivery(events)]).toEqual([leading, outbid, first, other, second])
})

it('keeps the order when bids are struck out', () => {
  const events = [event('bid_retracted', 'a', { seqs: [2] }), event('leading', 'a')]
  expect([...orderForDelivery(events)]).toEqual(events)
})
