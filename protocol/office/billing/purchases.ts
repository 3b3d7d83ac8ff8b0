/**
 * Responses that list purchases. A purchase says who pays whom, and how much. Amounts are in minor units of its currency.
 *
 * Source: docs/reference/billing.md; docs/internals/spec.md PURCHASE7.
 */
import { z } from 'zod'
import {
  amount,
  appliedClass,
  auctionId,
  count,
  currency,
  instantMs,
  list,
  saleId,
  subjectId,
} from '../../values/fields.ts'
import { purchaseVias } from './purchase-terms.ts'

const forStaff = 'Only for staff'

export const purchaseRecord = z.strictObject({
  id: z.string(),
  bookId: z.string().describe('The id of the sale, or of the auction if it is not a lot'),
  saleId: saleId.exactOptional(),
  auctionId,
  lot: z.string().exactOptional().describe('The lot number'),
  title: z.string().describe("Empty if the lot's history was removed before the purchase was derived"),
  quantity: count,
  via: z.enum(purchaseVias),
  bidderId: subjectId.describe('The winner. In a reverse auction this is the payee'),
  paddle: count.exactOptional(),
  name: z.string().exactOptional().describe(forStaff),
  email: z.string().exactOptional().describe(forStaff),
  phone: z.string().exactOptional().describe(forStaff),
  postalAddress: z.string().exactOptional().describe(forStaff),
  isErased: z.literal(true).exactOptional().describe('For staff: the winner’s details were erased'),
  payerId: subjectId,
  payeeId: subjectId,
  consignorId: subjectId.exactOptional().describe(forStaff),
  currency,
  price: amount.describe('The hammer price of all units together'),
  premium: amount,
  tax: amount,
  taxBasisPoints: z.number().exactOptional().describe('Absent if the rate is unknown'),
  fee: amount,
  total: amount.describe('The sum of price, premium, tax and fee'),
  chargeClass: appliedClass,
  premiumBasisPoints: count
    .exactOptional()
    .describe("The buyer's own rate, if it replaced the sale's premium"),
  hasUnknownCharges: z
    .literal(true)
    .exactOptional()
    .describe('Premium, tax and fee are unknown and shown as 0. Staff must state them in a correction'),
  commission: amount.exactOptional().describe(forStaff),
  value: amount.exactOptional().describe('The fair market value'),
  hasConsent: z.boolean().describe('The payer bid in person, asked for the paddle or accepted the offer'),
  at: instantMs,
  status: z.enum(['live', 'void']),
  voidedAt: instantMs.exactOptional(),
  voidReason: z.string().exactOptional().describe(forStaff),
  reopenedAfterCollection: z
    .literal(true)
    .exactOptional()
    .describe(
      'Only for staff: the purchase is void because its lot was reopened, although the buyer had the lot',
    ),
  replaces: z.string().exactOptional().describe('Only for staff: the purchase that this one replaces'),
  invoiceId: z.string().exactOptional(),
  prepaid: z
    .literal(true)
    .exactOptional()
    .describe('A provider has paid for it, whatever its invoice still asks for'),
  sharedWith: z.array(subjectId).readonly().exactOptional().describe('The linked people who share this bill'),
  testPayment: z
    .literal(true)
    .exactOptional()
    .describe('A test payment counts towards it. No money has moved for that'),
  lost: z
    .literal(true)
    .exactOptional()
    .describe(
      'The lot was lost or broken, and its buyer was credited. The purchase stays live for its consignor',
    ),
  collectedAt: instantMs.exactOptional(),
  collectedBy: subjectId.exactOptional().describe(forStaff),
})
export type PurchaseRecord = z.infer<typeof purchaseRecord>

/** 200 of GET /auctions/:id/purchases and GET /buyers/:id/purchases. */
export const purchaseRecordsBody = z.strictObject({
  purchases: list(purchaseRecord),
  next: z.string().exactOptional().describe('Pass as `after` to get the next page. Absent on the last page'),
})
export type PurchaseRecordsBody = z.infer<typeof purchaseRecordsBody>
