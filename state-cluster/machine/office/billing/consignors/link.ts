/**
 * Changes the consignor or the commission of purchases that are already recorded. The buyer's side never changes.
 *
 * link_consignors links purchases whose consignor was entered after the hammer. With `reprice`, it also applies that
 * consignor's current terms. Replies: done · consignors_partly_linked (send it again) · sale_not_found. Events:
 * commission_terms_applied, commission_set.
 *
 * Source: docs/internals/spec.md CONSIGN2, CONSIGN3.
 */

import { optional } from '../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { declareCommand } from '../../../core/command.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import type { PrivateFields } from '../../../engine/auctions/commands.ts'
import { readConsignorText } from '../../../engine/auctions/sales/drafts/private-fields.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { withBook } from '../book-commands.ts'
import { bookId, bookIdOfAuction } from '../ids.ts'
import { setCommission } from '../purchases.ts'
import { taxCommission } from '../tax/commission-tax.ts'
import { consignorId, findOwnTerms } from './accounts.ts'
import { applyTerms, findConsignor, hasRoomFor } from './commission.ts'
import { isMarketplaceBook } from './platform-fee.ts'
import { type CommissionTerms, type Consignor, computeCommission, isSameTerms } from './register.ts'

const changesPerCommand = 200

/** Whether a purchase can have a consignor. One from a reverse auction cannot, because there the owner is the payer. */
export const isConsignable = (purchase: Purchase): boolean =>
  isLive(purchase) && purchase.payerId === purchase.bidderId

/** The consignor to whom a purchase without one can be linked now. */
export function findLateConsignor(state: DomainState, book: Book, purchase: Purchase): Consignor | undefined {
  if (purchase.consignorId !== undefined || !isConsignable(purchase)) return undefined
  const consignor = findConsignor(state, book, purchase.auctionId)
  return consignor && hasRoomFor(book, consignor.id, purchase.price) ? consignor : undefined
}

/** The commission that these terms give a purchase, as its statement would show it. */
export const computeCommissionUnder = (
  state: DomainState,
  book: Book,
  purchase: Purchase,
  terms: CommissionTerms,
): number => taxCommission(state, book, purchase, computeCommission(terms, purchase.price)).commission

/** Whether applying this consignor's current terms would change a purchase. */
export function needsRepricing(
  state: DomainState,
  book: Book,
  purchase: Purchase,
  { id, terms }: Consignor,
): boolean {
  if (purchase.consignorId !== id || !isLive(purchase) || isMarketplaceBook(state, book)) return false
  if (purchase.commission !== computeCommissionUnder(state, book, purchase, terms)) return true

  // Two sets of terms can agree at this price, and differ at a corrected one.
  return state.group.has('kept_results') && !isSameTerms(findOwnTerms(book, purchase.id), terms)
}

export const linkConsignorsCommand = declareCommand('link_consignors', 289, {
  bookId,
  reprice: optional(consignorId),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { state } = context
    const repriced = command.reprice && state.consignors.get(command.reprice)
    return withBook(context, command, (book) => {
      context.searched(book.purchases.length)
      let changes = 0
      for (const purchase of book.purchases) {
        const isStale = repriced !== undefined && needsRepricing(state, book, purchase, repriced)
        const consignor = isStale ? repriced : findLateConsignor(state, book, purchase)
        if (consignor === undefined) continue
        if (++changes > changesPerCommand) return { ok: true, type: 'consignors_partly_linked' }
        setCommission(context, book, purchase, applyTerms(context, book, consignor, purchase.price))
      }
      return { ok: true, type: 'done' }
    })
  },
})

/** Moves a lot's purchases to the consignor that its edited private fields name. `before` is what they were. */
export function followConsignorEdit(
  context: ApplyContext,
  auctionId: AuctionId,
  before: PrivateFields,
): void {
  if (readConsignorText(before) !== readConsignorText(context.state.privates.get(auctionId)))
    movePurchases(context, auctionId)
}

/** Gives a lot's live purchases to the consignor whom it names now, or to nobody. */
export function movePurchases(context: ApplyContext, auctionId: AuctionId): void {
  const { state } = context
  const book = state.books.isReady ? state.books.get(bookIdOfAuction(auctionId)) : undefined
  if (book === undefined) return
  const consignor = findConsignor(state, book, auctionId)
  for (const purchase of book.purchasesOfLot(auctionId).filter(isConsignable)) {
    if (purchase.consignorId === consignor?.id) continue
    if (consignor !== undefined && hasRoomFor(book, consignor.id, purchase.price))
      setCommission(context, book, purchase, applyTerms(context, book, consignor, purchase.price))
    else if (purchase.consignorId !== undefined) setCommission(context, book, purchase, { commission: 0 })
  }
}
