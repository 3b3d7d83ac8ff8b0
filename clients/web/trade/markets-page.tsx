/** Lists the order books of all markets, each with its phase and last price. */

import type { JSX } from 'preact'
import type { MarketBody } from '../../../protocol/exchange/exchange-answers.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { BookCards } from './book-cards.tsx'
import { words } from './trade-words.ts'
import './trade.css'

export function MarketsPage(): JSX.Element {
  useTitle(words.markets)
  const list = useLive((http) => http.markets())
  return (
    <section class="page">
      <div class="page-head">
        <h1>{words.markets}</h1>
      </div>
      <Loaded from={list}>
        {({ markets }) =>
          markets.length === 0 ? (
            <div class="empty">
              <p class="empty-title">{words.noBooks}</p>
              <p>{words.noBooksHint}</p>
            </div>
          ) : (
            markets.map((market) => <Market key={market.id} market={market} />)
          )
        }
      </Loaded>
    </section>
  )
}

function Market({ market }: { readonly market: MarketBody }): JSX.Element {
  return (
    <section class="market" aria-label={`${words.market} ${market.id}`}>
      <h2>{market.id}</h2>
      <BookCards books={market.books} />
    </section>
  )
}
