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

const isReserved = (subject: SubjectId): boolean =>
  subject === operatorId || subject === demoSellerId || subject === platformId || isUnnamedId(subject)

/** The caller's own id counts, even if their token is older than the stored ids. Rejects with `ClusterError`. */
export async function isHouseId({ cluster, identity }: Call, subject: SubjectId): Promise<boolean> {
  return (
    isReserved(subject) ||
    subject.startsWith(invitedPrefix) ||
    actsAs(identity, subject) ||
    (await readHouseIds(cluster)).includes(subject)
  )
}

/** The rule of `POST /tokens`. */
export async function refuseHouseId(
  call: Call,
  { houseId, roles, subject: userId }: HttpBodyOf<'issueToken'>,
): Promise<Verdict> {
  const subject = encodeUserId(userId)
  if (roles.includes('operator')) return undefined
  if (isReserved(subject))
    return invalid(
      `subject ${subject} is only for an operator's token: give your users' ids a prefix, such as "shop:"`,
    )

  // A backend's id is one of the house's from its first token on, and may have had an operator's token before.
  if (roles.includes('backend') || houseId === true || !(await isHouseId(call, subject))) return undefined
  return invalid(
    `subject ${subject} belongs to the house's staff: give your users' ids a prefix, such as "shop:". If the token is for that member of staff, add houseId (--house-id)`,
  )
}
