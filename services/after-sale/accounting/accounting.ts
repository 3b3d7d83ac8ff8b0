/**
 * Answers the after-sale services' calls (books/books.ts) from the books in the cluster.
 *
 * Source: docs/internals/spec.md AFTER24.
 */
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import {
  beginCharge,
  beginRefund,
  findPackedVersion,
  readAddressVersions,
  readClearedLot,
  readPurpose,
  recordAttempt,
  recordDispute,
  recordPacking,
  recordProviderPayment,
  recordProviderRefund,
  voidAsSeller,
} from '../../../server/index.ts'
import { bookIdOfAuction, type Cluster } from '../../../state-cluster/index.ts'
import type { KeptPayment, OrderAccounting } from '../books/books.ts'
import { readChanges, readReadiness } from './changes.ts'
import { recordShipment, repeatShipment } from './shipments.ts'
import { findBook, findFirstPurchaseId, readSoldLot } from './sold-lots.ts'
import { describeStanding } from './standing.ts'

async function recordPayment(
  cluster: Cluster,
  {
    amount,
    attemptId,
    by,
    livemode,
    method,
    order,
    orderId,
    provider,
    reference,
  }: Parameters<OrderAccounting['recordPayment']>[0],
): Promise<KeptPayment | undefined> {
  const auctionId = order.auctionId as AuctionId
  const firstId = await findFirstPurchaseId(cluster, { order, orderId })
  const { payments = [], purchases = [] } = (firstId && (await readSoldLot(cluster, firstId))) || {}
  const own = purchases.slice(purchases.findIndex(({ id }) => id === firstId))
  const purchase = own.find(({ id }) => id === order.purchaseId) ?? own[0]
  const bookId = purchase ? findBook(purchase.id) : bookIdOfAuction(auctionId)
  const name = reference || `order ${orderId}`
  if (amount === 0) return payments.find((one) => one.reference === name)

  const report = {
    bookId,
    purchaseId: purchase?.id,
    payerId: (order.firstPurchaseId && purchase?.payerId) || (order.buyerId as SubjectId),
    lots: [auctionId],
    attemptId,
    provider,
    amount,
    currency: order.currency,
    livemode,
    method,
    by: by as SubjectId | undefined,
  }
  const { payment } = await recordProviderPayment(cluster, { ...report, reference: name })

  const isOthers = provider === 'http' && purchase && own.every(({ id }) => id !== (payment.purchaseId ?? id))
  if (!isOthers) return payment
  // A generic provider need not give every payment its own id.
  return (await recordProviderPayment(cluster, { ...report, reference: `${name} (order ${orderId})` }))
    .payment
}

export function connectBooks(cluster: Cluster): OrderAccounting {
  /** Refreshed with every `readChanges`, because a restore can bring back sales that are not purchases yet. */
  let isReady = false
  const checkReadiness = async (): Promise<'later' | 'ready'> => {
    const readiness = await readReadiness(cluster)
    isReady = readiness === 'ready'
    return readiness
  }

  return {
    readChanges: async ({ cursor }) => readChanges(cluster, cursor, (await checkReadiness()) === 'ready'),

    async readStanding(named) {
      const readiness = isReady ? 'ready' : await checkReadiness()
      if (readiness !== 'ready') return { status: readiness }
      const firstId = await findFirstPurchaseId(cluster, named)
      const lot = firstId && (await readClearedLot(cluster, firstId, named.withPosition))
      return firstId && lot ? await describeStanding(cluster, named, firstId, lot) : { status: 'missing' }
    },

    beginCharge: (charge) => beginCharge(cluster, charge),
    recordAttempt: (report) => recordAttempt(cluster, report),

    recordPayment: (report) => recordPayment(cluster, report),

    async recordListed({ disputes = [], metadata, refunds, ...payment }) {
      const purpose = readPurpose(metadata)
      if (purpose === undefined) return false
      const { isNew } = await recordProviderPayment(cluster, { ...purpose, ...payment, provider: 'stripe' })
      const about = { bookId: purpose.bookId, payment: payment.reference }
      for (const refund of refunds) await recordProviderRefund(cluster, { ...refund, ...about })
      for (const dispute of disputes) await recordDispute(cluster, { ...dispute, ...about })
      return isNew
    },

    beginRefund: ({ paymentId, ...refund }) =>
      beginRefund(cluster, { ...refund, bookId: findBook(paymentId), payment: paymentId }),

    async recordRefund({ paymentId, ...report }) {
      await recordProviderRefund(cluster, { ...report, bookId: findBook(paymentId), payment: paymentId })
    },

    voidPurchase: ({ purchaseId, reason }) => voidAsSeller(cluster, purchaseId, reason),
    recordShipment: (report) => recordShipment(cluster, report),
    repeatShipment: (repeat) => repeatShipment(cluster, repeat),
    readAddressVersions: ({ buyerIds }) => readAddressVersions(cluster, buyerIds),

    async recordPacking({ payerId, purchaseId, readyFor }) {
      const addressVersion = await findPackedVersion(cluster, payerId, readyFor)
      await recordPacking(cluster, { purchaseId, addressVersion })
    },
  }
}
