/**
 * Issues and verifies JSON Web Tokens.
 *
 * A token is signed either by this deployment (HS256, with its own secret) or by a configured identity
 * provider, called the "authority" here (with its published keys). outside.ts maps the provider's subjects
 * and roles, and key-source.ts fetches its keys.
 *
 * The algorithm selects the kind of key before the signature is checked, so a public key is never used as an
 * HMAC secret. A token without an expiry or a usable subject is refused. Verified identities are kept in an
 * LRU cache, and their expiry is checked on every use.
 * Source: RFC 7519; RFC 8725 §3.1; docs/reference/protocol.md, "HTTP" and "WebSocket".
 */

import { createHmac, timingSafeEqual, webcrypto } from 'node:crypto'
import {
  createLocalJWKSet,
  createRemoteJWKSet,
  decodeJwt,
  decodeProtectedHeader,
  errors,
  type JSONWebKeySet,
  type JWTPayload,
  type JWTVerifyGetKey,
  type JWTVerifyOptions,
  jwtVerify,
  UnsecuredJWT,
} from 'jose'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import { isId, type SubjectId } from '../../../protocol/ids.ts'
import { tokenLengthMax } from '../../../protocol/limits.ts'
import { type Role, roles } from '../../../protocol/socket/server-frames.ts'
import { limits, type PersonView, type RevokedTokens } from '../../../state-cluster/engine.ts'
import { type Caller, operatorId, subjectOf, toTokenSubject } from './caller.ts'
import { KeySource, type LoadKeys, type Published } from './key-source.ts'
import type { LinkScope } from './link-scope.ts'
import { Merges } from './merges.ts'
import { isOutside, outsideRoles, outsideSubject, type RoleMapping } from './outside.ts'
import { SignOuts, type Sponsor } from './sign-outs.ts'
import { Standings } from './standings.ts'

/** The subject and the roles of a verified token. */
export interface Identity extends Caller, SessionLimits {
  /** Distinct roles, in the protocol's order. A client without roles may only watch. */
  readonly roles: readonly Role[]
  readonly expiresAtMs: number
  /** 0 if the token has no `iat` claim. */
  readonly issuedAtMs: number
  /** True if this deployment signed the token, and false if an identity provider did. */
  readonly isOwn: boolean
  /** A seller of the identity provider, whose sellers the settings declare to be staff. */
  readonly isProviderStaff?: true
  /** The newest sign-out that the issuing server knew (sign-outs.ts). */
  readonly seen?: number
  /** This server's standings of sellers, which the policy asks. Absent in an identity that came from no token. */
  readonly standings?: Standings
}

/** The claims that confine a session. A renewal keeps them. */
export interface SessionLimits {
  /** Present if the token came from a clerk's sign-in link. */
  readonly link?: LinkScope | undefined
  /** The session ends when this person is removed or their tokens are revoked. */
  readonly sponsor?: Sponsor | undefined
  /** A volunteer has jobs in other people's sales, and creates none. */
  readonly jobsOnly?: true | undefined
  /** A member of staff registered this buyer, and so has seen the token. */
  readonly fromStaff?: true | undefined
  /** A buyer signed in through their address or their number, with a code or an invitation. */
  readonly way?: 'email' | 'phone' | undefined
}

/** The fields of a buyer's record that say which of its sessions have ended. */
type EndedSessions = Pick<PersonView, 'tokensValidAfterMs'> & { readonly spared?: PersonView['spared'] }

/**
 * Revocation cut-offs in epoch ms, for everyone and per subject. Tokens issued up to a cut-off are invalid.
 */
export interface Revoked extends Pick<RevokedTokens, 'signOuts'> {
  readonly allUntilMs: number
  readonly subjects: Iterable<readonly [subject: SubjectId, untilMs: number]>
}

export type TokenCheck =
  | { readonly ok: true; readonly identity: Identity }
  /**
   * `retryAfterMs` is set if a retry may succeed, because the provider's keys are unavailable or the token is
   * not valid yet.
   */
  | { readonly ok: false; readonly message: string; readonly retryAfterMs?: number }

export interface IssuedToken {
  readonly token: string
  readonly expiresAtMs: number
}

