/** Reads a sold lot from the books, and puts its purchases into the terms of an order. */
import type { Amendment } from '../../services/after-sale/index.ts'
import { bookIdOfRecord, type Cluster, reads, type SoldLotView } from '../../state-cluster/index.ts'

export type LotPurchase = SoldLotView['purchases'][number]

export function readSoldLot(
  cluster: Cluster,
  purchaseId: string,
  withPosition = false,
): Promise<SoldLotView | undefined> {
  return cluster.read(reads.soldLot, {
    bookId: bookIdOfRecord(purchaseId) as string,
    purchaseId,
    withPosition,
  })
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
