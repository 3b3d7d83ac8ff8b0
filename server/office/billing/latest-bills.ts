/**
 * Chooses a guest's latest settled bills, from books that are opened in the order of their last change.
 *
 * Work on other people's lots brings an old sale to the front of that order, so a bill is dated by the guest's own invoices
 * and payments. Source: docs/internals/spec.md PAST1.
 */
import { sortBy } from 'es-toolkit'
import type { BillBody } from '../../../protocol/office/door.ts'
import type { InvoiceView } from '../../../state-cluster/index.ts'

/** At most this many further bills are compared, so that work on every old sale does not open them all. */
const spareBills = 6

export class LatestBills {
  readonly #count: number
  readonly #dated: { readonly bill: BillBody; readonly atMs: number }[] = []

  constructor(count: number) {
    this.#count = count
  }

  /** Whether a book that last changed at this time could have one of them. */
  mayInclude(changedAtMs: number): boolean {
    const later = this.#dated.filter(({ atMs }) => atMs >= changedAtMs)
    return later.length < this.#count && this.#dated.length < this.#count + spareBills
  }

  /** A bill without an invoice has the date of its book. */
  add(bill: BillBody, invoices: readonly InvoiceView[], changedAtMs: number): void {
    const dates = invoices.flatMap(({ issuedAt, payments }) => [issuedAt, ...payments.map(({ at }) => at)])
    this.#dated.push({ bill, atMs: dates.length === 0 ? changedAtMs : Math.max(...dates) })
  }

  list(): BillBody[] {
    const latestFirst = sortBy(this.#dated, [({ atMs }) => -atMs])
    return latestFirst.slice(0, this.#count).map(({ bill }) => bill)
  }
}
