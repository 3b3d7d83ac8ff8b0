/**
 * Response schemas for sales: terms, lots, paddles, deposits and purchases. `operations/sales.ts` assigns
 * them to routes.
 *
 * All amounts are in minor units of the sale's currency.
 * Source: docs/reference/protocol.md, "Sales"; docs/internals/spec.md HTTP30.
 */
import { z } from 'zod'
import { auctionView } from '../auctions/auction-view.ts'
import { nextPage } from '../http/http-answers.ts'
import { paddleStatuses } from '../http/http-bodies.ts'
import { savedCardBody } from '../office/billing/cards.ts'
import { otherDebts } from '../office/billing/other-debts.ts'
import { dryRunPreview } from '../office/billing/previews.ts'
import { purchaseRecord } from '../office/billing/purchases.ts'
import { depositKinds } from '../socket/server-frames.ts'
import {
  amount,
  auctionId,
  chargeClass,
  count,
  currency,
  increments,
  instantMs,
  list,
  saleId,
  softClose,
  subjectId,
} from '../values/fields.ts'
import { matchedPerson } from '../values/named-person.ts'
import { taxBases } from './charges.ts'
import { saleModes } from './sale-modes.ts'
import { coverPicture, guestTerms } from './sale-terms.ts'
import { sections } from './sections.ts'

/** 200 of GET /sales/:id, and 201 of POST /sales. */
export const saleBody = z.strictObject({
  id: saleId,
  sellerId: subjectId,
  title: z.string(),
  mode: z.enum(saleModes).exactOptional(),
  sections: sections.exactOptional(),
  increments: increments
    .exactOptional()
    .describe('Absent unless the sale names its own. Its `mode` then decides'),
  coverPicture: coverPicture.exactOptional(),
  videoUrl: z.string().exactOptional(),
  place: z.string().exactOptional(),
  description: z.string().exactOptional(),
  conditions: z.string().exactOptional().describe('The conditions of sale. Omitted from lists'),
  conditionsVersion: count.describe('Starts at 1, and rises when the conditions or the charges change'),
  version: count.describe('Starts at 1, and rises with each edit of the sale'),
  draft: z.boolean().describe('Only staff see a draft'),
  practice: z.literal(true).exactOptional().describe('An unlisted rehearsal, whose money counts nowhere'),
  hidden: z.literal(true).exactOptional().describe('The sale is left out of public lists'),
  createdAt: instantMs.exactOptional().describe('Only in the list with `staffed`'),
  unpublishedLots: count.exactOptional().describe('Present while the sale is being published'),
  auctioneers: list(subjectId).exactOptional().describe("Only for the sale's staff"),
  permissions: list(z.string()).exactOptional().describe("What the caller may do. Only for the sale's staff"),
  selfPaddlesFrom: guestTerms.selfPaddlesFrom.exactOptional(),
  plausibleAmount: guestTerms.plausibleAmount.exactOptional(),
  refusesImplausibleBids: guestTerms.refusesImplausibleBids.exactOptional(),
  collection: guestTerms.collection
    .exactOptional()
    .describe("Where to collect. Without `showsCollection`, only for the sale's staff"),
  showsCollection: z.boolean().exactOptional().describe('Every visitor may read `collection`'),
  cardFee: guestTerms.cardFee.exactOptional(),
  showsDonors: z.boolean().exactOptional().describe('GET /auctions/ID/donor names the donors of lots'),
  allowsLowerMaximum: z.boolean().exactOptional().describe('A leader may lower their maximum once'),
  showsAdvanceBids: z.boolean().exactOptional().describe('Live lots take public bids before they are called'),
  consignorsMayBid: z.boolean().exactOptional().describe('Consignors may bid on their own lots'),
  timeZone: z.string().exactOptional(),
  opensAt: instantMs.exactOptional(),
  closesAt: instantMs.exactOptional().describe('When the first lot closes'),
  effectiveClosesAt: instantMs
    .exactOptional()
    .describe(
      'When the first lot really closes. Present only if a failure has extended it beyond `closesAt`',
    ),
  postponed: z
    .strictObject({
      interruptedAt: instantMs,
      resumedAt: instantMs,
      lots: count.describe('How many lots moved'),
      overdueLots: count.describe('How many of them were past their close'),
      formerClosesAt: instantMs,
      closesAt: instantMs.describe('When the first of them closes'),
      announcesAt: instantMs.exactOptional().describe('When the guests will be told, unless they have been'),
    })
    .exactOptional()
    .describe('Present if an interruption has moved lots by whole days, until staff choose another time'),
  missingBids: z
    .strictObject({ from: instantMs, until: instantMs })
    .exactOptional()
    .describe(
      'Present if the sale was restored while it ran, until staff clear it. Bids and results of this time may be missing',
    ),
  pausedAt: instantMs.exactOptional().describe('Present while the whole sale is paused'),
  calledOff: z
    .literal(true)
    .exactOptional()
    .describe(
      'Staff have closed the whole sale with `withdraw`. It stays if they reopen or add a lot afterwards',
    ),
  softClose: softClose.exactOptional(),
  currency,
  charges: z
    .strictObject({
      premium: list(z.strictObject({ from: amount, basisPoints: count })),
      taxBasisPoints: z.number().min(0).describe('Hundredths of a percent, with up to two decimals'),
      taxOn: z.enum(taxBases),
      feePerLot: amount,
      commissionTaxBasisPoints: z.number().exactOptional(),
      taxesFee: z.boolean().exactOptional(),
      classes: list(chargeClass).exactOptional(),
    })
    .describe('What a buyer pays in addition to the hammer price'),
  needsApproval: z.boolean(),
  requiresCard: z.boolean().exactOptional().describe('A paddle waits until its bidder has saved a card'),
  limit: amount.exactOptional(),
  closesEveryMs: count
    .exactOptional()
    .describe(
      'The time between the closes of two lots. Without `extendsAlone`, a soft close moves the later lots too',
    ),
  extendsAlone: z
    .boolean()
    .exactOptional()
    .describe(
      "A late bid extends only its own lot and that lot's `closingGroup`. It is fixed after the first bid",
    ),
  deposit: z
    .strictObject({ least: amount, multiple: count })
    .exactOptional()
    .describe(
      'Bidders who have deposited at least `least` may owe `multiple` times their deposit, up to `limit`',
    ),
  lots: count.describe('Number of lots'),
  paddles: count,
})
export type SaleBody = z.infer<typeof saleBody>

