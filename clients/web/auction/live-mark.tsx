/** Marks a sale in which an auctioneer is calling lots. The mark takes the place of the sale's kind. */
import type { JSX } from 'preact'
import type { CatalogueSummary } from '../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { t } from '../base/text.ts'
import { useTick } from '../base/ui/countdown.tsx'
import { findLiveUntil } from './sale-progress.ts'

export function useIsLiveNow(sale: SaleBody, summary: CatalogueSummary | undefined): boolean {
  const untilMs = sale.pausedAt === undefined ? findLiveUntil(summary?.live) : 0
  return useTick(
    (nowMs) => ({
      isLive: nowMs < untilMs,
      nextChangeMs: nowMs < untilMs ? untilMs - nowMs : Number.POSITIVE_INFINITY,
    }),
    (reading) => reading.isLive,
    [untilMs],
  ).isLive
}

export const LiveMark = (): JSX.Element => <span class="live-mark">{t`Live now`}</span>
