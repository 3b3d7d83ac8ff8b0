/**
 * Connects the after-sale services to the books in the cluster.
 *
 * Source: docs/internals/spec.md AFTER24.
 */
import type { AuctionId, SubjectId } from '../../protocol/ids.ts'
import { readCursor, writeCursor } from '../../protocol/socket/streams.ts'
import {
  areCardsOn,
  beginCharge,
  beginRefund,
  readPurchaseStanding,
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
  type PurchaseView,
  reads,
} from '../../state-cluster/index.ts'

export type NameOrder = (sale: Pick<Sale, 'auctionId' | 'buyerId' | 'epoch' | 'seq'>) => string

const eventsPerPage = 1_000
const ofOnePayer = [
  'payment_recorded',
  'payment_undone',
  'credit_note_issued',
  'provider_payment_recorded',
  'invoice_issued',
  'attempt_recorded',
]
const ofAnybody = ['purchase_voided', 'problem_resolved', 'return_recorded']

/**
 * Finds an order's purchase. An older order has no purchase id, so it is matched by recomputing order ids
 * from the lot's purchases.
 */
export async function findPurchase(
  cluster: Cluster,
  nameOrder: NameOrder,
  { order, orderId }: NamedOrder,
): Promise<PurchaseView | undefined> {
  const { purchaseId } = order
  if (purchaseId !== undefined) return await cluster.read(reads.purchase, { purchaseId })
  const auctionId = order.auctionId as AuctionId
  // Before sales existed, an ordinary auction could have an id like a lot's.
  for (const bookId of new Set([bookIdOfAuction(auctionId), auctionId])) {
    const purchases = await readPurchases(cluster, { bookId, auctionId })
    const found = purchases.find((one) => nameOrder({ ...one, buyerId: one.bidderId }) === orderId)
    if (found !== undefined) return found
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
  const payerIds = new Set<string>()
  let isGeneral = false
  for (const [at, groupId] of cluster.groups.entries()) {
    const place = places[at]
    const start = { groupId, kind: 'sales', key: '', limit: 1 } as const
    const { end = 0, timeline = 0 } = (await cluster.read(reads.stream, start)) ?? {}
    places[at] = { timeline, position: end }
    if (!isOn || place?.timeline !== timeline) continue
    const wanted = {
      groupId,
      after: place.position,
      types: [...ofOnePayer, ...ofAnybody],
      limit: eventsPerPage,
    }
    const { events, next } = await cluster.read(reads.billingFeed, wanted)
    places[at] = { timeline, position: next }
    for (const { event } of events) {
      if (ofAnybody.includes(event.type)) isGeneral = true
      // An attempt that is still undecided releases nothing.
      const isUndecided =
        event.type === 'attempt_recorded' && ['begun', 'open', 'pending'].includes(event.status)
      if ('payerId' in event && !isUndecided) payerIds.add(event.payerId)
    }
  }
  const timelines = places.map(({ timeline }) => timeline)
  const timeline = timelines.some((one) => one !== 0) ? timelines.join(' ') : ''
  return { cursor: writeCursor(places), timeline, isOn, payerIds: [...payerIds], isGeneral }
}

async function readStanding(cluster: Cluster, purchase: PurchaseView | undefined): Promise<Standing> {
  const standing = purchase && (await readPurchaseStanding(cluster, purchase.id))
  if (purchase === undefined || standing === undefined) return { status: 'missing' }
  const { bookId, id: purchaseId, payerId } = purchase
  const { attempt, due, hasConsent, invoiceId, payments, status } = standing
  const card = status === 'due' ? (await readSavedCards(cluster, bookId, [payerId])).get(payerId) : undefined
  const invoice =
    status === 'void' && invoiceId !== undefined
      ? await cluster.read(reads.invoice, { bookId, invoiceId })
      : undefined
  const isRefundDue = (invoice?.balance ?? 0) < 0 || payments.some(({ spare }) => spare > 0)
  return {
    status,
    purchaseId,
    payerId,
    due,
    hasConsent,
    ...(attempt?.purchaseId === purchaseId && attempt.kind === 'charge' && { attempt }),
    ...(card && { card: { customerId: card.customerId, cardId: card.cardId, livemode: card.livemode } }),
    ...(status === 'void' && { isRefundDue }),
  }
}

export function connectBooks(cluster: Cluster, nameOrder: NameOrder): OrderAccounting {
  /** Refreshed with every `readChanges`, because a restore can switch a feature off again. */
  let isReady = false
  const checkReadiness = async (): Promise<'off' | 'later' | 'ready'> => {
    const readiness = (await areCardsOn(cluster)) ? await readReadiness(cluster) : 'off'
    isReady = readiness === 'ready'
    return readiness
  }
  const findBook = (recordId: string): string => bookIdOfRecord(recordId) as string

  return {
    readChanges: async ({ cursor }) => readChanges(cluster, cursor, (await checkReadiness()) === 'ready'),

    async readStanding(named) {
      const readiness = isReady ? 'ready' : await checkReadiness()
      if (readiness !== 'ready') return { status: readiness }
      return await readStanding(cluster, await findPurchase(cluster, nameOrder, named))
    },

    beginCharge: (charge) => beginCharge(cluster, charge),
    recordAttempt: (report) => recordAttempt(cluster, report),

    async recordPayment({ amount, attemptId, by, livemode, method, order, orderId, provider, reference }) {
      const auctionId = order.auctionId as AuctionId
      const purchase = await findPurchase(cluster, nameOrder, { order, orderId })
      const bookId = purchase?.bookId ?? bookIdOfAuction(auctionId)
      const name = reference || `order ${orderId}`
      if (amount === 0) {
        const standing = purchase && (await readPurchaseStanding(cluster, purchase.id))
        return standing?.payments.find((one) => one.reference === name)
      }
      const report = {
        bookId,
        purchaseId: purchase?.id,
        payerId: order.buyerId as SubjectId,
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
      const isOthers = provider === 'http' && purchase && (payment.purchaseId ?? purchase.id) !== purchase.id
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
  }
}
