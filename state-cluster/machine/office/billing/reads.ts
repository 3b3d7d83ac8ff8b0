/**
 * The reads of books and purchases.
 *
 * Source: docs/internals/spec.md PURCHASE5, PURCHASE7.
 */
import {
  added,
  type Codec,
  count,
  flag,
  id,
  integer,
  list,
  mark,
  message,
  optional,
  record,
  text,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, GroupId, SubjectId } from '../../../../protocol/ids.ts'
import { timelineOf } from '../../../../protocol/ids.ts'
import { placedEvent } from '../../core/events.ts'
import { allBookKeys, keys, listAccountKeys, listShareKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { debtCodec, findDebt, listHeldDeposits } from './debts.ts'
import { type FeedPage, findFeedStart, readBooksOf, readFeed } from './feed.ts'
import { bookId, bookIdOfRecord, ofBook, recordId } from './ids.ts'
import { openBooksOf, pageByLot } from './purchase-pages.ts'
import { isWinHeld } from './resale/notices.ts'
import { listSharedPurchases, resolveParty } from './shared-bills.ts'
import { bookView, bookViewCodec, type PurchaseView, purchaseView, purchaseViewCodec } from './view.ts'

const groupId = count as Codec<GroupId>
const pageLimit = integer(1, 1_000)

/** `isReady` is false while the feature is off, and while earlier sales are being derived. */
const billingBook = readOfGroup({
  code: 240,
  args: record('billing book', { bookId }),
  answer: message('billing book', { isOn: flag, isReady: flag, book: optional(bookViewCodec) }),
  scope: ofBook,
  dependsOn: ({ bookId }) => [keys.sale(bookId), keys.house],
  run({ state }, { bookId }) {
    const { books, group } = state
    const book = books.get(bookId)
    const view = book && bookView(state, book)
    return { isOn: group.has('invoices'), isReady: books.isReady, ...(view && { book: view }) }
  },
})

const purchase = readOfGroup({
  code: 241,
  args: record('purchase', { purchaseId: recordId }),
  answer: optional(purchaseViewCodec),
  scope: ({ purchaseId }) => ofBook({ bookId: purchaseId }),
  dependsOn: ({ purchaseId }, found) =>
    listShareKeys(bookIdOfRecord(purchaseId) ?? purchaseId, found?.bidderId),
  run({ state }, { purchaseId }) {
    const bookId = bookIdOfRecord(purchaseId)
    const book = bookId === undefined ? undefined : state.books.get(bookId)
    const found = book?.purchase(purchaseId)
    return book && found && purchaseView(book, found)
  },
})

/** A book's purchases, live and void, in order of recording, after the first `after`. One filter applies at most. */
const bookPurchases = readOfGroup({
  code: 242,
  args: record('purchases of a book', {
    bookId,
    auctionId: optional(id<AuctionId>()),
    personId: optional(id<SubjectId>()),
    after: count,
    limit: pageLimit,
  }),
  answer: message('purchases of a book', {
    purchases: list(purchaseViewCodec),
    next: optional(count),
    /** With `auctionId`: the lot's buyer has not been told. */
    isWinHeld: added(mark),
  }),
  scope: ofBook,
  dependsOn: ({ auctionId, bookId, personId }, { purchases }) =>
    auctionId === undefined
      ? listShareKeys(bookId, personId)
      : [
          keys.catalogue(bookId),
          keys.lot(auctionId),
          ...purchases.flatMap(({ bidderId }) => listShareKeys(bookId, bidderId)),
        ],
  run({ state }, { after, auctionId, bookId, limit, personId }) {
    const book = state.books.get(bookId)
    if (book === undefined) return { purchases: [] }
    const ofPerson =
      personId === undefined ? book.purchases : listSharedPurchases(book, resolveParty(book, personId))
    const all = auctionId === undefined ? ofPerson : book.purchasesOfLot(auctionId)
    const purchases = all.slice(after, after + limit).map((one) => purchaseView(book, one))
    const isHeld =
      auctionId !== undefined && all.some((one) => one.voided === undefined && isWinHeld(book, one))
    return {
      purchases,
      ...(after + limit < all.length && { next: after + limit }),
      ...(isHeld && { isWinHeld: true as const }),
    }
  },
})

/** The books of one group that name a person, oldest first. */
const booksOfPerson = readOfGroup({
  code: 243,
  args: record('books of a person', { groupId, personId: id<SubjectId>(), after: count, limit: pageLimit }),
  answer: message('books of a person', { bookIds: list(bookId), next: optional(count) }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ personId }, { bookIds }) => listAccountKeys(personId, bookIds),
  run: ({ state }, { after, limit, personId }) => readBooksOf(state, personId, after, limit),
})

