/** Requests and responses of a marketplace: its fee, its sellers, and events of money. Source: docs/guides/marketplace.md. */
import { z } from 'zod'
import { amount, auctionId, count, currency, instantMs, subjectId } from '../fields.ts'
import { consignorBody, statementBody } from './consignors.ts'

const fee = consignorBody.shape.commission
  .nullable()
  .describe('What the platform keeps of each hammer price. With null, nothing is booked as owed to sellers')

export const platformFeeBody = z.object({ fee })
export type PlatformFeeBody = z.output<typeof platformFeeBody>

export const sellerBody = z.object({ id: subjectId, name: z.string() })
export const sellersBody = z.object({ sellers: z.array(sellerBody) })
export type SellersBody = z.output<typeof sellersBody>

export const sellerStatementsBody = z.object({
  statements: z.array(statementBody).describe('One for each auction or sale, whose id is in `saleId`'),
  next: count.exactOptional(),
})
export type SellerStatementsBody = z.output<typeof sellerStatementsBody>

const recordId = z.string().exactOptional()

const moneyEvent = z.object({
  id: z.string().describe('The same in the stream and in every delivery'),
  kind: z.enum([
    'purchase_recorded',
    'purchase_voided',
    'invoice_issued',
    'invoice_credited',
    'payment_recorded',
    'payment_undone',
    'refund_recorded',
    'refund_undone',
    'payout_recorded',
    'payout_undone',
    'repayment_recorded',
    'repayment_undone',
  ]),
  at: instantMs,
  bookId: z.string().describe('The id of the sale, or of the standalone auction'),
  sellerId: subjectId,
  currency,
  amount: amount.describe('The total of the purchase, invoice or credit note, or the money that moved'),
  payerId: subjectId.exactOptional(),
  auctionId: auctionId.exactOptional(),
  purchaseId: recordId,
  commission: amount.exactOptional().describe("A purchase's platform fee or commission"),
  invoiceId: recordId,
  paymentId: recordId,
  payoutId: recordId,
  consignorId: subjectId.exactOptional().describe('The seller or consignor of a payout'),
  method: z.string().exactOptional(),
})
export type MoneyEvent = z.output<typeof moneyEvent>

export const moneyEventsBody = z.object({ events: z.array(moneyEvent), next: z.string(), isEnd: z.boolean() })
export type MoneyEventsBody = z.output<typeof moneyEventsBody>

export const siteWebhookBody = z.object({
  id: z.string(),
  url: z.string(),
  secret: z
    .string()
    .exactOptional()
    .describe('Signs each delivery. Only in the response that adds the webhook'),
  failures: count.describe('The attempts that have failed in a row'),
  lastError: z.string().exactOptional(),
})
export type SiteWebhookBody = z.output<typeof siteWebhookBody>
export const siteWebhooksBody = z.object({ webhooks: z.array(siteWebhookBody) })
