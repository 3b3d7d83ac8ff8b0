/** The sales that have not begun, each with its date and its first pictures. */
import type { JSX } from 'preact'
import { writeLotRanges } from '../../../protocol/auctions/lot-ranges.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { callRoute } from '../../core/api/call.ts'
import { DateTile, describeStart, isRoomOnly } from '../auction/sale-date.tsx'
import { hasLiveLots } from '../auction/sale-words.ts'
import { hashOf } from '../base/route.ts'
import { plural, t } from '../base/text.ts'
import { Icon } from '../base/ui/icon.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { useLive } from '../base/ui/use-live.ts'
import type { CurrentSale } from './arrangement.ts'
import { nameKind } from './lot-row.tsx'

function ComingSale({ current }: { readonly current: CurrentSale }): JSX.Element {
  const { sale, summary, lotIds } = current
  const { id, lots: count } = sale
  const query = {
    lots: writeLotRanges(lotIds.flatMap((lotId) => lotOfId(lotId)?.number ?? [])),
    version: summary.version,
  }
  const texts = useLive(
    (http) => callRoute(http, 'GET /sales/:id/index/texts', { id, query }),
    [query.lots, query.version],
  ).data
  const facts = [
    nameKind(sale),
    plural(count, { one: t`1 lot`, other: t`${count} lots` }),
    sale.pausedAt === undefined ? describeStart(sale) : t`Paused`,
    hasLiveLots(sale) && !isRoomOnly(sale, summary) && t`Bid in advance`,
  ]
  return (
    <a class="home-coming" href={hashOf({ page: 'sale', id })}>
      <DateTile sale={sale} />
      <div>
        <h3 dir="auto">{sale.title}</h3>
        <p class="hint">{facts.filter(Boolean).join(' · ')}</p>
      </div>
      <span class="home-coming-pictures">
        {texts?.lots.map((lot) => (
          <Picture key={lot.id} item={lot.item} />
        ))}
      </span>
      <Icon name="next" />
    </a>
  )
}

export function ComingSales({ sales }: { readonly sales: readonly CurrentSale[] }): JSX.Element {
  return (
    <section class="home-row" aria-label={t`Coming up`}>
      <header class="home-head">
        <h2>{t`Coming up`}</h2>
      </header>
      {sales.map((current) => (
        <ComingSale key={current.sale.id} current={current} />
      ))}
    </section>
  )
}
