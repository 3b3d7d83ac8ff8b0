/**
 * The checks that every purchase after the close passes: who may buy, which units are free, and who has consented to a charge.
 *
 * They are the checks of a bid (auctions/sales/bidder-checks.ts). As there, what staff do is measured at public prices, so that a
 * refusal reveals no hidden maximum on another lot.
 *
 * Invariant: a lot's live purchases and relisted units never exceed its units, apart from second ones.
 * Source: docs/internals/spec.md RESALE2, RESALE3, RESALE9.
 */

import { computeLotTotal } from '../../../../../protocol/auctions/multiplier.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { DomainState, Rejected } from '../../../core/domain.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { hasBid } from '../../../engine/auctions/last-bid.ts'
import {
  exposureOf,
  limitOf,
  publicExposureOf,
  refuseBlocked,
} from '../../../engine/auctions/sales/bidder-checks.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { isPrepaid } from '../cards/cover.ts'
import { isBarredConsignor } from '../consignors/own-lots.ts'
import { hasBidInPerson } from '../follow-auctions.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { findRelease } from '../lot-moves.ts'
import { resolveParty } from '../shared-bills.ts'
import { countLotUnits } from './lot-units.ts'
import { isSecondOne, type LotOffer, listRelistings } from './offers.ts'

export const refuseField = (field: string): Rejected => ({ ok: false, code: 'terms_invalid', field })

/** The person that a command names by id or by paddle number. `undefined`: it names nobody. */
export function findBuyer(
  book: Book,
  { bidderId, paddle }: { readonly bidderId?: SubjectId; readonly paddle?: number },
): SubjectId | Rejected | undefined {
  if (paddle === undefined) return bidderId
  const { purchases, sale } = book
  const holder =
    sale === undefined ? purchases.findLast((one) => one.paddle === paddle) : sale.paddleNumbered(paddle)
  if (holder === undefined) return { ok: false, code: 'not_admitted', field: 'paddle' }
  return resolveParty(book, holder.bidderId).has(bidderId ?? holder.bidderId)
    ? holder.bidderId
    : refuseField('paddle')
}

/** Rejects a person who may not buy this lot at any price. `auction` is absent once its history is removed. */
export function refuseBuyer(
  state: DomainState,
  book: Book,
  auction: Auction | undefined,
  bidderId: SubjectId,
): Rejected | undefined {
  if (book.header.sellerId === bidderId) return refuse('own_auction')
  const blocked = refuseBlocked(state, bidderId)
  if (blocked !== undefined) return blocked
  if (auction?.terms.lotTerms?.related.includes(bidderId) === true) return refuse('related_account')
  if (auction && isBarredConsignor(state, auction, bidderId)) return refuse('related_account')
  return book.sale === undefined || book.paddleOf(bidderId)?.main.status === 'approved'
    ? undefined
    : refuse('not_admitted')
}

/** Rejects `more` in hammer prices if it takes the person past the limit, which a missing deposit also lowers. */
export function refuseOverLimit(
  book: Book,
  bidderId: SubjectId,
  more: Amount,
  asker: 'staff' | 'buyer',
): Rejected | undefined {
  const paddle = book.paddleOf(bidderId)
  if (paddle === undefined) return undefined
  const exposure = asker === 'buyer' ? exposureOf(paddle) : publicExposureOf(paddle)
  return more > limitOf(paddle) - exposure ? refuse('over_limit') : undefined
}

/** The units that nobody has bought and no other auction offers, once `replaced` is void. */
export function countFreeUnits(book: Book, auction: Auction, replaced?: Purchase): number {
  if (replaced?.via === 'second_one') {
    const successors = [...book.purchasesOfLot(auction.id), ...listRelistings(book, auction)]
    return successors.some(({ replaces }) => replaces === replaced.id) ? 0 : replaced.quantity
  }
  if (findRelease(book, auction) !== undefined) return 0
  const units =
    auction.format.hasUnits === true
      ? (auction.terms.own?.['quantity'] as number)
      : countLotUnits(book, auction)
  const sold = book
    .purchasesOfLot(auction.id)
    .filter((one) => isLive(one) && one !== replaced && one.via !== 'second_one')
  const relisted = listRelistings(book, auction).filter(({ replaces }) => !isSecondOne(book, replaces))
  const taken = [...sold, ...relisted].reduce((sum, { quantity }) => sum + quantity, 0)
  // The books lack a sale whose event was removed before they existed.
  const isUnrecorded = auction.status === 'sold' && book.purchasesOfLot(auction.id).length === 0
  return isUnrecorded ? 0 : units - taken
}