/** An external identity provider whose tokens this deployment accepts. */
export interface Authority {
  /** Loads the provider's JSON Web Key Set as text. */
  readonly load: LoadKeys
  /** Whether the keys must be readable at startup, which is the case for a file. */
  readonly isAtHand: boolean
  /** The required `iss` claim. */
  readonly issuer: string
  /** The expected `aud`. In a token without `aud`, `client_id` stands in for it. */
  readonly audience: string
  /** False also accepts tokens without `aud`. A token with another `aud` is always refused. */
  readonly isAudienceRequired: boolean
  /** The operator set an audience for this provider, so Cognito tokens of other app clients are always refused. */
  readonly isAudienceExplicit?: boolean
  /** The claim that lists roles. `roles` maps its values to Martillo's roles. */
  readonly rolesClaim: string
  readonly roles: RoleMapping
}

/**
 * A second key of at least 32 bytes, for key rotation. It signs nothing here, but its tokens are accepted
 * until `untilMs` (epoch ms).
 */
export interface OtherSecret {
  readonly secret: Uint8Array
  readonly untilMs: number
}

/** The keys of the deployment's own tokens. */
export interface HouseSecrets {
  /** The signing key, at least 32 bytes. */
  readonly secret: Uint8Array
  readonly other?: OtherSecret
}

export interface TokenOptions extends HouseSecrets {
  readonly audience: string
  readonly authority?: Authority
  /** The identity provider's sellers are the house's staff. */
  readonly providerSellersAreStaff?: boolean
  /** How far clocks may differ, for `exp` and `nbf`. */
  readonly toleranceSeconds: number
  /** How many verified tokens are cached. */
  readonly cacheMax: number
  readonly clock: Clock
  readonly logger: Logger
}

const authorityAlgorithms = ['RS256', 'PS256', 'ES256', 'ES384', 'EdDSA']
const houseIssuer = 'martillo'
const encodeHeader = (header: object): string =>
  `${Buffer.from(JSON.stringify(header)).toString('base64url')}.`
const issuedHeader = encodeHeader({ alg: 'HS256', typ: 'JWT' })
const unsignedHeader = encodeHeader({ alg: 'none' })
/**
 * A token that becomes valid within this time gets 503 instead of 401, because the identity provider's clock may be
 * ahead.
 */
const earlyMsMax = 300_000
/** Keys of the identity provider that are tried for one token. */
const triedKeysMax = 16

/** A token's claims, or the reason for refusing it. `key` is set if one of our own keys signed it. */
type Read = { readonly payload: JWTPayload; readonly key?: HouseKey } | { readonly refused: TokenCheck }

/** One of the deployment's own keys. Its tokens are accepted until `untilMs` (epoch ms). */
interface HouseKey {
  readonly secret: Uint8Array
  /** Imported once: importing it for each token would cost more than verifying the token. */
  readonly imported: Promise<webcrypto.CryptoKey>
  untilMs: number
}

export class Tokens {
  readonly merges = new Merges()
  readonly standings = new Standings()
  readonly signOuts: SignOuts
  /** For the identity of a merged person, the identity that its token states. */
  readonly #stated = new WeakMap<Identity, Identity>()
  readonly #options: TokenOptions
  /** The accepted keys. The first one signs new tokens. */
  #keys: readonly HouseKey[] = []
  /** The key that signed each identity's token. */
  readonly #keyOf = new WeakMap<Identity, HouseKey>()
  readonly #authorityKeys: KeySource<readonly JWTVerifyGetKey[]> | undefined
  readonly #verified = new Map<string, Identity>()
  #authorityFailed: () => void = () => undefined
  #revokedAllMs = 0
  #revoked: ReadonlyMap<SubjectId, number> = new Map()
  /** Copied from the buyers' records. */
  readonly #ended = new Map<SubjectId, EndedSessions>()
  /** A copy of the access domain's `cutoffs`. */
  readonly #linkCutoffs = new Map<string, number>()

