/** Decides whose a copy is, and who enters the register for a copy or a relisted lot. Source: docs/internals/spec.md SELLER1. */

import type { BillingBookView, SaleView } from '../../../state-cluster/index.ts'
import { findStanding } from '../../engine/access/policy.ts'
import { refuseStaff, type Verdict } from '../../engine/access/rules.ts'
import { actsAs } from '../../engine/auth/caller.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { copyRegisterToAll } from '../directory/consignor-register.ts'
import { readCopyOwner, readSellerStanding } from '../directory/seller-standings.ts'
import { enrolCaller, enrolSeller, readFee } from './sellers.ts'

/** A copy belongs to the seller of the original, and bears the fee only if that seller is in the register. */
export async function enrolForCopy(call: Call, sale: SaleView): Promise<Verdict> {
  const { cluster } = call
  const caller = identityOf(call)
  const owner = await readCopyOwner(cluster, caller, sale)
  if (owner === 'independent') return enrolSeller(cluster, sale.sellerId)

  // Only the seller's own token tells a stranger from an operator, who must stay out of the register.
  if (owner === undefined && findStanding(caller, sale) !== 'house' && (await readFee(cluster)) !== null)
    return refuseStaff(
      'the seller has not listed since the fee was set, so they must make this copy themselves',
    )

  await copyRegisterToAll(cluster)
  return undefined
}

/** A relisted lot keeps its seller, so a member of the sale's staff does not become one by relisting it. */
export async function enrolForRelisting(call: Call, book: BillingBookView): Promise<Verdict> {
  if (!actsAs(identityOf(call), book.sellerId) || (await readSellerStanding(call.cluster, book)) === 'house')
    return undefined
  return enrolCaller(call)
}
