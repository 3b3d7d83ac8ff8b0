/** How far the auctioneer has come, for the catalogue's summary. Source: docs/internals/spec.md LIVE16. */
import { writeLotRanges } from '../../../protocol/auctions/lot-ranges.ts'
import type { CardPrices, LiveSummary } from '../../../protocol/sales/browsing.ts'
import { uncalledAtMs } from '../../../protocol/sales/sale-modes.ts'

interface NumberedLot {
  readonly number: string
  readonly prices: CardPrices['lots'][number]
}

/** Takes the lots in catalogue order. Returns `undefined` if no live lot is left. */
export function summariseLiveLots(lots: Iterable<NumberedLot>): LiveSummary | undefined {
  const uncalled: string[] = []
  let current: string | undefined
  let lastCalledAt: number | undefined
  for (const { number, prices } of lots) {
    const { live, onPaper, opensAt, status } = prices
    if (!live) continue

    if (status === 'scheduled') uncalled.push(number)
    if (status === 'open' || status === 'paused') current ??= number
    // A paper result opens its lot too, but no auctioneer is at work.
    if (opensAt < uncalledAtMs && !onPaper) lastCalledAt = Math.max(opensAt, lastCalledAt ?? 0)
  }

  if (current === undefined && uncalled.length === 0) return undefined
  return {
    uncalled: writeLotRanges(uncalled),
    ...(current !== undefined && { current }),
    ...(lastCalledAt !== undefined && { lastCalledAt }),
  }
}