/** 200 of the operations that change all lots of a sale. */
export const saleChangeBody = z.strictObject({
  sale: saleBody,
  changed: count.describe('Number of lots that were changed'),
  skippedCount: count.describe('Number of lots that refused the change'),
  skipped: list(z.strictObject({ lot: z.string(), code: z.string() })).describe(
    'The first 50 of those lots, with their rejection codes',
  ),
})
export type SaleChangeBody = z.infer<typeof saleChangeBody>

/** 200 of GET /sales. */
export const salesBody = z.strictObject({ sales: list(saleBody), next: nextPage })
export type SalesBody = z.infer<typeof salesBody>

/** 200 of GET /sales/:id/lots. */
export const lotsBody = z.strictObject({
  lots: list(auctionView),
  next: nextPage.describe(
    'Number of the last lot; pass as `after` to get the next page. Absent on the last page',
  ),
})
export type LotsBody = z.infer<typeof lotsBody>

const forStaff = 'Only for the staff of a sale that the person has joined'

/**
 * The contact details of a paddle's holder. A field is absent if the person has not given it, or has been
 * erased.
 */
const contact = {
  name: z.string().exactOptional().describe(forStaff),
  email: z.string().exactOptional().describe(forStaff),
  phone: z.string().exactOptional().describe(forStaff),
}

