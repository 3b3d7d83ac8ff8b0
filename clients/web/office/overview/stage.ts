/** Decides a sale's stage, for its overview and for the list of sales. */
import type { ProgressBody } from '../../../../protocol/office/billing/giving.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import type { Lot } from '../../staff/catalogue.ts'
import type { Stage } from '../frame/sale-frame.tsx'

type LotCounts = NonNullable<ProgressBody['lotCounts']>

export function countLots(lots: readonly Lot[]): LotCounts {
  const count = (...statuses: readonly string[]): number =>
    lots.filter(({ view }) => statuses.includes(view.status)).length
  return { scheduled: count('scheduled'), open: count('open', 'paused'), sold: count('sold') }
}

export function findStage(sale: SaleBody, { open, scheduled, sold }: LotCounts, nowMs: number): Stage {
  if (sale.draft || sale.unpublishedLots !== undefined || sale.lots === 0) return 'prepare'
  if (open + scheduled === 0) return 'settle'
  return open + sold === 0 && (sale.opensAt ?? 0) > nowMs ? 'prepare' : 'run'
}
