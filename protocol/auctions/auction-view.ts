/**
 * The public view of an auction, and one bidder's standing in it.
 *
 * The view has no secrets. The reserve appears only as a status, and bidders appear as aliases (such as
 * `bidder-1`) that are stable within an auction. `you` is added only for the bidder who receives the view.
 * Source: docs/reference/protocol.md, "Auction view".
 */

import { z } from 'zod'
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
  unitPrice,
} from '../values/fields.ts'
import { auctionStatuses } from './auction-statuses.ts'
import { storedItem } from './item.ts'

export const auctionStatus = z.enum(auctionStatuses, {
  error: `must be one of ${auctionStatuses.join(', ')}`,
})

export const reserveStatus = z.enum(['none', 'not_met', 'met'])
export type ReserveStatus = z.infer<typeof reserveStatus>

/** A bidder's own standing. `maxBid` is its hidden maximum in minor units, which nobody else may see. */
export const standing = z.strictObject({
  status: z.enum(['winning', 'outbid', 'won', 'lost', 'none']),
  maxBid: unitPrice.exactOptional(),
  bids: z
    .array(z.strictObject({ amount, quantity }))
    .exactOptional()
    .describe("Multi-unit auctions only: the bidder's bids. Included only in the auction view"),
  commitment: commitment.exactOptional().describe('Replaces `maxBid` while the bid has not been revealed'),
  rank: count
    .exactOptional()
    .describe("Rank-only auctions: the rank of the bidder's bid, where 1 is the best"),
  rankAt: instantMs
    .exactOptional()
    .describe('When the rank was computed. A later rank replaces an earlier one'),
  hasLowered: z
    .literal(true)
    .exactOptional()
    .describe('The bidder has lowered a maximum on this lot, and cannot again. Not in the response to a bid'),
  capped: z
    .literal(true)
    .exactOptional()
    .describe("The bidder's spending limit cut their maximum to `maxBid`"),
  writtenBid: unitPrice
    .exactOptional()
    .describe(
      'A written or cover bid that staff entered for the bidder, until the lot opens. Not in the response to a bid',
    ),
  writtenBidCovered: unitPrice
    .exactOptional()
    .describe("What the bidder's spending limit now leaves of `writtenBid`, if that is less"),
  corrected: z
    .strictObject({
      version: count
        .exactOptional()
        .describe("The version of the lot's latest correction, if the bid is older"),
      conditionsVersion: count
        .exactOptional()
        .describe('The current version of the conditions, if the bid is older'),
      mayWithdraw: z
        .literal(true)
        .exactOptional()
        .describe('The bid has an unexecuted part that `withdraw_bid` removes'),
      isVoid: z.literal(true).exactOptional().describe('A correction has removed the bid'),
    })
    .exactOptional()
    .describe(
      'Present if the lot or the conditions of sale were corrected after the bid. Not in the response to a bid',
    ),
})
export type Standing = z.infer<typeof standing>

/** How a lot has ended for one reader. `findOutcome` (lot-outcome.ts) decides it. */
const lotOutcome = z.discriminatedUnion('type', [
  z.strictObject({
    type: z.literal('won'),
    quantity,
    total: amount.describe(
      "The reader's own hammer price for all these units, after corrections and without charges",
    ),
  }),
  z.strictObject({ type: z.enum(['outbid', 'unsold', 'withdrawn']) }),
])
export type LotOutcome = z.infer<typeof lotOutcome>

/** `bidder` is an alias; `total` is what it pays for `quantity` units. */
export const allocations = z.array(z.strictObject({ bidder: z.string(), quantity, total: amount }))

export const correction = z
  .strictObject({
    version: count,
    at: instantMs,
    reason: z.string().nullable(),
    fields: z.array(z.string()).describe('Names of the fields that changed'),
    voidsBids: z
      .literal(true)
      .exactOptional()
      .describe('Any sealed or absentee bid placed before this edit is void and must be placed again'),
  })
  .describe('An edit that bidders should know of')
export type Correction = z.infer<typeof correction>

/**
 * Amounts are in minor units of `currency`, and times are in epoch ms. A nullable field is always present,
 * and is null if it has no value. An optional field is absent where it does not apply.
 */
