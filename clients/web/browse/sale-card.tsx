/** The picture card of a sale, and the read that lists sales. */

import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { countWithdrawn, isCalledOff, isEveryLotWithdrawn } from '../../../protocol/sales/called-off.ts'
import type { SaleBody, SalesBody } from '../../../protocol/sales/sale-answers.ts'
import { callRoute } from '../../core/api/call.ts'
import type { HouseHttp } from '../../core/index.ts'
import { isEnded } from '../../core/index.ts'
import { LiveMark, useIsLiveNow } from '../auction/live-mark.tsx'
import { describeKind, describeSchedule, hasLiveLots } from '../auction/sale-words.ts'
import { allPages } from '../base/all-pages.ts'
import type { App } from '../base/app.ts'
import { hashOf } from '../base/route.ts'
import { plural, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Picture } from '../base/ui/picture.tsx'
import { useLive } from '../base/ui/use-live.ts'
import './browse.css'

/** A sale without a cover borrows the first picture among this many lots. */
const lotsSearched = 4

/** At least `newest` sales if there are so many, newest first. With `current`, past and empty sales may be left out. */
export async function readSales(
  http: HouseHttp,
  newest: number,
  current?: 'true',
): Promise<readonly SaleBody[]> {
  if (newest <= pageLimitMax)
    return (await callRoute(http, 'GET /sales', { query: { current, newest } })).sales

  const pages = await allPages<string, SalesBody>((query) => http.sales(query))
  return pages.flatMap(({ sales }) => sales).reverse()
}

/**
 * Says so if staff have called the sale off, or closed every lot before the announced time. The first lots rule both out for most
 * sales, without a request.
 */
async function describeEarlyEnd(
  http: HouseHttp,
  { session }: App,
  sale: SaleBody,
  first: readonly AuctionView[],
): Promise<string | undefined> {
  const isAnnouncedAhead = (sale.closesAt ?? 0) > session.serverNowMs()
  const mayHaveEndedEarly = isAnnouncedAhead && first.length > 0 && first.every(isEnded)
  if (!mayHaveEndedEarly && !isCalledOff(sale, countWithdrawn(first))) return undefined

  const { summary } = await callRoute(http, 'GET /sales/:id/index', { id: sale.id, query: {} })
  if (isCalledOff(sale, summary)) return t`Called off`
  if (isEveryLotWithdrawn(summary)) return t`All lots have been withdrawn.`
  return isAnnouncedAhead && summary.over === summary.count ? t`Sale ended` : undefined
}

function SaleCard({ sale, isLarge }: { readonly sale: SaleBody; readonly isLarge: boolean }): JSX.Element {
  const app = useApp()
  const { session } = app
  const { coverPicture, description, draft, id, lots, place, title } = sale
  const first = useLive((http) => http.lots(id, { limit: lotsSearched }), [id]).data?.lots ?? []
  const earlyEnd = useLive(
    (http) => describeEarlyEnd(http, app, sale, first),
    [sale, first.length, first.every(isEnded), isEveryLotWithdrawn(countWithdrawn(first))],
  ).data
  // The sale's own page has this read too, so all visitors share one.
  const summary = useLive(
    async (http) =>
      hasLiveLots(sale) && !draft
        ? (await callRoute(http, 'GET /sales/:id/index', { id, query: {} })).summary
        : undefined,
    [id, hasLiveLots(sale), draft],
  ).data
  const isLiveNow = useIsLiveNow(sale, summary)
  const image = coverPicture ?? first.flatMap(({ item }) => detailsOf(item).images ?? [])[0]
  const facts = [
    draft ? t`Draft` : !isLiveNow && describeKind(sale),
    plural(lots, { one: t`1 lot`, other: t`${lots} lots` }),
  ]
  return (
    <a class="sale-card" href={hashOf({ page: 'sale', id })}>
      <Picture image={image} large={isLarge} />
      <div class="sale-card-body">
        <p class="sale-kind">
          {isLiveNow && <LiveMark />}
          {facts.filter(Boolean).join(' · ')}
        </p>
        <h2 dir="auto">{title}</h2>
        {isLarge && description !== undefined && (
          <p class="sale-card-text" dir="auto">
            {description}
          </p>
        )}
        <p class="hint sale-card-when">
          {earlyEnd ?? describeSchedule(sale, first[0], session.serverNowMs())}
        </p>
        {place !== undefined && <p class="hint">{place}</p>}
        {isLarge && <span class="button button-primary">{t`Browse the lots`}</span>}
      </div>
    </a>
  )
}

/** A lone sale gets the whole width. */
export function SaleCards({ sales }: { readonly sales: readonly SaleBody[] }): JSX.Element {
  return (
    <ul class="sale-cards" aria-label={t`Sales`} hidden={sales.length === 0}>
      {sales.map((sale) => (
        <li key={sale.id}>
          <SaleCard sale={sale} isLarge={sales.length === 1} />
        </li>
      ))}
    </ul>
  )
}
