/** Puts a sold lot's clearance and money into the terms of one order. Source: docs/internals/spec.md AFTER24, AFTER34. */
import { toLotHold } from '../../../protocol/office/order-marks.ts'
import { findChangedAddress, readSavedCards } from '../../../server/index.ts'
import type { Cluster, SoldLotView } from '../../../state-cluster/index.ts'
import type { NamedOrder, Standing } from '../books/books.ts'
import { findBook, type LotPurchase, toAmendment } from './sold-lots.ts'

function nameStatus({ hold, refusal }: SoldLotView) {
  if (refusal === 'void') return 'void'
  if (hold === undefined) return 'paid'
  return hold === 'unpaid' ? 'due' : 'parked'
}

export async function describeStanding(
  cluster: Cluster,
  { isPacked, order, orderId }: NamedOrder & { readonly isPacked?: boolean },
  firstId: string,
  lot: SoldLotView,
): Promise<Standing> {
  const { due, handover, hold, invoiceId, isHandedOver, isRefundDue, isReleased, position, purchases } = lot
  const ids = purchases.map(({ id }) => id)
  const firstAt = ids.indexOf(firstId)
  const latest = purchases.at(-1) as LotPurchase
  const { hasConsent, id: purchaseId, payerId } = latest
  const amend = (purchase: LotPurchase) =>
    purchase.id === (order.purchaseId ?? firstId) ? undefined : toAmendment(purchase, firstId)

  const attempt = lot.attempts.at(-1)
  const charged = purchases.slice(firstAt).find(({ id }) => id === attempt?.purchaseId)
  const status = nameStatus(lot)
  const card =
    status === 'due'
      ? (await readSavedCards(cluster, findBook(purchaseId), [payerId])).get(payerId)
      : undefined
  const shipment = handover === undefined || handover === 'released' ? 'none' : handover

  const { isPickUpAsked, lateDebt, packedFor, repeatedOrderIds } = lot
  // Also for a void or collected lot, because the carrier's request outlasts both.
  const changedAddress = isPacked ? await findChangedAddress(cluster, payerId, packedFor) : undefined

  return {
    status,
    purchaseId,
    payerId,
    due,
    hasConsent,
    hold,
    isHandedOver,
    isRefundDue,
    isReleased,
    invoiceId,
    position,
    spare: lot.payments.reduce((sum, { spare }) => sum + spare, 0),
    title: latest.title,
    mayLeave: lot.refusal === undefined && changedAddress === undefined,
    keptFor: lot.refusal === undefined && changedAddress !== undefined ? 'address' : toLotHold(lot.refusal),
    changedAddress,
    isPickUpAsked,
    lateDebt,
    isSentAgain: repeatedOrderIds?.includes(orderId),
    ...(repeatedOrderIds && { wasPaidEarlier: true }),
    shipment,
    amendment: amend(latest),
    earlierIds: ids.slice(0, firstAt),
    laterIds: ids.slice(firstAt + 1),
    ...(lot.undoneOrderIds?.includes(orderId) && { isDeliveryUndone: true }),
    ...(charged && attempt?.kind === 'charge' && { attempt: { ...attempt, amendment: amend(charged) } }),
    ...(card && { card: { customerId: card.customerId, cardId: card.cardId, livemode: card.livemode } }),
  }
}
