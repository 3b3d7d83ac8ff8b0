/**
 * Keeps the index of open balances in step with the books, and fills it from their history when the feature is switched on.
 *
 * Source: docs/reference/spec.md CUSTOMER2.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, BookEvent, DomainState, Job } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { listAccounts } from '../consignors/accounts.ts'
import { readFeed } from '../feed.ts'
import { isInAccounts, isOpen } from './position.ts'

export const indexing: Job = { name: 'index_accounts' }

/** Earlier events that one log entry indexes. */
const eventsPerStep = 512

/** Earlier releases left write-offs out, so their events are read once more. The index stays usable meanwhile. */
export const needsIndexing = ({ group, openAccounts: { progress } }: DomainState): boolean =>
  !progress.isComplete || (group.has('one_answer') && !progress.hasWriteOffs)

/** Call at the end of each entry, before the books publish what it wrote. */
export function indexOpenAccounts(context: ApplyContext): void {
  const { state } = context
  const { books, group, openAccounts } = state
  if (!openAccounts.progress.isComplete && (!books.isReady || !group.has('customer_accounts'))) return
  if (needsIndexing(state)) context.runJob(indexing, () => indexEarlierEvents(state))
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

type Named = { readonly payerId?: SubjectId; readonly consignorId?: SubjectId | undefined }

function indexEvents({ books, openAccounts }: DomainState, events: readonly BookEvent[]): void {
  const touched = new Map<Book, Set<SubjectId | undefined>>()
  const relinked = new Set<Book>()
  for (const event of events) {
    const book = books.getAny(event.bookId)
    if (!isInAccounts(book)) continue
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
