/**
 * Draws how a sale's present total built up. Pure.
 *
 * Money that was taken back is left out from the start, so the line never falls, and ends at the total.
 * Source: docs/internals/spec.md FIGURES1.
 */

import { addCapped } from '../../../../protocol/money.ts'
import type { SaleFiguresBody } from '../../../../protocol/office/billing/figures.ts'
import { trendPointsMax } from '../../../../protocol/office/billing/giving-terms.ts'
import type { DatedAmount, LotShare } from '../../../../state-cluster/index.ts'

export type Trend = NonNullable<SaleFiguresBody['trend']>

/**
 * Divides a lot's share among its bids. A price counts only as far as every later price bears it out, which removes
 * retracted bids. The rest of the share came with the purchase, or else with the last bid.
 */
export function listRises(
  { amount, soldAtMs }: Pick<LotShare, 'amount' | 'soldAtMs'>,
  prices: readonly DatedAmount[],
  nowMs: number,
): DatedAmount[] {
  const rises: DatedAmount[] = []
  let later = { atMs: soldAtMs ?? prices.at(-1)?.atMs ?? nowMs, amount }
  for (const price of prices.toReversed()) {
    const kept = Math.min(price.amount, later.amount)
    rises.push({ atMs: later.atMs, amount: later.amount - kept })
    later = { atMs: price.atMs, amount: kept }
  }
  return [...rises, later].filter((rise) => rise.amount > 0)
}

/** Divides the time from the first rise to the last into equal spans, and has a point for each span with a rise. */
export function drawTrend(rises: readonly DatedAmount[]): Trend {
  const firstMs = rises.reduce((first, { atMs }) => Math.min(first, atMs), Number.POSITIVE_INFINITY)
  const lastMs = rises.reduce((last, { atMs }) => Math.max(last, atMs), 0)
  const spanMs = Math.ceil((lastMs + 1 - firstMs) / trendPointsMax)

  const spans = new Map<number, DatedAmount>()
  for (const { amount, atMs } of rises) {
    const place = Math.floor((atMs - firstMs) / spanMs)
    const span = spans.get(place) ?? { atMs, amount: 0 }
    spans.set(place, { atMs: Math.max(span.atMs, atMs), amount: addCapped(span.amount, amount) })
  }

  let raised = 0
  return [...spans.values()]
    .sort((one, other) => one.atMs - other.atMs)
    .map(({ amount, atMs }) => {
      raised = addCapped(raised, amount)
      return { at: atMs, raised }
    })
}
