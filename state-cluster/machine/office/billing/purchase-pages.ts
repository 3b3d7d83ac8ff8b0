/**
 * Pages of purchases: those of a sale in catalogue order, and those of a person in all the books of a group.
 *
 * Source: docs/internals/spec.md PURCHASE7.
 */

import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { lotIdOf, lotOfId, numberAtPlace, placeOfLot } from '../../../../protocol/sales/lots.ts'
import type { DomainState } from '../../core/domain.ts'
import { mergeAfter, OrderedSet } from '../../core/ordered-set.ts'
import { type Book, type BookPart, isLive, type Purchase } from './book.ts'
import { isDeletedPractice } from './feed.ts'
import type { BookId } from './ids.ts'
import { resolveParty } from './shared-bills.ts'
import { holderIn } from './view.ts'

/** The sort keys of the lots that have a purchase. */
const soldLots: BookPart<OrderedSet<string>> = {
  create: () => new OrderedSet<string>(),
  fold(places, event) {
    const lot = event.type === 'purchase_recorded' ? lotOfId(event.auctionId) : undefined
    if (lot !== undefined) places.add(placeOfLot(lot.number))
  },
}

/** One page looks at no more lots than this, however few of them match. */
const lotsPerScan = 2_000

interface LotQuery {
  readonly bidderId?: SubjectId
  readonly paddle?: number
  readonly withVoid: boolean
  /** A lot number. */
  readonly after?: string
  readonly limit: number
}

/** A page ends with a whole lot, so with void purchases it may be longer than `limit`. */
export function pageByLot(book: Book, query: LotQuery): { purchases: Purchase[]; next?: string } {
  const { after, bidderId, limit, paddle, withVoid } = query
  const party = bidderId === undefined ? undefined : resolveParty(book, bidderId)
  const isWanted = (one: Purchase): boolean =>
    (withVoid || isLive(one)) &&
    (party === undefined || party.has(one.bidderId)) &&
    (paddle === undefined || holderIn(book, one.bidderId).paddle === paddle)
  const places = mergeAfter([book.part(soldLots)], after && placeOfLot(after), lotsPerScan + 1)
  const purchases: Purchase[] = []
  for (const [at, place] of places.entries()) {
    const number = numberAtPlace(place)
    purchases.push(...book.purchasesOfLot(lotIdOf(book.id as SaleId, number)).filter(isWanted))
    const isFull = purchases.length >= limit || at + 1 === lotsPerScan
    if (isFull && at + 1 < places.length) return { purchases, next: number }
  }
  return { purchases }
}

/** One read opens at most this many books, and stops early once they have had this many events. */
const booksPerRead = 100
const eventsPerRead = 10_000

/** Some of the books that name a person, each with its position in the person's index. `next` continues after them. */
export function openBooksOf(
  state: DomainState,
  personId: SubjectId,
  after: number,
): { readonly found: readonly { readonly position: number; readonly book: Book }[]; readonly next?: number } {
  const { books, past } = state
  const placed = past.eventsAfter('booksOf', personId, after, booksPerRead)
  const found: { position: number; book: Book }[] = []
  let events = 0
  for (const { event, position } of placed) {
    const book = books.get((event as { readonly bookId: BookId }).bookId)
    if (book !== undefined && !isDeletedPractice(state, book.id)) found.push({ position, book })
    events += book?.events.length ?? 0
    if (events >= eventsPerRead || position === placed[booksPerRead - 1]?.position)
      return { found, next: position }
  }
  return { found }
}
