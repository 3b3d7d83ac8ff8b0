/**
 * The events that store an archived auction, and the catalogue that lists archived auctions.
 *
 *   archive/ID        auction_archived, then bidders_archived for each 128 bidders: the rows as they were
 *   catalogue/PAGE    auction_catalogued for each archived auction of 256 ordinals (by-ordinal.ts)
 *
 * These events are internal: the cluster serves reads from them, but clients never receive them. A full block
 * of the largest events must fit the history's block size. A released code never changes its meaning.
 *
 * Source: docs/internals/spec.md ARCHIVE2, ARCHIVE4.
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

/** A row's value, left undecoded here. The codecs in rows.ts decode it. */
const rowValue: Codec<readonly Plain[]> = {
  encode: (value) => value,
  decode: (value) => (Array.isArray(value) ? value : corrupt('not a row')),
}

/** Defines an event for streams keyed by `Key`. The stream identifies the key, so the tuple omits it. */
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

declare module '../../core/domain.ts' {
  interface OperatorEventTypes {
    readonly auction_archived: VariantOf<typeof auctionArchived>
    readonly bidders_archived: VariantOf<typeof biddersArchived>
    readonly auction_catalogued: VariantOf<typeof auctionCatalogued>
  }
}
