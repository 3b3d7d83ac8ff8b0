/** Reports a change that may make a sale's notice untrue. Source: docs/internals/spec.md MATCH9. */
import type { AuctionId } from '../../../../../../protocol/ids.ts'
import { announcedMoveMs, listCloses } from '../../../../../../protocol/sales/sale-modes.ts'
import type { ApplyContext } from '../../../../core/domain.ts'
import type { Auction } from '../../auction.ts'
import type { Sale } from '../sales.ts'

export const aboutWholeSale = { seq: undefined, recipient: undefined, price: undefined }

export function queueSaleEdited(context: ApplyContext, { id }: Sale): void {
  const { atMs, state } = context
  const owner = state.group.has('delivered_notices') ? state.servers.leastLoaded()?.id : undefined
  const auctionId = id as string as AuctionId
  if (owner !== undefined) context.queue({ owner, kind: 'SALE_EDITED', atMs, auctionId, ...aboutWholeSale })
}

/**
 * A sale without a closing time has its date from its lots. In any other, a notice says if a lot closes before the sale.
 * Call once the lot has its new close.
 */
export function reportNewLotClose(context: ApplyContext, lot: Auction, fromMs: number): void {
  const byMs = lot.closesAtMs - fromMs
  if (lot.terms.isLive || (byMs >= 0 && byMs < announcedMoveMs)) return
  const sale = context.state.sales.ofLot(lot)
  if (sale === undefined) return

  const [saleCloseMs] = listCloses(sale.terms)
  const isBeforeSale =
    saleCloseMs !== undefined && byMs < 0 && lot.closesAtMs <= saleCloseMs - announcedMoveMs
  if (saleCloseMs === undefined || (isBeforeSale && context.state.group.has('recorded_messages')))
    queueSaleEdited(context, sale)
}
