/**
 * Computes new deadlines for the later lots of a sale after a soft close has extended one lot.
 *
 * The later lots all move by the same multiple of `closesEveryMs`, so they move once per step and not with
 * every bid. The next lot closes at least one step after the extended one. lifecycle.ts applies the
 * deadlines. In a larger sale than `movedLotsMax`, arrange-lots.ts moves the rest.
 *
 * Source: docs/internals/spec.md SALE13.
 */
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import type { Auction } from '../auction.ts'
import { followsSchedule } from './schedule.ts'
import { termsOfLot } from './sections/terms.ts'

/** The next unfinished lot is usually among this many, so most bids avoid a scan of all lots. */
const nearLots = 4

/** Returns the lots that must move, with their new deadlines. Empty if the gap is already large enough. */
export function laterLots(
  { atMs, state }: ApplyContext,
  auction: Auction,
): readonly (readonly [lot: Auction, closesAtMs: number])[] {
  const sale = state.sales.ofLot(auction)
  const stepMs = termsOfLot(state, auction)?.closesEveryMs
  if (sale === undefined || stepMs === undefined) return []
  /** A paused lot's deadline moves by the length of its pause so far, unless it has a place in the schedule. */
  const closeOf = (lot: Auction): number =>
    followsSchedule(lot) ? lot.closesAtMs : lot.closesAtMs + atMs - (lot.pausedAtMs ?? atMs)
  const laterOf = (limit: number): Auction[] =>
    sale.lotsAfter(lotOfId(auction.id)?.number, limit).flatMap((id) => {
      const lot = state.auctions.inMemory(id)
      if (lot?.terms.section !== auction.terms.section) return []
      return lot === undefined || lot.hasEnded || lot.terms.isLive || closeOf(lot) <= atMs ? [] : [lot]
    })
  const next = laterOf(nearLots)[0] ?? laterOf(state.limits.movedLotsMax)[0]
  const lackMs =
    next === undefined ? 0 : auction.closesAtMs + stepMs - (closeOf(next) - (next.overtimeMs ?? 0))
  if (lackMs <= 0) return []
  const byMs = Math.ceil(lackMs / stepMs) * stepMs
  return laterOf(state.limits.movedLotsMax)
    .map((lot) => [lot, lot.closesAtMs + byMs] as const)
    .filter(([, closesAtMs]) => closesAtMs <= state.limits.closesAtMsMax)
}

/** Whether `laterLots` measures the gap to a lot of the schedule. If not, the schedule must be checked separately. */
export function isNextInSchedule({ atMs, state }: ApplyContext, auction: Auction): boolean {
  const next = state.sales
    .ofLot(auction)
    ?.lotsAfter(lotOfId(auction.id)?.number, nearLots)
    .map((id) => state.auctions.inMemory(id))
    .find((lot) => lot?.hasEnded === false && lot.terms.section === auction.terms.section)
  return next !== undefined && followsSchedule(next) && next.closesAtMs > atMs
}
