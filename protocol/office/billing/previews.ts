/** The preview of an act on a person: a swap, a link, a joining of paddles, a block or an undone check-in. Source: docs/internals/spec.md GUEST12. */
import { z } from 'zod'
import { amount, count, currency, list, saleId, subjectId } from '../../values/fields.ts'
import { settlementMethods } from './invoice-terms.ts'

const text = z.string().exactOptional()
const mark = z.literal(true).exactOptional()

const previewItem = z.strictObject({
  kind: z
    .enum([
      'bid',
      'purchase',
      'donation',
      'order',
      'charge',
      'payment',
      'deposit',
      'card',
      'name',
      'email',
      'phone',
      'postalAddress',
      'table',
    ])
    .describe(
      'A public bid on an open lot, a line of the bill, money, a saved card, or a detail of the record',
    ),
  effect: z.enum(['moves', 'stays', 'restored']),
  bidderId: subjectId.describe('Who has it now'),
  toId: subjectId.exactOptional().describe('Who gets it, if it moves'),
  id: text.describe('The id of the purchase, pledge, line or payment. A bid has that of its lot'),
  saleId: saleId.exactOptional(),
  title: text.describe('For a detail, its present value'),
  restoredTo: text.describe('The value that a restored detail gets. Absent if it had none'),
  lot: text,
  currency: currency.exactOptional(),
  amount: z
    .int()
    .exactOptional()
    .describe('With charges and tax, less discounts. A bid has one only while it leads'),
  newAmount: z.int().exactOptional().describe('What `toId` is charged, if that differs'),
  method: z.enum(settlementMethods).exactOptional(),
  isCollected: mark.describe('The lot has been handed over'),
  isWaiting: mark.describe('The pledge waits for approval'),
  isRemovable: mark.describe(
    "For a block: the person's own bid or unpaid pledge, which staff may remove as well",
  ),
})
export type PreviewItem = z.output<typeof previewItem>

export const previewBody = z.strictObject({
  items: list(previewItem).describe('Written and sealed bids are never listed'),
  people: list(
    z.strictObject({
      bidderId: subjectId,
      name: text,
      charged: amount.exactOptional().describe('For a swap: the sum of their charges afterwards'),
      paid: amount.exactOptional().describe('For a swap: the sum of their payments and deposit'),
    }),
  ),
  withheld: count.describe('How many further items the caller may not see. They need `money.read`'),
})
export type PreviewBody = z.output<typeof previewBody>

/** The field `preview` of a response. */
export const dryRunPreview = previewBody
  .exactOptional()
  .describe('With `dryRun`: all that the act moves or leaves')

export const previewQuery = z.object({
  act: z.enum(['block', 'undo_check_in'], { error: 'must be block or undo_check_in' }).default('block'),
})
