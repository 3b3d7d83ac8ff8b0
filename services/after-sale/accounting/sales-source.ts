/**
 * Feeds the after-sale services with the cluster's purchases and their voids.
 *
 * Each group has its own part of the `sales` stream, and the cursor has a position in each. After a restore
 * the stream is read again from the start, and the same sales map to the same orders.
 *
 * Source: docs/reference/protocol.md, "Streams" and "Sales".
 */

import type { Logger } from '../../../lib/runtime/logger.ts'
import { chargesOn } from '../../../protocol/sales/charges.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type Place, readCursor, writeCursor } from '../../../protocol/socket/streams.ts'
import { type Cluster, reads, reopenedReason, type StreamEvent } from '../../../state-cluster/index.ts'
import type { Sale, SalesSource } from '../orders/bridge.ts'
import type { Amendment } from '../schema/events.ts'
import { readSoldLot, toAmendment } from './sold-lots.ts'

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
          sales.push(await readSale(cluster, event))
        }
        const isEnd = page.events.length < eventsPerPage
        const position = isEnd ? page.end : (page.events.at(-1)?.position ?? page.end)
        places[at] = { timeline: page.timeline, position }
      }
      return { sales, cursor: writeCursor(places) }
    },
  }
}

type SaleEvent = Extract<StreamEvent, { readonly type: 'sale_made' | 'sale_undone' }>

/** One command voids a purchase and records its replacement, so the books know both when the first event is read. */
async function findReplacement(cluster: Cluster, purchaseId: string): Promise<Amendment | undefined> {
  const { purchases = [] } = (await readSoldLot(cluster, purchaseId)) ?? {}
  const next = purchases.find(({ replaces }) => replaces === purchaseId)
  return next && toAmendment(next, purchases[0]?.id ?? purchaseId)
}

async function readSale(cluster: Cluster, event: SaleEvent): Promise<Sale> {
  const { atMs, auctionId, currency, epoch, hammerPrice, payeeId, payerId, purchaseId, sellerId, seq } = event
  const sale = {
    auctionId,
    seq,
    epoch,
    atMs,
    sellerId,
    currency,
    purchaseId,
    payerId,
    payeeId,
    buyerId: event.winnerId,
    hammer: hammerPrice,
    quantity: 1,
  }
  if (event.type === 'sale_undone') {
    const purchase = purchaseId === undefined ? undefined : await cluster.read(reads.purchase, { purchaseId })
    const replacement = purchase && (await findReplacement(cluster, purchase.id))
    // The reason that staff gave is not for the buyer.
    const isReopened = (purchase?.voided?.reason ?? reopenedReason) === reopenedReason
    return {
      ...sale,
      kind: 'undone',
      replacement,
      reason: isReopened ? undefined : 'the purchase was voided',
    }
  }
  const { fee, premium, tax } = event.charged ?? { premium: 0, tax: 0, fee: 0 }
  const isKnown = premium !== undefined && tax !== undefined && fee !== undefined
  const made = {
    ...sale,
    kind: 'made',
    quantity: event.quantity ?? 1,
    charged: isKnown ? { premium, tax, fee } : undefined,
  } as const
  if (purchaseId !== undefined) return made

  // The event is from before invoices were switched on, so it names no payer and may have no charges.
  const view = await cluster.read(reads.auction, { auctionId })
  const lot = event.charged === undefined ? lotOfId(auctionId) : undefined
  const terms = lot && (await cluster.read(reads.sale, { saleId: lot.saleId }))?.terms
  return {
    ...made,
    ...(view?.format === 'reverse' && { payerId: sellerId, payeeId: event.winnerId }),
    ...(terms && { charged: undefined, charges: chargesOn(terms.charges, view?.lotFee) }),
  }
}
