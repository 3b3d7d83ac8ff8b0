/** Adds the buyer's name and postal address to after-sale orders, whose services know people only by id. */
import type { SaleOrderBody } from '../../protocol/after-sale.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { readPeople } from '../people/contacts.ts'
import { isSettled } from '../people/debts.ts'
import { identityOf } from './call-parts.ts'
import { filterVisiblePeople } from './person-access.ts'
import type { Call } from './route.ts'

export async function nameBuyers(call: Call, orders: readonly SaleOrderBody[]): Promise<SaleOrderBody[]> {
  const reader = identityOf(call)
  const ids = orders.map(({ buyerId }) => buyerId as SubjectId)
  const visible = await filterVisiblePeople(call.cluster, reader, ids)
  const wanted = ids.filter((id) => id === reader.subject || visible.has(id))
  const people = new Map((await readPeople(call.cluster, wanted, true)).map((one) => [one.id, one]))
  return orders.map((order) => {
    const person = people.get(order.buyerId as SubjectId)
    if (person === undefined || (person.isRetained && isSettled(order))) return order
    const { name: buyerName, postalAddress: buyerAddress } = person
    return { ...order, buyerName, ...(buyerAddress !== undefined && { buyerAddress }) }
  })
}
