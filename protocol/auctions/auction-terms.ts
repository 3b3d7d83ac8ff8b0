/**
 * The terms of an auction in request bodies: for creating it, and for editing it.
 *
 * Source: docs/reference/protocol.md, "HTTP".
 */

import { z } from 'zod'
import * as limits from '../limits.ts'
import { privateFields } from '../sales/sale-terms.ts'
import { sectionId } from '../sales/sections.ts'
import {
  amount,
  className,
  currency,
  durationMs,
  formatTerms,
  increments,
  integer,
  line,
  multiplier,
  softClose,
  subjectId,
  tags,
  timestampMs,
} from '../values/fields.ts'
import { givenItem } from './item.ts'
import { detailsFault } from './lot-details.ts'

const itemError = `must be JSON of at most ${limits.itemLengthMax} characters`

const item = givenItem.refine((given) => JSON.stringify(given).length <= limits.itemLengthMax, {
  error: itemError,
})

/** The terms of a new auction. */
export const auctionTerms = {
  title: line(limits.titleLengthMax).describe('One line that names what is sold'),
  tags: tags(limits.tagsPerAuctionMax)
    .default([])
    .describe("Words by which lists and buyers' interests find the auction. They are stored in lower case"),
  openingBid: amount.describe('The price at which bidding starts, in minor units such as cents'),
  currency: currency
    .exactOptional()
    .describe("An ISO 4217 code. Default: the sale's currency, or else the organisation's"),
  durationMs: durationMs.describe('The time from the opening to the close, in milliseconds'),
  opensAt: timestampMs
    .exactOptional()
    .describe('When bidding opens, in epoch milliseconds. Without it, a single item opens immediately'),
  reserve: amount
    .exactOptional()
    .describe('The price that bidding must reach for a sale, in minor units. Bidders never see the amount'),
  reserveVisibility: z
    .enum(['status', 'hidden'], { error: 'must be status or hidden' })
    .exactOptional()
    .describe(
      '`status` shows everyone that there is a reserve and whether it is met; `hidden` shows nothing',
    ),
  buyNow: amount
    .exactOptional()
    .describe('A price at which a bidder can buy immediately and end the auction, in minor units'),
  increments: increments
    .exactOptional()
    .describe(
      'The smallest raise (`step`) from each price (`from`) upwards. Default: a table that suits the currency',
    ),
  bidsOnLadder: z
    .boolean({ error: 'must be true or false' })
    .exactOptional()
    .describe(
      'Prices must fall on the steps of the increment table; a maximum between two steps is rounded down',
    ),
  softClose: softClose
    .exactOptional()
    .describe(
      'A bid in the last `windowMs` moves the close to `extensionMs` after that bid, at most `limit` times. A single item has no soft close unless you set this',
    ),
  format: line(40).exactOptional().describe('The auction format. Default: `english`'),
  formatTerms: formatTerms.exactOptional().describe('Format-specific terms (`formats.ts`)'),
  item: item
    .exactOptional()
    .describe(
      'Text, or an object with `description`, `images`, `provenance`, `estimate` and facts of your own. A malformed member is stored, and named in `ignoredFields`',
    ),
  private: privateFields.exactOptional(),
}

/** A lot's `item`, in which the members that clients display must be well formed (lot-details.ts). */
const itemOfLot = item.superRefine((given, context) => {
  const fault = detailsFault(given)
  if (fault !== undefined) context.addIssue({ code: 'custom', message: `must describe a lot: ${fault}` })
})

/** The additional terms of a lot. */
export const lotTerms = {
  item: itemOfLot
    .exactOptional()
    .describe(
      'Text, or an object with `description`, `images`, `provenance`, `estimate` and facts of your own',
    ),
  section: sectionId.exactOptional().describe('The section that gives the lot its mode and times'),
  lotFee: amount.exactOptional().describe("Fee that the lot's buyer pays instead of the sale's fee per lot"),
  chargeClass: className
    .exactOptional()
    .describe("One of the sale's charge classes, which replaces the sale's tax"),
  closingGroup: line(limits.closingGroupLengthMax)
    .exactOptional()
    .describe('The lots of a sale that share this name close together, and a late bid extends them all'),
  multiplier: multiplier
    .exactOptional()
    .describe('Sells this many units to one winner, who pays the winning bid for each. Default: 1'),
  related: z
    .array(subjectId, { error: 'must be an array of subjects' })
    .max(limits.relatedMax, { error: `must have at most ${limits.relatedMax} subjects` })
    .exactOptional()
    .describe('Accounts related to the consignor. Their bids on this lot are rejected'),
}

type Removable<Shape extends z.ZodRawShape> = {
  readonly [Name in keyof Shape]: z.ZodExactOptional<z.ZodNullable<Shape[Name]>>
}

/** Makes every field optional, and lets null remove it. */
function removable<Shape extends z.ZodRawShape>(shape: Shape): Removable<Shape> {
  const fields = Object.entries(shape).map(([name, field]) => [name, z.nullable(field).exactOptional()])
  return Object.fromEntries(fields) as Removable<Shape>
}

/** The fields of an edit: those of a new auction or lot, each optional. */
export const termsChanges = {
  ...removable({ ...lotTerms, ...auctionTerms, tags: tags(limits.tagsPerAuctionMax) }),
  title: auctionTerms.title.exactOptional(),
  openingBid: amount.exactOptional(),
  currency: auctionTerms.currency,
  durationMs: durationMs.nullable().exactOptional().describe("Null makes a lot follow its sale's schedule"),
}

export const version = integer(1, Number.MAX_SAFE_INTEGER, '')
  .exactOptional()
  .describe(
    'The version that you edited. If it is no longer current, the request is refused with `state_changed`',
  )
