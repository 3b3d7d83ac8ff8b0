/**
 * Sends the top price levels of order books to the sockets that watch them.
 *
 *   reading ──► live       reading: pages of orders come in, and events wait
 *      ▲  ◄──────┘         live: after new events, the change is computed once for each depth and sent to the
 *                          watchers by an incremental task ("sweep"); later changes go in the next one
 *
 * Every order of a watched book is kept in memory, so computing levels needs no read. A book stays cached for
 * a while after its last watcher leaves, so that a client cannot force a full read by resubscribing. Clients
 * that need every event follow the book's stream instead (stream-readers.ts).
 *
 * Invariant: a socket that has read everything has the same levels as this server. A slow socket gets the
 * latest levels in place of the updates that it missed.
 * Source: docs/guides/exchange.md, "Market data"; docs/internals/spec.md TRADER4, FLOW14.
 */
import type { BookEvent, Levels, Side } from '../../../protocol/exchange/exchange.ts'
import { changesOf, checksumOf, OrderBook } from '../../../protocol/exchange/order-book.ts'
import type { AuctionId, GroupId } from '../../../protocol/ids.ts'
import type { FrameId } from '../../../protocol/socket/client-frames.ts'
import { type EncodedFrame, encodeServerFrame } from '../../../protocol/socket/encode.ts'
import {
  type Cluster,
  ClusterError,
  type FeedBatch,
  type OrderPlace,
  reads,
} from '../../../state-cluster/engine.ts'
import { bookEventBody, isBookEvent, placeOf, restingOrder } from '../frames/exchange-frames.ts'
import { memoryCosts } from '../limits/socket-memory.ts'
import { refuse } from './refuse.ts'
import type { SocketSession } from './socket-session.ts'
import { type IncrementalTask, socketCost, type TaskScheduler } from './task-scheduler.ts'

/** Orders per read. */
const pageOrders = 4_096
/** The most events buffered while a book loads. With more, loading restarts. */
const waitingMax = 100_000
/** The delay before a book is read again. */
const retryMs = 50
/**
 * How long a book that nobody watches stays in memory. A client that watches one book after another can keep all
 * resting orders in memory.
 */
const unwatchedMsMax = 60_000
/** The most trades in one frame. Only the latest are sent; the book's stream has them all. */
const tradesMax = 100
const changesPerChecksum = 100
/** Once this many bytes are queued, the session is flushed to check for backpressure. */
const flushedBytes = 4 * 1024

export interface BookFanOutContext {
  readonly cluster: Pick<Cluster, 'confirmReads' | 'groupOf' | 'read'>
  /** Calls `work` when this turn of the event loop is over. */
  readonly afterTurn: (work: () => void) => void
  readonly sweeps: TaskScheduler
  readonly sleep: (ms: number) => Promise<void>
  readonly nowMs: () => number
  readonly monotonicMs: () => number
  /** Reports a failed read in the response to the frame, or ends the session if that was already sent. */
  readonly readFailed: (session: SocketSession, replyTo: FrameId | undefined, error: unknown) => void
}

interface Watcher {
  depth: number
  /** The `subscribe_book` frames that have no response yet. */
  asked: FrameId[]
  /** False if the read barrier found no leader. */
  readonly isConfirmed: boolean
  /** The client is not reading. It gets the latest levels once it does. */
  isBehind: boolean
  /** The `Shown.changes` count that this watcher has received, or -1 if it needs a snapshot. */
  changes: number
}

/** The best levels of a book at one moment. */
interface Top extends Pick<OrderBook, 'lastPrice' | 'phase' | 'seq'> {
  bids: Levels
  asks: Levels
}

/** The levels at one depth that every up-to-date watcher has after the current sweep. */
interface Shown extends Top {
  changes: number
  /** The frame of the latest change. */
  change?: EncodedFrame
  watchers: number
}

interface Watched {
  readonly id: string
  readonly groupId: GroupId
  readonly watchers: Map<SocketSession, Watcher>
  /** When the last watcher left (monotonic ms). */
  unwatchedMs: number
  readonly shown: Map<number, Shown>
  book: OrderBook
  isLive: boolean
  /** Whether the phase has changed since the last frame. */
  hasNewPhase: boolean
  trades: [number, number, Side][]
  isDue: boolean
  isSwept: boolean
}

