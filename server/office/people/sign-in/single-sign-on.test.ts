/** Runs the recipes of docs/operating/single-sign-on.md against a mock provider on loopback. */

import { generateKeyPairSync, sign } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { parseEnv } from 'node:util'
import { describe, expect, onTestFinished, test } from 'vitest'
import { systemClock } from '../../../../lib/runtime/clock.ts'
import { loadConfig } from '../../../../lib/runtime/config.ts'
import { startMailServer } from '../../../../tests/support/mail-server.ts'
import { readRevoked } from '../../../engine/access/revoked.ts'
import { serverSection } from '../../../index.ts'
import { TestHouse } from '../../../testing/test-server.ts'

type Claims = Record<string, unknown>
type Method = 'basic' | 'post'

const guide = readFileSync(new URL('../../../../docs/operating/single-sign-on.md', import.meta.url), 'utf8')
const keys = generateKeyPairSync('rsa', { modulusLength: 2048 })
const both = ['bidder', 'seller']

interface Setup {
  /** Variables that replace those of the recipe. An empty value unsets one. */
  readonly env?: Record<string, string>
  readonly offered?: readonly Method[]
  readonly accepted?: readonly Method[]
  /** Compares Basic credentials without decoding them. */
  readonly isBasicLiteral?: boolean
}

