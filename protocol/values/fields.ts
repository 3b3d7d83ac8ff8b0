/**
 * Zod schemas for the field types that frames and bodies share.
 *
 * A valid field is within the limits of `limits.ts`. An error message says what was expected and never
 * repeats the input. Source: docs/reference/protocol.md, "Values".
 */

import { z } from 'zod'
import { commitmentShape, nonceShape } from '../auctions/commitments.ts'
import { multiplierMax } from '../auctions/multiplier.ts'
import type { PriceSchedule } from '../auctions/price-schedule.ts'
import {
  type AuctionId,
  idLengthMax,
  idShape,
  type RequestId,
  requestIdShape,
  type SaleId,
  type SubjectId,
} from '../ids.ts'
import * as limits from '../limits.ts'
import {
  type Amount,
  amountMax,
  type IncrementTable,
  incrementBandsMax,
  incrementTableFault,
  stepBasisPointsMax,
  type UnitPrice,
} from '../money.ts'
import { type RejectionCode, rejections } from '../rejection-codes.ts'
import { chargesFault, classNameLengthMax, isTaxRate, marginGoods, taxBases } from '../sales/charges.ts'
import { lotNumberShape } from '../sales/lots.ts'
import { encodeUserId, isUserId, userIdRule } from '../user-ids.ts'
import { visibleTextFault, withoutLayout } from './visible-text.ts'

/** The reason why the state machine rejected a request. */
export const rejectionCode = z.enum(Object.keys(rejections) as [RejectionCode, ...RejectionCode[]])

/** An integer from `min` to `max` (−0 comes out as 0); fractions, non-numbers and all beyond 2^53−1 are refused. */
export function integer(min: number, max: number, unit: string) {
  const error = `must be an integer from ${min} to ${max}${unit === '' ? '' : ` (${unit})`}`
  return z
    .int({ error })
    .min(min, { error })
    .max(max, { error })
    .overwrite((value) => value + 0)
}

/** A non-negative safe integer. */
export const count = integer(0, Number.MAX_SAFE_INTEGER, '')

/** A read-only array. */
export const list = <Item extends z.ZodType>(item: Item) => z.array(item).readonly()

/** Text of 1 to `lengthMax` UTF-16 units without hidden characters (`visible-text.ts`), trimmed. */
export function line(lengthMax: number) {
  const error = `must be text of 1 to ${lengthMax} characters`
  return z
    .string({ error })
    .trim()
    .min(1, { error })
    .max(lengthMax, { error })
    .refine((text) => visibleTextFault(text) === undefined, {
      error: ({ input }) => `must be text that can be read, but it ${visibleTextFault(String(input))}`,
    })
}

/** The digest that hides a sealed bid until the close (`commitments.ts`). */
export const commitment = z
  .string({ error: 'must be a SHA-256 digest in 64 lower-case hexadecimal digits' })
  .regex(commitmentShape, { error: 'must be a SHA-256 digest in 64 lower-case hexadecimal digits' })
export const nonce = z
  .string({ error: 'must be 32 to 64 lower-case hexadecimal digits' })
  .regex(nonceShape, { error: 'must be 32 to 64 lower-case hexadecimal digits' })

const idError = `must be an id: 1 to ${idLengthMax} characters of A-Z a-z 0-9 . _ : @ -`

/** A string that matches `shape`, typed as a branded id. */
function shaped<Kind extends string>(shape: RegExp, error: string): z.ZodType<Kind, Kind> {
  return z.string({ error }).regex(shape, { error }) as unknown as z.ZodType<Kind, Kind>
}

function id<Kind extends string>() {
  return shaped<Kind>(idShape, idError)
}

export const auctionId = id<AuctionId>()
export const subjectId = id<SubjectId>()
/** A site's own id for a user, as the site writes it. */
export const siteUserId = z
  .string({ error: `must be ${userIdRule}` })
  .refine(isUserId, { error: `must be ${userIdRule}` })
  .meta({ minLength: 1, maxLength: idLengthMax }) as unknown as z.ZodType<SubjectId, SubjectId>
/** A person in a request, named by subject or by the site's own id. It is parsed to the subject. */
export const namedSubject = siteUserId.overwrite(encodeUserId)
export const saleId = id<SaleId>()
export const requestId = shaped<RequestId>(
  requestIdShape,
  `must be text of 1 to ${idLengthMax} printable ASCII characters`,
)

/** Minor units, 0 to 2^53−1. */
export const amount: z.ZodType<Amount, Amount> = integer(0, amountMax, 'minor units')
/**
 * An `amount` of a lot's bidding, in a response.
 * @alias
 */
