/** Schemas of check-in and self-checkout. Source: docs/internals/spec.md GUEST1 to GUEST7. */

import { z } from 'zod'
import { paddleNumberMax, searchLengthMax } from '../limits.ts'
import {
  amount,
  auctionId,
  count,
  currency,
  instantMs,
  integer,
  list,
  namedSubject,
  saleId,
  subjectId,
} from '../values/fields.ts'
import { savedCardBody } from './billing/cards.ts'
import { pledgeBody } from './billing/giving.ts'
import { invoiceLineBody } from './billing/invoices.ts'
import { nextStepTypes } from './billing/next-step.ts'
import { positionBody } from './billing/position.ts'
import { personAddedBody } from './guests.ts'

const text = z.string({ error: 'must be text' })
const flag = z.boolean({ error: 'must be true or false' })

export const doorGuestBody = personAddedBody.extend({
  arrivedAt: instantMs.exactOptional(),
  insteadOf: text.exactOptional().describe('The name of the guest whose seat this substitute has taken'),
  replacedBy: text.exactOptional().describe("The name of the substitute who has taken this guest's seat"),
  seatReturnedTo: subjectId
    .exactOptional()
    .describe("Only when a substitute's check-in is undone: the guest who has the seat again"),
})
export type DoorGuestBody = z.infer<typeof doorGuestBody>

/** 200 of GET /sales/:id/door. */
export const doorBody = z.strictObject({
  expected: count.describe('People whose paddle is approved or waiting, unless a substitute has their seat'),
  arrived: count,
  guests: list(doorGuestBody).describe(
    'The first 30 matches: an exact paddle, then names, then parties and tables',
  ),
  hasMore: flag,
  waitingPaddles: list(doorGuestBody).describe('The first 30'),
  waitingPledges: list(pledgeBody).describe('The first 100. Empty without the permission `pledges.enter`'),
})
export type DoorBody = z.infer<typeof doorBody>

const nextStepBody = z.strictObject({
  type: z.enum(nextStepTypes),
  instructions: text.exactOptional().describe('How to pay without a card'),
  hasDesk: z.literal(true).exactOptional().describe('The sale has a checkout desk'),
  hasSavedCard: z.literal(true).exactOptional().describe('Staff can charge a saved card instead'),
  hasFailedCharge: z.literal(true).exactOptional().describe('A charge was declined, or needs the payer'),
})

const billBody = z.strictObject({
  id: text.describe('The sale. With `about`, it can be an auction outside a sale'),
  title: text,
  currency,
  lines: list(invoiceLineBody).describe('Everything that the guest has bought or pledged, invoiced or not'),
  balance: z
    .int()
    .describe('What the guest is asked to pay now, without `feeCover`. Negative if only a refund is due'),
  position: positionBody,
  settled: z.int().describe('What payments, deposits, credits and write-offs take off the sum of the lines'),
  credited: amount.exactOptional().describe('The part of `settled` that comes from credit notes'),
  depositToRefund: amount
    .exactOptional()
    .describe('The part of the deposit that goes back, once every lot has ended. It is not in `position`'),
  feeCover: amount
    .exactOptional()
    .describe('The donation that would cover the card fee. Absent if it is not offered'),
  unpaidCover: amount.describe('Such a donation from a payment that was not finished. It is among the lines'),
  card: z.enum(['offered', 'pending', 'off']).describe('`pending`: a card payment waits for the bank'),
  next: nextStepBody.describe('What the guest does next'),
  hasUninvoiced: flag,
  isShared: z
    .literal(true)
    .exactOptional()
    .describe('Linked people share it, and each can pay a part by card'),
  mayWinMore: flag.describe('The guest leads an open lot, or has a sealed or absentee bid'),
  collection: text.exactOptional(),
  paymentInstructions: text.exactOptional(),
})
export type BillBody = z.infer<typeof billBody>

const cardSaleBody = z.strictObject({ id: saleId, title: text, card: savedCardBody.exactOptional() })
export type CardSaleBody = z.infer<typeof cardSaleBody>

/** 200 of GET /buyers/:id/bills. */
export const billsBody = z.strictObject({
  bills: list(billBody).describe('One for each sale. Of the settled ones, the last 20'),
  cardSales: list(cardSaleBody)
    .exactOptional()
    .describe('The current sales for which the caller can save a card, or has. Absent if there is none'),
})
export type BillsBody = z.infer<typeof billsBody>

/** 200 of POST /sales/:id/self-checkout. */
export const checkedOutBody = billBody.extend({
  invoiceId: text
    .exactOptional()
    .describe('The open invoice to pay with `wholeBill`. Absent if nothing is owed'),
})
export type CheckedOutBody = z.infer<typeof checkedOutBody>

export const billsQuery = z.object({
  about: auctionId.exactOptional().describe('Only the bill for this sale, lot or auction outside a sale'),
})

export const doorQuery = z.object({
  q: text
    .max(searchLengthMax, { error: `must be at most ${searchLengthMax} characters` })
    .exactOptional()
    .describe('A paddle number, or letters of a name, address, phone number, party or table'),
  show: z.enum(['arrived', 'awaited'], { error: 'must be arrived or awaited' }).exactOptional(),
})

const detail = text.exactOptional().describe('An empty text removes it')

export const doorBodies = {
  /** POST /sales/:id/arrivals */
  checkIn: z.object({
    bidderId: namedSubject,
    paddle: integer(1, paddleNumberMax, '').exactOptional().describe('The number on the printed paddle'),
    name: text.exactOptional(),
    email: detail,
    phone: detail,
    table: detail,
    texts: flag.exactOptional().describe('Whether the guest agrees to text messages at their phone number'),
    substitute: flag
      .exactOptional()
      .describe(
        'Checks in a new person with these details, who takes the paddle number, table and party of `bidderId`. Without it, the details correct that guest',
      ),
    approve: flag.exactOptional().describe('Approves a paddle that is waiting'),
    again: flag
      .exactOptional()
      .describe('Corrects a guest who has arrived. Without it, that is refused with 409'),
  }),
  /** POST /sales/:id/self-checkout */
  checkOut: z.object({
    balance: amount.exactOptional().describe('The balance that the guest saw. If it has changed, 409'),
    coverFee: flag
      .exactOptional()
      .describe('Adds `feeCover` as a donation. Default: false, which removes an unpaid one'),
  }),
} as const