export function isPaid(book: Book, purchase: Purchase): boolean {
  if (isPrepaid(book, purchase)) return true
  const { id } = purchase
  const invoice = invoicesOf(book).placements.get(id)?.invoice
  return invoice !== undefined && invoice.held > 0 && invoice.balance + invoice.writtenOff <= 0
}

/** Rejects giving `quantity` units of a lot to somebody else, in place of the purchase `replaces` if there is one. */
export function refuseUnits(
  book: Book,
  auction: Auction,
  quantity: number,
  replaces: string | undefined,
): Rejected | undefined {
  const replaced = replaces === undefined ? undefined : book.purchase(replaces)
  if (replaces !== undefined && replaced?.auctionId !== auction.id) return refuseField('replaces')
  if (replaced !== undefined && isLive(replaced) && isPaid(book, replaced)) return refuseState('paid')
  const free = countFreeUnits(book, auction, replaced)
  if (free === 0 && findRelease(book, auction) !== undefined) return refuseState('released')
  if (free === 0) return refuseState(listRelistings(book, auction).length > 0 ? 'relisted' : 'sold')
  return quantity > free ? refuse('quantity_invalid') : undefined
}

/** The units of an offer that names no quantity. */
export function countOfferedUnits(book: Book, auction: Auction, replaces: string | undefined): number {
  const replaced = replaces === undefined ? undefined : book.purchase(replaces)
  const hasOwnUnits = auction.terms.multiplier === undefined || replaced?.via === 'second_one'
  return replaced !== undefined && hasOwnUnits ? replaced.quantity : countLotUnits(book, auction)
}

/** Like `refuseUnits`. A second one needs no free unit, but nobody gets it who has the lot already. */
export function refuseOffered(
  book: Book,
  auction: Auction,
  {
    bidderId,
    isSecond,
    quantity,
    replaces,
  }: Pick<LotOffer, 'bidderId' | 'isSecond' | 'quantity' | 'replaces'>,
): Rejected | undefined {
  // A lot is sold whole, and an offer does not outlast a correction of its units.
  const isWhole =
    auction.terms.multiplier === undefined || quantity === countOfferedUnits(book, auction, replaces)
  if (!isWhole) return refuse('quantity_invalid')

  if (!isSecond) return refuseUnits(book, auction, quantity, replaces)
  const hasLot = book.purchasesOfLot(auction.id).some((one) => isLive(one) && one.bidderId === bidderId)
  return hasLot ? refuseState('has_lot') : undefined
}

interface Deal {
  readonly bidderId: SubjectId
  readonly price: Amount
  /** The member of staff who set the price. */
  readonly by: SubjectId
}

/** Whether the payer asked for the paddle, or bid this much in person. In a reverse auction the payer is its owner. */
export function hasPayerConsent(book: Book, auction: Auction | undefined, deal: Deal): boolean {
  const { bidderId, by, price } = deal
  if (auction?.format.direction === 'falling')
    return by === auction.terms.sellerId || price <= (auction.terms.reserve ?? auction.terms.openingBid)
  if (book.paddleOf(bidderId)?.hasAsked === true) return true
  const bidder = auction?.bidderOf(bidderId)
  if (bidder === undefined || !hasBid(bidder) || !hasBidInPerson(bidder)) return false

  // A bid covers no units that a correction has added.
  const multiplier = Math.min(countLotUnits(book, bidder.auction), bidder.auction.terms.multiplier ?? 1)
  const bid = bidder.offers.reduce((sum, offer) => sum + offer.price * offer.quantity, 0)
  return price <= (bid > 0 ? bid : computeLotTotal({ multiplier }, bidder.maxBid))
}
