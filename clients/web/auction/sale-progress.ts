/** Tells whether an auctioneer is at work in a sale. Pure. Source: docs/internals/spec.md LIVE16. */
import type { LiveSummary } from '../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'

/** A longer gap between two calls is a break, such as the night between two days of a sale. */
const breakMs = 15 * 60_000
/** The rostrum appears this long before the start, for the video. */
const leadMs = 15 * 60_000

/** From when the gap since the last call counts as a break. 0 if no lot has been called. */
export const findBreakTime = (live: LiveSummary | undefined): number =>
  live?.lastCalledAt === undefined ? 0 : live.lastCalledAt + breakMs

/** Until when the sale counts as live, unless another lot is called. 0 if it has not begun, or is over. */
export function findLiveUntil(live: LiveSummary | undefined): number {
  return live?.current === undefined ? findBreakTime(live) : Number.POSITIVE_INFINITY
}

/** From when the sale's page features its next live lot, which is in this section. Without a date, that takes a first call. */
export function findRostrumTime(
  sale: SaleBody,
  live: LiveSummary | undefined,
  sectionId: string | undefined,
): number {
  if ((live?.current ?? live?.lastCalledAt) !== undefined) return 0
  const opensAt = sale.sections?.find(({ id }) => id === sectionId)?.opensAt ?? sale.opensAt
  return (opensAt ?? Number.POSITIVE_INFINITY) - leadMs
}
