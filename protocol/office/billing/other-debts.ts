/** The warning on a paddle, at checkout, on an invoice and on a statement that the person owes money elsewhere. */
import { z } from 'zod'
import { amount, currency, list } from '../../values/fields.ts'

const carried = amount.exactOptional().describe('The part of `amount` that credit in the same sale will pay')

const otherDebtsBody = z.strictObject({
  status: z.enum(['owing', 'unknown']).describe('`unknown`: some sales could not be read'),
  amounts: list(z.strictObject({ currency, amount, carried })).describe(
    'Empty for staff who may not read money',
  ),
  writtenOff: list(z.strictObject({ currency, amount }))
    .exactOptional()
    .describe('Present if a debt was written off. It is not in `amounts`, and is empty in the same way'),
})
export type OtherDebts = z.infer<typeof otherDebtsBody>

export const otherDebts = otherDebtsBody
  .exactOptional()
  .describe('For staff: what the person owes apart from this record. Absent if they owe nothing')
