/**
 * Schemas of customers' accounts across sales. An amount is positive if the customer owes it, and negative if they are owed it.
 *
 * Source: docs/guides/settlement.md.
 */

import { z } from 'zod'
import { amountMax } from '../../money.ts'
import {
  amount,
  count,
  currency,
  instantMs,
  integer,
  line,
  list,
  saleId,
  subjectId,
} from '../../values/fields.ts'
import { dueDeposits } from './deposits.ts'
import {
  invoiceTextLengthMax,
  paymentMethods,
  paymentReferenceLengthMax,
  settlementMethods,
} from './invoice-terms.ts'
import { positionBody } from './position.ts'

const signed = integer(-amountMax, amountMax, 'minor units')
const text = z.string()
const customer = {
  personId: subjectId,
  name: text.exactOptional(),
  email: text.exactOptional(),
  phone: text.exactOptional(),
}
const inBook = {
  bookId: text.describe('The id of the sale or of the standalone auction'),
  title: text,
  currency,
  invoiceId: text.exactOptional(),
  number: text.exactOptional().describe('The number of the invoice or credit note'),
  amount: signed,
}

const openItem = z.strictObject({
  ...inBook,
  kind: z.enum(['invoice', 'uninvoiced', 'statement']),
  dueAt: instantMs.exactOptional().describe('Absent for credit, and until a purchase is invoiced'),
  daysOverdue: count,
  waiting: amount.exactOptional().describe('The part of `amount` that waits for staff, and is not asked for'),
  carried: amount.exactOptional().describe('The part of `amount` that credit in the same sale will pay'),
  withheld: amount
    .exactOptional()
    .describe('The part of this credit that stays until the bank decides a dispute'),
})
export type OpenItem = z.infer<typeof openItem>

const balanceBody = z.strictObject({
  currency,
  owed: amount.describe('The sum of the debts'),
  credit: amount.describe('Overpayments, and proceeds that are not paid out'),
  balance: signed.describe('owed − credit'),
  unmet: amount.describe('The part of `owed` that needs a payment or a set-off: owed − waiting − carried'),
  waiting: amount.exactOptional().describe('The part of `owed` that waits for staff, and is not asked for'),
  carried: amount
    .exactOptional()
    .describe('The part of `owed` and of `credit` that cancels out at the next invoice'),
  withheld: amount
    .exactOptional()
    .describe('The part of `credit` that stays until the bank decides a dispute'),
  capped: z.literal(true).exactOptional().describe('A sum has stopped at the largest amount'),
})
export type CustomerBalance = z.infer<typeof balanceBody>

const suggestion = z.strictObject({
  currency,
  payment: amount.describe('The payment that settles these debts'),
  sales: list(z.strictObject({ bookId: inBook.bookId, title: text, payment: amount })).describe(
    'The same for each sale, oldest first',
  ),
  setOff: z
    .strictObject({
      amount,
      credit: amount.describe('The credit that no purchase in its own sale needs'),
      owedAfter: amount.describe('What is left of `payment`'),
      creditAfter: amount.describe('What is left of `credit`'),
    })
    .exactOptional()
    .describe('The effect of a set-off without an amount. Absent if there is no credit to use'),
})
export type TransferSuggestion = z.infer<typeof suggestion>

const deposits = list(dueDeposits)
  .exactOptional()
  .describe('The deposits that are due back, by sale. They are in no balance. Absent if there is none')

export const customerAccountBody = z.strictObject({
  ...customer,
  timeZone: text.describe("The organisation's time zone, in which days are counted"),
  balances: list(balanceBody).describe('One for each currency in which anything is open'),
  positions: list(positionBody.extend({ currency })).describe(
    'Over all sales: one for each currency in which anything is open or written off',
  ),
  items: list(openItem).describe('Oldest first'),
  deposits,
  suggestions: list(suggestion).describe(
    'One for each currency with debts for which the caller may record money',
  ),
  pending: z
    .literal(true)
    .exactOptional()
    .describe('A payment or set-off is only partly entered, so these figures will change'),
})
export type CustomerAccountBody = z.infer<typeof customerAccountBody>

