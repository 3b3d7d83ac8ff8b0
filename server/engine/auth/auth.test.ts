import { createHmac, randomBytes } from 'node:crypto'
import { exportJWK, exportSPKI, generateKeyPair, type JWK, jwtVerify, SignJWT } from 'jose'
import { beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { silentLogger } from '../../../lib/runtime/logger.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { type Authority, type TokenCheck, type TokenOptions, Tokens } from './auth.ts'
import type { LoadKeys } from './key-source.ts'
import { roleMapping } from './outside.ts'

const secret = randomBytes(32)
const clock = new ManualClock()
const nowSeconds = Math.floor(clock.nowMs() / 1000)

function tokensWith(options: Partial<TokenOptions> = {}): Tokens {
  const { clock: at = clock, ...more } = options
  return new Tokens({
    secret,
    audience: 'martillo',
    toleranceSeconds: 5,
    cacheMax: 100,
    clock: at,
    logger: silentLogger,
    ...more,
  })
}

/** Matches a final refusal, which does not invite a retry. */
const definite = { ok: false, message: expect.any(String) }
const issuer = 'https://id.example'

function authorityWith(load: LoadKeys, more: Partial<Authority> = {}): { authority: Authority } {
  const roles = roleMapping(['bidder=bidder', 'seller=seller'])
  return {
    authority: {
      load,
      isAtHand: false,
      issuer,
      audience: 'martillo',
      isAudienceRequired: true,
      rolesClaim: 'roles',
      roles,
      ...more,
    },
  }
}

const published = (...keys: readonly object[]): string => JSON.stringify({ keys })

/** Creates a token verifier whose identity provider publishes these keys. */
async function tokensOf(keys: readonly object[], more: Partial<Authority> = {}): Promise<Tokens> {
  const tokens = tokensWith(authorityWith(async () => published(...keys), more))
  await tokens.start()
  return tokens
}

interface Claims {
  readonly sub?: unknown
  readonly aud?: unknown
  readonly iss?: unknown
  readonly exp?: unknown
  readonly nbf?: unknown
  readonly roles?: unknown
}

const good: Claims = { sub: 'ann', aud: 'martillo', iss: 'martillo', exp: nowSeconds + 60, roles: ['bidder'] }

/** Signs a token directly, so that any header and any claims can be tested. */
function forge(
  claims: Claims,
  header: Record<string, unknown> = { alg: 'HS256' },
  key: Buffer | string = secret,
): string {
  const part = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url')
  const body = `${part(header)}.${part(claims)}`
  return `${body}.${createHmac('sha256', key).update(body).digest('base64url')}`
}

type Pair = Awaited<ReturnType<typeof generateKeyPair>>
const algorithms = ['RS256', 'PS256', 'ES256', 'ES384', 'EdDSA'] as const
const pairs: Record<(typeof algorithms)[number], Pair> = {} as never
const keys: JWK[] = []

beforeAll(async () => {
  for (const alg of algorithms) {
    pairs[alg] = await generateKeyPair(alg, { extractable: true })
    keys.push({ ...(await exportJWK(pairs[alg].publicKey)), alg, kid: alg })
  }
})

const outside: Claims = { ...good, iss: issuer }

/** Verifies a token, advancing the clock only while the verifier waits for a timer. */
async function verifiedBy(tokens: Tokens, token: string, own: ManualClock): Promise<TokenCheck> {
  let check: TokenCheck | undefined
  void Promise.resolve(tokens.verify(token)).then((later) => {
    check = later
  })
  while (check === undefined) {
    await new Promise((resolve) => setImmediate(resolve))
    if (own.timerCount > 0) own.advance(10)
  }
  return check
}

function signed(alg: keyof typeof pairs, claims: Claims = outside): Promise<string> {
  return new SignJWT({ ...claims } as never).setProtectedHeader({ alg, kid: alg }).sign(pairs[alg].privateKey)
}

describe('tokens of the house', () => {
  test('AUTH1 a token of the house names its subject, roles and expiry', async () => {
    const tokens = tokensWith()
    const { token, expiresAtMs } = await tokens.issue('ann' as SubjectId, ['seller', 'bidder'], 60)
    expect(await tokens.verify(token)).toEqual({
      ok: true,
      identity: {
        subject: 'ann',
        listIds: expect.any(Function),
        standings: expect.any(Object),
        roles: ['bidder', 'seller'],
        expiresAtMs,
        issuedAtMs: clock.nowMs(),
        isOwn: true,
      },
    })
    expect(expiresAtMs).toBe((nowSeconds + 60) * 1000)
    expect(() => tokensWith({ secret: randomBytes(31) })).toThrow(RangeError)
  })

  test('AUTH10 revoked tokens count no more, by subject and by the moment of their issue, to the millisecond', async () => {
    const virtual = new ManualClock()
    const tokens = tokensWith({ clock: virtual })
    const issue = async (subject: string) => {
      const { token } = await tokens.issue(subject as SubjectId, ['bidder'], 3_600)
      const check = await tokens.verify(token)
      if (!check.ok) throw new Error(check.message)
      return { token, identity: check.identity }
    }
    const ann = await issue('ann')
    const bob = await issue('bob')
    const untilMs = virtual.nowMs()
    tokens.revoke({ allUntilMs: 0, subjects: [['ann' as SubjectId, untilMs]] })
    virtual.advance(1)
    const later = await issue('ann')
    const refused = { ok: false, message: 'the token was revoked' }
    expect(await tokens.verify(ann.token)).toEqual(refused)
    const fresh = tokensWith({ clock: virtual })
    fresh.revoke({ allUntilMs: 0, subjects: [['ann' as SubjectId, untilMs]] })
    expect(await fresh.verify(ann.token), 'also when it was not remembered').toEqual(refused)
    expect(await tokens.verify(bob.token)).toMatchObject({ ok: true })
    expect(await tokens.verify(later.token)).toMatchObject({ ok: true })
    expect([ann, bob, later].map(({ identity }) => tokens.isOver(identity))).toEqual([true, false, false])
    tokens.revoke({ allUntilMs: virtual.nowMs(), subjects: [] })
    for (const { token } of [bob, later]) expect(await tokens.verify(token)).toEqual(refused)
    const undated = forge({ ...good, exp: Math.floor(virtual.nowMs() / 1000) + 60 })
    expect(await tokens.verify(undated), 'a token that does not say when it was issued').toEqual(refused)
  })

  test('AUTH16 tokens of the other key count until its moment and no longer; new ones are signed by the first', async () => {
    const own = new ManualClock()
    const first = randomBytes(32)
    const second = randomBytes(32)
    const third = randomBytes(32)
    const untilMs = own.nowMs() + 3_600_000
    const before = tokensWith({ secret: first, other: { secret: second, untilMs }, clock: own })
    const after = tokensWith({ secret: second, other: { secret: first, untilMs }, clock: own })
    const issue = async (tokens: Tokens) => (await tokens.issue('ann' as SubjectId, ['bidder'], 86_400)).token
    const old = await issue(before)
    const fresh = await issue(after)
    for (const tokens of [before, after])
      for (const token of [old, fresh]) expect(await tokens.verify(token)).toMatchObject({ ok: true })
    const check = await after.verify(old)
    if (!check.ok) throw new Error(check.message)
    expect(check.identity).toMatchObject({
      subject: 'ann',
      roles: ['bidder'],
      expiresAtMs: untilMs,
      isOwn: true,
    })
    expect(await after.verify(await issue(tokensWith({ secret: third, clock: own })))).toEqual(definite)
    const forged = forge({ ...good, aud: 'other' }, { alg: 'HS256' }, first)
    expect(await after.verify(forged), 'as strict as the first').toEqual(definite)
    own.advance(3_600_000 + 5000)
    expect(after.isOver(check.identity), 'a session of it ends').toBe(true)
    expect(await after.verify(old)).toEqual(definite)
    expect(await after.verify(fresh)).toMatchObject({ ok: true })
    expect(
      await tokensWith({ secret: second, other: { secret: first, untilMs }, clock: own }).verify(old),
    ).toEqual(definite)
    expect(() => tokensWith({ other: { secret: randomBytes(31), untilMs } })).toThrow(RangeError)
  })

  test('AUTH17 a changed key signs at once; tokens of a key that is gone end, with their sessions', async () => {
    const first = randomBytes(32)
    const second = randomBytes(32)
    const tokens = tokensWith({ secret: first })
    const identityOf = async (token: string) => {
      const check = await tokens.verify(token)
      if (!check.ok) throw new Error(check.message)
      return check.identity
    }
    const issue = async () => (await tokens.issue('ann' as SubjectId, ['bidder'], 3_600)).token
    const old = await issue()
    const before = await identityOf(old)
    tokens.useSecrets({ secret: second, other: { secret: first, untilMs: clock.nowMs() + 60_000 } })
    const fresh = await issue()
    const after = await identityOf(fresh)
    expect(await tokensWith({ secret: second }).verify(fresh)).toMatchObject({ ok: true })
    expect([before, after].map((identity) => tokens.isOver(identity))).toEqual([false, false])
    expect([before, after].map((identity) => tokens.isOfPresentKey(identity))).toEqual([false, true])
    expect(await tokens.verify(old)).toMatchObject({ ok: true })
    tokens.useSecrets({ secret: second })
    expect([before, after].map((identity) => tokens.isOver(identity))).toEqual([true, false])
    expect(await tokens.verify(old)).toEqual(definite)
    expect(await tokens.verify(fresh)).toMatchObject({ ok: true })
    // The same key on both lines of the file: it signs, and its tokens have no end but their own.
    tokens.useSecrets({ secret: second, other: { secret: second, untilMs: clock.nowMs() - 60_000 } })
    expect(await tokens.verify(await issue())).toMatchObject({ ok: true })
  })

  test('AUTH18 a token that is valid in a moment is asked for again, not called invalid', async () => {
    const tokens = tokensWith()
    const early = await tokens.verify(forge({ ...good, nbf: nowSeconds + 60 }))
    expect(early).toMatchObject({ ok: false, message: 'the token is not valid yet' })
    expect(early).toHaveProperty('retryAfterMs', expect.closeTo(60_000, -4))
    expect(
      await tokens.verify(forge({ ...good, nbf: nowSeconds + 4 })),
      'within the tolerance',
    ).toMatchObject({ ok: true })
    const forged = forge({ ...good, nbf: nowSeconds + 60 }, { alg: 'HS256' }, randomBytes(32))
    expect(await tokens.verify(forged)).toEqual(definite)
  })

  test('AUTH2 a token with a wrong audience, issuer, signature, time or subject, or a missing claim, is refused', async () => {
    const tokens = tokensWith()
    expect(await tokens.verify(forge(good))).toMatchObject({ ok: true })
    const without = (name: keyof Claims): Claims => ({ ...good, [name]: undefined })
    const bad: Record<string, string> = {
      audience: forge({ ...good, aud: 'other' }),
      'no audience': forge(without('aud')),
      issuer: forge({ ...good, iss: 'other' }),
      'no issuer': forge(without('iss')),
      expired: forge({ ...good, exp: nowSeconds - 6 }),
      'no expiry': forge(without('exp')),
      'expiry as text': forge({ ...good, exp: 'never' }),
      'not for long': forge({ ...good, nbf: nowSeconds + 3600 }),
      'no subject': forge(without('sub')),
      'subject of spaces': forge({ ...good, sub: 'a b' }),
      'subject as number': forge({ ...good, sub: 7 }),
      'other key': forge(good, { alg: 'HS256' }, randomBytes(32)),
      truncated: forge(good).slice(0, -3),
      'not a token': 'abc',
      empty: '',
      'two parts': 'a.b',
      'header not JSON': `${Buffer.from('{').toString('base64url')}.e30.x`,
      critical: forge(good, { alg: 'HS256', crit: ['exp'] }),
      huge: `${forge(good)}${'x'.repeat(10_000)}`,
    }
    for (const [what, token] of Object.entries(bad)) {
      const check = await tokens.verify(token)
      expect(check, what).toEqual(definite)
      if (!check.ok && token.length > 8) expect(check.message, what).not.toContain(token.slice(0, 8))
    }
  })

  test('AUTH2 an expiry within the tolerance still counts, one beyond does not', async () => {
    const tokens = tokensWith()
    expect(await tokens.verify(forge({ ...good, exp: nowSeconds - 4 }))).toMatchObject({ ok: true })
    expect(await tokens.verify(forge({ ...good, exp: nowSeconds - 5 }))).toMatchObject({ ok: false })
  })

  test('AUTH6 unknown roles are ignored, and a token without a role can watch', async () => {
    const tokens = tokensWith()
    const rolesOf = async (roles: unknown) => {
      const check = await tokens.verify(forge({ ...good, roles }))
      return check.ok ? check.identity.roles : check.message
    }
    expect(await rolesOf(['root', 'operator', 'bidder', 'bidder'])).toEqual(['bidder', 'operator'])
    expect(await rolesOf(undefined)).toEqual([])
    expect(await rolesOf('operator')).toEqual([])
    expect(await rolesOf({ 0: 'operator' })).toEqual([])
    expect(await rolesOf([['operator']])).toEqual([])
  })
})

describe('signatures', () => {
  test('AUTH3 the algorithm selects the key: none, HMAC with a public key, and others are refused', async () => {
    const tokens = await tokensOf(keys)
    const publicPem = await exportSPKI(pairs.RS256.publicKey)
    const publicJwk = JSON.stringify(keys[0])
    const unsigned = `${Buffer.from('{"alg":"none"}').toString('base64url')}.${Buffer.from(JSON.stringify(good)).toString('base64url')}.`
    const bad: Record<string, string> = {
      none: unsigned,
      'public key as HMAC key': forge(good, { alg: 'HS256', kid: 'RS256' }, publicPem),
      'published key as HMAC key': forge(good, { alg: 'HS256', kid: 'RS256' }, publicJwk),
      'HMAC under another name': forge(good, { alg: 'RS256', kid: 'RS256' }),
      HS512: forge(good, { alg: 'HS512' }),
      'own key in the header': forge(good, { alg: 'HS256', jwk: { kty: 'oct', k: 'AAAA' } }, Buffer.alloc(3)),
      'no algorithm': forge(good, {}),
    }
    for (const [what, token] of Object.entries(bad))
      expect(await tokens.verify(token), what).toEqual(definite)
  })

  test('AUTH3 a symmetric key among the published ones is never used', async () => {
    const k = randomBytes(32)
    const withSecret = [...keys, { kty: 'oct', k: k.toString('base64url'), alg: 'HS256', kid: 'oct' }]
    const tokens = await tokensOf(withSecret)
    expect(await tokens.verify(forge(good, { alg: 'HS256', kid: 'oct' }, k))).toMatchObject({ ok: false })
  })

  test("AUTH4 tokens of a configured authority are accepted, in each algorithm, besides the house's", async () => {
    const tokens = await tokensOf(keys)
    for (const alg of algorithms) {
      expect(await tokens.verify(await signed(alg, { ...outside, roles: ['seller'] })), alg).toMatchObject({
        ok: true,
        identity: { subject: 'ext:ann', roles: ['seller'], isOwn: false },
      })
      expect(await tokens.verify(await signed(alg, good)), 'another issuer').toEqual(definite)
    }
    expect(await tokens.verify(forge(good))).toMatchObject({ ok: true })
    expect(await tokensWith().verify(await signed('ES256'))).toEqual(definite)
  })

  test('AUTH4 keys that must be at hand, as a file, are refused at the start where there are none', async () => {
    for (const text of ['{"keys":[]}', 'null', '{"keys":[{"kty":"oct","k":"AAAA"}]}'])
      await expect(
        tokensWith(authorityWith(async () => text, { isAtHand: true })).start(),
        text,
      ).rejects.toThrow()
    await tokensWith(authorityWith(async () => 'null')).start()
  })

  test('AUTH4 a key that the authority did not publish is not trusted', async () => {
    const other = await generateKeyPair('RS256')
    const sign = (kid?: string) =>
      new SignJWT({ ...outside } as never)
        .setProtectedHeader({ alg: 'RS256', ...(kid === undefined ? {} : { kid }) })
        .sign(other.privateKey)
    const some = keys.filter(({ alg }) => alg !== 'ES256')
    for (const [what, token] of Object.entries({
      'of a name that is not there': await signed('ES256'),
      'under the name of another': await sign('RS256'),
      'without a name': await sign(),
      'HMAC under another name': forge(outside, { alg: 'RS256', kid: 'RS256' }),
    })) {
      const own = new ManualClock()
      const tokens = tokensWith({ ...authorityWith(async () => published(...some)), clock: own })
      await tokens.start()
      expect(await verifiedBy(tokens, token, own), what).toEqual(definite)
    }
  })

  test('AUTH4 a published key that cannot be used spoils none beside it, of the same name or without one', async () => {
    const known = keys.find(({ alg }) => alg === 'RS256') as JWK
    const unusable = { ...known, n: 'AQAB' }
    const token = await signed('RS256')
    const of = (...all: JWK[]) => all.map((key) => ({ ...key }))
    const unnamed = of(unusable, known).map(({ kid: _kid, ...key }) => key)
    for (const some of [of(unusable, known), of(known, unusable), unnamed])
      expect(await (await tokensOf(some)).verify(token)).toMatchObject({ ok: true })
    const marked = tokensWith(authorityWith(async () => `\uFEFF${published(known)}`))
    expect(await marked.verify(token), 'with a byte-order mark').toMatchObject({ ok: true })
  })

  test('AUTH4 without a name of its key a token is tried with each of its algorithm; so are keys without a name', async () => {
    const more = await generateKeyPair('ES256', { extractable: true })
    const first = { ...(await exportJWK(more.publicKey)), alg: 'ES256' }
    const second = { ...(await exportJWK(pairs.ES256.publicKey)) }
    const header = (kid?: string) => ({ alg: 'ES256', ...(kid === undefined ? {} : { kid }) })
    const sign = (kid?: string) =>
      new SignJWT({ ...outside } as never).setProtectedHeader(header(kid)).sign(pairs.ES256.privateKey)
    for (const [those, kid] of [
      [[first, second], undefined],
      [[first, second], 'x'],
      [
        [
          { ...first, kid: 'a' },
          { ...second, kid: 'b' },
        ],
        undefined,
      ],
      [
        [
          { ...first, kid: 'a' },
          { ...second, kid: 'a' },
        ],
        'a',
      ],
    ] as const)
      expect(await (await tokensOf(those)).verify(await sign(kid)), JSON.stringify(kid)).toMatchObject({
        ok: true,
      })
  })

  test('AUTH14 an audience may be left out where the settings say so, another one never counts', async () => {
    const { aud: _aud, ...bare } = outside
    const strict = await tokensOf(keys)
    const lax = await tokensOf(keys, { isAudienceRequired: false })
    expect(await strict.verify(await signed('ES256', bare))).toEqual(definite)
    expect(await lax.verify(await signed('ES256', bare))).toMatchObject({ ok: true })
    for (const tokens of [strict, lax]) {
      expect(await tokens.verify(await signed('ES256', { ...outside, aud: 'other' }))).toEqual(definite)
      expect(
        await tokens.verify(await signed('ES256', { ...outside, aud: ['x', 'martillo'] })),
      ).toMatchObject({
        ok: true,
      })
    }
    expect(await lax.verify(forge({ ...good, aud: undefined })), "the house's own").toEqual(definite)
    const other = await tokensOf(keys, { audience: 'https://api.example' })
    const claims = { ...outside, aud: ['https://api.example', 'x'] }
    expect(await other.verify(await signed('ES256', claims))).toMatchObject({ ok: true })
    expect(await other.verify(await signed('ES256', outside))).toEqual(definite)
    expect(await other.verify(forge(good)), "the house's own").toMatchObject({ ok: true })
  })
})

describe('published keys', () => {
  /** The identity provider's response. Undefined means that it does not respond. */
  let answer: string | Error | undefined
  let asked = 0
  let own: ManualClock
  let tokens: Tokens
  const named = (kid: string) => keys.find((key) => key.kid === kid) as JWK
  const lasting = { ...outside, exp: nowSeconds + 9_000_000 }

  beforeEach(() => {
    asked = 0
    own = new ManualClock()
    const load: LoadKeys = (signal) => {
      asked += 1
      if (answer instanceof Error) return Promise.reject(answer)
      if (answer !== undefined) return Promise.resolve(answer)
      return new Promise((_resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason))
      })
    }
    tokens = tokensWith({ ...authorityWith(load), clock: own })
  })

  const verified = (token: string): Promise<TokenCheck> => verifiedBy(tokens, token, own)

  test('AUTH15 while the authority gives no keys, its tokens are not called invalid, and count soon after it does', async () => {
    const token = await signed('ES256', lasting)
    const owed = [
      new TypeError('fetch failed'),
      '<html></html>',
      published(...keys).slice(0, -5),
      published(),
      '{"keys":{}}',
      '{"keys":[null,7,{}]}',
      'null',
      undefined,
    ]
    for (const instead of owed) {
      answer = instead
      const check = await verified(token)
      expect(check, String(instead)).toMatchObject({ ok: false, retryAfterMs: expect.any(Number) })
      expect((check as { retryAfterMs: number }).retryAfterMs, String(instead)).toBeLessThanOrEqual(5000)
      own.advance(5000)
    }
    answer = published(...keys)
    expect(await verified(token)).toMatchObject({ ok: true })
    answer = new TypeError('fetch failed')
    own.advance(1_200_000)
    expect(await verified(await signed('RS256', lasting)), 'by the keys of the last hour').toMatchObject({
      ok: true,
    })
    own.advance(3_600_000)
    expect(await verified(await signed('EdDSA', lasting)), 'not by older ones').toMatchObject({
      ok: false,
      retryAfterMs: expect.any(Number),
    })
  })

  test('AUTH15 a token of a key that was published a moment ago is accepted', async () => {
    answer = published(named('RS256'))
    expect(await verified(await signed('RS256', lasting))).toMatchObject({ ok: true })
    answer = published(named('ES256'))
    expect(await verified(await signed('ES256', lasting)), 'rotated').toMatchObject({ ok: true })
    expect(asked).toBe(2)
    // The same name for another key, as some authorities do.
    answer = published({ ...named('ES384'), kid: 'ES256' }, { ...named('EdDSA'), kid: undefined })
    const renamed = new SignJWT({ ...lasting } as never).setProtectedHeader({ alg: 'ES384', kid: 'ES256' })
    expect(await verified(await renamed.sign(pairs.ES384.privateKey))).toMatchObject({ ok: true })
    expect(await verified(await signed('ES256', lasting)), 'of a key that is gone').toEqual(definite)
  })

  test('AUTH15 tokens of keys that nobody published do not make the house ask without end, nor are they called invalid unasked', async () => {
    answer = published(named('RS256'))
    const checks: TokenCheck[] = []
    const beginMs = own.monotonicMs()
    for (let at = 0; at < 200; at++) {
      checks.push(await verified(await signed('ES256', { ...lasting, sub: `s${at}` })))
      own.advance(100)
    }
    expect(own.monotonicMs() - beginMs).toBeGreaterThan(20_000)
    expect(asked).toBeLessThan(8)
    const later = checks.filter((check) => !check.ok && check.retryAfterMs !== undefined)
    expect(later.length).toBeGreaterThan(0)
    expect(later.length).toBeLessThan(checks.length)
    expect(await verified(await signed('RS256', lasting)), 'others are served').toMatchObject({ ok: true })
    own.advance(120_000)
    const before = asked
    for (const claims of [
      { ...outside, exp: nowSeconds - 60 },
      { ...lasting, iss: 'https://else.example' },
    ])
      expect(await verified(await signed('ES256', claims))).toEqual(definite)
    expect(asked, 'no key would help these').toBe(before)
  })
})

