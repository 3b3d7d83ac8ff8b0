/** The public panels of an order book: its best prices, its latest trades and its charts. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import type { Side } from '../../../protocol/exchange/exchange.ts'
import { locale } from '../base/text.ts'
import { momentInWords } from '../base/words.ts'
import type { BookFeed } from './book-feed.ts'
import { figure, type Level, withTotals } from './trade-model.ts'
import { words } from './trade-words.ts'

const ladderRows = 10

interface FeedProps {
  readonly feed: BookFeed
}

/** Asks above bids. Each side always has all its rows, so that rows never move under a finger. */
export function Ladder({
  feed,
  onChoose,
}: FeedProps & { readonly onChoose: (price: number) => void }): JSX.Element {
  const { asks, bids } = feed.levels.value
  const formatPrice = (price: number): string => figure(price, feed.book.quote, locale)
  const buying = withTotals(bids, ladderRows)
  const selling = withTotals(asks, ladderRows)
  const most = Math.max(1, buying.at(-1)?.total ?? 0, selling.at(-1)?.total ?? 0)
  const bid = buying[0]?.price
  const ask = selling[0]?.price
  const listRows = (side: Side, levels: readonly Level[]): JSX.Element[] =>
    Array.from({ length: ladderRows }, (_, at) => {
      const level = levels[at]
      return level === undefined ? (
        <div key={at} class="ladder-gap" />
      ) : (
        <button
          key={at}
          type="button"
          class="ladder-row"
          data-side={side}
          onClick={() => onChoose(level.price)}
        >
          <svg class="ladder-bar" aria-hidden="true">
            <rect height="100%" width={`${Math.round((100 * level.total) / most)}%`} />
          </svg>
          <span class="ladder-price">{formatPrice(level.price)}</span>
          <span>{level.lots}</span>
          <span>{level.total}</span>
        </button>
      )
    })
  return (
    <section class="panel ladder" aria-label={words.offers}>
      <h2>{words.offers}</h2>
      <div class="ladder-head" aria-hidden="true">
        <span>{words.price}</span>
        <span>{words.lots}</span>
        <span>{words.total}</span>
      </div>
      <div class="ladder-side ladder-asks">{listRows('sell', selling).reverse()}</div>
      <p class="ladder-spread">
        {words.spread} {bid === undefined || ask === undefined ? '–' : formatPrice(Math.abs(ask - bid))}
      </p>
      <div class="ladder-side ladder-bids">{listRows('buy', buying)}</div>
    </section>
  )
}

export function Tape({ feed }: FeedProps): JSX.Element {
  const trades = feed.trades.value
  return (
    <section class="panel" aria-label={words.trades}>
      <h2>{words.trades}</h2>
      {trades.length === 0 ? (
        <p class="hint">{words.noTrades}</p>
      ) : (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the list scrolls, so the keyboard must reach it
        <ol class="tape" tabIndex={0}>
          {trades.map(({ atMs, key, lots, price, side }) => (
            <li key={key} class="tape-row" data-side={side}>
              <span class="tape-price">{figure(price, feed.book.quote, locale)}</span>
              <span>{lots}</span>
              <time dateTime={new Date(atMs).toISOString()}>{momentInWords(atMs, undefined, 'second')}</time>
            </li>
          ))}
        </ol>
      )}
    </section>
  )
}

/** The charts' code is loaded after the rest of the page. */
export function Charts({ feed }: FeedProps): JSX.Element {
  const code = useSignal<typeof import('./book-charts.tsx') | undefined>(undefined)
  useEffect(() => {
    // Loading fails while the server is unreachable. The ladder and the trade list still show the essentials.
    import('./book-charts.tsx').then(
      ({ CandleChart, DepthChart }) => {
        code.value = { CandleChart, DepthChart }
      },
      () => undefined,
    )
  }, [feed.isStale.value])
  const charts = code.value
  const { quote } = feed.book
  return (
    <section class="panel trade-charts" aria-hidden="true">
      <h2>{words.minutes}</h2>
      <div class="chart-box">
        {charts && <charts.CandleChart candles={feed.candles.value} quote={quote} />}
      </div>
      <h2>{words.depth}</h2>
      <div class="chart-box">{charts && <charts.DepthChart levels={feed.levels.value} quote={quote} />}</div>
    </section>
  )
}
