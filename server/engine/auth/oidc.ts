/**
 * The OpenID Connect client: authorization code flow with PKCE.
 *
 * The browser keeps state, nonce and verifier between the two steps, so any server can finish a sign-in. Claims come
 * from an ID token whose signature, issuer, audience, expiry and nonce were checked. Only the roles claim may come from
 * the access token instead. Source: OpenID Connect Core §3.1; RFC 7636; docs/internals/spec.md SIGNIN2.
 */

import * as client from 'openid-client'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { OutsideCalls } from '../../../lib/runtime/outside-calls.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { OidcStartedBody } from '../../../protocol/http/page-answers.ts'
import type { ServerConfig } from '../config.ts'
import { createAccessTokenVerifier, peekClaims } from './auth.ts'
import { claimOf } from './outside.ts'

type Claims = Readonly<Record<string, unknown>>

/** OpenID Connect sets no limit. A person waits for up to three such requests, and their client for 30 s. */
const timeoutSeconds = 10

export interface Provider {
  start(): Promise<OidcStartedBody>
  /** The claims of the person who signed in. Rejects on any failure. */
  finish(response: HttpBodyOf<'finishOidc'>): Promise<Claims>
}

/** Reads the provider's discovery document. Rejects if it cannot be reached or names another issuer. */
export async function discover(
  config: ServerConfig,
  logger: Logger,
  outside?: OutsideCalls,
): Promise<Provider> {
  const {
    oidcClientId = '',
    oidcClientSecret,
    oidcScope,
    publicUrl,
    tokenIssuer = '',
    tokenRolesClaim,
  } = config
  const redirect = `${publicUrl}/`
  const issuer = new URL(tokenIssuer)
  // The settings allow http on loopback only.
  const plainText = issuer.protocol === 'http:' ? [client.allowInsecureRequests] : []
  const execute = [client.enableNonRepudiationChecks, ...plainText]
  const discovering = client.discovery(issuer, oidcClientId, undefined, undefined, {
    timeout: timeoutSeconds,
    execute,
  })
  const provider = await (outside?.watch('identity provider', discovering, 'discovery') ?? discovering)
  const metadata = provider.serverMetadata()
  const clients = chooseAuthMethods(metadata, oidcClientSecret).map((method) => {
    const configured = new client.Configuration(metadata, oidcClientId, undefined, method)
    configured.timeout = timeoutSeconds
    for (const apply of execute) apply(configured)
    return configured
  })
  let verifyAccessToken: ReturnType<typeof createAccessTokenVerifier> | undefined

  /** Tries each authentication method in turn, and starts with the successful one next time. */
  async function redeemCode(url: URL, checks: client.AuthorizationCodeGrantChecks) {
    let refusal: unknown
    for (const configured of [...clients]) {
      try {
        const granted = await watchForOutage(
          outside,
          'tokens',
          client.authorizationCodeGrant(configured, url, checks),
        )
        if (clients[0] !== configured) clients.reverse()
        return granted
      } catch (error) {
        if (!isClientRefused(error)) throw error
        refusal = error
      }
    }
    throw new Error(
      'the identity provider refused the client credentials: check MARTILLO_OIDC_CLIENT_ID and MARTILLO_OIDC_CLIENT_SECRET',
      { cause: refusal },
    )
  }

  /** Keycloak puts roles only in the access token by default. An unusable access token gives no roles. */
  async function readAccessTokenRoles(token: string, subject: unknown): Promise<unknown> {
    const claims = peekClaims(token)
    const roles = claims && claimOf(claims, tokenRolesClaim)
    if (claims === undefined || roles === undefined) return undefined
    try {
      if (claims.sub !== subject || !isIssuedForUs(claims, config))
        throw new Error('the access token was issued for another user or application')
      verifyAccessToken ??= createAccessTokenVerifier(
        metadata.jwks_uri ?? '',
        metadata.issuer,
        config.tokenToleranceSeconds,
      )
      await watchForOutage(outside, 'access keys', verifyAccessToken(token))
      return roles
    } catch (error) {
      logger.warn('oidc_access_token_ignored', { reason: (error as Error).message })
      return undefined
    }
  }

  return {
    async start() {
      const state = client.randomState()
      const nonce = client.randomNonce()
      const verifier = client.randomPKCECodeVerifier()
      const { href } = client.buildAuthorizationUrl(provider, {
        redirect_uri: redirect,
        scope: oidcScope,
        state,
        nonce,
        code_challenge: await client.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
      })
      return { url: href, state, nonce, verifier }
    },
    async finish({ nonce, query, state, verifier }) {
      const url = new URL(redirect)
      url.search = query
      const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier }
      const granted = await redeemCode(url, checks)
      const claims: Claims = granted.claims() ?? {}
      if (claimOf(claims, tokenRolesClaim) !== undefined) return claims
      return { ...claims, [tokenRolesClaim]: await readAccessTokenRoles(granted.access_token, claims['sub']) }
    },
  }
}

