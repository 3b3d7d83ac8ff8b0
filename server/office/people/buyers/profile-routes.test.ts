import { afterEach, beforeEach, expect, test } from 'vitest'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { TestHouse } from '../../../testing/test-server.ts'

const email = 'ann@example.org'
let house: TestHouse

beforeEach(async () => {
  house = await TestHouse.open()
})
afterEach(() => house.close())

async function register(body: object = {}, token?: string) {
  const answer = await house.ask('/buyers', { token, body: { name: 'Ann', ...body } })
  return { ...answer, id: answer.body['id'] as SubjectId, token: String(answer.body['token']) }
}

const patch = (id: string, token: string, body: object) =>
  house.ask(`/buyers/${id}`, { method: 'PATCH', token, body })

/** Verifies the e-mail address by entering a correct sign-in code. */
async function verify(): Promise<void> {
  const group = firstGroup(house.cluster)
  const code = { email, codeHash: 'hash' }
  await house.cluster.propose(group, { type: 'set_sign_in_code', ...code })
  await house.cluster.propose(group, { type: 'try_sign_in_code', ...code, attemptId: 'a', nowMs: Date.now() })
}

async function openSale(seller: string) {
  const token = await house.tokenFor(seller, 'seller')
  const { body } = await house.ask('/sales', { token, body: { title: 'Gala' } })
  const id = String(body['id'])
  const join = async (bidder: string) =>
    expect((await house.ask(`/sales/${id}/paddle`, { token: bidder, body: {} })).status).toBeLessThan(300)
  return { id, token, join }
}

test('details are normalised, survive a renewal by an old client, and can be changed or cleared', async () => {
  const ann = await register({
    email: ' Ann@Example.org ',
    phone: '555 0100',
    postalAddress: '1 Main St\r\nLeón',
  })
  const details = { email, emailStatus: 'unverified', phone: '555 0100', postalAddress: '1 Main St\nLeón' }
  expect(ann.body).toMatchObject(details)
  expect((await register({ interests: ['art'], phone: null }, ann.token)).body).toMatchObject({
    id: ann.id,
    ...details,
  })
  const changed = await patch(ann.id, ann.token, {
    name: 'Ana',
    phone: null,
    postalAddress: ' ',
    mailOptOut: true,
  })
  expect(changed.body).toEqual({
    id: ann.id,
    name: 'Ana',
    interests: ['art'],
    email,
    emailStatus: 'unverified',
    mailOptOut: true,
  })
  expect((await house.ask(`/buyers/${ann.id}`, { token: ann.token })).body).toEqual(changed.body)
  const refused = await patch(ann.id, ann.token, { email: `${email}\nBcc: eve@example.org` })
  expect(refused.body).toMatchObject({ status: 400, detail: 'email must not contain a line break' })
  expect(house.logLines.join()).not.toMatch(/example\.org|555 0100|Main St/)
})

test('a known address gets the same response as an unknown one, and no access to its account', async () => {
  const ann = await register({ email })
  await verify()
  const eve = await register({ email })
  expect(eve.id).not.toBe(ann.id)
  expect([eve.status, eve.body]).toEqual([201, { ...ann.body, id: eve.id, token: eve.token }])
  expect((await house.ask(`/buyers/${ann.id}`, { token: eve.token })).status).toBe(403)
  expect((await patch(ann.id, eve.token, { name: 'Eve' })).status).toBe(403)
  expect((await patch(eve.id, eve.token, { email, vouch: true })).status).toBe(403)
})

test('after the first verification, neither the old token nor the registration key reaches the account', async () => {
  const registerWithKey = () => house.ask('/buyers', { key: 'key-1', body: { name: 'Eve', email } })
  const { id, token } = (await registerWithKey()).body as { id: string; token: string }
  await verify()
  expect((await registerWithKey()).body).toMatchObject({ code: 'duplicate_request_differs' })
  expect((await register({ endpoint: 'https://eve.example/hook' }, token)).status).toBe(401)
  expect((await patch(id, token, { email: 'eve@example.org' })).status).toBe(401)
  const { body } = await house.ask(`/buyers/${id}`, { token: house.operatorToken })
  expect(body).toEqual({ id, name: 'Eve', interests: [], email, emailStatus: 'verified' })
})

