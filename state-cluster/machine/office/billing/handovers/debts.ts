/** Measures what is unpaid of one lot, and of a payer's shipping. clearance.ts decides what follows. Source: docs/internals/spec.md AFTER34. */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Amount, addCapped } from '../../../../../protocol/money.ts'
import type { Book, Purchase } from '../book.ts'
import { coverOf, listLotPayments } from '../cards/cover.ts'
import { listFunds } from '../invoices/funds.ts'
import { listPredecessors } from '../invoices/inherit.ts'
import { type Invoice, invoicesOf, type Line } from '../invoices/invoice.ts'
import { findNextPosition, findPosition, type PayerPosition } from '../invoices/position.ts'
import { sumGross, sumOf } from '../invoices/shares.ts'

export interface LotDebt {
  /** The lot's total, less its credits and discounts. */
  readonly cost: number
  readonly due: Amount
  readonly isWrittenOff: boolean
}

export const findEarlierInvoice = (book: Book, line: Line): Invoice | undefined =>
  [...listPredecessors(book, [line]).keys()][0]

export const isShipping = (line: Line): boolean =>
  line.type === 'invoice_line_added' && line.kind === 'shipping'

const sumShipping = (invoice: Invoice): number =>
  invoice.lines.reduce(
    (sum, line, at) =>
      isShipping(line) && !invoice.cancelled.has(at) ? sum + sumGross(invoice.leftOf(at)) : sum,
    0,
  )

/** It remembers the sums that a payer's lots share, so use it for one read or command only, and not across a write. */
export class LotDebts {
  readonly book: Book
  private readonly positions = new Map<SubjectId, PayerPosition>()
  /** By the ids of an invoice and of an earlier one. */
  private readonly carriedDebts = new Map<string, number>()

  constructor(book: Book) {
    this.book = book
  }

  measure(purchase: Purchase): LotDebt {
    const placed = invoicesOf(this.book).placements.get(purchase.id)
    return placed
      ? this.measureInvoiced(purchase, placed.invoice, placed.position)
      : this.measureUninvoiced(purchase)
  }

  /** A payment names no line, so shipping is paid only with its whole invoice. */
  measureShipping(payerId: SubjectId): Amount {
    const account = invoicesOf(this.book).byPayer.get(payerId)
    let unpaid = 0
    for (const invoice of account?.invoices ?? []) {
      const owed = Math.max(0, invoice.balance) + invoice.writtenOff
      if (owed > 0) unpaid = addCapped(unpaid, Math.min(owed, sumShipping(invoice)))
    }

    const waiting = [...(account?.lines.values() ?? [])].filter(isShipping)
    if (waiting.length === 0) return unpaid
    const next = findNextPosition(this.findPosition(payerId))
    return addCapped(unpaid, Math.min(next.toAsk + next.waiting + next.writtenOff, sumOf(waiting, 'total')))
  }

  findPosition(payerId: SubjectId): PayerPosition {
    return this.positions.getOrInsertComputed(payerId, () => findPosition(this.book, payerId))
  }

  /** For a corrected line: what the lines from its earlier invoice cost, less the money that came with them. */
  measureCarried(invoice: Invoice, position: number): number | undefined {
    const { book } = this
    const earlier = findEarlierInvoice(book, invoice.lines[position] as Line)
    if (earlier === undefined) return undefined
    const key = `${invoice.id} ${earlier.id}`
    const known = this.carriedDebts.get(key)
    if (known !== undefined) return known

    let debt = 0
    for (const [at, line] of invoice.lines.entries())
      if (!invoice.cancelled.has(at) && findEarlierInvoice(book, line) === earlier)
        debt += sumGross(invoice.leftOf(at))
    for (const { held, origin } of listFunds(book, invoice.id)) if (origin.funds.has(earlier.id)) debt -= held
    this.carriedDebts.set(key, debt)
    return debt
  }

  private findCovered({ id, payerId }: Purchase): Amount {
    return coverOf(this.book, payerId).covered.get(id) ?? 0
  }

  /** An open invoice holds back all of its lots, except those that were paid by themselves or on an earlier invoice. */
  private measureInvoiced(purchase: Purchase, invoice: Invoice, position: number): LotDebt {
    const { balance, held, writtenOff } = invoice
    const cost = sumGross(invoice.leftOf(position))
    if (balance <= 0 && writtenOff === 0) return { cost: held > 0 ? cost : 0, due: 0, isWrittenOff: false }
    const covered = this.findCovered(purchase)
    if (covered >= cost) return { cost, due: 0, isWrittenOff: false }

    const payments = listLotPayments(this.book, purchase.id)
    const paidAlone = payments.reduce((sum, { net }) => sum + Math.max(0, net), 0)
    const paid = Math.max(covered, Math.min(paidAlone, held))
    const unpaid = Math.min(cost - paid, this.measureCarried(invoice, position) ?? cost)
    return { cost, due: Math.max(0, Math.min(unpaid, balance)), isWrittenOff: unpaid > 0 && writtenOff > 0 }
  }

  private measureUninvoiced(purchase: Purchase): LotDebt {
    const { bidderId, id, payerId, total } = purchase
    const { byPayer, lines } = invoicesOf(this.book)
    const cost = total + sumOf(byPayer.get(payerId)?.listDiscounts(id) ?? [], 'total')
    const unpaid = Math.max(0, cost - this.findCovered(purchase))
    const earlier = unpaid > 0 ? findEarlierInvoice(this.book, lines.get(id) as Line) : undefined
    if (earlier === undefined) return { cost, due: unpaid, isWrittenOff: false }

    // A corrected lot stands as it will on its next invoice, which inherits credit and write-offs.
    const supplierId = bidderId === payerId ? undefined : bidderId
    const next = this.findPosition(payerId).uninvoiced.find(({ payeeId }) => payeeId === supplierId)
    const { toAsk = unpaid, waiting = 0, writtenOff = 0 } = next ?? {}
    return {
      cost,
      due: Math.min(unpaid, toAsk + waiting),
      isWrittenOff: writtenOff > 0 && earlier.passedOn > 0,
    }
  }
}