export const unitPrice: z.ZodType<UnitPrice, Amount> = amount
/** Epoch milliseconds in the years 2000 to 9999. The range catches times that were given in another unit. */
export const timestampMs = integer(
  limits.timestampMsMin,
  limits.timestampMsMax,
  'epoch milliseconds of the years 2000 to 9999, not seconds',
)
/**
 * A time that the server reports, in epoch ms. Its range is wider than that of `timestampMs`, because
 * deadlines can be extended.
 */
export const instantMs = integer(0, 8_640_000_000_000_000, 'epoch milliseconds')
/** How long ago a request was first sent, by the sender's monotonic clock. */
export const ageMs = integer(0, Number.MAX_SAFE_INTEGER, 'milliseconds')
/** A malformed value is ignored, as W3C Trace Context requires, and the bid still counts. */
export const traceparent = z
  .string()
  .max(256)
  .describe('W3C Trace Context of the request; passed on to the notifications that it causes')
export const durationMs = integer(1, limits.durationMsMax, 'milliseconds')

export const bidKind = z.enum(['max', 'exact'], { error: 'must be "max" or "exact"' })
export type BidKind = z.infer<typeof bidKind>

export const currency = z
  .string({ error: 'must be three capital letters (ISO 4217)' })
  .regex(/^[A-Z]{3}$/, { error: 'must be three capital letters (ISO 4217)' })

/** Tags come out lower-case, in Unicode normal form C, without soft hyphens and direction marks, each once, in the given order. */
export function tags(max: number) {
  // Lower-casing can lengthen a string (İ), so the length is checked again.
  const tag = line(limits.tagLengthMax)
    .transform((text) => withoutLayout(text).trim().normalize('NFC').toLowerCase())
    .refine((text) => text.length <= limits.tagLengthMax, {
      error: `must be text of 1 to ${limits.tagLengthMax} characters, in lower case too`,
    })
  return z
    .array(tag, { error: 'must be an array of tags' })
    .max(max, { error: `must have at most ${max} tags` })
    .transform((list) => [...new Set(list)])
}

export const increments: z.ZodType<IncrementTable, IncrementTable> = z
  .array(
    z.object({
      from: amount,
      step: integer(1, amountMax, 'minor units'),
      stepBasisPoints: integer(1, stepBasisPointsMax, 'hundredths of a percent').exactOptional(),
    }),
    { error: 'must be an array of {from, step, stepBasisPoints?}' },
  )
  .max(incrementBandsMax, { error: `must have at most ${incrementBandsMax} bands` })
  .superRefine((table, context) => {
    const fault = incrementTableFault(table)
    if (fault !== undefined)
      context.addIssue({ code: 'custom', message: `must be an increment table: ${fault}` })
  })

export const softClose = z.object(
  {
    windowMs: integer(1, limits.softCloseMsMax, 'milliseconds'),
    extensionMs: integer(1, limits.softCloseMsMax, 'milliseconds'),
    limit: integer(1, limits.softCloseLimitMax, 'extensions').exactOptional(),
    anyBid: z.boolean({ error: 'must be true or false' }).exactOptional(),
  },
  { error: 'must be {windowMs, extensionMs, limit?, anyBid?}' },
)
export type SoftClose = z.infer<typeof softClose>

const taxRateError = 'must be from 0 to 10000 hundredths of a percent, with up to two decimals'
export const taxRate = z.number({ error: taxRateError }).refine(isTaxRate, { error: taxRateError })
export const className = line(classNameLengthMax)

const marginScheme = z
  .strictObject({
    goods: z.enum(marginGoods, { error: `must be one of ${marginGoods.join(', ')}` }),
    taxBasisPoints: taxRate,
    addsTax: z
      .literal(true)
      .exactOptional()
      .describe('Raises premium and commission by this rate. Otherwise they already include it'),
  })
  .exactOptional()
  .describe('Tax is owed on premium and commission together, and is not shown. The other rates are then 0')

export const chargeClass = z.strictObject({
  name: className,
  hammerTaxBasisPoints: taxRate.default(0),
  premiumTaxBasisPoints: taxRate.default(0),
  commissionTaxBasisPoints: taxRate.default(0),
  marginScheme,
  levy: z
    .strictObject({
      name: className,
      bands: z.array(z.strictObject({ from: amount, basisPoints: z.number() })).readonly(),
      threshold: amount.exactOptional().describe('The lowest hammer price that bears the levy'),
      cap: amount.exactOptional(),
    })
    .exactOptional(),
})

/** A class as it applied to one purchase. */
export const appliedClass = z
  .strictObject({
    name: z.string(),
    hammerTaxBasisPoints: z.number(),
    premiumTaxBasisPoints: z.number(),
    marginScheme,
    levy: z.strictObject({ name: z.string(), amount }).exactOptional().describe('It is part of `fee`'),
  })
  .exactOptional()
  .describe("The lot's charge class. `taxBasisPoints` is then the higher of its two rates")

