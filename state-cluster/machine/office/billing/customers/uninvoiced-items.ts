/**
 * The index of the single items that have sold without a fee and have no invoice, and the read that lists them.
 *
 * They are in nobody's balance, and many stay here for ever. So they are kept apart from the open accounts, all of which a balance reads.
 * Source: docs/internals/spec.md CUSTOMER12.
 */
import {
  type Codec,
  count,
  flag,
  id,
  list,
  message,
  optional,
  type Plain,
  record,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import type { GroupId, SubjectId } from '../../../../../protocol/ids.ts'
import { type Changes, Stored } from '../../../core/changes.ts'
import type { DomainState } from '../../../core/domain.ts'
import { allBookKeys, keys, type TouchedKeys } from '../../../core/keys.ts'
import { OrderedSet } from '../../../core/ordered-set.ts'
import { readOfGroup } from '../../../core/read.ts'
import type { Book } from '../book.ts'
import { type BookId, bookId } from '../ids.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { bookView, bookViewCodec } from '../view.ts'
import { isInAccounts, positionView, viewPosition } from './position.ts'

export const uninvoicedItemKind = 247
/** Each item costs a book, which may come from the disk. */
const itemsPerRead = 100

/** key: `serial`, which the open accounts count too. */
const itemRecord = record('uninvoiced item', {
  serial: count,
  bookId,
  sellerId: id<SubjectId>(),
  soldAtMs: count,
})
type Item = ValueOf<typeof itemRecord>

class ItemRow extends Stored {
  readonly item: Item

  constructor(item: Item) {
    super()
    this.item = item
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.books)
  }

  rowKind(): number {
    return uninvoicedItemKind
  }

  rowKey(): string {
    return String(this.item.serial)
  }

  rowValue(): readonly Plain[] {
    return itemRecord.encode(this.item)
  }
}

const isNewer = ({ item }: ItemRow, { item: other }: ItemRow): boolean =>
  item.soldAtMs === other.soldAtMs ? item.serial > other.serial : item.soldAtMs > other.soldAtMs

export class UninvoicedItems {
  private readonly byBook = new Map<BookId, ItemRow>()
  private readonly newestFirst = new OrderedSet<ItemRow>(isNewer)
  private readonly changes: Changes

  constructor(changes: Changes) {
    this.changes = changes
  }

  has(book: BookId): boolean {
    return this.byBook.has(book)
  }

  add(item: Item): void {
    this.changes.touch(this.index(item))
  }

  remove(book: BookId): void {
    const row = this.byBook.get(book)
    if (row === undefined) return
    this.byBook.delete(book)
    this.newestFirst.delete(row)
    this.changes.drop(row)
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    this.changes.load(this.index(itemRecord.decode(value)))
  }

  /** Newest first. */
  *rows(): Iterable<ItemRow> {
    const { newestFirst } = this
    for (let row = newestFirst.firstAfter(undefined); row !== undefined; row = newestFirst.firstAfter(row))
      yield row
  }

  private index(item: Item): ItemRow {
    const row = new ItemRow(item)
    this.byBook.set(item.bookId, row)
    this.newestFirst.add(row)
    return row
  }
}

declare module '../../../core/domain.ts' {
  interface StateParts {
    readonly uninvoicedItems: UninvoicedItems
  }
}

/** The payers who have something that is neither invoiced nor paid in advance. */
function listOwing(book: Book): SubjectId[] {
  return [...invoicesOf(book).byPayer.keys()].filter((payerId) => viewPosition(book, payerId).uninvoiced > 0)
}

/** Call it once for each book that has new events, because it reads the position of every winner. */
export function indexUninvoicedItem(state: DomainState, book: Book): void {
  const { changes, openAccounts, uninvoicedItems: index } = state
  const last = book.purchases.at(-1)
  if (last?.auctionId !== book.id) return

  if (isInAccounts(state, book) || listOwing(book).length === 0) index.remove(book.id)
  else if (!index.has(book.id)) {
    const serial = ++openAccounts.progress.marksMade
    changes.touchQuietly(openAccounts.progress)
    index.add({ serial, bookId: book.id, sellerId: book.header.sellerId, soldAtMs: last.soldAtMs })
  }
}

/** The latest items of one seller, or of all. */
export const uninvoicedItems = readOfGroup({
  code: 735,
  args: record('uninvoiced items', { groupId: count as Codec<GroupId>, sellerId: optional(id<SubjectId>()) }),
  answer: message('uninvoiced items', {
    items: list(message('uninvoiced item', { book: bookViewCodec, positions: list(positionView) })),
    hasEarlier: flag,
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => allBookKeys,
  run({ state }, { sellerId }) {
    const books: Book[] = []
    let hasEarlier = false
    for (const { item } of state.uninvoicedItems.rows()) {
      if (sellerId !== undefined && item.sellerId !== sellerId) continue
      hasEarlier = books.length === itemsPerRead
      if (hasEarlier) break
      books.push(state.books.getAny(item.bookId))
    }

    const items = books.map((book) => ({
      book: bookView(state, book),
      positions: listOwing(book).map((payerId) => viewPosition(book, payerId)),
    }))
    return { items, hasEarlier }
  },
})
