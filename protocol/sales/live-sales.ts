/**
 * Requests and responses for running a sale from the desk: the hammer, written bids and paper results.
 *
 * Amounts are in minor units of the sale's currency.
 * Source: docs/reference/protocol.md, "Sales"; docs/internals/spec.md LIVE4 to LIVE12.
 */
import { z } from 'zod'
import { auctionView } from '../auctions/auction-view.ts'
import { reasonLengthMax } from '../limits.ts'
import {
  amount,
  auctionId,
  count,
  expectedState,
  instantMs,
  integer,
  line,
  list,
  namedSubject,
  seenMultiplier,
  subjectId,
  unitPrice,
} from '../values/fields.ts'
import { laterWorkKinds } from './later-work.ts'
import { bidSources } from './sale-modes.ts'
import { unlessReconnecting } from './unless-reconnecting.ts'

const paddle = integer(1, Number.MAX_SAFE_INTEGER, '')
const yesOrNo = z.boolean({ error: 'must be true or false' }).exactOptional()
const belowReserve = yesOrNo.describe('Allows a price below the reserve. The sale is recorded as such')
const reason = line(reasonLengthMax).exactOptional()
const expect = expectedState.exactOptional()
const writtenKind = z.enum(['written', 'telephone'], { error: 'must be written or telephone' })

const removal = { bidderId: namedSubject, reason: line(reasonLengthMax) }

export const liveBodies = {
  /** POST /auctions/:id/remove-bids */
  removeBids: z.object({ ...removal, expect }),
  /** POST /sales/:id/remove-bids */
  removeSaleBids: z.object(removal),
  /** POST /auctions/:id/execute-written-bid */
  executeWrittenBid: z.object({
    paddle,
    amount: amount
      .exactOptional()
      .describe('How far to bid a leading written bid that is below the reserve. Default: all of it'),
    holdsBid: yesOrNo.describe(
      "Whether the leading telephone bid is this bidder's. Required if several lines are booked; otherwise the default is true",
    ),
    expect,
    reason,
  }),
  /** POST /auctions/:id/floor-bid */
  placeFloorBid: z.object({
    paddle: paddle
      .exactOptional()
      .describe('Required, except in a live sale, where it can wait for the hammer'),
    amount,
    multiplier: seenMultiplier,
    source: z
      .enum(['room', 'telephone'], { error: 'must be room or telephone' })
      .exactOptional()
      .describe('Default: `room`'),
    expect,
    reason,
  }),
  /** POST /auctions/:id/hammer */
  hammerLot: z.object({
    paddle: paddle
      .exactOptional()
      .describe("Required if the leading bid has no paddle. Otherwise it must be the leader's"),
    belowReserve,
    unlessReconnecting,
    expect,
    reason,
  }),
  /** POST /auctions/:id/pass */
  passLot: z.object({ unlessReconnecting, expect, reason }),
  /** POST /auctions/:id/written-bid */
  enterWrittenBid: z.object({
    paddle,
    kind: writtenKind.default('written'),
    amount: amount
      .exactOptional()
      .describe('The maximum. For a telephone bid it is optional, and waits until the clerk releases it'),
    multiplier: seenMultiplier,
    mayLower: yesOrNo.describe('Allows replacing a higher written bid of this paddle'),
    reason,
  }),
  /** POST /auctions/:id/withdraw-written-bid */
  withdrawWrittenBid: z.object({ paddle, reason }),
  /** POST /auctions/:id/paper-result */
  enterPaperResult: z.object({
    paddle,
    amount: amount.describe('The hammer price'),
    multiplier: seenMultiplier,
    belowReserve,
    overrides: yesOrNo.describe('Allows setting aside a bid or a purchase that is at least as high'),
    unlessReconnecting,
    reason,
  }),
} as const

const holder = {
  paddle: count,
  bidderId: subjectId,
  name: z.string().exactOptional().describe('Present if the staff may see who the bidder is'),
  phone: z.string().exactOptional(),
}

/** A bid that a clerk entered. Maxima that bidders left online are never listed. */
export const writtenBid = z.strictObject({
  auctionId,
  lot: z.string(),
  title: z.string(),
  ...holder,
  kind: writtenKind,
  amount: unitPrice.exactOptional(),
  enteredBy: subjectId,
  at: instantMs,
})
export type WrittenBid = z.infer<typeof writtenBid>

/** 200 of GET /sales/:id/written-bids, in catalogue order. A page may be empty without being the last. */
export const writtenBidsBody = z.strictObject({
  bids: list(writtenBid),
  next: z.string().exactOptional().describe('Pass as `after` to get the next page; absent on the last page'),
})
export type WrittenBidsBody = z.infer<typeof writtenBidsBody>

/** 200 of GET /auctions/:id/desk. The picture and the estimate are in `auction.item`. */
export const deskBody = z.strictObject({
  auction: auctionView,
  reserve: unitPrice.exactOptional(),
  current: z
    .strictObject(holder)
    .exactPartial()
    .extend({ amount: unitPrice, source: z.enum(bidSources) })
    .exactOptional()
    .describe('The leading or winning bid. It has no `paddle` while the room leads without one'),
  writtenBids: list(writtenBid),
  soldBelowReserve: z.literal(true).exactOptional(),
  reopening: z
    .strictObject({
      hammerTotal: amount.describe('The hammer prices of the purchases that would be void'),
      isInvoiced: z.boolean(),
      hasPayment: z.boolean(),
      laterWork: list(z.enum(laterWorkKinds)).describe('What `override` must name'),
    })
    .exactOptional()
    .describe('For a lot that has ended: what reopening it would undo'),
})
export type DeskBody = z.infer<typeof deskBody>

/** 200 of POST /sales/:id/remove-bids. It counts no lots, because that would reveal hidden bids. */
export const bidsRemovedBody = z.strictObject({
  accepted: z.literal(true).describe('The first lots are done, and the server finishes any others by itself'),
})
