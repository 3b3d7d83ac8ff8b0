/** The choices that narrow the office's list of lots. An address names one as `?show=NAME`. */
import { factsOfFormat } from '../../../../protocol/auctions/formats.ts'
import { detailsOf } from '../../../../protocol/auctions/lot-details.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { statusInWords } from '../../auction/auction-card.ts'
import { findSection } from '../../auction/sale-words.ts'
import { t } from '../../base/text.ts'
import type { Lot } from '../../staff/catalogue.ts'

export interface LotFilter {
  readonly name: string
  readonly label: string
  matches(lot: Lot): boolean
}

/** The lots that the sale's progress counts as being without a bid. */
function awaitsFirstBid({ view }: Lot): boolean {
  const { direction, isSealed } = factsOfFormat(view.format)
  const isOnSale = view.status === 'open' || view.status === 'paused'
  return isOnSale && view.bidCount === 0 && !isSealed && direction !== 'falling'
}

/** The catalogue and the results share this name. */
export const belowReserveFilter = 'below-reserve'

/** `belowReserve` has the numbers of the lots that the server lists as below their reserves. */
export function listLotFilters(sale: SaleBody, belowReserve: ReadonlySet<string>): readonly LotFilter[] {
  const byStatus = (['open', 'sold', 'passed', 'cancelled'] as const).map(
    (status): LotFilter => ({
      name: status,
      label: statusInWords(status),
      matches: ({ view }) => view.status === status,
    }),
  )
  const byBids: LotFilter[] = [
    { name: 'unbid', label: t`Without a bid`, matches: awaitsFirstBid },
    {
      name: belowReserveFilter,
      label: t`Below reserve`,
      matches: ({ terms }) => belowReserve.has(terms.lot),
    },
  ]
  const bySection = (sale.sections ?? []).map(
    ({ id, title }): LotFilter => ({
      name: `section-${id}`,
      label: title,
      matches: ({ view }) => findSection(sale, view.section)?.id === id,
    }),
  )
  return [
    { name: '', label: t`All lots`, matches: () => true },
    ...(sale.draft ? [] : [...byBids, ...byStatus]),
    {
      name: 'no-picture',
      label: t`Without a picture`,
      matches: ({ view }) => !detailsOf(view.item).images?.[0],
    },
    ...bySection,
  ]
}
