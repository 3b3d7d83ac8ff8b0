/**
 * Confines a site's backend to the tokens and records of the site's users, so that it cannot give itself more than its list.
 *
 * policy.ts limits what those tokens can do. Source: docs/internals/spec.md PERMIT15, PERMIT16.
 */
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { Role } from '../../../protocol/socket/server-frames.ts'
import { encodeUserId } from '../../../protocol/user-ids.ts'
import { reads } from '../../../state-cluster/engine.ts'
import { problemAnswer } from '../http/answers.ts'
import { invalid } from '../http/call-parts.ts'
import type { Call } from '../http/route.ts'
import { isFeatureOn } from './features.ts'
import { isHouseId, refuseHouseId } from './house-ids.ts'
import { may } from './policy.ts'
import { firstGroup, invitedPrefix } from './revoked.ts'
import { type Rules, refuseRole, type Verdict } from './rules.ts'

const userRoles: readonly Role[] = ['bidder', 'seller']

const isConfined = ({ identity }: Call): boolean =>
  may(identity, 'tokens.manage') && !may(identity, 'staff.manage')

/** A site chooses its users' ids, so an id is a user's unless the state knows it as staff's or a backend's. */
async function isUser(call: Call, subject: SubjectId): Promise<boolean> {
  const { cluster } = call
  const [isOfHouse, roleHolders, { earlierSellers }] = await Promise.all([
    isHouseId(call, subject),
    cluster.read(reads.roleHolders, {}),
    cluster.read(reads.house, { groupId: firstGroup(cluster) }),
  ])
  const staffIds = [...roleHolders.map(([id]) => id), ...(earlierSellers?.operatorIds ?? [])]
  return !isOfHouse && !staffIds.includes(subject)
}

/** The one rule for whom a backend may act on: a single user of its site. It lets every other caller pass. */
export async function refuseUnlessUser(call: Call, subject: SubjectId | undefined): Promise<Verdict> {
  if (!isConfined(call)) return undefined

  // The id of a merged record leads to the person who was kept.
  const keptId = call.target?.matched?.id
  if (
    subject !== undefined &&
    (await isUser(call, subject)) &&
    (keptId === undefined || (await isUser(call, keptId)))
  )
    return undefined
  return refuseRole(
    "a backend can do this only for a user of its site, and not for the house's staff or for everybody",
  )
}

async function refuseIssuing(call: Call, body: HttpBodyOf<'issueToken'>): Promise<Verdict> {
  const { roles } = body
  const subject = encodeUserId(body.subject)
  if (isConfined(call) && !roles.every((role) => userRoles.includes(role)))
    return refuseRole(`a backend issues only tokens with the roles ${userRoles.join(' and ')}`)

  return (
    (roles.includes('backend') ? await refuseNewBackend(call, subject, roles) : undefined) ??
    (await refuseUnlessUser(call, subject)) ??
    (await refuseHouseId(call, body))
  )
}

async function refuseNewBackend(
  { cluster }: Call,
  subject: SubjectId,
  roles: readonly Role[],
): Promise<Verdict> {
  if (roles.some((role) => role !== 'backend'))
    return invalid('the role backend cannot be combined with another')
  if (subject.startsWith(invitedPrefix))
    return invalid('a backend needs a subject of its own, such as "shop", and not that of a member of staff')

  // A server of the last release would give a backend's sellers the powers of staff.
  if (await isFeatureOn(cluster, 'site_backends')) return undefined
  return problemAnswer('terms_invalid', {
    detail: 'the role backend is not available until the upgrade is finished',
  })
}

/** Every act of a backend on a person. The marketplace adds `saveSeller`. */
export const backendRules = {
  issueToken: refuseIssuing,
  revokeTokens: async (call, { matchedBy, subject }) =>
    (await refuseUnlessUser(call, subject)) ?? (await refuseUnlessUser(call, matchedBy ?? subject)),
  blockBidder: (call, { bidderId }) => refuseUnlessUser(call, bidderId),
  removeBuyer: (call) => refuseUnlessUser(call, call.params['id'] as SubjectId),
} satisfies Rules
