/**
 * The services' side of the books: the rules that turn purchases into orders, and the orders' steps into records.
 *
 * Only the process that runs orders loads this folder, because it needs the server's code and a link to the cluster. The
 * services never import it. Source: docs/internals/spec.md AFTER23, AFTER24.
 */
import type { Cluster } from '../../../state-cluster/index.ts'
import type { OrderAccounting } from '../books/books.ts'
import type { LookUpDeliveries } from '../deliveries.ts'
import type { SalesSource } from '../orders/bridge.ts'
import type { UnpaidPolicy } from '../orders/unpaid.ts'
import { connectBooks } from './accounting.ts'
import { connectResale, type ResaleOptions } from './resale.ts'
import { salesSource } from './sales-source.ts'
import { readDeliveries } from './shipments.ts'
import { relist, underbidderOf } from './unpaid-lots.ts'

interface Accounting {
  readonly source: SalesSource
  readonly books: OrderAccounting
  readonly unpaid: UnpaidPolicy
  readonly lookUpDeliveries: LookUpDeliveries
}

export function connectAccounting(cluster: Cluster, options: ResaleOptions): Accounting {
  const { logger, relistMs, secondChanceMs } = options
  return {
    source: salesSource(cluster, logger),
    books: connectBooks(cluster),
    unpaid: {
      offerMs: secondChanceMs ?? 0,
      resale: connectResale(cluster, options),
      ...(secondChanceMs !== undefined && { underbidderOf: (order) => underbidderOf(cluster, order) }),
      ...(relistMs !== undefined && { relist: (order) => relist(cluster, order, relistMs, logger) }),
    },
    lookUpDeliveries: (buyerIds) => readDeliveries(cluster, buyerIds),
  }
}
