/**
 * What a replica takes off its disk of a removed auction.
 *
 * Leaves the disk to them. It may be asked again for an auction of which a part has gone.
 *
 * Invariant: what is read here of an auction goes last, so that a removal that was cut off can be made again.
 * Source: docs/reference/spec.md ARCHIVE5, ARCHIVE6.
 */
import type { AuctionId } from '../../../../../protocol/ids.ts'
import type { PlacedEvent, StreamId } from '../../../events.ts'
import type { ReadSource } from '../../../read.ts'
import { streamCodes } from '../../../tables.ts'
import { keyOfPage, ordinalsPerPage, pageOf } from '../by-ordinal.ts'
import { bidderIdOf, endOf, endPositionOf, ordinalOf } from '../rows.ts'

export interface Removal {
  /** These lose what is up to `removedTo`: what was private to its bidders. */
  readonly accounts: readonly StreamId[]
  /** These go whole … */
  readonly streams: readonly StreamId[]
  /** … and this one last, but for a trace: the id stays taken. */
  readonly archive: StreamId
  readonly trace: PlacedEvent
}

type Source = Pick<ReadSource, 'state' | 'eventsAfter'>

const all = Number.MAX_SAFE_INTEGER

/** `removedTo`: the position up to which all is removed. `undefined`: nothing of the auction is to go, or left. */
export function removalOf(source: Source, auctionId: AuctionId, removedTo: number): Removal | undefined {
  const archive = { kind: streamCodes.archive, key: auctionId }
  const archived = source.eventsAfter(archive, 0, all)
  const head = archived[0]?.event
  const last = archived.at(-1)
  if (head?.type !== 'auction_archived' || last === undefined) return undefined
  // A lot that was opened again ended once more, later.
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
    // Its place is after all that it replaces. There the group has the auction's entry in the catalogue.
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
  // One that was archived by then had ended before.
  return source
    .eventsAfter(catalogue, removedTo, all)
    .every(({ event }) => event.type === 'auction_catalogued' && event.endedPosition <= removedTo)
}
