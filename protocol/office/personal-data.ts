/** Responses about a person's own data: the export, and erasures that wait for a payment. */

import { z } from 'zod'
import { standing } from '../auctions/auction-view.ts'
import { endpointBody } from '../http/http-answers.ts'
import { paddleBody, purchaseBody } from '../sales/sale-answers.ts'
import { auctionId, instantMs, list, saleId, subjectId } from '../values/fields.ts'
import { saleOrderBody } from './after-sale.ts'
import { consignorBody, statementBody } from './billing/consignors.ts'
import { pledgeBody } from './billing/giving.ts'
import { invoiceBody } from './billing/invoices.ts'
import { purchaseRecord } from './billing/purchases.ts'
import { purchaseOfferBody } from './billing/resale.ts'
import { seatShape } from './guests.ts'
import { textDetails } from './texts.ts'

const text = z.string().exactOptional()
const details = { name: text, email: text, phone: text, postalAddress: text }

const unpaid = z.strictObject({
  sales: list(saleId).describe(
    'Sales in which the person has an unpaid purchase, or a balance as a consignor',
  ),
  auctions: list(auctionId).exactOptional().describe('The same for auctions outside a sale'),
  orders: list(z.string()).describe('Unpaid after-sale orders'),
})

/** 200 of GET /buyers/:id/export. */
export const buyerExportBody = z.strictObject({
  id: subjectId,
  ...details,
  emailStatus: z.enum(['unverified', 'vouched', 'verified']).exactOptional(),
  language: text,
  mailOptOut: z.boolean().exactOptional(),
  interestNotices: z.literal(true).exactOptional(),
  ...textDetails,
  warnings: list(
    z.strictObject({
      change: z.enum(['replaced', 'restored', 'merged', 'postal']),
      at: instantMs,
      email: text.describe(
        'The person sees it only if they made the change, because it may be somebody else’s',
      ),
    }),
  )
    .exactOptional()
    .describe('Warnings about changes to the account that have not been e-mailed yet'),
  seats: z
    .array(z.strictObject({ saleId: text, ...seatShape }))
    .readonly()
    .exactOptional()
    .describe('What guest lists say about the person'),
  addedBy: subjectId.exactOptional().describe('The member of staff who added the person'),
  erasureWaitsFor: unpaid
    .exactOptional()
    .describe('Present if the person was erased, and the details remain only to collect these purchases'),
  blocked: z.strictObject({ since: instantMs, reason: text }).exactOptional(),
  interests: list(z.string()),
  webhooks: list(z.string()).describe('The addresses of the first webhook and of all `endpoints`'),
  endpoints: list(endpointBody),
  watching: list(auctionId),
  paddles: list(paddleBody.extend({ saleTitle: z.string() })),
  bids: list(standing.extend({ auctionId, title: z.string(), currency: z.string() })).describe(
    "One entry per auction. Each single bid is in the person's account stream",
  ),
  purchases: list(z.union([purchaseRecord, purchaseBody.extend({ saleId, currency: z.string() })])).describe(
    'Live and void. The shorter form is used while the purchases of old data are still being derived',
  ),
  offers: list(purchaseOfferBody).exactOptional().describe('The offers of lots that the person has received'),
  pledges: list(pledgeBody).exactOptional().describe('Donations, and orders of fixed-price items'),
  invoices: list(invoiceBody)
    .exactOptional()
    .describe('The invoices that were issued to the person, or that they paid towards'),
  cards: list(z.strictObject({ saleId, brand: z.string(), last4: z.string() }))
    .exactOptional()
    .describe('The cards that are saved for sales'),
  consignor: z
    .strictObject({
      ...consignorBody.pick({ name: true, code: true, commission: true }).shape,
      statements: list(statementBody),
    })
    .exactOptional()
    .describe('Present for a consignor'),
  orders: list(saleOrderBody),
  isComplete: z.boolean().describe('`false` if a list was cut short because it is too long'),
})
export type BuyerExportBody = z.infer<typeof buyerExportBody>

/** 200 of GET /erasures. */
export const erasuresBody = z.strictObject({
  erasures: list(z.strictObject({ id: subjectId, ...details, unpaid })),
  next: subjectId.exactOptional().describe('Pass as `after` to get the next page; absent on the last page'),
})
export type ErasuresBody = z.infer<typeof erasuresBody>