describe('verified tokens', () => {
  test('AUTH5 a cached token is accepted at once, until it expires', async () => {
    const own = new ManualClock()
    const tokens = tokensWith({ clock: own })
    const { token } = await tokens.issue('ann' as SubjectId, ['bidder'], 60)
    expect(tokens.isKnown(token)).toBe(false)
    await tokens.verify(token)
    expect(tokens.isKnown(token)).toBe(true)
    const again = tokens.verify(token)
    expect(again).not.toBeInstanceOf(Promise)
    expect(again).toMatchObject({ ok: true })
    own.advance(66_000)
    expect(tokens.verify(token)).toMatchObject({ ok: false, message: 'the token has expired' })
    expect(await tokens.verify(token)).toMatchObject({ ok: false })
  })

  test('AUTH9 the number of cached tokens is bounded; the one unused for longest is dropped', async () => {
    const tokens = tokensWith({ cacheMax: 2 })
    const [a, b, c] = await Promise.all(
      ['a', 'b', 'c'].map(async (subject) => (await tokens.issue(subject as SubjectId, [], 60)).token),
    )
    await tokens.verify(a as string)
    await tokens.verify(b as string)
    expect(tokens.verify(a as string)).not.toBeInstanceOf(Promise)
    await tokens.verify(c as string)
    expect(tokens.isKnown(a as string)).toBe(true)
    expect(tokens.isKnown(b as string)).toBe(false)
  })

  test('AUTH19 a token that the deployment issued is verified synchronously, even the first time', async () => {
    const { token } = await tokensWith().issue('ann' as SubjectId, ['bidder'], 60)
    expect(tokensWith().verify(token)).toMatchObject({ ok: true, identity: { subject: 'ann' } })
  })
})

