/**
 * Answers "may this lot leave?" for packing, delivery and the office. No other code decides that.
 *
 * Source: docs/internals/spec.md AFTER34.
 */
import type { Amount } from '../../../../../protocol/money.ts'
import type { LotHold } from '../../../../../protocol/office/order-marks.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { coverOf, findParking, listLotPayments } from '../cards/cover.ts'
import { listFunds } from '../invoices/funds.ts'
import { listPredecessors } from '../invoices/inherit.ts'
import { type Invoice, invoicesOf, type Line } from '../invoices/invoice.ts'
import { findPosition } from '../invoices/position.ts'
import { sumGross, sumOf } from '../invoices/shares.ts'

interface LotDebt {
  /** The lot's total, less its credits and discounts. */
  readonly cost: number
  readonly due: Amount
  readonly isWrittenOff: boolean
}

interface Clearance {
  /** Absent if the lot may leave. */
  readonly refusal: LotHold | 'void' | 'handed_over' | undefined
  /** Why the lot does not count as paid. It stays after a release or a handover. */
  readonly hold: LotHold | undefined
  readonly due: Amount
}

export function findClearance(book: Book, purchase: Purchase): Clearance {
  if (!isLive(purchase)) return { refusal: 'void', hold: undefined, due: 0 }
  const invoices = invoicesOf(book)
  const placed = invoices.placements.get(purchase.id)
  const debt = placed
    ? measureInvoiced(book, purchase, placed.invoice, placed.position)
    : measureUninvoiced(book, purchase)
  const hold = findHold(book, purchase, debt)
  const { due } = debt

  if (invoices.isHandedOver(purchase.id)) return { refusal: 'handed_over', hold, due }
  const isReleased = invoices.lineages.get(purchase.id).isReleased && hold !== 'lost'
  return { refusal: isReleased ? undefined : hold, hold, due }
}

function findHold(book: Book, purchase: Purchase, { cost, due, isWrittenOff }: LotDebt): LotHold | undefined {
  if (invoicesOf(book).lost.has(purchase.id)) return 'lost'
  if (purchase.total > 0 && cost <= 0) return 'credited'
  if (isWrittenOff) return 'written_off'
  if (due === 0) return undefined
  return findParking(book, [purchase]) === undefined ? 'unpaid' : 'unmatched'
}

const findCovered = (book: Book, { id, payerId }: Purchase): Amount =>
  coverOf(book, payerId).covered.get(id) ?? 0

/** An open invoice holds back all of its lots, except those that were paid by themselves or on an earlier invoice. */
function measureInvoiced(book: Book, purchase: Purchase, invoice: Invoice, position: number): LotDebt {
  const { balance, held, writtenOff } = invoice
  const cost = sumGross(invoice.leftOf(position))
  if (balance <= 0 && writtenOff === 0) return { cost: held > 0 ? cost : 0, due: 0, isWrittenOff: false }

  const paidAlone = listLotPayments(book, purchase.id).reduce((sum, { net }) => sum + Math.max(0, net), 0)
  const covered = Math.max(findCovered(book, purchase), Math.min(paidAlone, held))
  const unpaid = Math.min(cost - covered, measureCarriedDebt(book, invoice, position) ?? cost)
  return { cost, due: Math.max(0, Math.min(unpaid, balance)), isWrittenOff: unpaid > 0 && writtenOff > 0 }
}

const findEarlierInvoice = (book: Book, line: Line): Invoice | undefined =>
  [...listPredecessors(book, [line]).keys()][0]

/** For a corrected lot: what the lines from its earlier invoice cost, less the money that came with them. */
function measureCarriedDebt(book: Book, invoice: Invoice, position: number): number | undefined {
  const earlier = findEarlierInvoice(book, invoice.lines[position] as Line)
  if (earlier === undefined) return undefined

  let debt = 0
  for (const [at, line] of invoice.lines.entries())
    if (!invoice.cancelled.has(at) && findEarlierInvoice(book, line) === earlier)
      debt += sumGross(invoice.leftOf(at))
  for (const { held, origin } of listFunds(book, invoice.id)) if (origin.funds.has(earlier.id)) debt -= held
  return debt
}

function measureUninvoiced(book: Book, purchase: Purchase): LotDebt {
  const { bidderId, id, payerId, total } = purchase
  const { byPayer, lines } = invoicesOf(book)
  const cost = total + sumOf(byPayer.get(payerId)?.listDiscounts(id) ?? [], 'total')
  const unpaid = Math.max(0, cost - findCovered(book, purchase))
  const earlier = unpaid > 0 ? findEarlierInvoice(book, lines.get(id) as Line) : undefined
  if (earlier === undefined) return { cost, due: unpaid, isWrittenOff: false }

  // A corrected lot stands as it will on its next invoice, which inherits credit and write-offs.
  const supplierId = bidderId === payerId ? undefined : bidderId
  const next = findPosition(book, payerId).uninvoiced.find(({ payeeId }) => payeeId === supplierId)
  const { toAsk = unpaid, waiting = 0, writtenOff = 0 } = next ?? {}
  return {
    cost,
    due: Math.min(unpaid, toAsk + waiting),
    isWrittenOff: writtenOff > 0 && earlier.passedOn > 0,
  }
}
