/**
 * HTTP handlers that show and change a buyer's record.
 */

import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { BuyerProfileBody } from '../../../../protocol/http/page-answers.ts'
import { isId, type SubjectId } from '../../../../protocol/ids.ts'
import { type Cluster, type PersonView, reads } from '../../../../state-cluster/index.ts'
import { revokedAnswer } from '../../../engine/access/revoked.ts'
import { isEndedSession } from '../../../engine/auth/auth.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import { identityOf, invalid } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { listNewPhone } from '../../directory/account-use.ts'
import type { AccountWarnings } from '../../directory/account-warnings.ts'
import type { DebtSources } from '../../directory/debts.ts'
import { planConsent, saveConsent } from '../../texts/consent.ts'
import type { Texts } from '../../texts/texts.ts'
import { findRelation, refuseProfile } from '../policy.ts'
import { refuseRecordChange } from '../record-policy.ts'
import type { EmailSignIn } from '../sign-in/email-sign-in.ts'
import { describeContact, guardByToken, refuseMissingContact } from './buyer-contact.ts'
import { previewErasure } from './erasure.ts'
import { readMatches, setInterestNotices } from './interests.ts'

interface ProfileContext extends Pick<DebtSources, 'orderDesk'> {
  readonly cluster: Cluster
  readonly emailSignIn: EmailSignIn
  readonly texts: Texts
  readonly warnings: AccountWarnings
  /** Applies the latest revocations to this server. */
  readonly revoked: () => Promise<void>
}

type Changes = HttpBodyOf<'changeBuyer'>
type Details = Omit<Changes, 'interestNotices' | 'texts' | 'vouch'>

export function profileHandlers(context: ProfileContext) {
  return {
    async showBuyer(call, _, person) {
      const { cluster, query } = call
      const wantsErasure = query.erasure === 'true' && findRelation(call) !== 'seller'
      const erasure = wantsErasure
        ? await previewErasure({ cluster, orderDesk: context.orderDesk }, person)
        : undefined
      return showBuyer(call, query.matches === 'true', erasure)
    },
    changeBuyer: (call, changes) => changeBuyer(context, call, changes),
  } satisfies Partial<Handlers>
}

const idOf = (call: Call): SubjectId => call.params['id'] as SubjectId

export const noSuchBuyer = (): HttpAnswer =>
  problemAnswer('not_found', { detail: 'there is no such buyer: register it first' })

async function showBuyer(
  call: Call,
  withMatches = false,
  erasure?: BuyerProfileBody['erasure'],
): Promise<HttpAnswer> {
  const buyerId = idOf(call)
  const buyer = isId(buyerId) ? await call.cluster.read(reads.buyer, { buyerId }) : undefined
  if (buyer === undefined) return noSuchBuyer()
  const { endpoint, id, interests, name, pausedEndpoint } = buyer
  const seesOwn = findRelation(call) !== 'seller'
  const own = seesOwn && {
    interests,
    ...(endpoint !== undefined && { endpoint }),
    ...(pausedEndpoint !== undefined && { pausedEndpoint }),
  }
  const matches = seesOwn && withMatches && (await readMatches(call.cluster, id))
  const contact = describeContact(await call.cluster.read(reads.person, { buyerId }))
  return jsonAnswer(200, {
    id,
    name,
    interests: [],
    ...own,
    ...contact,
    ...matches,
    ...(erasure && { erasure }),
  } satisfies BuyerProfileBody)
}

async function changeBuyer(
  { cluster, emailSignIn, revoked, texts, warnings }: ProfileContext,
  call: Call,
  changes: Changes,
): Promise<HttpAnswer> {
  // A change to a consignor comes here too, without the rules of this operation.
  const hidden = await refuseProfile(call)
  if (hidden !== undefined) return hidden
  const access = findRelation(call)
  const identity = identityOf(call)
  const buyerId = idOf(call)
  const person = isId(buyerId) ? await call.cluster.read(reads.person, { buyerId }) : undefined
  if (person === undefined) return noSuchBuyer()
  if (access === 'self' && isEndedSession(identity, person)) return revokedAnswer()
  const { interestNotices, texts: wanted, vouch = false, ...given } = changes
  const fields = dropUnchanged(given, person)
  const isEditBySeller = access === 'seller' && Object.keys(fields).length > 0
  const consent = await planConsent(texts, call, person, { texts: wanted, phone: fields.phone })
  const refusal =
    (await refuseRecordChange(call.cluster, identity, person, changes)) ??
    (vouch && !changes.email ? invalid('vouch needs email, the address that you vouch for') : undefined) ??
    (await refuseMissingContact(call.cluster, fields, person)) ??
    consent.refusal
  if (refusal !== undefined) return refusal
  const reply = await warnings.change(call, {
    type: 'change_buyer',
    buyerId,
    ...fields,
    ...(vouch && { vouchFor: changes.email ?? '' }),
    ...(isEditBySeller && { onlyIfAddedBy: subjectOf(identity) }),
    ...(access !== 'self' && (await listNewPhone(call.cluster, person, fields.phone))),
    ...guardByToken(identity, person),
  })
  if (!reply.ok) return rejectionAnswer(reply)
  if (interestNotices !== undefined) await setInterestNotices(cluster, buyerId, interestNotices)
  const changed = await call.cluster.read(reads.person, { buyerId })
  if (changed?.tokensValidAfterMs !== person.tokensValidAfterMs) await revoked()
  if (access === 'self') emailSignIn.confirmNewAddress(call, person, changed)
  return (await saveConsent(call, consent)) ?? (await showBuyer(call))
}

/** A form sends every field, also those that it did not change. */
function dropUnchanged(given: Details, person: PersonView): Details {
  return Object.fromEntries(
    Object.entries(given).filter(([field, value]) => value !== (person[field as keyof PersonView] ?? '')),
  )
}
