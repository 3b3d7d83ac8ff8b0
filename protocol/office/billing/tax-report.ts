/** Schemas of the tax report. Source: docs/reference/tax.md. */
import { z } from 'zod'
import { currency, list } from '../../values/fields.ts'

export const taxedKinds = [
  'hammer',
  'premium',
  'other',
  'commission',
  'expenses',
  'margin',
  'margin_goods',
  'fees',
  'levies',
  'donations',
] as const
export type TaxedKind = (typeof taxedKinds)[number]

const day = z.iso.date({ error: 'must be a date, such as 2026-12-31' }).exactOptional()
const period = {
  from: day.describe(
    "The first day, in the organisation's time zone. Default: the start of the quarter of `to`",
  ),
  to: day.describe('The last day. Default: today'),
}

export const taxQueries = {
  taxReport: z.object(period),
  taxReportFile: z.object({
    ...period,
    format: z.enum(['csv', 'xlsx'], { error: 'must be csv or xlsx' }).default('csv'),
  }),
} as const

const sums = {
  currency,
  basisPoints: z
    .number()
    .exactOptional()
    .describe('Absent for amounts that no rate applies to, or whose rate is unknown'),
  taxable: z.number().int().describe('Minor units, before tax. Negative if credits exceed sales'),
  tax: z.number().int(),
}

/** 200 of GET /tax-report. */
export const taxReportBody = z.strictObject({
  from: z.string(),
  to: z.string(),
  timeZone: z.string(),
  totals: list(z.strictObject({ currency, tax: z.number().int() })),
  rates: list(z.strictObject(sums)).describe('One for each currency and rate, highest rate first'),
  rows: list(z.strictObject({ ...sums, kind: z.enum(taxedKinds) })).describe(
    'The same amounts, by what was charged',
  ),
})
export type TaxReportBody = z.infer<typeof taxReportBody>
