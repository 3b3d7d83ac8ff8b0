/** Measures the money that a mark on an order moves, for its audit event. Source: docs/internals/spec.md PERMIT9. */
import type { MarkedOrdersBody } from '../../../protocol/office/after-sale.ts'
import { findAwaitedMark } from '../../../protocol/office/order-marks.ts'
import { idOf } from '../../engine/access/guards.ts'
import { listChanges, type Meter, type Reading } from '../../engine/access/meters.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'
import type { FindOrderDesk } from './order-desk.ts'

/** The marks that move money, and the field of an order that says how much. */
const movedFields = { paid: 'due', refunded: 'refundDue' } as const

/** A mark on several orders moves no money, but each sale that it reaches gets an event. */
const listMarkedSales: Reading = async (response) => {
  const homes = (response as MarkedOrdersBody).orders.map(({ auctionId }) => findHomeId(auctionId))
  return [...new Set(homes)].map((home) => ({ home, amounts: [] }))
}

export function meterOrderMarks(desk: FindOrderDesk): Meter {
  return async (call, { orderIds, status }) => {
    if (orderIds !== undefined) return listMarkedSales
    if (status !== 'paid' && status !== 'refunded') return undefined

    // The handler reads the order too, and responds to a failure.
    const order = await desk?.()
      ?.order(idOf(call))
      .catch(() => undefined)
    const isRepeat = order !== undefined && findAwaitedMark(order)?.mark !== status
    if (isRepeat) return undefined

    // An order without a purchase has only its total.
    return async (response) => {
      const amount = order?.[movedFields[status]] ?? Number(response['total'])
      return [{ amounts: listChanges({}, { [status]: amount }) }]
    }
  }
}
