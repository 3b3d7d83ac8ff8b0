/** Passes the marks of staff to the after-sale services, for one order or for a buyer's lots. Source: docs/internals/spec.md AFTER30. */
import { chunk, uniq } from 'es-toolkit'
import type {
  MarkedOrdersBody,
  OrderMarkRequest,
  OrdersMarkRequest,
  SaleOrderBody,
} from '../../../protocol/office/after-sale.ts'
import type { OrderMark } from '../../../protocol/office/order-marks.ts'
import type { Verdict } from '../../engine/access/rules.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { type OrderDesk, readNamedOrders } from './order-desk.ts'
import { refuseSeveralBuyers } from './parcels.ts'
import { createRightsReader, noOrderAnswer, refuseMark } from './policy.ts'
import { presentOrders } from './present-orders.ts'

/** The marks of one request that are in flight. Each polls its order until the order shows it. */
const marksInFlightMax = 20

async function refuseMarks(call: Call, orders: readonly SaleOrderBody[], mark: OrderMark): Promise<Verdict> {
  const readRights = createRightsReader(call)
  for (const order of orders) {
    const refusal = refuseMark(call, order, await readRights(order), mark)
    if (refusal !== undefined) return refusal
  }
  return undefined
}

export async function markOrder(desk: OrderDesk, call: Call, mark: OrderMarkRequest): Promise<HttpAnswer> {
  const { id = '' } = call.params
  const orders = await readNamedOrders(desk, [id])
  if (orders === undefined) return noOrderAnswer()
  const refusal = await refuseMarks(call, orders, mark.status)
  if (refusal !== undefined) return refusal

  const outcome = await desk.mark({ ...mark, id, by: subjectOf(identityOf(call)) })
  if (outcome === undefined) return noOrderAnswer()
  if ('conflict' in outcome) return problemAnswer('state_changed', { detail: outcome.conflict })
  const [order] = await presentOrders(call, [outcome.order])
  return order === undefined ? noOrderAnswer() : jsonAnswer(200, order)
}

/**
 * Marks nothing unless the caller may mark every order. After that each lot has its own clearance, so one that is held does not
 * stop the others. A mark can be repeated, so a request that was interrupted can be sent again.
 */
export async function markOrders(
  desk: OrderDesk,
  call: Call,
  { orderIds, ...mark }: OrdersMarkRequest,
): Promise<HttpAnswer> {
  const ids = uniq(orderIds)
  const orders = await readNamedOrders(desk, ids)
  if (orders === undefined) return noOrderAnswer()
  const refusal = (await refuseMarks(call, orders, mark.status)) ?? refuseSeveralBuyers(orders)
  if (refusal !== undefined) return refusal

  const by = subjectOf(identityOf(call))
  const marked: SaleOrderBody[] = []
  const refused: MarkedOrdersBody['refused'][number][] = []
  for (const batch of chunk(ids, marksInFlightMax)) {
    const outcomes = await Promise.all(batch.map((id) => desk.mark({ ...mark, id, by })))
    for (const [at, id] of batch.entries()) {
      const outcome = outcomes[at] ?? { conflict: 'there is no such order' }
      if ('order' in outcome) marked.push(outcome.order)
      else refused.push({ id, detail: outcome.conflict })
    }
  }

  const [first] = marked
  if (first === undefined)
    return problemAnswer('state_changed', { detail: uniq(refused.map(({ detail }) => detail)).join('; ') })
  return jsonAnswer(200, {
    buyerId: first.buyerId,
    orders: await presentOrders(call, marked),
    refused,
  } satisfies MarkedOrdersBody)
}
