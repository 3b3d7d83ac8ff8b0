/** The balance of the clearing account over all sales. Source: docs/internals/spec.md BACKUP12. */
import { z } from 'zod'
import { formatAmount } from '../../values/amounts.ts'
import { currency, list } from '../../values/fields.ts'

/** 200 of GET /clearing-account. */
export const clearingBody = z.strictObject({
  balances: list(z.strictObject({ currency, amount: z.int() })).describe(
    'Empty if every set-off is whole. Positive: more was paid by set-off than was drawn',
  ),
  isSettled: z
    .boolean()
    .describe('False if work across sales was under way, so that a balance proves nothing'),
})
export type ClearingBody = z.infer<typeof clearingBody>

export function describeClearing(balances: ClearingBody['balances']): string {
  const amounts = balances.map((one) => formatAmount(Math.abs(one.amount), one.currency)).join(' and ')
  return `the clearing account is off by ${amounts}, so a set-off counts only in part. Find it under assets:clearing in the accounts export, and undo it on the customer's account`
}