export const customerTransferBody = customerAccountBody.extend({
  transferId: text,
  amount,
  repeated: z
    .literal(true)
    .exactOptional()
    .describe('It was recorded before, and this request added nothing'),
})
export type CustomerTransferBody = z.infer<typeof customerTransferBody>

const entry = z.strictObject({
  ...inBook,
  at: instantMs,
  kind: z.enum([
    'invoice',
    'credit_note',
    'payment',
    'refund',
    'undone',
    'bounced',
    'uninvoiced',
    'proceeds',
    'proceeds_changed',
    'expense',
    'payout',
    'repayment',
    'write_off',
  ]),
  method: z.enum(settlementMethods).exactOptional(),
  reference: text.exactOptional(),
  transferId: text.exactOptional().describe('Shared by the parts of one payment or set-off'),
  isUndone: z.literal(true).exactOptional(),
  chargeback: z.literal(true).exactOptional().describe('This `refund` is a lost dispute'),
  balance: signed.describe('The balance in this currency after the entry'),
})
export type CustomerEntry = z.infer<typeof entry>

export const customerHistoryBody = z.strictObject({
  entries: list(entry).describe('Oldest first, and then what is not invoiced yet'),
  hasEarlier: z.literal(true).exactOptional().describe('`recent` has left out earlier ones'),
})
export type CustomerHistoryBody = z.infer<typeof customerHistoryBody>

const aged = balanceBody.extend({
  byAge: list(amount).describe(
    '`owed` in five parts: not overdue, and overdue by 1–30, 31–60, 61–90 and more days',
  ),
})
export const debtorsBody = z.strictObject({
  debtors: list(aged.extend({ ...customer, daysOverdue: count })).describe(
    'One for each customer and currency, the longest overdue first',
  ),
  totals: list(aged),
  inCredit: list(balanceBody.extend(customer)).describe('Customers who have credit and no debt'),
  deposits,
  uninvoicedItems: list(
    z.strictObject({ ...customer, bookId: inBook.bookId, title: text, currency, amount, soldAt: instantMs }),
  )
    .exactOptional()
    .describe(
      'Sold single items that bear no fee and have no invoice, newest first. They are in no balance. Absent if there is none',
    ),
  hasEarlierItems: z.literal(true).exactOptional().describe('`uninvoicedItems` has only the latest ones'),
})
export type DebtorsBody = z.infer<typeof debtorsBody>

const flag = z.boolean({ error: 'must be true or false' }).exactOptional()
const positive = integer(1, amountMax, 'minor units')
const transfer = {
  currency: currency.exactOptional().describe('Needed if the customer has debts in several currencies'),
  saleIds: z
    .array(saleId, { error: 'must be an array of ids' })
    .max(100, { error: 'must have at most 100 ids' })
    .exactOptional()
    .describe('Pays only debts in these sales. Default: all, the oldest first'),
  owed: amount.exactOptional().describe('`owed` as staff saw it. If it has changed, the request is refused'),
}

export const customerBodies = {
  payCustomerAccount: z.object({
    amount: positive,
    method: z.enum(paymentMethods, { error: `must be one of ${paymentMethods.join(', ')}` }),
    reference: line(paymentReferenceLengthMax)
      .exactOptional()
      .describe('The same reference, amount and method are a repeat, unless `owed` is given'),
    receivedOn: z.iso
      .date({ error: 'must be a date such as 2027-03-06' })
      .exactOptional()
      .describe("In the organisation's time zone. Default: today"),
    keepCredit: flag.describe(
      'Accepts more than is owed. The rest pays written-off invoices, and then stays as credit',
    ),
    ...transfer,
  }),
  setOff: z.object({
    amount: positive.exactOptional().describe('Default: as much as possible'),
    ...transfer,
  }),
  undoCustomerTransfer: z.object({
    reason: line(invoiceTextLengthMax).describe('The customer sees it'),
    bounced: flag.describe('The bank returned the payment. Default: it was a mistake'),
  }),
} as const