async function open(name: string, setup: Setup = {}) {
  const { offered = ['basic', 'post'], accepted = offered } = setup
  const mock = createServer(async (request, response) => {
    const [status, body] = await respond(request)
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
  }).listen(0, '127.0.0.1')
  await once(mock, 'listening')
  onTestFinished(() => void mock.close())
  const origin = `http://127.0.0.1:${(mock.address() as AddressInfo).port}`
  const recipe = guide.split(`## ${name}\n`)[1]?.split(/```(?:ini)?/)[1] ?? ''
  const env = parseEnv(recipe.replace(/(ISSUER|JWKS_URL)=https:\/\/[^/\n]+/g, `$1=${origin}`)) as Record<
    string,
    string
  >
  const { MARTILLO_TOKEN_ISSUER: issuer, MARTILLO_OIDC_CLIENT_ID: clientId } = env
  const { server: config } = loadConfig(
    { server: serverSection },
    { env: { ...env, MARTILLO_PUBLIC_URL: origin, ...setup.env } },
  )
  const methods: Method[] = []
  let issued: Claims = {}

  async function respond(request: IncomingMessage): Promise<[number, object]> {
    if (request.url?.endsWith('/.well-known/openid-configuration'))
      return [
        200,
        {
          issuer,
          authorization_endpoint: `${origin}/authorize`,
          token_endpoint: `${origin}/token`,
          jwks_uri: `${origin}/keys`,
          token_endpoint_auth_methods_supported: offered.map((method) => `client_secret_${method}`),
        },
      ]
    if (request.url !== '/token')
      return [200, { keys: [{ ...keys.publicKey.export({ format: 'jwk' }), kid: 'k' }] }]
    const form = new URLSearchParams(await text(request))
    const basic = request.headers.authorization?.slice('Basic '.length)
    const method = basic === undefined ? 'post' : 'basic'
    methods.push(method)
    const [id, secret] =
      basic === undefined
        ? [form.get('client_id'), form.get('client_secret')]
        : atob(basic)
            .split(':')
            .map(setup.isBasicLiteral ? String : decodeURIComponent)
    const isKnown =
      accepted.includes(method) && id === clientId && secret === env['MARTILLO_OIDC_CLIENT_SECRET']
    return isKnown ? [200, { token_type: 'Bearer', ...issued }] : [401, { error: 'invalid_client' }]
  }

  function jwt(claims: Claims): string {
    const iat = Math.floor(Date.now() / 1000)
    const signed = [
      { alg: 'RS256', typ: 'JWT', kid: 'k' },
      { iss: issuer, sub: 'ann', iat, exp: iat + 3600, ...claims },
    ]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.')
    return `${signed}.${sign('sha256', Buffer.from(signed), keys.privateKey).toString('base64url')}`
  }

  const settings = Object.entries(config).filter(([key]) =>
    /^(oidc|token|jwks|authority|publicUrl|smtpUrl|mailFrom)/.test(key),
  )
  const house = await TestHouse.open({ clock: systemClock, settings: Object.fromEntries(settings) })
  onTestFinished(() => house.close())

  /** The roles that the server grants to a bearer token, or why it refuses the token. */
  async function rolesOf(token: string): Promise<unknown> {
    const { status, body } = await house.ask('/auctions', { token })
    if (status !== 200) return body['detail']
    const { you } = await house.socket({ token }).next('hello')
    return (you as Claims)['roles']
  }

  async function finishSignIn(idClaims: Claims, accessToken = 'opaque') {
    const { state, nonce, verifier } = (await house.ask('/sign-in/oidc/start', { method: 'POST' })).body
    issued = { access_token: accessToken, id_token: jwt({ aud: clientId, nonce, ...idClaims }) }
    const query = `code=1&state=${state}`
    return await house.ask('/sign-in/oidc/finish', { body: { query, state, nonce, verifier } })
  }

  async function signIn(idClaims: Claims, accessToken?: string): Promise<unknown> {
    const { status, body } = await finishSignIn(idClaims, accessToken)
    return status === 200 ? rolesOf(String(body['token'])) : status
  }

  return { clientId, finishSignIn, house, jwt, methods, rolesOf, signIn, log: () => house.logLines.join('') }
}

const keycloakAccess = {
  typ: 'Bearer',
  aud: 'account',
  azp: 'martillo',
  realm_access: { roles: ['offline_access', ...both] },
}
const cognitoAccess = { token_use: 'access', scope: 'openid profile', 'cognito:groups': both }

test.each([
  ['Google', { hd: 'example.com' }, true],
  ['Entra', { roles: ['seller'] }, true],
  ['Cognito', { 'cognito:groups': both }, false],
])('SELLER11 a seller who signs in with %s in a browser (%j) is staff: %s', async (name, claims, isStaff) => {
  const { finishSignIn, house } = await open(name)
  async function addsGuests(token: string): Promise<boolean> {
    const { id: saleId } = (await house.ask('/sales', { token, body: { title: 'Lamps' } })).body
    return (await house.ask('/people', { token, body: { name: 'Gus Guest', saleId } })).status === 201
  }

  expect(await addsGuests(String((await finishSignIn(claims)).body['token']))).toBe(isStaff)
  expect(await addsGuests(await house.plainTokenFor('sam', 'seller'))).toBe(false)
})

test("SIGNIN8 a guest's code takes no place in the list of sign-outs, which staff need", async () => {
  const mail = await startMailServer(0, { hideSTARTTLS: true })
  onTestFinished(() => mail.close())
  const { finishSignIn, house } = await open('Google', { env: mail.env })
  const token = String((await finishSignIn({})).body['token'])
  const email = 'ann@example.org'
  await house.ask('/buyers', { token, body: { name: 'Ann', email } })
  const [code] = /\b\d{8}\b/.exec((await mail.next(email, /code/)).text) ?? []

  const checked = await house.ask('/sign-in/email/check', {
    token,
    body: { email, code, signOutOthers: true },
  })
  expect(checked.body['account']).toMatchObject({ token })
  expect((await readRevoked(house.cluster)).signOuts).toBeUndefined()
})

describe('the recipes', () => {
  test('Google', async () => {
    const { clientId, methods, signIn } = await open('Google', { isBasicLiteral: true })
    const id = { azp: clientId, sub: '110169484474386276334', email_verified: true }
    expect(await signIn({ ...id, email: 'ann@gmail.com' }, 'ya29.opaque')).toEqual(['bidder'])
    expect(await signIn({ ...id, email: 'ann@example.com', hd: 'example.com' }, 'ya29.opaque')).toEqual(both)
    expect(methods).toEqual(['basic', 'basic'])
  })

  test('Keycloak', async () => {
    const { jwt, rolesOf, signIn } = await open('Keycloak')
    expect(await signIn({ typ: 'ID', azp: 'martillo' }, jwt(keycloakAccess))).toEqual(both)
    expect(await rolesOf(jwt({ ...keycloakAccess, aud: ['martillo', 'account'] }))).toEqual(both)
    expect(await rolesOf(jwt({ ...keycloakAccess, azp: 'wiki' }))).toContain('aud claim')
  })

  test('Auth0', async () => {
    const { clientId, jwt, rolesOf, signIn } = await open('Auth0', { accepted: ['post'] })
    const user = { sub: 'auth0|5f7c8ec7c33c6c004bbafe82', 'https://bids.example.com/roles': both }
    expect(await signIn(user)).toEqual(both)
    const aud = ['https://bids.example.com/api', 'https://example.eu.auth0.com/userinfo']
    expect(await rolesOf(jwt({ ...user, aud, azp: clientId }))).toEqual(both)
  })

  test('Entra', async () => {
    const { clientId, jwt, rolesOf, signIn } = await open('Entra')
    const user = { ver: '2.0', tid: '11111111-2222-3333-4444-555555555555' }
    const graph = jwt({
      iss: `https://sts.windows.net/${user.tid}/`,
      aud: '00000003-0000-0000-c000-000000000000',
      roles: both,
    })
    expect(await signIn({ ...user, roles: ['seller'] }, graph)).toEqual(['seller'])
    expect(await signIn(user, graph)).toEqual([])
    expect(await rolesOf(jwt({ ...user, aud: clientId, azp: clientId, scp: 'bid', roles: both }))).toEqual(
      both,
    )
  })

  test('Cognito', async () => {
    const { clientId, jwt, rolesOf, signIn } = await open('Cognito')
    const token = jwt({ ...cognitoAccess, client_id: clientId })
    expect(await signIn({ token_use: 'id', 'cognito:groups': both }, token)).toEqual(both)
    expect(await rolesOf(token)).toEqual(both)
    expect(await rolesOf(jwt({ ...cognitoAccess, client_id: 'otherapp' }))).toContain('client_id claim')
    expect(await rolesOf(jwt({ aud: 'otherapp', client_id: clientId }))).toContain('aud claim')
  })
})

