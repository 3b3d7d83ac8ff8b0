/**
 * The index of open balances: which people may owe, or be owed, something in which books.
 *
 * It holds no amounts, because the books own those. A settled sale has no rows here, so reading a balance never loads its book.
 * Source: docs/internals/spec.md CUSTOMER1, CUSTOMER2.
 */
import {
  added,
  count,
  flag,
  id,
  mark,
  type Plain,
  record,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Changes, Stored } from '../../../core/changes.ts'
import { keys, reportAccount, type TouchedKeys } from '../../../core/keys.ts'
import { mergeAfter, OrderedSet } from '../../../core/ordered-set.ts'
import { type BookId, bookId } from '../ids.ts'

export const progressKind = 241
export const markKind = 242

/** key: index */
const progressRecord = record('index of open accounts', {
  marksMade: count,
  readTo: count,
  isComplete: flag,
  hasWriteOffs: added(mark),
  hasDeposits: added(mark),
  depositsReadTo: added(count),
  offersReadTo: added(count),
  hasOffers: added(mark),
  itemsReadTo: added(count),
  hasSingleItems: added(mark),
})
/** key: `serial`, so that an account that opens again does not reuse a deleted key. */
const markRecord = record('open account', { serial: count, bookId, personId: id<SubjectId>() })
type Mark = ValueOf<typeof markRecord>

class Progress extends Stored {
  marksMade = 0
  /** The position in the billing feed up to which earlier events are indexed. */
  readTo = 0
  isComplete = false
  /** A pass over earlier events has indexed their write-offs, which needs the feature `one_answer`. */
  hasWriteOffs?: true
  /** Earlier deposits are indexed, which needs the feature `one_position`. */
  hasDeposits?: true
  /** The position in the `sales` stream up to which they are. */
  depositsReadTo?: number
  /** Like `readTo` and `isComplete`, for the index of offers (offer-index.ts). */
  offersReadTo?: number
  hasOffers?: true
  /** The same for the single items that have no invoice, which needs the feature `named_acts`. */
  itemsReadTo?: number
  hasSingleItems?: true

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.everything)
  }

  rowKind(): number {
    return progressKind
  }

  rowKey(): string {
    return 'index'
  }

  rowValue(): readonly Plain[] {
    return progressRecord.encode(this)
  }
}

class MarkRow extends Stored {
  readonly mark: Mark

  constructor(mark: Mark) {
    super()
    this.mark = mark
  }

  reportKeys(touched: TouchedKeys): void {
    reportAccount(touched, this.mark.bookId, this.mark.personId)
  }

  rowKind(): number {
    return markKind
  }

  rowKey(): string {
    return String(this.mark.serial)
  }

  rowValue(): readonly Plain[] {
    return markRecord.encode(this.mark)
  }
}

/** Sorts by book. No id has a space. */
export const placeAccount = (book: BookId, personId: SubjectId): string => `${book} ${personId}`

export class OpenAccounts {
  readonly progress = new Progress()
  private readonly byPlace = new Map<string, MarkRow>()
  private readonly places = new OrderedSet<string>()
  private readonly byPerson = new Map<SubjectId, Set<string>>()
  private readonly changes: Changes

  constructor(changes: Changes) {
    this.changes = changes
  }

  set(book: BookId, personId: SubjectId, isOpen: boolean): void {
    const place = placeAccount(book, personId)
    const row = this.byPlace.get(place)
    if (isOpen && row === undefined) {
      this.changes.touchQuietly(this.progress)
      this.changes.touch(this.add({ serial: ++this.progress.marksMade, bookId: book, personId }))
    } else if (!isOpen && row !== undefined) {
      this.changes.drop(row)
      this.byPlace.delete(place)
      this.places.delete(place)
      const own = this.byPerson.get(personId)
      if (own?.delete(place) && own.size === 0) this.byPerson.delete(personId)
    }
  }

  has(book: BookId, personId: SubjectId): boolean {
    return this.byPlace.has(placeAccount(book, personId))
  }

  /** Whether anybody has an open account in the book. */
  hasAny(book: BookId): boolean {
    const prefix = placeAccount(book, '' as SubjectId)
    return this.places.firstAfter(prefix)?.startsWith(prefix) === true
  }

  /** The accounts after a place, in order: those of `personIds`, or everybody's. */
  list(after: string, limit: number, personIds?: readonly SubjectId[]): Mark[] {
    const places =
      personIds === undefined
        ? mergeAfter([this.places], after, limit)
        : [...new Set(personIds)]
            .flatMap((personId) => [...(this.byPerson.get(personId) ?? [])])
            .filter((place) => place > after)
            .sort()
            .slice(0, limit)
    return places.map((place) => (this.byPlace.get(place) as MarkRow).mark)
  }

  /** Throws `CodecError`. */
  load(kind: number, value: readonly unknown[]): void {
    this.changes.load(
      kind === markKind
        ? this.add(markRecord.decode(value))
        : Object.assign(this.progress, progressRecord.decode(value)),
    )
  }

  *rows(): Iterable<Stored> {
    if (this.progress.flags !== 0) yield this.progress
    for (const place of mergeAfter([this.places], undefined, this.byPlace.size))
      yield this.byPlace.get(place) as MarkRow
  }

  private add(mark: Mark): MarkRow {
    const row = new MarkRow(mark)
    const place = placeAccount(mark.bookId, mark.personId)
    this.byPlace.set(place, row)
    this.places.add(place)
    this.byPerson.getOrInsertComputed(mark.personId, () => new Set()).add(place)
    return row
  }
}

declare module '../../../core/domain.ts' {
  interface StateParts {
    readonly openAccounts: OpenAccounts
  }
}
