/**
 * The events of the books, and the way to define more of them.
 *
 *   billing/BOOK      everything that happened in one book; the book is the fold of this stream
 *   booksOf/PERSON    the books that name a person
 *   billingFeed       after each run of billing events, the books that they belong to
 *
 * All three are internal, and retention never removes them. Events name people by id only.
 * Source: docs/internals/spec.md PURCHASE1, PURCHASE5.
 */

import {
  added,
  type Codec,
  count,
  flag,
  id,
  list,
  mark,
  number,
  optional,
  pair,
  type RecordOf,
  type Shape,
  text,
  type VariantOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import type { PurchaseVia } from '../../../../protocol/office/billing/purchase-terms.ts'
import type { ByType } from '../../core/command.ts'
import { eventOf } from '../../engine/auctions/archive-events.ts'
import { listedAs } from '../../engine/auctions/commands.ts'
import { appliedClass, chargedTax } from '../../engine/auctions/sales/charge-classes.ts'
import { charges, saleStaff } from '../../engine/auctions/sales/commands.ts'
import { type Concerns, onlyStaff, registerConcerns } from './concerns.ts'
import { type BookId, bookId, recordId } from './ids.ts'

/**
 * Defines an event of a book: `bookEvent('invoice_issued', 256, {…}).concerns({…})`. It gets `bookId` and `atMs`. List it under
 * `events.billing` in its domain, add its type to `BookEventTypes` of domain.ts, and publish it with `book.write`. A field named
 * `bidderId`, `payerId` or `consignorId` puts the book into that person's index.
 */
export function bookEvent<Type extends string, S extends Shape>(type: Type, code: number, shape: S) {
  return {
    concerns(concerns: Concerns<keyof S & string>) {
      registerConcerns(type, concerns)
      return eventOf<{ readonly bookId: BookId }>()(type, code, shape)
    },
  }
}

export const headerShape = {
  kind: word({ sale: 1, auction: 2 }),
  sellerId: id<SubjectId>(),
  auctioneers: list(id<SubjectId>()),
  currency: text(3),
  title: text(),
  /** A sale's premium, tax and fee. Absent for an auction, and for a sale that was removed before it had a book. */
  charges: optional(charges),
}
const describedShape = { ...headerShape, staff: saleStaff, listedAs }
export type BookHeader = RecordOf<typeof describedShape>

/** A book's first event. It is written again when the sale is removed, with the terms that it had then. */
export const bookDescribed = bookEvent('book_described', 240, describedShape).concerns(onlyStaff)

const via: Codec<PurchaseVia> = word({
  hammer: 1,
  buy_now: 2,
  correction: 3,
  second_chance: 4,
  after_sale: 5,
  relisting: 6,
  derived: 7,
  paper: 16,
  second_one: 24,
})

export const disclosure = word({ id: 1, name: 2, contact: 3 })

export const purchaseShape = {
  id: recordId,
  auctionId: id<AuctionId>(),
  title: text(),
  quantity: count,
  via,
  /** Who won. In a reverse auction that is the payee. */
  bidderId: id<SubjectId>(),
  payerId: id<SubjectId>(),
  payeeId: id<SubjectId>(),
  /** The bidder's paddle number at the time. Prefer `book.paddleOf`, because numbers can change. */
  paddle: optional(count),
  /** How much the staff could see of the bidder at the time. It applies once the paddle is gone. */
  disclosure,
  currency: text(3),
  /** The hammer price of all units together. */
  price: count,
  premium: count,
  tax: count,
  /** Absent if the rate is unknown. */
  taxBasisPoints: optional(number),
  fee: count,
  total: count,
  /** Premium, tax and fee are then 0. Such a purchase must not be invoiced. */
  hasUnknownCharges: optional(mark),
  consignorId: optional(id<SubjectId>()),
  commission: count,
  /** The fair market value. */
  value: optional(count),
  /** The payer bid in person, asked for the paddle or accepted the offer. */
  hasConsent: flag,
  /** For a derived purchase this is earlier than its event. */
  soldAtMs: count,
  /** The fields that identify the purchase's `sale_made` event. */
  seq: count,
  epoch: count,
  replaces: optional(recordId),
  by: optional(id<SubjectId>()),
  reason: optional(text()),
}

/** Later fields of a purchase. The event and the view each have them at their end. */
export const purchaseTaxShape = {
  chargeClass: added(appliedClass),
  commissionTax: added(chargedTax),
  /** The buyer's own flat rate, if it replaced the sale's premium. */
  premiumBasisPoints: added(count),
}

/** The fee, apart from any levy, is taxed like the premium. Under a margin scheme, it is part of the margin. */
export const taxesFee = added(mark)

const recordedShape = { ...purchaseShape, ...purchaseTaxShape, taxesFee }

export const purchaseRecorded = bookEvent('purchase_recorded', 241, recordedShape).concerns({
  people: ['bidderId', 'payerId', 'payeeId', 'consignorId'],
})

export const purchaseVoided = bookEvent('purchase_voided', 242, {
  purchaseId: recordId,
  /** The `seq` of the corresponding `sale_undone` event. */
  seq: count,
  by: optional(id<SubjectId>()),
  reason: text(),
}).concerns({ records: ['purchaseId'] })

export const commissionSet = bookEvent('commission_set', 243, {
  purchaseId: recordId,
  consignorId: optional(id<SubjectId>()),
  commission: count,
  commissionTax: added(chargedTax),
}).concerns({ people: ['consignorId'] })

export const bookJoined = eventOf<{ readonly bidderId: SubjectId }>()('book_joined', 244, { bookId })

/** Lists the books to which the preceding events belong, in order, with the number of events for each. */
export const booksChanged = eventOf<object>()('books_changed', 245, { runs: list(pair(bookId, count)) })

export type PurchaseFacts = RecordOf<typeof recordedShape>

export const purchaseEvents = [bookDescribed, purchaseRecorded, purchaseVoided, commissionSet] as const

declare module '../../core/domain.ts' {
  interface StreamKinds {
    readonly billing: true
    readonly booksOf: true
    readonly billingFeed: true
  }
  interface BookEventTypes extends ByType<typeof purchaseEvents> {}
  interface OperatorEventTypes {
    readonly book_joined: VariantOf<typeof bookJoined>
    readonly books_changed: VariantOf<typeof booksChanged>
  }
}
