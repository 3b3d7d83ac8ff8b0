/**
 * Finds the payments that a restore from a backup has forgotten. Servers and the payments service run it before they begin a charge
 * or open a Checkout page in a restored deployment.
 *
 * The first search lists 400 days of payments. Later ones list only what is new, and read again the unfinished payments that
 * concern the debt. Source: docs/internals/spec.md CARD8.
 */
import type { StripeAdapter } from './adapter.ts'
import type { CardPayment } from './objects.ts'

const dayMs = 86_400_000
export const lookBackMs = 400 * dayMs
/** Stripe may list an object a little after later ones. */
export const overlapMs = 2 * 60_000

export interface SearchedDebt {
  readonly bookId: string
  readonly payerId: string
  /** Lot numbers. A standalone auction is `=`. */
  readonly lots: readonly string[]
}

/** Both functions must be safe to repeat. */
export interface PaymentRecorder {
  /** Resolves to whether the books lacked the payment. */
  recordPayment(payment: CardPayment): Promise<boolean>
  /** Records the payment's refunds and disputes. */
  recordReturns(payment: CardPayment): Promise<void>
}

/** A lot may have been sold to somebody else since the restore, so a payment of another buyer counts too. */
function mayPay({ metadata }: CardPayment, { bookId, lots, payerId }: SearchedDebt): boolean {
  if (metadata['book_id'] !== bookId) return false
  const packed = Object.entries(metadata).filter(([name]) => /^lots(_\d+)?$/.test(name))
  packed.sort(([one], [other]) => one.localeCompare(other, 'en', { numeric: true }))
  const paidLots = packed.map(([, value]) => value).join('')
  return metadata['buyer_id'] === payerId || paidLots.split(',').some((lot) => lots.includes(lot))
}

/** Serves one timeline. Create another after the next restore. */
export class RestoreSearch {
  readonly #stripe: StripeAdapter
  readonly #recorder: PaymentRecorder
  /** The listed payments that are not in the books and may have taken money, or still may. */
  readonly #open = new Map<string, CardPayment>()
  readonly #recorded = new Set<string>()
  readonly #lackingReturns = new Set<string>()
  #sinceMs: number
  #listing: Promise<void> | undefined

  constructor(stripe: StripeAdapter, recorder: PaymentRecorder, nowMs: number) {
    this.#stripe = stripe
    this.#recorder = recorder
    this.#sinceMs = nowMs - lookBackMs
  }

  /** Records the payments of the debt's book. Resolves to false while a bank has not decided a payment that may be for this debt. */
  async clear(debt: SearchedDebt): Promise<boolean> {
    this.#listing ??= this.#list().finally(() => {
      this.#listing = undefined
    })
    await this.#listing
    let isClear = true
    for (const known of [...this.#open.values()]) {
      if (known.metadata['book_id'] !== debt.bookId) continue
      const isUnfinished = known.status !== 'succeeded' && mayPay(known, debt)
      const payment = isUnfinished ? await this.#stripe.readPayment(known.id) : known
      this.#keep(payment)
      if (payment.status === 'succeeded') await this.#record(payment)
      else if (isUnfinished && payment.status === 'pending') isClear = false
    }
    return isClear
  }

  /** Records the listed payments of all other books, including sales that the restore has forgotten altogether. */
  async recordRest(): Promise<void> {
    for (const payment of this.#open.values()) if (payment.status === 'succeeded') await this.#record(payment)
  }

  async #list(): Promise<void> {
    let newestMs = 0
    for await (const payment of this.#stripe.listPayments({ sinceMs: this.#sinceMs })) {
      newestMs = Math.max(newestMs, payment.createdAtMs)
      this.#keep(payment)
    }
    this.#sinceMs = Math.max(this.#sinceMs, newestMs - overlapMs)
  }

  #keep(payment: CardPayment): void {
    const { createdAtMs, id, metadata, status } = payment
    // A page can be paid for a day after its first declined card. A declined charge is final.
    const mayRecover = metadata['via'] === 'checkout' && createdAtMs > this.#sinceMs - dayMs
    if (this.#recorded.has(id) || !('book_id' in metadata) || (status === 'failed' && !mayRecover))
      this.#open.delete(id)
    else this.#open.set(id, payment)
  }

  async #record(payment: CardPayment): Promise<void> {
    const { id } = payment
    if (this.#recorded.has(id)) return
    if (await this.#recorder.recordPayment(payment)) this.#lackingReturns.add(id)
    if (this.#lackingReturns.has(id)) await this.#recorder.recordReturns(payment)
    this.#lackingReturns.delete(id)
    this.#recorded.add(id)
    this.#open.delete(id)
  }
}
