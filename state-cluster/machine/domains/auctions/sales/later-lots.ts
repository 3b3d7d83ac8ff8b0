/**
 * When the later lots of a sale close, after soft close has moved one.
 *
 * Lots move by whole steps, so that bids on one lot move all others once in each step, and not with every bid. Leaves the
 * move itself to lifecycle.ts.
 *
 * Invariant: the distances between the later lots stay, and the next one closes a step after the one that moved, at least.
 * Source: docs/reference/spec.md SALE13.
 */
import { lotOfId } from '../../../../../protocol/lots.ts'
import type { ApplyContext } from '../../../domain.ts'
import type { Auction } from '../auction.ts'

/** The next lot is mostly among so many, and then a bid that moves no other costs no look at all of them. */
const nearLots = 4

/** The lots that have to move, with their new deadlines; none where there is room, or where the sale has no such term. */
export function laterLots(
  { atMs, state }: ApplyContext,
  auction: Auction,
): readonly (readonly [lot: Auction, closesAtMs: number])[] {
  const sale = state.sales.ofLot(auction)
  const stepMs = sale?.terms.closesEveryMs
  if (sale === undefined || stepMs === undefined) return []
  /** A paused lot gets back the time that goes by meanwhile. */
  const closeOf = ({ closesAtMs, pausedAtMs = atMs }: Auction): number => closesAtMs + atMs - pausedAtMs
  const laterOf = (limit: number): Auction[] =>
    sale.lotsAfter(lotOfId(auction.id)?.number, limit).flatMap((id) => {
      const lot = state.auctions.inMemory(id)
      return lot === undefined || lot.hasEnded || closeOf(lot) <= atMs ? [] : [lot]
    })
  const next = laterOf(nearLots)[0] ?? laterOf(sale.lots.size)[0]
  const lackMs = next === undefined ? 0 : auction.closesAtMs + stepMs - closeOf(next)
  if (lackMs <= 0) return []
  const byMs = Math.ceil(lackMs / stepMs) * stepMs
  return laterOf(sale.lots.size)
    .map((lot) => [lot, lot.closesAtMs + byMs] as const)
    .filter(([, closesAtMs]) => closesAtMs <= state.limits.closesAtMsMax)
}
