/**
 * Compares the invoices of each lot with its orders, and with what the payment provider really took and returned.
 *
 * It reads invoices through the API and orders from their database, and shares no code with the services.
 */

import { apiOf } from '../../clients/core/api/index.ts'
import { listAllInvoices } from '../../clients/core/billing/invoices.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { lotOfId } from '../../protocol/sales/lots.ts'
import type { Act, AuditedOrder } from './audit-orders.ts'

/** What the book of one lot says. */
export interface AuditedBook {
  readonly auctionId: string
  readonly purchases: readonly { readonly payerId: string; readonly status: string; readonly total: number }[]
  readonly invoices: readonly {
    readonly bidderId: string
    readonly paid: number
    readonly refunded: number
    readonly balance: number
  }[]
}

const readsAtOnce = 24

/** Issues the invoices that are still missing, and reads the books. */
export async function readBooks(operator: HouseHttp, auctionIds: readonly string[]): Promise<AuditedBook[]> {
  const left = [...auctionIds]
  const books: AuditedBook[] = []
  const work = async (): Promise<void> => {
    for (let auctionId = left.pop(); auctionId !== undefined; auctionId = left.pop()) {
      // Every sale in these tests has one lot.
      const book = lotOfId(auctionId as AuctionId)?.saleId ?? { auctionId }
      const body = { send: false }
      if (typeof book === 'string') await apiOf(operator).issueInvoices({ id: book, body })
      else await apiOf(operator).issueAuctionInvoices({ id: auctionId, body })
      const { purchases } = await apiOf(operator).listAuctionPurchases({
        id: auctionId,
        query: { include: 'void' },
      })
      books.push({ auctionId, purchases, invoices: await listAllInvoices(operator, book) })
    }
  }
  await Promise.all(Array.from({ length: readsAtOnce }, work))
  return books
}

const sum = (amounts: readonly number[]): number => amounts.reduce((total, one) => total + one, 0)

/** Returns the faults. There are none if every buyer has paid exactly for a live purchase that was delivered. */
export function auditInvoices(
  books: readonly AuditedBook[],
  orders: readonly AuditedOrder[],
  acts: readonly Act[],
): string[] {
  const kept = new Map<string, number>()
  for (const { amount, orderId, state } of acts)
    if (state === 'taking' || state === 'refunding')
      kept.set(orderId, (kept.get(orderId) ?? 0) + (state === 'taking' ? amount : -amount))
  const byLot = Map.groupBy(orders, (order) => order.auctionId)
  const faults: string[] = []
  for (const { auctionId, invoices, purchases } of books) {
    const ofLot = byLot.get(auctionId) ?? []
    for (const buyer of new Set([
      ...ofLot.map(({ buyerId }) => buyerId),
      ...purchases.map(({ payerId }) => payerId),
    ])) {
      const fault = (text: string): number => faults.push(`${auctionId}, buyer ${buyer}: ${text}`)
      const own = ofLot.filter(({ buyerId }) => buyerId === buyer)
      const billed = invoices.filter(({ bidderId }) => bidderId === buyer)
      const bought = purchases.filter(({ payerId }) => payerId === buyer)
      const owed = sum(bought.filter(({ status }) => status === 'live').map(({ total }) => total))
      const charged = sum(own.map(({ id }) => kept.get(id) ?? 0))
      const recorded = sum(billed.map(({ paid, refunded }) => paid - refunded))
      const balance = sum(billed.map((invoice) => invoice.balance))
      const delivered = own.filter(({ state }) => state === 'delivered').length
      if (own.length === 0) fault('a purchase has no order')
      if (bought.length === 0) fault('an order has no purchase')
      if (recorded !== charged) fault(`the provider kept ${charged}, the invoices say ${recorded}`)
      if (balance !== owed - charged) fault(`${owed - charged} is owed, the invoices say ${balance}`)
      if (delivered > (owed > 0 ? 1 : 0)) fault(`${delivered} orders are delivered, and ${owed} was bought`)
      else if (charged !== delivered * owed)
        fault(`the provider kept ${charged} for ${delivered} deliveries of ${owed}`)
    }
  }
  return faults
}
