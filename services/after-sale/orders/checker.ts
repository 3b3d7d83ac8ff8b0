/**
 * Compares an order with the books whenever either has changed.
 *
 *   books  ─ collected, or not after all ─►  order
 *   books  ◄─ delivered, or failed ────────  order
 *
 * It also notes what the order waits for (waits.ts). A check looks only at the present state, so repeating one is harmless. After a
 * restore or an upgrade, every order is checked again. Source: docs/internals/spec.md AFTER35, AFTER36.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import { isProviderAsked, nameEra, type OrderAccounting, type PurchaseState } from '../books/books.ts'
import { readStandingOf } from '../books/gate.ts'
import { hasHeard } from '../books/replies.ts'
import { texts } from '../kit/columns.ts'
import type { Migration } from '../kit/migrations.ts'
import type { Service } from '../kit/service.ts'
import type { Session } from '../kit/session.ts'
import { type OrderRow, readOrders } from '../kit/tables.ts'
import type { Envelope } from '../schema/events.ts'
import { findHold, findLateChange, findWait, isCollected } from './progress.ts'
import { replaceOrder, startNextOrder } from './replace-order.ts'
import { type KnownWait, readWaits, writeWaits } from './waits.ts'

/** `checked` has the place in the books' feed. An order can be in `unchecked` several times, so a change during its check is not lost. */
export const checkerTables: Migration = `
  create table unchecked (position bigint generated always as identity primary key, order_id text not null);
  create table checked (cursor text, era text);
  insert into checked values (null, null)`

const checksPerStep = 100

interface Parts {
  readonly orders: Pick<Service, 'reader' | 'receive' | 'isLeader'>
  readonly books: OrderAccounting
  readonly clock: Clock
}

/** Runs in the transaction that changes the orders. */
export async function noteUnchecked(
  session: Pick<Session, 'rows'>,
  orderIds: readonly string[],
): Promise<void> {
  if (orderIds.length > 0)
    await session.rows('insert into unchecked (order_id) select unnest($1::text[])', [
      texts(orderIds, String),
    ])
}

/** Checks some orders, and resolves with whether there may be more. */
export async function checkSome(parts: Parts): Promise<boolean> {
  const { clock, orders } = parts
  const { reader } = orders
  if (!orders.isLeader) return false
  await followFeed(parts)

  // The latest changes come first, so that the desk does not wait for a check of all past orders.
  const due = await reader.rows<{ readonly position: number; readonly id: string }>(
    'select position, order_id as id from unchecked join orders using (order_id) order by position desc limit $1',
    [checksPerStep],
  )
  if (due.length === 0) return false

  const ids = due.map(({ id }) => id)
  const known = await readWaits(reader, ids)
  const rows = await readOrders(reader, ids)
  const waits = await Promise.all(rows.map((row) => check(parts, row, known.get(row.orderId))))
  await writeWaits(reader, waits, clock.nowMs())
  await reader.rows('delete from unchecked where position = any($1)', [due.map(({ position }) => position)])
  return due.length === checksPerStep
}

async function followFeed({ books, orders: { reader } }: Parts): Promise<void> {
  const [place] = await reader.rows<{ readonly cursor: string | null; readonly era: string | null }>(
    'select cursor, era from checked',
  )
  const changes = await books.readChanges({ cursor: place?.cursor ?? undefined })
  const { cursor, lotIds } = changes
  const era = nameEra(changes)
  if (era === place?.era && cursor === place.cursor) return

  await reader.rows(
    `with moved as (update checked set cursor = $1, era = $2)
     insert into unchecked (order_id) select order_id from purchases where $3 or auction_id = any($4) order by number`,
    [cursor, era, era !== place?.era, lotIds],
  )
}

async function check(
  { books, clock, orders }: Parts,
  row: OrderRow,
  known: KnownWait | undefined,
): Promise<KnownWait> {
  const standing = await readStandingOf(books, row)
  const hold = findHold(row, standing)
  const wait = { orderId: row.orderId, waitsFor: findWait(row, hold), hold }
  if (!('purchaseId' in standing)) return wait

  if (standing.isDeliveryUndone) {
    if (row.state === 'delivered') await replaceOrder(orders, row, standing, clock.nowMs())
    return wait
  }

  // From here on, the books' news of the lot is about its next order.
  if (row.facts.settledOn === 'next_order') {
    await startNextOrder(orders, row, standing, clock.nowMs())
    return wait
  }

  const { payerId, purchaseId } = standing
  const status = findUnreported(row, standing)
  if (status !== undefined) await books.recordShipment({ purchaseId, payerId, status })

  const hasEnded = row.state === 'delivered' || row.state === 'cancelled' || standing.status === 'void'
  if (!hasEnded && row.parked === null && standing.isHandedOver !== isCollected(row))
    await orders.receive([toCollectionEvent(row, clock.nowMs())])
  return { ...wait, lateChange: findLateChange(row, standing, known?.lateChange), due: standing.due }
}

function findUnreported(row: OrderRow, standing: PurchaseState): 'delivered' | 'failed' | undefined {
  const { isSuperseded, shipment } = standing
  if (shipment === 'delivered') return undefined
  if (hasHeard(row, 'OrderDelivered')) return 'delivered'
  // The parcel may be that of the order which has taken over.
  const isOver = isSuperseded && row.state === 'cancelled'
  return isProviderAsked(standing) && hasHeard(row, 'DeliveryFailed') && !isOver ? 'failed' : undefined
}

function toCollectionEvent(row: OrderRow, atMs: number): Envelope {
  return {
    source: 'books',
    subject: row.orderId,
    number: row.path.filter(([source]) => source === 'books').length + 1,
    type: isCollected(row) ? 'CollectionUndone' : 'LotCollected',
    atMs,
    data: Buffer.from('{}'),
  }
}
