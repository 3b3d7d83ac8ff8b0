/**
 * Remembers whether a buyer's position has got worse since a release.
 *
 * Amounts alone cannot tell: a debt that was released, paid and then bounced has the same amount. It is folded from events that
 * every release wrote, so a release from before `lasting_holds` is judged too. Source: docs/internals/spec.md AFTER40.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { MoneyHold } from '../../../../../protocol/office/order-marks.ts'
import type { BookEvent } from '../../../core/domain.ts'
import type { PurchaseReleased } from './events.ts'
import type { Lineages } from './lineages.ts'

export interface Release {
  readonly event: PurchaseReleased
  /** How many events the book had then. */
  readonly position: number
}

/** The holds that money can cause by going back. */
const debtHolds: readonly MoneyHold[] = ['unpaid', 'unmatched', 'shipping']

export class Setbacks {
  /** The position of the latest event of each kind, by the hold that it can cause and its payer. */
  private readonly latest = new Map<string, number>()
  /** By the first purchase of the lineage. */
  private readonly releases = new Map<string, Release>()
  private position = 0
  private readonly lineages: Lineages
  private readonly findBalance: (invoiceId: string) => number

  constructor(lineages: Lineages, findBalance: (invoiceId: string) => number) {
    this.lineages = lineages
    this.findBalance = findBalance
  }

  findRelease(purchaseId: string): Release | undefined {
    return this.releases.get(this.findFirstId(purchaseId))
  }

  hasHappenedSince({ position }: Release, hold: MoneyHold, payerIds: readonly SubjectId[]): boolean {
    return payerIds.some((payerId) => (this.latest.get(`${hold} ${payerId}`) ?? 0) > position)
  }

  /** The invoices must have folded the event already. */
  fold(event: BookEvent): void {
    this.position++
    if (event.type === 'purchase_released') {
      const firstId = this.findFirstId(event.purchaseId)
      if (event.isReleased) this.releases.set(firstId, { event, position: this.position })
      else this.releases.delete(firstId)
    }

    for (const hold of this.listCaused(event))
      if ('payerId' in event) this.latest.set(`${hold} ${event.payerId}`, this.position)
  }

  private listCaused(event: BookEvent): readonly MoneyHold[] {
    const ifOwed = (invoiceId: string) => (this.findBalance(invoiceId) > 0 ? debtHolds : [])

    switch (event.type) {
      case 'payment_recorded':
        return event.kind === 'refund' ? ifOwed(event.invoiceId) : []
      case 'payment_undone':
        return event.kind === 'payment' ? ifOwed(event.invoiceId) : []
      case 'return_recorded':
        if (event.status === 'open') return ['disputed']
        if (event.status === 'lost') return ['disputed', ...debtHolds]
        return event.moved > 0 && event.wasOwed ? debtHolds : []
      case 'invoice_line_added':
        return event.kind === 'shipping' && event.replaces === undefined ? ['shipping'] : []
      case 'invoice_written_off':
        return event.amount > 0 && event.from === undefined ? ['written_off'] : []
      case 'credit_note_issued':
        return ['credited']
      default:
        return []
    }
  }

  private findFirstId(purchaseId: string): string {
    return this.lineages.get(purchaseId).purchaseIds[0] as string
  }
}
