/** The live page of one order book, with the trader's order form and account. Source: docs/guides/exchange.md. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useMemo } from 'preact/hooks'
import type { BookBody } from '../../../protocol/exchange/exchange-answers.ts'
import { InputError } from '../base/errors.ts'
import { isDemo } from '../base/organisation.ts'
import { hashOf } from '../base/route.ts'
import { locale } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Icon } from '../base/ui/icon.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { BookFeed } from './book-feed.ts'
import { Charts, Ladder, Tape } from './book-panels.tsx'
import { OrderTicket } from './order-ticket.tsx'
import { Balances, OwnOrders } from './own-orders.tsx'
import { OwnTrades } from './own-trades.tsx'
import { PhasePill } from './phase-pill.tsx'
import { formatPriceField, splitBookId } from './trade-model.ts'
import { words } from './trade-words.ts'
import { useTrader } from './use-trader.ts'
import './trade.css'

export function TradePage({ bookId }: { readonly bookId: string }): JSX.Element {
  useTitle(splitBookId(bookId).name)
  const book = useLive((http) =>
    http.book(bookId, 0).catch((error: unknown) => Promise.reject(new InputError(words.failure(error)))),
  )
  return (
    <section class="page">
      <a class="back" href={hashOf({ page: 'markets' })}>
        <Icon name="back" />
        {words.markets}
      </a>
      <Loaded from={book}>{(found) => <Book book={found} />}</Loaded>
    </section>
  )
}

/** Only the panels read the feed's levels, so a busy book does not render the order form again. */
function Book({ book }: { readonly book: BookBody }): JSX.Element {
  const app = useApp()
  const feed = useMemo(() => new BookFeed(app, book), [book.id])
  useLayoutEffect(() => feed.start(), [feed])
  const trader = useTrader(splitBookId(book.id).marketId)
  const hasAccount = trader !== undefined && !trader.isMissing.value
  const price = useSignal('')
  function choosePrice(chosen: number): void {
    price.value = formatPriceField(chosen, book.quote, locale)
  }
  return (
    <div data-stale={feed.isStale.value || undefined}>
      <Heading feed={feed} />
      <div class="trade">
        <div class="trade-main">
          {hasAccount && <OwnTrades key={book.id} book={book} />}
          {hasAccount && <OwnOrders book={book} trader={trader} />}
          <Charts feed={feed} />
        </div>
        <div class="trade-book">
          <Ladder feed={feed} onChoose={choosePrice} />
          <Tape feed={feed} />
        </div>
        <div class="trade-side">
          {hasAccount ? (
            <>
              <OrderTicket book={book} trader={trader} price={price} />
              <Balances account={trader.account.value} />
            </>
          ) : (
            <Barrier mayTrade={trader !== undefined} />
          )}
        </div>
      </div>
    </div>
  )
}

/** Says why the reader has no order form, and what to do about it. */
function Barrier({ mayTrade }: { readonly mayTrade: boolean }): JSX.Element {
  const { identity } = useApp()
  const noAccount = isDemo.value ? words.demoAccount : words.noAccount
  return (
    <div class="panel stack trade-barrier">
      {identity === undefined ? (
        <>
          <p>{isDemo.value ? words.demoSignIn : words.signIn}</p>
          <a class="button button-primary button-wide" href={hashOf({ page: 'account' })}>
            {words.signInLabel}
          </a>
        </>
      ) : (
        <p>{mayTrade ? noAccount : words.notATrader}</p>
      )}
    </div>
  )
}

function Heading({ feed: { book, levels } }: { readonly feed: BookFeed }): JSX.Element {
  const { lastPrice, phase } = levels.value
  return (
    <div class="page-head trade-head">
      <div>
        <h1>{splitBookId(book.id).name}</h1>
        <p class="hint">{`${book.base} / ${book.quote}`}</p>
      </div>
      <div class="trade-last">
        <PhasePill phase={phase} />
        <span class="trade-price">{words.last(lastPrice, book.quote)}</span>
      </div>
    </div>
  )
}
