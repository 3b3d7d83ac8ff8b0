/**
 * Who may see a person's record, correct it at the door, or sign that person in. record-policy.ts has the rule of each field.
 *
 * Source: docs/internals/spec.md PERMIT7, GUEST1.
 */

import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { Permission } from '../../../protocol/http/permissions.ts'
import { isId, type SaleId, type SubjectId } from '../../../protocol/ids.ts'
import { belongsTo, findRehearsalOf } from '../../../protocol/sales/practice.ts'
import { type Cluster, type PersonView, reads, type SaleView } from '../../../state-cluster/index.ts'
import { type Decision, idOf } from '../../engine/access/guards.ts'
import { adviseOnTrust, isStaff, isTrustedWith, may } from '../../engine/access/policy.ts'
import { type Policy, refuseRole, refuseStaff, type Verdict } from '../../engine/access/rules.ts'
import { isRenewable } from '../../engine/auth/auth.ts'
import { actsAs, subjectOf } from '../../engine/auth/caller.ts'
import { isOutside } from '../../engine/auth/outside.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import {
  findSignInObstacle,
  isUsedElsewhere,
  mayHandOver,
  readJoinedSales,
} from '../directory/account-use.ts'
import { isOwnEntry, maySeePerson } from '../directory/person-access.ts'
import { type ResolvedPerson, resolvePerson } from '../directory/resolved-person.ts'
import { isColleagueIn } from '../directory/seller-standings.ts'
import { isOtherName, refuseLinkWebhook } from './record-policy.ts'

type Changes = HttpBodyOf<'changeBuyer'>
/** How the caller is related to the person whom the path names. */
type Relation = 'operator' | 'self' | 'seller'

export const peoplePolicy: Policy = {
  rules: {
    showBuyer: refuseProfile,
    setEndpoint: ({ identity }, { url }) =>
      identity?.link === undefined ? undefined : refuseLinkWebhook(url),
    addPerson: refuseWithoutSale,
    importPeople: refuseWithoutSale,
    createBuyerSignInLink: refuseBuyerLink,
    signOutStaff: (call, _, sale) => refuseSignOut(call, sale),
    createDeviceLink: (call) => (isRenewable(identityOf(call)) ? undefined : outsideAnswer()),
    createOwnSignInLink: (call) => (isOutside(subjectOf(identityOf(call))) ? outsideAnswer() : undefined),
  },
}

function refuseWithoutSale({ identity }: Call, _: unknown, sale: SaleView | undefined): Verdict {
  if (sale !== undefined || may(identity, 'people.manage')) return undefined
  return refuseStaff('a seller adds people to one of their sales: choose the sale (saleId)')
}

/** A marketplace's independent seller manages a sale too, and could give anybody a job in it. */
async function refuseSignOut(call: Call, sale: SaleView | undefined): Promise<Verdict> {
  if (may(call.identity, 'staff.manage')) return undefined
  const staff = await call.cluster.read(reads.invitedStaff, {})
  const isColleague = await isColleagueIn(call.cluster, identityOf(call), sale)
  const member = staff.find(
    ({ id, role }) => id === idOf(call) && (role === 'volunteer' || role === 'seller'),
  )
  return isColleague && member && sale?.terms.staff?.some(({ id }) => id === member.id)
    ? undefined
    : refuseStaff(
        'a manager signs out only those who have a job in their sale: name it (saleId), or ask an operator',
      )
}

export function findRelation(call: Call): Relation {
  if (may(call.identity, 'people.manage')) return 'operator'
  return actsAs(identityOf(call), idOf(call)) ? 'self' : 'seller'
}

export async function refuseProfile(call: Call): Promise<Verdict> {
  if (findRelation(call) !== 'seller') return undefined
  const seller = identityOf(call)
  const buyerId = idOf(call) as SubjectId
  const person = isId(buyerId) ? await call.cluster.read(reads.person, { buyerId }) : undefined
  if (person && (isOwnEntry(seller, person) || (await maySeePerson(call.cluster, seller, buyerId))))
    return undefined
  return refuseRole(
    'a profile is only for the buyer, an operator, and the staff of a sale that the buyer joined',
  )
}

