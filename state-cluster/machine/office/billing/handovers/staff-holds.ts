/** The holds that staff have put on lots. They outlast every purchase, and follow a relisting. Source: docs/internals/spec.md AFTER41. */
import type { AuctionId } from '../../../../../protocol/ids.ts'
import type { BookEvent } from '../../../core/domain.ts'
import type { PurchaseHeld } from './events.ts'
import type { Lineages } from './lineages.ts'

export class StaffHolds {
  /** A lot has several only from before `lasting_holds`, when each buyer's hold was lifted by itself. */
  private readonly byLot = new Map<AuctionId, readonly PurchaseHeld[]>()
  private readonly lineages: Lineages
  private readonly findLotId: (purchaseId: string) => AuctionId

  constructor(lineages: Lineages, findLotId: (purchaseId: string) => AuctionId) {
    this.lineages = lineages
    this.findLotId = findLotId
  }

  find(lotId: AuctionId): PurchaseHeld | undefined {
    return this.byLot.get(lotId)?.at(-1)
  }

  fold(event: BookEvent): void {
    if (event.type === 'purchase_held') this.change(event)
    else if (event.type === 'lot_relisted') this.byLot.set(event.newId, this.byLot.get(event.auctionId) ?? [])
  }

  private change(event: PurchaseHeld): void {
    const lotId = event.lotId ?? this.findLotId(event.purchaseId)
    const { purchaseIds } = this.lineages.get(event.purchaseId)

    const earlier = event.lotId === undefined ? (this.byLot.get(lotId) ?? []) : []
    const kept = earlier.filter(({ purchaseId }) => !purchaseIds.includes(purchaseId))
    this.byLot.set(lotId, event.isHeld ? [...kept, event] : kept)
  }
}
