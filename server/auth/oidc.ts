/**
 * The house as an OpenID Connect client: authorization code flow with PKCE.
 *
 * The browser keeps state, nonce and verifier between the two steps, so any server can finish a sign-in.
 * Invariant: claims are returned only from an ID token whose signature, issuer, audience, expiry and nonce were checked.
 * Source: OpenID Connect Core §3.1; RFC 7636; docs/reference/spec.md SIGNIN2.
 */
import * as client from 'openid-client'
import type { HttpBodyOf } from '../../protocol/http-bodies.ts'
import type { OidcStartedBody } from '../../protocol/page-answers.ts'
import type { ServerConfig } from '../config.ts'

const timeoutSeconds = 10

export interface Provider {
  start(): Promise<OidcStartedBody>
  /** The claims of the person who signed in. Rejects on any failure. */
  finish(response: HttpBodyOf<'finishOidc'>): Promise<Readonly<Record<string, unknown>>>
}

/** Reads the provider's discovery document. Rejects if it cannot be reached or names another issuer. */
export async function discover(config: ServerConfig): Promise<Provider> {
  const { oidcClientId = '', oidcClientSecret: secret, oidcScope, publicUrl, tokenIssuer = '' } = config
  const redirect = `${publicUrl}/`
  const issuer = new URL(tokenIssuer)
  // The settings allow http on loopback only.
  const plainText = issuer.protocol === 'http:' ? [client.allowInsecureRequests] : []
  const provider = await client.discovery(
    issuer,
    oidcClientId,
    undefined,
    secret === undefined ? client.None() : client.ClientSecretBasic(secret),
    { timeout: timeoutSeconds, execute: [client.enableNonRepudiationChecks, ...plainText] },
  )
  return {
    async start() {
      const [state, nonce] = [client.randomState(), client.randomNonce()]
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
      return (await client.authorizationCodeGrant(provider, url, checks)).claims() ?? {}
    },
  }
}
