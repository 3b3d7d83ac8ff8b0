/** Requests and responses for linking people in a sale. Source: docs/reference/spec.md COUPLE1 to COUPLE7. */
import { z } from 'zod'
import { amount, count, subjectId } from '../fields.ts'

export const linkBodies = {
  /** POST /sales/:id/links */
  linkPeople: z.object({
    bidderId: subjectId.describe('The person who joins. They need not have a paddle'),
    withId: subjectId.describe('The person whose paddle number, limit and bill both will use'),
    dryRun: z.boolean().default(false).describe('Only reports what would move'),
  }),
}

export const linkBody = z.object({
  paddle: count.describe('The shared paddle number'),
  openLots: count.describe('The open lots on which the joining person has a public bid'),
  contestedLots: z
    .array(z.string())
    .readonly()
    .describe('The numbers of the open lots on which both have bid. Their prices are worked out again'),
  purchases: count.describe('The purchases that move to the shared bill'),
  pledges: count.describe('The donations and orders that move'),
  invoices: count.describe('The unpaid invoices of the joining person that are replaced'),
  amount: amount.describe('The total that moves'),
})
export type LinkBody = z.output<typeof linkBody>
