/**
 * Archives ended auctions once they are old enough, or when too many are in memory, in the order in which
 * they ended.
 *
 * Their rows leave the state as events in the history, from which archive.ts reads them back. A limited batch
 * runs at the end of every log entry, so that no single entry has to archive a million auctions.
 * Input: the entry's timestamp. Events: auction_archived, bidders_archived, auction_catalogued.
 *
 * Source: docs/internals/spec.md ARCHIVE1, ARCHIVE2.
 */
import type { ApplyContext, Job } from '../../core/domain.ts'
import { rowCountOf } from './archive.ts'
import { biddersPerEvent } from './archive-events.ts'
import type { Auction } from './auction.ts'
import { keyOfPage, pageOf } from './by-ordinal.ts'

const archiving: Job = { name: 'archive_auctions' }

export function archiveDue(context: ApplyContext): void {
  const { auctions, house, limits } = context.state
  const { ended, justArchived, justEnded } = auctions
  const endedBeforeMs = context.atMs - house.archiveAfterMs
  let rowsLeft = limits.archivedRowsPerEntry
  for (const auction of justEnded) rowsLeft += rowCountOf(auction)
  justEnded.length = 0
  if (justArchived.size > 0) justArchived.clear()
  while (rowsLeft > 0) {
    const auction = ended.peek()
    const isDue = ended.peekDueMs() < endedBeforeMs || ended.size > limits.endedAuctionsMax
    if (auction === undefined || !isDue) return
    const rows = context.runJob(archiving, () => archive(context, auction))
    if (rows === undefined) return
    rowsLeft -= rows
    justArchived.set(auction.id, auction)
  }
}

/** Returns the number of rows that left the state. */
function archive(context: ApplyContext, auction: Auction): number {
  const rowCount = rowCountOf(auction)
  const { bidders, endedPosition, id: auctionId, ordinal, status, terms } = auction
  const { atMs } = context
  context.publish({
    type: 'auction_archived',
    auctionId,
    atMs,
    terms: terms.rowValue(),
    auction: auction.rowValue(),
  })
  for (let from = 0; from < bidders.length; from += biddersPerEvent) {
    const rows = bidders.slice(from, from + biddersPerEvent).map((bidder) => bidder.rowValue())
    context.publish({ type: 'bidders_archived', auctionId, atMs, bidders: rows })
  }
  const { tags } = terms
  const page = keyOfPage(pageOf(ordinal))
  context.publish({
    type: 'auction_catalogued',
    page,
    atMs,
    auctionId,
    ordinal,
    status,
    endedPosition,
    tags,
  })
  context.state.auctions.archive(auction)
  return rowCount
}
