/**
 * Chooses among a person's books before any is opened. A regular has hundreds, and opening one reads a whole sale from disk.
 *
 * Source: docs/internals/spec.md PAST1, PAST2.
 */
import { readPages } from '../../../lib/runtime/read-pages.ts'
import type { GroupId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'
import { type BookRecord, readBookRecords } from './account-use.ts'
import type { ResolvedPerson } from './resolved-person.ts'

interface Summary {
  readonly bookId: string
  /** No event of the book is later. */
  readonly changedAtMs: number
  readonly mayBeSale: boolean
  /** False if the person is known to have settled everything in the book. */
  readonly mayBeOpen: boolean
}

export interface PersonBook extends Summary {
  /** The ids under which the book names the person. */
  readonly personIds: readonly SubjectId[]
}

interface RecentRows<Row> {
  readonly rows: Row[]
  /** Present if books with rows were left out. None of them changed after this time. */
  readonly omittedUntilMs?: number
}

const listPlaces = (cluster: Cluster, person: ResolvedPerson): { groupId: GroupId; personId: SubjectId }[] =>
  person.ids.flatMap((personId) => cluster.groups.map((groupId) => ({ groupId, personId })))

async function readSummaries(cluster: Cluster, person: ResolvedPerson): Promise<[SubjectId, Summary][]> {
  const found: [SubjectId, Summary][] = []
  for (const place of listPlaces(cluster, person)) {
    const pages = await readPages((after: number = 0) =>
      cluster.read(reads.bookSummaries, { ...place, after }),
    )
    for (const summary of pages.flatMap(({ books }) => books)) found.push([place.personId, summary])
  }
  return found
}

/** In the order of `readBookIdsOf`. Rejects with `ClusterError`. */
export async function readPersonBooks(cluster: Cluster, person: ResolvedPerson): Promise<PersonBook[]> {
  const summaries = await readSummaries(cluster, person)

  const books = new Map<string, PersonBook>()
  for (const [personId, { bookId, changedAtMs, mayBeOpen, mayBeSale }] of summaries) {
    const known = books.get(bookId)
    books.set(bookId, {
      bookId,
      changedAtMs,
      mayBeSale,
      mayBeOpen: mayBeOpen || known?.mayBeOpen === true,
      personIds: [...(known?.personIds ?? []), personId],
    })
  }
  return [...books.values()]
}

export const sortLatestFirst = (books: readonly PersonBook[]): PersonBook[] =>
  books.toReversed().sort((one, other) => other.changedAtMs - one.changedAtMs)

/**
 * Reads the rows of the `count` books that changed last, and of all that may be open, in the order of `books`. A book without rows
 * does not count, so the result reveals no book that `read` hides from the caller.
 */
export async function readRecentRows<Row>(
  books: readonly PersonBook[],
  count: number,
  read: (book: PersonBook) => Promise<readonly Row[]>,
): Promise<RecentRows<Row>> {
  const found = new Map<PersonBook, readonly Row[]>()
  let omittedUntilMs: number | undefined
  for (const book of sortLatestFirst(books)) {
    if (omittedUntilMs !== undefined && !book.mayBeOpen) continue
    const rows = await read(book)
    if (rows.length === 0) continue
    if (found.size < count || book.mayBeOpen) found.set(book, rows)
    else omittedUntilMs = book.changedAtMs
  }

  const rows = books.flatMap((book) => found.get(book) ?? [])
  return omittedUntilMs === undefined ? { rows } : { rows, omittedUntilMs }
}

/** The books that may have an offer to the person: all of theirs, until the index is complete. Rejects with `ClusterError`. */
export async function readOfferedBooks(cluster: Cluster, person: ResolvedPerson): Promise<BookRecord[]> {
  const records: BookRecord[] = []
  for (const place of listPlaces(cluster, person)) {
    const bookIds = await cluster.read(reads.offeredBooks, place)
    if (bookIds === undefined) return await readBookRecords(cluster, person)
    records.push(...bookIds.map((bookId) => ({ bookId, personId: place.personId })))
  }
  return records
}

/** Names the sales in which a person has a paddle, and says whether that paddle may hold a deposit. Rejects with `ClusterError`. */
export async function readPaddleSales(
  cluster: Cluster,
  person: ResolvedPerson,
): Promise<{ readonly saleId: SaleId; readonly hasDeposit: boolean }[]> {
  const pages = await Promise.all(
    listPlaces(cluster, person).map(({ groupId, personId }) =>
      cluster.read(reads.salesOfBidder, { groupId, bidderId: personId }),
    ),
  )
  return pages.flat()
}