  constructor(options: TokenOptions) {
    const { authority, clock, logger } = options
    this.#options = options
    this.signOuts = new SignOuts(clock)
    this.useSecrets(options)
    if (authority === undefined) return
    this.#authorityKeys = new KeySource({
      load: authority.load,
      read: keysOf,
      changed: () => this.#forgetOutside(),
      failed: () => this.#authorityFailed(),
      clock,
      logger,
    })
  }

  /** Sets the listener that is called whenever the identity provider's keys cannot be fetched. */
  onAuthorityFailure(listener: () => void): void {
    this.#authorityFailed = listener
  }

  /** Verifies a token. The result is synchronous for a cached token, and for a valid one that `issue` wrote. Never rejects. */
  verify(token: string): TokenCheck | Promise<TokenCheck> {
    const known = this.#verified.get(token)
    if (known === undefined) return this.#verifyAnew(token)
    const end = this.#endOf(known)
    if (end !== undefined) {
      this.#verified.delete(token)
      return refused(end)
    }
    this.#verified.delete(token)
    this.#verified.set(token, known)
    return { ok: true, identity: this.#resolve(known) }
  }

  /** Whether `verify` answers from its cache. */
  isKnown(token: string): boolean {
    return this.#verified.has(token)
  }

  /** Whether verifying the token may have to wait for the identity provider's keys. */
  asksAuthority(token: string): boolean {
    return algorithmOf(token) !== 'HS256'
  }

  /** Replaces the keys. `secret` signs from now on, and tokens of any key that was dropped become invalid. */
  useSecrets({ secret, other }: HouseSecrets): void {
    const before = this.#keys
    const isOther = other !== undefined && Buffer.compare(other.secret, secret) !== 0
    const wanted = [{ secret, untilMs: Number.POSITIVE_INFINITY }, ...(isOther ? [other] : [])]
    this.#keys = wanted.map((one) => {
      const known = before.find((key) => Buffer.compare(key.secret, one.secret) === 0)
      return known ?? { ...one, imported: imported(one.secret) }
    })
    for (const key of before) key.untilMs = Number.NEGATIVE_INFINITY
    for (const [at, key] of this.#keys.entries()) key.untilMs = wanted[at]?.untilMs ?? key.untilMs
  }

  /** Whether the current signing key signed this identity's token. */
  isOfPresentKey(identity: Identity): boolean {
    return this.#keyOf.get(identity) === this.#keys[0]
  }

  /** Repeats an earlier successful check, for a request that has waited since. */
  recheck(check: TokenCheck): TokenCheck {
    if (!check.ok) return check
    const end = this.#endOf(check.identity)
    return end === undefined ? { ok: true, identity: this.#resolve(check.identity) } : refused(end)
  }

  /** Whether the subject was merged away since its token was verified. */
  isMerged(identity: Identity): boolean {
    return this.#follow(identity) !== undefined
  }

  #follow(identity: Identity): Identity | undefined {
    const next = this.merges.follow(identity)
    return next && isBuyerSession(identity) ? next : undefined
  }

  #resolve(identity: Identity): Identity {
    const next = this.#follow(identity)
    if (next === undefined) return identity
    this.#stated.set(next, this.#stated.get(identity) ?? identity)
    return this.#resolve(next)
  }

  /** Whether a verified identity's token has since expired or been revoked. */
  isOver(identity: Identity): boolean {
    return this.#endOf(identity) !== undefined
  }

  /** Replaces the set of revocations. */
  revoke({ allUntilMs, subjects, ...others }: Revoked): void {
    this.signOuts.replace(others)
    this.#revokedAllMs = allUntilMs
    this.#revoked = new Map(subjects)
  }

  /** Refuses this buyer's ended sessions. Returns whether that is a change. */
  endBuyerTokens(buyerId: SubjectId, ended: EndedSessions): boolean {
    const known = this.#ended.get(buyerId)
    this.#ended.set(buyerId, ended)
    return known?.tokensValidAfterMs !== ended.tokensValidAfterMs || known.spared?.way !== ended.spared?.way
  }

  /** Refuses the sessions from clerks' links that began before `cutoffMs`, for this guest, by this clerk or in this sale. */
  endLinkSessions(subject: SubjectId, cutoffMs: number): void {
    this.#linkCutoffs.set(subject, Math.max(cutoffMs, this.#linkCutoffs.get(subject) ?? 0))
  }

  #isLinkOver(guest: SubjectId, { issuer, saleId, sinceMs }: LinkScope): boolean {
    return (
      this.#options.clock.nowMs() >= sinceMs + limits.linkSessionMs ||
      sinceMs <= (this.#revoked.get(issuer) ?? 0) ||
      // The clerk would gain the other record. A practice guest's own session has no clerk.
      (issuer !== guest && this.merges.hasJoined(guest, sinceMs)) ||
      [guest, issuer, saleId].some((id) => sinceMs < (this.#linkCutoffs.get(id) ?? 0))
    )
  }

  /** A hash that every server of the deployment computes alike, and nobody can compute without the signing key. */
  hashWithKey(text: string): string {
    const key = createHmac('sha256', (this.#keys[0] as HouseKey).secret)
      .update('keyed hashes')
      .digest()
    return createHmac('sha256', key).update(text).digest('base64url')
  }

  /** Returns the reason why an identity is no longer valid, or undefined if it still is. */
  #endOf(identity: Identity): string | undefined {
    const stated = this.#stated.get(identity) ?? identity
    const next = this.#follow(stated)
    return this.#endOfSubject(stated) ?? (next && this.#endOf(next))
  }

  #endOfSubject(identity: Identity): string | undefined {
    const { clock, toleranceSeconds } = this.#options
    const { issuedAtMs, expiresAtMs, sponsor } = identity
    const subject = subjectOf(identity)
    const untilMs = Math.min(expiresAtMs, this.#keyOf.get(identity)?.untilMs ?? expiresAtMs)
    if (clock.nowMs() >= untilMs + toleranceSeconds * 1000) return 'the token has expired'
    if (isEndedSession(identity, this.#ended.get(subject))) return endedSessionMessage
    if (identity.link && this.#isLinkOver(subject, identity.link))
      return 'the sign-in link was replaced or revoked'
    const isRevoked =
      this.#isCutOff(subject, issuedAtMs) ||
      (sponsor?.issuedAtMs !== undefined && this.#isCutOff(sponsor.id, sponsor.issuedAtMs)) ||
      this.signOuts.ends(identity)
    return isRevoked ? 'the token was revoked' : undefined
  }

  #isCutOff(subject: SubjectId, issuedAtMs: number): boolean {
    const revokedMs = Math.max(this.#revokedAllMs, this.#revoked.get(subject) ?? 0)
    return revokedMs > 0 && issuedAtMs <= revokedMs
  }

  /** Signs a token that is valid for `ttlSeconds` from now. A revocation at or after `issuedAtMs` ends it. */
  async issue(
    subject: SubjectId,
    granted: readonly Role[],
    ttlSeconds: number,
    issuedAtMs = this.#options.clock.nowMs(),
    { fromStaff, jobsOnly, link, sponsor, way }: SessionLimits = {},
  ): Promise<IssuedToken> {
    const nowSeconds = Math.floor(this.#options.clock.nowMs() / 1000)
    const expiresAtSeconds = nowSeconds + ttlSeconds
    const claims = new UnsecuredJWT({
      roles: [...granted],
      link,
      sponsor,
      jobsOnly,
      fromStaff,
      way,
      seen: this.signOuts.seen,
    })
      .setIssuer(houseIssuer)
      .setSubject(subject)
      .setAudience(this.#options.audience)
      // With its milliseconds, so that a token issued just after a revocation is distinguished from one before.
      .setIssuedAt(issuedAtMs / 1000)
      .setExpirationTime(expiresAtSeconds)

    const [, payload] = claims.encode().split('.')
    const content = `${issuedHeader}${payload}`
    const token = `${content}.${sign(content, (this.#keys[0] as HouseKey).secret)}`
    return { token, expiresAtMs: expiresAtSeconds * 1000 }
  }

  /** Starts fetching the identity provider's keys. Rejects if they come from a file that is unusable. */
  async start(): Promise<void> {
    const { authority } = this.#options
    if (authority === undefined) return
    if (authority.isAtHand) keysOf(await authority.load(new AbortController().signal))
    // A URL may be down now. Incoming tokens trigger another fetch.
    void this.#authorityKeys?.current()
  }

  #verifyAnew(token: string): TokenCheck | Promise<TokenCheck> {
    if (token.length > tokenLengthMax) return refused('the token is too long')

    for (const key of this.#keys) {
      const payload = readIssued(token, key.secret, this.#listOwnChecks())
      if (payload !== undefined) return this.#accept(token, this.#ownIdentity({ payload, key }))
    }
    return this.#verifyOther(token)
  }

  async #verifyOther(token: string): Promise<TokenCheck> {
    const algorithm = algorithmOf(token)
    if (algorithm === undefined) return refused('the token is malformed')
    const isOwn = algorithm === 'HS256'
    const read = isOwn ? await this.#readOwn(token) : await this.#readOutside(token, algorithm)
    if ('refused' in read) return read.refused
    return this.#accept(token, isOwn ? this.#ownIdentity(read) : this.#outsideIdentity(read.payload))
  }

  /** For a token with a valid signature and dates: refuses a bad subject or an ended session, and otherwise caches it. */
  #accept(token: string, identity: Identity | undefined): TokenCheck {
    if (identity === undefined) return refused("the token's sub claim is not a valid subject")
    const end = this.#endOf(identity)
    if (end !== undefined) return refused(end)
    this.#remember(token, identity)
    return { ok: true, identity: this.#resolve(identity) }
  }

  #refusal(error: unknown): TokenCheck {
    return refusal(error, this.#options.clock.nowMs())
  }

  #times(): JWTVerifyOptions {
    return {
      clockTolerance: this.#options.toleranceSeconds,
      currentDate: new Date(this.#options.clock.nowMs()),
    }
  }

  #listOwnChecks(): JWTVerifyOptions {
    return {
      audience: this.#options.audience,
      ...this.#times(),
      algorithms: ['HS256'],
      issuer: houseIssuer,
      requiredClaims: ['exp', 'sub', 'aud'],
    }
  }

  async #readOwn(token: string): Promise<Read> {
    const options = this.#listOwnChecks()
    let fault: Error | undefined
    for (const key of this.#keys) {
      const read = await readBy(token, () => key.imported, options)
      if (!(read instanceof Error)) return { payload: read, key }
      fault = read
      if (!(read instanceof errors.JWSSignatureVerificationFailed)) break
    }
    return { refused: this.#refusal(fault) }
  }

  /** A token that was signed with the second key expires no later than that key. */
  #ownIdentity({ payload, key }: Exclude<Read, { refused: TokenCheck }>): Identity | undefined {
    const read = ownIdentity(payload)
    if (read === undefined || key === undefined) return undefined
    const identity = {
      ...read,
      standings: this.standings,
      ...this.merges.createCaller(subjectOf(read)),
      ...this.#markProviderStaff(subjectOf(read), read.roles),
      expiresAtMs: Math.min(read.expiresAtMs, key.untilMs),
    }
    this.#keyOf.set(identity, key)
    return identity
  }

  /**
   * Verifies a provider's token. One with an unknown key is refused only after a key fetch that started after
   * the token arrived.
   */
  async #readOutside(token: string, algorithm: string): Promise<Read> {
    const { authority } = this.#options
    const source = this.#authorityKeys
    if (source === undefined || authority === undefined || !authorityAlgorithms.includes(algorithm))
      return { refused: refused('the token is signed with an algorithm that this server does not accept') }
    const hopeless = this.#hopeless(token, authority)
    if (hopeless !== undefined) return { refused: refused(hopeless) }
    const { fetches } = source
    const known = await source.current()
    if ('retryAfterMs' in known) return { refused: later(known.retryAfterMs) }
    const first = await this.#readWith(token, known, authority)
    if (first !== undefined && !('signature' in first)) return first
    if (known.fetch > fetches) return { refused: untrusted }
    const fresh = await source.after(fetches)
    // If a key with this id is already known, the token is unlikely to be from a new key, so refuse it.
    if ('retryAfterMs' in fresh)
      return { refused: first === undefined ? later(fresh.retryAfterMs) : untrusted }
    const second = await this.#readWith(token, fresh, authority)
    return second === undefined || 'signature' in second ? { refused: untrusted } : second
  }

  /** Returns a reason to refuse the token that no key could change. This saves a request to the provider. */
  #hopeless(token: string, { issuer }: Authority): string | undefined {
    try {
      const { exp, iss } = decodeJwt(token)
      const { clock, toleranceSeconds } = this.#options
      if (iss !== issuer) return describeWrongClaim('iss')
      return exp !== undefined && clock.nowMs() >= (exp + toleranceSeconds) * 1000
        ? 'the token has expired'
        : undefined
    } catch {
      return 'the token is malformed'
    }
  }

  /**
   * Verifies a token with the keys that its header allows. Returns `undefined` if the key that it names is
   * unknown, or if it names none and no key verifies it. Returns `{ signature: 'wrong' }` if the named key
   * does not verify it.
   */
  async #readWith(
    token: string,
    { keys }: Published<readonly JWTVerifyGetKey[]>,
    authority: Authority,
  ): Promise<Read | { readonly signature: 'wrong' } | undefined> {
    const options: JWTVerifyOptions = {
      ...this.#times(),
      algorithms: authorityAlgorithms,
      issuer: authority.issuer,
      requiredClaims: ['exp', 'sub'],
    }
    let isNamed = false
    for (const [at, key] of keys.entries())
      for await (const read of reads(token, key, options)) {
        // An unusable key proves nothing about the token. Another key with the same id may verify it.
        if (read instanceof errors.JWKSNoMatchingKey || !isOfToken(read)) continue
        if (read instanceof errors.JWSSignatureVerificationFailed) {
          isNamed ||= at === 0 && decodeProtectedHeader(token).kid !== undefined
          continue
        }
        if (read instanceof Error) return { refused: this.#refusal(read) }
        const claim = findWrongAudienceClaim(read, authority)
        return claim === undefined ? { payload: read } : { refused: refused(describeWrongClaim(claim)) }
      }
    return isNamed ? { signature: 'wrong' } : undefined
  }

  #outsideIdentity(payload: JWTPayload): Identity | undefined {
    const { authority } = this.#options
    const subject = outsideSubject(payload.sub)
    if (subject === undefined || authority === undefined) return undefined
    const granted = outsideRoles(payload, authority.rolesClaim, authority.roles)
    return {
      ...this.merges.createCaller(subject),
      ...datesOf(payload),
      roles: granted,
      isOwn: false,
      ...this.#markProviderStaff(subject, granted),
      standings: this.standings,
    }
  }

  /** The subject decides, and not the signer, because a browser's sign-in ends with a token of this deployment. */
  #markProviderStaff(subject: SubjectId, granted: readonly Role[]): Pick<Identity, 'isProviderStaff'> {
    const isStaff = this.#options.providerSellersAreStaff && isOutside(subject) && granted.includes('seller')
    return isStaff ? { isProviderStaff: true } : {}
  }

  /**
   * Evicts the provider's tokens from the cache, because the key that signed them may have been withdrawn.
   */
  #forgetOutside(): void {
    for (const [token, { isOwn }] of this.#verified) if (!isOwn) this.#verified.delete(token)
  }

  #remember(token: string, identity: Identity): void {
    if (this.#verified.size >= this.#options.cacheMax) {
      const oldest = this.#verified.keys().next()
      if (oldest.done !== true) this.#verified.delete(oldest.value)
    }
    this.#verified.set(token, identity)
  }
}

