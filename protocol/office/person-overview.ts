/** Schemas of what staff read about one person. Source: docs/reference/protocol.md, "People". */

import { z } from 'zod'
import { idShape } from '../ids.ts'
import { paddleBody } from '../sales/sale-answers.ts'
import { amount, count, currency, instantMs, list, saleId, subjectId } from '../values/fields.ts'
import { previewBody } from './billing/previews.ts'
import { doorGuestBody } from './door.ts'
import { mailKinds } from './mail-kinds.ts'
import { messageFates } from './message-fates.ts'

const text = z.string()

export const personOverviewQuery = z.object({
  saleId: text
    .regex(idShape, { error: 'must be the id of a sale' })
    .exactOptional()
    .describe('The sale to describe. Default, also if the caller does not work on it: the first of `sales`'),
})

const inSale = z.strictObject({
  id: saleId,
  paddle: paddleBody.exactOptional().describe('Needs `paddles.read`'),
  mayCheckIn: z.boolean().describe('The caller may check this person in'),
  holdings: previewBody.shape.items.describe(
    'Public bids on open lots, wins, donations and orders, as far as the job shows them. They include those of linked people',
  ),
  payerIds: list(subjectId).describe(
    'The holders of the bills that concern this person, the current one first. Empty without `money.read`',
  ),
  people: previewBody.shape.people.describe('The names of this person, and of the others in `holdings`'),
})

/** 200 of GET /people/:id/overview. */
export const personOverviewBody = z.strictObject({
  id: subjectId.describe('After a merge, the id of the record that was kept'),
  name: text.exactOptional(),
  email: text.exactOptional(),
  phone: text.exactOptional(),
  record: doorGuestBody
    .exactOptional()
    .describe('Absent if the person has no record, or the caller knows them only from records of money'),
  sales: list(z.strictObject({ id: saleId, title: text, paddle: count })).describe(
    "The caller's sales in which the person has a paddle, newest first",
  ),
  sale: inSale.exactOptional(),
})
export type PersonOverviewBody = z.infer<typeof personOverviewBody>
export type PersonInSale = z.infer<typeof inSale>

const personMessage = z.strictObject({
  kind: z
    .enum(mailKinds)
    .describe(
      'Kinds other than invitations, invoices, receipts, reminders, thanks and statements are listed only if the rules for independent sellers dropped them',
    ),
  byText: z.literal(true).exactOptional().describe('It is a text that those rules dropped'),
  at: instantMs.describe('When it became due'),
  bookId: text.exactOptional().describe('The id of the sale or of the standalone auction'),
  title: text.exactOptional(),
  invoiceId: text.exactOptional(),
  number: text.exactOptional().describe('The number of the invoice'),
  amount: amount.exactOptional().describe('For a receipt: the payment. Absent for a refund'),
  currency: currency.exactOptional(),
  status: z
    .enum([...messageFates, 'waiting', 'not_recorded'])
    .describe(
      "Recorded when the message is queued or given up. `queued`: no failure is known. `waiting`: it is being retried, or e-mail is paused. `seller_not_chosen`: the person has not chosen to hear from the sale's independent seller. `seller_limit`: that seller had used their share. `not_recorded`: the message is older than the record, or became due a moment ago",
    ),
})
export type PersonMessage = z.infer<typeof personMessage>

/** 200 of GET /people/:id/messages. */
export const personMessagesBody = z.strictObject({
  messages: list(personMessage).describe('The latest 100 that the caller may see, newest first'),
})
export type PersonMessagesBody = z.infer<typeof personMessagesBody>
