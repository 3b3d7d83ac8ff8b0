/**
 * Keeps the closing time that bidders were told when a clock that was ahead is set back.
 *
 * Source: docs/internals/spec.md TIME8.
 */
import type { ApplyContext } from '../../core/domain.ts'
import type { Auction } from './auction.ts'
import { followsSchedule } from './sales/schedule.ts'
import { termsOfLot } from './sales/sections/terms.ts'

/**
 * The earliest close that an open auction may get after a shift from `fromMs`; 0 if it only keeps its remaining time. Events
 * that are dated after the new time were stamped by the wrong clock.
 */
export function findAnnouncedClose({ atMs, state }: ApplyContext, auction: Auction, fromMs: number): number {
  const { clock, closesAtMs, extensions, id, opensAtMs, terms } = auction
  // A Dutch auction's close belongs to its price clock.
  if (!state.group.has('lost_time') || fromMs <= atMs || clock !== undefined) return 0
  if (extensions === 0 && opensAtMs <= atMs) return closesAtMs
  const scheduledMs = followsSchedule(auction) ? (termsOfLot(state, auction)?.closesAtMs ?? 0) : 0
  let announcedMs = 0
  let wasMovedByClock = false
  for (const event of state.past.eventsOf('auction', id)) {
    if (event.type === 'auction_edited' && event.atMs <= atMs) announcedMs = event.auction.closesAt
    if (!('closesAt' in event)) continue
    if (event.atMs <= atMs) announcedMs = event.closesAt
    else if (event.type !== 'auction_extended' || event.reason !== 'operator') wasMovedByClock = true
    // The wrong clock reached an opening time that the seller had named.
    if (event.type === 'auction_opened' && event.atMs > Math.max(atMs, opensAtMs) && scheduledMs === 0)
      announcedMs = opensAtMs + terms.durationMs
  }
  announcedMs = Math.max(announcedMs, scheduledMs)
  const isStaffsChoice = !wasMovedByClock && closesAtMs - announcedMs < fromMs - atMs
  return isStaffsChoice ? closesAtMs : Math.min(closesAtMs, announcedMs)
}
