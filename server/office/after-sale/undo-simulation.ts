/**
 * Lists and undoes the simulated payments and deliveries of real lots, in the sales where the caller records payments.
 *
 * The orders say which steps were simulated, and the books say what is left of them. Each lot is undone whole, by one command, so a
 * request that was interrupted can be sent again. Source: docs/internals/spec.md AFTER37.
 */
import { randomUUID } from 'node:crypto'
import { memoize, sumBy } from 'es-toolkit'
import type { AuctionId, RequestId } from '../../../protocol/ids.ts'
import type {
  SimulatedLotsBody,
  SimulatedOrder,
  UndoSimulationRequest,
} from '../../../protocol/office/after-sale.ts'
import { bookIdOfAuction, bookIdOfRecord, type Cluster, reads } from '../../../state-cluster/index.ts'
import { isStaff, may } from '../../engine/access/policy.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { onBook, proposeToBook, readPurchases } from '../billing/find-book.ts'
import { refuseUndo } from './policy.ts'

type SimulatedLot = SimulatedLotsBody['lots'][number]

const reasonDefault = 'It was only simulated'

/** `orders` is undefined while the operator has all orders simulated. */
export async function undoSimulation(
  call: Call,
  { dryRun, of, reason = reasonDefault }: UndoSimulationRequest,
  orders: readonly SimulatedOrder[] | undefined,
): Promise<HttpAnswer> {
  if (orders === undefined)
    return problemAnswer('state_changed', {
      detail: 'the lots would be simulated again: first restart with MARTILLO_PROVIDERS=manual',
    })

  const readBook = memoize(
    async (bookId: string) => (await call.cluster.read(reads.billingBook, { bookId })).book,
  )
  const lots: SimulatedLot[] = []
  for (const order of orders) {
    // An old demo has hundreds of such orders. They count as real if the platform owes them to a seller, or if the caller names them.
    if (order.mayBeOldDemo && of === undefined) {
      const book = await readBook(bookIdOfAuction(order.auctionId as AuctionId))
      if (book?.isMarketplace === undefined) continue
    }

    const lot = await readSimulatedLot(call.cluster, order)
    if (lot === undefined || (of !== undefined && !isPartOf(lot, of))) continue

    // The lots of other people's sales do not exist for the caller.
    const book = await readBook(bookIdOfRecord(lot.purchaseId) as string)
    if (may(call.identity, 'payments.record', book)) lots.push(lot)
    else if (of !== undefined && book !== undefined && isStaff(call.identity, book)) return refuseUndo()
  }
  if (dryRun || lots.length === 0) return jsonAnswer(200, { lots } satisfies SimulatedLotsBody)

  for (const { delivery, orderId, purchaseId } of lots) {
    const reply = await proposeToBook(call, {
      type: 'undo_simulation',
      ...onBook(call, { id: bookIdOfRecord(purchaseId) as string }),
      // The command changes nothing the second time, so each can have an id of its own.
      requestId: randomUUID() as RequestId,
      purchaseId,
      reason,
      ...(delivery && { deliveredBy: orderId }),
    })
    if (!reply.ok) return rejectionAnswer(reply)
  }
  return jsonAnswer(200, { lots } satisfies SimulatedLotsBody)
}

const isPartOf = ({ auctionId, invoiceId, orderId, purchaseId }: SimulatedLot, id: string): boolean =>
  [bookIdOfRecord(purchaseId), auctionId, invoiceId, orderId, purchaseId].includes(id)

/** Undefined if nothing of the order's simulation counts in the books. */
async function readSimulatedLot(cluster: Cluster, order: SimulatedOrder): Promise<SimulatedLot | undefined> {
  const { auctionId, isDeliverySimulated, orderId } = order
  const purchaseId = order.purchaseId ?? (await findEarlyPurchaseId(cluster, order))
  if (purchaseId === undefined) return undefined
  const bookId = bookIdOfRecord(purchaseId) as string
  const lot = await cluster.read(reads.soldLot, { bookId, purchaseId, withPosition: false })
  const latest = lot?.purchases.at(-1)
  if (lot === undefined || latest === undefined) return undefined

  const own = lot.payments.filter((one) => one.provider === 'simulated' && one.reference === `pay-${orderId}`)
  const amount = sumBy(own, ({ net }) => Math.max(0, net))
  const delivery = isDeliverySimulated && lot.undoneOrderIds?.includes(orderId) !== true
  if (amount === 0 && !delivery) return undefined

  const { invoiceId } = lot
  const { currency, id, title } = latest
  return {
    auctionId,
    title,
    purchaseId: id,
    orderId,
    ...(invoiceId && { invoiceId }),
    currency,
    amount,
    delivery,
  }
}

/** An order from before invoices were switched on names no purchase. */
async function findEarlyPurchaseId(cluster: Cluster, order: SimulatedOrder): Promise<string | undefined> {
  const auctionId = order.auctionId as AuctionId
  const purchases = await readPurchases(cluster, { bookId: bookIdOfAuction(auctionId), auctionId })
  return purchases.findLast(({ payerId, via }) => via === 'derived' && payerId === order.buyerId)?.id
}
