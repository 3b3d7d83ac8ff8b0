/**
 * Computes one-minute candles (open, high, low, close) of order books from their events.
 *
 * The first request for a book reads its recent history, and later requests continue from there, so each
 * event is read once. Concurrent requests share one read. A minute whose start was not read is left out.
 * Source: docs/guides/exchange.md, "Market data"; docs/internals/spec.md TRADER5.
 */
import { addTrade, type Candle } from '../../../protocol/exchange/candles.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { type Cluster, reads } from '../../../state-cluster/engine.ts'

/** The number of events per read. */
const pageEvents = 1_000
/**
 * Events of the group that are read when a book's candles are first built. Older trades are only in the book's stream.
 */
const historyEventsMax = 200_000
const minuteMs = 60_000

interface Series {
  timeline: number
  position: number
  /** The start of the first minute that was read completely. Earlier trades are ignored. */
  wholeFromMs: number | undefined
  readonly candles: Candle[]
  reading: Promise<void> | undefined
}

export class Candles {
  readonly #cluster: Pick<Cluster, 'groupOf' | 'read'>
  readonly #historyEvents: number
  readonly #books = new Map<string, Series>()

  constructor(cluster: Pick<Cluster, 'groupOf' | 'read'>, historyEvents = historyEventsMax) {
    this.#cluster = cluster
    this.#historyEvents = historyEvents
  }

  /** Returns the latest candles of an existing book, at most 1,000. Rejects with `ClusterError`. */
  async of(bookId: string): Promise<readonly Candle[]> {
    const series = await this.#seriesOf(bookId)
    series.reading ??= this.#read(bookId, series).finally(() => {
      series.reading = undefined
    })
    await series.reading
    return series.candles
  }

  async #seriesOf(bookId: string): Promise<Series> {
    const groupId = this.#cluster.groupOf(bookId as AuctionId)
    const now = await this.#cluster.read(reads.stream, { groupId, kind: 'book', key: bookId, limit: 1 })
    const { end = 0, timeline = 0 } = now ?? {}
    const known = this.#books.get(bookId)
    // Start again if the cached series is too old, or if the cluster was restored from a backup.
    if (known?.timeline === timeline && known.position + this.#historyEvents >= end) return known
    const position = Math.max(0, end - this.#historyEvents)
    const wholeFromMs = position === 0 ? 0 : undefined
    const series: Series = { timeline, position, wholeFromMs, candles: [], reading: undefined }
    this.#books.set(bookId, series)
    return series
  }

  async #read(bookId: string, series: Series): Promise<void> {
    const groupId = this.#cluster.groupOf(bookId as AuctionId)
    const of = { groupId, kind: 'book', key: bookId, limit: pageEvents } as const
    for (;;) {
      const page = await this.#cluster.read(reads.stream, { ...of, after: series.position })
      // The node is lagging. The next request continues from here.
      if (page === undefined) return
      for (const { event, position } of page.events) {
        series.position = position
        series.wholeFromMs ??= event.atMs - (event.atMs % minuteMs) + minuteMs
        if (event.type === 'trade_made' && event.atMs >= series.wholeFromMs)
          addTrade(series.candles, event.atMs, event.price, event.quantity)
      }
      series.candles.splice(0, series.candles.length - pageLimitMax)
      if (page.events.length === pageEvents) continue
      series.position = page.end
      return
    }
  }
}
