/**
 * Schemas of the accounts export and of a sale's totals. Amounts are in minor units of the sale's currency.
 * Source: docs/reference/billing.md, "Accounts".
 */
import { z } from 'zod'
import { amount, count, currency, saleId } from '../../values/fields.ts'
import { unsettledBody } from './position.ts'
import { taxQueries } from './tax-report.ts'

export const accountsFormats = ['csv', 'journal', 'xlsx'] as const
export type AccountsFormat = (typeof accountsFormats)[number]

export const accountsMediaTypes: Readonly<Record<AccountsFormat, string>> = {
  csv: 'text/csv',
  journal: 'text/plain',
  xlsx: 'application/vnd.openxmlformats-officedocument.spreadsheetml.sheet',
}

/** Postings in one accounts export. A workbook has no room for more. */
export const postingsMax = 1_000_000

const format = z
  .enum(accountsFormats, { error: `must be one of ${accountsFormats.join(', ')}` })
  .default('csv')
const monthError = 'must be a month, such as 2026-12'

const accountNames = z
  .enum(['ids', 'readable'], { error: 'must be ids or readable' })
  .default('ids')
  .describe("`readable` puts people's names into the names of their accounts")

export const accountsQueries = {
  ...taxQueries,
  saleAccounts: z.object({ format, accountNames }),
  monthAccounts: z.object({
    month: z
      .string({ error: monthError })
      .regex(/^2\d{3}-(0[1-9]|1[0-2])$/, { error: monthError })
      .exactOptional()
      .describe("In the organisation's time zone. Default: last month"),
    format,
    accountNames,
  }),
} as const

const signed = z.number().int()

/** 200 of GET /sales/:id/totals. */
export const saleTotalsBody = z.strictObject({
  capped: z
    .literal(true)
    .exactOptional()
    .describe('A sum has reached the largest amount, so these figures are not exact'),
  saleId,
  title: z.string(),
  currency,
  lots: count.describe('Lots in the sale, without the withdrawn ones'),
  sold: count.describe('Lots with a live purchase'),
  unsold: count.describe('Lots that have ended without a live purchase'),
  open: count.describe('Lots that have not ended'),
  withdrawn: count,
  sellThroughBasisPoints: count
    .exactOptional()
    .describe(
      'Sold lots among those that have ended, in hundredths of a percent. Absent until a lot ends, and for a removed sale',
    ),
  buyers: count.describe('People with a live purchase'),
  hammer: amount,
  premium: amount,
  fee: amount,
  levies: amount
    .exactOptional()
    .describe('The part of `fee` that is collected for others. Absent if there is none'),
  tax: amount.describe('On purchases and on extra lines'),
  shipping: signed,
  donations: signed,
  items: signed.exactOptional().describe('Fixed-price items, before tax. Absent if there are none'),
  other: signed,
  discounts: signed.describe('Discounts, and credit notes that return no line'),
  total: signed.describe('What buyers owe in all: the sum of the amounts above, less `discounts`'),
  uninvoiced: signed.describe('The part of `total` that is on no invoice yet'),
  paid: signed.describe('Payments and applied deposits, less refunds. Test payments are left out'),
  simulated: signed
    .exactOptional()
    .describe('The part of `paid` that was simulated. No money has moved for it'),
  testPayments: signed
    .exactOptional()
    .describe("Payments in Stripe's test mode, less their refunds. They are part of `outstanding`"),
  writtenOff: signed.exactOptional().describe("Buyers' debts that the house no longer expects"),
  outstanding: signed.describe('`total` less `paid` and `writtenOff`'),
  debts: signed
    .exactOptional()
    .describe(
      '`outstanding` without the credit that is due back to buyers (`toRefund` and `withheld` in `unsettled`)',
    ),
  unsettled: unsettledBody.exactOptional().describe("The sum of the payers' positions"),
  commission: amount.describe('Kept from the hammer prices of consigned lots'),
  incomplete: count.describe('Purchases from an earlier release whose charges are unknown'),
})
export type SaleTotalsBody = z.infer<typeof saleTotalsBody>
