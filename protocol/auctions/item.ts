/**
 * The schema of an auction's `item`, for lots and single items, in requests and responses.
 *
 * It describes the known members and refuses no JSON, because a single item may hold any. `lot-details.ts` checks those members
 * without zod, so that pages can use it. Source: docs/reference/protocol.md, "What a lot is".
 */
import { z } from 'zod'
import { imagesMax, provenanceMax } from '../limits.ts'
import { amount } from '../values/fields.ts'
import type { LotDetails } from './lot-details.ts'

const image = z
  .object({
    url: z.string().describe('Starts with `https://`, or with `/pictures/` for an upload'),
    thumbnail: z.string().exactOptional().describe('The address of a small copy'),
    width: z.number().exactOptional().describe('In pixels'),
    height: z.number().exactOptional().describe('In pixels'),
    alt: z.string().exactOptional().describe('The text for screen readers'),
  })
  .catchall(z.json())

const knownMembers = {
  description: z
    .union([z.string(), z.record(z.string(), z.string())])
    .exactOptional()
    .describe('Markdown text, or one text for each language, such as `{"en": "…"}`'),
  images: z.array(image).exactOptional().describe(`Up to ${imagesMax} pictures`),
  provenance: z
    .array(z.string())
    .exactOptional()
    .describe(`Up to ${provenanceMax} previous owners, the earliest first`),
  estimate: z
    .union([z.string(), z.object({ low: amount, high: amount })])
    .exactOptional()
    .describe('A range in minor units, or text'),
} satisfies { readonly [Name in keyof LotDetails]-?: z.ZodType<LotDetails[Name]> }

const itemDetails = z.object(knownMembers).catchall(z.json())

/** Any JSON matches first, so that parsing keeps the order of the members. */
export const givenItem = z.union([z.json(), itemDetails])

type JsonValue = z.core.util.JSONType

/** A single item returns a malformed member as it was sent, after its write has named the member in `ignoredFields`. */
export type AuctionItem =
  | z.output<typeof itemDetails>
  | (JsonValue[] & { readonly [Name in keyof LotDetails]?: never })
  | string
  | number
  | boolean
  | null

/** The refinement only gives the known members their types. It must pass whatever is stored. */
export const storedItem: z.ZodType<AuctionItem> = givenItem
  .refine((_stored): _stored is AuctionItem => true)
  .describe("The seller's description of the item, as it was sent")
