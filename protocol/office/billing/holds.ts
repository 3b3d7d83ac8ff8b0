/** Schemas of the holds and releases that staff put on sold lots. Source: docs/internals/spec.md AFTER40, AFTER41. */
import { z } from 'zod'
import { reasonLengthMax } from '../../limits.ts'
import { count, line, list } from '../../values/fields.ts'
import { groupedOrdersMax } from '../order-actions.ts'
import { moneyHolds } from '../order-marks.ts'
import { invoiceTextLengthMax } from './invoice-terms.ts'

const moneyHold = z.enum(moneyHolds, { error: `must be one of ${moneyHolds.join(', ')}` })

export const holdBodies = {
  /** POST /purchases/:id/release */
  releasePurchase: z.object({
    released: z.boolean().exactOptional().describe('`false` takes a release back. Default: true'),
    reason: line(reasonLengthMax).exactOptional(),
    holds: z
      .array(moneyHold, { error: 'must be a list of holds' })
      .max(moneyHolds.length, { error: 'must name each hold once' })
      .readonly()
      .exactOptional()
      .describe('The request is refused unless these are still the holds. Default: the present ones'),
    expectedAmount: count
      .exactOptional()
      .describe('The request is refused unless this is still the `amount`. Default: the present one'),
    otherPurchaseIds: z
      .array(line(256), { error: 'must be a list of ids' })
      .max(groupedOrdersMax, { error: `must name at most ${groupedOrdersMax} purchases` })
      .readonly()
      .exactOptional()
      .describe('Further lots of the same buyer in the same sale'),
    allLots: z
      .boolean()
      .exactOptional()
      .describe("Also all of the buyer's other lots in this sale that money holds, and that have not left"),
    dryRun: z.boolean().exactOptional().describe('Returns the lots, holds and amount, and changes nothing'),
  }),
  /** POST /purchases/:id/hold */
  holdPurchase: z.object({
    held: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe('`false` lifts the hold. Default: true'),
    reason: line(invoiceTextLengthMax).exactOptional().describe('Required for a hold. Only staff see it'),
  }),
}

/** 200 of POST /purchases/:id/release. */
export const purchaseReleaseBody = z.strictObject({
  purchaseId: z.string(),
  bidderId: z.string(),
  released: z.boolean(),
  lots: list(
    z.strictObject({ purchaseId: z.string(), title: z.string(), holds: list(moneyHold) }),
  ).exactOptional(),
  holds: list(moneyHold).exactOptional().describe('The holds of all these lots'),
  amount: count
    .exactOptional()
    .describe('The money that is unpaid or disputed. What holds several lots counts once'),
  currency: z.string().exactOptional(),
})
export type PurchaseReleaseBody = z.infer<typeof purchaseReleaseBody>

/** 200 of POST /purchases/:id/hold. */
export const purchaseHoldBody = z.strictObject({
  purchaseId: z.string(),
  bidderId: z.string(),
  held: z.boolean(),
})
