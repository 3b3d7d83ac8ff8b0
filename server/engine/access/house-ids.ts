/**
 * Keeps the house's own ids from a site's users, who may choose their names.
 *
 * A seller's token for such an id would manage the house's sales, and any token would act under its name in History.
 * Source: docs/internals/spec.md AUTH22.
 */
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { platformId } from '../../../protocol/office/billing/marketplace-terms.ts'
import { demoSellerId } from '../../../protocol/sales/demo.ts'
import { encodeUserId } from '../../../protocol/user-ids.ts'
import { type Cluster, isUnnamedId, reads } from '../../../state-cluster/engine.ts'
import { actsAs, operatorId } from '../auth/caller.ts'
import { invalid } from '../http/call-parts.ts'
import type { Call } from '../http/route.ts'
import { invitedPrefix } from './revoked.ts'
import type { Verdict } from './rules.ts'

/** The house's ids, apart from those of invited staff. Rejects with `ClusterError`. */
export async function readHouseIds(cluster: Pick<Cluster, 'groups' | 'read'>): Promise<SubjectId[]> {
  const stored = await cluster.read(reads.operatorIds, {})
  return [operatorId, demoSellerId as SubjectId, ...stored]
}

/** The rule of `POST /tokens`. */
export async function refuseHouseId(
  { cluster, identity }: Call,
  { houseId, roles, subject: userId }: HttpBodyOf<'issueToken'>,
): Promise<Verdict> {
  const subject = encodeUserId(userId)
  if (roles.includes('operator')) return undefined
  if (subject === operatorId || subject === demoSellerId || subject === platformId || isUnnamedId(subject))
    return invalid(
      `subject ${subject} is only for an operator's token: give your users' ids a prefix, such as "shop:"`,
    )

  // The caller is an operator, even if their token is older than the stored ids.
  const isOfHouse =
    subject.startsWith(invitedPrefix) ||
    actsAs(identity, subject) ||
    (await readHouseIds(cluster)).includes(subject)
  if (!isOfHouse || houseId === true) return undefined
  return invalid(
    `subject ${subject} belongs to the house's staff: give your users' ids a prefix, such as "shop:". If the token is for that member of staff, add houseId (--house-id)`,
  )
}
