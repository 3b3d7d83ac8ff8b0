/** Lists the order books of all markets, each with its phase and last price. */

import type { JSX } from 'preact'
import type { MarketBody } from '../../../protocol/exchange/exchange-answers.ts'
import { hashOf } from '../base/route.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { PhasePill } from './phase-pill.tsx'
import { splitBookId } from './trade-model.ts'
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
      <ul class="books">
        {market.books.map(({ base, id, lastPrice, phase, quote }) => (
          <li key={id}>
            <a class="panel book-card" href={hashOf({ page: 'book', id })}>
              <h3>{splitBookId(id).name}</h3>
              <PhasePill phase={phase} />
              <span class="hint">{`${base} / ${quote}`}</span>
              <strong>
                <span class="visually-hidden">{words.lastPrice} </span>
                {words.last(lastPrice, quote)}
              </strong>
            </a>
          </li>
        ))}
      </ul>
    </section>
  )
}
