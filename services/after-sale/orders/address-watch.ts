/**
 * Has a packed order checked again when its buyer's address changes, so that the office's list shows it under "Needs attention".
 *
 * No feed carries addresses, so this polls the versions. It stops no parcel itself: the gate and staff's marks ask afresh.
 * Source: docs/internals/spec.md AFTER42.
 */
import { chunk, uniq } from 'es-toolkit'
import type { OrderAccounting } from '../books/books.ts'
import type { Service } from '../kit/service.ts'
import { noteUnchecked } from './checker.ts'

const buyersPerRead = 500

/** Returns the function that looks once. */
export function watchAddresses(
  orders: Pick<Service, 'reader' | 'isLeader'>,
  books: OrderAccounting,
): () => Promise<boolean> {
  /** By order id. */
  let known = new Map<string, string | undefined>()

  return async () => {
    if (!orders.isLeader) return false
    const packed = await orders.reader.rows<{ readonly id: string; readonly buyerId: string }>(
      `select order_id as id, buyer_id as "buyerId" from waits join purchases using (order_id)
       where waits_for = 'delivery' or hold = 'address'`,
    )

    const versions = new Map<string, string | undefined>()
    for (const buyerIds of chunk(uniq(packed.map(({ buyerId }) => buyerId)), buyersPerRead)) {
      const read = await books.readAddressVersions({ buyerIds })
      for (const [at, buyerId] of buyerIds.entries()) versions.set(buyerId, read[at])
    }

    const changed = packed.filter(({ buyerId, id }) => known.get(id) !== versions.get(buyerId))
    await noteUnchecked(
      orders.reader,
      changed.map(({ id }) => id),
    )
    known = new Map(packed.map(({ buyerId, id }) => [id, versions.get(buyerId)]))
    return false
  }
}
