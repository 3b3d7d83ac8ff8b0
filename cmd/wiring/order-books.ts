/**
 * Connects the after-sale services to the books in the cluster.
 *
 * Source: docs/internals/spec.md AFTER24.
 */
import type { AuctionId, SubjectId } from '../../protocol/ids.ts'
import { describeDelivery } from '../../protocol/office/after-sale.ts'
import { readCursor, writeCursor } from '../../protocol/socket/streams.ts'
import {
  areCardsOn,
  beginCharge,
  beginRefund,
  readPurchases,
  readPurpose,
  readSavedCards,
  recordAttempt,
  recordDispute,
  recordProviderPayment,
  recordProviderRefund,
  voidAsSeller,
} from '../../server/index.ts'
import type { Changes, NamedOrder, OrderAccounting, Sale, Standing } from '../../services/after-sale/index.ts'
import {
  bookIdOfAuction,
  bookIdOfRecord,
  type Cluster,
  ClusterError,
  featureNameOf,
  reads,
  type SoldLotView,
} from '../../state-cluster/index.ts'
import { type LotPurchase, readSoldLot, toAmendment } from './sold-lots.ts'

export type NameOrder = (sale: Pick<Sale, 'auctionId' | 'buyerId' | 'epoch' | 'seq'>) => string

/**
 * Finds the id of the purchase with which an order began, since a restore may forget its replacements. An older order has no
 * purchase id, so it is matched by recomputing order ids from the lot's purchases.
 */
export async function findFirstPurchaseId(
  cluster: Cluster,
  nameOrder: NameOrder,
  { order, orderId }: NamedOrder,
): Promise<string | undefined> {
  if (order.purchaseId !== undefined) return order.firstPurchaseId ?? order.purchaseId
  const auctionId = order.auctionId as AuctionId
  // Before sales existed, an ordinary auction could have an id like a lot's.
  for (const bookId of new Set([bookIdOfAuction(auctionId), auctionId])) {
    const purchases = await readPurchases(cluster, { bookId, auctionId })
    const found = purchases.find((one) => nameOrder({ ...one, buyerId: one.bidderId }) === orderId)
    if (found !== undefined) return found.id
  }
  return undefined
}

/** Whether every sale has been recorded as a purchase. During a rolling upgrade, a state node may not support this read. */
export async function readReadiness(cluster: Cluster): Promise<'off' | 'later' | 'ready'> {
  try {
    const groups = await Promise.all(
      cluster.groups.map((groupId) => cluster.read(reads.billingReadiness, { groupId })),
    )
    if (!groups.some(({ isOn }) => isOn)) return 'off'
    return groups.every(({ isReady }) => isReady) ? 'ready' : 'later'
  } catch (error) {
    if (error instanceof ClusterError && error.code === 'unsupported') return 'off'
    throw error
  }
}

async function readChanges(cluster: Cluster, cursor: string | undefined, isOn: boolean): Promise<Changes> {
  const places = [...((cursor && readCursor(cursor)) || [])]
  const pages = []
  for (const [at, groupId] of cluster.groups.entries()) {
    const place = places[at]
    const start = { groupId, kind: 'sales', key: '', limit: 1 } as const
    const { end = 0, timeline = 0 } = (await cluster.read(reads.stream, start)) ?? {}
    places[at] = { timeline, position: end }
    if (!isOn || place?.timeline !== timeline) continue
    const changed = await cluster.read(reads.changedLots, { groupId, after: place.position })
    places[at] = { timeline, position: changed.next }
    pages.push(changed)
  }
  const timelines = places.map(({ timeline }) => timeline)
  const timeline = timelines.some((one) => one !== 0) ? timelines.join(' ') : ''
  return {
    cursor: writeCursor(places),
    timeline,
    isOn,
    takesShipments: await isOnEverywhere(cluster, 'lot_handovers'),
    lotIds: pages.flatMap(({ lotIds }) => lotIds),
    payerIds: pages.flatMap(({ payerIds }) => payerIds),
    isGeneral: pages.some(({ isGeneral }) => isGeneral),
  }
}

async function isOnEverywhere(cluster: Cluster, feature: 'lot_handovers' | 'one_position'): Promise<boolean> {
  const houses = await Promise.all(cluster.groups.map((groupId) => cluster.read(reads.house, { groupId })))
  return houses.every(({ features }) => features.map(featureNameOf).includes(feature))
}

function nameStatus({ hold, refusal }: SoldLotView) {
  if (refusal === 'void') return 'void'
  if (hold === undefined) return 'paid'
  return hold === 'unpaid' ? 'due' : 'parked'
}

