/**
 * Rate-limits commands on archived auctions.
 *
 * Before such a command can be rejected, every replica reads all of the auction's bidders from disk. A
 * thousand of them in one log entry would stall the group. The cost is computed from row counts and entry
 * timestamps, not from a replica's cache or speed, so all replicas decide alike. The algorithm is GCRA's
 * virtual scheduling (ITU-T I.371). Commands on auctions in memory are never rejected here.
 *
 * Source: docs/internals/spec.md ARCHIVE9.
 */
import type { ApplyContext, Rejected, RequestedCommand } from '../../core/domain.ts'
import { rowCountOf } from './archive.ts'

/** The outcome is unknown because nothing has checked whether an earlier attempt was accepted. */
const busy: Rejected = { ok: false, code: 'outcome_unknown', isBusy: true }

/** Anybody who registers can send these, and bids on open lots wait while a whole burst of them is applied. */
export const bidTypes: ReadonlySet<string> = new Set([
  'place_bid',
  'buy_now',
  'withdraw_bid',
  'lower_maximum',
  'commit_bid',
  'reveal_bid',
] as const)

/** Charges the command's cost if its auction is archived. Rejects the command if the budget is used up. */
export function paceArchive({ atMs, state }: ApplyContext, command: RequestedCommand): Rejected | undefined {
  const { auctions, group, limits } = state
  // A new auction is not in memory either, but it is exempt because only sellers can create one.
  if (!('auctionId' in command) || command.type === 'create_auction') return undefined
  if (auctions.inMemory(command.auctionId) !== undefined || !group.has('paced_archive')) return undefined

  const hasSmallBurst = bidTypes.has(command.type) && group.has('indexed_past')
  const burstMs = hasSmallBurst ? limits.archiveBidBurstMs : limits.archiveBurstMs
  if (group.archiveBusyUntilMs > atMs + burstMs) return busy

  const auction = auctions.get(command.auctionId)
  if (auction === undefined) return undefined
  const costMs = Math.ceil(rowCountOf(auction) / limits.archiveRowsPerMs)
  group.archiveBusyUntilMs = Math.max(group.archiveBusyUntilMs, atMs) + costMs
  return undefined
}