/** A new address gives the record to that address's owner, and so does a name that is no correction. */
const isHandover = (person: PersonView, { email, name }: Pick<Changes, 'email' | 'name'>): boolean =>
  email !== undefined || (name !== undefined && isOtherName(person, name))

/** For a correction at the door. */
export async function refuseCorrection(
  call: Call,
  person: PersonView,
  changes: Pick<Changes, 'email' | 'name'>,
): Promise<Verdict> {
  const isClaimed =
    person.addedBy === undefined ||
    person.tokensValidAfterMs > 0 ||
    (isHandover(person, changes) && !(await mayHandOver(call.cluster, identityOf(call), person))) ||
    (await isUsedElsewhere(call.cluster, subjectOf(identityOf(call)), person.id))
  return isClaimed
    ? refuseRole(
        'this account or its shared paddle is in use, so only the guest, an operator or staff who handle its money can change these details',
      )
    : undefined
}

const outsideAnswer = (): HttpAnswer => refuseRole('this account signs in at its identity provider')

async function refuseBuyerLink(call: Call): Promise<Verdict> {
  const buyerId = idOf(call) as SubjectId
  const { cluster } = call
  const unknown = problemAnswer('not_found', { detail: 'there is no such person in your sales' })
  if (!isId(buyerId) || (await cluster.read(reads.buyer, { buyerId })) === undefined) return unknown
  const caller = identityOf(call)
  if (!(await maySeePerson(cluster, caller, buyerId))) return unknown

  const obstacle = may(caller, 'people.manage')
    ? undefined
    : await findSignInObstacle(cluster, subjectOf(caller), buyerId)
  if (obstacle !== undefined) return refuseRole(`${obstacle}, so ask an operator`)
  return isOutside(buyerId) ? outsideAnswer() : undefined
}

/** Limits a clerk's link to a sale in which the clerk admits guests. An operator's link is limited only at check-in, so that an undo can end it. */
export async function chooseLinkSale(
  { cluster, identity }: Call,
  holder: SubjectId,
  saleId: SaleId | undefined,
): Promise<{ readonly saleId?: SaleId } | HttpAnswer> {
  if (saleId !== undefined && !belongsTo(holder, saleId))
    return refuseRole('a practice sale signs in only its own guests, and they work in no other sale')
  if (may(identity, 'people.manage')) {
    const limit = findRehearsalOf(holder) ?? (saleId && (await hasArrived(cluster, saleId, holder)) && saleId)
    return limit ? { saleId: limit } : {}
  }
  const sales = saleId
    ? [await cluster.read(reads.sale, { saleId })]
    : await readJoinedSales(cluster, await resolvePerson(cluster, holder))
  const sale = sales.find((one) => belongsTo(holder, one?.id) && may(identity, 'paddles.admit', one))
  if (sale !== undefined) return { saleId: sale.id }
  return refuseRole(
    'your link works in one sale: add this person to a sale in which you admit guests, or ask an operator',
  )
}

async function hasArrived(cluster: Cluster, bookId: SaleId, holder: SubjectId): Promise<boolean> {
  return (await cluster.read(reads.arrivals, { bookId })).some(({ guestId }) => guestId === holder)
}

/** Admits the staff of a trusted sale that this person has joined. */
export async function admitStaffOfGuest(
  call: Call,
  permission: Permission,
): Promise<Decision<ResolvedPerson>> {
  const { cluster, identity } = call
  const ownerId = idOf(call)
  const resource = await resolvePerson(cluster, ownerId)

  const sales = (await readJoinedSales(cluster, resource)).filter((sale) => isStaff(identity, sale))
  if (sales.some((sale) => isTrustedWith(identity, permission, sale)))
    return { resource, isGranted: true, ownerId }

  // The refusal names no sale, which would tell that this person has a paddle there.
  return refuseRole(`this needs the permission ${permission}: ${adviseOnTrust(identity, permission)}`)
}
