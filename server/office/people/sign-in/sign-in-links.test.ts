import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { type Clock, systemClock } from '../../../../lib/runtime/clock.ts'
import { startMailServer } from '../../../../tests/support/mail-server.ts'
import { eventually, TestHouse } from '../../../testing/test-server.ts'

const dayMs = 86_400_000
let aheadMs = 0
const clock: Clock = { ...systemClock, nowMs: () => Date.now() + aheadMs }
const jwtSecret = Buffer.alloc(32, 7).toString('base64url')
let one: TestHouse
let two: TestHouse
let operator: string

beforeEach(async () => {
  aheadMs = 0
  one = await TestHouse.open({ clock, settings: { jwtSecret, serverId: 'one' } })
  two = await TestHouse.openOn(one.cluster, { clock, settings: { jwtSecret, serverId: 'two' } })
  operator = one.operatorToken
})
afterEach(() => Promise.all([one.close(), two.close()]))

const post = (path: string, token: unknown, body: unknown = {}) =>
  one.ask(path, { token: token as string, body })
/** Redeems a link as a phone would: on another server, through a proxy. */
const redeem = (code: unknown) =>
  two.ask('/sign-in/redeem', { body: { code }, headers: { 'x-forwarded-for': '203.0.113.9' } })
const claimsOf = (token: unknown) =>
  JSON.parse(Buffer.from(String(token).split('.')[1] ?? '', 'base64url').toString())
const register = async () =>
  (await post('/buyers', undefined, { name: 'Ana' })).body as { id: string; token: string }
const createSale = async (token: string) => (await post('/sales', token, { title: 'Gala' })).body['id']
const linkFor = (id: string, token: string) => post(`/buyers/${id}/sign-in-link`, token)

test('SIGNIN4 a link signs a guest in once, on any server, until it expires, and is audited', async () => {
  const ana = await register()
  const { url, code } = (await linkFor(ana.id, operator)).body
  expect(url).toBe(`${one.server.url}/#/sign-in/${code}`)
  expect((await two.ask(`/sign-in/redeem?code=${code}`)).status).toBe(405)
  const answers = await Promise.all([redeem(code), redeem(code), redeem(code)])
  expect(answers.map(({ status }) => status).sort()).toEqual([200, 401, 401])
  const { name, token } = answers.find(({ status }) => status === 200)?.body ?? {}
  expect([name, claimsOf(token)]).toMatchObject(['Ana', { sub: ana.id, roles: ['bidder'] }])
  expect(JSON.stringify([one.cluster.applied, one.logLines, two.logLines])).not.toContain(code)
  expect((await one.ask('/streams/house', { token: operator })).text).toMatch(
    /add_sign_in_link.*use_sign_in_link/,
  )

  const late = (await linkFor(ana.id, operator)).body
  aheadMs = 601_000
  expect((await redeem(late['code'])).status).toBe(401)
})

test('SIGNIN4 a link ends when it is replaced, when its holder is erased, and when its issuer is revoked', async () => {
  const ana = await register()
  const bo = await register()
  const replaced = await linkFor(ana.id, operator)
  const erased = await linkFor(ana.id, operator)
  expect((await redeem(replaced.body['code'])).status).toBe(401)
  await one.ask(`/buyers/${ana.id}`, { method: 'DELETE', token: ana.token })
  expect((await redeem(erased.body['code'])).status).toBe(401)
  const revoked = await linkFor(bo.id, await one.tokenFor('olga', 'operator'))
  await post('/tokens/revoke', operator, { subject: 'olga' })
  expect((await redeem(revoked.body['code'])).status).toBe(401)
})

