/**
 * Decides whether a person owes anything, which is what delays an erasure.
 *
 * A lot of a sale is unpaid until its after-sale order is paid or cancelled. Without the after-sale services no payment is
 * recorded, so it stays unpaid until an operator finishes the erasure or the sale is removed. An auction outside a sale counts only
 * while it has an unpaid order.
 */
import type { SaleOrderBody } from '../../protocol/after-sale.ts'
import type { SaleId, SubjectId } from '../../protocol/ids.ts'
import { pageLimitMax } from '../../protocol/limits.ts'
import { lotOfId } from '../../protocol/lots.ts'
import { type Cluster, type PaddleView, reads, type SaleView } from '../../state-cluster/index.ts'

interface OrderSource {
  orders(wanted: { readonly buyer: string; readonly limit: number }): Promise<readonly SaleOrderBody[]>
}

export interface DebtSources {
  readonly cluster: Cluster
  /** Absent: there are no after-sale services. It gives `undefined` while they start. */
  readonly orderDesk?: (() => OrderSource | undefined) | undefined
}

export interface Debts {
  readonly unpaid: { readonly sales: readonly SaleId[]; readonly orders: readonly string[] }
  /** Also true while a bid could still win, or the orders cannot be read. It depends on hidden bids, so never show it. */
  readonly mayOwe: boolean
}

export const hasUnpaid = ({ unpaid }: Debts): boolean => unpaid.sales.length + unpaid.orders.length > 0

/** Rejects with `ClusterError`. */
export async function findDebts(sources: DebtSources, buyerId: SubjectId): Promise<Debts> {
  const [paddles, read] = await Promise.all([
    readPaddles(sources.cluster, buyerId),
    readOrders(sources, buyerId),
  ])
  // A lot that was reopened has several orders. The list begins with the latest, which is the one that counts.
  const orders = [...new Map((read ?? []).toReversed().map((order) => [order.auctionId, order])).values()]
  const sales = paddles
    .filter(({ paddle, sale }) => {
      const own = orders.filter(({ auctionId }) => lotOfId(auctionId)?.saleId === sale.id)
      return !own.every(isSettled) || own.reduce((sum, order) => sum + order.hammerPrice, 0) < paddle.won
    })
    .map(({ sale }) => sale.id)
  const unpaid = { sales, orders: orders.filter((order) => !isSettled(order)).map(({ id }) => id) }
  const mayWin = paddles.some(({ paddle }) => paddle.exposure > paddle.won)
  return { unpaid, mayOwe: sales.length + unpaid.orders.length > 0 || mayWin || read === undefined }
}

export function isSettled({ path, state }: SaleOrderBody): boolean {
  return state === 'cancelled' || path.some(({ event }) => event === 'PaymentTaken')
}

/** The person's paddles in the published sales of all groups. */
export async function readPaddles(
  cluster: Cluster,
  bidderId: SubjectId,
): Promise<{ readonly sale: SaleView; readonly paddle: PaddleView }[]> {
  const paddles = []
  for (const groupId of cluster.groups)
    for (let from = {}; ; ) {
      const page = await cluster.read(reads.paddlesOfBidder, {
        groupId,
        bidderId,
        limit: pageLimitMax,
        ...from,
      })
      paddles.push(...page.filter(({ sale }) => sale.stage !== 'draft'))
      if (page.length < pageLimitMax) break
      from = { after: page.at(-1)?.place }
    }
  return paddles
}

/** The person's latest `pageLimitMax` orders, the latest first. `undefined` if they cannot be read right now. */
export async function readOrders(
  { orderDesk }: DebtSources,
  buyer: SubjectId,
): Promise<readonly SaleOrderBody[] | undefined> {
  if (orderDesk === undefined) return []
  try {
    return await orderDesk()?.orders({ buyer, limit: pageLimitMax })
  } catch (error) {
    if ((error as { readonly retryable?: boolean }).retryable === true) return undefined
    throw error
  }
}
