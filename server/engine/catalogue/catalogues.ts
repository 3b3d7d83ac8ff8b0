/** Keeps the indexes of the sales that guests are browsing. Source: docs/internals/spec.md ROOM1. */
import { LRUCache } from 'lru-cache'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import {
  type Cluster,
  type FeedBatch,
  findLotOfKey,
  keys,
  listPriceKeys,
  reads,
  type SaleView,
} from '../../../state-cluster/engine.ts'
import { type Caller, dependOnKeys } from '../dependencies.ts'
import { SaleIndex } from './sale-index.ts'

const indexedLots = 30_000
/** An index is rebuilt after this long, because removing old history changes lots without an event for each. */
const keptMs = 10 * 60_000

export class Catalogues {
  readonly #cluster: Cluster
  readonly #indexes = new LRUCache<string, SaleIndex>({
    maxSize: indexedLots,
    ttl: keptMs,
    ttlAutopurge: true,
  })
  readonly #drafts = new LRUCache<string, { readonly content: string; readonly index: SaleIndex }>({
    maxSize: indexedLots,
    ttl: keptMs,
    ttlAutopurge: true,
  })

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** A draft has no events and few readers, so its index is not kept. Rejects with `ClusterError`. */
  async read(sale: SaleView, caller?: Caller): Promise<SaleIndex> {
    if (caller !== undefined)
      dependOnKeys(caller, [...listPriceKeys(sale.id), ...(sale.stage === 'draft' ? [keys.moment] : [])])

    const kept = sale.stage === 'draft' ? undefined : this.#indexes.get(sale.id)
    const index = kept ?? new SaleIndex(this.#cluster, sale)
    if (kept === undefined && sale.stage !== 'draft')
      this.#indexes.set(sale.id, index, { size: sale.lots + 10 })
    await index.update(sale)
    return index
  }

  /**
   * Like `read`, for a caller that needs only the lots' texts. A draft's index is then kept until the draft changes, although
   * its times, which count from now, grow old.
   */
  async readTexts(sale: SaleView): Promise<SaleIndex> {
    if (sale.stage !== 'draft') return await this.read(sale)

    const content = `${sale.version} ${await this.#cluster.read(reads.draftsHash, { saleId: sale.id })}`
    const kept = this.#drafts.get(sale.id)
    if (kept?.content === content) return kept.index

    const index = await this.read(sale)
    this.#drafts.set(sale.id, { content, index }, { size: sale.lots + 10 })
    return index
  }

  deliver({ keys: touched }: FeedBatch): void {
    if (this.#indexes.size === 0) return
    if (touched.includes(keys.everything)) this.clear()

    for (const id of touched.map(findLotOfKey)) {
      const lot = id === undefined ? undefined : lotOfId(id)
      if (lot !== undefined) this.#indexes.peek(lot.saleId)?.markOutdated(id as AuctionId)
    }
  }

  /** Call when events may have been missed. */
  clear(): void {
    this.#indexes.clear()
  }
}
