/**
 * offer_lot: staff offer an unsold or unpaid lot to one person. answer_offer: that person accepts or declines.
 * withdraw_offer: staff take an offer back.
 *
 *   open ──► accepted | declined | withdrawn | expired
 *
 * An offer reserves nothing: the first acceptance gets the lot, and every check is made again then.
 * Replies: offer · auction_not_found · state_changed · terms_invalid · quantity_invalid · the refusals of purchase-checks.ts ·
 * amount_invalid · limit_exceeded. Events: offer_sent, offer_ended, and those of a purchase. Outbox entries: OFFER, WON_AUCTION.
 *
 * Source: docs/internals/spec.md RESALE5.
 */

import { count, flag, id, mark, optional } from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { addCapped } from '../../../../../protocol/money.ts'
import { offersPerLotMax } from '../../../../../protocol/office/billing/resale-terms.ts'
import type { ApplyContext, CommandOf, DomainState, Rejected, Reply } from '../../../core/domain.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { join } from '../../../engine/auctions/sales/joining.ts'
import { automatic, publishStaffAct } from '../../../engine/house/acts.ts'
import { type Book, isLive } from '../book.ts'
import { declareBookCommand, withBook, withStaffBook } from '../book-commands.ts'
import { recordId } from '../ids.ts'
import { chargesFor, factsOfEndedLot, type PurchaseCharges } from '../purchases.ts'
import { buyer, reason } from './commands.ts'
import { queueNotice } from './notices.ts'
import { type LotOffer, listOffers, offerEnded, offerSent, readResales } from './offers.ts'
import { findBookOfLot } from './outcome.ts'
import {
  countOfferedUnits,
  findBuyer,
  hasPayerConsent,
  refuseBuyer,
  refuseField,
  refuseOffered,
  refuseOverLimit,
} from './purchase-checks.ts'
import { findStatus, resell, withdrawOvertaken } from './resell.ts'

type AnswerOffer = CommandOf<'answer_offer'>

type OfferLot = CommandOf<'offer_lot'>

const replyOf = ({ offerId }: LotOffer): Reply => ({ ok: true, type: 'offer', offerId })

/** The auction, if it belongs to this book. */
export function findLot(state: DomainState, book: Book, auctionId: Auction['id']): Auction | undefined {
  const auction = state.auctions.get(auctionId)
  return auction && findBookOfLot(state, auction)?.id === book.id ? auction : undefined
}

function refuseDeal(
  state: DomainState,
  book: Book,
  auction: Auction,
  {
    bidderId,
    price,
    replaces,
  }: { readonly bidderId: SubjectId; readonly price: number; readonly replaces?: string | undefined },
  asker: 'staff' | 'buyer',
): Rejected | undefined {
  const replaced = replaces === undefined ? undefined : book.purchase(replaces)
  const released = replaced?.bidderId === bidderId && isLive(replaced) ? replaced.price : 0
  return (
    refuseBuyer(state, book, auction, bidderId) ?? refuseOverLimit(book, bidderId, price - released, asker)
  )
}

const offerLotCommand = declareBookCommand(
  'offer_lot',
  274,
  {
    auctionId: id<AuctionId>(),
    ...buyer,
    price: count,
    quantity: optional(count),
    expiresInMs: count,
    replaces: optional(recordId),
    /** The bidder agreed in person, so the purchase is recorded immediately. */
    isAccepted: optional(mark),
    reason: optional(reason),
  },
  automatic,
).inBook(withStaffBook, {
  ignored: ['isAutomatic'],
  run: offerLot,
})

type OfferTerms = Pick<OfferLot, 'bidderId' | 'isAccepted' | 'paddle' | 'price' | 'quantity' | 'replaces'> &
  Pick<LotOffer, 'isSecond'>

interface CheckedOffer {
  readonly ok: true
  readonly bidderId: SubjectId
  readonly quantity: number
  readonly charges: PurchaseCharges
  /** The buyer's open offer for this lot. */
  readonly open: LotOffer | undefined
  /** The open offer has the same terms, and stays. */
  readonly isRepeat: boolean
}

/** Makes every check of an offer, and changes nothing, so that a preview can make them too. */
export function checkOffer(
  { atMs, state }: Pick<ApplyContext, 'atMs' | 'state'>,
  book: Book,
  auction: Auction,
  terms: OfferTerms,
): CheckedOffer | Rejected {
  const { isAccepted, price, replaces } = terms
  if (auction.status !== 'sold' && auction.status !== 'passed')
    return refuseState(auction.hasEnded ? 'cancelled' : 'not_ended')
  const bidderId = findBuyer(book, terms) ?? refuseField('bidderId')
  if (typeof bidderId !== 'string') return bidderId

  const quantity = terms.quantity ?? countOfferedUnits(book, auction, replaces)
  const refusal =
    (quantity === 0
      ? refuse('quantity_invalid')
      : refuseOffered(book, auction, { ...terms, bidderId, quantity })) ??
    refuseDeal(state, book, auction, { bidderId, price, replaces }, 'staff')
  if (refusal !== undefined) return refusal
  const charges = chargesFor(book, factsOfEndedLot(book, auction), bidderId, price)
  if (charges === undefined)
    return book.header.charges === undefined ? refuseState('terms_lost') : refuse('amount_invalid')

  const earlier = listOffers(book, auction)
  const open = earlier.find(
    (one) => one.bidderId === bidderId && findStatus(state, book, one, atMs) === 'open',
  )
  const isRepeat =
    !isAccepted && open?.price === price && open.quantity === quantity && open.replaces === replaces
  if (earlier.length >= offersPerLotMax && !isAccepted && !isRepeat) return refuse('limit_exceeded')
  return { ok: true, bidderId, quantity, charges, open, isRepeat }
}

