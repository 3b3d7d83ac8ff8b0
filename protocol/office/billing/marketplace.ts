/** Requests and responses of a marketplace: its fee, its sellers, and the events that its site gets. Source: docs/guides/marketplace.md. */
import { z } from 'zod'
import type { AuctionId, SubjectId } from '../../ids.ts'
import type { Amount } from '../../money.ts'
import { amount, auctionId, count, currency, instantMs, siteUserId, subjectId } from '../../values/fields.ts'
import { consignorBody, statementBody } from './consignors.ts'

const fee = consignorBody.shape.commission
  .nullable()
  .describe('What the platform keeps of each hammer price. With null, nothing is booked as owed to sellers')

export const platformFeeBody = z.object({ fee })
export type PlatformFeeBody = z.output<typeof platformFeeBody>

export const sellerBody = z.object({
  id: subjectId,
  name: z.string(),
  vouched: z.literal(true).exactOptional().describe('An operator has vouched for this seller'),
})

/** The sellers' entries that `martillo doctor` lists. Later ones appear once earlier ones are undone, or their seller is vouched for. */
export const sellerEntriesMax = 1_000

const sellerEntry = z.object({
  kind: z
    .enum(['purchase', 'charge', 'discount', 'payment', 'refund'])
    .describe('A purchase is listed if its payer did not agree to it, or to its total'),
  id: z.string(),
  at: instantMs,
  bookId: z.string().describe('The id of the sale, or of the standalone auction'),
  title: z.string().describe('The title of the sale, or of the standalone auction'),
  sellerId: subjectId,
  payerId: subjectId,
  invoiceId: z.string().exactOptional(),
  currency,
  amount: count,
})
export type SellerEntry = z.output<typeof sellerEntry>

const sellerReview = z.object({
  unlisted: z
    .array(
      z.object({
        id: subjectId,
        name: z.string(),
        isEarlier: z
          .literal(true)
          .exactOptional()
          .describe('They created a sale, a single item or a consignor while every seller counted as staff'),
      }),
    )
    .describe(
      'Those who sell without being staff, and are not in `sellers`. Archived single items are not searched',
    ),
  liveSales: z
    .array(z.object({ sellerId: subjectId, title: z.string() }))
    .describe("The live sales in progress that are not the house's"),
  trustedUntil: instantMs.exactOptional().describe('Until then, earlier sales keep the powers of staff'),
})

export const sellersBody = z.object({
  sellers: z.array(sellerBody),
  isIndependent: z
    .literal(true)
    .exactOptional()
    .describe('The caller is an independent seller for whom nobody has vouched, listed or not'),
  entries: z
    .array(sellerEntry)
    .exactOptional()
    .describe(
      `With \`entries=true\`: the first ${sellerEntriesMax} entries of sellers for whom nobody has vouched`,
    ),
  review: sellerReview.exactOptional().describe('With `review=true`'),
})
export type SellersBody = z.output<typeof sellersBody>

export const sellerStatementsBody = z.object({
  statements: z.array(statementBody).describe('One for each auction or sale, whose id is in `saleId`'),
  hasEarlier: z.literal(true).exactOptional().describe('`recent` has left out earlier ones'),
  next: count.exactOptional(),
})
export type SellerStatementsBody = z.output<typeof sellerStatementsBody>

const recordId = z.string().exactOptional()

export const moneyEventKinds = [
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
] as const

const moneyEvent = z.object({
  id: z.string().describe('The same in the stream and in every delivery'),
  kind: z.enum(moneyEventKinds),
  at: instantMs,
  bookId: z.string().describe('The id of the sale, or of the standalone auction'),
  sellerId: siteUserId,
  currency,
  amount: amount.describe('The total of the purchase, invoice or credit note, or the money that moved'),
  payerId: siteUserId.exactOptional(),
  auctionId: auctionId.exactOptional(),
  purchaseId: recordId,
  commission: amount.exactOptional().describe("A purchase's platform fee or commission"),
  invoiceId: recordId,
  paymentId: recordId,
  payoutId: recordId,
  consignorId: siteUserId.exactOptional().describe('The seller or consignor of a payout'),
  method: z.string().exactOptional(),
})
export type MoneyEvent = z.output<typeof moneyEvent>

export const lotEventKinds = ['sold', 'unsold', 'outbid', 'offer_declined', 'offer_expired'] as const

interface LotFacts {
  /** The same in every delivery. */
  readonly id: string
  /** Epoch ms. */
  readonly at: number
  readonly auctionId: AuctionId
}

interface SaleFacts {
  /** The subject of the buyer's token. */
  readonly bidderId: SubjectId
  /** The hammer price of all the buyer's units, without charges. */
  readonly price: Amount
  readonly currency: string
  readonly purchaseId?: string
}

/** What a site's webhook learns about a lot. A correction undoes one sale and makes another. */
export type LotEvent = LotFacts &
  (
    | ({ readonly kind: 'sold'; readonly quantity: number; readonly purchaseId: string } & SaleFacts)
    | { readonly kind: 'unsold'; readonly reason: 'passed' | 'cancelled' }
    | ({ readonly kind: 'unsold'; readonly reason: 'undone' } & SaleFacts)
    | {
        readonly kind: 'offer_declined' | 'offer_expired'
        readonly offerId: string
        /** The user to whom the lot was offered. */
        readonly bidderId: SubjectId
        /** The offer's price, without charges. */
        readonly price: Amount
        readonly currency: string
        readonly quantity: number
      }
    | {
        readonly kind: 'outbid'
        readonly bidderId: SubjectId
        readonly price: Amount
        /** Present if `price` is for one of this many units. */
        readonly multiplier?: number
        readonly currency: string
      }
  )

/** The `data` of a delivery to a site's webhook. */
export type SiteEvent = LotEvent | MoneyEvent

const allKinds = [...lotEventKinds, ...moneyEventKinds] as const

export const siteEventKinds = z
  .array(z.enum(allKinds, { error: `must be one of ${allKinds.join(', ')}` }), {
    error: 'must be an array of event kinds',
  })
  .min(1, { error: 'must name at least one kind' })
  .max(allKinds.length, { error: `must name at most ${allKinds.length} kinds` })
  .describe('The kinds of events that the webhook gets. Without it, a new webhook gets all events of money')

export const moneyEventsBody = z.object({ events: z.array(moneyEvent), next: z.string(), isEnd: z.boolean() })
export type MoneyEventsBody = z.output<typeof moneyEventsBody>

const stuckEvent = z.object({
  eventId: z.string().describe('Send it as `skip`, with the webhook’s `url`, to give up on this event'),
  kind: z.string(),
  saleId: z.string().describe('The sale, or the standalone auction, whose later events wait'),
  at: instantMs.describe('When the event happened'),
  failures: count,
  lastError: z.string(),
})

export const siteWebhookBody = z.object({
  id: z.string(),
  url: z.string(),
  kinds: siteEventKinds.exactOptional(),
  failures: count.describe('The attempts that have failed in a row'),
  lastError: z.string().exactOptional(),
  stuck: z
    .array(stuckEvent)
    .exactOptional()
    .describe('The events that have failed and are being retried, oldest first'),
})
export type SiteWebhookBody = z.output<typeof siteWebhookBody>
export const addedSiteWebhookBody = siteWebhookBody.extend({
  secret: z.string().describe('Signs each delivery. Adding the address again returns the same secret'),
})
export const siteWebhooksBody = z.object({ webhooks: z.array(siteWebhookBody) })
