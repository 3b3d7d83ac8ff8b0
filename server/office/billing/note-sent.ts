/** Tells a book which of its documents were e-mailed, so that it sends them again after a correction. */
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import type { Cluster, Rejected } from '../../../state-cluster/index.ts'
import { propose } from '../../engine/http/call-parts.ts'

/**
 * Takes up to `payersPerIssue` invoices. Call it before the mail is queued, so that no correction falls in between. If it returns a
 * refusal, queue nothing, because no correction would follow that mail.
 */
export async function noteSent(
  cluster: Cluster,
  bookId: string,
  sent: { readonly invoiceIds: readonly string[] } | { readonly consignorId: SubjectId },
): Promise<Rejected | undefined> {
  const command = { type: 'note_sent', bookId, invoiceIds: [], ...sent } as const
  const reply = await propose(cluster, cluster.groupOf(bookId as AuctionId), command)
  // A sale without billing records has no documents to correct.
  return reply.ok || reply.code === 'sale_not_found' ? undefined : reply
}
