/** Keeps the indexes of the sales that guests are browsing. Source: docs/reference/spec.md ROOM1. */
import { LRUCache } from 'lru-cache'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotIdOf, lotOfId } from '../../../protocol/lots.ts'
import type { Cluster, FeedBatch, SaleView, StreamEvent } from '../../../state-cluster/index.ts'
import { SaleIndex } from './sale-index.ts'

const indexedLots = 30_000
/** An index is rebuilt after this long, because removing old history changes lots without an event for each. */
const keptMs = 10 * 60_000

function findObject(event: StreamEvent): string | undefined {
  if ('auctionId' in event) return event.auctionId
  if (event.type === 'lot_changed') return lotIdOf(event.saleId, event.number)
  return event.type === 'act_done' ? event.object : undefined
}

export class Catalogues {
  readonly #cluster: Pick<Cluster, 'read'>
  readonly #indexes = new LRUCache<string, SaleIndex>({
    maxSize: indexedLots,
    ttl: keptMs,
    ttlAutopurge: true,
  })

  constructor(cluster: Pick<Cluster, 'read'>) {
    this.#cluster = cluster
  }

  /** A draft has no events and few readers, so its index is not kept. Rejects with `ClusterError`. */
  async read(sale: SaleView): Promise<SaleIndex> {
    const kept = sale.stage === 'draft' ? undefined : this.#indexes.get(sale.id)
    const index = kept ?? new SaleIndex(this.#cluster, sale)
    if (kept === undefined && sale.stage !== 'draft')
      this.#indexes.set(sale.id, index, { size: sale.lots + 10 })
    await index.update(sale)
    return index
  }

  deliver({ events }: FeedBatch): void {
    if (this.#indexes.size === 0) return
    for (const event of events) {
      const id = findObject(event) ?? ''
      const lot = lotOfId(id)
      if (lot !== undefined) this.#indexes.peek(lot.saleId)?.markOutdated(id as AuctionId)
    }
  }

  /** Call when events may have been missed. */
  clear(): void {
    this.#indexes.clear()
  }
}
