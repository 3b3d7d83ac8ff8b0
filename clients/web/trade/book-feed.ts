/** Follows one order book. However many events arrive, its signals change at most once per frame. */

import { batch, signal } from '@preact/signals'
import type { Candle } from '../../../protocol/exchange/candles.ts'
import type { Side } from '../../../protocol/exchange/exchange.ts'
import type { BookBody } from '../../../protocol/exchange/exchange-answers.ts'
import type { LevelBook } from '../../../protocol/exchange/order-book.ts'
import type { BookWatchEvent } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { followLive } from '../base/follow-live.ts'
import { staleMark } from '../base/stale-mark.ts'

const candlesShown = 120
const depthShown = 100
const tradesShown = 40

export type BookLevels = Pick<LevelBook, 'asks' | 'bids' | 'lastPrice' | 'phase'>

interface ShownTrade {
  readonly key: number
  readonly price: number
  readonly lots: number
  readonly side: Side
  readonly atMs: number
}

export class BookFeed {
  readonly levels
  /** The newest first. */
  readonly trades = signal<readonly ShownTrade[]>([])
  readonly candles = signal<readonly Candle[]>([])
  readonly isStale = signal(false)
  readonly book: BookBody
  readonly #app: App
  #latest: BookLevels
  /** Trades since the last frame, the oldest first. */
  #unshown: ShownTrade[] = []
  #tradeCount = 0
  #frame = 0

  constructor(app: App, book: BookBody) {
    this.#app = app
    this.book = book
    this.#latest = { asks: [], bids: [], lastPrice: book.lastPrice ?? 0, phase: book.phase }
    this.levels = signal(this.#latest)
  }

  /** Returns a function that stops following the book. */
  start(): () => void {
    const { session } = this.#app
    const markStale = (isStale: boolean) => (): void => {
      this.isStale.value = isStale
    }
    const mark = staleMark({ stale: markStale(true), current: markStale(false) })
    let hasSnapshot = false
    const ends = [
      session.watchBook(this.book.id, depthShown, (event) => {
        if (event.type === 'refused') return
        this.#receive(event)
        hasSnapshot = true
        mark.setCurrent(session.isLive)
      }),
      // On a new socket, the book is current only with its next snapshot.
      session.on('state', () => {
        hasSnapshot = false
      }),
      session.on('live', (isLive) => mark.setCurrent(isLive && hasSnapshot)),
      followLive(
        this.#app,
        (http) => http.candles(this.book.id, candlesShown),
        ({ candles }) => {
          this.candles.value = candles
        },
      ),
    ]
    return () => {
      for (const end of ends) end()
      cancelAnimationFrame(this.#frame)
      mark.leave()
    }
  }

  #receive({ book, trades }: Exclude<BookWatchEvent, { readonly type: 'refused' }>): void {
    const atMs = this.#app.session.serverNowMs()
    this.#latest = book
    for (const [price, lots, side] of trades) {
      this.#unshown.push({ key: this.#tradeCount++, price, lots, side, atMs })
    }
    // A hidden page has no frames, so the list is limited here.
    this.#unshown.splice(0, this.#unshown.length - tradesShown)
    this.#frame ||= requestAnimationFrame(() => batch(() => this.#publish()))
  }

  #publish(): void {
    this.#frame = 0
    const { asks, bids, lastPrice, phase } = this.#latest
    this.levels.value = { asks, bids, lastPrice, phase }
    if (this.#unshown.length === 0) return
    this.trades.value = [...this.#unshown.splice(0).reverse(), ...this.trades.value].slice(0, tradesShown)
  }
}
