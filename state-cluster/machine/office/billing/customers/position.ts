/**
 * A customer's position in one book: what they owe as a buyer, and what they are owed as a consignor.
 *
 * Source: docs/internals/spec.md CUSTOMER1.
 */

import { added, count, id, list, message, number, text, type ValueOf } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { addCapped } from '../../../../../protocol/money.ts'
import { noPosition } from '../../../../../protocol/office/billing/position-terms.ts'
import { isPractice } from '../../../../../protocol/sales/practice.ts'
import { compact } from '../../../core/compact.ts'
import type { DomainState } from '../../../core/domain.ts'
import type { Book, BookPart } from '../book.ts'
import { prepaidBy } from '../cards/cover.ts'
import { findAccount } from '../consignors/accounts.ts'
import { disclosure } from '../events.ts'
import { recordId } from '../ids.ts'
import { findDueDate } from '../invoices/inherit.ts'
import { freeDepositOf, invoicesOf, type Line } from '../invoices/invoice.ts'
import { findInvoicePosition, findNextPosition, findPosition } from '../invoices/position.ts'
import { formatNumber } from '../invoices/series.ts'
import { sumOf } from '../invoices/shares.ts'
import { listPayable } from '../invoices/tenders.ts'
import { holderIn } from '../view.ts'

/** Amounts are positive if the customer owes them. A sum can pass the largest amount, so they are plain numbers. */
export const positionView = message('position', {
  personId: id<SubjectId>(),
  disclosure,
  /** Those with a balance, oldest first. */
  invoices: list(
    message('open invoice', {
      id: recordId,
      number: text(),
      balance: number,
      dueAtMs: count,
      waiting: added(count),
      withheld: added(count),
    }),
  ),
  uninvoiced: number,
  uninvoicedAtMs: count,
  statement: number,
  statementAtMs: count,
  /** The part of `uninvoiced` that waits for staff. */
  uninvoicedWaiting: added(count),
  /** The part of `uninvoiced` that credit on invoices will pay. */
  carried: added(count),
  /** On invoices and on the statement. */
  writtenOff: added(count),
  depositToRefund: added(count),
  /** The part of `writtenOff` that a payment can still reach. */
  writtenOffInvoices: added(count),
})
export type PositionView = ValueOf<typeof positionView>

/**
 * A standalone auction that bears a fee counts from its sale, because the platform collects its money. Any other counts from its
 * first invoice, because many are paid for outside Martillo.
 */
export function isInAccounts({ group }: DomainState, book: Book): boolean {
  if (isPractice(book.id)) return false
  // A deposit writes nothing in the book.
  if (!book.hasHeader) return book.hasOnePosition && (book.sale?.deposits.length ?? 0) > 0
  if (book.described?.kind === 'sale') return true

  const bearsFee = findAccount(book, book.header.sellerId).terms !== undefined
  return (bearsFee && group.has('named_acts')) || book.events.some(({ type }) => type === 'invoice_issued')
}

/** Releases before the books recorded no payments, so their purchases are debts only once somebody invoices them. */
function* listWaiting(book: Book, personId: SubjectId): Generator<Line> {
  const account = invoicesOf(book).byPayer.get(personId)
  for (const purchase of account?.purchases.get(undefined)?.values() ?? [])
    if (purchase.via !== 'derived') yield purchase
  yield* account?.lines.values() ?? []
}

function sumWrittenOffStatement(book: Book, personId: SubjectId): number {
  const { balance, due, paidOut } = findAccount(book, personId)
  return balance - (due - paidOut)
}

/** Staff must still see a debt that was written off, so it keeps the account in the index. */
const hasWriteOff = (book: Book, personId: SubjectId): boolean =>
  sumWrittenOffStatement(book, personId) > 0 ||
  listPayable(book, personId).some(({ writtenOff }) => writtenOff > 0)

export function isOpen(book: Book, personId: SubjectId): boolean {
  return (
    !listWaiting(book, personId).next().done ||
    findAccount(book, personId).balance !== 0 ||
    listPayable(book, personId).some(({ balance }) => balance !== 0) ||
    (book.hasPositions && hasWriteOff(book, personId)) ||
    (book.hasOnePosition && freeDepositOf(book, personId) > 0)
  )
}

/** When each consignor's proceeds last changed. `owners` has the consignor of each purchase. */
const proceedsChanges: BookPart<{ times: Map<unknown, number>; owners: Map<string, unknown> }> = {
  create: () => ({ times: new Map(), owners: new Map() }),
  fold({ owners, times }, event) {
    const { atMs, type } = event
    if (type === 'purchase_voided' || type === 'commission_set') times.set(owners.get(event.purchaseId), atMs)
    if (type === 'purchase_recorded') owners.set(event.id, event.consignorId)
    else if (type === 'commission_set') owners.set(event.purchaseId, event.consignorId)
    else if (type !== 'expense_added') return
    times.set(event.consignorId, atMs)
  },
}

export function viewPosition(book: Book, personId: SubjectId): PositionView {
  const waiting = [...listWaiting(book, personId)]
  const covered = prepaidBy(book, personId) + freeDepositOf(book, personId)
  const next = waiting.length === 0 ? noPosition : findNextPosition(findPosition(book, personId))
  const invoices: PositionView['invoices'][number][] = []
  let carried = 0
  let writtenOffInvoices = 0
  for (const invoice of listPayable(book, personId)) {
    const { balance, id, issued } = invoice
    const share = findInvoicePosition(book, invoice)
    carried = addCapped(carried, share.carried)
    writtenOffInvoices = addCapped(writtenOffInvoices, share.writtenOff)
    if (balance === 0) continue
    const open = { id, number: formatNumber(issued), balance, dueAtMs: findDueDate(book, issued) }
    invoices.push({ ...open, ...compact({ waiting: share.waiting || undefined, withheld: share.withheld }) })
  }
  const writtenOff = addCapped(sumWrittenOffStatement(book, personId), writtenOffInvoices)
  return {
    personId,
    disclosure: holderIn(book, personId).disclosure,
    invoices,
    uninvoiced: Math.max(0, sumOf(waiting, 'total') - covered),
    ...(next.waiting > 0 && { uninvoicedWaiting: next.waiting }),
    ...(carried > 0 && { carried }),
    ...(writtenOff > 0 && { writtenOff }),
    ...(writtenOffInvoices > 0 && { writtenOffInvoices }),
    uninvoicedAtMs: waiting[0]?.atMs ?? 0,
    statement: 0 - findAccount(book, personId).balance,
    statementAtMs: book.part(proceedsChanges).times.get(personId) ?? 0,
  }
}
