/** Tells whether an auctioneer is at work in a sale. Pure. Source: docs/internals/spec.md LIVE16. */
import type { LiveSummary } from '../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'

/** A longer gap between two calls is a break, such as the night between two days of a sale. */
const breakMs = 15 * 60_000
const dayMs = 86_400_000

/** Until when the sale counts as live, unless another lot is called. 0 if it has not begun, or is over. */
export function findLiveUntil(live: LiveSummary | undefined): number {
  if (live?.current !== undefined) return Number.POSITIVE_INFINITY
  return live?.lastCalledAt === undefined ? 0 : live.lastCalledAt + breakMs
}

/** Whether the sale, or one of its live sections, is announced for less than a day before or after now. */
export function isCalledToday(sale: SaleBody, nowMs: number): boolean {
  return [sale, ...(sale.sections ?? [])].some(
    (part) => hasAuctioneer(part) && Math.abs((part.opensAt ?? sale.opensAt ?? 0) - nowMs) < dayMs,
  )
}
