/**
 * Clients of a market whose connections a drill cuts.
 *
 * One has the best levels, one every order, one what happens to its account. Each knows all servers and comes back at another.
 *
 * Invariant: what they have came through the public API; a checksum is judged before the client asks anew.
 */
import { randomUUID } from 'node:crypto'
import { WebSocket } from 'ws'
import {
  type BookDepth,
  type HouseHttp,
  jsonCodec,
  Session,
  type Transport,
  type WebSocketClass,
  webSocketTransport,
} from '../../clients/core/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { accountEvents, type BookEvent, type Side } from '../../protocol/exchange.ts'
import type { OrdersBody } from '../../protocol/exchange-answers.ts'
import { checksumOf, LevelBook, OrderBook } from '../../protocol/order-book.ts'
import type { ServerFrame, StreamEventBody } from '../../protocol/server-frames.ts'

/** A session that a drill can cut, without a goodbye. */
export class Watcher {
  readonly session: Session
  #socket: WebSocket | undefined

  constructor(
    urls: readonly string[],
    token: string,
    onFrame: (frame: ServerFrame) => void = () => undefined,
  ) {
    const own = (socket: WebSocket): void => {
      this.#socket = socket
    }
    class Kept extends WebSocket {
      constructor(url: string, subprotocols: string[]) {
        super(url, subprotocols)
        own(this)
      }
    }
    const sockets = webSocketTransport(Kept as unknown as WebSocketClass, systemClock)
    const transport: Transport = {
      open: (url, subprotocols, handlers) =>
        sockets.open(url, subprotocols, {
          ...handlers,
          onMessage(data) {
            const frame = jsonCodec.decode(data)
            if (frame !== undefined) onFrame(frame)
            handlers.onMessage(data)
          },
        }),
    }
    this.session = new Session({
      ...{ url: urls[0] as string, otherUrls: urls.slice(1), token: () => token, transport },
      ...{ clock: systemClock, random: Math.random, newId: randomUUID, backoff: { baseMs: 10, topMs: 200 } },
    })
  }

  cut(): void {
    this.#socket?.terminate()
  }
}

/** What the ten best levels of each side came to after an event of the book, by its `seq`. */
type Checksums = Map<number, number>

/** Has the best levels of a book. */
export class LevelWatcher extends Watcher {
  /** Frames whose checksum was another one. */
  wrong = 0
  /** Checksums of the house. */
  readonly said: Checksums
  #book: LevelBook | undefined

  constructor(urls: readonly string[], token: string, bookId: string, depth: BookDepth) {
    const said: Checksums = new Map()
    super(urls, token, (frame) => {
      if (frame.type === 'book_subscribed') this.#book = new LevelBook()
      if (frame.type !== 'book_snapshot' && frame.type !== 'book_changed') return
      if (this.#book?.take(frame) !== true) this.wrong++
      if (frame.checksum !== undefined && depth >= 10) said.set(frame.seq, frame.checksum)
    })
    this.said = said
    this.session.watchBook(bookId, depth, () => undefined)
  }

  get levels(): string {
    return JSON.stringify([this.#book?.bids, this.#book?.asks])
  }
}

/** Has every order of a book: from pages, and from the stream of the book since the first of them. */
export class OrderWatcher extends Watcher {
  readonly book = new OrderBook()
  /** Each as its two sides must know it: that of the order that rested, and the other one. */
  readonly trades: string[] = []
  /** Events that were not the next. */
  missed = 0
  /** By its own book. */
  readonly found: Checksums = new Map()

  async begin(http: HouseHttp, bookId: string): Promise<void> {
    const { book } = this
    let page: OrdersBody = await http.orders(bookId, { limit: 20 })
    this.session.follow(
      `book/${bookId}`,
      (update) => {
        if (update.type === 'event') this.#see(update.event as BookEvent)
        if (book.isReady)
          this.found.set(book.seq, checksumOf(book.levels('buy', 10), book.levels('sell', 10)))
      },
      page.cursor,
    )
    for (; page.next !== undefined; page = await http.orders(bookId, { limit: 20, after: page.next }))
      book.add(page, false)
    if (!book.add(page, true)) this.missed++
  }

  #see(event: BookEvent): void {
    if (!this.book.see(event)) this.missed++
    if (event.type !== 'trade_made') return
    const { orderId, price, quantity, side } = event
    this.trades.push(`order ${orderId}: ${quantity} at ${price}`, `${side}: ${quantity} at ${price}`)
  }
}

/** Has all that happened to a trader. */
export class AccountWatcher extends Watcher {
  /** Events that were not the next. */
  missed = 0
  seq = 0
  /** What became of each number: events that accept or refuse it. */
  readonly numbers = new Map<number, number>()
  /** Lots that were traded of each number. */
  readonly filled = new Map<number, number>()
  /** How often each number ended with something left. */
  readonly ended = new Map<number, number>()
  /** As `trades` of a book has them. */
  readonly fills: string[] = []
  readonly #orders = new Map<number, { readonly orderId: number; readonly side: Side }>()

  constructor(urls: readonly string[], token: string) {
    super(urls, token)
    this.session.follow(
      'account',
      (update) => {
        if (update.type === 'event') this.#see(update.event)
      },
      '0',
    )
  }

  #see(event: StreamEventBody): void {
    // The account has what happened in auctions, too.
    if (!(event.type in accountEvents) || !('seq' in event)) return
    if (event.seq !== this.seq + 1) this.missed++
    this.seq = event.seq
    if (event.type === 'order_accepted' || event.type === 'order_refused')
      this.numbers.set(event.number, (this.numbers.get(event.number) ?? 0) + 1)
    if (event.type === 'order_accepted') this.#orders.set(event.number, event)
    if (event.type === 'order_ended') this.ended.set(event.number, (this.ended.get(event.number) ?? 0) + 1)
    if (event.type !== 'order_filled') return
    const { isMaker, number, price, quantity } = event
    this.filled.set(number, (this.filled.get(number) ?? 0) + quantity)
    const order = this.#orders.get(number)
    this.fills.push(`${isMaker ? `order ${order?.orderId}` : order?.side}: ${quantity} at ${price}`)
  }
}
