/** Compares one row of a platform's results with what the sale has recorded. */
import type { GuestResult } from '../../../protocol/guests.ts'
import type { HttpBodyOf } from '../../../protocol/http-bodies.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { lotIdOf } from '../../../protocol/lots.ts'
import type { PlatformResult, ResultOutcome } from '../../../protocol/platform-results.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'

export const refuseRow = (detail: string): ResultOutcome => ({ outcome: 'refused', detail })

export async function planResult(
  cluster: Cluster,
  saleId: SaleId,
  { platformPaddle, premiumBasisPoints, results }: HttpBodyOf<'importResults'>,
  { hammerPrice, lot, overrides }: PlatformResult,
  buyer: GuestResult,
): Promise<ResultOutcome> {
  const auctionId = lotIdOf(saleId, lot)
  const [auction, staffTerms, { purchases }] = await Promise.all([
    cluster.read(reads.auction, { auctionId }),
    cluster.read(reads.staffTerms, { auctionId }),
    cluster.read(reads.bookPurchases, { bookId: saleId, auctionId, after: 0, limit: pageLimitMax }),
  ])
  if (auction === undefined) return refuseRow(`the sale has no published lot ${lot}`)
  if (auction.status === 'cancelled') return refuseRow('the lot was withdrawn')
  if (results.filter((other) => other.lot === lot).length > 1) return refuseRow('the lot is listed twice')
  if (hammerPrice === 0) return refuseRow('the hammer price must be more than zero')
  if (buyer.outcome === 'refused') return refuseRow(buyer.detail ?? 'the buyer cannot be added')

  const about = {
    ...(buyer.paddle !== undefined && { paddle: buyer.paddle }),
    ...(buyer.detail !== undefined && { detail: buyer.detail }),
  }
  const live = purchases.find(({ via, voided }) => voided === undefined && via !== 'second_one')
  if (live?.price === hammerPrice && live.bidderId === buyer.id) {
    const isSame = premiumBasisPoints === undefined || premiumBasisPoints === live.premiumBasisPoints
    return { ...about, outcome: isSame ? 'unchanged' : 'repriced' }
  }
  if (live?.price === hammerPrice && platformPaddle !== undefined && live.paddle === platformPaddle)
    return { ...about, outcome: 'sold' }

  const kind =
    (live !== undefined && 'sold') ||
    (purchases.length > 0 && 'cancelled') ||
    (auction.status !== 'passed' && staffTerms?.hasBids && 'bidding') ||
    (hammerPrice < (staffTerms?.terms.reserve ?? 0) && 'reserve')
  if (!kind) return { ...about, outcome: 'sold' }
  const version = `${kind}.${auction.seq}.${purchases.length}`
  const recorded = live && { price: live.price, ...(live.paddle !== undefined && { paddle: live.paddle }) }
  return {
    ...about,
    outcome: overrides === version ? 'sold' : 'conflict',
    conflict: { kind, version, ...recorded },
  }
}
