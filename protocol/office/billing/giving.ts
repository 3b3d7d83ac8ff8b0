/**
 * Schemas of donations, fund-a-need appeals, fixed-price items and a sale's progress. Amounts are in minor units.
 *
 * Source: docs/reference/billing.md; docs/internals/spec.md GIVE1 to GIVE6.
 */
import { z } from 'zod'
import { amountMax } from '../../money.ts'
import {
  amount,
  auctionId,
  count,
  currency,
  instantMs,
  integer,
  line,
  list,
  namedSubject,
  subjectId,
  unitPrice,
} from '../../values/fields.ts'
import {
  appealLevelsMax,
  givingTextLengthMax,
  givingTitleLengthMax,
  itemUnitsMax,
  lotsWithoutBidsMax,
} from './giving-terms.ts'

const text = z.string()
const forStaff = 'Only for staff'

export const appealBody = z.strictObject({
  id: text,
  title: text,
  description: text.exactOptional(),
  levels: list(z.strictObject({ amount, label: text.exactOptional() })).describe('Highest first'),
  goal: amount.exactOptional(),
  open: z.boolean().describe('Guests can pledge. Staff can enter pledges at any time'),
  raised: amount,
  pledges: count,
})
export type AppealBody = z.infer<typeof appealBody>

export const saleItemBody = z.strictObject({
  id: text,
  title: text,
  description: text.exactOptional(),
  price: amount.describe('For one unit, before tax'),
  value: amount.exactOptional().describe('The fair market value of one unit'),
  taxable: z.boolean(),
  stock: count.exactOptional().describe('All units, including the sold ones. Absent if there is no limit'),
  sold: count,
  perPerson: count.exactOptional().describe('The most units that one guest can order'),
  open: z.boolean().describe('Guests can order. Staff can enter orders at any time'),
})
export type SaleItemBody = z.infer<typeof saleItemBody>

/** 200 of GET /sales/:id/giving. */
export const givingBody = z.strictObject({
  currency,
  donations: z.boolean().describe("The sale's page asks for donations. Default: true in a silent auction"),
  goal: amount.exactOptional(),
  taxBasisPoints: z.number().describe('The rate on taxable items'),
  appeals: list(appealBody),
  items: list(saleItemBody),
})
export type GivingBody = z.infer<typeof givingBody>

/** A donation or an order. Its id is that of its line on the invoice. */
export const pledgeBody = z.strictObject({
  id: text,
  kind: z.enum(['donation', 'item']),
  description: text,
  appealId: text.exactOptional(),
  itemId: text.exactOptional(),
  quantity: count.exactOptional(),
  amount: amount.describe('For all units, before tax'),
  tax: amount,
  total: amount,
  currency,
  bidderId: subjectId,
  paddle: count.exactOptional(),
  name: text.exactOptional().describe(forStaff),
  by: subjectId.exactOptional().describe('Only for staff: who entered it'),
  byStaff: z.literal(true).exactOptional().describe('Staff entered it, so only staff can cancel it'),
  at: instantMs,
  status: z
    .enum(['pledged', 'invoiced', 'cancelled', 'waiting'])
    .describe('A `waiting` pledge counts only once staff approve it'),
  invoiceId: text.exactOptional(),
})
export type PledgeBody = z.infer<typeof pledgeBody>

/** 201 of a donation or an order. */
export const pledgeMadeBody = pledgeBody.extend({
  repeated: z
    .literal(true)
    .exactOptional()
    .describe('This is an earlier, identical pledge. Nothing was added'),
})
export type PledgeMadeBody = z.infer<typeof pledgeMadeBody>

export const donationsBody = z.strictObject({
  donations: list(pledgeBody),
  next: text.exactOptional().describe('Pass as `after` to continue'),
})
export type DonationsBody = z.infer<typeof donationsBody>

export const itemOrdersBody = z.strictObject({
  orders: list(pledgeBody),
  next: text.exactOptional().describe('Pass as `after` to continue'),
})
export type ItemOrdersBody = z.infer<typeof itemOrdersBody>

