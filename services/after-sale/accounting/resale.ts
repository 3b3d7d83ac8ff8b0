/** Makes second-chance offers and relistings for the after-sale services, through the books. Source: docs/internals/spec.md AFTER23. */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import {
  answerAsBidder,
  offerSecondChance,
  readClearedLot,
  readOffer,
  relistUnpaid,
  sellToBidder,
  voidAsSeller,
} from '../../../server/index.ts'
import type { Cluster, OfferView } from '../../../state-cluster/index.ts'
import type { BookOffer, Resale } from '../orders/resale.ts'
import { readReadiness } from './changes.ts'
import { findFirstPurchaseId } from './sold-lots.ts'

export interface ResaleOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly secondChanceMs?: number | undefined
  readonly relistMs?: number | undefined
}

function describeOffer(offer: OfferView | undefined): BookOffer | undefined {
  if (offer === undefined) return undefined
  const { auctionId, bidderId, currency, fee, premium, price, purchaseId, status, tax } = offer
  return {
    id: offer.offerId,
    auctionId,
    bidderId,
    currency,
    purchaseId,
    expiresAt: offer.expiresAtMs,
    hammerPrice: price,
    total: price + premium + tax + fee,
    status: status === 'withdrawn' ? 'expired' : status,
  }
}

export function connectResale(cluster: Cluster, options: ResaleOptions): Resale {
  const { clock, logger, relistMs, secondChanceMs: expiresInMs } = options
  const read = async (offerId: string) => describeOffer(await readOffer(cluster, offerId, clock.nowMs()))
  return {
    async findPurchase(named) {
      const readiness = await readReadiness(cluster)
      if (readiness !== 'ready') return readiness
      const firstId = await findFirstPurchaseId(cluster, named)
      const lot = firstId === undefined ? undefined : await readClearedLot(cluster, firstId)
      const latest = lot?.purchases.at(-1)
      if (lot === undefined || latest === undefined) return undefined
      const { id, payerId } = latest
      if (lot.refusal === 'void') return { id, status: 'gone' }
      const isBehind = lot.purchases
        .slice(0, -1)
        .some((one) => one.id === (named.order.purchaseId ?? firstId))
      if (isBehind || lot.hold === 'unmatched') return 'later'
      // Release 0.3.0 charged the supplier of a reverse auction, and that refusal says nothing about the real payer.
      if (payerId !== named.order.buyerId) return { id, status: 'gone' }
      if (lot.refusal === undefined || lot.hold === undefined) return { id, status: 'paid' }
      return { id, status: lot.refusal === 'unpaid' ? 'due' : 'held' }
    },
    async offer(purchaseId) {
      if (expiresInMs === undefined) return undefined
      return describeOffer(
        await offerSecondChance(cluster, purchaseId, { expiresInMs, nowMs: clock.nowMs() }),
      )
    },
    async sell(purchaseId, bidderId, price) {
      const offerId = await sellToBidder(cluster, purchaseId, { bidderId: bidderId as SubjectId, price })
      return offerId === undefined ? undefined : await read(offerId)
    },
    readOffer: read,
    release: (purchaseId) => voidAsSeller(cluster, purchaseId, 'Automatic: not paid, and listed again'),
    answer: (offerId, bidderId, accept) =>
      answerAsBidder(cluster, offerId, { bidderId: bidderId as SubjectId, accept }),
    async relist(purchaseId) {
      if (relistMs === undefined) return false
      const result = await relistUnpaid(cluster, purchaseId, relistMs)
      if (typeof result === 'string') logger.info('after_sale_relisted', { purchaseId, newAuctionId: result })
      else logger.warn('after_sale_relist_refused', { purchaseId, code: result.code })
      return typeof result === 'string'
    },
  }
}
