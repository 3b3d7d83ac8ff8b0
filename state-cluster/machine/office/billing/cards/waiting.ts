/**
 * Finds the debts that wait for staff, because money moved at Stripe without a reason in the book.
 *
 * A refund that was not begun here opens a debt, which waits until staff decide or a credit explains it. A credit note that only
 * corrects lines explains nothing, so the debt goes on waiting on the invoice that continues them.
 * Source: docs/internals/spec.md CARD13.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Amount, addCapped } from '../../../../../protocol/money.ts'
import { type Book, isLive } from '../book.ts'
import { listPredecessors } from '../invoices/inherit.ts'
import { type Invoice, invoicesOf, type Line, Standing } from '../invoices/invoice.ts'
import { lotOf, mayBeFor } from './cover.ts'
import { cardsOf, hasLeft, type Return } from './records.ts'

/** The debt that each undecided refund has opened, oldest first. */
export type Unexplained = Map<Return, Amount>

interface Traced {
  readonly open: Unexplained
  /** What left with cancelled lines, for the invoices that continue them. */
  readonly passedOn: Unexplained
}

const isUndecided = ({ isDecided, last }: Return): boolean =>
  last.isOutside === true && hasLeft(last.status) && !isDecided

export const sumUnexplained = (debts: Unexplained): Amount => [...debts.values()].reduce(addCapped, 0)

function add(debts: Unexplained, refund: Return, amount: Amount): void {
  if (amount > 0) debts.set(refund, Math.min(refund.last.amount, (debts.get(refund) ?? 0) + amount))
}

/** Takes up to `amount` out of the debts, oldest first, and returns what it took. */
function take(debts: Unexplained, amount: number): Unexplained {
  const taken: Unexplained = new Map()
  let rest = amount
  for (const [refund, debt] of debts) {
    const part = Math.min(rest, debt)
    if (part <= 0) break
    taken.set(refund, part)
    debts.set(refund, debt - part)
    if (part === debt) debts.delete(refund)
    rest -= part
  }
  return taken
}

/** What these lines bring with them: from earlier invoices, and from refunds of payments that were on no invoice yet. */
function inherit(
  book: Book,
  payerId: SubjectId,
  lines: readonly Line[],
  predecessors: Iterable<Invoice>,
  traced: Map<Invoice, Traced>,
): Unexplained {
  const debts: Unexplained = new Map()
  for (const old of predecessors)
    for (const [refund, amount] of trace(book, old, traced).passedOn) add(debts, refund, amount)

  for (const { lots, returns } of cardsOf(book).byPayer.get(payerId)?.payments ?? [])
    for (const refund of returns) {
      if (!isUndecided(refund) || refund.isOnInvoice || !refund.last.wasOwed) continue
      const isForLines = lines.some(
        (line) =>
          line.type === 'purchase_recorded' && lots.has(lotOf(line)) && line.soldAtMs <= refund.begunAtMs,
      )
      if (isForLines) add(debts, refund, refund.last.amount)
    }
  return debts
}

function trace(book: Book, invoice: Invoice, traced: Map<Invoice, Traced>): Traced {
  const known = traced.get(invoice)
  if (known !== undefined) return known
  const { acts, issued, lines, total } = invoice
  const replaced = invoicesOf(book).byId.get(issued.replaces ?? '')
  const predecessors = replaced ? [replaced] : listPredecessors(book, lines).keys()
  const open = take(inherit(book, issued.payerId, lines, predecessors, traced), total)
  const passedOn: Unexplained = new Map()

  const standing = new Standing(total, lines)
  for (const act of acts) {
    const before = Math.max(0, standing.balance)
    standing.apply(act)
    const after = Math.max(0, standing.balance)
    if (act.type === 'payment_recorded' && act.kind === 'refund') {
      const refund = cardsOf(book).returns.get(act.source ?? '')
      if (refund !== undefined && isUndecided(refund)) add(open, refund, after - before)
    } else if (act.type === 'credit_note_issued') {
      const explained = take(open, act.total)
      if (act.positions.length > 0) for (const [refund, amount] of explained) add(passedOn, refund, amount)
    }
    // A payment covers what was asked for first, and only then the debt that waits.
    take(open, sumUnexplained(open) - after)
  }
  traced.set(invoice, { open, passedOn })
  return { open, passedOn }
}

export const findUnexplained = (book: Book, invoice: Invoice): Unexplained =>
  cardsOf(book).hasOutsideRefunds && invoice.balance > 0 ? trace(book, invoice, new Map()).open : new Map()

/** The same for lines that are on no invoice yet, of which `owed` is unpaid. */
export function findUnexplainedAhead(
  book: Book,
  payerId: SubjectId,
  lines: readonly Line[],
  owed: Amount,
): Unexplained {
  if (!cardsOf(book).hasOutsideRefunds) return new Map()
  return take(inherit(book, payerId, lines, listPredecessors(book, lines).keys(), new Map()), owed)
}

/** Whether the payer may have paid for one of these lines with money that the book could not match. */
export function mayBePaid(book: Book, payerId: SubjectId, lines: readonly Line[]): boolean {
  const { byPayer, dismissals, unmatched } = cardsOf(book)
  if (unmatched.size === 0 || !book.hasPositions) return false
  const purchases = lines.flatMap(({ id }) => book.purchase(id) ?? []).filter(isLive)
  return (byPayer.get(payerId)?.payments ?? []).some(
    (payment) =>
      payment.isUnmatched &&
      payment.net > 0 &&
      !dismissals.has(payment.recorded.id) &&
      purchases.some((one) => mayBeFor(payment, one)),
  )
}

/** The part of an invoice's balance that waits for staff. */
export function measureWaiting(book: Book, invoice: Invoice): Amount {
  const { balance, issued, lines } = invoice
  if (balance <= 0 || !book.hasProviderEvents) return 0
  return mayBePaid(book, issued.payerId, lines) ? balance : sumUnexplained(findUnexplained(book, invoice))
}

/** The part of an invoice's balance that its payer is asked for. */
export const measureAsked = (book: Book, invoice: Invoice): Amount =>
  Math.max(0, invoice.balance) - measureWaiting(book, invoice)
