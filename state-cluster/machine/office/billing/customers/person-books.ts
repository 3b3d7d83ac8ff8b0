/** The reads that tell a server which of a person's books are worth opening. They open none. Source: docs/internals/spec.md PAST1, PAST2. */
import {
  type Codec,
  count,
  flag,
  id,
  list,
  message,
  optional,
  record,
} from '../../../../../lib/wire/codec.ts'
import type { GroupId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { isPractice } from '../../../../../protocol/sales/practice.ts'
import type { DomainState } from '../../../core/domain.ts'
import { keys, listAccountKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { isDeletedPractice, readBooksOf } from '../feed.ts'
import { type BookId, bookId } from '../ids.ts'
import { needsIndexing } from './follow.ts'

const booksPerRead = 256
const ofPerson = { groupId: count as Codec<GroupId>, personId: id<SubjectId>() }

/** False only if the index of open balances proves that the person's bill and statement are settled. */
function mayBeOpen(state: DomainState, book: BookId, personId: SubjectId): boolean {
  const { openAccounts, sales } = state
  if (needsIndexing(state) || isPractice(book)) return true

  const party = sales.get(book as SaleId)?.paddleOf(personId)?.party
  // Without a paddle, only the book knows who shares a bill.
  if (party === undefined) return openAccounts.hasAny(book)
  const { hasDeposits } = openAccounts.progress
  return party.some(
    ({ bidderId, deposit }) => (deposit > 0 && !hasDeposits) || openAccounts.has(book, bidderId),
  )
}

/** The books of one group that name a person, oldest first. */
export const bookSummaries = readOfGroup({
  code: 733,
  args: record('summaries of books', { ...ofPerson, after: count }),
  answer: message('summaries of books', {
    books: list(
      message('summary of a book', { bookId, changedAtMs: count, mayBeSale: flag, mayBeOpen: flag }),
    ),
    next: optional(count),
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ personId }, { books }) => [
    ...listAccountKeys(
      personId,
      books.map(({ bookId }) => bookId),
    ),
    // Callers choose books by the order of their last events, which a further event in the latest one keeps.
    ...books
      .toSorted((one, other) => other.changedAtMs - one.changedAtMs)
      .slice(1)
      .map(({ bookId }) => keys.book(bookId)),
  ],
  run({ state }, { after, personId }) {
    const { bookIds, ...next } = readBooksOf(state, personId, after, booksPerRead)
    const books = bookIds.map((one) => {
      const { changedAtMs, mayBeSale } = state.books.summarise(one)
      return { bookId: one, changedAtMs, mayBeSale, mayBeOpen: mayBeOpen(state, one, personId) }
    })
    return { books, ...next }
  },
})

/** The books of one group in which a person was offered a lot. `undefined` until the index is complete. */
export const offeredBooks = readOfGroup({
  code: 734,
  args: record('books with offers', ofPerson),
  answer: optional(list(bookId)),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ personId }, bookIds) => listAccountKeys(personId, bookIds),
  run: ({ state }, { personId }) =>
    state.openAccounts.progress.hasOffers &&
    state.offerIndex.list(personId).filter((one) => !isDeletedPractice(state, one)),
})