/** What a buyer pays beside the hammer price (`charges.ts`). */
export const charges = z
  .object(
    {
      premium: z
        .array(z.object({ from: z.number(), basisPoints: z.number() }), {
          error: 'must be an array of {from, basisPoints}',
        })
        .default([]),
      taxBasisPoints: z.number({ error: 'must be a number of hundredths of a percent' }).default(0),
      taxOn: z.enum(taxBases, { error: `must be one of ${taxBases.join(', ')}` }).default('both'),
      feePerLot: z.number({ error: 'must be an amount in minor units' }).default(0),
      commissionTaxBasisPoints: taxRate
        .exactOptional()
        .describe(
          'The tax on expenses, and on the commission of lots without a class. An edit without it keeps it',
        ),
      classes: z
        .array(chargeClass, { error: 'must be an array of charge classes' })
        .readonly()
        .exactOptional()
        .describe('The classes that a lot can name in `chargeClass`. An edit without them keeps them'),
      taxesFee: z
        .boolean({ error: 'must be true or false' })
        .exactOptional()
        .describe(
          "The fee bears the sale's tax, or its class's tax on the premium. An edit without it keeps it",
        ),
    },
    { error: 'must be {premium?, taxBasisPoints?, taxOn?, feePerLot?}' },
  )
  .superRefine((given, context) => {
    const fault = chargesFault(given)
    if (fault !== undefined) context.addIssue({ code: 'custom', message: `must be charges: ${fault}` })
  })

const lotNumberError =
  'must be a lot number in a string, such as "12", "12A" or "L-101", with no leading zero or lower-case letter'
export const lotNumber = z.string({ error: lotNumberError }).regex(lotNumberShape, { error: lotNumberError })

/** The falling price of a Dutch auction (`price-schedule.ts`). */
export const priceSchedule: z.ZodType<PriceSchedule, PriceSchedule> = z.strictObject({
  price: unitPrice,
  nextAt: instantMs,
  step: unitPrice,
  stepMs: integer(1, limits.durationMsMax, 'milliseconds'),
  floor: unitPrice,
})

/**
 * The number of units that a bid is for in a multi-unit auction. The state machine checks it against the
 * units on offer.
 */
export const quantity = integer(0, Number.MAX_SAFE_INTEGER, 'units')

/** The format-specific terms. `formats.ts` defines their names and ranges. */
export const formatTerms = z.record(z.string(), z.union([z.number(), z.string()]), {
  error: 'must be an object of numbers and words',
})

/** A validation error: the invalid field and the expected value. */
export interface FieldFault {
  /** The dotted path, such as `since.seq` or `increments.0.step`. Empty if the whole value is invalid. */
  readonly field: string
  /** For example, `amount must be an integer from 0 to …`. */
  readonly message: string
}

/** Describes the first issue of a zod error. */
export function firstFault(error: z.ZodError): FieldFault {
  const issue = error.issues[0]
  if (issue === undefined) return { field: '', message: 'is not valid' }
  const field = issue.path.map(String).join('.')
  return { field, message: field === '' ? issue.message : `${field} ${issue.message}` }
}

export const multiplier = integer(1, multiplierMax, 'units')

export const seenMultiplier = multiplier
  .exactOptional()
  .describe(
    "The lot's `multiplier`, to confirm that the amount is for one unit. Any other number is refused with `multiplier_mismatch`. Default: 1",
  )

/** The versions that a bidder may name with a bid. */
export const seenVersions = {
  version: integer(1, Number.MAX_SAFE_INTEGER, '')
    .exactOptional()
    .describe(
      'The version of the auction that the bidder saw. If it is not current, the bid is refused with `state_changed`',
    ),
  conditionsVersion: integer(1, Number.MAX_SAFE_INTEGER, '')
    .exactOptional()
    .describe("The same for the `conditionsVersion` of the lot's sale"),
}

export const mayLower = z
  .boolean({ error: 'must be true or false' })
  .describe(
    "If `false`, a bid below the bidder's own absentee or sealed bid is refused with `would_lower`. Default: `true`",
  )

/** A precondition. If the auction is in any other state, the request is refused with `state_changed`. */
export const expectedState = z.object(
  { seq: integer(0, Number.MAX_SAFE_INTEGER, '').exactOptional(), closesAt: instantMs.exactOptional() },
  { error: 'must be {seq?, closesAt?}' },
)

export const changesConsignor = z
  .boolean({ error: 'must be true or false' })
  .exactOptional()
  .describe("Stores the private field `consignor` even if it is one of the lot's `formerConsignorTexts`")

export const voidWrittenBids = z
  .boolean({ error: 'must be true or false' })
  .exactOptional()
  .describe(
    'Confirms an edit that deletes written or telephone bids, which is otherwise refused with `would_void`',
  )
