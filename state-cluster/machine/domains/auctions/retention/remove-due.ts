/**
 * Removes the history of auctions that ended longer ago than the house keeps it.
 *
 * It moves a position, and nothing else: what ended up to there counts as removed from then on, on every replica, however
 * much it is. The replicas take it off their disks later, each at its own pace. Input: the entry's stamp and the house's
 * `historyForMs`. Events: history_removed, once for all that goes together; auction_ended, by which the replicas find it.
 *
 * Invariant: nothing goes before its age, nor before its auction has left memory, nor, for some days, before its
 * notifications are published.
 * Source: docs/reference/spec.md ARCHIVE5, ARCHIVE7.
 */
import type { ApplyContext, DomainState } from '../../../domain.ts'
import type { Mark } from './retention.ts'

export function removeDue(context: ApplyContext): void {
  const { atMs, state } = context
  const { auctions, changes, group, limits, retention } = state
  const { justEnded } = auctions
  // Before this entry: its own events get their positions after its end.
  const moment = { atMs, position: group.eventsMade, auctions: auctions.made.ended - justEnded.length }
  if (retention.add(moment, limits)) changes.touch(retention)
  const due = latestDue(state, atMs)
  if (due !== undefined) {
    const { removed } = retention
    context.publish({
      type: 'history_removed',
      atMs,
      auctions: due.auctions - removed.auctions,
      fromMs: removed.atMs,
      untilMs: due.atMs,
      fromPosition: removed.position + 1,
      toPosition: due.position,
    })
    retention.remove(due)
    changes.touch(retention)
  }
  for (const { id: auctionId } of justEnded) context.publish({ type: 'auction_ended', atMs, auctionId })
}

/** The last mark up to which all may go. */
function latestDue(
  { auctions, house, limits, outbox, retention }: DomainState,
  atMs: number,
): Mark | undefined {
  const { historyForMs } = house.settings
  if (historyForMs === undefined) return undefined
  let due: Mark | undefined
  for (const mark of retention.marks) {
    const overMs = atMs - mark.atMs - historyForMs
    const isInMemory = auctions.ended.peekDueMs() <= mark.atMs
    // An entry that nobody publishes must not keep the history for ever.
    const isAwaited = outbox.oldestMs() <= mark.atMs && overMs <= limits.historyHeldMsMax
    if (overMs <= 0 || isInMemory || isAwaited) break
    due = mark
  }
  return due
}
