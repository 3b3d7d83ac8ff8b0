/** Passes the marks of staff to the after-sale services, for one order or for a buyer's lots. Source: docs/internals/spec.md AFTER30. */
import { chunk, uniq } from 'es-toolkit'
import type {
  MarkedOrdersBody,
  MarkOutcome,
  OrderMarkRequest,
  OrdersMarkRequest,
  SaleOrderBody,
} from '../../../protocol/office/after-sale.ts'
import { holdReasons, type OrderMark } from '../../../protocol/office/order-marks.ts'
import type { Verdict } from '../../engine/access/rules.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import { identityOf, invalid } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { type OrderDesk, readNamedOrders } from './order-desk.ts'
import { recordPacking } from './packed-address.ts'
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

function refuseFields({ addressVersion, sendAgain, status }: OrderMarkRequest): Verdict {
  if (addressVersion !== undefined && status !== 'packed')
    return invalid('addressVersion goes only with packed')
  if (sendAgain && status !== 'returned' && status !== 'failed')
    return invalid('sendAgain goes only with returned or failed')
  return undefined
}

/** Confirming an address is no step of the order, so it goes straight to the books. */
async function applyMark(
  desk: OrderDesk,
  call: Call,
  order: SaleOrderBody,
  mark: OrderMarkRequest,
): Promise<MarkOutcome | undefined> {
  const { addressVersion, hold, id, purchaseId } = order
  const by = subjectOf(identityOf(call))
  if (mark.addressVersion === undefined || addressVersion === undefined || purchaseId === undefined)
    return await desk.mark({ ...mark, id, by })
  if (mark.addressVersion !== addressVersion)
    return { conflict: 'the address has changed again, so open the order again' }
  // A request that waits for the address goes out again as soon as that is confirmed, whatever the books say.
  if (hold !== undefined && hold !== 'address')
    return { conflict: `the lot may not leave, because ${holdReasons[hold]}` }

  await recordPacking(call.cluster, { purchaseId, addressVersion, by })
  const confirmed = await desk.order(id)
  return confirmed && { order: confirmed }
}

export async function markOrder(desk: OrderDesk, call: Call, mark: OrderMarkRequest): Promise<HttpAnswer> {
  const { id = '' } = call.params
  const orders = await readNamedOrders(desk, [id])
  if (orders === undefined) return noOrderAnswer()
  const refusal = (await refuseMarks(call, orders, mark.status)) ?? refuseFields(mark)
  if (refusal !== undefined) return refusal

  const outcome = await applyMark(desk, call, orders[0] as SaleOrderBody, mark)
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
  const refusal =
    (await refuseMarks(call, orders, mark.status)) ?? refuseSeveralBuyers(orders) ?? refuseFields(mark)
  if (refusal !== undefined) return refusal

  const marked: SaleOrderBody[] = []
  const refused: MarkedOrdersBody['refused'][number][] = []
  for (const batch of chunk(orders, marksInFlightMax)) {
    const outcomes = await Promise.all(batch.map((order) => applyMark(desk, call, order, mark)))
    for (const [at, { id }] of batch.entries()) {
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
