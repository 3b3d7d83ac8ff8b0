import { expect, it } from 'vitest'
import { fairnessOf } from './fairness.ts'

it('LEDGER12: a bid that counted after later arrivals is an inversion, by the largest distance', () => {
  const bid = (seq: number, atMs: number, serverId: string, waitMs: number) => ({
    type: 'bid_placed',
    seq,
    atMs,
    arrival: { serverId, waitMs, clockErrorMs: serverId === 'far' ? -40 : 1 },
  })
  const events = [
    { type: 'auction_opened', atMs: 1 },
    bid(2, 100, 'near', 1),
    bid(3, 105, 'near', 3),
    bid(4, 110, 'far', 20),
    bid(5, 110, 'near', 8),
  ]
  expect(fairnessOf(events)).toMatchObject({
    inversions: [{ seq: 4, behind: 3, byMs: 12 }],
    servers: [
      { serverId: 'far', bids: 1, waitMsMax: 20, clockErrorMsMax: 40 },
      { serverId: 'near', bids: 3, waitMsMedian: 3, waitMsMax: 8, clockErrorMsMax: 1 },
    ],
  })
})
