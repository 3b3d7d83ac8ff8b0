/** HTTP calls that copy and hide a sale, dispose of its unsold lots, and sell second ones. */
import type { PurchaseOffer } from '../../protocol/billing/resale.ts'
import type { LotsChangedBody, UnderbidsBody, UnsoldLotsBody } from '../../protocol/copies.ts'
import type { HttpRequestOf } from '../../protocol/http-bodies.ts'
import type { RequestId } from '../../protocol/ids.ts'
import type { SaleBody } from '../../protocol/sale-answers.ts'
import type { HouseHttp } from './http.ts'

const salePath = (saleId: string): string => `/sales/${encodeURIComponent(saleId)}`

export const copySale = (
  http: HouseHttp,
  saleId: string,
  request: HttpRequestOf<'copySale'>,
  key?: RequestId,
): Promise<SaleBody & Omit<LotsChangedBody, 'changed'>> =>
  http.send('POST', `${salePath(saleId)}/copy`, request, key)

export const hideSale = (http: HouseHttp, saleId: string, hidden: boolean): Promise<SaleBody> =>
  http.send('PUT', `${salePath(saleId)}/hidden`, { hidden })

export const listUnsoldLots = (http: HouseHttp, saleId: string): Promise<UnsoldLotsBody> =>
  http.get(`${salePath(saleId)}/unsold`)

export const moveLots = (
  http: HouseHttp,
  saleId: string,
  request: HttpRequestOf<'moveLots'>,
  key?: RequestId,
): Promise<LotsChangedBody> => http.send('POST', `${salePath(saleId)}/unsold/move`, request, key)

export const markLots = (
  http: HouseHttp,
  saleId: string,
  action: 'return' | 'restore',
  lots: readonly string[],
): Promise<LotsChangedBody> => http.send('POST', `${salePath(saleId)}/unsold/${action}`, { lots })

export const listUnderbids = (http: HouseHttp, saleId: string): Promise<UnderbidsBody> =>
  http.get(`${salePath(saleId)}/underbids`)

export const sellSecond = (
  http: HouseHttp,
  auctionId: string,
  request: HttpRequestOf<'sellSecond'>,
  key?: RequestId,
): Promise<PurchaseOffer> =>
  http.send('POST', `/auctions/${encodeURIComponent(auctionId)}/second`, request, key)
