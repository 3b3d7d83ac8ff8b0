/**
 * hide_sale takes an ended sale out of the public lists, or puts it back. end_practice withdraws the unfinished lots of a
 * practice sale, some at a time, so that the sale can be removed.
 *
 * Replies: sale or sale_progress · sale_not_found · sale_not_over. Source: docs/internals/spec.md COPY3, COPY4.
 */

import { flag } from '../../../../lib/wire/codec.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import { cancel } from '../../engine/auctions/lifecycle.ts'
import { publishSaleAct } from '../../engine/auctions/sales/sale-acts.ts'
import type { Sale } from '../../engine/auctions/sales/sales.ts'
import { declareBookCommand, withStaffBook } from '../billing/book-commands.ts'
import { saleId } from './commands.ts'

const lotsPerStep = 200

function listUnfinished(context: ApplyContext, sale: Sale): Auction[] {
  context.searched(sale.lots.size)
  return sale
    .lotsAfter(undefined, sale.lots.size)
    .flatMap((id) => context.state.auctions.inMemory(id) ?? [])
    .filter(({ hasEnded }) => !hasEnded)
}

const hideSaleCommand = declareBookCommand('hide_sale', 679, { isHidden: flag }).inBook(withStaffBook, {
  run(context, { sale }, command) {
    if (sale === undefined) return refuse('sale_not_found')
    const { isHidden } = command
    if (isHidden && (sale.stage !== undefined || listUnfinished(context, sale).length > 0))
      return refuse('sale_not_over')
    sale.isHidden = isHidden || undefined
    context.state.changes.touch(sale)
    publishSaleAct(context, isHidden ? 'hide_sale' : 'list_sale', { ...command, saleId: sale.id })
    return { ok: true, type: 'sale', saleId: sale.id }
  },
})

const endPracticeCommand = declareCommand('end_practice', 678, { saleId }).as({
  mayRepeat: true,
  run(context, { saleId }) {
    const sale = context.state.sales.get(saleId)
    if (sale === undefined || !isPractice(saleId)) return refuse('sale_not_found')
    const lots = listUnfinished(context, sale).slice(-lotsPerStep)
    for (const lot of lots) cancel(context, lot)
    const changed = lots.length
    return {
      ok: true,
      type: 'sale_progress',
      isDone: changed < lotsPerStep,
      changed,
      skippedCount: 0,
      skipped: [],
    }
  },
})

export const putAwayCommands = [endPracticeCommand, hideSaleCommand] as const
