/** Lists a trader's recent trades in a book, and announces those of orders that were waiting. */
import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import type { BookBody, OwnTradeBody } from '../../../protocol/exchange/exchange-answers.ts'
import { callRoute } from '../../core/api/call.ts'
import { sumFills } from '../../core/exchange/executions.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { momentInWords } from '../base/words.ts'
import { describeQuantity, describeTraded, formatQuoted } from './execution-words.ts'

export function OwnTrades({ book }: { readonly book: BookBody }): JSX.Element {
  const trades = useLive((http) => callRoute(http, 'GET /books/:id/own-trades', { id: book.id }), [book.id])
  return (
    <section class="panel" aria-label={t`Your recent trades`}>
      <h2>{t`Your recent trades`}</h2>
      <Loaded from={trades}>{(found) => <TradeList trades={found.trades} quote={book.quote} />}</Loaded>
    </section>
  )
}

function TradeList({
  trades,
  quote,
}: {
  readonly trades: readonly OwnTradeBody[]
  readonly quote: string
}): JSX.Element {
  const app = useApp()
  const latestSeq = trades[0]?.seq ?? 0
  const seenSeq = useRef(latestSeq)
  useEffect(() => {
    const news = trades.filter(({ isLater, seq }) => isLater && seq > seenSeq.current)
    seenSeq.current = latestSeq
    for (const side of new Set(news.map((trade) => trade.side))) {
      const fills = news.filter((trade) => trade.side === side)
      app.say(describeTraded(sumFills(fills, side), quote), 'good')
    }
  }, [latestSeq])

  if (trades.length === 0) return <p class="hint">{t`You have no recent trades.`}</p>
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the list scrolls, so the keyboard must reach it
    <ul class="own-trades" tabIndex={0}>
      {trades.map(({ fee, price, quantity, seq, serverTime, side }) => (
        <li key={seq} class="own-trade" data-side={side}>
          <span class="own-side">{describeQuantity(side, quantity)}</span>
          <span class="own-price">{formatQuoted(price, quote)}</span>
          <span>{`${t`Fee`} ${formatQuoted(fee, quote)}`}</span>
          <span class="hint">{momentInWords(serverTime)}</span>
        </li>
      ))}
    </ul>
  )
}
