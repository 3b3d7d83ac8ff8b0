/**
 * Schemas of `POST /sales/:id/lots/batch`, which adds and updates many lots in one request.
 *
 * Source: docs/reference/protocol.md, "Sales".
 */
import { z } from 'zod'
import * as limits from '../limits.ts'
import {
  changesConsignor,
  durationMs,
  integer,
  line,
  list,
  lotNumber,
  softClose,
  timestampMs,
} from '../values/fields.ts'
import { lotsPerBatchMax } from './lots.ts'

const flag = z.boolean({ error: 'must be true or false' })

/** The other fields are checked lot by lot, so that the response can name every lot that is wrong. */
const entry = z
  .looseObject(
    {
      lot: lotNumber,
      closesAt: timestampMs.exactOptional().describe('When a new lot closes, instead of a `durationMs`'),
      restore: flag.exactOptional().describe('Lists a withdrawn lot again, even with the same terms'),
      changesConsignor,
    },
    { error: 'must be an object with a lot number' },
  )
  .describe(
    'For a new number, the body of `POST /sales/:id/lots`. For an existing one, the fields to change, as in `PATCH /auctions/:id`',
  )

const defaults = z
  .object(
    {
      opensAt: timestampMs.exactOptional().describe('Default: now'),
      durationMs: durationMs.exactOptional().describe('How long the first lot stays open'),
      everyMs: integer(0, limits.softCloseMsMax, 'milliseconds')
        .exactOptional()
        .describe("Time between two closes. Default: the sale's `closesEveryMs`, or 0"),
      softClose: softClose.exactOptional(),
    },
    { error: 'must be {opensAt?, durationMs?, everyMs?, softClose?}' },
  )
  .describe(
    'Times for new lots without a `durationMs`, in a sale without a `closesAt`. They close in catalogue order, after the lots that precede them. Existing lots are never changed by these',
  )

export const lotBatch = z.object({
  lots: z
    .array(entry, { error: 'must be an array of lots' })
    .max(lotsPerBatchMax, { error: `must have at most ${lotsPerBatchMax} lots: send batches` }),
  dryRun: flag.exactOptional().describe('Reports what would happen and changes nothing'),
  skipRefused: flag
    .exactOptional()
    .describe('Applies the other entries if some are refused. By default one refusal stops the whole batch'),
  reason: line(limits.reasonLengthMax).exactOptional().describe('Required to correct a lot that has bids'),
  defaults: defaults.exactOptional(),
})

const lotOutcome = z.strictObject({
  lot: z.string(),
  outcome: z.enum(['added', 'changed', 'unchanged', 'refused']),
  fields: list(z.string()).exactOptional().describe('The fields that differ from the stored lot'),
  code: z.string().exactOptional().describe('The problem code of a refusal'),
  detail: z.string().exactOptional().describe('Why the lot was refused'),
  keepsConsignor: z
    .literal(true)
    .exactOptional()
    .describe("The entry has one of the lot's `formerConsignorTexts`, so that field stays as it is"),
})
export type LotOutcome = z.infer<typeof lotOutcome>

/** 200 of POST /sales/:id/lots/batch. */
export const lotBatchBody = z.strictObject({
  applied: z
    .boolean()
    .describe('False if nothing was changed, because this was a dry run or an entry was refused'),
  lots: list(lotOutcome).describe('One for each entry, in the order of the request'),
})
export type LotBatchBody = z.infer<typeof lotBatchBody>
