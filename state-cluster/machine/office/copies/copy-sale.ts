/**
 * begin_copy creates the draft with the settings of another sale, and copy_paddles adds that sale's guests.
 *
 * Replies: done · terms_invalid · sale_exists · sale_not_found · limit_exceeded. Events: sale_copied, those of giving, and an
 * audit event. Source: docs/internals/spec.md COPY1, COPY2.
 */

import { id, list, record } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { paddleNumberMax } from '../../../../protocol/limits.ts'
import { declareCommand } from '../../core/command.ts'
import type { Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { listedAs } from '../../engine/auctions/commands.ts'
import { saleTerms } from '../../engine/auctions/sales/commands.ts'
import { saleFault } from '../../engine/auctions/sales/create-sale.ts'
import { join } from '../../engine/auctions/sales/joining.ts'
import { paddleFor } from '../../engine/auctions/sales/paddles.ts'
import { publishSaleAct } from '../../engine/auctions/sales/sale-acts.ts'
import { Paddle, Sale } from '../../engine/auctions/sales/sales.ts'
import { withAnyBook } from '../billing/book-commands.ts'
import {
  appealSet,
  appealShape,
  givingSet,
  itemShape,
  saleItemSet,
  settingsShape,
} from '../billing/giving/events.ts'
import { letterKind, letterSet, wording } from '../billing/letters/records.ts'
import { readMoves, saleCopied } from '../billing/lot-moves.ts'
import { taxExemptionSet } from '../billing/resale/offers.ts'
import { addPartner } from '../links/link-paddles.ts'
import { copiedPaddles, saleId, sender } from './commands.ts'

const done: Reply = { ok: true, type: 'done' }

const beginCopyCommand = declareCommand('begin_copy', 672, {
  saleId,
  sender,
  from: saleId,
  sellerId: id<SubjectId>(),
  terms: saleTerms,
  letters: list(record('letter', { kind: letterKind, wording })),
  giving: record('giving', {
    ...settingsShape,
    appeals: list(record('appeal', appealShape)),
    items: list(record('item', itemShape)),
  }),
  listedAs,
}).as({
  mayRepeat: true,
  run(context, command) {
    const { books, limits, sales } = context.state
    const { from, giving, saleId, sellerId, sender, terms } = command
    return withAnyBook(context, { bookId: saleId }, (book) => {
      // The book outlives the draft, so a late repeat does not bring a deleted copy back.
      if (readMoves(book).isCopy) return done
      if (saleId.includes(':') || saleFault(terms, limits) !== undefined) return refuse('terms_invalid')
      if (books.get(saleId) !== undefined) return refuse('sale_exists')
      if (sales.size >= limits.salesMax) return refuse('limit_exceeded')
      const owner = command.listedAs && { listedAs: command.listedAs }
      sales.add(new Sale(saleId, { sellerId, madeMs: context.atMs, terms, stage: 'draft', ...owner }))
      publishSaleAct(context, 'copy_sale', { ...sender, saleId })
      const by = sender.subject
      book.append(context, saleCopied, { from })
      for (const letter of command.letters) book.append(context, letterSet, { ...letter, by })
      book.append(context, givingSet, { ...giving, by })
      for (const appeal of giving.appeals)
        book.append(context, appealSet, { ...appeal, id: books.newId(book, 'a'), by })
      for (const item of giving.items)
        book.append(context, saleItemSet, { ...item, id: books.newId(book, 'f'), by })
      return done
    })
  },
})

/** Leaves existing paddles alone. Saved cards and accepted conditions belong to one sale, so guests give them again. */
const copyPaddlesCommand = declareCommand('copy_paddles', 673, { saleId, paddles: copiedPaddles }).as({
  mayRepeat: true,
  run(context, { paddles, saleId }) {
    const { state } = context
    const sale = state.sales.get(saleId)
    if (sale === undefined) return refuse('sale_not_found')
    context.searched(paddles.length)
    const byOldNumber = new Map<number, Paddle>()
    for (const { bidderId, hasJoined, isPartner, isTaxExempt, limit, number, status } of paddles) {
      if (sale.paddleOf(bidderId) !== undefined) continue
      const main = isPartner && byOldNumber.get(number)
      if (main) {
        const partner = addPartner(context, main, bidderId)
        if (!(partner instanceof Paddle)) return partner
        if (hasJoined) join(state, partner)
        continue
      }
      const isAwaited = status === 'approved' && sale.terms.requiresCard === true
      const isFree = number >= 1 && number <= paddleNumberMax && sale.paddleNumbered(number) === undefined
      const paddle = paddleFor(
        state,
        sale,
        bidderId,
        isAwaited ? 'waiting' : status,
        isFree ? number : undefined,
      )
      if (!(paddle instanceof Paddle)) return paddle
      byOldNumber.set(number, paddle)
      paddle.limit = limit
      if (state.exemptions.find(bidderId, sale.sellerId) === undefined) paddle.isTaxExempt = isTaxExempt
      if (hasJoined) join(state, paddle)
      if (isAwaited) state.cardPayers.set(saleId, bidderId, { isAwaited })
      if (paddle.isTaxExempt)
        state.books
          .getAny(saleId)
          .append(context, taxExemptionSet, { bidderId, isExempt: true, by: sale.sellerId })
    }
    return done
  },
})

export const copySaleCommands = [beginCopyCommand, copyPaddlesCommand] as const
