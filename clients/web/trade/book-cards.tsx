/** Order books as cards, each with its phase and last price. */
import type { JSX } from 'preact'
import type { MarketBody } from '../../../protocol/exchange/exchange-answers.ts'
import { hashOf } from '../base/route.ts'
import { PhasePill } from './phase-pill.tsx'
import { splitBookId } from './trade-model.ts'
import { words } from './trade-words.ts'
import './trade.css'

export function BookCards({ books }: Pick<MarketBody, 'books'>): JSX.Element {
  return (
    <ul class="books">
      {books.map(({ base, id, lastPrice, phase, quote }) => (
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
  )
}
