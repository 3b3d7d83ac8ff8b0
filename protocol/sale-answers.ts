/**
 * What the house answers over HTTP about sales, as schemas: terms, lots, paddles, deposits, purchases.
 *
 * Which request gets which is in `operations/sales.ts`. Invariant: all amounts are in minor units of the sale's currency.
 * Source: docs/reference/protocol.md, "Sales"; docs/reference/spec.md HTTP30.
 */
import { z } from 'zod'
import { auctionView } from './auction-view.ts'
import { taxBases } from './charges.ts'
import { amount, auctionId, count, currency, instantMs, list, saleId, subjectId } from './fields.ts'
import { nextPage } from './http-answers.ts'
import { paddleStatuses } from './http-bodies.ts'
import { depositKinds } from './server-frames.ts'

/** 200 of GET /sales/:id, and 201 of POST /sales. */
export const saleBody = z.strictObject({
  id: saleId,
  sellerId: subjectId,
  title: z.string(),
  place: z.string().exactOptional(),
  currency,
  charges: z
    .strictObject({
      premium: list(z.strictObject({ from: amount, basisPoints: count })),
      taxBasisPoints: count,
      taxOn: z.enum(taxBases),
      feePerLot: amount,
    })
    .describe('What a buyer pays beside the hammer price'),
  needsApproval: z.boolean(),
  limit: amount.exactOptional(),
  closesEveryMs: count
    .exactOptional()
    .describe('Soft close of a lot moves all later ones, so that the next one closes so much after it'),
  deposit: z
    .strictObject({ least: amount, multiple: count })
    .exactOptional()
    .describe('Bidders who have paid `least` may owe `multiple` times what they have paid, up to `limit`'),
  lots: count.describe('How many there are'),
  paddles: count,
})
export type SaleBody = z.infer<typeof saleBody>

/** 200 of GET /sales. */
export const salesBody = z.strictObject({ sales: list(saleBody), next: nextPage })
export type SalesBody = z.infer<typeof salesBody>

/** 200 of GET /sales/:id/lots. */
export const lotsBody = z.strictObject({
  lots: list(auctionView),
  next: nextPage.describe('The number of the last lot: give it as `after`; absent at the end'),
})
export type LotsBody = z.infer<typeof lotsBody>

/** A bidder's place in a sale, for itself and for those who hold the sale. */
export const paddleBody = z.strictObject({
  saleId,
  bidderId: subjectId,
  paddle: count,
  status: z.enum(paddleStatuses),
  limit: amount.exactOptional().describe('Absent: no limit'),
  exposure: amount.describe(
    'The sum of `won` and the open bids, as hammer prices. For the bidder, open bids count at their hidden amounts. For the staff, lots that the bidder leads count at their current prices',
  ),
  won: amount,
  deposit: amount
    .exactOptional()
    .describe('What it has paid and not got back; where the sale asks for deposits'),
  openLots: list(auctionId).describe(
    'Open lots on which the bidder has bid. The staff do not see sealed bids or waiting absentee bids here',
  ),
})
export type PaddleBody = z.infer<typeof paddleBody>

const nextNumber = count
  .exactOptional()
  .describe('Give it as `after` to get the next page; absent at the end')

/** 200 of GET /sales/:id/paddles. */
export const paddlesBody = z.strictObject({
  paddles: list(
    paddleBody.extend({
      bidder: z.string().exactOptional().describe('Its alias on the lot that was asked for'),
    }),
  ),
  next: nextNumber,
})
export type PaddlesBody = z.infer<typeof paddlesBody>

/** 200 of GET /sales/:id/deposits: what bidders have paid and got back, in order. */
export const depositsBody = z.strictObject({
  deposits: list(
    z.strictObject({
      number: count.describe('1, 2, 3 … in the sale'),
      bidderId: subjectId,
      paddle: count,
      kind: z.enum(depositKinds),
      amount,
      reference: z.string(),
      at: instantMs,
    }),
  ),
  next: nextNumber,
})
export type DepositsBody = z.infer<typeof depositsBody>

/** 200 of POST /blocks. */
export const blockBody = z.strictObject({ bidderId: subjectId, blocked: z.boolean() })

/** 200 of GET /blocks: bidders that the house lets bid in no sale, by id. */
export const blocksBody = z.strictObject({
  blocked: list(
    z.strictObject({ bidderId: subjectId, since: instantMs, reason: z.string().exactOptional() }),
  ),
  next: subjectId
    .exactOptional()
    .describe('The id of the last one: give it as `after` to get the next page; absent at the end'),
})
export type BlocksBody = z.infer<typeof blocksBody>

/** A lot that was sold, and what it costs its buyer. */
const purchaseBody = z.strictObject({
  lot: z.string().describe('Its number'),
  paddle: count,
  bidderId: subjectId,
  hammerPrice: amount,
  premium: amount,
  tax: amount,
  fee: amount,
  total: amount.describe('Of all four'),
})
export type PurchaseBody = z.infer<typeof purchaseBody>

/** 200 of GET /sales/:id/purchases. */
export const purchasesBody = z.strictObject({
  purchases: list(purchaseBody),
  next: nextPage.describe(
    'The number of the last lot that was looked at: give it as `after`; absent at the end',
  ),
})
export type PurchasesBody = z.infer<typeof purchasesBody>
