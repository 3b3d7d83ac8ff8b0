/** Finds out whether goods may still be sent to a person. Source: docs/internals/spec.md PERMIT13. */
import type { SubjectId } from '../../../protocol/ids.ts'
import { belongsTo } from '../../../protocol/sales/practice.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'
import { readBookRecords } from './account-use.ts'
import { resolvePerson } from './resolved-person.ts'

/** The books in which the person has a purchase that is neither collected, delivered nor credited. Rejects with `ClusterError`. */
export async function listOpenBooks(cluster: Cluster, id: SubjectId): Promise<string[]> {
  const bookIds: string[] = []
  for (const { bookId, personId } of await readBookRecords(cluster, await resolvePerson(cluster, id))) {
    if (!belongsTo(id, bookId)) continue
    const accounts = await cluster.read(reads.payerAccounts, { bookId, payerIds: [personId] })
    const lines = accounts.flatMap(({ invoices, purchases }) => [
      ...purchases,
      ...invoices.flatMap((invoice) => invoice.lines),
    ])
    const isOpen = lines.some(
      ({ collectedAt, credited, handover, purchaseId }) =>
        purchaseId !== undefined && !credited && collectedAt === undefined && handover !== 'delivered',
    )
    if (isOpen) bookIds.push(bookId)
  }
  return bookIds
}
