/**
 * Finds when the next lot of a sale closes, without walking its catalogue. It is derived from the lots, and only reads use it.
 *
 * A changed lot is only noted, and gets its place in the order at the next read. So a command pays almost nothing, and may
 * change a lot's status and its close in either order.
 */
import type { SaleId } from '../../../../protocol/ids.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { DueHeap, type DueItem } from '../../core/due.ts'
import type { Auction } from './auction.ts'

/** The close of a paused lot, or of one that an auctioneer calls, is not known. */
export const hasKnownClose = (lot: Auction): boolean =>
  !lot.hasEnded && !lot.terms.isLive && lot.status !== 'paused'

interface SaleCloses {
  /** The lots that have changed since the last read. */
  readonly changed: Set<Auction>
  /** The lots' items in the heap. A lot cannot be its own item, because it is in its owner's heap. */
  readonly items: Map<Auction, DueItem>
  readonly heap: DueHeap<DueItem>
}

export class NextCloses {
  private readonly bySale = new Map<SaleId, SaleCloses>()

  /** Call when an auction is added, or when its status, terms or close change. */
  noteChange(lot: Auction): void {
    const saleId = lotOfId(lot.id)?.saleId
    if (saleId === undefined) return

    const closes = this.bySale.get(saleId) ?? { changed: new Set(), items: new Map(), heap: new DueHeap() }
    const item = closes.items.get(lot)
    if (item !== undefined) closes.heap.remove(item)
    closes.items.delete(lot)
    if (lot.hasEnded) closes.changed.delete(lot)
    else closes.changed.add(lot)

    if (closes.changed.size + closes.items.size === 0) this.bySale.delete(saleId)
    else this.bySale.set(saleId, closes)
  }

  /** The earliest known close among a sale's lots, in epoch ms. */
  findMs(saleId: SaleId): number | undefined {
    const closes = this.bySale.get(saleId)
    if (closes === undefined) return undefined

    for (const lot of closes.changed) {
      if (!hasKnownClose(lot)) continue
      const item = { ordinal: lot.ordinal, dueIndex: -1 }
      closes.items.set(lot, item)
      closes.heap.set(item, lot.closesAtMs)
    }
    closes.changed.clear()
    return closes.heap.size === 0 ? undefined : closes.heap.peekDueMs()
  }
}
