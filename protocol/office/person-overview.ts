/** Schemas of what staff read about one person. Source: docs/reference/protocol.md, "People". */
import { z } from 'zod'
import { idShape } from '../ids.ts'
import { paddleBody } from '../sales/sale-answers.ts'
import { amount, count, currency, instantMs, list, saleId, subjectId } from '../values/fields.ts'
import { previewBody } from './billing/previews.ts'
import { doorGuestBody } from './door.ts'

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
  kind: z.enum(['INVITATION', 'INVOICE', 'RECEIPT', 'REMINDER', 'THANKS', 'STATEMENT']),
  at: instantMs.describe('When it became due'),
  bookId: text.exactOptional().describe('The id of the sale or of the standalone auction'),
  title: text.exactOptional(),
  invoiceId: text.exactOptional(),
  number: text.exactOptional().describe('The number of the invoice'),
  amount: amount.exactOptional().describe('For a receipt: the payment. Absent for a refund'),
  currency: currency.exactOptional(),
  status: z
    .enum([
      'queued',
      'waiting',
      'failed',
      'address_added',
      'no_mail',
      'no_address',
      'unverified',
      'unsubscribed',
      'practice',
    ])
    .describe(
      'Delivery is not recorded, so this follows from the known failures and the present settings. `queued`: no failure is known. `waiting`: it is being retried, or e-mail is paused. `address_added`: the invoice was issued without an address, so the message may not have left',
    ),
})
export type PersonMessage = z.infer<typeof personMessage>

/** 200 of GET /people/:id/messages. */
export const personMessagesBody = z.strictObject({
  messages: list(personMessage).describe('The latest 100 that the caller may see, newest first'),
})
export type PersonMessagesBody = z.infer<typeof personMessagesBody>
