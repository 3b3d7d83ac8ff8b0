/** The warning on a paddle, at checkout and on a statement that the person owes money elsewhere. */
import { z } from 'zod'
import { amount, currency, list } from '../fields.ts'

const otherDebtsBody = z.strictObject({
  status: z.enum(['owing', 'unknown']).describe('`unknown`: some sales could not be read'),
  amounts: list(z.strictObject({ currency, amount })).describe('Empty for staff who may not read money'),
})
export type OtherDebts = z.infer<typeof otherDebtsBody>

export const otherDebts = otherDebtsBody
  .exactOptional()
  .describe('For staff: what the person owes apart from this record. Absent if they owe nothing')
