/** HTTP calls that list purchases. `http.purchases` lists those of a sale. */
import type { PurchaseRecordsBody } from '../../../protocol/office/billing/purchases.ts'
import { callRoute } from '../api/call.ts'
import type { HouseHttp } from '../http/http.ts'

export type PurchaseQuery = { readonly include?: 'void'; readonly after?: string; readonly limit?: number }

/** Staff get all purchases of an auction or lot, and a winner gets their own. */
export const listAuctionPurchases = (
  http: HouseHttp,
  auctionId: string,
  query: PurchaseQuery = {},
): Promise<PurchaseRecordsBody> => callRoute(http, 'GET /auctions/:id/purchases', { id: auctionId, query })

/** For that person, or an operator. A page may be short without being the last. */
export const listBuyerPurchases = (
  http: HouseHttp,
  buyerId: string,
  query: PurchaseQuery = {},
): Promise<PurchaseRecordsBody> => callRoute(http, 'GET /buyers/:id/purchases', { id: buyerId, query })
