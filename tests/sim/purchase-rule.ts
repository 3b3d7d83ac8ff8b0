/**
 * Checks that the books say the same as the `sales` stream, which the auditor has compared with its own model.
 *
 * A sale is booked in its own entry. Sales from before the feature `invoices` are booked later, in their order.
 */
import { type StreamEvent, streamKindOf } from '../../state-cluster/machine/index.ts'
import { type Checks, isSame } from './checks.ts'

type Deal = Extract<StreamEvent, { type: 'sale_made' }>

export const isOfBooks = (event: StreamEvent): boolean =>
  ['billing', 'booksOf', 'billingFeed'].includes(streamKindOf(event))

/** The auditor's model has no purchases. */
export function withoutPurchase(event: StreamEvent): StreamEvent {
  if (event.type !== 'sale_made' && event.type !== 'sale_undone') return event
  const { hasConsent, payeeId, payerId, purchaseId, ...rest } = event
  return rest
}

export class PurchaseRule {
  readonly #checks: Checks
  readonly #unbooked: Deal[] = []
  /** By purchase, the buyers of the wins that stand and are in no summary yet. */
  readonly #unannounced = new Map<string, string>()

  constructor(checks: Checks) {
    this.#checks = checks
  }

  see(index: number, events: readonly StreamEvent[]): void {
    const told: unknown[] = []
    const booked: unknown[] = []
    for (const event of events)
      if (event.type === 'sale_made' && event.purchaseId === undefined) this.#unbooked.push(event)
      else if (event.type === 'sale_made') {
        const { auctionId, charged: { fee = 0, premium = 0, tax = 0 } = {}, hammerPrice, winnerId } = event
        told.push([event.purchaseId, auctionId, winnerId, hammerPrice + premium + tax + fee])
      } else if (event.type === 'sale_undone' && event.purchaseId !== undefined) told.push(event.purchaseId)
      else if (event.type === 'purchase_voided' && event.by !== undefined) booked.push(event.purchaseId)
      else if (event.type === 'purchase_recorded' && event.via !== 'derived')
        booked.push([event.id, event.auctionId, event.bidderId, event.total])
      else if (event.type === 'purchase_recorded') {
        const old = this.#unbooked.shift()
        const facts = [event.auctionId, event.bidderId, event.price]
        this.#hold(index, facts, [old?.auctionId, old?.winnerId, old?.hammerPrice])
      }
    this.#hold(index, booked, told)
  }

  /** The summaries that an entry must queue: one for each buyer. None may name a void win, or a win twice (SUMMARY1). */
  countSummaries(index: number, events: readonly StreamEvent[]): number {
    let count = 0
    for (const event of events) {
      if (event.type === 'purchase_recorded') this.#unannounced.set(event.id, event.bidderId)
      if (event.type === 'purchase_voided') this.#unannounced.delete(event.purchaseId)
      if (event.type !== 'wins_announced') continue
      const buyers = new Set(event.purchaseIds.map((id) => this.#unannounced.get(id)))
      this.#checks.hold(
        !buyers.has(undefined),
        'the auditor agrees',
        () => `entry ${index} announced a void or known win among ${event.purchaseIds}`,
      )
      for (const id of event.purchaseIds) this.#unannounced.delete(id)
      count += buyers.size
    }
    return count
  }

  #hold(index: number, booked: unknown, told: unknown): void {
    this.#checks.hold(
      isSame(booked, told),
      'the auditor agrees',
      () => `entry ${index} booked ${JSON.stringify(booked)} for the sales ${JSON.stringify(told)}`,
    )
  }
}
