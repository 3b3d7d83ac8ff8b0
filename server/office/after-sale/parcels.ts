/** A parcel is the orders that leave together. They are one buyer's, and may be from several sales. */
import { uniq } from 'es-toolkit'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { holdReasons } from '../../../protocol/office/order-marks.ts'
import { bookIdOfAuction } from '../../../state-cluster/index.ts'
import type { Verdict } from '../../engine/access/rules.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import type { WithParcel } from '../billing/documents/routes.ts'
import { awaitsDelivery } from '../directory/debts.ts'
import { askOrderDesk, type FindOrderDesk, readNamedOrders } from './order-desk.ts'
import { noOrderAnswer } from './policy.ts'
import { presentOrders } from './present-orders.ts'

export function refuseSeveralBuyers(orders: readonly SaleOrderBody[]): Verdict {
  if (uniq(orders.map(({ buyerId }) => buyerId)).length === 1) return undefined
  return problemAnswer('terms_invalid', { detail: 'the orders must all belong to one buyer' })
}

/** A slip must not tell a packer to put a lot into the box that may not leave. It can be printed again for a new address, and after the delivery. */
function refuseUnready(orders: readonly SaleOrderBody[]): Verdict {
  for (const order of orders) {
    const { auctionId, hold, state, title = auctionId } = order
    if (hold === 'address') continue
    if (hold === undefined && (awaitsDelivery(order) || state === 'delivered')) continue
    const why =
      hold === undefined ? `its order is ${state === 'created' ? 'not paid' : state}` : holdReasons[hold]
    return problemAnswer('state_changed', { detail: `"${title}" may not leave, because ${why}` })
  }
  return undefined
}

/** `bookId` must be the sale or single item of at least one of the orders. */
export function createParcelReader(findDesk: FindOrderDesk): WithParcel {
  return (call, { bookId, orderIds }, use) =>
    askOrderDesk(findDesk, async (desk) => {
      const ids = uniq(orderIds)
      const shown = await presentOrders(call, (await readNamedOrders(desk, ids)) ?? [])
      const orders = shown.filter(({ allowed }) => allowed !== undefined)
      const [first, ...others] = orders
      if (first === undefined || orders.length < ids.length) return noOrderAnswer()
      if (!orders.some(({ auctionId }) => bookIdOfAuction(auctionId as AuctionId) === bookId))
        return noOrderAnswer('none of these orders is from this sale')

      return refuseSeveralBuyers(orders) ?? refuseUnready(orders) ?? (await use([first, ...others]))
    })
}
