/**
 * The events that keep an archived auction, and the catalogue of all of them.
 *
 *   archive/ID        auction_archived, then bidders_archived for each 128 bidders: the rows as they were
 *   catalogue/PAGE    auction_catalogued for each archived auction of 256 ordinals (by-ordinal.ts)
 *
 * They are for the house itself, which answers from them; no client reads them. Leaves what a row has to rows.ts.
 *
 * Invariant: a full block of the largest events still fits the history's blocks, and a released code keeps its meaning.
 * Source: docs/reference/spec.md ARCHIVE2, ARCHIVE4.
 */

import {
  type Codec,
  corrupt,
  count,
  id,
  list,
  type Plain,
  type RecordOf,
  type Shape,
  text,
  type Variant,
  type VariantOf,
  variant,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import { auctionStatus } from './events.ts'

export const biddersPerEvent = 128

/** The value of a row, which its own codec reads. */
const rowValue: Codec<readonly Plain[]> = {
  encode: (value) => value,
  decode: (value) => (Array.isArray(value) ? value : corrupt('not a row')),
}

/** Events of streams whose key is `Key`: it is where an event is stored, so the tuple does not have it. */
export const eventOf =
  <Key>() =>
  <Type extends string, S extends Shape>(type: Type, code: number, shape: S) =>
    variant(type, code, { atMs: count, ...shape }) as unknown as Variant<
      { readonly type: Type; readonly atMs: number } & Key & RecordOf<S>
    >
const ofAuction = eventOf<{ readonly auctionId: AuctionId }>()
const ofPage = eventOf<{ readonly page: string }>()

const auctionArchived = ofAuction('auction_archived', 76, { terms: rowValue, auction: rowValue })
/** Bidders in order of alias. */
const biddersArchived = ofAuction('bidders_archived', 77, { bidders: list(rowValue, biddersPerEvent) })
const auctionCatalogued = ofPage('auction_catalogued', 78, {
  auctionId: id<AuctionId>(),
  ordinal: count,
  status: auctionStatus,
  endedPosition: count,
  tags: list(text()),
})

export const archiveEvents = [auctionArchived, biddersArchived]
export const catalogueEvents = [auctionCatalogued]

declare module '../../domain.ts' {
  interface OperatorEventTypes {
    readonly auction_archived: VariantOf<typeof auctionArchived>
    readonly bidders_archived: VariantOf<typeof biddersArchived>
    readonly auction_catalogued: VariantOf<typeof auctionCatalogued>
  }
}
