/**
 * The index of the books in which each person was offered a lot. Offers are rare, and every buyer's pages ask for them.
 *
 * Source: docs/internals/spec.md PAST2.
 */
import { count, id, type Plain, record, type ValueOf } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Changes, Stored } from '../../../core/changes.ts'
import type { ApplyContext, BookEvent, DomainState, Job } from '../../../core/domain.ts'
import { keys, type TouchedKeys } from '../../../core/keys.ts'
import { readFeed } from '../feed.ts'
import { type BookId, bookId } from '../ids.ts'

export const offeredKind = 243
const indexingOffers: Job = { name: 'index_offers' }
/** Earlier events that one log entry looks through. */
const eventsPerStep = 1_024

/** key: `serial` */
const offeredRecord = record('book with an offer', { serial: count, bookId, personId: id<SubjectId>() })
type Offered = ValueOf<typeof offeredRecord>

class OfferedRow extends Stored {
  readonly offered: Offered

  constructor(offered: Offered) {
    super()
    this.offered = offered
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.accountOf(this.offered.personId))
  }

  rowKind(): number {
    return offeredKind
  }

  rowKey(): string {
    return String(this.offered.serial)
  }

  rowValue(): readonly Plain[] {
    return offeredRecord.encode(this.offered)
  }
}

export class OfferIndex {
  /** By serial. Books are never removed, so neither is a row. */
  readonly rows: OfferedRow[] = []
  private readonly byPerson = new Map<SubjectId, Set<BookId>>()
  private readonly changes: Changes

  constructor(changes: Changes) {
    this.changes = changes
  }

  note(event: BookEvent): void {
    if (event.type !== 'offer_sent' || this.byPerson.get(event.bidderId)?.has(event.bookId)) return
    this.changes.touch(this.add({ serial: this.rows.length, bookId: event.bookId, personId: event.bidderId }))
  }

  list(personId: SubjectId): BookId[] {
    return [...(this.byPerson.get(personId) ?? [])].sort()
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    this.changes.load(this.add(offeredRecord.decode(value)))
  }

  private add(offered: Offered): OfferedRow {
    const row = new OfferedRow(offered)
    this.rows[offered.serial] = row
    const books = this.byPerson.get(offered.personId) ?? new Set()
    this.byPerson.set(offered.personId, books.add(offered.bookId))
    return row
  }
}

/** Whether offers from before the feature are still being looked for. */
export const isIndexingOffers = ({ group, incidents, openAccounts }: DomainState): boolean =>
  group.has('indexed_past') && !openAccounts.progress.hasOffers && !incidents.isParked(group, indexingOffers)

/** Call at the end of each entry, before the books publish what it wrote. */
export function indexOffers(context: ApplyContext): void {
  const { state } = context
  if (!state.group.has('indexed_past')) return
  if (!state.openAccounts.progress.hasOffers) context.runJob(indexingOffers, () => indexEarlierOffers(state))
  for (const event of state.books.written) state.offerIndex.note(event)
}

function indexEarlierOffers(state: DomainState): void {
  const { progress } = state.openAccounts
  const { events, isEnd, next } = readFeed(state, progress.offersReadTo ?? 0, eventsPerStep)
  for (const { event } of events) state.offerIndex.note(event)

  progress.offersReadTo = isEnd ? 0 : next
  if (isEnd) progress.hasOffers = true
  state.changes.touch(progress)
}

declare module '../../../core/domain.ts' {
  interface StateParts {
    readonly offerIndex: OfferIndex
  }
}
