/** Requests and responses for copied and hidden sales, unsold lots, and second ones. Source: docs/guides/next-sale.md. */
import { z } from 'zod'
import { paddleNumberMax, reasonLengthMax, titleLengthMax } from '../limits.ts'
import { optionalTerms } from '../sales/sale-terms.ts'
import {
  amount,
  count,
  currency,
  durationMs,
  instantMs,
  integer,
  line,
  list,
  lotNumber,
  saleId,
  subjectId,
  timestampMs,
} from '../values/fields.ts'

const yesOrNo = z.boolean({ error: 'must be true or false' })
const lotsError = 'must be an array of 1 to 10000 lot numbers'
const lots = z
  .array(lotNumber, { error: lotsError })
  .min(1, { error: lotsError })
  .max(10_000, { error: lotsError })

const lotChanges = z.object({
  lowerByPercent: integer(0, 90, 'percent')
    .exactOptional()
    .describe('Lowers estimates and opening bids. Whole amounts stay whole'),
  lowerReserves: yesOrNo.exactOptional().describe('Lowers reserves by the same percentage. Default: false'),
  firstLot: integer(1, 99_999, '')
    .exactOptional()
    .describe('Renumbers the lots from this number. Default: a lot keeps its number if that is free'),
})
export type LotChanges = z.infer<typeof lotChanges>

export const copyBodies = {
  /** POST /sales/:id/copy */
  copySale: z.object({
    title: line(titleLengthMax),
    lots: z
      .enum(['none', 'unsold', 'all'], { error: 'must be none, unsold or all' })
      .default('none')
      .describe('Unsold lots move to the copy, unless either sale is for practice'),
    guests: yesOrNo.default(false).describe('Approved bidders keep their paddle numbers and limits'),
    practice: yesOrNo
      .default(false)
      .describe(
        'An unlisted rehearsal without reserves, whose guests are copies and whose money counts nowhere',
      ),
    opensAt: timestampMs
      .exactOptional()
      .describe('When the copy opens. Without `closesAt`, all other times move with it'),
    closesAt: timestampMs.exactOptional().describe('The first close. All other times move with it'),
    replace: z
      .object(
        {
          place: optionalTerms.place.nullable().exactOptional(),
          description: optionalTerms.description.nullable().exactOptional(),
          collection: optionalTerms.collection.nullable().exactOptional(),
          showsCollection: optionalTerms.showsCollection.nullable().exactOptional(),
        },
        { error: 'must be {place?, description?, collection?, showsCollection?}' },
      )
      .exactOptional()
      .describe(
        'The terms in which the copy differs. `null` leaves a term out. Only a practice sale keeps `collection`',
      ),
    ...lotChanges.shape,
  }),
  /** PUT /sales/:id/hidden */
  hideSale: z.object({ hidden: yesOrNo }),
  /** POST /sales/:id/unsold/move */
  moveLots: z.object({
    to: saleId,
    lots: lots.exactOptional().describe('Default: all unsold lots that were not withdrawn'),
    ...lotChanges.shape,
  }),
  /** POST /sales/:id/unsold/return and /restore */
  chooseLots: z.object({ lots }),
  /** POST /auctions/:id/second */
  sellSecond: z.object({
    paddle: integer(1, paddleNumberMax, '').exactOptional().describe('Default: the underbidder'),
    price: amount.exactOptional().describe("Default: the buyer's highest bid, or else the winning bid"),
    accepted: yesOrNo.exactOptional().describe('Records a sale that was agreed in person'),
    expiresInMs: durationMs.exactOptional().describe('Default: 48 hours'),
    reason: line(reasonLengthMax).exactOptional(),
  }),
}

export const lotsChangedBody = z.strictObject({
  changed: count,
  skippedCount: count,
  skipped: list(z.strictObject({ lot: z.string(), detail: z.string() })).describe(
    'The first 50 lots that stayed as they were, and why',
  ),
})
export type LotsChangedBody = z.infer<typeof lotsChangedBody>

export const unsoldLotsBody = z.strictObject({
  lots: list(
    z.strictObject({
      lot: z.string(),
      title: z.string(),
      status: z.enum(['unsold', 'withdrawn', 'moved', 'returned']),
      movedTo: saleId.exactOptional(),
      at: instantMs.exactOptional().describe('When the lot was moved or returned'),
    }),
  ),
})
export type UnsoldLotsBody = z.infer<typeof unsoldLotsBody>

export const underbidsBody = z.strictObject({
  currency,
  lots: list(
    z.strictObject({
      lot: z.string(),
      title: z.string(),
      winningPrice: amount,
      price: amount.describe("The underbidder's highest bid, up to the winning price"),
      bidderId: subjectId,
      paddle: count.exactOptional(),
      name: z.string().exactOptional(),
    }),
  ).describe('Highest `price` first'),
})
export type UnderbidsBody = z.infer<typeof underbidsBody>
