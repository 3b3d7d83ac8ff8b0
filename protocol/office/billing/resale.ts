/**
 * Requests and responses for changing who buys a lot after it has ended: corrections, second chances, offers and relisting.
 *
 * Amounts are in minor units. A price is the hammer price of all the units in the purchase, without charges.
 * Source: docs/reference/billing.md; docs/internals/spec.md RESALE1 to RESALE9.
 */
import { z } from 'zod'
import { paddleNumberMax, reasonLengthMax } from '../../limits.ts'
import {
  amount,
  auctionId,
  className,
  count,
  currency,
  durationMs,
  instantMs,
  integer,
  line,
  list,
  lotNumber,
  multiplier,
  namedSubject,
  saleId,
  subjectId,
  unitPrice,
} from '../../values/fields.ts'
import { dryRunPreview } from './previews.ts'

const reason = line(reasonLengthMax)
const paddle = integer(1, paddleNumberMax, '')
const yesOrNo = z.boolean({ error: 'must be true or false' })
const purchaseId = z
  .string({ error: 'must be the id of a purchase' })
  .regex(/^[\w.:@~-]{1,160}$/, { error: 'must be the id of a purchase' })

export const resaleBodies = {
  /** POST /purchases/:id/correction */
  correctPurchase: z.object({
    reason,
    bidderId: namedSubject.exactOptional().describe('The right buyer. Default: unchanged'),
    paddle: paddle.exactOptional().describe("Instead of `bidderId`: the right buyer's paddle number"),
    price: amount
      .exactOptional()
      .describe('The right hammer price of all units together. Default: unchanged for each unit'),
    quantity: multiplier
      .exactOptional()
      .describe('The right number of units, for a lot with a multiplier. Default: unchanged'),
    chargeClass: className
      .nullable()
      .exactOptional()
      .describe('The right charge class, or null for none. Default: unchanged'),
    value: amount
      .nullable()
      .exactOptional()
      .describe('The right fair market value, or null for none. Send it without other changes'),
    charges: z
      .object({ premium: amount, tax: amount, fee: amount }, { error: 'must be {premium, tax, fee}' })
      .exactOptional()
      .describe('Only for a purchase from an earlier release whose charges are unknown'),
    reinvoice: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe(
        "If the purchase was invoiced, issues the right buyer's next invoice at once. Default: false",
      ),
  }),
  /** POST /sales/:id/standing-exemption */
  setStandingExemption: z.object({
    bidderId: namedSubject.describe('A person with a paddle in this sale'),
    taxExempt: yesOrNo,
    reason: reason.exactOptional(),
  }),
  /** POST /purchases/:id/void */
  voidPurchase: z.object({ reason }),
  /** POST /auctions/:id/offers */
  makeOffer: z.object({
    bidderId: namedSubject.exactOptional().describe('Who gets the offer. Give this or `paddle`'),
    paddle: paddle.exactOptional(),
    price: amount.describe('For all units together'),
    quantity: integer(1, Number.MAX_SAFE_INTEGER, 'units')
      .exactOptional()
      .describe("Default: the units of the replaced purchase, or else the lot's multiplier, or else 1"),
    expiresInMs: durationMs.exactOptional().describe('Default: 48 hours'),
    replaces: purchaseId
      .exactOptional()
      .describe('The purchase of a winner who has not paid. It is voided when the offer is accepted'),
    accepted: yesOrNo.exactOptional().describe('Records a sale that was agreed in person'),
    reason: reason.exactOptional(),
  }),
  /** POST /offers/:id/answer */
  answerPurchaseOffer: z.object({ accept: yesOrNo }),
  /** POST /auctions/:id/relist */
  relistAuction: z.object({
    replaces: purchaseId.exactOptional().describe('The purchase of a winner who has not paid. It is voided'),
    lot: lotNumber
      .exactOptional()
      .describe('The new lot number. Default: the old one with the next free letter'),
    openingBid: amount.exactOptional().describe('Default: unchanged'),
    reserve: amount.nullable().exactOptional().describe('`null` removes the reserve. Default: unchanged'),
    durationMs: durationMs.exactOptional().describe('Default: unchanged'),
    reason: reason.exactOptional(),
  }),
  /** POST /sales/:id/paddles/merge */
  mergePaddles: z.object({
    from: paddle.describe('The paddle number to give up'),
    into: paddle.describe('The paddle number to keep'),
    reason,
    dryRun: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe('Only reports what would move'),
  }),
}

export type CorrectionRequest = z.input<typeof resaleBodies.correctPurchase>
export type OfferRequest = z.input<typeof resaleBodies.makeOffer>
export type RelistRequest = z.input<typeof resaleBodies.relistAuction>
export type MergeRequest = z.input<typeof resaleBodies.mergePaddles>

