/**
 * Lists what a book's own staff have entered without its buyers or an operator.
 *
 * The server asks this only of an independent seller's book, where such entries date from before the seller was restricted.
 * Source: docs/internals/spec.md SELLER10.
 */

import {
  count,
  id,
  list,
  message,
  optional,
  record,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { compact } from '../../../core/compact.ts'
import { listBookKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { bookId, ofBook, recordId } from '../ids.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { resolveParty } from '../shared-bills.ts'

/** Keeps a reply small. One is enough to stop a charge, and to send an operator to the book. */
const entriesMax = 1_000

const enteredView = message('entry of a seller', {
  kind: word({ purchase: 1, charge: 2, discount: 3, payment: 4, refund: 5 }),
  id: recordId,
  payerId: id<SubjectId>(),
  amount: count,
  atMs: count,
  invoiceId: optional(recordId),
})
export type EnteredView = ValueOf<typeof enteredView>

type IsStaff = (by: SubjectId | undefined) => boolean

function createStaffCheck({ events, header }: Book): IsStaff {
  const headers = [header, ...events.filter((event) => event.type === 'book_described')]
  const ids = new Set<SubjectId | undefined>(
    headers.flatMap(({ auctioneers, sellerId, staff = [] }) => [
      sellerId,
      ...auctioneers,
      ...staff.map((one) => one.id),
    ]),
  )
  return (by) => ids.has(by)
}

/** A correction that keeps the payer and does not raise the total is as agreed as the purchase that it replaces. */
function isAgreed(book: Book, purchase: Purchase, isStaff: IsStaff): boolean {
  for (let one = purchase; one.hasConsent;) {
    if (one.by === one.payerId) return true
    const old = book.purchase(one.replaces ?? '')
    if (old?.payerId !== one.payerId || one.total > old.total) return !isStaff(one.by)
    one = old
  }
  return false
}

function* listDebts(book: Book, isStaff: IsStaff): Generator<EnteredView> {
  const { byPayer, lines, placements } = invoicesOf(book)

  for (const purchase of book.purchases) {
    if (!isLive(purchase) || isAgreed(book, purchase, isStaff)) continue
    const { id, payerId, soldAtMs: atMs, total: amount } = purchase
    yield compact({ kind: 'purchase', id, payerId, amount, atMs, invoiceId: placements.get(id)?.invoice.id })
  }

  for (const line of lines.values()) {
    if (!('type' in line) || line.type !== 'invoice_line_added') continue
    const { atMs, by, id, payerId, total } = line
    const invoice = placements.get(id)?.invoice
    const isCurrent = invoice === undefined ? byPayer.get(payerId)?.lines.has(id) : !invoice.isVoid
    if (!isCurrent || by === payerId || !isStaff(by)) continue
    const kind = total < 0 ? 'discount' : 'charge'
    yield compact({ kind, id, payerId, amount: Math.abs(total), atMs, invoiceId: invoice?.id })
  }
}

function* listMoney({ events }: Book, isStaff: IsStaff): Generator<EnteredView> {
  const undone = new Set(events.flatMap((event) => (event.type === 'payment_undone' ? event.paymentId : [])))

  for (const event of events) {
    if (event.type !== 'payment_recorded' && event.type !== 'credit_note_issued') continue
    const { atMs, by, id, invoiceId, payerId } = event
    if (!isStaff(by) || undone.has(id)) continue
    const entry = { id, payerId, atMs, invoiceId }
    // Credit only moves earlier money, and a note without an adjustment only follows a corrected purchase.
    if (event.type === 'credit_note_issued') {
      if (event.adjustment !== undefined) yield { ...entry, kind: 'discount', amount: event.total }
    } else if (event.method !== 'credit') yield { ...entry, kind: event.kind, amount: event.amount }
  }
}

/** With `payerId`, only the purchases and charges of that payer and of those who share their bill. */
export const enteredBySeller = readOfGroup({
  code: 294,
  args: record('entries of a seller', { bookId, payerId: optional(id<SubjectId>()) }),
  answer: list(enteredView),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, payerId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return []
    const isStaff = createStaffCheck(book)
    const debts = [...listDebts(book, isStaff)]
    if (payerId === undefined) return [...debts, ...listMoney(book, isStaff)].slice(0, entriesMax)

    const party = resolveParty(book, payerId)
    return debts.filter((one) => one.kind !== 'discount' && party.has(one.payerId)).slice(0, entriesMax)
  },
})
