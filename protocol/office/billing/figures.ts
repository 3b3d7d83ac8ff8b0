/** Schemas of the figures on a sale's overview and in the list of sales. Source: docs/internals/spec.md FIGURES1 to FIGURES3. */
import { z } from 'zod'
import { idShape } from '../../ids.ts'
import { amount, count, instantMs, list, saleId, subjectId } from '../../values/fields.ts'
import { progressBody } from './giving.ts'
import { progressSalesMax, trendPointsMax } from './giving-terms.ts'
import { unsettledBody } from './position.ts'

const salesError = `must be the ids of 1 to ${progressSalesMax} sales, separated by commas`

function isSaleList(text: string): boolean {
  const ids = text.split(',')
  return ids.length <= progressSalesMax && ids.every((id) => idShape.test(id))
}

export const figuresQueries = {
  saleFigures: z.object({
    with: z
      .literal('bidderIds', { error: 'must be bidderIds, or left out' })
      .exactOptional()
      .describe('Also lists the people whom `bidders` counts'),
  }),
  saleProgress: z.object({
    sales: z
      .string({ error: salesError })
      .refine(isSaleList, { error: salesError })
      .exactOptional()
      .describe(`The ids of up to ${progressSalesMax} sales, separated by commas`),
  }),
} as const

/** 200 of GET /sales/:id/figures. */
export const saleFiguresBody = z.strictObject({
  trend: list(z.strictObject({ at: instantMs, raised: amount }))
    .exactOptional()
    .describe(`How the present total built up, in at most ${trendPointsMax} points`),
  bidders: count
    .exactOptional()
    .describe('Holders of a paddle who have a public bid. Needs `money.read` or `desk.read`'),
  bidderIds: list(subjectId).exactOptional(),
  unsettled: unsettledBody.exactOptional().describe("The sum of the payers' positions. Needs `money.read`"),
})
export type SaleFiguresBody = z.infer<typeof saleFiguresBody>

const saleProgress = progressBody.pick({ raised: true, lotCounts: true }).extend({ id: saleId })
export type SaleProgress = z.infer<typeof saleProgress>

/** 200 of GET /progress. */
export const saleProgressBody = z.strictObject({
  sales: list(saleProgress).describe('Leaves out the sales on which the caller does not work'),
})
export type SaleProgressBody = z.infer<typeof saleProgressBody>
