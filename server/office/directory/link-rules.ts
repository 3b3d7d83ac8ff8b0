/** Who may link people, and why a link was refused. Source: docs/reference/spec.md COUPLE7. */
import type { SubjectId } from '../../../protocol/ids.ts'
import { problems } from '../../../protocol/problems.ts'
import { type Cluster, type Rejected, reads } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { isAccountInUse } from './account-use.ts'

interface Link {
  readonly bookId: string
  readonly bidderId: SubjectId
  readonly intoId: SubjectId
  readonly isMerge?: boolean
}

/**
 * Linked people see each other's maxima, so staff could read a bidder's through an account of their own. An operator can sign in
 * as anybody, and so learns nothing new.
 */
export async function mayLink(
  cluster: Cluster,
  caller: Identity,
  { bidderId, bookId, intoId, isMerge }: Link,
): Promise<boolean> {
  if (may(caller, 'people.manage')) return true
  const stakes = await cluster.read(reads.linkStakes, { bookId, personIds: [bidderId, intoId] })
  if (stakes.isLinked && !isMerge) return true
  if (stakes.hasBids) return false
  const isInvited = (await cluster.read(reads.invitedStaff, {})).some(({ id }) => id === caller.subject)
  // A guest who sees an unwanted link can have it undone before bidding, but a merge is final.
  if (isInvited && !isMerge && !stakes.hasUncheckedLots) return true
  for (const buyerId of stakes.memberIds) {
    const person = await cluster.read(reads.person, { buyerId })
    if (person === undefined || !(isInvited || person.addedBy === caller.subject)) return false
    if (await isAccountInUse(cluster, person)) return false
  }
  return true
}

/** By the code of a rejection and its `field`, or by the code alone. */
const causes: Readonly<Record<string, string>> = {
  'terms_invalid into': 'choose two different people',
  'terms_invalid main': 'several people share the paddle of this person: unlink each of the others',
  'not_admitted bidderId': 'add this person to the sale first',
  not_admitted: 'the person whose paddle is shared needs an approved paddle in this sale',
  not_the_seller:
    'only an operator can link these people, because each would see any hidden bids of the other',
  own_auction: 'the staff of a sale cannot share a paddle in it',
  bidder_blocked: 'one of these people is blocked',
  related_account:
    'one of these people has bid on a lot on which the other may not bid: remove that bid first',
  over_limit: 'together they would exceed the limit of the shared paddle: raise it first',
  limit_exceeded:
    'the paddle or the sale has too many people, or their lots have too many bids to work out again',
}

export const explainLinkRefusal = ({ code, field }: Rejected): string =>
  causes[`${code} ${field}`] ?? causes[code] ?? problems[code].title
