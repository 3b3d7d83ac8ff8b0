/** Lists what independent sellers have entered in the books, for an operator to check. Source: docs/internals/spec.md SELLER10. */

import type { GroupId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { type SellerEntry, sellerEntriesMax } from '../../../protocol/office/billing/marketplace.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { decideStanding, isUnvouched } from '../../../protocol/sales/seller-standing.ts'
import { type BookEvent, type Cluster, type Consignor, reads } from '../../../state-cluster/index.ts'
import { readEnteredBySeller } from '../billing/unagreed-debts.ts'
import { readSellerFacts } from '../directory/seller-standings.ts'

type Described = Extract<BookEvent, { readonly type: 'book_described' }>

async function listBooks(cluster: Cluster, groupId: GroupId): Promise<Described[]> {
  const books = new Map<string, Described>()
  const wanted = { groupId, types: ['book_described'], limit: pageLimitMax }
  for (let after = 0; ;) {
    const page = await cluster.read(reads.billingFeed, { ...wanted, after })
    for (const { event } of page.events) if (event.type === 'book_described') books.set(event.bookId, event)
    if (page.isEnd) return [...books.values()]
    after = page.next
  }
}

/** Looks at every book, so it is only for `martillo doctor`. Rejects with `ClusterError`. */
export async function readSellerEntries(
  cluster: Cluster,
  register: readonly Consignor[],
): Promise<SellerEntry[]> {
  const entries: SellerEntry[] = []
  const facts = await readSellerFacts(cluster, register)

  for (const groupId of cluster.groups)
    for (const { bookId, currency, listedAs, sellerId, title } of await listBooks(cluster, groupId)) {
      const book = { id: bookId, sellerId, listedAs }
      if (isPractice(bookId) || !isUnvouched(decideStanding(facts, book))) continue
      for (const { atMs: at, ...entry } of await readEnteredBySeller(cluster, book))
        entries.push({ ...entry, at, bookId, title, sellerId, currency })
      if (entries.length >= sellerEntriesMax) return entries.slice(0, sellerEntriesMax)
    }
  return entries
}
