/** The way back from a lot to its sale, and to the previous and the next lot. */

import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Icon } from '../base/ui/icon.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { findLotIds, findNeighbours } from './neighbours.ts'

export function LotLinks({
  auction,
  sale,
}: {
  readonly auction: AuctionView
  readonly sale: SaleBody | undefined
}): JSX.Element {
  const app = useApp()
  const { data } = useLive(
    async (http) => sale && findNeighbours(http, auction.id, findLotIds(app.session, sale.id)),
    [sale?.lots],
  )
  const step = (id: string | undefined, label: string, icon: 'back' | 'next'): JSX.Element =>
    id === undefined ? (
      <span class="lot-step">
        <Icon name={icon} />
      </span>
    ) : (
      <a class="lot-step" href={hashOf({ page: 'auction', id })} aria-label={label} title={label}>
        <Icon name={icon} />
      </a>
    )
  return (
    <div class="lot-links">
      <a
        class="lot-back"
        href={hashOf(
          sale === undefined ? { page: 'list', filter: { status: 'open' } } : { page: 'sale', id: sale.id },
        )}
      >
        <Icon name={sale === undefined ? 'back' : 'grid'} />
        <span>{sale?.title ?? t`All lots`}</span>
      </a>
      {sale !== undefined && step(data?.previous, t`Previous lot`, 'back')}
      {sale !== undefined && step(data?.next, t`Next lot`, 'next')}
    </div>
  )
}
