/**
 * What a book records about offers, relisted lots and tax exemptions: the events, and the state that is folded from them.
 *
 * Source: docs/internals/spec.md RESALE3 to RESALE8.
 */
import {
  added,
  count,
  flag,
  id,
  mark,
  number,
  optional,
  text,
  type VariantOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { ByType } from '../../../core/command.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { appliedClass } from '../../../engine/auctions/sales/charge-classes.ts'
import { type Book, type BookPart, isLive, type Purchase } from '../book.ts'
import { onlyStaff } from '../concerns.ts'
import { bookEvent } from '../events.ts'
import { recordId } from '../ids.ts'

const person = id<SubjectId>()
/** The lot, and its `seq` at the time. A lot that is reopened later has another result, to which the event does not apply. */
const endedLot = { auctionId: id<AuctionId>(), lotSeq: count }

export const offerShape = {
  offerId: recordId,
  ...endedLot,
  title: text(),
  bidderId: person,
  quantity: count,
  price: count,
  premium: count,
  tax: count,
  fee: count,
  taxBasisPoints: optional(number),
  expiresAtMs: count,
  replaces: optional(recordId),
  by: person,
}

/** The offer is for a second one of a sold lot. */
export const isSecond = added(mark)

export const offerSent = bookEvent('offer_sent', 272, {
  ...offerShape,
  chargeClass: added(appliedClass),
  isSecond,
}).concerns({ people: ['bidderId'] })

export const offerEnded = bookEvent('offer_ended', 273, {
  offerId: recordId,
  status: word({ accepted: 1, declined: 2, withdrawn: 3 }),
  by: person,
  purchaseId: optional(recordId),
}).concerns({ records: ['offerId'] })

export const lotRelisted = bookEvent('lot_relisted', 274, {
  ...endedLot,
  newId: id<AuctionId>(),
  quantity: count,
  replaces: optional(recordId),
  by: person,
}).concerns(onlyStaff)

export const taxExemptionSet = bookEvent('tax_exemption_set', 275, {
  bidderId: person,
  isExempt: flag,
  by: person,
}).concerns({ people: ['bidderId'] })

type Relisting = VariantOf<typeof lotRelisted>

export interface LotOffer extends VariantOf<typeof offerSent> {
  ended?: VariantOf<typeof offerEnded>
}

class Resales {
  /** In the order in which they were sent. */
  readonly offers = new Map<string, LotOffer>()
  readonly offersByLot = new Map<AuctionId, readonly LotOffer[]>()
  readonly relistings = new Map<AuctionId, readonly Relisting[]>()
  /** Purchases whose lot went to somebody else, or back to auction, because their buyer did not pay. */
  readonly unpaid = new Set<string>()
  /** Outlives the paddles, which have the same flag. */
  readonly taxExempt = new Set<SubjectId>()
}

const part: BookPart<Resales> = {
  create: () => new Resales(),
  fold({ offers, offersByLot, relistings, taxExempt, unpaid }, event) {
    if (event.type === 'offer_sent') {
      const offer = { ...event }
      offers.set(event.offerId, offer)
      offersByLot.set(event.auctionId, [...(offersByLot.get(event.auctionId) ?? []), offer])
    } else if (event.type === 'offer_ended') {
      const offer = offers.get(event.offerId) as LotOffer
      offer.ended = event
      if (event.status === 'accepted' && offer.replaces !== undefined) unpaid.add(offer.replaces)
    } else if (event.type === 'lot_relisted' && event.newId !== event.bookId) {
      relistings.set(event.auctionId, [...(relistings.get(event.auctionId) ?? []), event])
      if (event.replaces !== undefined) unpaid.add(event.replaces)
    } else if (event.type === 'tax_exemption_set') {
      if (event.isExempt) taxExempt.add(event.bidderId)
      else taxExempt.delete(event.bidderId)
    }
  },
}

export const readResales = (book: Book): Resales => book.part(part)

/** The offers that were made since the lot last ended. */
export const listOffers = (book: Book, { id: auctionId, seq }: Auction): LotOffer[] =>
  (readResales(book).offersByLot.get(auctionId) ?? []).filter(({ lotSeq }) => lotSeq === seq)

export const listRelistings = (book: Book, { id: auctionId, seq }: Auction): Relisting[] =>
  (readResales(book).relistings.get(auctionId) ?? []).filter(({ lotSeq }) => lotSeq === seq)

/** A second one is a unit of its own, and so is every purchase that replaces it. */
export const isSecondOne = (book: Book, purchaseId: string | undefined): boolean =>
  purchaseId !== undefined && book.purchase(purchaseId)?.via === 'second_one'

/** The live purchase of the lot itself, as opposed to a second one. */
export const findWinningPurchase = (book: Book, auctionId: AuctionId): Purchase | undefined =>
  book.purchasesOfLot(auctionId).find((one) => isLive(one) && one.via !== 'second_one')

export function isTaxExempt(book: Book, payerId: SubjectId): boolean {
  const paddle = book.paddleOf(payerId)
  return paddle === undefined ? readResales(book).taxExempt.has(payerId) : paddle.isTaxExempt === true
}

export const offerEvents = [offerSent, offerEnded, lotRelisted, taxExemptionSet] as const

declare module '../../../core/domain.ts' {
  interface BookEventTypes extends ByType<typeof offerEvents> {}
}
