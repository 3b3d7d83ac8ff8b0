/**
 * The books of a group. They live in the history on disk, and the most recently used ones are cached.
 *
 * The only row is a counter for ids, with the progress of the derivation (derive.ts). No result depends on what is cached.
 *
 * Source: docs/internals/spec.md PURCHASE5, PURCHASE6.
 */
import { added, count, flag, type Plain, record, text } from '../../../../lib/wire/codec.ts'
import { type AuctionId, type SaleId, type SubjectId, timelineOf } from '../../../../protocol/ids.ts'
import { Stored } from '../../core/changes.ts'
import type { ApplyContext, BookEvent, DomainState } from '../../core/domain.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import { Book, type BookWriter } from './book.ts'
import type { BookHeader } from './events.ts'
import type { BookId } from './ids.ts'

/** Row kinds are one byte. Billing has 240 to 243, invoices 244 to 247, resale 248 and 249, consignors 250 to 253, and cards 254. */
export const booksKind = 240

/** A book's own maps take about as much memory as this many events. */
const eventsPerBook = 8
/** The most events that one `books_changed` points to. */
const eventsPerPointer = 128
/** Makes a queued event count towards the entry's work like a published one (apply-context.ts). */
const itemsPerEvent = 32

/** A few megabytes of summaries. */
const summariesMax = 50_000
/** Most books of single auctions have fewer events, so their last events include their header. */
const eventsSummarised = 16

interface BookSummary {
  /** The time of the book's last event. */
  readonly changedAtMs: number
  /** False if the book is known to be that of an auction outside a sale. */
  readonly mayBeSale: boolean
}

/** key: books */
const row = record('books', {
  idsMade: count,
  derivedTo: count,
  isDerived: flag,
  textsRepairedTo: added(text()),
})

export class BooksRow extends Stored {
  idsMade = 0
  /** The position in the `sales` stream up to which the sales of earlier releases have become purchases. */
  derivedTo = 0
  isDerived = false
  /** Present while the consignors' texts of earlier lots are repaired: the last lot that is done, or empty. */
  textsRepairedTo?: string

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.everything)
  }

  rowKind(): number {
    return booksKind
  }

  rowKey(): string {
    return 'books'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this)
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}

export function headerOfAuction({ terms: { currency, listedAs, sellerId, title } }: Auction): BookHeader {
  return { kind: 'auction', sellerId, auctioneers: [], currency, title, ...(listedAs && { listedAs }) }
}

export class BillingBooks implements BookWriter {
  readonly row = new BooksRow()
  private readonly state: DomainState
  /** Least recently used first. */
  private readonly recent = new Map<BookId, Book>()
  private cachedEvents = 0
  private readonly summaries = new Map<BookId, BookSummary>()
  private isInEntry = false
  /** Internal events must come last in an entry, so these wait for its end. */
  private queued: BookEvent[] = []
  private joined: { readonly bidderId: SubjectId; readonly bookId: BookId }[] = []

  constructor(state: DomainState) {
    this.state = state
  }

  /** Whether the books are complete: the feature is on, and earlier sales have been derived. */
  get isReady(): boolean {
    return this.row.isDerived
  }

  get isTraced(): boolean {
    return this.state.group.has('traced_money')
  }

  get hasPositions(): boolean {
    return this.state.group.has('one_answer')
  }

  get hasOnePosition(): boolean {
    return this.state.group.has('one_position')
  }

  get hasTimedSales(): boolean {
    return this.state.group.has('timed_sales')
  }

  /** The book of a sale or of an auction outside a sale, even if nothing is written in it yet. It outlives both. */
  get(id: BookId): Book | undefined {
    const book = this.load(id)
    if (book.hasHeader || book.sale !== undefined) return book
    const auction = this.state.auctions.get(id as AuctionId)
    if (auction === undefined || auction.lot !== undefined) return undefined
    book.described = headerOfAuction(auction)
    return book
  }

