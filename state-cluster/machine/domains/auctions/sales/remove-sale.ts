/**
 * remove_sale: forgets a sale whose lots are over, with its paddles and limits.
 *
 * Input: sale, and its seller or an operator. Replies: sale · sale_not_found · not_the_seller · sale_not_over, checked in this order. Events: an act. Its lots stay, as auctions.
 *
 * Invariant: no lot that is open or will open is without its sale.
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

/** Once it is gone, nobody knows by which request. */
export const removeSaleRequest: RequestRules<RemoveSale> = {
  content: ({ saleId }) => [saleId],
  isOwnRow: false,
  lastReply: () => undefined,
  noteLast: () => undefined,
  wasNeverAccepted: ({ sales }, { saleId }) => sales.get(saleId) !== undefined,
}