export function offerLot(
  context: ApplyContext,
  book: Book,
  command: OfferLot & Pick<LotOffer, 'isSecond'>,
): Reply {
  const { atMs, state } = context
  const { auctionId, expiresInMs, isAccepted, isSecond, price, replaces, subject: by } = command
  const auction = findLot(state, book, auctionId)
  if (auction === undefined) return refuse('auction_not_found')
  const checked = checkOffer(context, book, auction, command)
  if (!checked.ok) return checked

  const { bidderId, charges, isRepeat, open, quantity } = checked
  if (open !== undefined && isRepeat) return replyOf(open)
  if (open !== undefined) book.write(context, offerEnded, { offerId: open.offerId, status: 'withdrawn', by })
  const offerId = state.books.newId(book, 'o')
  book.write(context, offerSent, {
    offerId,
    auctionId,
    lotSeq: auction.seq,
    title: auction.terms.title,
    bidderId,
    quantity,
    price,
    by,
    ...charges,
    ...(replaces !== undefined && { replaces }),
    ...(isSecond && { isSecond }),
    expiresAtMs: Math.min(addCapped(atMs, expiresInMs), state.limits.closesAtMsMax),
  })
  const offer = readResales(book).offers.get(offerId) as LotOffer
  if (isAccepted) accept(context, book, auction, offer, command)
  else queueNotice(context, 'OFFER', auction, bidderId, { about: offerId })
  publishStaffAct(context, command, auctionId)
  return replyOf(offer)
}

const sumOf = ({ fee, premium, tax }: PurchaseCharges): number => premium + tax + fee

function accept(
  context: ApplyContext,
  book: Book,
  auction: Auction,
  offer: LotOffer,
  { reason, subject: by, type }: Pick<OfferLot, 'reason' | 'subject'> & Pick<OfferLot | AnswerOffer, 'type'>,
): void {
  const { bidderId, offerId, price, quantity, replaces } = offer
  const lot = factsOfEndedLot(book, auction)
  const isOwnAnswer = type === 'answer_offer'
  const paddle = book.paddleOf(bidderId)
  if (isOwnAnswer && paddle !== undefined) join(context.state, paddle)
  // The buyer pays no more than the offer said, but gets a tax exemption that was granted since.
  const current = chargesFor(book, lot, bidderId, price)
  const { id: purchaseId } = resell(context, book, {
    lot,
    bidderId,
    price,
    quantity,
    replaces,
    by,
    via: offer.isSecond ? 'second_one' : replaces === undefined ? 'after_sale' : 'second_chance',
    charges: current !== undefined && sumOf(current) <= sumOf(offer) ? current : offer,
    hasConsent: (isOwnAnswer && !lot.isReverse) || hasPayerConsent(book, auction, offer),
    reason:
      reason ?? (replaces === undefined ? 'Sold after the close' : 'Not paid, and sold to another bidder'),
  })
  book.write(context, offerEnded, { offerId, status: 'accepted', by, purchaseId })
  withdrawOvertaken(context, book, auction, by)
}

const answerOfferCommand = declareBookCommand('answer_offer', 275, {
  offerId: recordId,
  accept: flag,
}).inBook(withBook, {
  run(context, book, command) {
    const { atMs, state } = context
    const { offerId, subject: by } = command
    const offer = readResales(book).offers.get(offerId)
    if (offer?.bidderId !== by) return refuse('sale_not_found')
    const status = findStatus(state, book, offer, atMs)
    if (status === (command.accept ? 'accepted' : 'declined')) return replyOf(offer)
    if (status !== 'open') return refuseState(status)
    const auction = state.auctions.get(offer.auctionId) as Auction
    const refusal = command.accept ? refuseDeal(state, book, auction, offer, 'buyer') : undefined
    if (refusal !== undefined) return refusal
    if (command.accept) accept(context, book, auction, offer, command)
    else book.write(context, offerEnded, { offerId, status: 'declined', by })
    return replyOf(offer)
  },
})

const withdrawOfferCommand = declareBookCommand(
  'withdraw_offer',
  276,
  { offerId: recordId },
  automatic,
).inBook(withStaffBook, {
  ignored: ['isAutomatic'],
  run(context, book, command) {
    const { offerId, subject: by } = command
    const offer = readResales(book).offers.get(offerId)
    if (offer === undefined) return refuse('sale_not_found')
    const status = findStatus(context.state, book, offer, context.atMs)
    if (status !== 'open' && status !== 'withdrawn') return refuseState(status)
    if (offer.ended !== undefined) return replyOf(offer)
    book.write(context, offerEnded, { offerId, status: 'withdrawn', by })
    publishStaffAct(context, command, offer.auctionId)
    return replyOf(offer)
  },
})

export const offerLotCommands = [offerLotCommand, answerOfferCommand, withdrawOfferCommand] as const
