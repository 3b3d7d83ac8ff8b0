/** The rules about contact details that registration and later changes share. */

import type { BuyerProfileBody } from '../../../../protocol/http/page-answers.ts'
import type { ContactField } from '../../../../protocol/office/organisation.ts'
import { type Cluster, type PersonView, reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { type Identity, isBuyerSession, isEndedSession } from '../../../engine/auth/auth.ts'
import { actsAs } from '../../../engine/auth/caller.ts'
import { invalid } from '../../../engine/http/call-parts.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { describeTexts } from '../../directory/text-details.ts'

export function describeContact(person: PersonView | undefined): Partial<BuyerProfileBody> {
  if (person === undefined) return {}
  const { email, emailStatus, interestNotices, language, mailOptOut, phone, postalAddress } = person
  return {
    ...(email !== undefined && { email }),
    ...(emailStatus !== undefined && { emailStatus }),
    ...(phone !== undefined && { phone }),
    ...(postalAddress !== undefined && { postalAddress }),
    ...(language !== undefined && { language }),
    ...(mailOptOut && { mailOptOut }),
    ...(interestNotices && { interestNotices }),
    ...describeTexts(person),
  }
}

/**
 * Refuses a new record that lacks a required detail, and a change that clears one. A person who registered before a detail
 * was required can still renew and change other details.
 */
export async function refuseMissingContact(
  cluster: Cluster,
  given: Partial<Record<ContactField, string>>,
  person: PersonView | undefined,
): Promise<HttpAnswer | undefined> {
  const { settings } = await cluster.read(reads.house, { groupId: firstGroup(cluster) })
  const missing = (settings.requiredContact ?? []).filter((field) =>
    person === undefined ? (given[field] ?? '') === '' : given[field] === '' && person[field] !== undefined,
  )
  if (missing.length === 0) return undefined
  const fields = new Intl.ListFormat('en-GB').format(missing)
  return invalid(`${fields} ${missing.length === 1 ? 'is' : 'are'} required by the organiser`)
}

/**
 * A command field that makes the state machine check the buyer's own token again. Otherwise a request that is in flight
 * during a revocation, or while the owner of the address verifies it, could still redirect the account's mail or webhooks.
 */
export function guardByToken(
  identity: Identity | undefined,
  person: PersonView | undefined,
): { readonly tokenIssuedAtMs?: number } {
  if (
    person === undefined ||
    identity === undefined ||
    !actsAs(identity, person.id) ||
    !isBuyerSession(identity)
  )
    return {}

  // A session that a correction has spared counts as issued just after it, so the next one still refuses the command.
  const sparedAtMs = person.spared && !isEndedSession(identity, person) ? person.tokensValidAfterMs + 1 : 0
  return { tokenIssuedAtMs: Math.max(identity.issuedAtMs, sparedAtMs) }
}
