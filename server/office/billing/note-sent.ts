/** Tells a book which of its documents were e-mailed, so that it sends them again after a correction. */
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import type { Cluster } from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../../engine/access/features.ts'
import { propose } from '../../engine/http/call-parts.ts'

/** Takes up to `payersPerIssue` invoices. Call it before the mail is queued, so that no correction falls in between. */
export async function noteSent(
  cluster: Cluster,
  bookId: string,
  sent: { readonly invoiceIds: readonly string[] } | { readonly consignorId: SubjectId },
): Promise<void> {
  if (await isFeatureOn(cluster, 'corrections'))
    await propose(cluster, cluster.groupOf(bookId as AuctionId), {
      type: 'note_sent',
      bookId,
      invoiceIds: [],
      ...sent,
    })
}
