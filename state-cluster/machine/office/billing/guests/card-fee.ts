/**
 * cover_card_fee: sets the donation with which a guest covers the fee of their next card payment.
 *
 * It replaces any such donation that is still unpaid, so an abandoned payment never leaves two. The amount 0 only removes it.
 * Replies: done · sale_not_found · not_admitted · state_changed (`paid`: nothing is owed) · amount_invalid · limit_exceeded.
 * Events: those of cancel_pledge and donate. Source: docs/internals/spec.md GUEST7.
 */
import { count } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { feeCoverDescription } from '../../../../../protocol/sales/guest-terms.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { declareBookCommand, withBook } from '../book-commands.ts'
import { givingOf } from '../giving/giving.ts'
import { cancelLine } from '../giving/lines.ts'
import { addPledge } from '../giving/pledge.ts'
import type { InvoiceLineAdded } from '../invoices/events.ts'
import { invoicesOf, listPooledInvoices } from '../invoices/invoice.ts'

export function findUnpaidCover(book: Book, payerId: SubjectId): InvoiceLineAdded | undefined {
  const { placements } = invoicesOf(book)
  return givingOf(book)
    .byPayer.get(payerId)
    ?.findLast(
      ({ line: { description, id, offeringId, total }, status }) =>
        status === 'live' &&
        description === feeCoverDescription &&
        offeringId === undefined &&
        total > 0 &&
        (placements.get(id)?.invoice.balance ?? total) >= total,
    )?.line
}

export const coverCardFeeCommand = declareBookCommand('cover_card_fee', 578, { amount: count }).as({
  run(context, command) {
    const { amount, subject: by } = command
    return withBook(context, command, (book) => {
      const paddle = book.paddleOf(by)?.main
      if (paddle === undefined) return refuse('not_admitted')
      const { bidderId } = paddle
      const earlier = findUnpaidCover(book, bidderId)
      if (amount === (earlier?.total ?? 0)) return { ok: true, type: 'done' }
      if (amount > 0) {
        const isOwing =
          invoicesOf(book).byPayer.get(bidderId)?.hasUninvoiced ||
          listPooledInvoices(book, bidderId).some(({ balance }) => balance > 0)
        if (!isOwing) return refuseState('paid')
        const amounts = { price: amount, tax: 0, taxBasisPoints: 0, total: amount }
        const added = addPledge(context, book, paddle, {
          kind: 'donation',
          description: feeCoverDescription,
          ...amounts,
          by: bidderId,
        })
        if (!added.ok) return added
      }
      if (earlier !== undefined)
        cancelLine(context, book, earlier, { by, reason: 'The donation was cancelled' })
      return { ok: true, type: 'done' }
    })
  },
})
