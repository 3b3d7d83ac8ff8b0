/** The schemas of a payer's position. Source: docs/reference/billing.md. */
import { z } from 'zod'
import { amount } from '../../values/fields.ts'

export const positionBody = z.strictObject({
  toAsk: amount.describe('What the payer is asked for, and what a card is charged'),
  toRefund: amount.describe('What goes back to the payer, once their other charges are paid'),
  writtenOff: amount,
  waiting: amount.describe('What nobody is asked or charged for until staff resolve a payment problem'),
})

export const invoicePositionBody = positionBody.extend({
  carried: amount.describe("Credit that the payer's next invoice will use"),
})
