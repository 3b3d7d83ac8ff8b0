/** Finds the lots that a late bid extends in a section that closes as one. Source: docs/internals/spec.md SECTION7. */
import type { ApplyContext } from '../../../../core/domain.ts'
import type { Auction } from '../../auction.ts'
import { followsSchedule } from '../schedule.ts'
import { findSection, listUnfinishedLots } from './terms.ts'

/** Each extension is an event for every lot, so a section with more lots than this gets spare time, and is extended less often. */
const exactLotsMax = 50
const spareMsPerLot = 20

/** Returns the lots with their new deadline, or `undefined` if the extended lot is in no such section. */
export function listExtendedTogether(
  context: ApplyContext,
  extended: Auction,
): (readonly [lot: Auction, closesAtMs: number])[] | undefined {
  const { atMs, state } = context
  const { section } = extended.terms
  const sale = section === undefined ? undefined : state.sales.ofLot(extended)
  if (!sale || !findSection(sale.terms, section)?.extendsTogether || !followsSchedule(extended))
    return undefined
  context.searched(sale.lots.size)
  const lots = listUnfinishedLots(state, sale).filter(
    (lot) => lot.terms.section === section && followsSchedule(lot) && lot.closesAtMs > atMs,
  )
  const spareMs = lots.length > exactLotsMax ? lots.length * spareMsPerLot : 0
  const closesAtMs = Math.min(extended.closesAtMs + spareMs, state.limits.closesAtMsMax)
  return lots.filter((lot) => lot.closesAtMs < closesAtMs).map((lot) => [lot, closesAtMs])
}
