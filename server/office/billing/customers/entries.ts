/** Reads the history of a customer's account from all books, whoever may see it. Source: docs/internals/spec.md CUSTOMER3. */
import { type AccountEntryView, type Cluster, reads } from '../../../../state-cluster/index.ts'
import { type BookRecord, readBookRecords } from '../../directory/account-use.ts'
import type { ResolvedPerson } from '../../directory/resolved-person.ts'
import type { Item } from './positions.ts'

export type Placed = Pick<Item, 'book' | 'side' | 'personId' | 'disclosure'>
export type Entry = AccountEntryView & Placed

export async function readEntriesIn(cluster: Cluster, records: readonly BookRecord[]): Promise<Entry[]> {
  const found: Entry[][] = []
  for (const { bookId, personId } of records) {
    const history = await cluster.read(reads.accountHistory, { bookId, personId })
    if (history === undefined) continue
    const { book, disclosure, entries } = history
    found.push(entries.map((entry) => ({ ...entry, book, disclosure, personId })))
  }
  return found.flat()
}

export function sortEntries(entries: Entry[]): Entry[] {
  // What is not invoiced yet can still change, so no other entry's running balance may include it.
  const rank = ({ kind }: Entry): number => Number(kind === 'uninvoiced')
  return entries.sort((one, other) => rank(one) - rank(other) || one.atMs - other.atMs)
}

/** The entries in all books, whoever may see them, oldest first. Rejects with `ClusterError`. */
export async function readEntries(cluster: Cluster, person: ResolvedPerson): Promise<Entry[]> {
  return sortEntries(await readEntriesIn(cluster, await readBookRecords(cluster, person)))
}
