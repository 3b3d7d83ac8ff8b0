/** Schemas of a buyer's own record and watch list. Source: docs/reference/protocol.md, "HTTP". */

import { z } from 'zod'
import { nameLengthMax } from '../limits.ts'
import { textDetails } from '../office/texts.ts'
import { contactFields, emailStatus, language } from '../values/contact-fields.ts'
import { auctionId, count, line, list } from '../values/fields.ts'

const flag = z.boolean({ error: 'must be true or false' })

export const interestNotices = flag
  .exactOptional()
  .describe(
    'Asks for e-mail and push about new auctions that match the interests, or stops them. Default: as before, which is off for a new buyer',
  )

/** Body of PATCH /buyers/ID. An absent field stays as it is. */
export const buyerChanges = z.object({
  name: line(nameLengthMax).exactOptional(),
  ...contactFields,
  mailOptOut: flag
    .exactOptional()
    .describe('Stops notices by e-mail. Sign-in codes, invoices and statements are still sent'),
  interestNotices,
  texts: flag
    .exactOptional()
    .describe(
      'Records or withdraws consent to text messages. A buyer confirms a new number with a code first',
    ),
  vouch: flag
    .exactOptional()
    .describe('Staff only, together with `email`: the address is known to be right, so it receives notices'),
})

/** Part of the responses that describe a buyer. Each field is absent until it is set. */
export const contactDetails = {
  email: z.string().exactOptional().describe('In lower case, with an international domain in its ASCII form'),
  emailStatus: emailStatus
    .exactOptional()
    .describe('An unverified address receives only codes and invitations'),
  phone: z.string().exactOptional(),
  postalAddress: z.string().exactOptional(),
  language: language.exactOptional(),
  mailOptOut: z.literal(true).exactOptional().describe('The buyer has stopped notices by e-mail'),
  interestNotices: z
    .literal(true)
    .exactOptional()
    .describe('The buyer has asked for notices of matching auctions'),
  ...textDetails,
}

export const buyerQuery = z.object({
  matches: z
    .literal('true', { error: 'must be true' })
    .exactOptional()
    .describe("Adds the latest auctions that match the buyer's interests"),
  erasure: z
    .literal('true', { error: 'must be true' })
    .exactOptional()
    .describe('For the buyer and operators: adds what an erasure would leave'),
})

const match = z.strictObject({
  auctionId,
  title: z.string(),
  tags: list(z.string()).describe('Its tags that have a word of a matching interest'),
  interests: list(z.string()).exactOptional().describe('The interests that it matches'),
  picture: z.string().exactOptional().describe('The address of its first picture'),
  currency: z.string().exactOptional(),
  price: count
    .exactOptional()
    .describe('In minor units: the current bid, or else the opening or asking price'),
  hasBids: z.boolean().exactOptional().describe('Whether `price` is the current bid'),
  multiplier: count.exactOptional().describe('Present if `price` is for each of this many units'),
})

/** Part of the response to that query. */
export const buyerMatches = list(match)
  .exactOptional()
  .describe('Up to 20 auctions that have not ended, the latest first')

/** 200 of GET /buyers/ID/watching. */
export const watchListBody = z.strictObject({
  auctionIds: list(auctionId).describe('The oldest entry first'),
  limit: count.describe('How many auctions the list can hold'),
})
export type WatchListBody = z.infer<typeof watchListBody>
