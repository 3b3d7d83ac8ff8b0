/** Chooses how the state machine protects a sale's book from the caller's edits. Source: docs/internals/spec.md EDIT9. */
import type { AuctionId } from '../../../protocol/ids.ts'
import type { BookGuard, SaleView } from '../../../state-cluster/engine.ts'
import { identityOf } from '../http/call-parts.ts'
import type { Call } from '../http/route.ts'
import { isFeatureOn } from './features.ts'
import { findStanding, may } from './policy.ts'

/** An independent seller's edits have no guard, because their responses must be the same with and without bids (SELLER12). */
export async function chooseBookGuard(
  call: Call,
  sale: SaleView | undefined,
): Promise<BookGuard | undefined> {
  const { cluster } = call
  const caller = identityOf(call)
  if (sale === undefined || findStanding(caller, sale) === 'independent') return undefined

  const groupId = cluster.groupOf(sale.id as string as AuctionId)
  if (!(await isFeatureOn(cluster, 'counted_book', groupId))) return undefined

  if (may(caller, 'desk.read', sale)) return 'unconfirmed'

  // A site's backend may withdraw a whole lot, so it may also confirm the loss of the lot's book.
  return may(caller, 'lots.manage', sale) ? 'unconfirmed_unreadable' : 'unreadable'
}

/** For `edit_auction` and `edit_sale`. A cataloguer cannot lift the guard. */
export function guardBook(
  bookGuard: BookGuard | undefined,
  voidWrittenBids: boolean | undefined,
): { readonly bookGuard?: BookGuard } {
  const mayConfirm = bookGuard === 'unconfirmed' || bookGuard === 'unconfirmed_unreadable'
  const isLifted = mayConfirm && voidWrittenBids === true
  return bookGuard === undefined || isLifted ? {} : { bookGuard }
}