/** The events of all books of a group. It starts after the position `after`, or else at the time `fromMs`, or else at 0. */
const billingFeed = readOfGroup({
  code: 244,
  args: record('billing feed', {
    groupId,
    after: optional(count),
    fromMs: optional(count),
    types: optional(list(text(64), 64)),
    limit: pageLimit,
  }),
  answer: message('billing feed', {
    events: list(placedEvent) as Codec<FeedPage['events']>,
    next: count,
    isEnd: flag,
    timeline: count,
    /** After a clock shift, times are not in order: filter by time, and read to the end. */
    shifts: count,
    /** False while earlier sales are being derived, so that events are still missing. */
    isReady: flag,
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [...allBookKeys, keys.moment],
  run({ state }, { after, fromMs, limit, types }) {
    const from = after ?? (fromMs === undefined ? 0 : findFeedStart(state, fromMs))
    const timeline = timelineOf(state.house.timelineEpoch)
    const { books, group } = state
    const page = readFeed(state, from, limit, types)
    return {
      ...page,
      timeline,
      shifts: group.shifts,
      isReady: books.isReady,
    }
  },
})

/** The purchases of a sale in catalogue order, after a lot number. */
const salePurchases = readOfGroup({
  code: 245,
  args: record('purchases of a sale', {
    bookId,
    bidderId: optional(id<SubjectId>()),
    paddle: optional(count),
    withVoid: flag,
    after: optional(id()),
    limit: pageLimit,
  }),
  answer: message('purchases of a sale', { purchases: list(purchaseViewCodec), next: optional(id()) }),
  scope: ofBook,
  dependsOn: ({ bidderId, bookId }) => listShareKeys(bookId, bidderId),
  run({ state }, query) {
    const book = state.books.get(query.bookId)
    if (book === undefined) return { purchases: [] }
    const { purchases, ...next } = pageByLot(book, query)
    return { purchases: purchases.map((one) => purchaseView(book, one)), ...next }
  },
})

/** `after` is a position in the person's index, and `skip` counts purchases of the next book there. */
const personCursor = { after: count, skip: count }

/** What a person won or pays for in one group, live and void, book by book. A page may be short without being the last. */
const personPurchases = readOfGroup({
  code: 246,
  args: record('purchases of a person', {
    groupId,
    personId: id<SubjectId>(),
    ...personCursor,
    limit: pageLimit,
  }),
  answer: message('purchases of a person', {
    purchases: list(purchaseViewCodec),
    next: optional(message('cursor', personCursor)),
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ personId }, { purchases }) =>
    listAccountKeys(
      personId,
      purchases.map(({ bookId }) => bookId),
    ),
  run({ state }, { after, limit, personId, skip }) {
    const { found, next } = openBooksOf(state, personId, after)
    const purchases: PurchaseView[] = []
    for (const [at, { book, position }] of found.entries()) {
      const all = listSharedPurchases(book, resolveParty(book, personId))
      const from = at === 0 ? skip : 0
      const until = from + limit - purchases.length
      purchases.push(...all.slice(from, until).map((one) => purchaseView(book, one)))
      if (until < all.length) return { purchases, next: { after: position - 1, skip: until } }
    }
    return { purchases, ...(next !== undefined && { next: { after: next, skip: 0 } }) }
  },
})

/** The books of one group in which a person has something to pay, or an invoice that is not settled. */
const debtsOfPerson = readOfGroup({
  code: 247,
  args: record('debts of a person', { groupId, personId: id<SubjectId>(), after: count }),
  answer: message('debts of a person', { debts: list(debtCodec), next: optional(count) }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ personId }) => [...listAccountKeys(personId), keys.sales],
  run({ state }, { after, personId }) {
    const { found, ...next } = openBooksOf(state, personId, after)
    const debts = found.flatMap(({ book }) => findDebt(state, book, personId) ?? [])
    return { debts: after === 0 ? [...debts, ...listHeldDeposits(state, personId)] : debts, ...next }
  },
})

const billingReadiness = readOfGroup({
  code: 248,
  args: record('billing readiness', { groupId }),
  answer: message('billing readiness', { isOn: flag, isReady: flag }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [],
  run: ({ state: { books, group } }) => ({ isOn: group.has('invoices'), isReady: books.isReady }),
})

export const billingReads = {
  billingBook,
  billingFeed,
  billingReadiness,
  bookPurchases,
  booksOfPerson,
  debtsOfPerson,
  personPurchases,
  purchase,
  salePurchases,
}
