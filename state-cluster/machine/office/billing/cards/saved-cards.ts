/**
 * save_card: keeps or forgets the card of a paddle, and approves a paddle that waited only for a card.
 *
 * Reply: done, also if the paddle is gone. No events, so no card reaches the history or the ledger.
 * Source: docs/internals/spec.md CARD9, CARD10.
 */

import { added, mark, optional } from '../../../../../lib/wire/codec.ts'
import { declareCommand } from '../../../core/command.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import type { Paddle } from '../../../engine/auctions/sales/sales.ts'
import type { Book } from '../book.ts'
import { bookId } from '../ids.ts'
import { person } from './commands.ts'
import { savedCard } from './rows.ts'

/** Without a card, it forgets the saved one. */
export const saveCardCommand = declareCommand('save_card', 309, {
  bookId,
  payerId: person,
  card: optional(savedCard),
  /** The card cannot be charged, so a paddle that needs a card waits for another. */
  asksAgain: added(mark),
}).as({
  mayRepeat: true,
  run({ state }, { asksAgain, bookId, card, payerId }) {
    const paddle = state.books.getAny(bookId).paddleOf(payerId)
    if (paddle !== undefined) {
      if (asksAgain && state.cardPayers.cardOf(bookId, payerId) !== undefined) awaitCard(state, paddle)
      state.cardPayers.set(bookId, payerId, { card })
      approveIfReady(state, paddle)
    }
    return { ok: true, type: 'done' }
  },
})

/** In a sale whose staff approve every paddle, the approval did not rest on the card, so it stays. */
function awaitCard({ cardPayers, changes }: DomainState, paddle: Paddle): void {
  const { bidderId, sale, status } = paddle
  if (status !== 'approved' || !sale.terms.requiresCard || sale.terms.needsApproval) return
  cardPayers.set(sale.id, bidderId, { isAwaited: true })
  paddle.status = 'waiting'
  changes.touch(paddle)
}

/** Approves a paddle that waits for a card, once it has one or the sale no longer requires one. */
export function approveIfReady({ cardPayers, changes }: DomainState, paddle: Paddle): void {
  const { bidderId, sale } = paddle
  const { needsApproval, requiresCard } = sale.terms
  if (!cardPayers.isAwaited(sale.id, bidderId) || needsApproval) return
  if (requiresCard && cardPayers.cardOf(sale.id, bidderId) === undefined) return
  cardPayers.set(sale.id, bidderId, { isAwaited: false })
  paddle.status = 'approved'
  changes.touch(paddle)
}

export function forgetCards({ state }: ApplyContext, book: Book): void {
  for (const { bidderId } of book.sale?.paddles ?? [])
    state.cardPayers.set(book.id, bidderId, { card: undefined, isAwaited: false })
}
