/** A sale whose lots are paid, disputed, held and released, for the tests of clearances. */
import { expect } from 'vitest'
import { featureNumbers } from '../core/feature-numbers.ts'
import { handoverReads } from '../office/billing/handovers/reads.ts'
import { CardRoom } from './cards.ts'
import { saleId } from './room.ts'

export interface Lot {
  readonly id: string
  readonly total: number
}

export const reason = 'Chipped'

export class Warehouse extends CardRoom {
  readLot({ id: purchaseId }: Lot) {
    return handoverReads.soldLot.run([this.group.source], { bookId: saleId, purchaseId, withPosition: false })
  }

  switchFeature(name: keyof typeof featureNumbers, isOn: boolean): void {
    const { group } = this.state
    const others = group.features.filter((feature) => feature !== featureNumbers[name])
    group.features = isOn ? [...others, featureNumbers[name]] : others
  }

  listRefusals(...lots: readonly Lot[]): string[] {
    return lots.map((lot) => this.readLot(lot)?.refusal ?? 'free')
  }

  /** Sells a lot to Ann, who pays for it alone with the payment `pi_NUMBER`. */
  sellPaid(number: string): Lot {
    const lot = this.sell(number, 'ann')
    this.paid(this.charge(lot), `pi_${number}`)
    return lot
  }

  dispute(number: string, { total }: Lot, status = 'open'): void {
    expect(this.returned(`pi_${number}`, `dp_${number}`, status, total)).toMatchObject({ ok: true })
  }

  release({ id: purchaseId }: Lot): void {
    expect(this.onBook('release_purchase', { purchaseId, isReleased: true })).toMatchObject({ ok: true })
  }

  hold({ id: purchaseId }: Lot, isHeld = true) {
    return this.onBook('hold_purchase', { purchaseId, isHeld, reason })
  }

  correct({ id: purchaseId }: Lot, price: number): void {
    expect(this.onBook('correct_purchase', { purchaseId, price, reason })).toMatchObject({ ok: true })
  }
}
