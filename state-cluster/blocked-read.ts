/** Finds out whether a person may be invited to bid. Source: docs/internals/spec.md NOTICE6. */
import type { GroupId, SaleId, SubjectId } from '../protocol/ids.ts'
import { lotOfId } from '../protocol/sales/lots.ts'
import type { Cluster } from './cluster.ts'
import { reads } from './machine/index.ts'

/**
 * Whether the person is blocked from all sales, or has a blocked or refused paddle in the sale of `about`, which is a sale,
 * a lot or a single item.
 */
export async function isBlocked(
  cluster: Cluster,
  buyerId: SubjectId,
  about: string | undefined,
): Promise<boolean> {
  // A merge moves the block to the record that remains.
  const bidderId = (await cluster.read(reads.person, { buyerId }))?.id ?? buyerId
  const saleId = about && (lotOfId(about)?.saleId ?? (about as SaleId))
  const paddle = saleId ? await cluster.read(reads.paddle, { saleId, bidderId }) : undefined
  if (paddle?.status === 'blocked' || paddle?.status === 'refused') return true

  const groupId = cluster.groups[0] as GroupId
  // A block of one person stops everybody who shares their paddle.
  for (const id of [bidderId, ...(paddle?.linkedWith ?? [])])
    if ((await cluster.read(reads.block, { groupId, bidderId: id })) !== undefined) return true
  return false
}