/** A bidder's registration in a sale, as the bidder and the sale's staff see it. */
export const paddleBody = z.strictObject({
  saleId,
  bidderId: subjectId,
  ...contact,
  paddle: count,
  status: z.enum(paddleStatuses),
  limit: amount.exactOptional().describe('Absent: no limit'),
  exposure: amount.describe(
    'The sum of `won` and the open bids, as hammer prices. For the bidder, open bids count at their hidden amounts. For the staff, lots that the bidder leads count at their current prices. This and `won` are 0 for staff who hold neither `money.read` nor `desk.read`',
  ),
  won: amount,
  accepted: z
    .strictObject({ conditionsVersion: count, at: instantMs })
    .exactOptional()
    .describe('The latest conditions of sale that the bidder has accepted'),
  otherDebts,
  isErased: z
    .literal(true)
    .exactOptional()
    .describe('In the list for staff: the holder has erased their details, and cannot bid'),
  card: savedCardBody.exactOptional().describe('The card that the bidder has saved for this sale'),
  linkedTo: subjectId.exactOptional().describe('The person whose paddle and bill this bidder shares'),
  linkedWith: z
    .array(subjectId)
    .readonly()
    .exactOptional()
    .describe('The other people with this paddle number'),
  partnerNames: list(z.string())
    .exactOptional()
    .describe("On the caller's own paddle: who else sees its bids. An account without a name shows its id"),
  taxExempt: z.literal(true).exactOptional().describe('Present if the bidder pays no tax in this sale'),
  deposit: amount.exactOptional().describe("The bidder's deposit balance, if the sale takes deposits"),
  openLots: list(auctionId).describe(
    'Open lots on which the bidder has bid. The staff do not see sealed bids or waiting absentee bids here',
  ),
})
export type PaddleBody = z.infer<typeof paddleBody>

const nextNumber = count
  .exactOptional()
  .describe('Pass as `after` to get the next page; absent on the last page')

/** 200 of GET /sales/:id/paddles. */
export const paddlesBody = z.strictObject({
  paddles: list(
    paddleBody.extend({
      bidder: z.string().exactOptional().describe("The bidder's alias on the requested lot"),
    }),
  ),
  next: nextNumber,
})
export type PaddlesBody = z.infer<typeof paddlesBody>

/** 200 of GET /sales/:id/deposits: what bidders have paid and got back, in order. */
export const depositsBody = z.strictObject({
  deposits: list(
    z.strictObject({
      number: count.describe('Sequence number within the sale, starting at 1'),
      bidderId: subjectId,
      ...contact,
      paddle: count,
      kind: z.enum(depositKinds),
      amount,
      reference: z.string(),
      at: instantMs,
    }),
  ),
  next: nextNumber,
})
export type DepositsBody = z.infer<typeof depositsBody>

/** 200 of POST /blocks. */
export const blockBody = z.strictObject({
  bidderId: subjectId,
  matched: matchedPerson,
  blocked: z.boolean(),
  preview: dryRunPreview,
})
export type BlockBody = z.infer<typeof blockBody>

/** 200 of GET /blocks: the bidders who are blocked from all sales, sorted by id. */
export const blocksBody = z.strictObject({
  blocked: list(
    z.strictObject({
      bidderId: subjectId,
      ...contact,
      since: instantMs,
      reason: z.string().exactOptional(),
      hasNoRecord: z
        .literal(true)
        .exactOptional()
        .describe('Nobody has registered under this id, so the block may have missed its person'),
    }),
  ),
  next: subjectId
    .exactOptional()
    .describe('Id of the last entry; pass as `after` to get the next page. Absent on the last page'),
})
export type BlocksBody = z.infer<typeof blocksBody>

/** A lot that was sold, and what it costs its buyer. */
export const purchaseBody = purchaseRecord.exactPartial().extend({
  lot: z.string().describe('Its number'),
  paddle: count.describe('0 if the sale was removed before it had a book'),
  bidderId: subjectId,
  hammerPrice: amount,
  premium: amount,
  tax: amount,
  fee: amount,
  total: amount.describe('Sum of the hammer price, premium, tax and fee'),
})
export type PurchaseBody = z.infer<typeof purchaseBody>

/** 200 of GET /sales/:id/purchases. */
export const purchasesBody = z.strictObject({
  purchases: list(purchaseBody),
  next: nextPage.describe(
    'Number of the last lot examined; pass as `after` to get the next page. Absent on the last page',
  ),
})
export type PurchasesBody = z.infer<typeof purchasesBody>
