import type { PledgeBody } from '../../../protocol/office/billing/giving.ts'
import type { PaperKind } from '../../../protocol/office/billing/giving-terms.ts'
import { buildPath, callRoute, type ReadPath } from '../api/call.ts'
import type { HouseHttp } from '../http/http.ts'

type Http = Pick<HouseHttp, 'get' | 'send'>

/** All donations and orders that the caller may see, oldest first. It follows every page. */
export async function listAllPledges(http: Http, saleId: string): Promise<PledgeBody[]> {
  const readAll = async (kind: 'donations' | 'item-orders', after?: string): Promise<PledgeBody[]> => {
    const page = await callRoute(http, `GET /sales/:id/${kind}`, { id: saleId, query: { after } })
    const rest = page.next === undefined ? [] : await readAll(kind, page.next)
    return [...('orders' in page ? page.orders : page.donations), ...rest]
  }
  const lists = await Promise.all([readAll('donations'), readAll('item-orders')])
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

/** The path of a printed paper. */
export const paperPath = (saleId: string, kind: PaperKind): ReadPath =>
  buildPath('/sales/:id/papers/:kind', { id: saleId, kind })
