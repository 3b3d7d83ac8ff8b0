/** Requests and responses for linking people and swapping paddles. Source: docs/internals/spec.md COUPLE1 to COUPLE7, GUEST9. */
import { z } from 'zod'
import { paddleNumberMax } from '../../limits.ts'
import { amount, count, integer, list, namedSubject, subjectId } from '../../values/fields.ts'
import { dryRunPreview } from './previews.ts'
import { purchasesPerStep } from './resale-terms.ts'

const moveError = { error: `must be a list of at most ${purchasesPerStep} ids of entries` }

export const linkBodies = {
  /** POST /sales/:id/links */
  linkPeople: z.object({
    bidderId: namedSubject.describe('The person who joins. They need not have a paddle'),
    withId: namedSubject.describe('The person whose paddle number, limit and bill both will use'),
    dryRun: z.boolean().default(false).describe('Only reports what would move'),
  }),
  /** POST /sales/:id/paddles/swap */
  swapPaddles: z.object({
    paddle: integer(1, paddleNumberMax, ''),
    withPaddle: integer(1, paddleNumberMax, ''),
    move: z
      .array(z.string(moveError).regex(/^[!-~]{1,200}$/, moveError), moveError)
      .max(purchasesPerStep, moveError)
      .default([])
      .describe('The ids of the `entries` that go to the other guest. Default: only the numbers change'),
    dryRun: z.boolean().default(false).describe('Only reports what could move'),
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
  preview: dryRunPreview,
})
export type LinkBody = z.output<typeof linkBody>

const swapEntry = z.strictObject({
  id: z.string(),
  kind: z
    .enum(['purchase', 'pledge', 'bid'])
    .describe('A lot that was won, a donation or order, or the leading bid on an open lot'),
  paddle: count.describe('The number of the guest who has it now'),
  title: z.string(),
  lot: z.string().exactOptional(),
  amount: amount.describe('What the other guest would owe, with charges and tax. For a bid, its amount'),
  isSinceArrival: z.boolean().describe('False if it was entered before either guest checked in'),
  obstacle: z
    .enum(['paid', 'running'])
    .exactOptional()
    .describe('Why it cannot move: its lot is live or paused'),
})
export type SwapEntry = z.output<typeof swapEntry>

/** 200 of POST /sales/:id/paddles/swap. After a swap, it previews the way back. */
export const swapBody = z.strictObject({
  bidderId: subjectId.describe('Who has `paddle` now'),
  withId: subjectId.describe('Who has `withPaddle` now'),
  entries: list(swapEntry).describe(
    'What staff have entered for the two guests. Empty without the permission `purchases.correct`',
  ),
  preview: dryRunPreview,
})
export type SwapBody = z.output<typeof swapBody>
