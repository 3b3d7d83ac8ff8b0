/**
 * HTTP handlers that show and change a buyer's record.
 *
 * The address in a record is a key to the account. So a seller changes only a person whom that seller added, who has never
 * signed in with a code, and who takes part in no other seller's sale.
 */

import type { HttpBodyOf } from '../../../../protocol/http-bodies.ts'
import { isId, type SubjectId } from '../../../../protocol/ids.ts'
import type { BuyerProfileBody } from '../../../../protocol/page-answers.ts'
import { type Cluster, type PersonView, reads } from '../../../../state-cluster/index.ts'
import { isPeopleOn, peopleOffAnswer } from '../../../engine/access/features.ts'
import { may } from '../../../engine/access/policy.ts'
import { firstGroup, revokedAnswer } from '../../../engine/access/revoked.ts'
import { type Identity, isEndedSession } from '../../../engine/auth/auth.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import { identityOf, invalid, propose } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { isAccountInUse } from '../../directory/account-use.ts'
import { maySeePerson } from '../../directory/person-access.ts'
import type { EmailSignIn } from '../sign-in/email-sign-in.ts'
import { isUsedElsewhere } from '../sign-in/sign-in-links.ts'
import { describeContact, guardByToken, readPerson, refuseMissingContact } from './buyer-contact.ts'

interface ProfileContext {
  readonly cluster: Cluster
  readonly emailSignIn: EmailSignIn
}

type Changes = HttpBodyOf<'changeBuyer'>
/** How the caller is related to the buyer. */
type Access = 'operator' | 'self' | 'seller'

export function profileHandlers(context: ProfileContext) {
  return {
    showBuyer: async (call) => {
      const access = await findAccess(call)
      return access === undefined ? notAllowed() : await showBuyer(call, access)
    },
    changeBuyer: (call, changes) => changeBuyer(context, call, changes),
  } satisfies Partial<Handlers>
}

const idOf = (call: Call): SubjectId => call.params['id'] as SubjectId

export const noSuchBuyer = (): HttpAnswer =>
  problemAnswer('not_found', { detail: 'there is no such buyer: register it first' })

const notAllowed = (): HttpAnswer =>
  problemAnswer('role_missing', {
    detail: 'a profile is only for the buyer, an operator, and the staff of a sale that the buyer joined',
  })

async function findAccess(call: Call): Promise<Access | undefined> {
  const identity = identityOf(call)
  const buyerId = idOf(call)
  if (may(identity, 'people.manage')) return 'operator'
  if (identity.subject === buyerId) return 'self'
  if (!isId(buyerId)) return undefined
  const person = await readPerson(call.cluster, buyerId)
  if (person === undefined) return undefined
  return person.addedBy === identity.subject || (await maySeePerson(call.cluster, identity, buyerId))
    ? 'seller'
    : undefined
}

async function showBuyer(call: Call, access: Access): Promise<HttpAnswer> {
  const buyerId = idOf(call)
  const buyer = isId(buyerId) ? await call.cluster.read(reads.buyer, { buyerId }) : undefined
  if (buyer === undefined) return noSuchBuyer()
  const { endpoint, id, interests, name } = buyer
  const own = access === 'seller' ? {} : { interests, ...(endpoint !== undefined && { endpoint }) }
  const contact = describeContact(await readPerson(call.cluster, buyerId))
  return jsonAnswer(200, { id, name, interests: [], ...own, ...contact } satisfies BuyerProfileBody)
}

async function changeBuyer(
  { cluster, emailSignIn }: ProfileContext,
  call: Call,
  changes: Changes,
): Promise<HttpAnswer> {
  if (!(await isPeopleOn(call.cluster))) return peopleOffAnswer()
  const access = await findAccess(call)
  if (access === undefined) return notAllowed()
  const identity = identityOf(call)
  const buyerId = idOf(call)
  const person = isId(buyerId) ? await call.cluster.read(reads.person, { buyerId }) : undefined
  if (person === undefined) return noSuchBuyer()
  if (access === 'self' && isEndedSession(identity, person.tokensValidAfterMs)) return revokedAnswer()
  const { vouch = false, ...given } = changes
  const fields = dropUnchanged(given, person)
  const isEditBySeller = access === 'seller' && Object.keys(fields).length > 0
  const refusal =
    refuseStaffFields(access, changes, person) ??
    (isEditBySeller ? await refuseEditBySeller(call.cluster, identity, person, fields) : undefined) ??
    (await refuseMissingContact(call.cluster, fields, person))
  if (refusal !== undefined) return refusal
  const reply = await propose(cluster, firstGroup(cluster), {
    type: 'change_buyer',
    buyerId,
    ...fields,
    ...(vouch && { vouchFor: changes.email ?? '' }),
    ...(isEditBySeller && { onlyIfAddedBy: identity.subject }),
    ...guardByToken(identity, person),
  })
  if (!reply.ok) return rejectionAnswer(reply)
  const changed = await readPerson(call.cluster, buyerId)
  emailSignIn.tellOldAddress(call, person, changed)
  if (access === 'self') emailSignIn.confirmNewAddress(call, person, changed)
  return await showBuyer(call, access)
}

/** A form sends every field, and only the ones that differ need permission. */
function dropUnchanged(given: Omit<Changes, 'vouch'>, person: PersonView): Omit<Changes, 'vouch'> {
  return Object.fromEntries(
    Object.entries(given).filter(([field, value]) => value !== (person[field as keyof PersonView] ?? '')),
  )
}

function refuseStaffFields(access: Access, changes: Changes, person: PersonView): HttpAnswer | undefined {
  if (changes.vouch === true) {
    if (access === 'self')
      return problemAnswer('role_missing', { detail: 'only staff can vouch for an address' })
    if ((changes.email ?? '') === '') return invalid('vouch needs email, the address that you vouch for')
  }
  if (access === 'seller' && changes.mailOptOut === false && person.mailOptOut)
    return problemAnswer('role_missing', { detail: 'only the buyer or an operator can undo an unsubscribe' })
  return undefined
}

export async function refuseEditBySeller(
  cluster: Cluster,
  seller: Identity,
  person: PersonView,
  { email }: Changes,
): Promise<HttpAnswer | undefined> {
  if (email !== undefined && (await isAccountInUse(cluster, person)))
    return problemAnswer('role_missing', {
      detail:
        'only the person or an operator can change the address of somebody who has signed in by e-mail, bid or saved a card',
    })
  const isManaged = person.addedBy === seller.subject && person.tokensValidAfterMs === 0
  if (isManaged && !(await isUsedElsewhere(cluster, seller.subject, person.id))) return undefined
  return problemAnswer('role_missing', {
    detail:
      'only the person or an operator can change these details: you can change a guest whom you added, until they sign in by e-mail or bid outside your sales',
  })
}