/** Returns a function that verifies an access token with an identity provider's keys, and rejects if it is invalid. */
export function createAccessTokenVerifier(
  jwksUrl: string,
  issuer: string,
  clockTolerance: number,
): (token: string) => Promise<JWTPayload> {
  // No cooldown: tokens come from the provider itself, so an unknown key means that the keys were rotated.
  const keys = createRemoteJWKSet(new URL(jwksUrl), { cooldownDuration: 0 })
  return async (token) => (await jwtVerify(token, keys, { issuer, clockTolerance })).payload
}

/** The claims of a JWT, NOT verified. `undefined` for an opaque token. */
export function peekClaims(token: string): JWTPayload | undefined {
  try {
    return decodeJwt(token)
  } catch {
    return undefined
  }
}

/** Names the claim that shows that a token was not issued for this server, if there is one. */
function findWrongAudienceClaim(payload: JWTPayload, authority: Authority): 'aud' | 'client_id' | undefined {
  const { aud, client_id: clientId, token_use: cognitoUse } = payload
  if (aud !== undefined) return [aud].flat().includes(authority.audience) ? undefined : 'aud'
  if (clientId === authority.audience) return undefined
  if (cognitoUse === 'access' && (authority.isAudienceRequired || authority.isAudienceExplicit))
    return 'client_id'
  return authority.isAudienceRequired ? 'aud' : undefined
}

