/** Tokens of an outside authority, from its published keys to answers and sockets. */
import { afterEach, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { Authority, issuer } from '../../../tests/support/authority.ts'
import { eventually, TestHouse } from '../../testing/test-server.ts'

let authority: Authority
let house: TestHouse
afterEach(async () => {
  authority.close()
  await house.close()
})

async function open(settings: Readonly<Record<string, unknown>> = {}): Promise<void> {
  authority = await Authority.open()
  house = await TestHouse.open({
    clock: systemClock,
    settings: { jwksUrl: authority.url, tokenIssuer: issuer, ...settings },
  })
}

test('AUTH13 a subject as authorities name them bids, registers and is known by one id', async () => {
  await open()
  const auctionId = await house.createAuction()
  const token = authority.token({ sub: 'auth0|5f7c' })
  const id = 'ext:auth0_7C5f7c'
  const bidder = await house.client({ token })
  expect(bidder.frames[0]).toMatchObject({ type: 'hello', you: { id, roles: ['bidder'] } })
  expect((await house.ask('/bids', { token, body: { auctionId, amount: 100 } })).status).toBe(201)
  const own = await house.ask('/buyers', { token, body: { name: 'Ana' } })
  expect(own.body['id']).toBe(id)
  const outbid = await house.tokenFor('ann', 'bidder')
  await house.ask('/bids', { token: outbid, body: { auctionId, amount: 500 } })
  expect(await bidder.next('outbid')).toMatchObject({ auctionId })
  const revoke = (body: object) => house.ask('/tokens/revoke', { token: house.operatorToken, body })
  const outsideSubject = 'auth0|5f7c'
  for (const wrong of [{ outsideSubject: '' }, { outsideSubject, subject: id }, { outsideSubject: 7 }])
    expect((await revoke(wrong)).body['code'], JSON.stringify(wrong)).toBe('field_invalid')
  expect((await revoke({ outsideSubject })).body).toEqual({ subject: id, revoked: true })
  expect(await bidder.closed()).toBe(4401)
})

test('AUTH13 a token that the house gives to an outside subject ends with its own, and is not renewed', async () => {
  await open()
  const leftSeconds = 600
  const exp = Math.floor(Date.now() / 1000) + leftSeconds
  const token = authority.token({ sub: 'ana', exp })
  const { token: given } = (await house.ask('/buyers', { token, body: { name: 'Ana' } })).body
  const claims = JSON.parse(Buffer.from(String(given).split('.')[1] ?? '', 'base64url').toString())
  expect(claims).toMatchObject({ sub: 'ext:ana' })
  expect(claims.exp).toBeLessThanOrEqual(exp)
  for (const held of [token, String(given)])
    expect((await house.ask('/tokens/renew', { token: held, body: {} })).body['code']).toBe('role_missing')
  const issue = { subject: 'ext:ana', roles: ['seller'] }
  expect((await house.ask('/tokens', { token: house.operatorToken, body: issue })).body['code']).toBe(
    'field_invalid',
  )
})

test('AUTH14 no subject of an authority is an operator or a subject of the house, unless its roles are mapped', async () => {
  await open({ tokenRolesClaim: 'groups', tokenRoles: ['staff=operator'] })
  const ask = (claims: object) =>
    house.ask('/house', { token: authority.token({ sub: 'operator', ...claims }) })
  for (const claims of [{ roles: ['operator'] }, { groups: ['operator'] }, { groups: 'bidder' }])
    expect((await ask(claims)).status, JSON.stringify(claims)).toBe(403)
  expect((await ask({ groups: ['staff'] })).status).toBe(200)
  const token = authority.token({ sub: 'operator' })
  expect((await house.client({ token })).frames[0]).toMatchObject({ you: { id: 'ext:operator', roles: [] } })
})

test('AUTH15 without its keys a token is 503 with Retry-After on HTTP and 1013 on a socket; with them it counts', async () => {
  await open()
  // The server may have fetched the keys at startup, before they change.
  authority.rotate('k2')
  authority.instead = { status: 500, body: '' }
  const token = authority.token({ sub: 'ana' })
  const answer = await house.ask('/auctions', { token })
  expect(answer.body).toMatchObject({ code: 'unavailable', status: 503 })
  expect(Number(answer.headers.get('retry-after'))).toBeGreaterThanOrEqual(1)
  expect(await house.socket({ token }).closed()).toBe(1013)
  authority.instead = undefined
  await eventually(async () => (await house.ask('/auctions', { token })).status === 200)
  expect((await house.client({ token })).frames[0]).toMatchObject({ you: { id: 'ext:ana' } })
})

test('AUTH13 registering within the tolerance after its end does not prolong an outside token', async () => {
  authority = await Authority.open()
  const exp = Math.floor(Date.now() / 1000)
  const clock = { ...systemClock, nowMs: () => (exp + 2) * 1000 }
  house = await TestHouse.open({ clock, settings: { jwksUrl: authority.url, tokenIssuer: issuer } })
  const token = authority.token({ sub: 'ana', iat: exp - 60, exp })
  const { token: given } = (await house.ask('/buyers', { token, body: { name: 'Ana' } })).body
  expect(JSON.parse(Buffer.from(String(given).split('.')[1] ?? '', 'base64url').toString()).exp).toBe(exp)
})
