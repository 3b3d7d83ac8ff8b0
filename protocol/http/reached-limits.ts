/** The limits that have recently refused clients. Source: docs/reference/protocol.md, "HTTP". */
import { z } from 'zod'
import { count, instantMs } from '../values/fields.ts'

export const reachedLimits = z.strictObject({
  limits: z.array(
    z.strictObject({
      kind: z.enum(['registration', 'code', 'request', 'bid', 'socket']).describe('What was refused'),
      setting: z.string().describe('The setting that raises the limit'),
      refused: count.describe('Refusals since the limit was last quiet for 15 minutes'),
      at: instantMs.describe('The latest refusal'),
    }),
  ),
})
export type ReachedLimitsBody = z.infer<typeof reachedLimits>
export type ReachedLimit = ReachedLimitsBody['limits'][number]
