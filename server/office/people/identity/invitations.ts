/**
 * The link in an invitation signs the guest in, once. Mail scanners open links, so looking at an invitation changes nothing.
 *
 * People forward invitations, so a link never opens an account with a saved card, or with bids that run or wait.
 * Source: docs/internals/spec.md PERSON3.
 */

import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { InvitationBody } from '../../../../protocol/office/identity.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { type Cluster, type PersonView, reads } from '../../../../state-cluster/index.ts'
import { isRevoked, readRevoked } from '../../../engine/access/revoked.ts'
import { actsAs, subjectOf } from '../../../engine/auth/caller.ts'
import { type Invitation, readInvitationKey } from '../../../engine/auth/invitation-key.ts'
import { isOutside } from '../../../engine/auth/outside.ts'
import { jsonAnswer } from '../../../engine/http/answers.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { readCardsOf } from '../../billing/provider-payments.ts'
import { hasActivity, hasOwnBids } from '../../directory/account-use.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'
import { findSellersEntries } from '../../directory/sellers-entries.ts'
import { isClosedTo } from '../sign-in/closed-address.ts'
import type { ChoiceContext } from './account-choice.ts'
import { claimAccount, isConfirmed, isSameName, staleProofAnswer } from './claims.ts'

const invitationLifeMs = 60 * 24 * 3_600_000
/** How long the device that accepted an invitation can do so again. */
const retryMs = 3_600_000

type Body = HttpBodyOf<'useInvitation'>
type Opened = Invitation &
  Pick<InvitationBody, 'status'> & { readonly person: PersonView; readonly attemptId?: string | undefined }

/** The e-mail addresses and the number that sign a person in. */
async function readAddresses(cluster: Cluster, buyerId: SubjectId): Promise<readonly string[]> {
  const { addresses } = await cluster.read(reads.family, { buyerId })
  const mobile = (await cluster.read(reads.person, { buyerId }))?.mobile
  return mobile === undefined || mobile.status === 'alerts_only' ? addresses : [...addresses, mobile.number]
}

async function open(
  context: ChoiceContext,
  call: Call,
  { attempt, invitation: key }: Body,
): Promise<Opened | undefined> {
  const { clock, tokens } = context
  const { cluster, identity } = call
  const invitation = await readInvitationKey(tokens, key, (buyerId) => readAddresses(cluster, buyerId))
  const person = invitation && (await cluster.read(reads.person, { buyerId: invitation.buyerId }))
  if (invitation === undefined || person === undefined) return undefined
  const { atMs, buyerId } = invitation
  const attemptId =
    attempt &&
    Buffer.from(tokens.hashWithKey(`invitation attempt\n${key}\n${attempt}`), 'base64url').toString(
      'hex',
      0,
      16,
    )
  const family = await cluster.read(reads.family, { buyerId })
  const isRetry = attemptId !== undefined && attemptId === family.attemptId
  if (atMs <= family.signedInAtMs && !isRetry) return { ...invitation, person, status: 'used' }
  const hasStake = async (): Promise<boolean> =>
    (await readCardsOf(cluster, await resolvePerson(cluster, person.id))).length > 0 ||
    (await hasOwnBids(cluster, person.id)) ||
    (!isConfirmed(person, invitation.email) && (await hasActivity(cluster, person)))
  const revoked = await readRevoked(cluster)
  const needsCode =
    clock.nowMs() > atMs + invitationLifeMs ||
    isOutside(person.id) ||
    isClosedTo(context, call, person, invitation.email) ||
    (invitation.email === person.mobile?.number && person.closedWays?.includes('phone')) ||
    [buyerId, person.id].some((subject) => isRevoked(revoked, { subject, issuedAtMs: atMs })) ||
    (isRetry
      ? clock.nowMs() > family.signedInAtMs + retryMs
      : !actsAs(identity, person.id) && (await hasStake()))
  return { ...invitation, person, attemptId, status: needsCode ? 'needs_code' : 'open' }
}

export async function previewInvitation(context: ChoiceContext, call: Call, body: Body): Promise<HttpAnswer> {
  const opened = await open(context, call, body)
  if (opened === undefined) return staleProofAnswer()
  const { email, person, status } = opened
  return jsonAnswer(200, { id: person.id, name: person.name, email, status } satisfies InvitationBody)
}

export async function acceptInvitation(context: ChoiceContext, call: Call, body: Body): Promise<HttpAnswer> {
  const { cluster, identity } = call
  const opened = await open(context, call, body)
  if (opened?.status !== 'open') return staleProofAnswer()
  const { atMs, attemptId, email, person } = opened
  const own = identity && (await cluster.read(reads.person, { buyerId: subjectOf(identity) }))
  const isTwin =
    own?.email === email &&
    own.id !== person.id &&
    own.addedBy === undefined &&
    isSameName(own, person) &&
    findRehearsalOf(person.id) === undefined &&
    (await findSellersEntries(cluster, [person])).size === 0
  const account = await claimAccount(
    context,
    call,
    { atMs, attemptId, email, isInvitation: true },
    person,
    isTwin ? [own] : [],
  )
  return 'status' in account ? account : jsonAnswer(200, account)
}
