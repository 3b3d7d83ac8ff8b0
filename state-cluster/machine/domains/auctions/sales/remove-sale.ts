/**
 * remove_sale: deletes a sale whose lots have all ended, with its paddles and limits.
 *
 * Input: sale, and its seller or an operator. Replies: sale · sale_not_found · not_the_seller ·
 * sale_not_over, checked in this order. Events: an audit event. The lots remain as ordinary auctions.
 *
 * Source: docs/reference/spec.md SALE6.
 */
import type { ApplyContext, Reply, RequestRules } from '../../../domain.ts'
import { refuse } from '../../../refuse.ts'
import { publishAct } from '../../house/acts.ts'
import type { RemoveSale } from './commands.ts'

export function removeSale(context: ApplyContext, command: RemoveSale): Reply {
  const { operator, reason, requestId: request, saleId, subject: actor } = command
  const { auctions, sales } = context.state
  const sale = sales.get(saleId)
  if (sale === undefined) return refuse('sale_not_found')
  if (!operator && sale.sellerId !== actor) return refuse('not_the_seller')
  const isOver = sale
    .lotsAfter(undefined, sale.lots.size)
    .every((id) => auctions.inMemory(id)?.hasEnded !== false)
  if (!isOver) return refuse('sale_not_over')
  sales.remove(sale)
  publishAct(context, {
    act: command.type,
    object: saleId,
    actor,
    role: operator ? 'operator' : 'seller',
    request,
    ...(reason !== undefined && { reason }),
  })
  return { ok: true, type: 'sale', saleId }
}

/** Once the sale is gone, nothing records which request removed it. */
export const removeSaleRequest: RequestRules<RemoveSale> = {
  content: ({ saleId }) => [saleId],
  isOwnRow: false,
  lastReply: () => undefined,
  noteLast: () => undefined,
  wasNeverAccepted: ({ sales }, { saleId }) => sales.get(saleId) !== undefined,
}