export const auctionView = z.strictObject({
  id: auctionId,
  title: z.string(),
  tags: z.array(z.string()),
  item: storedItem,
  format: z.string(),
  currency,
  status: auctionStatus,
  openingBid: unitPrice,
  price: unitPrice.nullable().describe('Null before the first bid'),
  askingBid: unitPrice,
  bidCount: count,
  highBidder: z.string().nullable().describe('Alias of the high bidder; null before the first bid'),
  reserve: reserveStatus,
  buyNow: unitPrice.nullable().describe('Null if buy-now is not offered, or no longer offered'),
  increments: increments.exactOptional(),
  bidsOnLadder: z
    .literal(true)
    .exactOptional()
    .describe('Present if bids must fall on the steps of the increment table'),
  softClose: softClose.exactOptional(),
  formatTerms: formatTerms.exactOptional().describe('Format-specific terms; absent if the format has none'),
  schedule: priceSchedule
    .exactOptional()
    .describe(
      'Schedule of a price that falls over time from the opening. `priceAt` computes the price at any time',
    ),
  opensAt: instantMs,
  closesAt: instantMs,
  revealing: z
    .literal(true)
    .exactOptional()
    .describe('The auction accepts no new bids; bidders reveal their commitments until `closesAt`'),
  extensions: count.describe('How many times the close has been extended'),
  extendedByOutage: z
    .literal(true)
    .exactOptional()
    .describe('Present if an extension gave bidders time back after a failure'),
  live: z
    .literal(true)
    .exactOptional()
    .describe(
      'The auctioneer opens and closes this lot. Until then, `opensAt` and `closesAt` are far in the future',
    ),
  showsAdvanceBids: z
    .literal(true)
    .exactOptional()
    .describe('While this live lot is `scheduled`, it takes maximum bids, which set a public price and bind'),
  onPaper: z.literal(true).exactOptional().describe('Staff entered the result from paper'),
  section: z.string().exactOptional().describe("The id of the lot's section in its sale"),
  chargeClass: z
    .string()
    .exactOptional()
    .describe("The name of the lot's class among the sale's `charges.classes`"),
  closingGroup: z
    .string()
    .exactOptional()
    .describe('The lot closes together with the lots of its sale that share this name'),
  multiplier: count
    .exactOptional()
    .describe(
      'Present if bids and prices are for one of this many units. The winner pays for all, and a bid must name this number',
    ),
  lotFee: amount
    .exactOptional()
    .describe("The lot's own fee, which its buyer pays instead of the sale's fee per lot"),
  version: count.exactOptional().describe('1 at creation, and one more with each edit'),
  corrections: z.array(correction).exactOptional().describe('The latest corrections, oldest first'),
  relistedSeq: count
    .exactOptional()
    .describe('Events before this `seq` belong to a withdrawn lot that had the same number'),
  seq: count.describe("Sequence number of the auction's last event; 0 before the first"),
  epoch: count.describe('Ownership epoch'),
  owner: z.string().describe('Server that conducts the auction'),
  sellerId: subjectId,
  hammerPrice: unitPrice
    .nullable()
    .exactOptional()
    .describe('Absent until the auction ends; null if it did not sell'),
  winner: z
    .string()
    .nullable()
    .exactOptional()
    .describe('Alias of the winner. Absent until the auction ends; null if nobody won'),
  allocations: allocations
    .exactOptional()
    .describe('Multi-unit auctions only: what each winner gets and pays. Omitted from lists'),
  atClose: z
    .strictObject({
      winner: z.string().nullable(),
      hammerPrice: unitPrice.nullable(),
      multiplier: count.exactOptional(),
    })
    .exactOptional()
    .describe(
      'The result of the bidding, if a correction, a void or an offer has changed `status`, `winner` or the price since',
    ),
  relistedAs: auctionId.exactOptional().describe('The new auction, if the unsold lot was listed again'),
  ranking: z
    .array(z.strictObject({ bidder: z.string(), amount: unitPrice }))
    .exactOptional()
    .describe(
      'Rank-only auctions: all bids, best first. Visible to the seller and operators, and to everyone ' +
        'after the close if the terms allow. Included only in the HTTP view of a single auction',
    ),
  draft: z
    .literal(true)
    .exactOptional()
    .describe('Present in the preview of a lot that is not published yet'),
  you: standing.exactOptional(),
  outcome: lotOutcome
    .exactOptional()
    .describe(
      'How the lot has ended for the bidder who reads it. Absent for a sold lot in which they had no part',
    ),
  result: z
    .strictObject({
      at: instantMs.describe("When the bidder's standing last changed"),
      cancelledTotal: amount
        .exactOptional()
        .describe('The hammer price of their purchase, if it was voided or the lot was lost or broken'),
    })
    .exactOptional()
    .describe('Included only in `GET /bids` with a `status`'),
})
export type AuctionView = z.infer<typeof auctionView>
