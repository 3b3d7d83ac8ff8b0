/** The reads of customers' accounts. Source: docs/internals/spec.md CUSTOMER1, CUSTOMER2. */
import {
  type Codec,
  count,
  flag,
  id,
  list,
  message,
  optional,
  record,
  text,
} from '../../../../../lib/wire/codec.ts'
import type { GroupId, SubjectId } from '../../../../../protocol/ids.ts'
import { allBookKeys, keys, listBookKeys, listPeopleKeys, listShareKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { listAccounts } from '../consignors/accounts.ts'
import { areDepositsDue } from '../deposits/due.ts'
import { disclosure } from '../events.ts'
import { bookId, ofBook } from '../ids.ts'
import { signed } from '../invoices/events.ts'
import { findSpareDeposit } from '../invoices/position.ts'
import { type BillingBookView, bookView, bookViewCodec, holderIn } from '../view.ts'
import { clearing } from './clearing.ts'
import { entryView, listEntries } from './history.ts'
import { placeAccount } from './open-accounts.ts'
import { bookSummaries, offeredBooks } from './person-books.ts'
import { isInAccounts, type PositionView, positionView, viewPosition } from './position.ts'
import { uninvoicedItems } from './uninvoiced-items.ts'

const person = id<SubjectId>()
const accountsPerRead = 500
/** A read opens no further book after this many events, because each book may come from the disk. */
const eventsPerRead = 5_000

/** The open positions of `personIds`, or everybody's, outside the book `except`. They are complete only with `isReady`. */
const openPositions = readOfGroup({
  code: 720,
  args: record('open positions', {
    groupId: count as Codec<GroupId>,
    personIds: optional(list(person)),
    except: optional(bookId),
    after: text(),
  }),
  answer: message('open positions', {
    isReady: flag,
    books: list(message('positions in a book', { book: bookViewCodec, positions: list(positionView) })),
    next: optional(text()),
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => allBookKeys,
  run({ state }, { after, except, personIds }) {
    const isReady = state.openAccounts.progress.isComplete
    const marks = state.openAccounts.list(after, accountsPerRead, personIds)
    const books: { book: BillingBookView; positions: PositionView[] }[] = []
    let next = after
    let events = 0
    let areDue = false
    for (const mark of marks) {
      const isNew = books.at(-1)?.book.id !== mark.bookId
      if (isNew && events >= eventsPerRead) return { isReady, books, next }
      next = placeAccount(mark.bookId, mark.personId)
      if (mark.bookId === except) continue
      const book = state.books.getAny(mark.bookId)
      if (isNew) {
        books.push({ book: bookView(state, book), positions: [] })
        events += book.events.length
        areDue = areDepositsDue(state, book)
      }
      const depositToRefund = areDue ? findSpareDeposit(book, mark.personId) : 0
      const position = viewPosition(book, mark.personId)
      books.at(-1)?.positions.push(depositToRefund === 0 ? position : { ...position, depositToRefund })
    }
    return { isReady, books, ...(marks.length === accountsPerRead && { next }) }
  },
})

const accountHistory = readOfGroup({
  code: 721,
  args: record('history of an account', { bookId, personId: person }),
  answer: optional(
    message('history of an account', { book: bookViewCodec, disclosure, entries: list(entryView) }),
  ),
  scope: ofBook,
  dependsOn: ({ bookId, personId }) => [...listShareKeys(bookId, personId), keys.house],
  run({ state }, args) {
    const book = state.books.get(args.bookId)
    if (book === undefined || !isInAccounts(state, book)) return undefined
    const { disclosure } = holderIn(book, args.personId)
    return { book: bookView(state, book), disclosure, entries: [...listEntries(book, args.personId)] }
  },
})

/** Cash that consignors got with fromMs <= time < toMs. A repayment is negative. */
const cashPayouts = readOfGroup({
  code: 722,
  args: record('cash payouts', { bookId, fromMs: count, toMs: count }),
  answer: list(message('cash payout', { by: person, amount: signed })),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, args) {
    const book = state.books.get(args.bookId)
    return [...(book ? listAccounts(book) : [])]
      .flatMap(({ payouts }) => payouts)
      .filter((one) => {
        const { atMs } = one.received ?? one
        return one.method === 'cash' && atMs >= args.fromMs && atMs < args.toMs
      })
      .map(({ amount, by, kind }) => ({ by, amount: kind === 'payout' ? amount : -amount }))
  },
})

/** For each of these people whose records were merged: the surviving id, and then the merged records. */
const mergedCustomers = readOfGroup({
  code: 723,
  args: record('merged customers', { personIds: list(person, 1_000) }),
  answer: list(list(person)),
  scope: () => 'first',
  dependsOn: ({ personIds }, families) => listPeopleKeys([...personIds, ...families.flat()]),
  run: ({ state }, { personIds }) =>
    personIds
      .map((personId) => state.buyers.listFamily(personId).map((one) => one.id))
      .filter((ids) => ids.length > 1),
})

export const customerReads = {
  accountHistory,
  bookSummaries,
  cashPayouts,
  clearing,
  mergedCustomers,
  offeredBooks,
  openPositions,
  uninvoicedItems,
}
