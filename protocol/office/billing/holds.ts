/** Schemas of a hold that staff put on a sold lot. Source: docs/internals/spec.md AFTER39. */
import { z } from 'zod'
import { line } from '../../values/fields.ts'
import { invoiceTextLengthMax } from './invoice-terms.ts'

export const holdBodies = {
  /** POST /purchases/:id/hold */
  holdPurchase: z.object({
    held: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe('`false` lifts the hold. Default: true'),
    reason: line(invoiceTextLengthMax).exactOptional().describe('Required for a hold. Only staff see it'),
  }),
}

/** 200 of POST /purchases/:id/hold. */
export const purchaseHoldBody = z.strictObject({
  purchaseId: z.string(),
  bidderId: z.string(),
  held: z.boolean(),
})
