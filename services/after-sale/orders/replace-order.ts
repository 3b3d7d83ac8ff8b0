/** Replaces an order whose simulated delivery was undone, or whose lot is sent again. Source: docs/internals/spec.md AFTER37, AFTER43. */
import { createHash } from 'node:crypto'
import type { PurchaseState } from '../books/books.ts'
import type { Service } from '../kit/service.ts'
import type { OrderRow } from '../kit/tables.ts'
import type { Envelope, Facts, Order } from '../schema/events.ts'
import { addListings, toListing } from './listings.ts'

/** An order has at most one successor. */
export const deriveNextId = (orderId: string): string =>
  createHash('sha256').update(`undone ${orderId}`).digest('hex').slice(0, 24)

/** Starts the order's successor, in the transaction of `endings`. A repeat changes nothing, and a void purchase gets none. */
export async function startNextOrder(
  orders: Pick<Service, 'receive'>,
  { facts, orderId }: OrderRow,
  { amendment, purchaseId, status }: PurchaseState,
  atMs: number,
  endings: readonly Envelope[] = [],
): Promise<void> {
  if (status === 'void') return await orders.receive(endings)

  const nextId = deriveNextId(orderId)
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
  await orders.receive([...endings, sale], (session) => addListings(session, [toListing(nextId, order)]))
}

/** A delivery is final for its order, so that order is cancelled, and the lot starts again under a new one. */
export async function replaceOrder(
  orders: Pick<Service, 'receive'>,
  row: OrderRow,
  standing: PurchaseState,
  atMs: number,
): Promise<void> {
  const cancellation: Envelope = {
    source: 'books',
    subject: row.orderId,
    number: row.path.filter(([source]) => source === 'books').length + 1,
    type: 'DeliveryUndone',
    atMs,
    data: encode({ reason: 'its delivery was only simulated' }),
  }
  await startNextOrder(orders, row, standing, atMs, [cancellation])
}

const encode = (facts: Facts): Uint8Array => Buffer.from(JSON.stringify(facts))
