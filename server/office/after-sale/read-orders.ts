/** Reads one order, or a page of the caller's orders. Source: docs/internals/spec.md AFTER11. */
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { SaleOrderBody, SaleOrdersBody, WantedOrders } from '../../../protocol/office/after-sale.ts'
import { may } from '../../engine/access/policy.ts'
import { hasRole } from '../../engine/auth/auth.ts'
import { actsAs, listOwnIds, subjectOf } from '../../engine/auth/caller.ts'
import { jsonAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { resolvePerson } from '../directory/resolved-person.ts'
import type { OrderDesk, Survey } from './order-desk.ts'
import { listWorkedSales } from './policy.ts'
import { presentOrders } from './present-orders.ts'

type ListCall = Call<HttpQueryOf<'saleOrders'>>

/** A buyer's view does not show parking, so it costs no survey. */
const surveyFor = async (desk: OrderDesk, call: Call): Promise<Survey | undefined> =>
  may(identityOf(call), 'orders.manage') || hasRole(identityOf(call), 'seller')
    ? await desk.survey()
    : undefined

/** Takes an order as it was presented. All of its staff see that it is parked, but the reason can be about money. */
function addParking(order: SaleOrderBody, survey: Survey | undefined): SaleOrderBody {
  const parkedReason = order.allowed && survey?.reasons.get(order.id)
  if (parkedReason === undefined) return order
  return { ...order, waitsFor: 'person', ...(!order.amountsHidden && { parkedReason }) }
}

/** `undefined` if the order does not exist for the caller. */
export async function readOrder(desk: OrderDesk, call: Call, id: string): Promise<SaleOrderBody | undefined> {
  const found = await desk.order(id)
  const [order] = await presentOrders(call, found ? [found] : [])
  return order && addParking(order, await surveyFor(desk, call))
}

/** An order stays under the id that bought it, so a merged person's are under several. */
async function filterByBuyer(
  { cluster }: ListCall,
  buyer: SubjectId | undefined,
): Promise<Pick<WantedOrders, 'buyer' | 'buyers'>> {
  if (buyer === undefined) return {}
  const { ids } = await resolvePerson(cluster, buyer)
  return ids.length > 1 ? { buyers: ids } : { buyer }
}

/** Confines the query to the orders that the caller works, or else to their own purchases. */
async function confineQuery(call: ListCall): Promise<{ wanted: WantedOrders; isOfBuyer: boolean }> {
  const reader = identityOf(call)
  const { buyer, counts, view, ...filters } = call.query
  const wanted = {
    ...filters,
    ...(await filterByBuyer(call, buyer)),
    isForOffice: view === 'office',
    withCounts: counts === 'true',
  }
  if (may(reader, 'orders.manage') || actsAs(reader, filters.seller)) return { wanted, isOfBuyer: false }

  // Somebody who has a job in another's sale, and cannot bid, need not ask for the office's view.
  const sales = wanted.isForOffice || !hasRole(reader, 'bidder') ? await listWorkedSales(call) : []
  const jobs = sales.filter(({ sellerId }) => !actsAs(reader, sellerId))
  if (jobs.length > 0 || (wanted.isForOffice && hasRole(reader, 'seller'))) {
    const staff = { id: subjectOf(reader), sales: jobs.map(({ id, sellerId }) => ({ id, sellerId })) }
    return { wanted: { ...wanted, staff }, isOfBuyer: false }
  }

  const { buyer: _, ...others } = wanted
  return { wanted: { ...others, buyers: listOwnIds(reader), withCounts: false }, isOfBuyer: true }
}

export async function listOrders(desk: OrderDesk, call: ListCall): Promise<HttpAnswer> {
  const { limit, waitsFor } = call.query
  const { isOfBuyer, wanted } = await confineQuery(call)
  const survey = isOfBuyer ? undefined : await surveyFor(desk, call)
  const showsWaits = survey !== undefined && (waitsFor !== undefined || wanted.withCounts === true)
  const request: WantedOrders = {
    ...wanted,
    ...(showsWaits && { parkedIds: [...survey.reasons.keys()] }),
    // A buyer's order can wait for something else in their view than in the books, so it is filtered only here.
    ...(isOfBuyer && waitsFor && { waitsFor: 'anything' }),
  }
  const isWanted = (order: SaleOrderBody): boolean =>
    waitsFor === undefined ||
    (waitsFor === 'anything' ? order.waitsFor !== undefined : order.waitsFor === waitsFor)

  // Rows can drop out, and a program that knows no `next` takes a short page for the last.
  const orders: SaleOrderBody[] = []
  let page: SaleOrdersBody | undefined
  do {
    const rest = page?.next && { after: page.next, limit: limit - orders.length }
    page = await desk.orderPage({ ...request, ...rest })
    const shown = await presentOrders(call, page.orders)
    orders.push(...shown.map((order) => addParking(order, survey)).filter(isWanted))
  } while (page.next !== undefined && orders.length < limit)

  return jsonAnswer(200, {
    ...page,
    orders: orders.slice(0, limit),
    ...(showsWaits && may(identityOf(call), 'orders.manage') && { servicesDown: survey.servicesDown }),
  } satisfies SaleOrdersBody)
}
