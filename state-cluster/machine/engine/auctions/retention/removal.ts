/**
 * Lists what a replica must delete from disk for a removed auction.
 *
 * The list is computed from the auction's archive stream, which is deleted last, so an interrupted removal
 * can be repeated.
 *
 * Source: docs/internals/spec.md ARCHIVE5, ARCHIVE6.
 */
import type { AuctionId } from '../../../../../protocol/ids.ts'
import type { PlacedEvent, StreamId } from '../../../core/events.ts'
import type { ReadSource } from '../../../core/read.ts'
import { streamCodes } from '../../../core/streams.ts'
import { keyOfPage, ordinalsPerPage, pageOf } from '../by-ordinal.ts'
import { bidderIdOf, endOf, endPositionOf, ordinalOf } from '../rows.ts'

export interface Removal {
  /** The bidders' account streams, which are trimmed up to `removedTo`. */
  readonly accounts: readonly StreamId[]
  /** Streams that are deleted entirely. */
  readonly streams: readonly StreamId[]
  /** The archive stream is deleted last. The tombstone `trace` replaces it and keeps the id taken. */
  readonly archive: StreamId
  readonly trace: PlacedEvent
}

type Source = Pick<ReadSource, 'state' | 'eventsAfter'>

const all = Number.MAX_SAFE_INTEGER

/** Plans the removal up to position `removedTo`. Returns `undefined` if the auction is not due or is gone. */
export function removalOf(source: Source, auctionId: AuctionId, removedTo: number): Removal | undefined {
  const archive = { kind: streamCodes.archive, key: auctionId }
  const archived = source.eventsAfter(archive, 0, all)
  // A new lot may have taken the number of a withdrawn one. Its end decides for both.
  if (source.state.auctions.inMemory(auctionId) !== undefined) return undefined
  const head = archived.findLast(({ event }) => event.type !== 'bidders_archived')?.event
  const last = archived.at(-1)
  if (head?.type !== 'auction_archived' || last === undefined) return undefined
  // A reopened lot ended again at a later position.
  if (endPositionOf(head.auction) > removedTo) return undefined
  const accounts = archived.flatMap(({ event }) =>
    event.type === 'bidders_archived'
      ? event.bidders.map((row) => ({ kind: streamCodes.account, key: bidderIdOf(row) }))
      : [],
  )
  const page = pageOf(ordinalOf(head.terms))
  const catalogue = { kind: streamCodes.catalogue, key: keyOfPage(page) }
  return {
    accounts,
    streams: [
      { kind: streamCodes.auction, key: auctionId },
      { kind: streamCodes.dossier, key: auctionId },
      ...(isOver(source, page, catalogue, removedTo) ? [catalogue] : []),
    ],
    archive,
    // The tombstone goes after the events it replaces, at the position of the auction's catalogue entry.
    trace: {
      position: last.position + 1,
      event: { type: 'auction_removed', auctionId, atMs: endOf(head.auction) },
    },
  }
}

/** Whether all auctions of a page of the catalogue are removed. */
function isOver(source: Source, page: number, catalogue: StreamId, removedTo: number): boolean {
  const { byOrdinal, made } = source.state.auctions
  if ((page + 1) * ordinalsPerPage > made.auctions || byOrdinal.countIn(page) > 0) return false
  // Auctions archived before `removedTo` also ended before it, so only later entries need checking.
  return source
    .eventsAfter(catalogue, removedTo, all)
    .every(({ event }) => event.type === 'auction_catalogued' && event.endedPosition <= removedTo)
}
