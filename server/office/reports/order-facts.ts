/** Adds what only the books know to the rows of the table `after-sale`: a lot's title, and a refund from its invoice. */
import { chunk, memoize } from 'es-toolkit'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import type { OrderRecord } from '../../../protocol/operating/export-tables.ts'
import {
  bookIdOfAuction,
  type Cluster,
  type InvoiceView,
  type PurchaseView,
  reads,
} from '../../../state-cluster/index.ts'

/** Rows whose books are read concurrently. More would crowd out other readers of the link. */
const rowsPerStep = 16

/** Money that moved to another invoice or sale is still with the auction house. */
const isGivenBack = ({ kind, method, status }: InvoiceView['payments'][number]): boolean =>
  kind === 'refund' && method !== 'credit' && method !== 'set_off' && status !== 'failed'

/** Whether an invoice of the order's lot gave money back between the order's creation and its end. */
async function wasRefunded(
  cluster: Cluster,
  { auction, settledAt = 0, time }: OrderRecord,
  { bookId, payerId }: PurchaseView,
): Promise<boolean> {
  const accounts = await cluster.read(reads.payerAccounts, { bookId, payerIds: [payerId] })
  return accounts
    .flatMap(({ invoices }) => invoices)
    .filter(({ lines }) => lines.some(({ auctionId }) => auctionId === auction))
    .flatMap(({ payments }) => payments)
    .some((payment) => isGivenBack(payment) && payment.at >= time && payment.at <= settledAt)
}

/** Rejects with `ClusterError`. */
export async function completeOrders(
  cluster: Cluster,
  records: readonly OrderRecord[],
): Promise<OrderRecord[]> {
  const readBook = memoize(async (bookId: string) => {
    const pages = iteratePages((after: number = 0) =>
      cluster.read(reads.bookPurchases, { bookId, after, limit: pageLimitMax }),
    )
    const byLot = new Map<string, PurchaseView[]>()
    for await (const { purchases } of pages)
      for (const one of purchases) byLot.getOrInsert(one.auctionId, []).push(one)
    return byLot
  })

  async function complete(record: OrderRecord): Promise<OrderRecord> {
    const { auction, buyer, settledAt } = record
    const purchases = (await readBook(bookIdOfAuction(auction as AuctionId))).get(auction) ?? []
    const own = purchases.find(({ bidderId }) => bidderId === buyer)
    // The order of a command has no purchase, and brings its own title.
    const titled = { ...record, title: (own ?? purchases[0])?.title ?? record.title }

    const isRefunded =
      settledAt !== undefined && own !== undefined && (await wasRefunded(cluster, record, own))
    return isRefunded ? { ...titled, status: 'refunded', refundedAt: settledAt } : titled
  }

  const completed: OrderRecord[] = []
  for (const some of chunk(records, rowsPerStep)) completed.push(...(await Promise.all(some.map(complete))))
  return completed
}
