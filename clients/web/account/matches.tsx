/** The latest auctions that match the reader's interests. */

import type { JSX } from 'preact'
import type { SubjectId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { callRoute } from '../../core/api/call.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useLive } from '../base/ui/use-live.ts'

export function MatchesPanel({ buyerId }: { readonly buyerId: SubjectId }): JSX.Element | null {
  const buyer = useLive(
    (http) => callRoute(http, 'GET /buyers/:id', { id: buyerId, query: { matches: 'true' } }),
    [buyerId],
  )
  // A server of an earlier release lists none.
  const matches = buyer.data?.matches
  if (matches === undefined) return null

  return (
    <section class="panel stack" aria-label={t`New for your interests`}>
      <h2>{t`New for your interests`}</h2>
      {matches.length === 0 ? (
        <p class="hint">{t`No auction matches yet. New ones will appear here.`}</p>
      ) : (
        <ul class="matches">
          {matches.map(({ auctionId, tags, title }) => (
            <li key={auctionId}>
              <a href={hashOf({ page: 'auction', id: auctionId })}>{title}</a>
              <span class="hint">{describeMatch(lotOfId(auctionId)?.number, tags)}</span>
            </li>
          ))}
        </ul>
      )}
    </section>
  )
}

function describeMatch(number: string | undefined, tags: readonly string[]): string {
  return number === undefined ? tags.join(', ') : `${t`Lot ${number}`} · ${tags.join(', ')}`
}
