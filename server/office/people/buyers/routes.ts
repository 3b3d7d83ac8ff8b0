/**
 * HTTP handlers that register and remove buyers.
 *
 * A repeated registration returns a token, so its Idempotency-Key is a credential. Revoking or removing the buyer ends it.
 */

import type { Clock } from '../../../../lib/runtime/clock.ts'
import type { BuyerRegisteredBody } from '../../../../protocol/http/http-answers.ts'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import { isId, type ServerId } from '../../../../protocol/ids.ts'
import { type Cluster, type RevokedTokens, reads } from '../../../../state-cluster/index.ts'
import { may } from '../../../engine/access/policy.ts'
import {
  firstGroup,
  isRevoked,
  nameBackend,
  readRevoked,
  revokedAnswer,
} from '../../../engine/access/revoked.ts'
import { hasRole, type Identity, isEndedSession, type Tokens } from '../../../engine/auth/auth.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import type { ClientLimits } from '../../../engine/auth/client-limits.ts'
import { isOutside } from '../../../engine/auth/outside.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import type { Engine } from '../../../engine/feature.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import { requestOf } from '../../../engine/http/call-parts.ts'
import { buyerIdOf, strangerOf } from '../../../engine/http/derived-ids.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import { type Notifications, refuseUnlistedPush } from '../../../engine/jobs/notification-routes.ts'
import type { ServerMetrics } from '../../../engine/metrics.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import type { AccountWarnings } from '../../directory/account-warnings.ts'
import type { DebtSources } from '../../directory/debts.ts'
import type { ResolvedPerson } from '../../directory/resolved-person.ts'
import { limitRegistration } from '../../directory/routes.ts'
import { refuseRecordChange } from '../record-policy.ts'
import type { EmailSignIn } from '../sign-in/email-sign-in.ts'
import { describeContact, guardByToken, refuseMissingContact } from './buyer-contact.ts'
import { erasePerson, noteErased } from './erasure.ts'
import { requestFirstPaddle } from './first-paddle.ts'
import { setInterestNotices } from './interests.ts'

interface BuyerContext extends DebtSources, Pick<Engine, 'findRoute'> {
  readonly clientLimits: ClientLimits
  readonly clock: Clock
  readonly cluster: Cluster
  readonly config: ServerConfig
  readonly emailSignIn: EmailSignIn
  readonly metrics: ServerMetrics
  readonly notifications: Notifications | undefined
  readonly tokens: Tokens
  readonly warnings: AccountWarnings
  readonly webhookSecretOf?: (signer: string) => string
}

export function buyerHandlers(context: BuyerContext) {
  return {
    registerBuyer: (call, body) => registerBuyer(context, call, body),
    removeBuyer: (call, _, person) => removeBuyer(context, call, person),
  } satisfies Partial<Handlers>
}

const keyUsed =
  'this Idempotency-Key registered a buyer with other details, or too long ago, or before all tokens were revoked: register with a new key'
const keyRevoked =
  'the buyer that this Idempotency-Key registered was revoked: ask the operator for a new token'
const keyRemoved = 'the buyer that this Idempotency-Key registered was removed: register with a new key'

const keyRefused = (detail: string): HttpAnswer => problemAnswer('duplicate_request_differs', { detail })

/** Whether the caller has a bidder's token. A removed person's token stays valid, but must not let them back in. */
async function isInvited(cluster: Cluster, identity: Identity | undefined): Promise<boolean> {
  if (identity === undefined || !hasRole(identity, 'bidder')) return false
  return !(await cluster.read(reads.isErased, { groupId: firstGroup(cluster), buyerId: subjectOf(identity) }))
}

