/** Lists of bids that no public event carries: the reader's own, and a ranking that is a live read. */

import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { showsRanks } from '../../../protocol/auctions/formats.ts'
import { asBidOn } from '../../../protocol/auctions/lot-prices.ts'
import { bidMoney } from '../base/bid-money.ts'
import type { Identity } from '../base/identity.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useLive } from '../base/ui/use-live.ts'
import { aliasInWords, unitsOf } from '../base/words.ts'
import type { LotFeed } from './lot-feed.ts'

interface ListProps {
  readonly feed: LotFeed
  readonly auction: AuctionView
}

export function BidLists({ feed, auction }: ListProps): JSX.Element | false {
  const { identity } = feed.app
  if (unitsOf(auction) !== undefined)
    return identity !== undefined && <UnitBids feed={feed} auction={auction} />
  return showsRanks(auction) && mayReadRanking(auction, identity) && <Ranking auction={auction} />
}

/** The reader's bids in a multi-unit auction. Source: docs/internals/spec.md UNITS5. */
function UnitBids({ feed, auction: { currency, status } }: ListProps): JSX.Element | null {
  const { bids } = feed.state.value.you
  if (!bids?.length) return null
  return (
    <section class="lot-section" aria-label={t`Your bids`}>
      <h2>{t`Your bids`}</h2>
      <ul>
        {bids.map(({ amount, quantity }) => (
          <li key={amount} class="bid-row history-row">
            {`${quantity} × ${money(amount, currency)} = ${money(quantity * amount, currency)}`}
            {status === 'open' && (
              <button
                type="button"
                class="button"
                aria-label={`${t`Withdraw`} ${money(amount, currency)}`}
                onClick={({ detail }) => detail < 2 && void feed.requests.withdraw(amount)}
              >
                {t`Withdraw`}
              </button>
            )}
          </li>
        ))}
      </ul>
    </section>
  )
}

/** The server decides too. This check keeps a large audience from sending useless requests all at the same time. */
function mayReadRanking(
  { formatTerms, sellerId, status }: AuctionView,
  identity: Identity | undefined,
): boolean {
  const isOver = status === 'sold' || status === 'passed'
  return (
    (isOver && formatTerms?.['afterClose'] === 'ranking') ||
    identity?.id === sellerId ||
    identity?.roles.includes('operator') === true
  )
}

/** All bids of an auction in which bidders see only their own rank. */
function Ranking({ auction: { id } }: Pick<ListProps, 'auction'>): JSX.Element | null {
  const { data } = useLive((http) => http.auction(id), [id])
  if (!data?.ranking?.length) return null
  return (
    <section class="lot-section" aria-labelledby="offers-title">
      <h2 id="offers-title">{t`All bids, best first`}</h2>
      <ol class="offers">
        {data.ranking.map(({ amount, bidder }) => (
          <li key={bidder}>{`${bidMoney(amount, asBidOn(data))} · ${aliasInWords(bidder)}`}</li>
        ))}
      </ol>
    </section>
  )
}
