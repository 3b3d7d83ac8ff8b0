/** Adds the buyer's name, postal address and delivery to after-sale orders, whose services know people only by id. */

import type { SubjectId } from '../../../protocol/ids.ts'
import { describeDelivery, type SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { toPayerOrder } from '../../../protocol/office/billing/payer-view.ts'
import { may } from '../../engine/access/policy.ts'
import { actsAs, owns } from '../../engine/auth/caller.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { readPeople } from '../directory/contacts.ts'
import { awaitsDelivery, isSettled } from '../directory/debts.ts'
import { filterVisiblePeople } from '../directory/person-access.ts'

export async function nameBuyers(call: Call, orders: readonly SaleOrderBody[]): Promise<SaleOrderBody[]> {
  const reader = identityOf(call)
  const ids = orders.map(({ buyerId }) => buyerId as SubjectId)
  const visible = await filterVisiblePeople(call.cluster, reader, ids)
  const people = new Map((await readPeople(call.cluster, ids, true)).map((one) => [one.id, one]))
  const isStaff = ({ sellerId }: SaleOrderBody): boolean =>
    may(reader, 'orders.manage') || actsAs(reader, sellerId)
  return orders.map((given) => {
    const order = isStaff(given) ? given : toPayerOrder(given)
    const found = people.get(order.buyerId as SubjectId)
    const person = found?.isRetained && isSettled(order) && !awaitsDelivery(order) ? undefined : found
    const delivery = describeDelivery(person)
    if (person === undefined || !(owns(reader, person.id) || visible.has(person.id)))
      return { ...order, delivery: { method: delivery.method } }
    const { name: buyerName, postalAddress: buyerAddress } = person
    return { ...order, buyerName, ...(buyerAddress !== undefined && { buyerAddress }), delivery }
  })
}
