/**
 * Removes the history of auctions that ended more than `historyForMs` ago.
 *
 * Removal only advances a position in the state. Every auction that ended before that position then counts as
 * removed on all replicas, and each replica deletes the data from disk later, at its own pace.
 * Input: the entry's timestamp and the setting `historyForMs`. Events: history_removed, once per batch;
 * auction_ended, which replicas use to find the data.
 *
 * An auction is not removed while it is in memory. Unpublished notifications delay its removal by up to
 * `historyHeldMsMax`.
 *
 * Source: docs/internals/spec.md ARCHIVE5, ARCHIVE7.
 */
import type { ApplyContext, DomainState, Job } from '../../../core/domain.ts'
import type { Mark } from './retention.ts'

const removing: Job = { name: 'remove_history' }

export function removeDue(context: ApplyContext): void {
  const { atMs, state } = context
  const { auctions, changes, group, limits, retention } = state
  const { justEnded } = auctions
  // The mark describes the state before this entry, whose events get their positions only afterwards.
  const moment = { atMs, position: group.eventsMade, auctions: auctions.made.ended - justEnded.length }
  if (retention.add(moment, limits)) changes.touchQuietly(retention)
  if (state.house.settings.historyForMs !== undefined) context.runJob(removing, () => removeSome(context))
  for (const { id: auctionId } of justEnded) context.publish({ type: 'auction_ended', atMs, auctionId })
}

function removeSome(context: ApplyContext): void {
  const { atMs, state } = context
  const { changes, retention } = state
  const due = latestDue(state, atMs)
  if (due === undefined) return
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

/** Finds the latest mark up to which everything can be removed. */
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
    // An outbox entry that is never published must not block removal for ever.
    const isAwaited = outbox.oldestMs() <= mark.atMs && overMs <= limits.historyHeldMsMax
    if (overMs <= 0 || isInMemory || isAwaited) break
    due = mark
  }
  return due
}
