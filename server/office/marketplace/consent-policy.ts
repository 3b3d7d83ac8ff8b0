/**
 * The conditions on what an independent seller may do, where the same request is safe or not by what has happened before.
 *
 * Source: docs/internals/spec.md SELLER9.
 */

import { isEqual } from 'es-toolkit'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import { type AuctionId, isId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { mayCostMore, noCharges } from '../../../protocol/sales/charges.ts'
import { type Cluster, reads, type SaleView } from '../../../state-cluster/index.ts'
import { mayHoldBids } from '../../engine/access/bound-terms.ts'
import { idOf } from '../../engine/access/guards.ts'
import { adviseOnTrust, isTrustedWith, may } from '../../engine/access/policy.ts'
import { type Rules, refuseStaff } from '../../engine/access/rules.ts'
import { keepTaxRules } from '../sales/sale-bodies.ts'

/** The answer never depends on a hidden bid. */
async function mayHaveBids(cluster: Cluster, { id: saleId, paddles }: SaleView): Promise<boolean> {
  const { purchases } = await cluster.read(reads.bookPurchases, { bookId: saleId, after: 0, limit: 1 })
  if (purchases.length > 0) return true
  if (paddles === 0) return false

  const pages = iteratePages(
    async (after?: string) =>
      (await cluster.read(reads.catalogue, { saleId, limit: pageLimitMax, ...(after && { after }) })) ?? {
        lots: [],
      },
  )
  for await (const { lots } of pages) if (lots.some(mayHoldBids)) return true
  return false
}

function raisesCharges(sale: SaleView, { charges }: HttpBodyOf<'editSale'>): boolean {
  if (!charges) return false
  const before = sale.terms.charges ?? noCharges
  const after = keepTaxRules(charges, sale)
  // A lot whose class is gone pays the sale's tax, which may be higher.
  return mayCostMore(before, after) || !isEqual(before.classes, after.classes)
}

export const consentRules: Rules = {
  async editSale({ cluster, identity }, changes, sale) {
    if (may(identity, 'purchases.assign', sale) || !raisesCharges(sale, changes)) return undefined
    return (await mayHaveBids(cluster, sale))
      ? refuseStaff(
          `this sale may have bids, so its charges can only fall: ${adviseOnTrust(identity, 'purchases.assign', sale)}`,
        )
      : undefined
  },

  async admitBidder({ cluster, identity }, { bidderId }, sale) {
    if (isTrustedWith(identity, 'paddles.admit', sale)) return undefined
    const paddle = await cluster.read(reads.paddle, { saleId: sale.id, bidderId })
    return paddle === undefined
      ? refuseStaff(
          `this bidder has not asked for a paddle in this sale: ${adviseOnTrust(identity, 'paddles.admit', sale)}`,
        )
      : undefined
  },

  async correctPurchase(call, { price }, book) {
    if (price === undefined || may(call.identity, 'purchases.assign', book)) return undefined
    const purchase = await call.cluster.read(reads.purchase, { purchaseId: idOf(call) })
    return purchase !== undefined && price > purchase.price
      ? refuseStaff(
          `you can lower a price but not raise it: ${adviseOnTrust(call.identity, 'purchases.assign', book)}`,
        )
      : undefined
  },

  // In a sale, an offer needs a paddle. A single item has none, so its seller could name anybody.
  async makeOffer(call, { bidderId }, book) {
    const { cluster, identity } = call
    if (book.kind === 'sale' || bidderId === undefined || may(identity, 'purchases.assign', book))
      return undefined
    const auctionId = idOf(call) as AuctionId
    const auction = isId(auctionId) ? await cluster.read(reads.auction, { auctionId }) : undefined
    // The handler refuses an offer before the end, when a refusal from here would reveal who has a hidden bid.
    if (auction?.status !== 'sold' && auction?.status !== 'passed') return undefined
    const { status } = await cluster.read(reads.standing, { auctionId, bidderId })
    return status === 'none' ? refuseStaff('you can make an offer only to somebody who has bid') : undefined
  },
}