async function describeStanding(
  cluster: Cluster,
  { order, orderId }: NamedOrder,
  firstId: string,
  lot: SoldLotView,
): Promise<Standing> {
  const { due, handover, hold, invoiceId, isHandedOver, isRefundDue, isReleased, position, purchases } = lot
  const ids = purchases.map(({ id }) => id)
  const firstAt = ids.indexOf(firstId)
  const latest = purchases.at(-1) as LotPurchase
  const { hasConsent, id: purchaseId, payerId } = latest
  const amend = (purchase: LotPurchase) =>
    purchase.id === (order.purchaseId ?? firstId) ? undefined : toAmendment(purchase, firstId)

  const attempt = lot.attempts.at(-1)
  const charged = purchases.slice(firstAt).find(({ id }) => id === attempt?.purchaseId)
  const status = nameStatus(lot)
  const card =
    status === 'due'
      ? (await readSavedCards(cluster, findBook(purchaseId), [payerId])).get(payerId)
      : undefined
  const shipment = handover === undefined || handover === 'released' ? 'none' : handover

  return {
    status,
    purchaseId,
    payerId,
    due,
    hasConsent,
    hold,
    isHandedOver,
    isRefundDue,
    isReleased,
    invoiceId,
    position,
    spare: lot.payments.reduce((sum, { spare }) => sum + spare, 0),
    title: latest.title,
    mayLeave: lot.refusal === undefined,
    shipment: lot.takesShipments ? shipment : 'off',
    amendment: amend(latest),
    earlierIds: ids.slice(0, firstAt),
    laterIds: ids.slice(firstAt + 1),
    ...(lot.undoneOrderIds?.includes(orderId) && { isDeliveryUndone: true }),
    ...(charged && attempt?.kind === 'charge' && { attempt: { ...attempt, amendment: amend(charged) } }),
    ...(card && { card: { customerId: card.customerId, cardId: card.cardId, livemode: card.livemode } }),
  }
}

const findBook = (recordId: string): string => bookIdOfRecord(recordId) as string

async function recordShipment(
  cluster: Cluster,
  { payerId, purchaseId, status }: Parameters<OrderAccounting['recordShipment']>[0],
): Promise<void> {
  if (status === 'with_carrier') {
    const [buyer] = await cluster.read(reads.people, { ids: [payerId as SubjectId], withRetained: true })
    if (describeDelivery(buyer).method === 'pick-up') return
  }
  const bookId = findBook(purchaseId)
  const reply = await cluster.propose(cluster.groupOf(bookId as AuctionId), {
    type: 'record_shipment',
    bookId,
    purchaseId,
    status,
  })
  if (!reply.ok) throw new ClusterError('unavailable', `record_shipment got the reply ${reply.code}`)
}

export function connectBooks(cluster: Cluster, nameOrder: NameOrder): OrderAccounting {
  /** Refreshed with every `readChanges`, because a restore can switch a feature off again. */
  let isReady = false
  const checkReadiness = async (): Promise<'off' | 'later' | 'ready'> => {
    const readiness = (await areCardsOn(cluster)) ? await readReadiness(cluster) : 'off'
    isReady = readiness === 'ready'
    return readiness
  }

  return {
    readChanges: async ({ cursor }) => readChanges(cluster, cursor, (await checkReadiness()) === 'ready'),

    async readStanding(named) {
      const readiness = isReady ? 'ready' : await checkReadiness()
      if (readiness !== 'ready') return { status: readiness }
      const firstId = await findFirstPurchaseId(cluster, nameOrder, named)
      const lot = firstId && (await readSoldLot(cluster, firstId, named.withPosition))
      return firstId && lot ? await describeStanding(cluster, named, firstId, lot) : { status: 'missing' }
    },

    beginCharge: async ({ part, ...charge }) =>
      beginCharge(cluster, {
        ...charge,
        part: (await isOnEverywhere(cluster, 'one_position')) ? part : undefined,
      }),
    recordAttempt: (report) => recordAttempt(cluster, report),

    async recordPayment({ amount, attemptId, by, livemode, method, order, orderId, provider, reference }) {
      const auctionId = order.auctionId as AuctionId
      const firstId = await findFirstPurchaseId(cluster, nameOrder, { order, orderId })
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
      const isOthers =
        provider === 'http' && purchase && own.every(({ id }) => id !== (payment.purchaseId ?? id))
      if (!isOthers) return payment
      // A generic provider need not give every payment its own id.
      return (await recordProviderPayment(cluster, { ...report, reference: `${name} (order ${orderId})` }))
        .payment
    },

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
  }
}
