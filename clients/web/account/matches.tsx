/** The latest auctions that match the reader's interests. */

import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { BuyerProfileBody } from '../../../protocol/http/page-answers.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { callRoute } from '../../core/api/call.ts'
import { headline } from '../auction/auction-card.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { LotPrice } from '../base/ui/money.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useWatchedLot } from '../base/ui/use-watched-lot.ts'
import './account.css'

type Match = NonNullable<BuyerProfileBody['matches']>[number]

export function MatchesPanel({ buyerId }: { readonly buyerId: SubjectId }): JSX.Element | null {
  const buyer = useLive(
    (http) => callRoute(http, 'GET /buyers/:id', { id: buyerId, query: { matches: 'true' } }),
    [buyerId],
  )
  const matches = buyer.data?.matches
  if (!matches?.length) return null

  return (
    <section class="panel stack" aria-label={t`New for your interests`}>
      <h2>{t`New for your interests`}</h2>
      <ul class="matches">
        {matches.map((match) => (
          <MatchLine key={match.auctionId} match={match} />
        ))}
      </ul>
    </section>
  )
}

function MatchLine({ match }: { readonly match: Match }): JSX.Element {
  const { auctionId, interests = [], title } = match
  const { auction, isStale } = useWatchedLot(auctionId)
  return (
    <li>
      <a class="my-bid match" href={hashOf({ page: 'auction', id: auctionId })}>
        <MatchFacts
          id={auctionId}
          title={title}
          lot={auction}
          isStale={isStale}
          note={interests.join(', ')}
        />
      </a>
    </li>
  )
}

interface MatchFactsProps {
  readonly id: AuctionId
  readonly title: string
  /** Absent while it loads. */
  readonly lot: AuctionView | undefined
  readonly isStale: boolean
  readonly note?: string
}

/** A match's picture, name and price, as the columns of a row with the classes `my-bid match`. */
export function MatchFacts({ id, title, lot, isStale, note }: MatchFactsProps): JSX.Element {
  const number = lotOfId(id)?.number
  const price = lot && headline(lot, isStale)
  return (
    <>
      <Picture item={lot?.item} />
      <span class="my-bid-what">
        <span class="my-bid-title">
          {number !== undefined && `${t`Lot ${number}`} · `}
          <bdi>{title}</bdi>
        </span>
        {lot && price && (
          <span>
            <LotPrice amount={price.amount} lot={lot} short /> <span class="hint">{price.label}</span>
          </span>
        )}
        {note && <span class="hint">{note}</span>}
      </span>
    </>
  )
}
