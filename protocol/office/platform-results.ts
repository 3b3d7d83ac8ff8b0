/** Schemas for importing the lots that were won on an outside bidding platform. Source: docs/guides/saleroom.md. */
import { z } from 'zod'
import { titleLengthMax } from '../limits.ts'
import { amountMax } from '../money.ts'
import { unlessReconnecting } from '../sales/unless-reconnecting.ts'
import { amount, count, list, lotNumber } from '../values/fields.ts'
import { guestBodies, guestsPerImportMax } from './guests.ts'

const listedLot = z.object({
  lot: lotNumber,
  title: z
    .string({ error: 'must be text' })
    .max(titleLengthMax, { error: `must have at most ${titleLengthMax} characters` })
    .exactOptional()
    .describe("The platform's title. If it is not that of the lot, the row is a conflict"),
})
export type ListedLot = z.infer<typeof listedLot>

const platformResult = listedLot.extend({
  quantity: count
    .exactOptional()
    .describe('A lot is sold whole, so any number but 1 is a conflict, as is a lot with a multiplier'),
  hammerPrice: amount,
  buyer: guestBodies.addPerson.pick({ name: true, email: true, phone: true, postalAddress: true }),
  buyerNumber: z
    .string({ error: 'must be text' })
    .max(100, { error: 'must have at most 100 characters' })
    .exactOptional()
    .describe("The buyer's number or user name on the platform. It tells namesakes apart"),
  overrides: z
    .string({ error: 'must be text' })
    .exactOptional()
    .describe('The `conflict.version` from a preview. The row then wins, unless the lot has changed since'),
})
export type PlatformResult = z.infer<typeof platformResult>

const tally = z.record(z.string().max(32), z.int().min(-amountMax).max(amountMax), {
  error: 'must be the tally of the previous dry run',
})
export type ResultsTally = z.infer<typeof tally>

export const platformBodies = {
  importResults: z.object({
    results: z
      .array(platformResult, { error: 'must be an array of {lot, hammerPrice, buyer}' })
      .max(guestsPerImportMax, { error: `must have at most ${guestsPerImportMax} rows: send batches` }),
    unsold: z
      .array(listedLot, { error: 'must be an array of {lot, title}' })
      .max(guestsPerImportMax, { error: `must have at most ${guestsPerImportMax} rows: send batches` })
      .exactOptional()
      .describe('Lots that the platform did not sell. They are compared with the sale, and never changed'),
    holdsMail: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe(
        'Does not tell the buyers yet that they won. Sending the rows again without it tells them, once',
      ),
    unlessReconnecting,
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
    tally: tally
      .exactOptional()
      .describe(
        "For a dry run in batches: the previous batch's `tally`, so that its rows count towards spending limits",
      ),
  }),
} as const

const compared = {
  lotTitle: z.string().exactOptional().describe("The lot's title in this sale"),
  differs: list(z.enum(['title', 'quantity']))
    .exactOptional()
    .describe('What suggests that the row is about another lot'),
}

const unsoldOutcome = z.strictObject({
  ...compared,
  soldHere: z
    .strictObject({ price: amount, paddle: count.exactOptional() })
    .exactOptional()
    .describe('The purchase that the sale has recorded'),
})
export type UnsoldOutcome = z.infer<typeof unsoldOutcome>

const resultOutcome = z.strictObject({
  ...compared,
  isMailHeld: z.literal(true).exactOptional().describe('The buyer has not been told of this purchase'),
  outcome: z
    .enum(['sold', 'repriced', 'unchanged', 'conflict', 'refused'])
    .describe('`repriced`: already recorded, but with another premium. `conflict`: needs `overrides`'),
  paddle: count.exactOptional().describe("The buyer's paddle. Absent in a dry run if they have none yet"),
  detail: z.string().exactOptional().describe('Why the row was refused, or what to check'),
  conflict: z
    .strictObject({
      kind: z.enum(['sold', 'bidding', 'cancelled', 'reserve', 'differs']),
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
  unsold: list(unsoldOutcome).exactOptional().describe('One for each row of `unsold`'),
  tally: tally
    .exactOptional()
    .describe(
      'In a dry run: what the rows so far add for buyers with a spending limit. Send it with the next batch',
    ),
})
export type ResultsImportedBody = z.infer<typeof resultsImportedBody>
