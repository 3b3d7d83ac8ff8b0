/** HTTP handlers that issue, renew and revoke tokens. See revoked.ts for how they avoid racing with a revocation. */

import type { Clock } from '../../../lib/runtime/clock.ts'
import type { TokenIssuedBody, TokensRevokedBody } from '../../../protocol/http/http-answers.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { decodeUserId, encodeUserId, isEncodedUserId } from '../../../protocol/user-ids.ts'
import { readDescription } from '../../../protocol/values/person-description.ts'
import { type Cluster, reads } from '../../../state-cluster/engine.ts'
import { actsForHouse, hasRole, type Identity, type Tokens } from '../auth/auth.ts'
import { subjectOf } from '../auth/caller.ts'
import { isOutside, outsideSubject } from '../auth/outside.ts'
import type { ServerConfig } from '../config.ts'
import { jsonAnswer, problemAnswer } from '../http/answers.ts'
import { identityOf, invalid, propose, senderOf } from '../http/call-parts.ts'
import type { Call, Handlers } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { replaceOwnTokens } from './end-sessions.ts'
import { isFeatureOn } from './features.ts'
import {
  awaitRevoked,
  firstGroup,
  isRevoked,
  readRevoked,
  refuseEndedSession,
  revokedAnswer,
  toBackendSponsor,
  toSponsor,
} from './revoked.ts'

export type ListWebhooksToCheck = (
  cluster: Cluster,
  subject: SubjectId | undefined,
) => Promise<NonNullable<TokensRevokedBody['siteWebhooks']>>

interface TokenContext {
  readonly listWebhooksToCheck?: ListWebhooksToCheck | undefined
  readonly clock: Clock
  readonly cluster: Cluster
  readonly config: ServerConfig
  readonly tokens: Tokens
  /** Applies the latest revocations to this server. */
  readonly revoked: () => Promise<void>
}

export function tokenHandlers(context: TokenContext) {
  return {
    issueToken: (call, body) => issueToken(context, call, body),
    renewToken: (call) => renewToken(context, call),
    endOtherSessions: (call) => endOtherSessions(context, call),
    revokeTokens: (call, body) => revokeTokens(context, call, body),
  } satisfies Partial<Handlers>
}

async function issueToken(
  { clock, cluster, tokens, config }: TokenContext,
  call: Call,
  body: HttpBodyOf<'issueToken'>,
): Promise<HttpAnswer> {
  const { roles } = body
  const subject = encodeUserId(body.subject)
  // A user who could choose this id on the site would get another user's account.
  if (isEncodedUserId(body.subject))
    return invalid('subject is the stored form of a user id: pass the id that your site uses')
  if (isOutside(subject))
    return invalid('this subject belongs to the identity provider, which issues its tokens')
  const { subject: actor, ...by } = senderOf(call, body.reason)
  const startedMs = clock.nowMs()
  // The state then keeps the subject as one of the house's ids.
  const isForOperator = roles.includes('operator') || roles.includes('backend')
  const tokenRole = await findRoleToNote(cluster, roles)
  // Record the audit event first, so that no token is in use without one.
  await propose(cluster, firstGroup(cluster), {
    type: 'note_act',
    act: 'issue_token',
    object: subject,
    actor,
    role: 'operator',
    ...by,
    ...(isForOperator && { isForOperator }),
    ...(tokenRole && { tokenRole }),
  })
  const revoked = await readRevoked(cluster)
  if (isRevoked(revoked, identityOf(call))) return revokedAnswer()
  const ttlSeconds = body.ttlSeconds ?? config.tokenTtlSeconds
  const sponsor = hasRole(call.identity, 'operator')
    ? (toSponsor(revoked, actor) ?? identityOf(call).sponsor)
    : toBackendSponsor(revoked, identityOf(call))
  const { token, expiresAtMs } = await tokens.issue(subject, roles, ttlSeconds, startedMs, { sponsor })
  const answer: TokenIssuedBody = { token, subject: decodeUserId(subject), roles, expiresAt: expiresAtMs }
  return jsonAnswer(201, answer)
}

/** The roles besides `operator` that no user of a site has. */
const houseRoles = ['backend', 'auditor', 'bookkeeper'] as const

/** The state remembers who has had one of the house's roles, so that no backend acts on them. */
async function findRoleToNote(
  cluster: Cluster,
  roles: Identity['roles'],
): Promise<(typeof houseRoles)[number] | undefined> {
  const role = houseRoles.find((one) => roles.includes(one))
  return role !== undefined && (await isFeatureOn(cluster, 'site_backends')) ? role : undefined
}

