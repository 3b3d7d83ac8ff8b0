/** Measures the money that a mark on an order moves, for its audit event. Source: docs/internals/spec.md PERMIT9. */
import { findAwaitedMark } from '../../../protocol/office/order-marks.ts'
import { idOf } from '../../engine/access/guards.ts'
import { listChanges, type Meter } from '../../engine/access/meters.ts'
import type { OrderDesk } from './routes.ts'

/** The marks that move money, and the field of an order that says how much. */
const movedFields = { paid: 'due', refunded: 'refundDue' } as const

export function meterOrderMarks(desk: (() => OrderDesk | undefined) | undefined): Meter {
  return async (call, { status }) => {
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