test('SIGNIN5 a seller gets a link only for an account that is used in their sales and nowhere else', async () => {
  const sam = await one.tokenFor('sam', 'seller')
  const sue = await one.tokenFor('sue', 'seller')
  const ofSam = await createSale(sam)
  const ofSue = await createSale(sue)
  const ana = await register()
  const bo = await register()
  expect((await linkFor(ana.id, bo.token)).status).toBe(403)
  await post(`/sales/${ofSue}/paddles`, sue, { bidderId: bo.id, status: 'approved' })
  expect((await linkFor(bo.id, sue)).status, 'admitting a bare id gives no access').toBe(404)

  await post(`/sales/${ofSam}/paddle`, ana.token)
  expect((await linkFor(ana.id, sue)).status).toBe(404)
  expect((await redeem((await linkFor(ana.id, sam)).body['code'])).status).toBe(200)
  const unused = await linkFor(ana.id, sam)
  await post(`/sales/${ofSue}/paddle`, ana.token)
  expect((await linkFor(ana.id, sam)).status).toBe(403)
  expect((await redeem(unused.body['code'])).status).toBe(401)
  expect((await linkFor(ana.id, operator)).status).toBe(201)

  const cy = await register()
  await post(`/sales/${ofSam}/paddle`, cy.token)
  const auctionId = await one.createAuction()
  expect((await post('/bids', cy.token, { auctionId, amount: 200 })).status).toBe(201)
  expect((await linkFor(cy.id, sam)).status, 'bids with another seller').toBe(403)
  expect((await post(`/auctions/${auctionId}/close`, operator)).status).toBe(200)
  expect((await linkFor(cy.id, sam)).status, 'has bought from another seller').toBe(403)

  const colleague = await one.tokenFor('colleague', 'bidder', 'seller')
  await post('/buyers', colleague, { name: 'Colleague' })
  await post(`/sales/${ofSam}/paddle`, colleague)
  expect((await linkFor('colleague', sam)).status).toBe(403)
})

test("SIGNIN6 invited staff work on the organiser's sales for weeks, until they are removed", async () => {
  const sale = await createSale(operator)
  const invited = (
    await post('/staff', operator, { name: '李 <b>', email: ' Li@Example.org ', role: 'operator' })
  ).body
  expect(invited['mailed']).toBe(false)
  aheadMs = 6 * dayMs
  const token = (await redeem(invited['code'])).body['token'] as string
  aheadMs += 20 * dayMs
  const admitted = await post(`/sales/${sale}/paddles`, token, {
    bidderId: (await register()).id,
    status: 'approved',
  })
  expect(admitted.status).toBeLessThan(300)
  const renewed = (await post('/tokens/renew', token)).body['token'] as string
  expect((await one.ask('/staff', { token })).body['staff']).toMatchObject([
    { id: invited['id'], name: '李 <b>', email: 'li@example.org', role: 'operator' },
  ])

  const spare = (await post(`/staff/${invited['id']}/sign-in-link`, operator)).body
  const socket = await two.client({ token })
  expect((await one.ask(`/staff/${invited['id']}`, { method: 'DELETE', token: operator })).status).toBe(204)
  expect((await one.ask('/staff', { token: renewed })).status).toBe(401)
  expect(await socket.closed()).toBe(4401)
  await eventually(async () => (await two.ask('/staff', { token })).status === 401)
  expect((await redeem(spare['code'])).status).toBe(401)
  expect((await one.ask('/staff', { token: operator })).body).toEqual({ staff: [] })
})

test('an invited seller cannot manage staff', async () => {
  const { code } = (await post('/staff', operator, { name: 'Sam', role: 'seller' })).body
  const { token } = (await redeem(code)).body
  expect(claimsOf(token).roles).toEqual(['seller'])
  expect((await post('/staff', token, { name: 'Eve' })).status).toBe(403)
  expect((await post('/sign-in/links', token)).status).toBe(403)
})

test('a staff invitation is mailed, and the link is returned even if the mail is refused', async () => {
  const mail = await startMailServer()
  const house = await TestHouse.open({
    clock: systemClock,
    settings: { smtpUrl: mail.url, mailFrom: 'bids@auction.example' },
  })
  try {
    const invite = (email: string) =>
      house.ask('/staff', { token: house.operatorToken, body: { name: 'Li', email } })
    const { mailed, code } = (await invite('li@example.org')).body
    expect(mailed).toBe(true)
    expect((await mail.next('li@example.org')).text).toContain(`${code}/confirm`)
    mail.reply = () => 550
    expect((await invite('gone@example.org')).body).toMatchObject({ mailed: false, url: expect.any(String) })
    expect(house.logLines.join()).not.toContain('@example.org')
  } finally {
    await house.close()
    await mail.close()
  }
})

test('SIGNIN4 a revocation ends a link from a server whose clock is ahead', async () => {
  const fast = await TestHouse.openOn(one.cluster, {
    clock: { ...systemClock, nowMs: () => Date.now() + 60_000 },
    settings: { jwtSecret, serverId: 'fast' },
  })
  onTestFinished(() => fast.close())
  const ana = await register()
  const link = await fast.ask(`/buyers/${ana.id}/sign-in-link`, { token: operator, body: {} })
  await post('/tokens/revoke', operator, { subject: ana.id })
  expect([link.status, (await redeem(link.body['code'])).status]).toEqual([201, 401])
})
