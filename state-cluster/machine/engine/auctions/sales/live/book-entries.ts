/**
 * The entries of a lot's book: whether each still waits for the call, or already runs as a bid.
 *
 * Source: docs/internals/spec.md ADVANCE3, ADVANCE6.
 */
import type { Amount } from '../../../../../../protocol/money.ts'
import type { DomainState } from '../../../../core/domain.ts'
import type { Auction, Bidder } from '../../auction.ts'
import { hasBid } from '../../last-bid.ts'
import type { LotState } from '../../lot-state.ts'
import { listPartyIds } from '../party.ts'
import { takesAdvanceBids } from './advance-bids.ts'

/** Whether a written bid on this lot waits for the call, beside public advance bids. */
export const hasWaitingBook = (state: DomainState, auction: Auction): boolean =>
  state.group.has('waiting_book') && takesAdvanceBids(state, auction)

/**
 * How much of this row's written bid has been placed, and still counts. Even once it is beaten, such a bid holds the price up,
 * and it leads again if the leader's bids are removed.
 */
export function findRunningAmount(state: DomainState, row: Bidder | undefined): Amount | undefined {
  const written = row?.onLot?.written
  if (row === undefined || written?.kind !== 'written') return undefined

  const { auction } = row
  const partyRows = listPartyIds(state, auction, row.id).flatMap((id) => auction.bidderOf(id) ?? [])
  if (!partyRows.some(hasBid)) return undefined

  const { amount = 0, waiting } = written
  if (waiting !== undefined) return waiting.placed
  return amount >= auction.terms.openingBid ? amount : undefined
}

export function dropBookEntry({ changes }: DomainState, row: Bidder): void {
  const { written: _, ...rest } = row.onLot ?? {}
  row.onLot = rest
  changes.touch(row)
}

/** Lets a written bid wait for the call. `placed` is the part of it that already runs. */
export function markWaiting({ changes }: DomainState, row: Bidder, placed?: Amount): void {
  const written = row.onLot?.written
  if (written?.kind !== 'written') return
  row.onLot = { ...row.onLot, written: { ...written, waiting: placed === undefined ? {} : { placed } } }
  changes.touch(row)
}

/** Call after an edit of a lot that had a waiting book, so that its opening still places every bid that waits. */
export function keepBookWaiting(state: DomainState, auction: Auction, oldOpeningBid: Amount): void {
  const entries = auction.bidders.flatMap((row) =>
    row.onLot?.written ? [{ row, ...row.onLot.written }] : [],
  )

  // An entry from before `waiting_book` has no mark. It was placed unless it was below the opening bid.
  for (const { amount = 0, row, waiting } of entries)
    if (waiting === undefined && amount < oldOpeningBid) markWaiting(state, row)

  // In a silent section, the lot places its book with the absentee bids, which it does only if it has counted them.
  if (entries.length > 0 && !takesAdvanceBids(state, auction))
    auction.lot = { ...(auction.lot as LotState), left: Math.max(...entries.map(({ order }) => order)) }
}