function describeWrongClaim(claim: string): string {
  return `the token's ${claim} claim is missing or not accepted by this server`
}

/** The token of an `Authorization` header, or `undefined` when it holds none. */
export function bearerToken(header: string): string | undefined {
  return /^bearer +(\S+) *$/i.exec(header)?.[1]
}

/** Whether this is the kind of token that registration gives, and not one of staff or of an identity provider. */
export function isBuyerSession(identity: Identity): boolean {
  return isRenewable(identity) && identity.roles.every((role) => role === 'bidder')
}

/** An identity provider decides how long the sessions of its accounts last, so only it can renew or copy them. */
export const isRenewable = (identity: Identity): boolean => identity.isOwn && !isOutside(subjectOf(identity))

export const endedSessionMessage =
  "the token ended when the account's e-mail address or phone number was verified or corrected: sign in with a code"

export function isEndedSession(identity: Identity, ended: EndedSessions | undefined): boolean {
  if (ended === undefined) return false
  const { spared, tokensValidAfterMs } = ended
  const validAfterMs =
    spared !== undefined && spared.way === identity.way ? spared.afterMs : tokensValidAfterMs
  return validAfterMs > 0 && identity.issuedAtMs <= validAfterMs && isBuyerSession(identity)
}

/**
 * Whether the caller is an operator or a site's backend. Both work in every sale and without rate limits, and the state machine
 * knows both as operators. This grants no permission: the policy decides what each may do.
 */
