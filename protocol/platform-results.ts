/** Schemas for importing the lots that were won on an outside bidding platform. Source: docs/guides/platforms.md. */
import { z } from 'zod'
import { amount, count, list, lotNumber } from './fields.ts'
import { guestBodies, guestsPerImportMax } from './guests.ts'

const platformResult = z.object({
  lot: lotNumber,
  hammerPrice: amount,
  buyer: guestBodies.addPerson.pick({ name: true, email: true, phone: true, postalAddress: true }),
  overrides: z
    .string({ error: 'must be text' })
    .exactOptional()
    .describe('The `conflict.version` from a preview. The row then wins, unless the lot has changed since'),
})
export type PlatformResult = z.infer<typeof platformResult>

export const platformBodies = {
  importResults: z.object({
    results: z
      .array(platformResult, { error: 'must be an array of {lot, hammerPrice, buyer}' })
      .max(guestsPerImportMax, { error: `must have at most ${guestsPerImportMax} rows: send batches` }),
    premiumBasisPoints: z
      .int({ error: 'must be a whole number from 0 to 10000' })
      .min(0)
      .max(10_000)
      .exactOptional()
      .describe("A flat premium that replaces the sale's for these purchases"),
    platformPaddle: count
      .exactOptional()
      .describe('The paddle that bid for the platform in the room. Its lots pass to their buyers'),
    dryRun: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe('Reports what would happen and changes nothing'),
  }),
} as const

const resultOutcome = z.strictObject({
  outcome: z
    .enum(['sold', 'repriced', 'unchanged', 'conflict', 'refused'])
    .describe('`repriced`: already recorded, but with another premium. `conflict`: needs `overrides`'),
  paddle: count.exactOptional().describe("The buyer's paddle. Absent in a dry run if they have none yet"),
  detail: z.string().exactOptional().describe('Why the row was refused, or what to check'),
  conflict: z
    .strictObject({
      kind: z.enum(['sold', 'bidding', 'cancelled', 'reserve']),
      version: z.string(),
      price: amount.exactOptional().describe('The recorded price'),
      paddle: count.exactOptional().describe('The recorded buyer'),
    })
    .exactOptional(),
})
export type ResultOutcome = z.infer<typeof resultOutcome>

export const resultsImportedBody = z.strictObject({
  dryRun: z.boolean(),
  results: list(resultOutcome).describe('One for each row, in the order of the request'),
})
export type ResultsImportedBody = z.infer<typeof resultsImportedBody>