/** The response to a correction, a void or a merge. */
export const purchaseChangeBody = z.strictObject({
  voided: list(z.string()).describe('The ids of the purchases that no longer count'),
  created: list(z.string()).describe('The ids of the purchases that replace them'),
})
export type PurchaseChangeBody = z.infer<typeof purchaseChangeBody>

/** 200 of POST /sales/:id/paddles/merge. */
export const mergeBody = purchaseChangeBody.extend({ preview: dryRunPreview })
export type MergeBody = z.infer<typeof mergeBody>

export const noSecondChanceReasons = [
  'no_other_bids',
  'nobody_eligible',
  'reserve_not_met',
  'sold_again',
  'bids_removed',
] as const
export type NoSecondChance = (typeof noSecondChanceReasons)[number]

/** 200 of GET /purchases/:id/second-chance. */
export const secondChanceBody = z.union([
  z.strictObject({
    auctionId,
    bidderId: subjectId,
    name: z.string().exactOptional(),
    paddle: count.exactOptional(),
    quantity: count,
    currency,
    price: amount,
    total: amount.describe('The price with premium, tax and fee'),
  }),
  z.strictObject({ none: z.enum(noSecondChanceReasons).describe('Why nobody else would have won') }),
])
export type SecondChanceBody = z.infer<typeof secondChanceBody>

const belowReserveLot = z.strictObject({
  lot: z.string(),
  price: unitPrice.describe(
    "The top bid for one unit. Without `onBook` it is the public price, which may be below the bidder's maximum",
  ),
  onBook: z
    .literal(true)
    .exactOptional()
    .describe(
      'The price and the bidder are those of a written or cover bid that waits for the call. Needs `desk.read`',
    ),
  quantity: count,
  bidderId: subjectId.exactOptional().describe('Absent for a bid from the room without a paddle'),
  paddle: count.exactOptional(),
  name: z.string().exactOptional().describe('Like `email` and `phone`, only if the reader may see it'),
  email: z.string().exactOptional(),
  phone: z.string().exactOptional(),
  offerRefusal: z
    .string()
    .exactOptional()
    .describe(
      'For an ended lot: the code with which an offer to this bidder at the reserve would be refused. Needs `reserves.read`',
    ),
})
export type BelowReserveLot = z.infer<typeof belowReserveLot>

/** 200 of GET /sales/:id/below-reserve. */
export const belowReserveBody = z.strictObject({ currency, lots: list(belowReserveLot) })

export const offerStatuses = ['open', 'accepted', 'declined', 'withdrawn', 'expired'] as const

export const purchaseOfferBody = z.strictObject({
  id: z.string(),
  kind: z.enum(['second_chance', 'after_sale', 'second_one']),
  saleId: saleId.exactOptional(),
  auctionId,
  lot: z.string().exactOptional(),
  title: z.string(),
  bidderId: subjectId,
  name: z.string().exactOptional().describe('Only for staff'),
  paddle: count.exactOptional(),
  quantity: count,
  currency,
  price: amount,
  premium: amount,
  tax: amount,
  fee: amount,
  total: amount,
  status: z.enum(offerStatuses),
  at: instantMs,
  expiresAt: instantMs,
  endedAt: instantMs.exactOptional().describe('When the offer was accepted, declined or withdrawn'),
  replaces: z.string().exactOptional().describe('Only for staff: the purchase that the offer replaces'),
  purchaseId: z.string().exactOptional().describe('The purchase that an accepted offer created'),
})
export type PurchaseOffer = z.infer<typeof purchaseOfferBody>

/** 200 of GET /sales/:id/offers, GET /auctions/:id/offers and GET /buyers/:id/offers. */
export const purchaseOffersBody = z.strictObject({
  offers: list(purchaseOfferBody).describe('Newest first'),
  relisted: list(auctionId)
    .exactOptional()
    .describe('Only for staff: the lots that were listed again, and so cannot be offered'),
})
export type PurchaseOffersBody = z.infer<typeof purchaseOffersBody>

/** 201 of POST /auctions/:id/relist. */
export const relistedBody = z.strictObject({
  auctionId: auctionId.describe('The new lot or auction'),
  lot: z.string().exactOptional(),
})
export type RelistedBody = z.infer<typeof relistedBody>

/** 200 of POST /sales/:id/standing-exemption. */
export const standingExemptionBody = z.strictObject({
  bidderId: subjectId,
  taxExempt: z.boolean(),
  sellerId: subjectId
    .exactOptional()
    .describe(
      "The seller to whose sales it applies. Absent for an operator's decision, which applies to all",
    ),
})
