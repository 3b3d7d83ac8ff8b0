/**
 * Feeds the after-sale services with the cluster's completed sales and the buyers' charges.
 *
 * Each group has its own part of the `sales` stream, and the cursor has a position in each. After a restore
 * the stream is read again from the start, and the same sales map to the same orders.
 *
 * Source: docs/reference/protocol.md, "Streams" and "Sales".
 */

import type { Logger } from '../../lib/runtime/logger.ts'
import { chargesOn, noCharges } from '../../protocol/charges.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { lotOfId } from '../../protocol/lots.ts'
import { type Place, readCursor, writeCursor } from '../../protocol/streams.ts'
import type { Sale, SalesSource } from '../../services/after-sale/index.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'

const eventsPerPage = 1_000

export function salesSource(cluster: Cluster, logger: Logger): SalesSource {
  return {
    async read(cursor) {
      const places = [...((cursor && readCursor(cursor)) || [])]
      const sales: Sale[] = []
      for (const [at, groupId] of cluster.groups.entries()) {
        const place: Place = places[at] ?? { timeline: 0, position: 0 }
        const after = {
          groupId,
          kind: 'sales',
          key: '',
          after: place.position,
          limit: eventsPerPage,
        } as const
        let page = await cluster.read(reads.stream, after)
        if (page === undefined || (place.position > 0 && place.timeline !== page.timeline)) {
          logger.warn('after_sale_reads_again', { groupId, reason: 'the house was restored' })
          page = await cluster.read(reads.stream, { ...after, after: 0 })
        }
        if (page === undefined) continue
        for (const { event } of page.events) {
          if (event.type !== 'sale_made' && event.type !== 'sale_undone') continue
          const { atMs, auctionId, currency, epoch, hammerPrice, sellerId, seq, winnerId } = event
          const quantity = event.type === 'sale_made' ? (event.quantity ?? 1) : 1
          sales.push({
            kind: event.type === 'sale_made' ? 'made' : 'undone',
            ...{ auctionId, seq, epoch, atMs, sellerId, currency, quantity },
            buyerId: winnerId,
            hammer: hammerPrice,
            charges: await chargesOf(cluster, auctionId),
          })
        }
        const isEnd = page.events.length < eventsPerPage
        const position = isEnd ? page.end : (page.events.at(-1)?.position ?? page.end)
        places[at] = { timeline: page.timeline, position }
      }
      return { sales, cursor: writeCursor(places) }
    },
  }
}

/** The charges of the lot's sale, with the lot's own fee. An auction outside a sale has none. */
async function chargesOf(cluster: Cluster, auctionId: AuctionId) {
  const lot = lotOfId(auctionId)
  const sale = lot && (await cluster.read(reads.sale, { saleId: lot.saleId }))
  if (sale === undefined) return noCharges
  const view = await cluster.read(reads.auction, { auctionId })
  return chargesOn(sale.terms.charges, view?.lotFee)
}
