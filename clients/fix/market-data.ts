/**
 * The market data of a session: a snapshot of the best price levels, followed by incremental updates.
 *
 *   MarketDataRequest (V) ──► snapshot (W), and with a subscription, incremental refreshes (X)
 *
 * Each update is the difference from what the client was last sent. A slow reader gets fewer, larger updates,
 * and has the current book once it has read them.
 * Source: docs/guides/fix.md, "Market data"; FIX 4.4 specification, volume 3; spec FIX9.
 */

import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Levels, Side } from '../../protocol/exchange/exchange.ts'
import type { BookBody } from '../../protocol/exchange/exchange-answers.ts'
import { changesOf } from '../../protocol/exchange/order-book.ts'
import type { BookDepth, BookWatchEvent } from '../core/index.ts'
import type { House, MarketBookCache } from './house.ts'
import type { Field, FixMessage } from './message.ts'
import { priceText } from './prices.ts'
import { symbolOf } from './reports.ts'
import { tag, type } from './tags.ts'

export interface MarketDataParts {
  readonly house: House
  readonly books: MarketBookCache
  readonly clock: Clock
  readonly hasRoom: () => boolean
  readonly send: (...fields: readonly Field[]) => void
}

type Trade = readonly [price: number, quantity: number, side: Side]

interface Subscription {
  readonly id: string
  readonly book: BookBody
  readonly kinds: ReadonlySet<string>
  /** The levels that the client was last sent. */
  sent: { readonly bids: Levels; readonly asks: Levels } | undefined
  /** The current levels, which a slow client has not been sent yet. */
  latest: { readonly bids: Levels; readonly asks: Levels }
  trades: Trade[]
  isLate: boolean
  end: () => void
}

const entryKinds = { bids: '0', asks: '1', trades: '2' } as const
const actions = { new: '0', change: '1', delete: '2' } as const
/** Trades kept for a client that reads slowly. It gets only the latest. */
const lateTradesMax = 1_000
const lookAgainMs = 50
/** Symbols in one request for market data. A request with more is refused. */
const symbolsMax = 64

export class MarketData {
  readonly #parts: MarketDataParts
  /** Keyed by book, because the server allows one subscription per book and connection. */
  readonly #subscriptions = new Map<string, Subscription>()

  constructor(parts: MarketDataParts) {
    this.#parts = parts
  }

