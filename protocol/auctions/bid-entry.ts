/** A lot's public history of bids, as HTTP pages and snapshots carry it. */
import { z } from 'zod'
import { amount, bidKind, count, instantMs, requestId, unitPrice } from '../values/fields.ts'
import { reserveStatus } from './auction-view.ts'

export const floorSource = z
  .enum(['room', 'telephone'])
  .exactOptional()
  .describe(
    'A clerk took this bid from the room or the telephone. Absent for online and written bids, and on a `roomOnly` lot',
  )

/** One accepted bid of the public history. */
export const bidEntry = z.strictObject({
  seq: count,
  epoch: count,
  serverTime: instantMs,
  bidder: z.string().describe('Alias of the bidder'),
  price: unitPrice,
  askingBid: unitPrice,
  bidCount: count,
  highBidder: z.string().describe('Alias of the high bidder after this bid'),
  reserve: reserveStatus,
  source: floorSource,
  retracted: z.literal(true).exactOptional().describe('The auctioneer took this bid back'),
  repricedBy: z
    .enum(['removal', 'link'])
    .exactOptional()
    .describe('The lot was priced again after this bid: staff removed other bids, or two bidders became one'),
  you: z
    .strictObject({ amount, kind: bidKind, requestId })
    .exactOptional()
    .describe('Returned only to the bidder who placed the bid'),
})

export const recentActivity = z.strictObject({
  bids: z.array(bidEntry).describe('The latest bids, as from `GET /auctions/:id/bids`'),
  after: count.describe('The bids are those after this `seq`. 0 means that there are no earlier ones'),
  watchers: count.exactOptional().describe('As from `GET /auctions/:id/watchers`'),
})
export type RecentActivity = z.infer<typeof recentActivity>