/** An anonymous client or an operator registers a new buyer. A bidder's token updates its own entry. */
async function registerBuyer(
  context: BuyerContext,
  call: Call,
  body: HttpBodyOf<'registerBuyer'>,
): Promise<HttpAnswer> {
  const { config, cluster, clock, tokens, clientLimits, webhookSecretOf } = context
  const { identity, requestId } = call
  const isOperator = may(identity, 'people.manage')
  if (!config.registrationOpen && !isOperator && !(await isInvited(cluster, identity)))
    return problemAnswer('registration_closed')
  const limited = limitRegistration(context, call)
  if (limited !== undefined) return limited
  const unlisted = refuseUnlistedPush(context.notifications, body.endpoint)
  if (unlisted !== undefined) return unlisted
  const subject = subjectOf(identity) ?? strangerOf(requestId, clientLimits.originOf(call.request))
  const isOwn = hasRole(identity, 'bidder') && !isOperator
  const interests = body.interests.toSorted()
  const { name, endpoint, interests: _interests, interestNotices, sale, ...contact } = body
  const account = { name, interests: body.interests, ...(endpoint !== undefined && { endpoint }) }
  const known = isOwn ? await cluster.read(reads.person, { buyerId: subject }) : undefined
  // Registering again replaces the interests and the webhook, also with none.
  const { sale: _sale, ...changes } = { endpoint: '', ...body, interests }
  const forbidden = identity && known && (await refuseRecordChange(cluster, identity, known, changes))
  if (forbidden !== undefined) return forbidden
  const incomplete = isOperator ? undefined : await refuseMissingContact(cluster, contact, known)
  if (incomplete !== undefined) return incomplete
  const before = await readRevoked(cluster)
  // After all tokens are revoked, an old key derives a different id, so it cannot reach the old buyer.
  const generation = before.allUntilMs === 0 ? [] : [before.allUntilMs]
  const details = Object.keys(contact).length === 0 ? [] : [contact]
  const content = JSON.stringify([name, interests, endpoint, ...generation, ...details])
  const buyerId = isOwn ? subject : buyerIdOf(subject, requestId, content)
  const refusalBy = (revoked: RevokedTokens): HttpAnswer | undefined => {
    if (identity !== undefined && isRevoked(revoked, identity)) return revokedAnswer()
    if (isOwn) return undefined
    if (revoked.allUntilMs !== before.allUntilMs) return keyRefused(keyUsed)
    return revoked.subjects.some(([one]) => one === buyerId) ? keyRefused(keyRevoked) : undefined
  }
  // Checked before the command too, so that a revoked key cannot store a removed buyer's details again.
  const early = refusalBy(before)
  if (early !== undefined) return early
  const startedMs = clock.nowMs()
  const reply = await context.warnings.change(call, {
    type: 'register_buyer',
    subject,
    ...requestOf(call),
    buyerId,
    serverId: config.serverId as ServerId,
    ...account,
    interests,
    ...contact,
    ...guardByToken(identity, known),
    ...nameBackend(identity),
    ...(isOperator && (contact.email ?? '') !== '' && { byStaff: true as const }),
    ...(isOperator ? { mayUseReserve: true as const } : {}),
  })
  if (!reply.ok && reply.code === 'state_changed') return revokedAnswer()
  if (!reply.ok) return rejectionAnswer(reply, { details: { duplicate_request_differs: keyUsed } })
  const [after, buyer, person] = await Promise.all([
    readRevoked(cluster),
    cluster.read(reads.buyer, { buyerId }),
    cluster.read(reads.person, { buyerId }),
  ])
  const refusal = refusalBy(after) ?? (buyer === undefined ? keyRefused(keyRemoved) : undefined)
  if (refusal !== undefined) return refusal
  // Verifying the address invalidates the idempotency key and all earlier tokens.
  const endedMs = person?.tokensValidAfterMs ?? 0
  if ((endedMs > 0 && !isOwn) || buyer?.id !== buyerId) return keyRefused(keyUsed)
  if (identity !== undefined && isEndedSession(identity, person)) return revokedAnswer()
  if (isOwn) await noteErased(cluster, buyerId, false)
  const setsNotices = interestNotices !== undefined
  if (setsNotices) await setInterestNotices(cluster, buyerId, interestNotices)
  // Two milliseconds, because a token's time may be read back one lower.
  const issuedAtMs = Math.max(startedMs, endedMs + 2)
  const ttlSeconds = ttlOf(context, identity, isOwn)
  const isByStaff = !isOwn && !isOperator && hasRole(identity, 'seller')
  const sessionLimits = { ...identity, ...(isByStaff && { fromStaff: true as const }) }
  const { token } = await tokens.issue(buyerId, ['bidder'], ttlSeconds, issuedAtMs, sessionLimits)
  context.emailSignIn.confirmNewAddress(call, known, person)
  const paddle = sale && (await requestFirstPaddle(context, call, token, sale))
  const answer: BuyerRegisteredBody = {
    id: buyerId,
    ...account,
    ...describeContact(setsNotices ? await cluster.read(reads.person, { buyerId }) : person),
    token,
    ...(paddle !== undefined && { paddle }),
    ...(endpoint !== undefined && webhookSecretOf && { webhookSecret: webhookSecretOf(buyerId) }),
  }
  return jsonAnswer(201, answer)
}

/** Erases a buyer's personal data. Bids and tokens stay, but new bids are refused. `Location` names the person, unless nobody matched. */
async function removeBuyer(context: BuyerContext, call: Call, person: ResolvedPerson): Promise<HttpAnswer> {
  const { notifications } = context
  if (isId(person.id)) {
    const reply = await erasePerson(context, call, person)
    if (!reply.ok) return problemAnswer(reply.code)
    await notifications?.eraseRemoved?.()
  }
  const isUnmatched = call.target !== undefined && call.target.matched === undefined
  const headers = isUnmatched ? {} : { Location: `/buyers/${encodeURIComponent(person.id)}` }
  return { status: 204, headers, body: '' }
}

/**
 * The lifetime of a registered buyer's token. It never outlives the identity provider's token that was used
 * to register, and a bidder who registers again gets no longer a lifetime than by renewing.
 */
function ttlOf({ config, clock }: BuyerContext, identity: Identity | undefined, isOwn: boolean): number {
  if (identity === undefined) return config.tokenTtlSeconds
  if (!isOutside(subjectOf(identity))) {
    const lifeSeconds = Math.max(1, Math.floor((identity.expiresAtMs - identity.issuedAtMs) / 1000))
    return isOwn ? Math.min(config.tokenTtlSeconds, lifeSeconds) : config.tokenTtlSeconds
  }
  const leftSeconds = Math.floor((identity.expiresAtMs - clock.nowMs()) / 1000)
  // This is negative within the clock tolerance. A minimum lifetime would let a client extend its access
  // forever by registering again.
  return Math.min(config.tokenTtlSeconds, leftSeconds)
}