export const actsForHouse = (identity: Identity | undefined): boolean =>
  hasRole(identity, 'operator') || hasRole(identity, 'backend')

/** Whether an identity has a role. A client without a token has none. */
export function hasRole(identity: Identity | undefined, role: Role): boolean {
  return identity?.roles.includes(role) ?? false
}

function imported(secret: Uint8Array): Promise<webcrypto.CryptoKey> {
  if (secret.length < 32) throw new RangeError('the token secret must have at least 32 bytes')
  const algorithm = { name: 'HMAC', hash: 'SHA-256' }
  return webcrypto.subtle.importKey('raw', new Uint8Array(secret), algorithm, false, ['sign', 'verify'])
}

function refused(message: string): TokenCheck {
  return { ok: false, message }
}

function later(retryAfterMs: number): TokenCheck {
  return { ok: false, message: "the identity provider's keys could not be fetched", retryAfterMs }
}

const untrusted = refused('the token is not signed with a key that this server trusts')

/**
 * Parses a JWKS into lookups to try in order: keys that match the token's `kid`, then keys without a `kid`.
 * Symmetric keys are ignored, because anyone could sign with a published one. Throws if no key is usable.
 */
function keysOf(text: string): readonly JWTVerifyGetKey[] {
  const { keys } = JSON.parse(text.replace(/^\uFEFF/, '')) as Partial<JSONWebKeySet>
  const usable = Array.isArray(keys)
    ? keys.filter((key) => typeof key?.kty === 'string' && key.kty !== 'oct')
    : []
  if (usable.length === 0) throw new TypeError('there are no published keys (JWKS)')
  const unnamed = createLocalJWKSet({ keys: usable.filter(({ kid }) => kid === undefined) })
  return [createLocalJWKSet({ keys: usable }), ({ alg }, token) => unnamed({ alg }, token)]
}

