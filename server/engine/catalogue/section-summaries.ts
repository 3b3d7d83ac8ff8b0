/** The progress of each section of a sale, for the catalogue's summary. Source: docs/internals/spec.md SECTION8. */
import type { CardPrices, SectionSummary } from '../../../protocol/sales/browsing.ts'
import { otherLots } from '../../../protocol/sales/sale-modes.ts'
import type { SaleView } from '../../../state-cluster/engine.ts'

type Lot = CardPrices['lots'][number]

/** An ended lot may name a section that has been removed since. */
export const findSectionId = ({ terms }: SaleView, { section }: Lot): string =>
  terms.sections?.find(({ id }) => id === section)?.id ?? otherLots

/** Leaves out sections without lots. */
export function summariseSections(sale: SaleView, lots: readonly Lot[]): SectionSummary[] {
  const ids = [...(sale.terms.sections ?? []).map(({ id }) => id), otherLots]
  const byId = new Map(
    ids.map((id): [string, SectionSummary] => [id, { id, count: 0, scheduled: 0, over: 0 }]),
  )
  for (const lot of lots) {
    if (lot.status === 'cancelled') continue
    const summary = byId.get(findSectionId(sale, lot)) as SectionSummary
    summary.count++
    if (lot.status === 'scheduled') summary.scheduled++
    if (lot.status === 'sold' || lot.status === 'passed') summary.over++
    else if (!lot.live) summary.closesAt = Math.min(lot.closesAt, summary.closesAt ?? Infinity)
  }
  return [...byId.values()].filter(({ count }) => count > 0)
}
