/** What a board says about its lots, over a socket and over HTTP. Source: docs/reference/websocket.md, "Boards". */
import { z } from 'zod'
import { auctionId, count } from '../values/fields.ts'
import { auctionView, standing } from './auction-view.ts'

const boardCard = auctionView.omit({
  increments: true,
  allocations: true,
  ranking: true,
  draft: true,
  you: true,
  outcome: true,
})
export type BoardCard = z.infer<typeof boardCard>

/** The fields that bids and extensions change. A lot that was sold or passed also has its result. */
const boardRow = auctionView
  .pick({
    id: true,
    seq: true,
    price: true,
    askingBid: true,
    bidCount: true,
    highBidder: true,
    closesAt: true,
    extensions: true,
    hammerPrice: true,
    winner: true,
  })
  .extend({ status: auctionView.shape.status.exactOptional() })
export type BoardRow = z.infer<typeof boardRow>

const boardStanding = z.strictObject({
  id: auctionId,
  seq: count.describe("The standing includes at least the lot's events up to this one"),
  you: standing,
  outcome: auctionView.shape.outcome,
})
export type BoardStanding = z.infer<typeof boardStanding>

export const boardChanges = z.strictObject({
  cards: z
    .array(boardCard)
    .exactOptional()
    .describe(
      'Public views that replace any earlier ones. `item` has only the first picture and the estimate',
    ),
  rows: z.array(boardRow).exactOptional().describe('New values for cards that were sent before'),
  standings: z.array(boardStanding).exactOptional().describe("A bidder's own standings"),
  own: z
    .array(auctionId)
    .nullable()
    .exactOptional()
    .describe(
      "A bidder's lots as `GET /bids` lists them. They are on the board too. Null if there are too many",
    ),
  missing: z.array(auctionId).exactOptional().describe('Lots that do not exist or are not published'),
})
export type BoardChanges = z.infer<typeof boardChanges>