describe('tokens with the header that the server writes', () => {
  const header = { alg: 'HS256', typ: 'JWT' }

  test.each<Claims>([
    {},
    { exp: nowSeconds - 60 },
    { exp: undefined },
    { exp: 'never' },
    { nbf: nowSeconds + 30 },
    { aud: 'other' },
    { aud: undefined },
    { iss: 'other' },
    { sub: undefined },
  ])('get the same result as with any other header: %o', async (change) => {
    const claims = { ...good, ...change }
    const check = await tokensWith().verify(forge(claims, header))
    expect(JSON.stringify(check)).toBe(JSON.stringify(await tokensWith().verify(forge(claims))))
    expect(check.ok).toBe(Object.keys(change).length === 0)
  })

  test('are refused unless the whole signature is right', async () => {
    const [head, body, signature = ''] = forge(good, header).split('.')
    const [, otherBody] = forge({ ...good, roles: ['operator'] }, header).split('.')
    for (const token of [
      forge(good, header, randomBytes(32)),
      `${head}.${otherBody}.${signature}`,
      `${head}.${body}.${signature.slice(0, -4)}`,
      `${head}.${body}.${signature.slice(0, -1)}é`,
      `${head}.${body}.`,
      `${head}.${body}`,
      `${head}.`,
    ])
      expect(await tokensWith().verify(token)).toEqual(definite)
  })
})

test('a standard JWT library verifies an issued token', async () => {
  const { token } = await tokensWith().issue('ann' as SubjectId, ['bidder'], 60)
  const { payload, protectedHeader } = await jwtVerify(token, secret, {
    currentDate: new Date(clock.nowMs()),
  })

  expect(protectedHeader).toEqual({ alg: 'HS256', typ: 'JWT' })
  expect(payload).toMatchObject({ sub: 'ann', aud: 'martillo', iss: 'martillo', roles: ['bidder'] })
})
