/**
 * Shows after-sale orders to one reader. Every order in a response passes here, so none reaches a reader who may not see it.
 *
 * The services know people only by id, so this adds the buyer's name, postal address and paddle.
 */

import { memoize, omit } from 'es-toolkit'
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { describeDelivery, type SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { toPayerOrder } from '../../../protocol/office/billing/payer-view.ts'
import { bookIdOfRecord, reads } from '../../../state-cluster/index.ts'
import { owns } from '../../engine/auth/caller.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { readPeople } from '../directory/contacts.ts'
import { awaitsDelivery, isSettled } from '../directory/debts.ts'
import { filterVisiblePeople } from '../directory/person-access.ts'
import { createRightsReader, type StaffRights } from './policy.ts'

/** Leaves out the orders that the caller may not see. */
export async function presentOrders(call: Call, orders: readonly SaleOrderBody[]): Promise<SaleOrderBody[]> {
  const reader = identityOf(call)
  const readRights = createRightsReader(call)
  const readPaddle = createPaddleReader(call)

  const shown = await Promise.all(
    orders.map(async (order) => {
      const isBuyer = owns(reader, order.buyerId)
      const rights = await readRights(order)
      if (rights === undefined) return isBuyer ? [toPayerOrder(order)] : []

      const paddle = rights.sale && (await readPaddle(rights.sale.id, order.buyerId as SubjectId))
      const explained = rights.seesHoldReason ? await addHoldReason(call, order) : order
      if (rights.seesAmounts) return [addStaffFields(explained, rights, paddle)]
      return [addStaffFields(isBuyer ? toPayerOrder(order) : hideAmounts(explained), rights, paddle)]
    }),
  )
  return await nameBuyers(call, shown.flat())
}

/** The services never learn what staff wrote, so it cannot reach a buyer or a provider through them. */
async function addHoldReason({ cluster }: Call, order: SaleOrderBody): Promise<SaleOrderBody> {
  const { hold, purchaseId } = order
  if (hold !== 'staff' || purchaseId === undefined) return order

  const bookId = bookIdOfRecord(purchaseId) as string
  const { holdReason } =
    (await cluster.read(reads.soldLot, { bookId, purchaseId, withPosition: false })) ?? {}
  return holdReason === undefined ? order : { ...order, holdReason }
}

function createPaddleReader({ cluster }: Call) {
  const readerOfSale = memoize((saleId: SaleId) =>
    memoize((bidderId: SubjectId) => cluster.read(reads.paddle, { saleId, bidderId })),
  )
  return async (saleId: SaleId, bidderId: SubjectId) => (await readerOfSale(saleId)(bidderId))?.paddle
}

function addStaffFields(
  order: SaleOrderBody,
  { allowed, sale }: StaffRights,
  paddle: number | undefined,
): SaleOrderBody {
  return {
    ...order,
    allowed,
    ...(sale && { saleTitle: sale.title }),
    ...(paddle !== undefined && { paddle }),
  }
}

/** The amounts that every order must have become 0. */
function hideAmounts(order: SaleOrderBody): SaleOrderBody {
  return {
    ...omit(order, ['due', 'invoiceId', 'position', 'refundDue', 'unpaidReason']),
    amountsHidden: true,
    hammerPrice: 0,
    premium: 0,
    tax: 0,
    fee: 0,
    total: 0,
  }
}

/** A buyer who has bid in person shows their details to the lot's seller, also where there is no paddle, as on a single item. */
async function isDisclosedByPurchase({ cluster }: Call, order: SaleOrderBody): Promise<boolean> {
  const { allowed, buyerId, purchaseId } = order
  if (allowed === undefined || purchaseId === undefined) return false

  const purchase = await cluster.read(reads.purchase, { purchaseId })
  // The disclosure is the bidder's, who is not the buyer in a reverse auction or on a shared bill.
  return purchase?.disclosure === 'contact' && purchase.bidderId === buyerId
}

async function nameBuyers(call: Call, orders: readonly SaleOrderBody[]): Promise<SaleOrderBody[]> {
  const reader = identityOf(call)
  const ids = [...new Set(orders.map(({ buyerId }) => buyerId as SubjectId))]
  const visible = await filterVisiblePeople(call.cluster, reader, ids)
  const people = new Map((await readPeople(call.cluster, ids, true)).map((one) => [one.id, one]))
  const maySeeBuyer = async (order: SaleOrderBody): Promise<boolean> =>
    owns(reader, order.buyerId) ||
    visible.has(order.buyerId as SubjectId) ||
    (await isDisclosedByPurchase(call, order))
  const isShown = await Promise.all(orders.map(maySeeBuyer))

  return orders.map((order, at) => {
    const found = people.get(order.buyerId as SubjectId)
    const person = found?.isRetained && isSettled(order) && !awaitsDelivery(order) ? undefined : found
    const delivery = describeDelivery(person)
    if (person === undefined || !isShown[at]) return { ...order, delivery: { method: delivery.method } }
    const { name: buyerName, postalAddress: buyerAddress } = person
    // The buyer may have moved since, and nobody keeps the address to which the lot went.
    if (order.state === 'delivered' || order.state === 'cancelled')
      return { ...order, buyerName, delivery: omit(delivery, ['address']) }
    return { ...order, buyerName, ...(buyerAddress !== undefined && { buyerAddress }), delivery }
  })
}
