/** The rule for reopening a lot before the feature `kept_results`, which old logs still need. */

import type { Rejected } from '../../../core/domain.ts'
import { refuseState } from '../../../core/refuse.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { type Book, isLive } from '../book.ts'
import { listRelistings } from './offers.ts'
import { isPaid } from './purchase-checks.ts'

/** Rejects a lot that is paid for, or that another auction offers, unless it was the last to end. */
export function refuseEarlierReopening(
  book: Book,
  auction: Auction,
  isLatest: boolean,
): Rejected | undefined {
  if (isLatest) return undefined
  if (book.purchasesOfLot(auction.id).some((one) => isLive(one) && isPaid(book, one)))
    return refuseState('paid')
  return listRelistings(book, auction).length > 0 ? refuseState('relisted') : undefined
}
