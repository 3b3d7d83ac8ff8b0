/**
 * refund_deposits: staff have paid back all that is due of one bidder's deposit, or of everybody's. The sale may have been removed.
 *
 * Replies: done · sale_not_found · balance_changed (another sum is due) · limit_exceeded.
 * Events: deposit_recorded, and deposit_kept after a removal. Source: docs/internals/spec.md INVOICE23.
 */
import { id, optional } from '../../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { type Amount, addCapped } from '../../../../../protocol/money.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { publishToSales } from '../feed.ts'
import { positive } from '../invoices/commands.ts'
import { depositKept } from '../invoices/events.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { holderIn } from '../view.ts'
import { listDueDeposits } from './due.ts'
import { pickReference, refuseRow, writeDeposit } from './record-deposit.ts'

export const refundDepositsCommand = declareBookCommand('refund_deposits', 267, {
  /** The sum that the sender saw. */
  amount: positive,
  bidderId: optional(id<SubjectId>()),
}).inBook(withStaffBook, {
  run(context, book, command) {
    const { state } = context
    const all = listDueDeposits(state, book)
    context.searched(all.length)

    const due = all.filter(({ bidderId }) => bidderId === (command.bidderId ?? bidderId))
    if (due.reduce((sum, { amount }) => addCapped(sum, amount), 0) !== command.amount)
      return refuse('balance_changed')
    const refusal = book.sale && refuseRow(state.limits, book.sale, state.sales.rowCount, due.length)
    if (refusal !== undefined) return refusal

    for (const { amount, bidderId } of due) refund(context, book, bidderId, amount)
    return { ok: true, type: 'done' }
  },
})

function refund(context: ApplyContext, book: Book, bidderId: SubjectId, amount: Amount): void {
  const { atMs, state } = context
  const reference = pickReference(
    book.sale,
    () => `refund-${state.books.newId(book, 'd').slice(book.id.length + 1)}`,
  )
  const facts = { kind: 'refunded', amount, reference } as const
  const paddle = book.paddleOf(bidderId)
  if (paddle !== undefined) {
    writeDeposit(context, paddle, facts)
    return
  }

  const kept = invoicesOf(book).byPayer.get(bidderId)?.keptDeposit?.amount ?? 0
  book.write(context, depositKept, { payerId: bidderId, amount: kept - amount, ...holderIn(book, bidderId) })
  // The journal and the after-sale services take deposits from this stream.
  const { currency } = book.header
  publishToSales(context, book.id, {
    type: 'deposit_recorded',
    saleId: book.id as SaleId,
    bidderId,
    currency,
    atMs,
    ...facts,
  })
}
