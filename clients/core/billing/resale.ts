/** HTTP calls that change who buys a lot after it has ended: corrections, second chances, offers and relisting. */

import type { RequestId } from '../../../protocol/ids.ts'
import type {
  CorrectionRequest,
  MergeRequest,
  OfferRequest,
  PurchaseChangeBody,
  PurchaseOffer,
  PurchaseOffersBody,
  RelistedBody,
  RelistRequest,
  SecondChanceBody,
} from '../../../protocol/office/billing/resale.ts'
import { callRoute } from '../api/call.ts'
import type { HouseHttp } from '../http/http.ts'

/** Voids the purchase, and records a new one with the right buyer or price. */
export const correctPurchase = (
  http: HouseHttp,
  purchaseId: string,
  correction: CorrectionRequest,
  key?: RequestId,
): Promise<PurchaseChangeBody> =>
  callRoute(http, 'POST /purchases/:id/correction', { id: purchaseId, body: correction, idempotencyKey: key })

export const voidPurchase = (
  http: HouseHttp,
  purchaseId: string,
  reason: string,
  key?: RequestId,
): Promise<PurchaseChangeBody> =>
  callRoute(http, 'POST /purchases/:id/void', { id: purchaseId, body: { reason }, idempotencyKey: key })

/** Finds who would have won without the buyer of this purchase, and at what price. Changes nothing. */
export const findSecondChance = (http: HouseHttp, purchaseId: string): Promise<SecondChanceBody> =>
  callRoute(http, 'GET /purchases/:id/second-chance', { id: purchaseId })

export const makeOffer = (
  http: HouseHttp,
  auctionId: string,
  offer: OfferRequest,
  key?: RequestId,
): Promise<PurchaseOffer> =>
  callRoute(http, 'POST /auctions/:id/offers', { id: auctionId, body: offer, idempotencyKey: key })

export const listSaleOffers = (http: HouseHttp, saleId: string): Promise<PurchaseOffersBody> =>
  callRoute(http, 'GET /sales/:id/offers', { id: saleId })

export const listAuctionOffers = (http: HouseHttp, auctionId: string): Promise<PurchaseOffersBody> =>
  callRoute(http, 'GET /auctions/:id/offers', { id: auctionId })

export const listBuyerOffers = (http: HouseHttp, buyerId: string): Promise<PurchaseOffersBody> =>
  callRoute(http, 'GET /buyers/:id/offers', { id: buyerId })

export const answerOffer = (
  http: HouseHttp,
  offerId: string,
  accept: boolean,
  key?: RequestId,
): Promise<PurchaseOffer> =>
  callRoute(http, 'POST /offers/:id/answer', { id: offerId, body: { accept }, idempotencyKey: key })

export const withdrawOffer = (http: HouseHttp, offerId: string, key?: RequestId): Promise<PurchaseOffer> =>
  callRoute(http, 'DELETE /offers/:id', { id: offerId, idempotencyKey: key })

/** Puts an unsold lot up for auction again, under a new number in the same sale. */
export const relistAuction = (
  http: HouseHttp,
  auctionId: string,
  changes: RelistRequest = {},
  key?: RequestId,
): Promise<RelistedBody> =>
  callRoute(http, 'POST /auctions/:id/relist', { id: auctionId, body: changes, idempotencyKey: key })

/** Moves the purchases of a person who registered twice to one paddle. */
export const mergePaddles = (
  http: HouseHttp,
  saleId: string,
  merge: MergeRequest,
  key?: RequestId,
): Promise<PurchaseChangeBody> =>
  callRoute(http, 'POST /sales/:id/paddles/merge', { id: saleId, body: merge, idempotencyKey: key })

/** Sets whether a buyer pays tax in a sale, and corrects the purchases that the buyer has already made there. */
export const setTaxExempt = (
  http: HouseHttp,
  saleId: string,
  bidderId: string,
  taxExempt: boolean,
  key?: RequestId,
  options: { readonly reinvoice?: boolean } = {},
): Promise<unknown> =>
  callRoute(http, 'POST /sales/:id/paddles', {
    id: saleId,
    body: { bidderId, taxExempt, ...options },
    idempotencyKey: key,
  })
