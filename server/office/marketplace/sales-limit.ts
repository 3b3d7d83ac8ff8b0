/** Keeps one independent seller from using up the sales that a Raft group can hold. Source: docs/internals/spec.md SHARE5. */
import { sum } from 'es-toolkit'
import type { SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'
import { findStanding } from '../../engine/access/policy.ts'
import type { Policy, Verdict } from '../../engine/access/rules.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'

/** Drafts and practice sales count too. A group holds fifty times as many. */
export const salesPerSellerMax = 200

async function countSales(cluster: Cluster, sellerId: SubjectId): Promise<number> {
  return sum(
    await Promise.all(
      cluster.groups.map((groupId) => cluster.read(reads.salesOfSeller, { groupId, sellerId })),
    ),
  )
}

async function refuseAnotherSale(cluster: Cluster, sellerId: SubjectId): Promise<Verdict> {
  if ((await countSales(cluster, sellerId)) < salesPerSellerMax) return undefined
  return problemAnswer('limit_exceeded', {
    detail: `a seller can have ${salesPerSellerMax} sales: remove finished ones, or ask the operator to vouch for you`,
  })
}

export const salesLimitPolicy: Policy = {
  rules: {
    createSale: (call: Call) =>
      findStanding(call.identity) === 'independent'
        ? refuseAnotherSale(call.cluster, subjectOf(identityOf(call)))
        : undefined,
    // A copy belongs to the seller of the original, whoever makes it.
    copySale: ({ cluster, identity }, _, sale) =>
      findStanding(identity, sale) === 'independent' ? refuseAnotherSale(cluster, sale.sellerId) : undefined,
  },
}
