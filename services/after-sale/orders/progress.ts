/** Works out how far an order is and what it waits for, from its events and from the books. Pure. */
import { awaitsMoney, type LotHold, type OrderWait } from '../../../protocol/office/order-marks.ts'
import { findAddressToConfirm, type PurchaseState, type Standing } from '../books/books.ts'
import { hasHeard } from '../books/replies.ts'
import type { OrderRow } from '../kit/tables.ts'

type Progress = Pick<OrderRow, 'state' | 'path'>

export const isCollected = ({ path }: Progress): boolean =>
  path.findLast(([source]) => source === 'books')?.[2] === 'LotCollected'

/** The state that people see. */
export function nameState(order: Progress): string {
  const { state } = order
  if (isCollected(order) && state !== 'cancelled' && !hasHeard(order, 'SaleUndone')) return 'delivered'
  return state === 'paid' && hasHeard(order, 'PaymentDeferred') ? 'released' : state
}

const nextSteps: Readonly<Record<string, OrderWait>> = {
  created: 'payment',
  paid: 'packing',
  released: 'packing',
  prepared: 'delivery',
}

/** Why the books keep back a lot that has not left. */
export function findHold(order: Progress, standing: Standing): LotHold | undefined {
  if (!('purchaseId' in standing) || nextSteps[nameState(order)] === undefined) return undefined
  const { isHandedOver, keptFor, shipment } = standing
  if (shipment === 'with_carrier') return findAddressToConfirm(standing) === undefined ? undefined : 'address'
  return isHandedOver ? undefined : keptFor
}

/** Undefined if the order has ended. */
export function findWait(order: Progress, hold: LotHold | undefined): OrderWait | undefined {
  const state = nameState(order)
  if (state === 'returning' || (state === 'delivered' && hasHeard(order, 'SaleUndone'))) return 'person'
  if (hold !== undefined) return awaitsMoney(hold) ? 'payment' : 'person'
  return nextSteps[state]
}

/** The changes in the books that staff must hear of, because they came after the lot had left. */
export const lateChanges = {
  unpaid: 'the lot has left, and is no longer paid in full. Collect the invoice, or retry to dismiss this',
  disputed:
    'the lot has left, and the bank has taken back a payment of its buyer. Collect the debt, or retry to dismiss this',
  void: 'the sale was undone, but the lot is with the carrier. Ask the carrier to bring it back, or retry to dismiss this',
  collected:
    'the lot was collected at the desk after the carrier had been asked for it. Check with the carrier, then retry to dismiss this',
} as const
export type LateChange = keyof typeof lateChanges

export function findLateChange(
  order: Progress,
  standing: PurchaseState,
  known: LateChange | undefined,
): LateChange | undefined {
  const { hold, isHandedOver, isReleased, isSuperseded, lateDebt, shipment, status } = standing
  if (order.state === 'cancelled' || isSuperseded) return undefined
  const isDelivered = order.state === 'delivered'
  const isWithCarrier = shipment === 'with_carrier'

  // Payments parks an undone sale whose buyer has the lot.
  if (status === 'void') return isWithCarrier && !isDelivered ? 'void' : undefined
  const hasLeft = isDelivered || isWithCarrier || isHandedOver
  if (hasLeft && hold === 'unpaid' && !isReleased && hasHeard(order, 'PaymentTaken')) return 'unpaid'
  if (hasLeft && lateDebt !== undefined) return lateDebt
  return (isWithCarrier && isHandedOver) || (isDelivered && known === 'collected') ? 'collected' : undefined
}
