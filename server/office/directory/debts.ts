/**
 * Decides whether a person owes anything, which is what delays an erasure.
 *
 * The books decide: a purchase is owed until its invoice is settled, or its after-sale order is cancelled. An order that has yet to
 * reach the person's address counts too. Until the books are ready,
 * a lot of a sale counts unless its order is paid or cancelled, and an auction outside a sale counts only through its order.
 */

import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type Cluster, type Debt, reads } from '../../../state-cluster/index.ts'
import { readReadiness } from '../billing-readiness.ts'
import { type HeldPaddle, readHeldPaddles, readOwnBids } from './account-use.ts'
import type { ResolvedPerson } from './resolved-person.ts'

interface OrderSource {
  orders(wanted: { readonly buyer: string; readonly limit: number }): Promise<readonly SaleOrderBody[]>
}

export interface DebtSources {
  readonly cluster: Cluster
  /** Absent: there are no after-sale services. It gives `undefined` while they start. */
  readonly orderDesk?: (() => OrderSource | undefined) | undefined
}

export interface Debts {
  readonly unpaid: {
    readonly sales: readonly SaleId[]
    readonly auctions?: readonly AuctionId[]
    readonly orders: readonly string[]
  }
  /** Also true while a bid could still win, or the orders cannot be read. It depends on hidden bids, so never show it. */
  readonly mayOwe: boolean
}

export const hasUnpaid = ({ unpaid: { auctions = [], orders, sales } }: Pick<Debts, 'unpaid'>): boolean =>
  sales.length + auctions.length + orders.length > 0

/** `bookId` is that of a sale, or of an auction outside a sale. */
export const owesIn = ({ unpaid: { auctions = [], sales } }: Debts, bookId: string): boolean =>
  [...sales, ...auctions].some((id) => id === bookId)

/** Rejects with `ClusterError`. */
export async function findDebts(sources: DebtSources, person: ResolvedPerson): Promise<Debts> {
  // Bids come first, so that a lot that closes meanwhile is seen as a bid, as a purchase, or as both.
  const paddles = await readPaddles(sources.cluster, person)
  const mayWinItem = await mayWinSingleItem(sources.cluster, person)

  const all: Debts[] = []
  // Merged ids come first, so that a debt which a merge is moving is seen at least once.
  for (const id of person.ids.toReversed()) {
    const own = paddles.filter(({ bidderId }) => bidderId === id)
    all.push(await findDebtsOfRecord(sources, id, own))
  }
  const gather = <Id>(pick: (unpaid: Debts['unpaid']) => readonly Id[]): Id[] => [
    ...new Set(all.flatMap(({ unpaid }) => pick(unpaid))),
  ]
  const auctions = gather((one) => one.auctions ?? [])
  return {
    unpaid: {
      sales: gather((one) => one.sales),
      ...(auctions.length > 0 && { auctions }),
      orders: gather((one) => one.orders),
    },
    mayOwe: mayWinItem || all.some(({ mayOwe }) => mayOwe),
  }
}

/** A single item has no paddle that counts its bids. A sealed bid has no standing yet, and may win too. */
async function mayWinSingleItem(cluster: Cluster, person: ResolvedPerson): Promise<boolean> {
  for (const bidderId of person.ids)
    for await (const { auction, you } of readOwnBids(cluster, bidderId))
      if (lotOfId(auction.id) === undefined && you.status !== 'outbid') return true
  return false
}

async function findDebtsOfRecord(
  sources: DebtSources,
  buyerId: SubjectId,
  paddles: readonly HeldPaddle[],
): Promise<Debts> {
  const { cluster } = sources
  const [read, { isReady }] = await Promise.all([readOrders(sources, buyerId), readReadiness(cluster)])
  // A lot that was reopened has several orders. The list begins with the latest, which is the one that counts.
  const orders = [...new Map((read ?? []).toReversed().map((order) => [order.auctionId, order])).values()]
  const owed = isReady
    ? await findInBooks(cluster, buyerId, orders)
    : { sales: findInPaddles(paddles, orders) }
  const open = new Set([
    ...orders.filter((order) => !isSettled(order)),
    ...(await listParcels(cluster, buyerId, read ?? [])),
  ])
  const unpaid = { ...owed, orders: Array.from(open, ({ id }) => id) }
  const mayWin = paddles.some(({ paddle }) => paddle.exposure > paddle.won)
  return { unpaid, mayOwe: hasUnpaid({ unpaid }) || mayWin || read === undefined }
}

export const awaitsDelivery = ({ state }: SaleOrderBody): boolean =>
  ['paid', 'released', 'prepared'].includes(state)

/** The orders that still need the buyer's postal address. */
async function listParcels(
  cluster: Cluster,
  buyerId: SubjectId,
  orders: readonly SaleOrderBody[],
): Promise<SaleOrderBody[]> {
  const waiting = orders.filter(awaitsDelivery)
  if (waiting.length === 0) return []
  const [buyer] = await cluster.read(reads.people, { ids: [buyerId], withRetained: true })
  return buyer?.postalAddress ? waiting : []
}

async function findInBooks(
  cluster: Cluster,
  personId: SubjectId,
  orders: readonly SaleOrderBody[],
): Promise<Omit<Debts['unpaid'], 'orders'>> {
  // A payment can bounce, so a paid order counts only if it is older than the books.
  const isOver = (order: SaleOrderBody): boolean =>
    order.purchaseId === undefined ? isSettled(order) : order.state === 'cancelled'
  const settled = new Set<string>(orders.filter(isOver).map(({ auctionId }) => auctionId))
  const debts: Debt[] = []
  for (const groupId of cluster.groups) {
    const pages = iteratePages((after: number = 0) =>
      cluster.read(reads.debtsOfPerson, { groupId, personId, after }),
    )
    for await (const page of pages) {
      debts.push(
        ...page.debts.filter(({ lots }) => lots.length === 0 || !lots.every((id) => settled.has(id))),
      )
    }
  }
  const idsOf = (kind: Debt['kind']): string[] =>
    debts.flatMap((one) => (one.kind === kind ? one.bookId : []))
  const auctions = idsOf('auction') as AuctionId[]
  return { sales: idsOf('sale') as SaleId[], ...(auctions.length > 0 && { auctions }) }
}

function findInPaddles(paddles: readonly HeldPaddle[], orders: readonly SaleOrderBody[]): SaleId[] {
  return paddles
    .filter(({ paddle, sale }) => {
      const own = orders.filter(({ auctionId }) => lotOfId(auctionId)?.saleId === sale.id)
      return !own.every(isSettled) || own.reduce((sum, order) => sum + order.hammerPrice, 0) < paddle.won
    })
    .map(({ sale }) => sale.id)
}

export function isSettled({ path, state }: SaleOrderBody): boolean {
  return (
    state === 'cancelled' ||
    state === 'delivered' ||
    path.some(({ event }) => event === 'PaymentTaken' || event === 'PaymentDeferred')
  )
}

/** The person's paddles in the published sales of all groups. */
export async function readPaddles(cluster: Cluster, person: ResolvedPerson): Promise<HeldPaddle[]> {
  return (await readHeldPaddles(cluster, person)).filter(({ sale }) => sale.stage !== 'draft')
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
