/**
 * Binds lots to their consignors, so that a later change of a code, a name or a sale's staff gives no lot to somebody else.
 *
 * A lot's text means the same consignor until the register or the sale's staff changes. So a lot is bound just before either
 * does. That also covers the lots from before the feature `kept_results`, and an upgrade has no rows to rewrite.
 *
 * Invariant: once a lot's text has named one consignor, only staff give the lot another: they edit that text, or say that the
 * lot does not follow a change. The exception is a consignor of the house, who gives way to one whom the lot's seller enters
 * in their own register.
 * Source: docs/internals/spec.md CONSIGN9.
 */

import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import type { Sale, Staffing } from '../../../engine/auctions/sales/sales.ts'
import { bookIdOfAuction } from '../ids.ts'
import { matchLot } from './commission.ts'
import { alignText, findPaidConsignorId } from './lot-texts.ts'
import { matchConsignors, pickOnlyMatch } from './own-lots.ts'
import type { Consignor } from './register.ts'

const hasWork = ({ consignors, group }: DomainState): boolean =>
  consignors.size > 0 && group.has('kept_results')

/** `ownerId` is the owner of a consignor whom the lot's text is about to name too. */
export function bindLot(state: DomainState, auctionId: AuctionId, ownerId?: SubjectId): void {
  const book = hasWork(state) ? state.books.get(bookIdOfAuction(auctionId)) : undefined
  if (book === undefined) return

  const named = pickOnlyMatch(matchLot(state, book, auctionId))
  if (named === undefined) {
    state.privates.bindConsignor(auctionId, findPaidConsignorId(state, book, auctionId))
    return
  }

  // A seller with a register of their own cannot see the house's, so they were told that this text names nobody.
  if (named.ownerId === undefined && ownerId === book.header.sellerId) return
  state.privates.bindConsignor(auctionId, named.id)
}

const listNamesAndCode = ({ code, names }: Consignor): readonly string[] =>
  code === undefined ? names : [...names, code]

/** The lots whose text is one of a consignor's old or new names or codes. There are none if `changed` keeps them all. */
export function listLotsNaming(state: DomainState, changed: Consignor): AuctionId[] {
  const known = state.consignors.get(changed.id)
  const isSame = JSON.stringify([known?.names, known?.code]) === JSON.stringify([changed.names, changed.code])
  if (isSame || !hasWork(state)) return []

  const texts = [...(known ? listNamesAndCode(known) : []), ...listNamesAndCode(changed)]
  return [...new Set(texts.flatMap((text) => state.privates.listNaming(text)))]
}

/** Call this after a sale's staff has changed, because their own consignors are found first. `before` is the previous staff. */
export function bindLotsOfSale(context: ApplyContext, sale: Sale, before: Staffing): void {
  const { state } = context
  if (!hasWork(state)) return

  context.searched(sale.lots.size)
  for (const lotId of sale.lotsAfter(undefined, sale.lots.size)) {
    state.privates.bindConsignor(
      lotId,
      pickOnlyMatch(matchConsignors(state, lotId, sale.sellerId, before))?.id,
    )
    alignText(state, lotId)
  }
}
