/**
 * Tells those who follow a sale that a lot has opened or is over.
 *
 * It also counts what was won. Leaves the lot itself to lifecycle.ts, which calls this with each of these steps.
 *
 * Invariant: a hammer price counts once in what its winner has won.
 * Source: docs/reference/spec.md SALE5, PADDLE3.
 */
import { lotOfId } from '../../../../../protocol/lots.ts'
import { addCapped } from '../../../../../protocol/money.ts'
import type { ApplyContext } from '../../../domain.ts'
import type { Auction } from '../auction.ts'
import { dropClaim } from './admission.ts'
import { join } from './joining.ts'
import type { Sale } from './sales.ts'

/** To all who follow the sale: how the lot is now. */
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
  state.changes.touch(sale)
  if (!auction.hasEnded) return
  for (const { id } of bidders) {
    const paddle = sale.paddleOf(id)
    if (paddle === undefined) continue
    dropClaim(paddle, auction)
    if (paddle.hasOwnBid) join(state, paddle)
    if (winner?.id !== id) continue
    paddle.won = addCapped(paddle.won, hammerPrice ?? 0)
    state.changes.touch(paddle)
  }
}
