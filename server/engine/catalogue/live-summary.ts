/** How far the auctioneer has come, for the catalogue's summary. Source: docs/internals/spec.md LIVE16. */
import { writeLotRanges } from '../../../protocol/auctions/lot-ranges.ts'
import type { CardPrices, LiveSummary } from '../../../protocol/sales/browsing.ts'
import { findLastCalled } from '../../../protocol/sales/call-order.ts'

interface NumberedLot {
  readonly number: string
  readonly prices: CardPrices['lots'][number]
}

/** Takes the lots in catalogue order. Returns `undefined` if no live lot is left. */
export function summariseLiveLots(lots: readonly NumberedLot[]): LiveSummary | undefined {
  const uncalled: string[] = []
  let current: string | undefined
  for (const { number, prices } of lots) {
    const { live, status } = prices
    if (!live) continue

    if (status === 'scheduled') uncalled.push(number)
    if (status === 'open' || status === 'paused') current ??= number
  }

  if (current === undefined && uncalled.length === 0) return undefined
  const last = findLastCalled(lots.map(({ prices }) => prices))
  const called = lots.find(({ prices }) => prices === last)
  return {
    uncalled: writeLotRanges(uncalled),
    ...(current !== undefined && { current }),
    ...(called && { lastCalled: called.number, lastCalledAt: called.prices.opensAt }),
  }
}
