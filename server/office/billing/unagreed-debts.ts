/**
 * Finds the debts in an independent seller's book that their payer never agreed to, so that nothing collects them unasked.
 *
 * Source: docs/internals/spec.md SELLER10.
 */

import type { SubjectId } from '../../../protocol/ids.ts'
import { isUnvouched, type Listing } from '../../../protocol/sales/seller-standing.ts'
import { type Cluster, type EnteredView, reads } from '../../../state-cluster/index.ts'
import { readSellerStanding } from '../directory/seller-standings.ts'

type Reader = Pick<Cluster, 'groups' | 'read'>

/** Empty unless the book's seller is independent. With `payerId`, only that payer's debts. Rejects with `ClusterError`. */
export async function readEnteredBySeller(
  cluster: Reader,
  book: Listing & { readonly id: string },
  payerId?: SubjectId,
): Promise<readonly EnteredView[]> {
  if (!isUnvouched(await readSellerStanding(cluster, book))) return []
  return await cluster.read(reads.enteredBySeller, { bookId: book.id, ...(payerId && { payerId }) })
}

/** Whether a charge of this purchase, or of this invoice, would collect such a debt. */
export async function hasUnagreedDebt(cluster: Reader, bookId: string, recordId: string): Promise<boolean> {
  const { book } = await cluster.read(reads.billingBook, { bookId })
  const entries = book === undefined ? [] : await readEnteredBySeller(cluster, book)
  return entries.some(
    ({ id, invoiceId, kind }) =>
      (kind === 'purchase' || kind === 'charge') && [id, invoiceId].includes(recordId),
  )
}
