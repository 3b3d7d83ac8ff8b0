/** The lots with the most bids. No read lists a sale's latest bids, and a feed collected here would differ from a fresh page's. */
import type { JSX } from 'preact'
import { headline } from '../../auction/auction-card.ts'
import { numberOf } from '../../auction/sale-lots.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { LotPrice } from '../../base/ui/money.tsx'
import { Picture } from '../../base/ui/picture.tsx'
import { bidsInWords } from '../../base/words.ts'
import type { Lot } from '../../staff/catalogue.ts'
import { Panel } from '../../staff/parts.tsx'

const lotsShown = 5

export function MostBids({ lots }: { readonly lots: readonly Lot[] | undefined }): JSX.Element {
  const busiest = lots
    ?.filter(({ view }) => view.bidCount > 0 && view.status !== 'cancelled')
    .sort((one, other) => other.view.bidCount - one.view.bidCount)
    .slice(0, lotsShown)
  return (
    <Panel title={t`Most bids`}>
      {busiest?.length ? (
        <ol>
          {busiest.map(({ terms, view }) => (
            <li key={view.id}>
              <a class="run-lot" href={hashOf({ page: 'auction', id: view.id })}>
                <Picture item={terms.item} />
                <strong dir="auto">{view.title}</strong>
                <span class="hint">{`${t`Lot ${numberOf(view)}`} · ${bidsInWords(view)}`}</span>
                {view.price !== null && (
                  <LotPrice amount={headline(view, false).amount} lot={view} short flash />
                )}
              </a>
            </li>
          ))}
        </ol>
      ) : (
        <p class="hint">{busiest === undefined ? t`Loading…` : t`No bids yet`}</p>
      )}
    </Panel>
  )
}
