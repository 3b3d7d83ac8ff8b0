/** The holds that staff have put on lots. They outlast every purchase, and follow a relisting or a move. Source: docs/internals/spec.md AFTER41. */
import type { AuctionId } from '../../../../../protocol/ids.ts'
import type { BookEvent } from '../../../core/domain.ts'
import { keyOfMove, type Receipt } from '../lot-moves.ts'
import type { PurchaseHeld } from './events.ts'
import type { Lineages } from './lineages.ts'

/** A hold that came with its lot from another sale. */
interface MovedHold {
  readonly type: 'moved'
  readonly reason: string
}

export type StaffHold = PurchaseHeld | MovedHold

export class StaffHolds {
  /** A lot has several only from before `lasting_holds`, when each buyer's hold was lifted by itself. */
  private readonly byLot = new Map<AuctionId, readonly StaffHold[]>()
  /** The present id of each lot that came with a hold, by `keyOfMove`. */
  private readonly arrivals = new Map<string, AuctionId>()
  private readonly lineages: Lineages
  private readonly findLotId: (purchaseId: string) => AuctionId

  constructor(lineages: Lineages, findLotId: (purchaseId: string) => AuctionId) {
    this.lineages = lineages
    this.findLotId = findLotId
  }

  find(lotId: AuctionId): StaffHold | undefined {
    return this.byLot.get(lotId)?.at(-1)
  }

  fold(event: BookEvent): void {
    if (event.type === 'purchase_held') this.change(event)
    else if (event.type === 'lot_received') this.receive(event)
    else if (event.type === 'lot_relisted') this.byLot.set(event.newId, this.byLot.get(event.auctionId) ?? [])
  }

  /** A later receipt of the same move renumbers the lot, or takes it away. */
  private receive({ from, holdReason, lotId, moveId }: Receipt): void {
    const key = keyOfMove(moveId, from)
    const formerId = this.arrivals.get(key)
    let holds: readonly StaffHold[] = holdReason === undefined ? [] : [{ type: 'moved', reason: holdReason }]
    if (formerId !== undefined) {
      holds = this.byLot.get(formerId) ?? []
      this.byLot.delete(formerId)
      this.arrivals.delete(key)
    }

    if (lotId === undefined || holds.length === 0) return
    this.byLot.set(lotId, holds)
    this.arrivals.set(key, lotId)
  }

  private change(event: PurchaseHeld): void {
    const lotId = event.lotId ?? this.findLotId(event.purchaseId)
    const { purchaseIds } = this.lineages.get(event.purchaseId)

    const earlier = event.lotId === undefined ? (this.byLot.get(lotId) ?? []) : []
    const kept = earlier.filter((one) => one.type === 'moved' || !purchaseIds.includes(one.purchaseId))
    this.byLot.set(lotId, event.isHeld ? [...kept, event] : kept)
  }
}
