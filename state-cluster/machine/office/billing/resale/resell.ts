/**
 * The steps that corrections, offers and relisting share once their checks have passed.
 *
 * Source: docs/internals/spec.md RESALE3, RESALE5, RESALE7.
 */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { movePrepayments } from '../cards/pay.ts'
import { carryDiscount } from '../invoices/carry.ts'
import { inheritTerms } from '../invoices/inherit.ts'
import { type NewPurchase, recordPurchase, voidPurchase } from '../purchases.ts'
import { resolveParty } from '../shared-bills.ts'
import { correctWinNotice, isWinHeld, sendWinNotice, setWinHeld } from './notices.ts'
import { type LotOffer, listOffers, offerEnded } from './offers.ts'
import { tellBuyer } from './outcome.ts'
import { refuseOffered } from './purchase-checks.ts'

export type OfferStatus = 'open' | 'accepted' | 'declined' | 'withdrawn' | 'expired'

/** An unanswered offer counts as withdrawn once its lot is reopened or gone, or the purchase that it replaces is paid. */
export function findStatus(
  { auctions }: DomainState,
  book: Book,
  offer: LotOffer,
  atMs: number,
): OfferStatus {
  const { auctionId, ended, expiresAtMs, lotSeq } = offer
  if (ended !== undefined) return ended.status
  if (atMs >= expiresAtMs) return 'expired'
  const auction = auctions.get(auctionId)
  return auction?.seq === lotSeq && refuseOffered(book, auction, offer) === undefined ? 'open' : 'withdrawn'
}

/** Withdraws the offers whose units are taken, so that they do not come back if those become free again. */
export function withdrawOvertaken(context: ApplyContext, book: Book, auction: Auction, by: SubjectId): void {
  for (const offer of listOffers(book, auction))
    if (offer.ended === undefined && findStatus(context.state, book, offer, context.atMs) === 'withdrawn')
      book.write(context, offerEnded, { offerId: offer.offerId, status: 'withdrawn', by })
}

interface Resale extends NewPurchase {
  readonly by: SubjectId
  readonly reason: string
  /** The buyer of the replaced purchase is the same person under another id. */
  readonly isMerge?: boolean
  /** The merge is between separate paddles, so no link has told the new buyer of the win. */
  readonly isNews?: boolean
  /** A new buyer is not told yet. */
  readonly holdsWin?: boolean
}

/** Voids the purchase that `resale` replaces, if it is live, records the new one, and tells its buyer. */
export function resell(context: ApplyContext, book: Book, resale: Resale): Purchase {
  const { bidderId, by, lot, price, reason, replaces } = resale
  const named = replaces === undefined ? undefined : book.purchase(replaces)
  const replaced = named !== undefined && isLive(named) ? named : undefined
  const keepsLot = replaced?.bidderId === bidderId
  if (replaced !== undefined)
    voidPurchase(context, book, replaced, { by, reason, keepsLot, isMerge: resale.isMerge === true })
  const purchase = recordPurchase(context, book, resale)
  if (replaced !== undefined && resale.isMerge) {
    inheritTerms(context, book, replaced, purchase, by)
    movePrepayments(context, book, purchase.id)
  }
  if (replaced !== undefined && (keepsLot || resale.isMerge)) carryDiscount(context, book, replaced, purchase)
  const isRepriced =
    replaced?.price !== price || (book.header.kind === 'sale' && replaced.quantity !== purchase.quantity)
  if (!keepsLot || isRepriced) tellBuyer(context, book, purchase)
  // Somebody whose partner becomes the buyer has still won.
  const staysWon =
    keepsLot ||
    (replaced !== undefined &&
      context.state.group.has('own_records') &&
      resolveParty(book, replaced.bidderId).billedId === resolveParty(book, bidderId).billedId)
  if (staysWon && isRepriced) correctWinNotice(context, book, 'WIN_REPRICED', purchase)
  // A hold follows a merged purchase, so that the win is announced when staff confirm it.
  if (replaced && resale.isMerge && context.state.group.has('own_records') && isWinHeld(book, replaced)) {
    setWinHeld(context, book, purchase, true)
    return purchase
  }
  const isKnown =
    keepsLot || (resale.isMerge && !resale.isNews && book.paddleOf(bidderId)?.link !== undefined)
  const auction = isKnown ? undefined : context.state.auctions.get(lot.auctionId)
  if (auction === undefined) return purchase
  if (resale.holdsWin) setWinHeld(context, book, purchase, true)
  else sendWinNotice(context, book, auction, purchase)
  return purchase
}