/** Yields the token's claims, or the verification error, for each key that may have signed it. */
async function* reads(
  token: string,
  key: JWTVerifyGetKey,
  options: JWTVerifyOptions,
): AsyncGenerator<JWTPayload | Error> {
  const read = await readBy(token, key, options)
  if (!(read instanceof errors.JWKSMultipleMatchingKeys)) {
    yield read
    return
  }
  let tried = 0
  for await (const one of read) {
    if (++tried > triedKeysMax) return
    yield await readBy(token, () => one, options)
  }
}

/**
 * Computes an HS256 signature. jose does that through Web Crypto's thread pool, which costs several times as much when
 * thousands of bidders register or reconnect.
 */
function sign(content: string, secret: Uint8Array): string {
  return createHmac('sha256', secret).update(content).digest('base64url')
}

/** Reads a valid token in exactly the form that `issue` writes, and returns `undefined` for any other. */
function readIssued(token: string, secret: Uint8Array, options: JWTVerifyOptions): JWTPayload | undefined {
  if (!token.startsWith(issuedHeader)) return undefined
  const dot = token.lastIndexOf('.')
  const given = Buffer.from(token.slice(dot + 1))
  const expected = Buffer.from(sign(token.slice(0, dot), secret))
  if (given.length !== expected.length || !timingSafeEqual(given, expected)) return undefined
  try {
    // The signature is verified. This call is jose's way to check only the claims.
    return UnsecuredJWT.decode(`${unsignedHeader}${token.slice(issuedHeader.length, dot)}.`, options).payload
  } catch {
    return undefined
  }
}