test('required details must be given and cannot be cleared, but earlier buyers and operators are not held up', async () => {
  const earlier = await register()
  await house.ask('/house', { token: house.operatorToken, body: { requiredContact: ['email', 'phone'] } })
  expect((await register()).body['detail']).toBe('email and phone are required by the organiser')
  expect((await register({ email, phone: ' ' })).body).toMatchObject({
    status: 400,
    detail: 'phone is required by the organiser',
  })
  expect((await register({}, await house.tokenFor('bob', 'bidder'))).status).toBe(400)
  const ann = await register({ email, phone: '555 0100' })
  expect((await patch(ann.id, ann.token, { email: '' })).body['detail']).toBe(
    'email is required by the organiser',
  )
  expect((await register({ phone: '' }, ann.token)).status).toBe(400)
  expect((await register({}, earlier.token)).status).toBe(201)
  expect((await patch(earlier.id, earlier.token, { language: 'es' })).status).toBe(200)
  expect((await register({ email }, house.operatorToken)).body).toMatchObject({ emailStatus: 'vouched' })
})

test('a seller sees and vouches for a person who joined, but cannot change the record', async () => {
  const sam = await openSale('sam')
  const other = await openSale('other')
  const ann = await register({ email, interests: ['art'], endpoint: 'https://ann.example/hook' })
  await sam.join(ann.token)
  expect((await house.ask(`/buyers/${ann.id}`, { token: other.token })).status).toBe(403)
  expect((await patch(ann.id, other.token, { email, vouch: true })).status).toBe(403)
  for (const change of [{ email: 'sam@example.org', vouch: true }, { postalAddress: 'At Sam’s' }])
    expect((await patch(ann.id, sam.token, change)).status).toBe(403)
  const vouched = await patch(ann.id, sam.token, { name: 'Ann', email, phone: '', vouch: true })
  expect(vouched.body).toEqual({ id: ann.id, name: 'Ann', interests: [], email, emailStatus: 'vouched' })
})

test('a seller corrects a walk-in until that person joins another seller’s sale', async () => {
  const sam = await openSale('sam')
  const other = await openSale('other')
  const id = 'walkinwalkinwalkinaa'
  const added = { subject: 'sam', requestId: 'r1', serverId: 's1', buyerId: id, name: 'Ann', interests: [] }
  await house.cluster.propose(firstGroup(house.cluster), {
    type: 'register_buyer',
    ...added,
    byStaff: true,
  } as never)
  expect((await patch(id, sam.token, { email, vouch: true })).body).toMatchObject({
    email,
    emailStatus: 'vouched',
  })
  await other.join(await house.tokenFor(id, 'bidder'))
  for (const { token } of [sam, other])
    expect((await patch(id, token, { email: 'sam@example.org' })).status).toBe(403)
})

test('the watch list belongs to the account', async () => {
  const { id, token } = await register()
  const eve = await register()
  const lot = await house.createAuction()
  const path = `/buyers/${id}/watching`
  const send = async (method: string, auctionId: string, as = token) =>
    (await house.ask(`${path}/${auctionId}`, { method, token: as })).status
  expect([await send('PUT', lot), await send('PUT', lot), await send('PUT', 'none')]).toEqual([204, 204, 404])
  expect(await send('DELETE', lot, eve.token)).toBe(403)
  expect((await house.ask(path, { token: eve.token })).status).toBe(403)
  const secondDevice = await house.tokenFor(id, 'bidder')
  expect((await house.ask(path, { token: secondDevice })).body).toEqual({ auctionIds: [lot], limit: 500 })
  expect([await send('DELETE', lot), await send('DELETE', lot)]).toEqual([204, 204])
  expect((await house.ask(path, { token })).body['auctionIds']).toEqual([])
})

test('a full watch list drops its oldest lot that has ended or is gone, and keeps the open ones', async () => {
  const { id, token } = await register()
  const create = (count: number) => Promise.all(Array.from({ length: count }, () => house.createAuction()))
  const [open, ended, ...added] = await create(4)
  await house.ask(`/auctions/${ended}/cancel`, { token: house.operatorToken, body: {} })
  const gone = Array.from({ length: 498 }, (_, at) => `gone-${at}`)
  for (const auctionId of [open, ended, ...gone] as AuctionId[])
    await house.cluster.propose(firstGroup(house.cluster), {
      type: 'watch_lot',
      buyerId: id,
      auctionId,
      isWatching: true,
    })
  for (const auctionId of [...added, open])
    expect((await house.ask(`/buyers/${id}/watching/${auctionId}`, { method: 'PUT', token })).status).toBe(
      204,
    )
  const { body } = await house.ask(`/buyers/${id}/watching`, { token })
  expect(body['auctionIds']).toEqual([open, ...gone.slice(1), ...added])
})
