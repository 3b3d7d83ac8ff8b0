/**
 * One-time links that sign a browser in on any server: for a guest's QR code, for staff, and for a second device.
 * The replicated state holds only the hash of a link's code, and a command uses the link up.
 */

import type { Clock } from '../../../../lib/runtime/clock.ts'
import type { SignedInBody } from '../../../../protocol/http/page-answers.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { SignInLinkBody } from '../../../../protocol/office/sign-in.ts'
import type { Role } from '../../../../protocol/socket/server-frames.ts'
import { type Cluster, reads } from '../../../../state-cluster/index.ts'
import {
  dateAfter,
  firstGroup,
  isRevoked,
  readRevoked,
  readTokensValidAfter,
  revokedAnswer,
  toSponsor,
} from '../../../engine/access/revoked.ts'
import { findRenewedSeconds } from '../../../engine/access/token-routes.ts'
import { hasRole, type Tokens } from '../../../engine/auth/auth.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import { isSponsorRevoked } from '../../../engine/auth/sign-outs.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { findSiteUrl, identityOf } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { needsOperator } from '../../directory/account-use.ts'
import { chooseLinkSale } from '../policy.ts'
import { type CopiedSession, createCode, hashCode, readCopiedSession } from './link-code.ts'

/** The lifetime of a sign-in link that is opened on the spot, from a screen or a terminal. */
export const signInCodeMsMax = 600_000
/** The lifetime of a link for the caller's own phone, which is at hand. */
const deviceLinkMs = 300_000
/** How long a link signs staff in: long enough for a timed sale of two weeks and its checkout. */
export const staffSessionSeconds = 30 * 24 * 60 * 60

export interface LinkContext {
  readonly clock: Clock
  readonly cluster: Cluster
  readonly config: ServerConfig
  readonly tokens: Tokens
}

interface Grant {
  readonly holder: SubjectId
  readonly roles: readonly Role[]
  readonly lifeMs: number
  /** The only sale in which the token works. */
  readonly saleId?: SaleId
  /** Present if the holder signs in another device of their own. */
  readonly session?: CopiedSession | undefined
}

export function linkHandlers(context: LinkContext) {
  return {
    createBuyerSignInLink: async (call, { saleId }) => {
      const holder = call.params['id'] as SubjectId
      const scope = await chooseLinkSale(call, holder, saleId)
      if ('status' in scope) return scope
      return respondWithLink(context, call, { holder, roles: ['bidder'], lifeMs: signInCodeMsMax, ...scope })
    },
    createOwnSignInLink: (call) => {
      const { roles, sponsor } = identityOf(call)
      const holder = subjectOf(identityOf(call))
      const session = sponsor && { ttlSeconds: staffSessionSeconds, sponsor }
      return respondWithLink(context, call, { holder, roles, lifeMs: signInCodeMsMax, session })
    },
    createDeviceLink: (call) => {
      const caller = identityOf(call)
      const { jobsOnly, roles, sponsor } = caller
      const holder = subjectOf(caller)
      const session = { ttlSeconds: findRenewedSeconds(caller, context.config), jobsOnly, sponsor }
      return respondWithLink(context, call, { holder, roles, lifeMs: deviceLinkMs, session })
    },
  } satisfies Partial<Handlers>
}

export async function respondWithLink(context: LinkContext, call: Call, grant: Grant): Promise<HttpAnswer> {
  const link = await createLink(context, call, grant)
  return 'url' in link ? jsonAnswer(201, link) : link
}

/** Returns the link, or the response that refuses it. */
export async function createLink(
  { clock, cluster, config }: LinkContext,
  call: Call,
  { holder, roles, lifeMs, saleId, session }: Grant,
): Promise<SignInLinkBody | HttpAnswer> {
  const identity = identityOf(call)
  const code = createCode(session)
  const issuedAtMs = clock.nowMs()
  const expiresAtMs = issuedAtMs + lifeMs
  const reply = await cluster.propose(firstGroup(cluster), {
    type: 'add_sign_in_link',
    hash: hashCode(code),
    holder,
    // A link signs a person in, so it never carries a program's role.
    roles: roles.filter((role) => role !== 'backend'),
    issuer: subjectOf(identity),
    issuerRole: hasRole(identity, 'operator') ? 'operator' : 'seller',
    issuedAtMs,
    expiresAtMs,
    ...(saleId && { saleId }),
  })
  if (!reply.ok)
    return problemAnswer(reply.code, { detail: 'too many sign-in links are unused: wait until some expire' })
  if (isRevoked(await readRevoked(cluster), identity)) return revokedAnswer()
  return { url: `${findSiteUrl(config, call.request)}/#/sign-in/${code}`, code, expiresAt: expiresAtMs }
}

/** Uses a link up. Returns undefined if it is unknown, used or expired, or if its holder or issuer has lost access. */
export async function redeemLink(
  { clock, cluster, config, tokens }: LinkContext,
  code: string,
): Promise<SignedInBody | undefined> {
  // Using a link ends the guest's earlier session, so a link that will be refused must stay unused.
  const unused = await cluster.read(reads.unusedLink, { hash: hashCode(code) })
  if (
    unused?.saleId &&
    unused.issuerRole === 'seller' &&
    (await needsOperator(cluster, unused.issuer, unused.holder))
  )
    return undefined
  const startedMs = clock.nowMs()
  const reply = await cluster.propose(firstGroup(cluster), { type: 'use_sign_in_link', hash: hashCode(code) })
  if (!reply.ok || reply.type !== 'sign_in_link') return undefined
  const { holder, issuer, issuerRole, issuedAtMs, roles, saleId } = reply.link
  const { sinceMs = 0 } = reply
  if (sinceMs > 0) tokens.endLinkSessions(holder, sinceMs)
  const revoked = await readRevoked(cluster)
  if (
    isRevoked(revoked, { subject: holder, issuedAtMs }, true) ||
    isRevoked(revoked, { subject: issuer, issuedAtMs })
  )
    return undefined

  const copied = readCopiedSession(code)
  const sponsor = copied?.sponsor
  if (sponsor && isSponsorRevoked(sponsor, revoked.signOuts)) return undefined
  if (
    sponsor?.issuedAtMs !== undefined &&
    isRevoked(revoked, { subject: sponsor.id, issuedAtMs: sponsor.issuedAtMs })
  )
    return undefined

  const isGuest = roles.every((role) => role === 'bidder')
  const person = isGuest
    ? await cluster.read(reads.buyer, { buyerId: holder })
    : (await cluster.read(reads.invitedStaff, {})).find(({ id }) => id === holder)
  if (isGuest && (person === undefined || issuedAtMs <= (await readTokensValidAfter(cluster, holder))))
    return undefined
  if (!copied && issuerRole === 'seller' && (await needsOperator(cluster, issuer, holder))) return undefined

  const isVolunteer = person !== undefined && 'role' in person && person.role === 'volunteer'
  const ttlSeconds = copied?.ttlSeconds ?? (isGuest ? config.tokenTtlSeconds : staffSessionSeconds)
  const { token } = await tokens.issue(
    holder,
    isVolunteer ? ['seller'] : roles,
    ttlSeconds,
    dateAfter(revoked, holder, startedMs),
    {
      link: saleId && { saleId, issuer, sinceMs },
      sponsor: issuer === holder ? copied?.sponsor : toSponsor(revoked, issuer),
      jobsOnly: isVolunteer || copied?.jobsOnly,
    },
  )
  return { token, ...(person !== undefined && { name: person.name }) }
}
