/** Who may link and unlink people, and why a link was refused. Source: docs/internals/spec.md COUPLE7, RECORD2. */

import { problems } from '../../../protocol/http/problems.ts'
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, type Rejected, reads } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { actsAs, subjectOf } from '../../engine/auth/caller.ts'
import { mayHandOver } from './account-use.ts'
import { resolvePerson } from './resolved-person.ts'
import { isColleagueIn, readListing } from './seller-standings.ts'

interface Link {
  readonly bookId: string
  readonly bidderId: SubjectId
  readonly intoId: SubjectId
  readonly isMerge?: boolean
}

const notAllowed: Rejected = { ok: false, code: 'not_the_seller' }
const inUse: Rejected = { ...notAllowed, field: 'in_use' }

/** Whether one of these people is the caller, or has the address under which the caller was invited as staff. */
async function includesCaller(
  cluster: Cluster,
  caller: Identity,
  ids: readonly SubjectId[],
): Promise<boolean> {
  const own = (await cluster.read(reads.invitedStaff, {})).find(({ id }) => actsAs(caller, id))?.email
  for (const buyerId of ids) {
    const person = await resolvePerson(cluster, buyerId)
    const { addresses } = await cluster.read(reads.family, { buyerId })
    if (person.has(subjectOf(caller)) || addresses.includes(own?.toLowerCase() ?? '')) return true
  }
  return false
}

async function holdsMoney(cluster: Cluster, caller: Identity, bookId: string): Promise<boolean> {
  const sale = await cluster.read(reads.sale, { saleId: bookId as SaleId })
  return may(caller, 'payments.record', sale)
}

/**
 * Linked people see each other's maxima, so staff could read a bidder's through an account of their own. An operator can sign in
 * as anybody, and so learns nothing new.
 */
export async function refuseLinking(
  cluster: Cluster,
  caller: Identity,
  { bidderId, bookId, intoId, isMerge }: Link,
): Promise<Rejected | undefined> {
  const stakes = await cluster.read(reads.linkStakes, { bookId, personIds: [bidderId, intoId] })
  if (stakes.isLinked && !isMerge) return undefined
  if (await includesCaller(cluster, caller, stakes.memberIds)) return { ...notAllowed, field: 'own' }
  if (may(caller, 'people.manage')) return undefined
  if (stakes.hasBids) return notAllowed
  const isColleague = await isColleagueIn(cluster, caller, await readListing(cluster, bookId))
  // A link reaches one sale, and a guest who is told of it can have it undone before bidding. A merge is final.
  const isUndoable = isColleague && !isMerge && !stakes.hasUncheckedLots
  if (isUndoable && (await holdsMoney(cluster, caller, bookId))) return undefined
  for (const buyerId of stakes.memberIds) {
    const person = await cluster.read(reads.person, { buyerId })
    if (person === undefined || !(isColleague || actsAs(caller, person.addedBy))) return notAllowed
    if (!(await mayHandOver(cluster, caller, person))) return isUndoable ? inUse : notAllowed
  }
  return undefined
}

/** An unlink moves bids and charges from one bill to another. */
export async function refuseUnlinking(
  cluster: Cluster,
  caller: Identity,
  { bidderId, bookId }: Pick<Link, 'bidderId' | 'bookId'>,
): Promise<Rejected | undefined> {
  if (await holdsMoney(cluster, caller, bookId)) return undefined
  const { memberIds } = await cluster.read(reads.linkStakes, { bookId, personIds: [bidderId] })
  if (memberIds.length === 1) return undefined
  for (const buyerId of memberIds) {
    const person = await cluster.read(reads.person, { buyerId })
    if (person === undefined || !(await mayHandOver(cluster, caller, person))) return inUse
  }
  return undefined
}

/** By the code of a rejection and its `field`, or by the code alone. */
const causes: Readonly<Record<string, string>> = {
  'terms_invalid into': 'choose two different people',
  'terms_invalid main': 'several people share the paddle of this person: unlink each of the others',
  'not_admitted bidderId': 'add this person to the sale first',
  not_admitted: 'the person whose paddle is shared needs an approved paddle in this sale',
  not_the_seller:
    'only an operator can link these people, because each would see any hidden bids of the other',
  'not_the_seller own': 'you cannot link your own record: ask another member of staff',
  'not_the_seller in_use': 'one of these accounts is in use: ask a manager of the sale',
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
