/** HTTP calls for donations, fund-a-need appeals, fixed-price items, a sale's progress and its printed papers. */

import type { RequestId } from '../../../protocol/ids.ts'
import type {
  AppealBody,
  AppealRequest,
  DonationRequest,
  DonationsBody,
  GivingBody,
  GivingRequest,
  ItemOrderRequest,
  ItemOrdersBody,
  PapersBody,
  PledgeBody,
  PledgeMadeBody,
  ProgressBody,
  SaleItemBody,
  SaleItemRequest,
} from '../../../protocol/office/billing/giving.ts'
import type { PaperKind } from '../../../protocol/office/billing/giving-terms.ts'
import { buildPath, callRoute, type ReadPath } from '../api/call.ts'
import type { HouseHttp } from '../http/http.ts'

type Http = Pick<HouseHttp, 'get' | 'send'>

/** Staff get everybody's pledges unless they name a person. A guest gets only their own. */
export interface PledgeFilter {
  readonly bidderId?: string
  readonly after?: string
}

/** The sale's goal, appeals and fixed-price items. */
export function getGiving(http: Http, saleId: string): Promise<GivingBody> {
  return callRoute(http, 'GET /sales/:id/giving', { id: saleId })
}

export function setGiving(http: Http, saleId: string, request: GivingRequest): Promise<GivingBody> {
  return callRoute(http, 'PATCH /sales/:id/giving', { id: saleId, body: request })
}

export function getProgress(http: Http, saleId: string): Promise<ProgressBody> {
  return callRoute(http, 'GET /sales/:id/progress', { id: saleId })
}

/** Creates an appeal, or replaces the one with this id. Pass the same key when retrying a creation. */
export function saveAppeal(
  http: Http,
  saleId: string,
  request: AppealRequest,
  id?: string,
  key?: RequestId,
): Promise<AppealBody> {
  return id === undefined
    ? callRoute(http, 'POST /sales/:id/appeals', { id: saleId, body: request, idempotencyKey: key })
    : callRoute(http, 'PUT /sales/:id/appeals/:appealId', { id: saleId, appealId: id, body: request })
}

/** Fails while the appeal has pledges. */
export function removeAppeal(http: Http, saleId: string, id: string): Promise<void> {
  return callRoute(http, 'DELETE /sales/:id/appeals/:appealId', { id: saleId, appealId: id })
}

/** Creates a fixed-price item, or replaces the one with this id. Pass the same key when retrying a creation. */
export function saveItem(
  http: Http,
  saleId: string,
  request: SaleItemRequest,
  id?: string,
  key?: RequestId,
): Promise<SaleItemBody> {
  return id === undefined
    ? callRoute(http, 'POST /sales/:id/items', { id: saleId, body: request, idempotencyKey: key })
    : callRoute(http, 'PUT /sales/:id/items/:itemId', { id: saleId, itemId: id, body: request })
}

/** Fails while the item has orders. */
export function removeItem(http: Http, saleId: string, id: string): Promise<void> {
  return callRoute(http, 'DELETE /sales/:id/items/:itemId', { id: saleId, itemId: id })
}

/** Adds a donation to the giver's next invoice. Pass the same key when retrying. */
export function donate(
  http: Http,
  saleId: string,
  request: DonationRequest,
  key?: RequestId,
): Promise<PledgeMadeBody> {
  return callRoute(http, 'POST /sales/:id/donations', { id: saleId, body: request, idempotencyKey: key })
}

/** Adds units of an item to the buyer's next invoice. Pass the same key when retrying. */
export function orderItem(
  http: Http,
  saleId: string,
  request: ItemOrderRequest,
  key?: RequestId,
): Promise<PledgeMadeBody> {
  return callRoute(http, 'POST /sales/:id/item-orders', { id: saleId, body: request, idempotencyKey: key })
}

export function listDonations(http: Http, saleId: string, filter: PledgeFilter = {}): Promise<DonationsBody> {
  return callRoute(http, 'GET /sales/:id/donations', { id: saleId, query: filter })
}

export function listItemOrders(
  http: Http,
  saleId: string,
  filter: PledgeFilter = {},
): Promise<ItemOrdersBody> {
  return callRoute(http, 'GET /sales/:id/item-orders', { id: saleId, query: filter })
}

/** All donations and orders that the caller may see, oldest first. It follows every page. */
export async function listAllPledges(http: Http, saleId: string): Promise<PledgeBody[]> {
  const readAll = async (
    list: typeof listDonations | typeof listItemOrders,
    filter = {},
  ): Promise<PledgeBody[]> => {
    const page = await list(http, saleId, filter)
    const rest = page.next === undefined ? [] : await readAll(list, { after: page.next })
    return [...('orders' in page ? page.orders : page.donations), ...rest]
  }
  const lists = await Promise.all([readAll(listDonations), readAll(listItemOrders)])
  return lists.flat().sort((one, other) => one.at - other.at)
}

/** Cancels a donation or an order. Once it is invoiced only staff can, and the invoice gets a credit note. */
export function cancelPledge(
  http: Http,
  saleId: string,
  { id, kind }: Pick<PledgeBody, 'id' | 'kind'>,
): Promise<void> {
  return callRoute(http, `DELETE /sales/:id/${kind === 'item' ? 'item-orders' : 'donations'}/:pledgeId`, {
    id: saleId,
    pledgeId: id,
  })
}

/** The address that the QR codes lead to. */
export function getPapers(http: Http, saleId: string): Promise<PapersBody> {
  return callRoute(http, 'GET /sales/:id/papers', { id: saleId })
}

/** The path of a printed paper. */
export const paperPath = (saleId: string, kind: PaperKind): ReadPath =>
  buildPath('/sales/:id/papers/:kind', { id: saleId, kind })
