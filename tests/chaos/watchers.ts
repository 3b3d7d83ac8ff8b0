/**
 * Exchange clients whose connections a chaos test can cut.
 *
 * One follows a book's best levels, one every order, and one a trader's account. Each knows all servers and
 * reconnects to another. Checksums are verified before the client can resynchronize and hide a mismatch.
 */
import { randomUUID } from 'node:crypto'
import { WebSocket } from 'ws'
import { apiOf } from '../../clients/core/api/index.ts'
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
import { accountEvents, type BookEvent, type Side } from '../../protocol/exchange/exchange.ts'
import type { OrdersBody } from '../../protocol/exchange/exchange-answers.ts'
import { checksumOf, LevelBook, OrderBook } from '../../protocol/exchange/order-book.ts'
import type { ServerFrame, StreamEventBody } from '../../protocol/socket/server-frames.ts'

/** A session whose connection can be cut without a close frame. */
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
      batches: true,
      url: urls[0] as string,
      otherUrls: urls.slice(1),
      token: () => token,
      transport,
      clock: systemClock,
      random: Math.random,
      newId: randomUUID,
      backoff: { baseMs: 10, topMs: 200 },
    })
  }

  cut(): void {
    this.#socket?.terminate()
  }
}

/** The checksum of the ten best levels on each side after each book event, by `seq`. */
type Checksums = Map<number, number>

/** Follows the best price levels of a book. */
export class LevelWatcher extends Watcher {
  /** The number of frames whose checksum did not match. */
  wrong = 0
  /** The checksums that the server sent. */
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

/** Follows every order of a book, by reading its pages and then its stream from the first page on. */
export class OrderWatcher extends Watcher {
  readonly book = new OrderBook()
  /** Each trade twice, as the maker's and the taker's accounts must report it. */
  readonly trades: string[] = []
  /** The number of events that arrived out of sequence. */
  missed = 0
  /** The checksums computed from this client's own book. */
  readonly found: Checksums = new Map()

  async begin(http: HouseHttp, bookId: string): Promise<void> {
    const { book } = this
    let page: OrdersBody = await apiOf(http).listOrders({ id: bookId, query: { limit: 20 } })
    this.session.follow(
      `book/${bookId}`,
      (update) => {
        if (update.type === 'event') this.#see(update.event as BookEvent)
        if (book.isReady)
          this.found.set(book.seq, checksumOf(book.levels('buy', 10), book.levels('sell', 10)))
      },
      page.cursor,
    )
    for (
      ;
      page.next !== undefined;
      page = await apiOf(http).listOrders({ id: bookId, query: { limit: 20, after: page.next } })
    )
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

/** Follows a trader's account stream. */
export class AccountWatcher extends Watcher {
  /** The number of events that arrived out of sequence. */
  missed = 0
  seq = 0
  /** For each order number, how many events accepted or refused it. */
  readonly numbers = new Map<number, number>()
  /** The filled quantity of each order number. */
  readonly filled = new Map<number, number>()
  /** For each order number, how often it ended with an unfilled remainder. */
  readonly ended = new Map<number, number>()
  /** The account's fills, in the format of `OrderWatcher.trades`. */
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
    // Skip the auction events, which are in the account stream too.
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
