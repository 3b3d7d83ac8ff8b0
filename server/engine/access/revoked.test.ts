/** No request that returns a token gives a working one to a revoked subject. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { request } from 'node:http'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { reads } from '../../../state-cluster/index.ts'
import { eventually, TestHouse } from '../../testing/test-server.ts'
import { Tokens } from '../auth/auth.ts'

const provider = vi.hoisted(() => ({ claims: {} }))
vi.mock('../auth/oidc.ts', () => ({ discover: async () => ({ finish: async () => provider.claims }) }))

let house: TestHouse
let aheadMs = 0
const clock = { ...systemClock, nowMs: () => systemClock.nowMs() + aheadMs }

beforeEach(async () => {
  aheadMs = 0
  const sso = {
    oidcClientId: 'house',
    tokenIssuer: 'http://127.0.0.1:9',
    publicUrl: 'http://127.0.0.1:9',
  }
  house = await TestHouse.open({ clock, settings: sso })
})
afterEach(async () => {
  vi.restoreAllMocks()
  await house.close()
})

async function revoke(subject?: string): Promise<void> {
  const answer = await house.ask('/tokens/revoke', { token: house.operatorToken, body: { subject } })
  expect(answer.status).toBe(200)
  aheadMs += 2_000
}
const remove = (id: string) => house.ask(`/buyers/${id}`, { method: 'DELETE', token: house.operatorToken })
const isStored = async (id: string) =>
  (await house.cluster.read(reads.buyer, { buyerId: id as SubjectId })) !== undefined
const revoked = { status: 401, body: { code: 'token_invalid', detail: 'the token was revoked' } }

describe.each(['anonymous', 'operator'])('a repeated registration (%s)', (caller) => {
  async function registered() {
    const key = randomUUID()
    const token = caller === 'operator' ? house.operatorToken : undefined
    const repeat = () => house.ask('/buyers', { key, token, body: { name: 'Ann' } })
    const id = String((await repeat()).body['id'])
    expect(await repeat()).toMatchObject({ status: 201, body: { id } })
    return { id, repeat }
  }
  const refused = (why: string) => ({
    status: 422,
    body: { code: 'duplicate_request_differs', detail: expect.stringContaining(why) },
  })

  test('is refused after the buyer was revoked, and never recreates it', async () => {
    const { id, repeat } = await registered()
    await revoke(id)
    expect(await repeat()).toMatchObject(refused('was revoked'))
    await remove(id)
    aheadMs += 3_600_000
    expect(await repeat()).toMatchObject(refused('was revoked'))
    expect(await isStored(id)).toBe(false)
  })

  test('is refused after the buyer was removed', async () => {
    const { id, repeat } = await registered()
    await remove(id)
    expect(await repeat()).toMatchObject(refused('was removed'))
    expect(await isStored(id)).toBe(false)
  })

  test('does not reach the buyer after all tokens were revoked', async () => {
    const { id, repeat } = await registered()
    await revoke()
    expect((await repeat()).body).not.toHaveProperty('token')
    aheadMs += 3_600_000
    expect((await repeat()).body['id']).not.toBe(id)
    expect((await house.ask('/buyers', { body: { name: 'Bob' } })).status).toBe(201)
  })
})

test.each([
  ['/tokens/renew', 'bidder', {}],
  ['/buyers', 'bidder', { name: 'Ann' }],
  ['/tokens', 'operator', { subject: 'ann', roles: ['operator'] }],
])('POST %s issues nothing on a server that has not loaded the revocation yet', async (path, role, body) => {
  const token = await house.tokenFor('ann', role)
  expect((await house.ask(path, { token, body })).status).toBe(201)
  vi.spyOn(Tokens.prototype, 'revoke').mockReturnValue()
  await revoke('ann')
  expect((await house.ask('/auctions', { token })).status).toBe(200)
  expect(await house.ask(path, { token, body })).toMatchObject(revoked)
})

test('a renewal that is overtaken by a revocation returns a token that does not work', async () => {
  const token = await house.tokenFor('ann', 'bidder')
  const { issue } = Tokens.prototype
  vi.spyOn(Tokens.prototype, 'issue').mockImplementationOnce(async function (this: Tokens, ...args) {
    await revoke('ann')
    return await issue.apply(this, args)
  })
  const renewed = await house.ask('/tokens/renew', { token, body: {} })
  expect(await house.ask('/auctions', { token: String(renewed.body['token']) })).toMatchObject(revoked)
})

test('a request whose body arrives after the revocation is refused', async () => {
  const token = await house.tokenFor('sam', 'seller')
  await house.ask('/auctions', { token })
  const verify = vi.spyOn(Tokens.prototype, 'verify')
  const body = JSON.stringify({ title: 'A clock', openingBid: 100, durationMs: 60_000 })
  const headers = { authorization: `Bearer ${token}`, 'content-length': body.length }
  const slow = request(`${house.server.url}/auctions`, { method: 'POST', headers, agent: false })
  slow.write(body.slice(0, 1))
  await eventually(() => verify.mock.calls.some(([one]) => one === token))
  await revoke('sam')
  const [response] = await once(slow.end(body.slice(1)), 'response')
  expect(response.resume().statusCode).toBe(401)
})

test('a sign-in link stops working when its creator is revoked', async () => {
  const token = await house.tokenFor('olga', 'operator')
  const { code } = (await house.ask('/sign-in/codes', { token, body: {} })).body
  await revoke('olga')
  expect(await house.ask('/sign-in/redeem', { body: { code } })).toMatchObject({
    status: 401,
    body: { detail: expect.stringContaining('revoked') },
  })
})

test('single sign-on needs a login at the provider that is newer than the revocation', async () => {
  const random = 'x'.repeat(43)
  const body = { query: 'code=1', state: random, nonce: random, verifier: random }
  const finish = () => house.ask('/sign-in/oidc/finish', { body })
  const logIn = () => {
    provider.claims = { sub: 'ann', auth_time: Math.floor(clock.nowMs() / 1000) }
  }
  logIn()
  expect((await finish()).status).toBe(200)
  await revoke('ext:ann')
  expect(await finish()).toMatchObject({ status: 401, body: { detail: expect.stringContaining('revoked') } })
  logIn()
  const token = String((await finish()).body['token'])
  expect((await house.ask('/auctions', { token })).status).toBe(200)
})
