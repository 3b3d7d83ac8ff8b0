import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { TopicValues } from '../../../protocol/socket/topics.ts'
import { type Cluster, compact, reads } from '../../../state-cluster/engine.ts'

/** Whether a sale or an auction is being kept open, for a server's trouble or for the sale's lost room. Null if it is not. */
export async function readRecovery(cluster: Cluster, id: string): Promise<TopicValues['recovery'] | null> {
  // A sale and its lots are in one group.
  const groupId = cluster.groupOf(id as AuctionId)
  const saleId = lotOfId(id)?.saleId ?? (id as SaleId)
  const [{ reconnectingUntilMs = 0, service }, room] = await Promise.all([
    cluster.read(reads.owners, { groupId }),
    cluster.read(reads.roomRecovery, { saleId }),
  ])

  const until = Math.max(reconnectingUntilMs, room?.untilMs ?? 0)
  const waitsFor = service === 'serving' ? undefined : service
  const { awaitsMissing, awaitsVisitor } = room ?? {}
  return until === 0 ? null : compact({ until, waitsFor, awaitsVisitor, awaitsMissing })
}
