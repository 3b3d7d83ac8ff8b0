/** Replaces an order whose simulated delivery was undone. Source: docs/internals/spec.md AFTER37. */
import { createHash } from 'node:crypto'
import type { PurchaseState } from '../books/books.ts'
import type { Service } from '../kit/service.ts'
import type { OrderRow } from '../kit/tables.ts'
import type { Envelope, Facts, Order } from '../schema/events.ts'
import { addListings, toListing } from './listings.ts'

/** A delivery is final for its order, so that order is cancelled, and the lot starts again under a new one. */
export async function replaceOrder(
  orders: Pick<Service, 'receive'>,
  { facts, orderId, path }: OrderRow,
  { amendment, purchaseId, status }: PurchaseState,
  atMs: number,
): Promise<void> {
  const cancellation: Envelope = {
    source: 'books',
    subject: orderId,
    number: path.filter(([source]) => source === 'books').length + 1,
    type: 'DeliveryUndone',
    atMs,
    data: encode({ reason: 'its delivery was only simulated' }),
  }
  if (status === 'void') return await orders.receive([cancellation])

  const nextId = createHash('sha256').update(`undone ${orderId}`).digest('hex').slice(0, 24)
  const {
    earlierOrderIds: _earlier,
    firstPurchaseId: _first,
    ...terms
  } = { ...(facts.order as Order), ...amendment }
  const order = { ...terms, purchaseId }
  const sale: Envelope = {
    source: 'sales',
    subject: nextId,
    number: 1,
    type: 'SaleMade',
    atMs,
    data: encode({ order }),
  }
  await orders.receive([cancellation, sale], (session) => addListings(session, [toListing(nextId, order)]))
}

const encode = (facts: Facts): Uint8Array => Buffer.from(JSON.stringify(facts))
