/** Only its seller and operators mark an order. It does not exist for anybody else but its buyer. Source: docs/internals/spec.md AFTER11. */
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { may } from '../../engine/access/policy.ts'
import { refuseStaff, type Verdict } from '../../engine/access/rules.ts'
import { actsAs, owns } from '../../engine/auth/caller.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { refuseMoneyMark } from '../marketplace/policy.ts'

export async function refuseMark(call: Call, order: SaleOrderBody, mark: string): Promise<Verdict> {
  const caller = identityOf(call)
  if (may(caller, 'orders.manage') || actsAs(caller, order.sellerId))
    return refuseMoneyMark(call, order.auctionId, mark)
  return owns(caller, order.buyerId)
    ? refuseStaff()
    : problemAnswer('not_found', { detail: 'there is no such order' })
}