async function readBy(
  token: string,
  key: JWTVerifyGetKey,
  options: JWTVerifyOptions,
): Promise<JWTPayload | Error> {
  try {
    return (await jwtVerify(token, key, options)).payload
  } catch (error) {
    return error as Error
  }
}

/**
 * Whether a result says something about the token. Errors that are not jose's own mean that the key is
 * unusable.
 */
function isOfToken(read: JWTPayload | Error): boolean {
  return !(read instanceof Error) || read instanceof errors.JOSEError
}

function algorithmOf(token: string): string | undefined {
  if (token.startsWith(issuedHeader)) return 'HS256'
  try {
    return decodeProtectedHeader(token).alg
  } catch {
    return undefined
  }
}

function ownIdentity(payload: JWTPayload): Identity | undefined {
  const { sub } = payload
  if (!isId(sub)) return undefined
  const claimed: unknown = payload['roles']
  const granted = Array.isArray(claimed) ? roles.filter((role) => claimed.includes(role)) : []
  // Releases up to 0.11.0 issued this id to a site's user who had chosen it.
  if (sub === operatorId && !granted.includes('operator')) return undefined
  const { fromStaff, jobsOnly, link, seen, sponsor, way } = payload as Partial<Identity>
  return {
    subject: toTokenSubject(sub),
    ...datesOf(payload),
    roles: granted,
    isOwn: true,
    ...(link?.saleId && { link }),
    ...(sponsor?.id && { sponsor }),
    ...(jobsOnly && { jobsOnly }),
    ...(fromStaff && { fromStaff }),
    ...(way && { way }),
    ...(typeof seen === 'number' && { seen }),
  }
}

function datesOf({ exp = 0, iat = 0 }: JWTPayload): Pick<Identity, 'expiresAtMs' | 'issuedAtMs'> {
  return { expiresAtMs: exp * 1000, issuedAtMs: Math.floor(iat * 1000) }
}

/** Turns a jose error into a refusal whose message contains no part of the token. */
function refusal(error: unknown, nowMs: number): TokenCheck {
  if (error instanceof errors.JWTExpired) return refused('the token has expired')
  if (error instanceof errors.JWTClaimValidationFailed && error.claim === 'nbf') {
    const waitMs = Number(error.payload.nbf) * 1000 - nowMs
    if (waitMs > 0 && waitMs <= earlyMsMax)
      return { ok: false, message: 'the token is not valid yet', retryAfterMs: waitMs }
  }
  if (error instanceof errors.JWTClaimValidationFailed) return refused(describeWrongClaim(error.claim))
  const isMalformed =
    error instanceof errors.JOSEError && !(error instanceof errors.JWSSignatureVerificationFailed)
  return isMalformed ? refused('the token is malformed') : untrusted
}
