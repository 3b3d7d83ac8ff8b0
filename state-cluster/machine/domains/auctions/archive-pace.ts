/**
 * Gives commands on archived auctions a share of the time.
 *
 * Such a command reads all bidders of its auction from the disk, on every replica, before it can be refused. A thousand of
 * them in one entry would stop the group. The cost is counted in rows and against stamps, not by what a replica has cached or
 * how fast it is, so all decide alike. This is the virtual scheduling of GCRA (ITU-T I.371).
 *
 * Invariant: commands on auctions in memory are never refused here. Source: docs/reference/spec.md ARCHIVE9.
 */
import type { ApplyContext, Rejected, RequestedCommand } from '../../domain.ts'
import { rowCountOf } from './archive.ts'

/** Nobody has looked whether an earlier copy of the request was accepted. */
const busy: Rejected = { ok: false, code: 'outcome_unknown', isBusy: true }

/** Counts the command's auction if it is archived, or refuses the command where there is no time left to look. */
export function paceArchive({ atMs, state }: ApplyContext, command: RequestedCommand): Rejected | undefined {
  const { auctions, group, limits } = state
  // A new auction is not in memory either. Only sellers create one.
  if (!('auctionId' in command) || command.type === 'create_auction') return undefined
  if (auctions.inMemory(command.auctionId) !== undefined || !group.has('paced_archive')) return undefined
  if (group.archiveBusyUntilMs > atMs + limits.archiveBurstMs) return busy
  const auction = auctions.get(command.auctionId)
  if (auction === undefined) return undefined
  const costMs = Math.ceil(rowCountOf(auction) / limits.archiveRowsPerMs)
  group.archiveBusyUntilMs = Math.max(group.archiveBusyUntilMs, atMs) + costMs
  return undefined
}