describe('client authentication', () => {
  test.each<[Setup, Method[]]>([
    [{ offered: ['post'] }, ['post', 'post']],
    [{ accepted: ['basic'] }, ['basic', 'basic']],
    [{ accepted: ['post'] }, ['basic', 'post', 'post']],
    [{ offered: [], accepted: ['basic'] }, ['basic', 'basic']],
  ])('with %j, two sign-ins use %j', async (setup, used) => {
    const { methods, signIn } = await open('Entra', setup)
    expect([await signIn({ roles: both }), await signIn({ roles: both })]).toEqual([both, both])
    expect(methods).toEqual(used)
  })

  test('a wrong secret is explained in the log, without the secret', async () => {
    const { log, signIn } = await open('Keycloak', { env: { MARTILLO_OIDC_CLIENT_SECRET: 'mistyped' } })
    expect(await signIn({})).toBe(401)
    expect(log()).toContain('MARTILLO_OIDC_CLIENT_SECRET')
    expect(log()).not.toContain('mistyped')
  })
})

describe('roles in the access token', () => {
  test('do not replace those of the ID token', async () => {
    const { jwt, signIn } = await open('Keycloak')
    expect(await signIn({ realm_access: { roles: ['bidder'] } }, jwt(keycloakAccess))).toEqual(['bidder'])
  })

  test.each<[string, Claims]>([
    ['another user', { sub: 'bob' }],
    ['another client', { azp: 'wiki' }],
    ['another API', { typ: undefined, aud: 'https://wiki.example.com' }],
    ['another issuer', { iss: 'other' }],
    ['an expired token', { exp: 1 }],
  ])('are ignored for %s', async (_, change) => {
    const { jwt, log, signIn } = await open('Keycloak')
    expect(await signIn({}, jwt({ ...keycloakAccess, ...change }))).toEqual([])
    expect(log()).toContain('oidc_access_token_ignored')
  })

  test('are ignored if the signature is wrong', async () => {
    const { jwt, signIn } = await open('Keycloak')
    const token = jwt(keycloakAccess).replace(/[^.]+$/, jwt({}).split('.')[2] ?? '')
    expect(await signIn({}, token)).toEqual([])
  })
})

describe('MARTILLO_TOKEN_AUDIENCE_REQUIRED=false', () => {
  const env = { MARTILLO_TOKEN_AUDIENCE_REQUIRED: 'false' }

  test('refuses other Cognito app clients when an audience is set', async () => {
    const { clientId, jwt, rolesOf } = await open('Cognito', { env })
    expect(await rolesOf(jwt({ ...cognitoAccess, client_id: clientId }))).toEqual(both)
    expect(await rolesOf(jwt({ ...cognitoAccess, client_id: 'otherapp' }))).toContain('client_id claim')
  })

  test('still works without an audience, with a warning', async () => {
    const { clientId, jwt, log, rolesOf } = await open('Cognito', {
      env: { ...env, MARTILLO_AUTHORITY_AUDIENCE: '' },
    })
    expect(await rolesOf(jwt({ ...cognitoAccess, client_id: clientId }))).toEqual(both)
    expect(log()).toContain('authority_audience_unchecked')
  })
})
