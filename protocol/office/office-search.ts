/** Schemas of the office's search across sales. Source: docs/internals/spec.md SEARCH1. */
import { z } from 'zod'
import { auctionView } from '../auctions/auction-view.ts'
import { idShape } from '../ids.ts'
import { searchLengthMax } from '../limits.ts'
import { auctionId, count, list, saleId, subjectId } from '../values/fields.ts'
import { invoiceBody } from './billing/invoices.ts'

const text = z.string()

export const officeSearchQuery = z.object({
  q: text
    .max(searchLengthMax, { error: `must be at most ${searchLengthMax} characters` })
    .default('')
    .describe(
      'A name, an address, a phone number, words of a lot, or the number of a paddle, lot or invoice',
    ),
  saleId: text
    .regex(idShape, { error: 'must be the id of a sale' })
    .exactOptional()
    .describe('Searches this sale first. A practice sale is searched only in this way, and then alone'),
  after: text
    .regex(/^\d{1,6}(_\d{1,15}(\.\d{1,15}){0,255})?(-\d{1,6}(-s)?)?$/, {
      error: 'must be the `next` of a search',
    })
    .exactOptional()
    .describe('Continues a search among earlier lots and single items'),
})

const foundSale = z.strictObject({
  id: saleId,
  title: text,
  permissions: list(text).describe('What the caller may do in the sale'),
})

const foundPerson = z.strictObject({
  id: subjectId,
  name: text,
  email: text.exactOptional(),
  paddle: count.exactOptional(),
  sale: foundSale.exactOptional().describe('The sale of the paddle'),
})

const foundLot = z.strictObject({ id: auctionId, lot: text, title: text, sale: foundSale })

const singleItems = list(auctionView)

/** 200 of GET /single-items. */
export const singleItemsBody = z.strictObject({
  items: singleItems.describe(
    'Newest first within a page, and without their descriptions. A page may be empty and still have a `next`',
  ),
  next: text.exactOptional().describe('Pass as `after` to get the next page; absent on the last page'),
})
export type SingleItemsBody = z.infer<typeof singleItemsBody>

/** 200 of GET /search. */
export const officeSearchBody = z.strictObject({
  invoices: list(invoiceBody).describe('A replaced invoice is followed by the one that is valid now'),
  people: list(foundPerson).describe('One entry for each paddle, or one for a person without a paddle'),
  lots: list(foundLot),
  singleItems: singleItems.exactOptional().describe('Auctions outside any sale. Absent if none matches'),
  hasMore: z.boolean().describe('There may be more matches than these'),
  next: text
    .exactOptional()
    .describe(
      'Present if more lots or single items match, or earlier ones were not searched. Pass it as `after`',
    ),
})
export type OfficeSearchBody = z.infer<typeof officeSearchBody>
export type FoundSale = z.infer<typeof foundSale>
export type FoundPerson = z.infer<typeof foundPerson>
export type FoundLot = z.infer<typeof foundLot>