  /** Like `get`, for a caller that can describe the book in case nothing else does. */
  open(id: BookId, describe: () => BookHeader): Book {
    const book = this.load(id)
    if (!book.hasHeader && book.sale === undefined) book.described = describe()
    return book
  }

  /** Like `get`, but also for an id that no sale or auction has. Such a book has no `header`. */
  getAny(id: BookId): Book {
    return this.load(id)
  }

  /** Describes a book from its last events, without opening it. Use it only in reads. */
  summarise(id: BookId): BookSummary {
    const known = this.summaries.get(id)
    if (known !== undefined) return known

    const { past, sales } = this.state
    const last = past.lastEvents('billing', id, sales.get(id as SaleId) ? 1 : eventsSummarised)
    const summary = {
      changedAtMs: last.at(-1)?.event.atMs ?? 0,
      mayBeSale: !last.some(({ event }) => event.type === 'book_described' && event.kind === 'auction'),
    }
    if (this.summaries.size === summariesMax) this.summaries.clear()
    this.summaries.set(id, summary)
    return summary
  }

  /** The events that the current entry has written so far. */
  get written(): readonly BookEvent[] {
    return this.queued
  }

  /** Whether a sale or an auction has written in this book. */
  has(id: BookId): boolean {
    return this.load(id).hasHeader
  }

  /** A new id for a record of a book. `letter` is one lower-case letter for its kind. No restore repeats an id. */
  newId({ id }: Book, letter: string): string {
    const { changes, house } = this.state
    const timeline = timelineOf(house.timelineEpoch)
    changes.touchQuietly(this.row)
    return `${id}:${letter}${++this.row.idsMade}${timeline === 0 ? '' : `-${timeline.toString(36)}`}`
  }

  queue(context: ApplyContext, event: BookEvent, joined: readonly SubjectId[]): void {
    this.queued.push(event)
    this.cachedEvents++
    this.summaries.delete(event.bookId)
    for (const bidderId of joined) this.joined.push({ bidderId, bookId: event.bookId })
    context.searched(itemsPerEvent * (1 + joined.length))
  }

  /** No book leaves the cache during an entry, because the history lacks the entry's events until it is over. */
  beginEntry(): void {
    this.isInEntry = true
  }

  endEntry(context: ApplyContext): void {
    this.isInEntry = false
    if (this.queued.length === 0) return
    const { atMs } = context
    for (let from = 0; from < this.queued.length; from += eventsPerPointer) {
      const runs: [BookId, number][] = []
      for (const event of this.queued.slice(from, from + eventsPerPointer)) {
        context.publish(event)
        const last = runs.at(-1)
        if (last?.[0] === event.bookId) last[1]++
        else runs.push([event.bookId, 1])
      }
      context.publish({ type: 'books_changed', atMs, runs })
    }
    for (const { bidderId, bookId } of this.joined)
      context.publish({ type: 'book_joined', atMs, bidderId, bookId })
    this.queued = []
    this.joined = []
    this.trim()
  }

  private load(id: BookId): Book {
    const cached = this.recent.get(id)
    const book = cached ?? this.read(id)
    this.recent.delete(id)
    this.recent.set(id, book)
    if (cached === undefined) this.cachedEvents += eventsPerBook + book.events.length
    if (!this.isInEntry) this.trim()
    return book
  }

  private read(id: BookId): Book {
    const { past, sales } = this.state
    const book = new Book(id, sales, this)
    for (const event of past.eventsOf('billing', id)) book.fold(event as BookEvent)
    return book
  }

  private trim(): void {
    const { cachedBookEventsMax } = this.state.limits
    if (this.cachedEvents <= cachedBookEventsMax) return
    // Trimming in batches avoids skipping the map's deleted entries again for every book.
    for (const [id, oldest] of this.recent) {
      if (this.cachedEvents <= 0.9 * cachedBookEventsMax || this.recent.size === 1) return
      this.recent.delete(id)
      this.cachedEvents -= eventsPerBook + oldest.events.length
    }
  }
}

declare module '../../core/domain.ts' {
  interface StateParts {
    readonly books: BillingBooks
  }
}
