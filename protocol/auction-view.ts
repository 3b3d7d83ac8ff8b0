/**
 * The public view of an auction, and the standing of one bidder.
 * Invariant: nothing here is secret: the reserve is a status, bidders are aliases (`bidder-1`, the same throughout
 * one auction); `you` is added for the one bidder whose frame it is. Source: docs/reference/protocol.md, "Auction view".
 */
import { z } from 'zod'
import { auctionStatuses } from './auction-statuses.ts'
import {
  amount,
  auctionId,
  commitment,
  count,
  currency,
  formatTerms,
  increments,
  instantMs,
  priceSchedule,
  quantity,
  softClose,
  subjectId,
} from './fields.ts'

export const auctionStatus = z.enum(auctionStatuses, {
  error: `must be one of ${auctionStatuses.join(', ')}`,
})

export const reserveStatus = z.enum(['none', 'not_met', 'met'])
export type ReserveStatus = z.infer<typeof reserveStatus>

/** `maxBid` is the bidder's own hidden maximum, in minor units: for its own eyes only. */
export const standing = z.strictObject({
  status: z.enum(['winning', 'outbid', 'won', 'lost', 'none']),
  maxBid: amount.exactOptional(),
  bids: z
    .array(z.strictObject({ amount, quantity }))
    .exactOptional()
    .describe('Where many units are sold: its bids, in the view alone'),
  commitment: commitment.exactOptional().describe('In the place of `maxBid`, of a bid that is not revealed'),
  rank: count
    .exactOptional()
    .describe(
      'Where bidders see nothing else of each other: the place of its bid among all, 1 for the best …',
    ),
  rankAt: instantMs.exactOptional().describe('… and the moment of which it is: a later one replaces it'),
})
export type Standing = z.infer<typeof standing>

/** `bidder` is an alias; `total` is what it pays for `quantity` units. */
export const allocations = z.array(z.strictObject({ bidder: z.string(), quantity, total: amount }))

/**
 * Amounts in minor units of `currency`, times in epoch ms. Every field is always there; what has no value is null,
 * so that a client may read any field that the contract names without asking first whether it came.
 */
export const auctionView = z.strictObject({
  id: auctionId,
  title: z.string(),
  tags: z.array(z.string()),
  item: z.json().describe("The seller's description of the thing: any JSON value"),
  format: z.string(),
  currency,
  status: auctionStatus,
  openingBid: amount,
  price: amount.nullable().describe('Null before the first bid'),
  askingBid: amount,
  bidCount: count,
  highBidder: z.string().nullable().describe('Alias of the high bidder; null before the first bid'),
  reserve: reserveStatus,
  buyNow: amount.nullable().describe('Null where, or once, it is not offered'),
  increments: increments.exactOptional(),
  bidsOnLadder: z.literal(true).exactOptional().describe('Where bids are rungs of the ladder alone'),
  softClose: softClose.exactOptional(),
  formatTerms: formatTerms
    .exactOptional()
    .describe('What the format has of its own; absent where it has nothing'),
  schedule: priceSchedule
    .exactOptional()
    .describe('Where the price falls by the clock, from the opening on: `priceAt` gives it at any moment'),
  opensAt: instantMs,
  closesAt: instantMs,
  revealing: z
    .literal(true)
    .exactOptional()
    .describe('It takes no new bids; bidders reveal their commitments until `closesAt`'),
  extensions: count.describe('How often the close was put off so far'),
  lotFee: amount
    .exactOptional()
    .describe('Of a lot with a fee of its own, which its buyer pays in the place of that of the sale'),
  seq: count.describe("Of the auction's last event; 0 before the first"),
  epoch: count.describe('Ownership epoch'),
  owner: z.string().describe('Server that conducts the auction'),
  sellerId: subjectId,
  hammerPrice: amount.nullable().exactOptional().describe('Absent until the end; null where it was not sold'),
  winner: z
    .string()
    .nullable()
    .exactOptional()
    .describe('Alias; absent until the end; null where nobody won'),
  allocations: allocations
    .exactOptional()
    .describe('Where many units were sold: what each winner gets and pays. Listings leave it out'),
  ranking: z
    .array(z.strictObject({ bidder: z.string(), amount }))
    .exactOptional()
    .describe(
      'Where bidders see their rank alone: all bids, the best first. For the seller and operators, and after the close for all where the terms say so. Over HTTP, in the view of one auction',
    ),
  you: standing.exactOptional(),
})
export type AuctionView = z.infer<typeof auctionView>