/**
 * The client authentication methods to try, in order. Discovery lists what the provider supports, but a client may be
 * registered for only one method. Basic comes first because it is the standard's default.
 */
function chooseAuthMethods(metadata: client.ServerMetadata, secret: string | undefined): client.ClientAuth[] {
  if (secret === undefined) return [client.None()]
  const offered = metadata.token_endpoint_auth_methods_supported ?? []
  if (!offered.includes('client_secret_post')) return [basicAuth(secret)]
  const post = client.ClientSecretPost(secret)
  return offered.includes('client_secret_basic') ? [basicAuth(secret), post] : [post]
}

/**
 * Unlike the library's `ClientSecretBasic`, this leaves `-`, `.`, `_` and `~` unescaped. Providers that decode the
 * credentials read the same values, and Google, which is reported not to decode them, accepts its own.
 */
function basicAuth(secret: string): client.ClientAuth {
  return (_server, { client_id: id }, _body, headers) => {
    headers.set('authorization', `Basic ${btoa(`${encodeURIComponent(id)}:${encodeURIComponent(secret)}`)}`)
  }
}

/** Anybody can have a request refused, by sending a wrong code. So only a missing response or a 5xx counts against the provider. */
async function watchForOutage<Value>(
  outside: OutsideCalls | undefined,
  part: string,
  call: Promise<Value>,
): Promise<Value> {
  try {
    const value = await call
    outside?.note('identity provider', undefined, part)
    return value
  } catch (error) {
    const { cause, code = '', message } = error as NodeJS.ErrnoException
    if (message === 'fetch failed' || /TIMEOUT$/.test(code))
      outside?.note('identity provider', error as Error, part)
    else if (cause instanceof Response && cause.status >= 500)
      outside?.note('identity provider', `it responded with status ${cause.status}`, part)
    throw error
  }
}

function isClientRefused(error: unknown): boolean {
  if (error instanceof client.WWWAuthenticateChallengeError) return true
  return (
    error instanceof client.ResponseBodyError && (error.status === 401 || error.error === 'invalid_client')
  )
}

/**
 * A user can edit the authorization URL to get an access token for another API, whose roles must not count here.
 * Keycloak (`typ: Bearer`) is exempt from the audience check: it derives `aud` from the user's roles in other clients.
 */
function isIssuedForUs(claims: Claims, config: ServerConfig): boolean {
  const { aud, azp, client_id: clientId, typ } = claims
  const { authorityAudience, oidcClientId, tokenAudience } = config
  const holder = azp ?? clientId
  if (holder !== undefined && holder !== oidcClientId) return false
  if (aud === undefined || typ === 'Bearer') return holder !== undefined
  return [aud].flat().some((one) => one === oidcClientId || one === (authorityAudience ?? tokenAudience))
}
