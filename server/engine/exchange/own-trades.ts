/**
 * Finds a trader's latest trades in a book.
 *
 * A market maker's account may have thousands of other events between two trades. The first request searches
 * backwards, and later ones read only the events since then.
 * Source: docs/guides/exchange.md, "An account"; docs/internals/spec.md TRADER6.
 */
import { LRUCache } from 'lru-cache'
import type { OwnTradeBody } from '../../../protocol/exchange/exchange-answers.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../state-cluster/engine.ts'

/** The trades in a trader's list. Older ones are only in the account's stream. */
const listedTradesMax = 50
/** The reads of one search for trades. Each looks at 4,096 events, so a search covers about 200,000. */
const readsPerSearchMax = 50
/** Lists that a server remembers. The next request for a forgotten one searches again. */
const rememberedListsMax = 2_000

type TradePage = NonNullable<ReturnType<typeof reads.ownTrades.run>>

export class OwnTrades {
  readonly #lists = new LRUCache<string, TradePage>({ max: rememberedListsMax })

  /** Returns `undefined` if there is no such book. Rejects with `ClusterError`. */
  async list(
    cluster: Pick<Cluster, 'read'>,
    bookId: string,
    subject: SubjectId,
  ): Promise<OwnTradeBody[] | undefined> {
    const key = `${bookId} ${subject}`
    const known = this.#lists.get(key)
    const range = { bookId, subject, after: known?.end ?? 0 }
    const first = await cluster.read(reads.ownTrades, { ...range, limit: listedTradesMax })
    if (first === undefined) return undefined

    // After a restore from a backup, positions mean other events.
    if (known !== undefined && known.timeline !== first.timeline) {
      this.#lists.delete(key)
      return await this.list(cluster, bookId, subject)
    }

    const found = [...first.trades]
    let upTo = first.next
    for (
      let count = 1;
      upTo !== undefined && found.length < listedTradesMax && count < readsPerSearchMax;
      count++
    ) {
      const page = await cluster.read(reads.ownTrades, {
        ...range,
        upTo,
        limit: listedTradesMax - found.length,
      })
      found.push(...(page?.trades ?? []))
      upTo = page?.next
    }

    // The known trades follow only if the search has reached them, so that the list has no gap.
    const earlier = upTo === undefined ? (known?.trades ?? []) : []
    const trades = [...found, ...earlier]
      .filter(({ position }) => position > first.removed)
      .slice(0, listedTradesMax)
    this.#lists.set(key, { ...first, trades, end: Math.max(first.end, range.after) })
    return trades.map(formatTrade)
  }
}

function formatTrade(trade: TradePage['trades'][number]): OwnTradeBody {
  const { atMs: serverTime, fee, isBuy, isLater, isMaker, number, price, quantity, seq, session } = trade
  const side = isBuy ? 'buy' : 'sell'
  return { seq, serverTime, session, number, side, price, quantity, fee, isMaker, isLater }
}
