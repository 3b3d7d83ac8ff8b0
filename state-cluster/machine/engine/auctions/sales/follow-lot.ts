/**
 * Updates a sale when one of its lots opens or ends.
 *
 * lifecycle.ts calls this module, which publishes `lot_changed` and adds the hammer price to the winner's
 * total.
 *
 * Source: docs/internals/spec.md SALE5, PADDLE3.
 */

import { computeLotTotal } from '../../../../../protocol/auctions/multiplier.ts'
import { addCapped } from '../../../../../protocol/money.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import type { Auction } from '../auction.ts'
import { visibleCount } from '../visibility.ts'
import { dropClaim } from './bidder-checks.ts'
import { join } from './joining.ts'
import type { Sale } from './sales.ts'

/** Publishes the lot's current status to the sale's stream. */
export function tellSale(context: ApplyContext, { hammerPrice, id, seq, status }: Auction, sale: Sale): void {
  const number = lotOfId(id)?.number ?? ''
  const price = hammerPrice === undefined ? {} : { hammerPrice }
  const { atMs } = context
  context.publish({ type: 'lot_changed', saleId: sale.id, atMs, number, seq, status, ...price })
}

export function followLot(context: ApplyContext, auction: Auction): void {
  const { atMs, state } = context
  const sale = state.sales.ofLot(auction)
  if (sale === undefined) return
  const { bidders, hammerPrice, id: auctionId, opensAtMs, winner } = auction
  tellSale(context, auction, sale)
  if (!auction.hasEnded) {
    sale.opened = (sale.opened ?? 0) + 1
    sale.lastOver = undefined
  } else if (opensAtMs <= atMs) sale.lastOver = lotOfId(auctionId)?.number
  if (auction.hasEnded && visibleCount(auction) > 0 && state.group.has('catalogue')) sale.hadBids = true
  state.changes.touchQuietly(sale)
  if (!auction.hasEnded) return
  for (const { id } of bidders) {
    const paddle = sale.paddleOf(id)
    if (paddle === undefined) continue
    dropClaim(state, paddle, auction)
    if (paddle.hasOwnBid) join(state, paddle)
    // Once there are books, the purchase adds the price.
    if (winner?.id !== id || state.group.has('invoices')) continue
    paddle.won = addCapped(paddle.won, computeLotTotal(auction.terms, hammerPrice ?? 0))
    state.changes.touch(paddle)
  }
}
