/**
 * Signs the proven owner of an address in to the records that they say are theirs.
 *
 * Every record is claimed before any is merged. A claim ends the tokens of an unverified record, so whoever held one gains
 * nothing through the merge. Source: docs/internals/spec.md PERSON1, PERSON2.
 */

import { orderedNameKey } from '../../../../protocol/office/same-guest.ts'
import type { SignedInAccount } from '../../../../protocol/office/sign-in.ts'
import { isPhoneAddress } from '../../../../protocol/office/text-kinds.ts'
import { type PersonView, reads } from '../../../../state-cluster/index.ts'
import { firstGroup, isRevoked, readRevoked } from '../../../engine/access/revoked.ts'
import { actsAs } from '../../../engine/auth/caller.ts'
import { problemAnswer } from '../../../engine/http/answers.ts'
import { newRequestId } from '../../../engine/http/derived-ids.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import type { Texts } from '../../texts/texts.ts'
import { isClosedTo } from '../sign-in/closed-address.ts'
import type { EmailSignIn } from '../sign-in/email-sign-in.ts'
import { planMerge } from './merge-plan.ts'
import type { Merger, MergerContext } from './merger.ts'

export interface ClaimContext extends Pick<MergerContext, 'clock' | 'cluster'> {
  readonly emailSignIn: EmailSignIn
  readonly merger: Merger
  readonly texts: Texts
}

export interface Proof {
  /** An e-mail address, or a phone number in international form. */
  readonly email: string
  /** When the code was entered, or the invitation queued. A later revocation voids the proof. */
  readonly atMs: number
  readonly isInvitation?: boolean
  /** A claim that repeats the record's latest attempt succeeds, and changes nothing. */
  readonly attemptId?: string | undefined
  readonly signsOutOthers?: boolean
}

/** A number leads only to records for which it is confirmed. */
export const isConfirmed = ({ emailStatus = 'unverified' }: PersonView, address: string): boolean =>
  isPhoneAddress(address) || emailStatus !== 'unverified'

export const isSameName = (one: PersonView, other: PersonView): boolean =>
  orderedNameKey(one.name) === orderedNameKey(other.name)

export const staleProofAnswer = (): HttpAnswer =>
  problemAnswer('token_invalid', { detail: 'this no longer signs you in: request a new code' })

/** `kept` keeps its details and paddle numbers, and `others` are merged with it. */
export async function claimAccount(
  context: ClaimContext,
  call: Call,
  { atMs, attemptId, email, isInvitation, signsOutOthers }: Proof,
  kept: PersonView,
  others: readonly PersonView[] = [],
): Promise<SignedInAccount | HttpAnswer> {
  const { clock, cluster, emailSignIn, merger, texts } = context
  if ([kept, ...others].some((one) => isClosedTo(context, call, one, email)))
    return problemAnswer('state_changed', {
      detail:
        'somebody has signed in to this account by text, and has not confirmed this address: sign in by text, or ask the staff to check the phone number',
    })

  const nowMs = clock.nowMs()
  const owners = isPhoneAddress(email) ? await texts.findOwners(email) : undefined
  for (const { id } of [kept, ...others]) {
    const claim = owners
      ? ({ type: 'claim_by_number', number: email, stored: owners.get(id) ?? email } as const)
      : ({ type: 'claim_record', email } as const)
    const reply = await cluster.propose(firstGroup(cluster), {
      ...claim,
      buyerId: id,
      nowMs,
      attemptId: attemptId ?? newRequestId(),
      hasToken: actsAs(call.identity, id),
      ...(signsOutOthers && { endsTokens: true }),
      ...(isInvitation && id === kept.id && { invitedAtMs: atMs }),
    })
    if (!reply.ok || isRevoked(await readRevoked(cluster), { subject: id, issuedAtMs: atMs }))
      return staleProofAnswer()
  }
  let buyerId = kept.id
  for (const other of others) {
    const plan = await planMerge(cluster, buyerId, other.id)
    if (plan !== undefined && (await merger.merge(plan, buyerId)).refusal === undefined) buyerId = plan.intoId
    // The records stay apart, and the device stays with the bids that it placed.
    else if (actsAs(call.identity, other.id)) buyerId = other.id
  }
  const person = await cluster.read(reads.person, { buyerId })
  if (person === undefined) return staleProofAnswer()
  return emailSignIn.issueSession(
    call,
    person.id,
    nowMs,
    person.tokensValidAfterMs,
    owners ? 'phone' : 'email',
  )
}
