/**
 * remove_sale: deletes a draft, or a sale whose lots have all ended, with its paddles and limits.
 *
 * Input: sale, and its seller or an operator. Replies: sale · sale_not_found · not_the_seller ·
 * sale_not_over, checked in this order. Events: an audit event. Published lots remain as ordinary auctions.
 *
 * Source: docs/internals/spec.md SALE6.
 */

import { flag, id } from '../../../../../lib/wire/codec.ts'
import type { SaleId } from '../../../../../protocol/ids.ts'
import { declareCommand } from '../../../core/command.ts'
import { refuse } from '../../../core/refuse.ts'
import { requested, resent } from '../../../core/requested.ts'
import { reason } from '../../house/acts.ts'
import { publishSaleAct } from './sale-acts.ts'

/** Deletes a sale whose lots have all ended. */
export const removeSaleCommand = declareCommand('remove_sale', 115, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  ...resent,
  reason,
}).as({
  /** Once the sale is gone, nothing records which request removed it. */
  request: {
    content: ({ saleId }) => [saleId],
    isOwnRow: false,
    lastReply: () => undefined,
    noteLast: () => undefined,
    wasNeverAccepted: ({ sales }, { saleId }) => sales.get(saleId) !== undefined,
  },
  run(context, command) {
    const { operator, saleId, subject } = command
    const { auctions, privates, sales } = context.state
    const sale = sales.getFor(saleId, command)
    if (sale === undefined) return refuse('sale_not_found')
    if (!operator && sale.sellerId !== subject) return refuse('not_the_seller')
    const isOver = sale
      .lotsAfter(undefined, sale.lots.size)
      .every((id) => auctions.inMemory(id)?.hasEnded !== false)
    if (!isOver || sale.isBusy || sale.stage === 'publishing') return refuse('sale_not_over')
    for (const id of sale.firstDrafts(sale.drafts.size)) privates.set(id, [])
    context.state.office.followSaleRemoval(context, sale)
    sales.remove(sale)
    publishSaleAct(context, command.type, command)
    return { ok: true, type: 'sale', saleId }
  },
})
