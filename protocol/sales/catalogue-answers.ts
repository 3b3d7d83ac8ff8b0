/**
 * The staff's view of lots: each as it would be sent to create it, with its reserve and private fields.
 *
 * Source: docs/reference/protocol.md, "Sales".
 */

import { z } from 'zod'
import { auctionStatus } from '../auctions/auction-view.ts'
import { storedItem } from '../auctions/item.ts'
import { nextPage } from '../http/http-answers.ts'
import {
  amount,
  count,
  currency,
  formatTerms,
  increments,
  instantMs,
  list,
  softClose,
  subjectId,
  unitPrice,
} from '../values/fields.ts'

/** 200 of GET /auctions/:id/terms. */
export const staffTermsBody = z.strictObject({
  lot: z.string().exactOptional().describe('Absent if the auction is not a lot of a sale'),
  title: z.string(),
  tags: z.array(z.string()),
  openingBid: unitPrice,
  currency,
  durationMs: count.exactOptional().describe("Absent if the lot follows the sale's schedule"),
  opensAt: instantMs.exactOptional(),
  reserve: unitPrice.exactOptional().describe('Only for the seller and operators'),
  reserveVisibility: z.enum(['status', 'hidden']).exactOptional(),
  buyNow: unitPrice.exactOptional(),
  multiplier: count.exactOptional(),
  increments: increments.exactOptional(),
  bidsOnLadder: z.boolean().exactOptional(),
  softClose: softClose.exactOptional(),
  format: z.string(),
  formatTerms: formatTerms.exactOptional(),
  item: storedItem.exactOptional(),
  section: z.string().exactOptional(),
  chargeClass: z.string().exactOptional(),
  closingGroup: z.string().exactOptional(),
  lotFee: amount.exactOptional(),
  related: z.array(subjectId).exactOptional(),
  private: z.record(z.string(), z.string()).exactOptional(),
  keptConsignorId: subjectId
    .exactOptional()
    .describe(
      "The lot's consignor, if its field `consignor` does not find them, as when two consignors have one name",
    ),
  formerConsignorTexts: list(z.string())
    .exactOptional()
    .describe(
      'The texts that the server has replaced in the field `consignor`. An import or a batch that has one of them keeps the consignor',
    ),
  version: count,
  status: auctionStatus.describe('For a draft, the status that the lot would have if it were published now'),
  hasBids: z.boolean().describe('Whether the lot has a public bid. Sealed and absentee bids do not count'),
})
export type StaffTermsBody = z.infer<typeof staffTermsBody>

const catalogueEntry = staffTermsBody.extend({ lot: z.string() })
export type CatalogueEntry = z.infer<typeof catalogueEntry>

const catalogueOutline = z.strictObject({
  numbers: list(z.string()).describe('The numbers of all lots, in catalogue order'),
  withdrawn: list(z.string()).describe('The numbers of the withdrawn lots, which a new lot may take'),
  consignors: list(z.string()).describe('The distinct values of the private field `consignor`'),
  sections: list(z.strictObject({ id: z.string(), lots: count })).describe('The sections that have lots'),
})
export type CatalogueOutline = z.infer<typeof catalogueOutline>

/** 200 of GET /sales/:id/catalogue. */
export const catalogueBody = z.strictObject({
  lots: list(catalogueEntry),
  outline: catalogueOutline.exactOptional().describe('Only with `outline=true`'),
  showsReserves: z.boolean().describe('False for auctioneers, whose entries have no `reserve`'),
  next: nextPage.describe(
    'Number of the last lot; pass as `after` to get the next page. Absent on the last page',
  ),
})
export type CatalogueBody = z.infer<typeof catalogueBody>