async function hasBeenBackend(cluster: Cluster, subject: SubjectId): Promise<boolean> {
  // A state node of the last release does not know the read.
  if (!(await isFeatureOn(cluster, 'site_backends'))) return false
  return (await cluster.read(reads.roleHolders, {})).some(
    ([id, role]) => id === subject && role === 'backend',
  )
}

/** The lifetime of a token that continues this session. */
export function findRenewedSeconds(identity: Identity, config: ServerConfig): number {
  const { expiresAtMs, issuedAtMs } = identity
  const lifeSeconds = Math.max(1, Math.floor((expiresAtMs - issuedAtMs) / 1000))
  return actsForHouse(identity) ? lifeSeconds : Math.min(lifeSeconds, config.tokenTtlSeconds)
}

/**
 * Issues a new token with the same lifetime, subject and roles. An identity provider's tokens must be renewed
 * there.
 */
async function renewToken({ clock, cluster, tokens, config }: TokenContext, call: Call): Promise<HttpAnswer> {
  const { roles, issuedAtMs } = identityOf(call)
  const subject = subjectOf(identityOf(call))
  const startedMs = clock.nowMs()
  if (isRevoked(await awaitRevoked(cluster), { subject, issuedAtMs })) return revokedAnswer()
  const ended = await refuseEndedSession(cluster, identityOf(call))
  if (ended !== undefined) return ended
  const ttlSeconds = findRenewedSeconds(identityOf(call), config)
  const { token, expiresAtMs: until } = await tokens.issue(
    subject,
    roles,
    ttlSeconds,
    startedMs,
    identityOf(call),
  )
  const answer: TokenIssuedBody = { token, subject: decodeUserId(subject), roles, expiresAt: until }
  return jsonAnswer(201, answer)
}

async function endOtherSessions(context: TokenContext, call: Call): Promise<HttpAnswer> {
  const issued = await replaceOwnTokens(context, call)
  if ('status' in issued) return issued

  const caller = identityOf(call)
  const answer: TokenIssuedBody = {
    token: issued.token,
    subject: decodeUserId(subjectOf(caller)),
    roles: caller.roles,
    expiresAt: issued.expiresAtMs,
  }
  return jsonAnswer(201, answer)
}

/** Responds once this server refuses the tokens. Other servers follow within a second. */
async function revokeTokens(
  { cluster, listWebhooksToCheck, revoked, tokens }: TokenContext,
  call: Call,
  body: HttpBodyOf<'revokeTokens'>,
): Promise<HttpAnswer> {
  const { issuedUntil } = body
  const outside = body.outsideSubject === undefined ? undefined : outsideSubject(body.outsideSubject)
  if (body.outsideSubject !== undefined && (outside === undefined || body.subject !== undefined))
    return invalid(
      'outsideSubject must be 1 to 255 printable characters, and cannot be combined with subject',
    )
  const subject = outside ?? body.subject
  if (
    body.matchedBy !== undefined &&
    (subject === undefined || !readDescription(decodeUserId(body.matchedBy)))
  )
    return invalid('matchedBy must be the address, number or name of subject')
  const matched = call.target?.matched
  const named = { ...(subject !== undefined && { subject }), ...(matched && { matched }) }
  if (body.dryRun) return jsonAnswer(200, { ...named, revoked: false } satisfies TokensRevokedBody)

  // The id of a merged record still names its person, whose newer tokens have the id that was kept.
  const audited = new Set([subject, subject && tokens.merges.resolve(subject)])
  // The address that matched may also be the subject of a token that is not used yet. It stays out of the ledger.
  for (const one of new Set([...audited, body.matchedBy ?? subject])) {
    const reply = await cluster.propose(firstGroup(cluster), {
      type: 'revoke_tokens',
      ...(one !== undefined && { subject: one }),
      ...(issuedUntil !== undefined && { untilMs: issuedUntil }),
      ...(audited.has(one) && { by: senderOf(call, body.reason) }),
      ...(!hasRole(call.identity, 'operator') && { isFromBackend: true }),
    })
    if (!reply.ok) {
      const detail =
        "too many subjects have revoked tokens: an operator must revoke everyone's tokens up to a given time instead"
      return problemAnswer(reply.code, { detail })
    }
  }
  await revoked()

  const siteWebhooks = (await listWebhooksToCheck?.(cluster, subject)) ?? []
  const isBackend = subject !== undefined && (await hasBeenBackend(cluster, subject))
  const answer: TokensRevokedBody = {
    ...named,
    revoked: true,
    ...(siteWebhooks.length > 0 && { siteWebhooks }),
    ...(isBackend && { isBackend }),
  }
  return jsonAnswer(200, answer)
}