/** 200 of GET /sales/:id/progress. */
export const progressBody = z.strictObject({
  currency,
  raised: amount.describe('The sum of `bids`, `donations` and `items`'),
  bids: amount.describe(
    'Public prices of sold lots, and of open lots that have a bid. Sealed bids do not count',
  ),
  donations: amount,
  items: amount,
  goal: amount.exactOptional(),
  donors: count,
  lots: count,
  withoutBids: count.describe('Lots that can still get their first bid'),
  lotsWithoutBids: list(
    z.strictObject({
      id: auctionId,
      lot: text,
      title: text,
      openingBid: unitPrice,
      multiplier: count.exactOptional(),
    }),
  ).describe(`The first ${lotsWithoutBidsMax} of them`),
  appeals: list(appealBody),
  lotCounts: z
    .strictObject({ scheduled: count, open: count.describe('Paused lots count too'), sold: count })
    .exactOptional(),
  closing: z
    .strictObject({ firstAt: instantMs, lastAt: instantMs })
    .exactOptional()
    .describe('When the next and the last timed lot close. Absent if none is scheduled or open'),
})
export type ProgressBody = z.infer<typeof progressBody>

/** 200 of GET /sales/:id/papers. */
export const papersBody = z.strictObject({
  url: text.describe("The address of the sale's page"),
  isLocal: z
    .boolean()
    .describe("The address works only on the server's own machine, so phones cannot open it"),
})
export type PapersBody = z.infer<typeof papersBody>

const flag = z.boolean({ error: 'must be true or false' })
const positive = integer(1, amountMax, 'minor units')
const title = line(givingTitleLengthMax)
const description = z
  .string({ error: 'must be text' })
  .max(givingTextLengthMax, { error: `must have at most ${givingTextLengthMax} characters` })
  .exactOptional()
const giver = {
  paddle: integer(1, amountMax, '').exactOptional().describe('Staff name the giver by paddle number'),
  bidderId: namedSubject.exactOptional().describe('Staff can name the giver by id instead'),
  again: flag.exactOptional().describe('Counts even if an identical pledge was just made'),
}

export const givingBodies = {
  /** PATCH /sales/:id/giving */
  setGiving: z.object({
    donations: flag.exactOptional().describe("`false` refuses guests' donations outside appeals"),
    goal: integer(0, amountMax, 'minor units').exactOptional().describe('0 removes the goal'),
  }),
  /** POST /sales/:id/appeals and PUT /sales/:id/appeals/:appealId */
  setAppeal: z.object({
    title,
    description,
    levels: z
      .array(z.object({ amount: positive, label: title.exactOptional() }), { error: 'must be an array' })
      .max(appealLevelsMax, { error: `must have at most ${appealLevelsMax} levels` })
      .exactOptional(),
    goal: positive.exactOptional(),
    open: flag.exactOptional().describe('Default: true'),
  }),
  /** POST /sales/:id/items and PUT /sales/:id/items/:itemId */
  setSaleItem: z.object({
    title,
    description,
    price: positive,
    value: integer(0, amountMax, 'minor units').exactOptional(),
    stock: integer(0, itemUnitsMax, '').exactOptional(),
    perPerson: integer(1, itemUnitsMax, '')
      .exactOptional()
      .describe('The most units that one guest can order. Staff can enter more'),
    taxable: flag.exactOptional().describe("Applies the sale's tax rate. Default: true"),
    open: flag.exactOptional().describe('Default: true'),
  }),
  /** POST /sales/:id/donations */
  donate: z.object({ amount: positive, appealId: line(256).exactOptional(), ...giver }),
  /** POST /sales/:id/item-orders */
  orderItem: z.object({
    itemId: line(256),
    quantity: integer(1, itemUnitsMax, '').exactOptional().describe('Default: 1'),
    price: positive.exactOptional().describe('The unit price that the buyer saw. If it has changed, 409'),
    ...giver,
  }),
} as const

type Request<Name extends keyof typeof givingBodies> = z.input<(typeof givingBodies)[Name]>
export type GivingRequest = Request<'setGiving'>
export type AppealRequest = Request<'setAppeal'>
export type SaleItemRequest = Request<'setSaleItem'>
export type DonationRequest = Request<'donate'>
export type ItemOrderRequest = Request<'orderItem'>