  async ask(message: FixMessage): Promise<void> {
    const id = message.get(tag.mdReqId) ?? ''
    const kind = message.get(tag.subscriptionRequestType) ?? ''
    if (id === '' || !['0', '1', '2'].includes(kind)) {
      this.#refuse(id, '4', 'MDReqID (262) is required, and SubscriptionRequestType (263) must be 0, 1 or 2')
      return
    }
    if (kind === '2') {
      for (const [bookId, one] of this.#subscriptions) if (one.id === id) this.#end(bookId)
      return
    }
    const symbols = message.all(tag.symbol)
    const found = await Promise.all(
      symbols.slice(0, symbolsMax).map((symbol) => this.#parts.books.find(symbol)),
    )
    if (symbols.length === 0 || symbols.length > symbolsMax || found.includes(undefined)) {
      this.#refuse(
        id,
        '0',
        `The request must name 1 to ${symbolsMax} symbols, all of which exist in this market`,
      )
      return
    }
    const kinds = new Set(message.all(tag.mdEntryType))
    const depth = depthOf(message.number(tag.marketDepth) ?? 0)
    for (const book of found as readonly BookBody[])
      if (kind === '0') await this.#showOnce(id, book, kinds, depth)
      else this.#watch(id, book, kinds, depth)
  }

  end(): void {
    for (const bookId of [...this.#subscriptions.keys()]) this.#end(bookId)
  }

  async #showOnce(
    id: string,
    { id: bookId }: BookBody,
    kinds: ReadonlySet<string>,
    depth: number,
  ): Promise<void> {
    const book = await this.#parts.house.http.book(bookId, depth)
    this.#sendWhole(id, book, kinds, book)
  }

  #watch(id: string, book: BookBody, kinds: ReadonlySet<string>, depth: BookDepth): void {
    const before = this.#subscriptions.get(book.id)
    if (before !== undefined && before.id !== id) {
      this.#refuse(id, '1', `${symbolOf(book.id)} is already subscribed with MDReqID ${before.id}`)
      return
    }
    const none = { bids: [], asks: [] }
    const subscription: Subscription = {
      id,
      book,
      kinds,
      sent: undefined,
      latest: none,
      trades: [],
      isLate: false,
      end: () => undefined,
    }
    this.#subscriptions.set(book.id, subscription)
    const { session } = this.#parts.house
    subscription.end = session.watchBook(book.id, depth, (event) => this.#onBook(subscription, event))
  }

  #end(bookId: string): void {
    this.#subscriptions.get(bookId)?.end()
    this.#subscriptions.delete(bookId)
  }

  #onBook(one: Subscription, event: BookWatchEvent): void {
    if (event.type === 'refused') {
      this.#subscriptions.delete(one.book.id)
      this.#refuse(one.id, '0', event.message)
      return
    }
    const { asks, bids } = event.book
    one.latest = { bids: [...bids], asks: [...asks] }
    if (one.kinds.has(entryKinds.trades)) one.trades = [...one.trades, ...event.trades].slice(-lateTradesMax)
    if (this.#parts.hasRoom()) this.#sendChange(one)
    else if (!one.isLate) void this.#sendLater(one)
  }

  async #sendLater(one: Subscription): Promise<void> {
    one.isLate = true
    while (!this.#parts.hasRoom()) await sleep(this.#parts.clock, lookAgainMs)
    one.isLate = false
    if (this.#subscriptions.get(one.book.id) === one) this.#sendChange(one)
  }

  #sendChange(one: Subscription): void {
    const { book, id, kinds, latest, sent, trades } = one
    one.sent = latest
    one.trades = []
    if (sent === undefined) {
      this.#sendWhole(id, book, kinds, latest)
      return
    }
    const entries = [
      ...(kinds.has(entryKinds.bids) ? entriesOf(sent.bids, latest.bids, 'bids', book) : []),
      ...(kinds.has(entryKinds.asks) ? entriesOf(sent.asks, latest.asks, 'asks', book) : []),
      ...trades.map(([price, quantity]): readonly Field[] => [
        [tag.mdUpdateAction, actions.new],
        [tag.mdEntryType, entryKinds.trades],
        [tag.symbol, symbolOf(book.id)],
        [tag.mdEntryPx, priceText(price, book.quote)],
        [tag.mdEntrySize, quantity],
      ]),
    ]
    if (entries.length === 0) return
    this.#parts.send(
      [tag.msgType, type.marketDataChange],
      [tag.mdReqId, id],
      [tag.noMdEntries, entries.length],
      ...entries.flat(),
    )
  }

  #sendWhole(
    id: string,
    book: BookBody,
    kinds: ReadonlySet<string>,
    levels: { readonly bids: Levels; readonly asks: Levels },
  ): void {
    const entries = (['bids', 'asks'] as const).flatMap((side) =>
      kinds.has(entryKinds[side])
        ? levels[side].map(([price, quantity]): readonly Field[] => [
            [tag.mdEntryType, entryKinds[side]],
            [tag.mdEntryPx, priceText(price, book.quote)],
            [tag.mdEntrySize, quantity],
          ])
        : [],
    )
    this.#parts.send(
      [tag.msgType, type.marketDataSnapshot],
      [tag.mdReqId, id],
      [tag.symbol, symbolOf(book.id)],
      [tag.noMdEntries, entries.length],
      ...entries.flat(),
    )
  }

  #refuse(id: string, reason: string, text: string): void {
    const fields: readonly Field[] = [
      [tag.mdReqId, id === '' ? 'NONE' : id],
      [tag.mdReqRejReason, reason],
      [tag.text, text],
    ]
    this.#parts.send([tag.msgType, type.marketDataReject], ...fields)
  }
}

/** Maps MarketDepth to a supported depth. 0 asks for the full book and gets the deepest one. */
function depthOf(asked: number): BookDepth {
  if (asked === 1) return 1
  return asked > 1 && asked <= 10 ? 10 : 100
}

function entriesOf(
  before: Levels,
  after: Levels,
  side: keyof typeof entryKinds,
  { id, quote }: BookBody,
): readonly (readonly Field[])[] {
  const had = new Set(before.map(([price]) => price))
  return changesOf(before, after).map(([price, quantity]) => {
    const action = quantity === 0 ? actions.delete : had.has(price) ? actions.change : actions.new
    const size: readonly Field[] = quantity === 0 ? [] : [[tag.mdEntrySize, quantity]]
    return [
      [tag.mdUpdateAction, action],
      [tag.mdEntryType, entryKinds[side]],
      [tag.mdEntryId, `${side === 'bids' ? 'B' : 'S'}${price}`],
      [tag.symbol, symbolOf(id)],
      [tag.mdEntryPx, priceText(price, quote)],
      ...size,
    ]
  })
}
