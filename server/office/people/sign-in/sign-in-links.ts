/**
 * One-time links that sign a browser in on any server: for a guest's QR code, for staff, and for an operator.
 * The replicated state holds only the hash of a link's code, and a command uses the link up.
 */

import { createHash, randomBytes } from 'node:crypto'
import type { Clock } from '../../../../lib/runtime/clock.ts'
import { type AuctionId, isId, type SaleId, type SubjectId } from '../../../../protocol/ids.ts'
import { lotOfId } from '../../../../protocol/lots.ts'
import type { SignedInBody } from '../../../../protocol/page-answers.ts'
import type { Role } from '../../../../protocol/server-frames.ts'
import type { SignInLinkBody } from '../../../../protocol/sign-in.ts'
import { type Cluster, reads } from '../../../../state-cluster/index.ts'
import { isFeatureOn, isPeopleOn, peopleOffAnswer } from '../../../engine/access/features.ts'
import { may } from '../../../engine/access/policy.ts'
import {
  firstGroup,
  isRevoked,
  readRevoked,
  readTokensValidAfter,
  revokedAnswer,
} from '../../../engine/access/revoked.ts'
import { hasRole, type Tokens } from '../../../engine/auth/auth.ts'
import { isOutside } from '../../../engine/auth/outside.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { identityOf } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer, HttpRequest } from '../../../engine/transport/socket.ts'
import {
  isAccountInUse,
  isRegisteredId,
  readAccountEvents,
  readJoinedSales,
  readRunningBids,
} from '../../directory/account-use.ts'
import { maySeePerson } from '../../directory/person-access.ts'

/** The lifetime of a sign-in link that is opened on the spot, from a screen or a terminal. */
export const signInCodeMsMax = 600_000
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
}

const hashCode = (code: string): string => createHash('sha256').update(code).digest('base64url')

export function linkHandlers(context: LinkContext) {
  return {
    createBuyerSignInLink: async (call, { saleId }) => {
      const holder = call.params['id'] as SubjectId
      const scope = (await refuseBuyerLink(call, holder)) ?? (await chooseSale(call, holder, saleId))
      if ('status' in scope) return scope
      return respondWithLink(context, call, { holder, roles: ['bidder'], lifeMs: signInCodeMsMax, ...scope })
    },
    createOwnSignInLink: (call) => {
      const { subject: holder, roles } = identityOf(call)
      if (isOutside(holder)) return outsideAnswer()
      return respondWithLink(context, call, { holder, roles, lifeMs: signInCodeMsMax })
    },
  } satisfies Partial<Handlers>
}

const outsideAnswer = (): HttpAnswer =>
  problemAnswer('role_missing', { detail: 'this account signs in at its identity provider' })

async function refuseBuyerLink(call: Call, buyerId: SubjectId): Promise<HttpAnswer | undefined> {
  const { cluster } = call
  if (!(await isPeopleOn(cluster))) return peopleOffAnswer()
  const unknown = problemAnswer('not_found', { detail: 'there is no such person in your sales' })
  if (!isId(buyerId) || (await cluster.read(reads.buyer, { buyerId })) === undefined) return unknown
  const caller = identityOf(call)
  if (!(await maySeePerson(cluster, caller, buyerId))) return unknown
  if (!may(caller, 'people.manage') && (await needsOperator(cluster, caller.subject, buyerId)))
    return problemAnswer('role_missing', {
      detail:
        'this person has verified an address, bid, saved a card or taken part outside your sales: ask them to sign in by e-mail, or ask an operator',
    })
  return isOutside(buyerId) ? outsideAnswer() : undefined
}

/** Limits a clerk's link to a sale in which the clerk admits guests. An operator's link is limited only at check-in, so that an undo can end it. */
async function chooseSale(
  { cluster, identity }: Call,
  holder: SubjectId,
  saleId: SaleId | undefined,
): Promise<Pick<Grant, 'saleId'> | HttpAnswer> {
  if (!(await isFeatureOn(cluster, 'staff_jobs'))) return {}
  if (may(identity, 'people.manage'))
    return saleId && (await hasArrived(cluster, saleId, holder)) ? { saleId } : {}
  const sales = saleId ? [await cluster.read(reads.sale, { saleId })] : await readJoinedSales(cluster, holder)
  const sale = sales.find((one) => may(identity, 'paddles.admit', one))
  if (sale !== undefined) return { saleId: sale.id }
  return problemAnswer('role_missing', {
    detail:
      'your link works in one sale: add this person to a sale in which you admit guests, or ask an operator',
  })
}

