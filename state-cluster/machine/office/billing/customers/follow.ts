/**
 * Keeps the index of open balances in step with the books, and fills it from their history when the feature is switched on.
 *
 * Source: docs/internals/spec.md CUSTOMER2.
 */
import type { SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, BookEvent, DomainState, Job } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { listAccounts } from '../consignors/accounts.ts'
import { readFeed } from '../feed.ts'
import { isInAccounts, isOpen } from './position.ts'
import { indexUninvoicedItem } from './uninvoiced-items.ts'

export const indexing: Job = { name: 'index_accounts' }

/** Earlier events that one log entry indexes. */
const eventsPerStep = 512

/** Earlier releases left write-offs out, so their events are read once more. The index stays usable meanwhile. */
const lacksEvents = ({ group, openAccounts: { progress } }: DomainState): boolean =>
  !progress.isComplete || (group.has('one_answer') && !progress.hasWriteOffs)

const lacksDeposits = ({ group, openAccounts: { progress } }: DomainState): boolean =>
  group.has('one_position') && !progress.hasDeposits

const lacksSingleItems = ({ group, openAccounts: { progress } }: DomainState): boolean =>
  group.has('named_acts') && !progress.hasSingleItems

export const needsIndexing = (state: DomainState): boolean =>
  lacksEvents(state) || lacksDeposits(state) || lacksSingleItems(state)

/** Call at the end of each entry, before the books publish what it wrote. */
export function indexOpenAccounts(context: ApplyContext): void {
  const { state } = context
  const { books, group, openAccounts } = state
  if (!openAccounts.progress.isComplete && (!books.isReady || !group.has('customer_accounts'))) return
  if (needsIndexing(state))
    context.runJob(indexing, () => {
      if (lacksEvents(state)) indexEarlierEvents(state)
      if (lacksDeposits(state)) indexEarlierDeposits(context)
      if (lacksSingleItems(state)) indexEarlierItems(state)
    })
  if (books.written.length > 0) indexEvents(state, books.written)
}

function indexEarlierEvents(state: DomainState): void {
  const { progress } = state.openAccounts
  const { events, isEnd, next } = readFeed(state, progress.readTo, eventsPerStep)
  indexEvents(
    state,
    events.map(({ event }) => event),
  )
  // A first pass of several steps may have begun before the feature was on.
  const isWhole = progress.isComplete || progress.readTo === 0
  if (isEnd && isWhole && state.group.has('one_answer')) progress.hasWriteOffs = true
  progress.readTo = isEnd ? 0 : next
  progress.isComplete ||= isEnd
  state.changes.touch(progress)
}

/** It writes nothing in a book, so nobody gets a message. Only the books of single items are opened. */
function indexEarlierItems(state: DomainState): void {
  const { progress } = state.openAccounts
  const { events, isEnd, next } = readFeed(state, progress.itemsReadTo ?? 0, eventsPerStep)
  const sales = events
    .map(({ event }) => event)
    .filter((event) => event.type === 'purchase_recorded' && event.auctionId === event.bookId)
  indexEvents(state, sales)

  if (isEnd) progress.hasSingleItems = true
  else progress.itemsReadTo = next
  state.changes.touch(progress)
}

/** Call this when a paddle's deposit has changed, because the book gets no event for that. */
export function indexDeposit(state: DomainState, saleId: SaleId, bidderId: SubjectId): void {
  const { books, group, openAccounts } = state
  if (!books.isReady || !group.has('one_position') || !group.has('customer_accounts')) return
  const book = books.getAny(saleId)
  if (isInAccounts(state, book)) openAccounts.set(book.id, bidderId, isOpen(book, bidderId))
}

function indexEarlierDeposits({ events, state }: ApplyContext): void {
  const { progress } = state.openAccounts
  const page = state.past.eventsAfter('sales', '', progress.depositsReadTo ?? 0, eventsPerStep)
  // The history lacks the events of this entry, which may have taken a deposit before it switched the feature on.
  for (const event of [...page.map((placed) => placed.event), ...events])
    if (event.type === 'deposit_recorded') indexDeposit(state, event.saleId, event.bidderId)

  const last = page[eventsPerStep - 1]
  if (last === undefined) progress.hasDeposits = true
  else progress.depositsReadTo = last.position
  state.changes.touch(progress)
}

type Named = { readonly payerId?: SubjectId; readonly consignorId?: SubjectId | undefined }

function indexEvents(state: DomainState, events: readonly BookEvent[]): void {
  const { books, group, openAccounts } = state
  if (group.has('named_acts'))
    for (const bookId of new Set(events.map((event) => event.bookId)))
      indexUninvoicedItem(state, books.getAny(bookId))

  const touched = new Map<Book, Set<SubjectId | undefined>>()
  const relinked = new Set<Book>()
  for (const event of events) {
    const book = books.getAny(event.bookId)
    if (!isInAccounts(state, book)) continue
    const people = touched.get(book) ?? new Set()
    const named = (event.type === 'purchase_voided' ? book.purchase(event.purchaseId) : event) as Named
    touched.set(book, people.add(named.payerId).add(named.consignorId))
    // The event does not name the previous consignor.
    if (event.type === 'commission_set') relinked.add(book)
  }
  for (const [book, people] of touched) {
    // The first invoice of a standalone auction brings in everybody whom its earlier events named.
    const isStandalone = book.header.kind === 'auction'
    if (isStandalone) for (const { payerId } of book.purchases) people.add(payerId)
    if (isStandalone || relinked.has(book))
      for (const { consignorId } of listAccounts(book)) people.add(consignorId)
    for (const personId of people)
      if (personId !== undefined) openAccounts.set(book.id, personId, isOpen(book, personId))
  }
}
