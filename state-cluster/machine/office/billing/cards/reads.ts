/** The reads of card payments. */
import {
  type Codec,
  count,
  flag,
  id,
  list,
  message,
  optional,
  pair,
  record,
  text,
} from '../../../../../lib/wire/codec.ts'
import type { GroupId, SubjectId } from '../../../../../protocol/ids.ts'
import type { DomainState } from '../../../core/domain.ts'
import { allBookKeys, keys, listBookKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import type { Book } from '../book.ts'
import { bookId, ofBook, recordId } from '../ids.ts'
import { viewProblems } from './problems.ts'
import { cardsOf, isUndecided } from './records.ts'
import { savedCard } from './rows.ts'
import { attemptView, problemView, purchaseStandingView, returnView } from './view.ts'
import { viewAttempt, viewReturn, viewStanding } from './views.ts'

const groupId = count as Codec<GroupId>
const person = id<SubjectId>()
/** `after` is the `next` of the previous page, or empty. */
const watchedQuery = { groupId, bookId: optional(bookId), after: text(512) }
/** Payers that one read looks at. Each may need its book to be read from disk. */
const payersPerPage = 100

function pageWatched(
  { books, cardPayers }: DomainState,
  { after, bookId }: { readonly after: string; readonly bookId?: string },
): { readonly payers: [Book, SubjectId][]; readonly next?: string } {
  const payers: [Book, SubjectId][] = []
  for (const one of cardPayers.watchedAfter(after === '' && bookId !== undefined ? `${bookId}/` : after)) {
    if (bookId !== undefined && one.bookId !== bookId) break
    if (payers.push([books.getAny(one.bookId), one.payerId]) === payersPerPage)
      return { payers, next: one.key }
  }
  return { payers }
}

const cardsOn = readOfGroup({
  code: 304,
  args: record('cards on', { groupId }),
  answer: flag,
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [],
  run: ({ state }) => state.group.has('cards'),
})

/** The tests of card payments observe a purchase through this read. */
const purchaseStanding = readOfGroup({
  code: 305,
  args: record('standing of a purchase', { bookId, purchaseId: recordId }),
  answer: optional(purchaseStandingView),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { bookId, purchaseId }) {
    const book = state.books.get(bookId)
    const purchase = book?.purchase(purchaseId)
    return book && purchase && viewStanding(book, purchase)
  },
})

const undecidedPayments = readOfGroup({
  code: 306,
  args: record('undecided payments', watchedQuery),
  answer: message('undecided payments', {
    attempts: list(attemptView),
    refunds: list(returnView),
    next: optional(text()),
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => allBookKeys,
  run({ state }, query) {
    const { payers, ...next } = pageWatched(state, query)
    const found = payers.map(([book, payerId]) => ({ book, ...cardsOf(book).byPayer.get(payerId) }))
    return {
      attempts: found.flatMap(({ attempts = [], book }) =>
        attempts.filter(isUndecided).map((one) => viewAttempt(book, one)),
      ),
      refunds: found
        .flatMap(({ payments = [] }) => payments.flatMap(({ returns }) => returns))
        .filter(({ last }) => last.status === 'requested' || last.status === 'pending')
        .map(viewReturn),
      ...next,
    }
  },
})

const paymentProblems = readOfGroup({
  code: 307,
  args: record('payment problems', watchedQuery),
  answer: message('payment problems', { problems: list(problemView), next: optional(text()) }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => allBookKeys,
  run({ state }, query) {
    const { payers, ...next } = pageWatched(state, query)
    return { problems: payers.flatMap(([book, payerId]) => viewProblems(state, book, payerId)), ...next }
  },
})

const savedCards = readOfGroup({
  code: 308,
  args: record('saved cards', { bookId, payerIds: list(person, 2_000) }),
  answer: list(pair(person, savedCard)),
  scope: ofBook,
  dependsOn: ({ payerIds }) => payerIds.map(keys.accountOf),
  run: ({ state }, { bookId, payerIds }) =>
    payerIds.flatMap((payerId) => {
      const card = state.cardPayers.cardOf(bookId, payerId)
      return card === undefined ? [] : [[payerId, card] as const]
    }),
})

/** The sales of a group in which a person has a saved card. */
const cardsOfPerson = readOfGroup({
  code: 309,
  args: record('cards of a person', { groupId, personId: person }),
  answer: list(pair(bookId, savedCard)),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ personId }) => [keys.accountOf(personId)],
  run: ({ state }, { personId }) =>
    [...state.cardPayers.rows()]
      .filter(({ payerId }) => payerId === personId)
      .sort((one, other) => (one.key < other.key ? -1 : 1))
      .flatMap(({ bookId, card }) => (card === undefined ? [] : [[bookId, card] as const])),
})

const holdersPerPage = 1_000

/** The sales and bidders whose saved card is a test card, or of an unknown mode. `after` is the previous `next`, or empty. */
const cardsNotLive = readOfGroup({
  code: 384,
  args: record('cards that are not live', { groupId, after: text(512) }),
  answer: message('cards that are not live', { holders: list(pair(bookId, person)), next: optional(text()) }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => allBookKeys,
  run({ state }, { after }) {
    const rows = [...state.cardPayers.rows()]
      .filter(({ card, key }) => card !== undefined && card.livemode !== true && key > after)
      .sort((one, other) => (one.key < other.key ? -1 : 1))
      .slice(0, holdersPerPage)
    const next = rows[holdersPerPage - 1]?.key
    const holders = rows.map(({ bookId, payerId }) => [bookId, payerId] as const)
    return { holders, ...(next !== undefined && { next }) }
  },
})

export const cardReads = {
  cardsNotLive,
  cardsOfPerson,
  cardsOn,
  paymentProblems,
  purchaseStanding,
  savedCards,
  undecidedPayments,
}
