/**
 * A session's order book subscriptions, which survive reconnects.
 *
 * Listeners get the same best price levels that the server has. After a checksum mismatch or a reconnect, the
 * book starts again from a snapshot. Source: docs/guides/exchange.md, "Market data"; spec CLIENT25.
 */
import type { bookDepths, Side } from '../../../protocol/exchange/exchange.ts'
import { checksumOf, LevelBook } from '../../../protocol/exchange/order-book.ts'
import type { FrameErrorCode } from '../../../protocol/socket/frame-errors.ts'
import { isRetried } from '../../../protocol/socket/retried-errors.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import type { Channel } from '../connection/channel.ts'
import { visitEach } from '../listeners.ts'

/** The delay before a refused subscription is retried, if the server gives no `retryAfterMs`. */
const repeatMs = 500

export type BookDepth = (typeof bookDepths)[number]

type Trades = readonly (readonly [price: number, quantity: number, side: Side])[]

export type BookWatchEvent =
  | {
      readonly type: 'book'
      /** Updated in place, so copy any levels that you want to keep. */
      readonly book: LevelBook
      /** The trades since the previous event: price, quantity in lots, and the side of the incoming order. */
      readonly trades: Trades
    }
  | { readonly type: 'refused'; readonly code: FrameErrorCode; readonly message: string }

interface Watcher {
  readonly depth: BookDepth
  readonly listener: (event: BookWatchEvent) => void
}

/** One subscription, at the greatest depth that any of its watchers has asked for. */
interface Watch {
  readonly bookId: string
  readonly watchers: Set<Watcher>
  depth: BookDepth
  /** Undefined until the snapshot arrives. */
  book: LevelBook | undefined
  /** The id of the `subscribe_book` frame that is waiting for a response. */
  askedId: number | undefined
}

/** Copies the best levels, for a watcher that has asked for fewer than the subscription has. */
function cutBook({ asks, bids, lastPrice, phase, seq }: LevelBook, depth: number): LevelBook {
  const book = new LevelBook()
  const levels = { bids: bids.slice(0, depth), asks: asks.slice(0, depth) }
  const checksum = checksumOf(levels.bids, levels.asks)
  book.take({
    type: 'book_snapshot',
    bookId: '',
    serverTime: 0,
    depth,
    lastPrice,
    phase,
    seq,
    checksum,
    ...levels,
  })
  return book
}

export class BookWatches {
  readonly #options: Channel
  readonly #watches = new Map<string, Watch>()

  constructor(options: Channel) {
    this.#options = options
  }

  /** Watches a book until the returned function is called. */
  watch(bookId: string, depth: BookDepth, listener: Watcher['listener']): () => void {
    const watcher: Watcher = { depth, listener }
    const known = this.#watches.get(bookId)
    const watch = known ?? { bookId, watchers: new Set(), depth, book: undefined, askedId: undefined }
    this.#watches.set(bookId, watch)
    watch.watchers.add(watcher)
    if (known === undefined || depth > watch.depth) {
      watch.depth = depth
      this.#subscribe(watch)
    } else this.#show(watch, watcher, [])

    return () => {
      watch.watchers.delete(watcher)
      if (watch.watchers.size > 0 || this.#watches.get(bookId) !== watch) return
      this.#watches.delete(bookId)
      this.#options.send({ type: 'unsubscribe_book', id: this.#options.nextFrameId(), bookId })
    }
  }

  #show({ book, depth }: Watch, watcher: Watcher, trades: Trades): void {
    if (book === undefined) return
    const shown = watcher.depth < depth ? cutBook(book, watcher.depth) : book
    this.#options.notify(watcher.listener, { type: 'book', book: shown, trades })
  }

  /** Subscribes every book on a socket that has just opened. */
  resume(): void {
    for (const watch of this.#watches.values()) this.#subscribe(watch)
  }

  clear(): void {
    this.#watches.clear()
  }

  onSubscribed({ bookId, replyTo }: ServerFrameOf<'book_subscribed'>): void {
    const watch = this.#watches.get(bookId)
    if (watch?.askedId === replyTo) watch.askedId = undefined
  }

  onFrame(frame: ServerFrameOf<'book_snapshot' | 'book_changed'>): void {
    const watch = this.#watches.get(frame.bookId)
    // Drop frames that were still in flight for an earlier subscription.
    if (watch === undefined || watch.askedId !== undefined) return
    const trades = 'trades' in frame ? frame.trades : []
    watch.book ??= new LevelBook()
    if (watch.book.take(frame)) visitEach(watch.watchers, (watcher) => this.#show(watch, watcher, trades))
    else this.#subscribe(watch)
  }

  /** Handles an error response to `subscribe_book`. Returns false if the error belongs to another request. */
  onError({ code, message, replyTo, retryAfterMs = repeatMs }: ServerFrameOf<'error'>): boolean {
    const watch = [...this.#watches.values()].find(
      ({ askedId }) => askedId !== undefined && askedId === replyTo,
    )
    if (watch === undefined) return false
    if (isRetried(code))
      this.#options.later(retryAfterMs, () => {
        if (this.#watches.get(watch.bookId) === watch) this.#subscribe(watch)
      })
    else {
      this.#watches.delete(watch.bookId)
      visitEach(watch.watchers, ({ listener }) =>
        this.#options.notify(listener, { type: 'refused', code, message }),
      )
    }
    return true
  }

  #subscribe(watch: Watch): void {
    const { bookId, depth } = watch
    const id = this.#options.nextFrameId()
    watch.book = undefined
    watch.askedId = id
    this.#options.send({ type: 'subscribe_book', id, bookId, depth })
  }
}