export class BookFanOut {
  readonly #context: BookFanOutContext
  readonly #books = new Map<string, Watched>()
  /** Position of the last event of each group that the feed has brought. */
  readonly #fed = new Map<GroupId, number>()

  constructor(context: BookFanOutContext) {
    this.#context = context
  }

  /**
   * Passes the read barrier for a book that is kept from the feed. Resolves with false if the book may be stale.
   * Returns `undefined` where the feed is always current.
   */
  catchUp(bookId: string): Promise<boolean> | undefined {
    const { cluster } = this.#context
    return cluster.confirmReads?.([cluster.groupOf(bookId as AuctionId)])
  }

  /** Subscribes a session to a book, or changes its depth. The response is sent once the book has loaded. */
  subscribe(
    session: SocketSession,
    replyTo: FrameId,
    bookId: string,
    depth: number,
    isConfirmed = true,
  ): void {
    const known = this.#books.get(bookId)
    const watched = known ?? this.#begin(bookId)
    // Send pending changes to the existing watchers first.
    this.#publish(watched)
    const before = watched.watchers.get(session)
    if (before === undefined) session.memory.charge(memoryCosts.follower)
    else forgetDepth(watched, before.depth)
    const watcher = {
      depth,
      asked: [...(before?.asked ?? []), replyTo],
      isConfirmed,
      isBehind: false,
      changes: -1,
    }
    watched.watchers.set(session, watcher)
    session.books.add(bookId)
    const shown = watched.shown.get(depth)
    if (shown === undefined)
      watched.shown.set(depth, { ...topOf(watched.book, depth), changes: 0, watchers: 1 })
    else shown.watchers++
    if (watched.isLive) this.#show(watched, session, watcher)
    if (known === undefined) void this.#read(watched)
  }

  /** Ends a session's subscription to a book. Returns false if it had none. */
  unsubscribe(session: SocketSession, bookId: string): boolean {
    const watched = this.#books.get(bookId)
    const watcher = watched?.watchers.get(session)
    if (watched === undefined || watcher === undefined) return false
    session.books.delete(bookId)
    session.memory.release(memoryCosts.follower)
    watched.watchers.delete(session)
    forgetDepth(watched, watcher.depth)
    if (watched.watchers.size === 0) watched.unwatchedMs = this.#context.monotonicMs()
    for (const replyTo of watcher.asked)
      refuse(session, replyTo, {
        code: 'not_subscribed',
        message: 'it was unsubscribed before the book was read',
      })
    return true
  }

  /** Unsubscribes an ended session from all its books. */
  leave(session: SocketSession): void {
    for (const bookId of [...session.books]) this.unsubscribe(session, bookId)
  }

  /** Call when a slow client reads again. Sends a snapshot of each book on which it fell behind. */
  drained(session: SocketSession): void {
    for (const bookId of session.books) {
      const watched = this.#books.get(bookId)
      const watcher = watched?.watchers.get(session)
      if (watched?.isLive !== true || watcher?.isBehind !== true || !session.makeRoom()) continue
      this.#publish(watched)
      this.#show(watched, session, watcher)
    }
  }

