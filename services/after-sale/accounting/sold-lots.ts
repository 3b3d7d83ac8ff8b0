/** Reads a sold lot from the books, and puts its purchases into the terms of an order. */
import type { AuctionId } from '../../../protocol/ids.ts'
import { readPurchases } from '../../../server/index.ts'
import {
  bookIdOfAuction,
  bookIdOfRecord,
  type Cluster,
  reads,
  type SoldLotView,
} from '../../../state-cluster/index.ts'
import type { NamedOrder } from '../books/books.ts'
import { orderIdOf } from '../orders/bridge.ts'
import type { Amendment } from '../schema/events.ts'

export type LotPurchase = SoldLotView['purchases'][number]

export const findBook = (recordId: string): string => bookIdOfRecord(recordId) as string

/**
 * Finds the id of the purchase with which an order began, since a restore may forget its replacements. An older order has no
 * purchase id, so it is matched by recomputing order ids from the lot's purchases.
 */
export async function findFirstPurchaseId(
  cluster: Cluster,
  { order, orderId }: NamedOrder,
): Promise<string | undefined> {
  if (order.purchaseId !== undefined) return order.firstPurchaseId ?? order.purchaseId
  const auctionId = order.auctionId as AuctionId
  // Before sales existed, an ordinary auction could have an id like a lot's.
  for (const bookId of new Set([bookIdOfAuction(auctionId), auctionId])) {
    const purchases = await readPurchases(cluster, { bookId, auctionId })
    const found = purchases.find((one) => orderIdOf({ ...one, buyerId: one.bidderId }) === orderId)
    if (found !== undefined) return found.id
  }
  return undefined
}

/** For the lot's purchases and payments. Its clearance needs `readClearedLot`. */
export function readSoldLot(cluster: Cluster, purchaseId: string): Promise<SoldLotView | undefined> {
  return cluster.read(reads.soldLot, { bookId: findBook(purchaseId), purchaseId, withPosition: false })
}

export function toAmendment(purchase: LotPurchase, firstPurchaseId: string): Amendment {
  const { fee, id, payeeId, payerId, premium, price, quantity, tax, total } = purchase
  return {
    purchaseId: id,
    firstPurchaseId,
    buyerId: payerId,
    sellerId: payeeId,
    hammer: price,
    premium,
    tax,
    fee,
    total,
    quantity,
  }
}
