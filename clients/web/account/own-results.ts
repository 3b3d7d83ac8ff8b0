/** Reads the results of the reader's bids from the account's events and purchases. Source: docs/reference/protocol.md, "Streams". */
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import type { HouseHttp } from '../../core/index.ts'
import { readAccountEvents } from '../auction/account-events.ts'
import { noteResult, type OwnResult } from '../auction/own-mark.ts'
import { applyPurchases, readOwnPurchases } from '../invoices/own-purchases.ts'

/** The results in one sale or in all, ordered by the time of their last change, oldest first. */
export async function readResults(
  http: HouseHttp,
  buyerId: string,
  scope: { readonly saleId?: SaleId } = {},
): Promise<readonly OwnResult[]> {
  const [events, purchases] = await Promise.all([
    readAccountEvents(http, scope),
    readOwnPurchases(http, buyerId, scope),
  ])

  const results = new Map<AuctionId, OwnResult>()
  for (const event of events) noteResult(results, event)
  applyPurchases(results, purchases)
  return [...results.values()]
}
