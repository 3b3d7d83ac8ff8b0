/** Tells whether an auctioneer is at work in a sale. Pure. Source: docs/internals/spec.md LIVE16. */
import type { LiveSummary } from '../../../protocol/sales/browsing.ts'

/** A longer gap between two calls is a break, such as the night between two days of a sale. */
const breakMs = 15 * 60_000

/** Until when the sale counts as live, unless another lot is called. 0 if it has not begun, or is over. */
export function findLiveUntil(live: LiveSummary | undefined): number {
  if (live?.current !== undefined) return Number.POSITIVE_INFINITY
  return live?.lastCalledAt === undefined ? 0 : live.lastCalledAt + breakMs
}