  deliver({ events, firstPosition, groupId }: FeedBatch): void {
    if (events.length === 0) return
    this.#fed.set(groupId, firstPosition + events.length - 1)
    if (this.#books.size === 0) return
    for (const event of events) {
      if (!isBookEvent(event)) continue
      const watched = this.#books.get(event.bookId)
      if (watched !== undefined) this.#take(watched, bookEventBody(event))
    }
  }

  /** Events of a group are missing: its books are read again. */
  missed(groupId: GroupId): void {
    for (const watched of [...this.#books.values()])
      if (watched.groupId !== groupId) continue
      else if (watched.watchers.size === 0) this.#books.delete(watched.id)
      else this.#readAgain(watched)
  }

  /** Forgets books that nobody has watched for long. Call it every few seconds. */
  tend(): void {
    const sinceMs = this.#context.monotonicMs() - unwatchedMsMax
    for (const { id, unwatchedMs, watchers } of [...this.#books.values()])
      if (watchers.size === 0 && unwatchedMs <= sinceMs) this.#books.delete(id)
  }

  #begin(id: string): Watched {
    const watched: Watched = {
      id,
      groupId: this.#context.cluster.groupOf(id as AuctionId),
      watchers: new Map(),
      unwatchedMs: 0,
      shown: new Map(),
      book: new OrderBook(),
      isLive: false,
      hasNewPhase: false,
      trades: [],
      isDue: false,
      isSwept: false,
    }
    this.#books.set(id, watched)
    return watched
  }

  #take(watched: Watched, event: BookEvent): void {
    const { book, isLive, trades } = watched
    // The pages that were read may already include this event.
    const isNew = event.seq > book.seq
    if (!book.see(event) || book.waitingCount > waitingMax) {
      this.#readAgain(watched)
      return
    }
    if (!isLive) {
      this.#goLive(watched)
      return
    }
    if (!isNew) return
    if (event.type === 'phase_changed') watched.hasNewPhase = true
    if (event.type === 'trade_made') {
      const { price, quantity, side } = event
      const last = trades.at(-1)
      if (last?.[0] === price && last[2] === side) last[1] += quantity
      else trades.push([price, quantity, side])
    }
    if (watched.isDue) return
    watched.isDue = true
    this.#context.afterTurn(() => this.#publish(watched))
  }

  /** Loads the whole book from the cluster. Events that arrive meanwhile are buffered. */
  async #read(watched: Watched): Promise<void> {
    const { book, groupId, id: bookId } = watched
    const isCurrent = (): boolean => this.#books.get(bookId) === watched && watched.book === book
    const fed = this.#fed.get(groupId) ?? 0
    try {
      let after: OrderPlace | undefined
      for (let isFirst = true, isEnd = false; !isEnd; isFirst = false) {
        const given = after === undefined ? {} : { after }
        const page = await this.#context.cluster.read(reads.orders, { bookId, limit: pageOrders, ...given })
        if (!isCurrent()) return
        if (page === undefined) {
          this.#refuse(watched)
          return
        }
        isEnd = page.isEnd
        const last = page.orders.at(-1)
        after = last && placeOf(last)
        // The node that served the read may be behind the feed, and the events in between would never arrive.
        const isStale = isFirst && page.position < fed
        if (!isStale && book.add({ ...page, orders: page.orders.map(restingOrder) }, isEnd)) continue
        await this.#context.sleep(retryMs)
        if (isCurrent()) this.#readAgain(watched)
        return
      }
      this.#goLive(watched)
    } catch (error) {
      if (isCurrent()) await this.#failed(watched, error)
    }
  }

  /** Sends the error to watchers who await a response. The others wait for a retry, if one is possible. */
  async #failed(watched: Watched, error: unknown): Promise<void> {
    const mayRepeat = error instanceof ClusterError && error.retryable
    for (const [session, watcher] of [...watched.watchers]) {
      const [replyTo, ...others] = watcher.asked
      if (replyTo === undefined && mayRepeat) continue
      watcher.asked = others
      this.unsubscribe(session, watched.id)
      this.#context.readFailed(session, replyTo, error)
    }
    if (watched.watchers.size === 0) {
      this.#books.delete(watched.id)
      return
    }
    await this.#context.sleep(retryMs)
    if (this.#books.get(watched.id) === watched) this.#readAgain(watched)
  }

  #readAgain(watched: Watched): void {
    watched.book = new OrderBook()
    watched.isLive = false
    void this.#read(watched)
  }

  #refuse({ id, watchers }: Watched): void {
    this.#books.delete(id)
    for (const [session, { asked }] of watchers) {
      if (session.books.delete(id)) session.memory.release(memoryCosts.follower)
      for (const replyTo of asked)
        refuse(session, replyTo, { code: 'book_not_found', message: 'there is no such book' })
    }
  }

