/** Reads one order, or a page of the caller's orders. Source: docs/internals/spec.md AFTER11. */
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { SaleOrderBody, SaleOrdersBody, WantedOrders } from '../../../protocol/office/after-sale.ts'
import { may } from '../../engine/access/policy.ts'
import { hasRole } from '../../engine/auth/auth.ts'
import { actsAs, listOwnIds, subjectOf } from '../../engine/auth/caller.ts'
import { jsonAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import type { OrderDesk, Survey } from './order-desk.ts'
import { listWorkedSales } from './policy.ts'
import { presentOrders } from './present-orders.ts'

type ListCall = Call<HttpQueryOf<'saleOrders'>>

/** Only operators see why orders are parked. */
const surveyFor = async (desk: OrderDesk, call: Call): Promise<Survey | undefined> =>
  may(identityOf(call), 'orders.manage') ? await desk.survey() : undefined

function addParking(order: SaleOrderBody, survey: Survey | undefined): SaleOrderBody {
  const parkedReason = survey?.reasons.get(order.id)
  return parkedReason === undefined ? order : { ...order, waitsFor: 'person', parkedReason }
}

/** `undefined` if the order does not exist for the caller. */
export async function readOrder(desk: OrderDesk, call: Call, id: string): Promise<SaleOrderBody | undefined> {
  const order = await desk.order(id)
  return order && (await presentOrders(call, [addParking(order, await surveyFor(desk, call))]))[0]
}

/** Confines the query to the orders that the caller works, or else to their own purchases. */
async function confineQuery(call: ListCall): Promise<WantedOrders> {
  const reader = identityOf(call)
  const { counts, view, ...filters } = call.query
  const wanted = { ...filters, isForOffice: view === 'office', withCounts: counts === 'true' }
  if (may(reader, 'orders.manage') || actsAs(reader, filters.seller)) return wanted

  // Somebody who has a job in another's sale, and cannot bid, need not ask for the office's view.
  const sales = wanted.isForOffice || !hasRole(reader, 'bidder') ? await listWorkedSales(call) : []
  const jobs = sales.filter(({ sellerId }) => !actsAs(reader, sellerId))
  if (jobs.length > 0 || (wanted.isForOffice && hasRole(reader, 'seller')))
    return {
      ...wanted,
      staff: { id: subjectOf(reader), sales: jobs.map(({ id, sellerId }) => ({ id, sellerId })) },
    }

  const { buyer: _, ...others } = wanted
  return { ...others, buyers: listOwnIds(reader), withCounts: false }
}

export async function listOrders(desk: OrderDesk, call: ListCall): Promise<HttpAnswer> {
  const { limit, waitsFor } = call.query
  const survey = await surveyFor(desk, call)
  const wanted = await confineQuery(call)
  const showsWaits = survey !== undefined && (waitsFor !== undefined || wanted.withCounts === true)
  const request: WantedOrders = {
    ...wanted,
    ...(showsWaits && { parkedIds: [...survey.reasons.keys()] }),
    // A buyer's order can wait for something else in their view than in the books, so it is filtered only here.
    ...(wanted.buyers && waitsFor && { waitsFor: 'anything' }),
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
    const found = page.orders.map((order) => addParking(order, survey))
    orders.push(...(await presentOrders(call, found)).filter(isWanted))
  } while (page.next !== undefined && orders.length < limit)

  return jsonAnswer(200, {
    ...page,
    orders: orders.slice(0, limit),
    ...(showsWaits && { servicesDown: survey.servicesDown }),
  } satisfies SaleOrdersBody)
}