async function hasArrived(cluster: Cluster, bookId: SaleId, holder: SubjectId): Promise<boolean> {
  if (!(await isFeatureOn(cluster, 'one_account'))) return false
  return (await cluster.read(reads.arrivals, { bookId })).some(({ guestId }) => guestId === holder)
}

async function needsOperator(cluster: Cluster, sellerId: SubjectId, buyerId: SubjectId): Promise<boolean> {
  const person = await cluster.read(reads.person, { buyerId })
  return (
    person === undefined ||
    (await isAccountInUse(cluster, person)) ||
    isUsedElsewhere(cluster, sellerId, buyerId)
  )
}

/** Whoever sees a link can open it, so a seller gets one only for an account that is used nowhere else. */
export async function isUsedElsewhere(
  cluster: Cluster,
  sellerId: SubjectId,
  personId: SubjectId,
): Promise<boolean> {
  if (!isRegisteredId(personId)) return true
  if (await cluster.read(reads.isInOtherSales, { personId, sellerId })) return true
  const auctionIds = new Set<AuctionId>()
  // The account's own events also name auctions that are over, which the list of its bids leaves out.
  for await (const event of readAccountEvents(cluster, personId)) {
    if ('auctionId' in event) auctionIds.add(event.auctionId)
    else if (!('saleId' in event)) return true
  }
  for await (const auctionId of readRunningBids(cluster, personId)) auctionIds.add(auctionId)
  for (const auctionId of auctionIds) {
    // Bidding on a lot needs a paddle, so lots were covered above.
    if (lotOfId(auctionId) !== undefined) continue
    if ((await cluster.read(reads.auction, { auctionId }))?.sellerId !== sellerId) return true
  }
  return false
}

export async function respondWithLink(context: LinkContext, call: Call, grant: Grant): Promise<HttpAnswer> {
  const link = await createLink(context, call, grant)
  return 'url' in link ? jsonAnswer(201, link) : link
}

/** Returns the link, or the response that refuses it. */
export async function createLink(
  { clock, cluster, config }: LinkContext,
  call: Call,
  { holder, roles, lifeMs, saleId }: Grant,
): Promise<SignInLinkBody | HttpAnswer> {
  if (!(await isPeopleOn(call.cluster))) return peopleOffAnswer()
  const identity = identityOf(call)
  const code = randomBytes(32).toString('base64url')
  const issuedAtMs = clock.nowMs()
  const expiresAtMs = issuedAtMs + lifeMs
  const reply = await cluster.propose(firstGroup(cluster), {
    type: 'add_sign_in_link',
    hash: hashCode(code),
    holder,
    roles,
    issuer: identity.subject,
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

/** Only staff get here, so the headers of their request can be trusted. */
export function findSiteUrl({ publicUrl, serverTlsCert }: ServerConfig, request: HttpRequest): string {
  if (publicUrl !== undefined) return publicUrl
  const origin = request.header('origin')
  if (/^https?:\/\/[^/]+$/.test(origin)) return origin
  return `${serverTlsCert === undefined ? 'http' : 'https'}://${request.header('host')}`
}

/** Uses a link up. Returns undefined if it is unknown, used or expired, or if its holder or issuer has lost access. */
export async function redeemLink(
  { clock, cluster, config, tokens }: LinkContext,
  code: string,
): Promise<SignedInBody | undefined> {
  if (!(await isPeopleOn(cluster))) return undefined
  // Using a link ends the guest's earlier session, so a link that will be refused must stay unused.
  const hasJobs = await isFeatureOn(cluster, 'staff_jobs')
  const unused = hasJobs ? await cluster.read(reads.unusedLink, { hash: hashCode(code) }) : undefined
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
  if ([holder, issuer].some((subject) => isRevoked(revoked, { subject, issuedAtMs }))) return undefined
  const isGuest = roles.every((role) => role === 'bidder')
  const person = isGuest
    ? await cluster.read(reads.buyer, { buyerId: holder })
    : (await cluster.read(reads.invitedStaff, {})).find(({ id }) => id === holder)
  if (isGuest && (person === undefined || issuedAtMs <= (await readTokensValidAfter(cluster, holder))))
    return undefined
  if (issuerRole === 'seller' && (await needsOperator(cluster, issuer, holder))) return undefined
  const ttlSeconds = isGuest ? config.tokenTtlSeconds : staffSessionSeconds
  const { token } = await tokens.issue(
    holder,
    roles,
    ttlSeconds,
    startedMs,
    saleId && { saleId, issuer, sinceMs },
  )
  return { token, ...(person !== undefined && { name: person.name }) }
}