  /** Sends a snapshot to all watchers once the loaded book is consistent. */
  #goLive(watched: Watched): void {
    const { book, shown, watchers } = watched
    if (watched.isLive || !book.isReady) return
    watched.isLive = true
    watched.trades = []
    for (const [depth, one] of shown) Object.assign(one, topOf(book, depth))
    for (const watcher of watchers.values()) watcher.changes = -1
    watched.isDue = true
    this.#publish(watched)
  }

  /** Sends any pending responses, then a snapshot of the levels as of the last sweep. */
  #show({ id: bookId, shown }: Watched, session: SocketSession, watcher: Watcher): void {
    const { asked, depth } = watcher
    const mark = watcher.isConfirmed ? {} : ({ possiblyStale: true } as const)
    for (const replyTo of asked)
      session.send(encodeServerFrame({ type: 'book_subscribed', replyTo, bookId, depth, ...mark }))
    watcher.asked = []
    watcher.isBehind = false
    const { asks, bids, changes, lastPrice, phase, seq } = shown.get(depth) as Shown
    watcher.changes = changes
    const serverTime = this.#context.nowMs()
    const of = { bookId, depth, seq, serverTime, phase, lastPrice, checksum: checksumOf(bids, asks) }
    session.send(encodeServerFrame({ type: 'book_snapshot', ...of, bids: copyOf(bids), asks: copyOf(asks) }))
  }

  /** Starts a sweep that sends pending changes to the watchers, unless one is running. */
  #publish(watched: Watched): void {
    if (!watched.isDue || watched.isSwept) return
    watched.isSwept = true
    this.#context.sweeps.add(this.#sweep(watched))
  }

  *#sweep(watched: Watched): IncrementalTask {
    try {
      while (watched.isDue && watched.isLive) {
        watched.isDue = false
        for (const [depth, shown] of watched.shown) this.#change(watched, depth, shown)
        watched.trades = []
        watched.hasNewPhase = false
        yield socketCost * watched.shown.size
        for (const [session, watcher] of watched.watchers) yield this.#bring(watched, session, watcher)
      }
    } finally {
      watched.isDue = false
      watched.isSwept = false
    }
  }

  /** Sends a watcher the snapshot or change that it lacks. Returns the cost, in the units of task-scheduler.ts. */
  #bring(watched: Watched, session: SocketSession, watcher: Watcher): number {
    const { change, changes } = watched.shown.get(watcher.depth) as Shown
    if (!watched.isLive || watcher.changes === changes) return 1
    if (watcher.changes === -1) {
      this.#show(watched, session, watcher)
      return socketCost + watcher.depth
    }
    if (watcher.isBehind) return 1
    watcher.changes = changes
    session.send(change as EncodedFrame)
    if (session.queuedBytes >= flushedBytes) {
      watcher.isBehind = !session.makeRoom()
    }
    return socketCost + 1
  }

  /** Updates one depth from the book, and encodes its change frame. */
  #change(watched: Watched, depth: number, shown: Shown): void {
    const { book, hasNewPhase, id: bookId } = watched
    const trades = watched.trades.slice(-tradesMax)
    const after = topOf(book, depth)
    const bids = copyOf(changesOf(shown.bids, after.bids))
    const asks = copyOf(changesOf(shown.asks, after.asks))
    Object.assign(shown, after)
    if (bids.length + asks.length + trades.length === 0 && !hasNewPhase) return
    shown.changes += 1
    const serverTime = this.#context.nowMs()
    shown.change = encodeServerFrame({
      type: 'book_changed',
      bookId,
      depth,
      seq: book.seq,
      serverTime,
      bids,
      asks,
      trades,
      ...(hasNewPhase && { phase: book.phase }),
      ...(shown.changes % changesPerChecksum === 0 && { checksum: checksumOf(after.bids, after.asks) }),
    })
  }
}

const topOf = (book: OrderBook, depth: number): Top => ({
  lastPrice: book.lastPrice,
  phase: book.phase,
  seq: book.seq,
  bids: book.levels('buy', depth),
  asks: book.levels('sell', depth),
})

/** Depths that nobody watches any more are not computed. */
function forgetDepth({ shown }: Watched, depth: number): void {
  const one = shown.get(depth)
  if (one !== undefined && --one.watchers === 0) shown.delete(depth)
}

const copyOf = (levels: Levels): [number, number][] => levels.map(([price, quantity]) => [price, quantity])
