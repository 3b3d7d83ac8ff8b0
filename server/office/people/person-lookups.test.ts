import { afterAll, beforeAll, expect, test } from 'vitest'
import type { SubjectId } from '../../../protocol/ids.ts'
import { TestHouse } from '../../testing/test-server.ts'

let house: TestHouse
let operator: string
beforeAll(async () => {
  house = await TestHouse.open()
  operator = house.operatorToken
})
afterAll(() => house.close())

const register = (name: string, contact: object) =>
  house.call(operator, 'registerBuyer', { body: { name, ...contact } })
const ask = (method: string, path: string, body?: object, token = operator) =>
  house.ask(path, { method, token, ...(body && { body }) })
const readLedger = async (): Promise<string> => (await ask('GET', '/streams/house?after=0&limit=100')).text
const isSignedIn = async (token: string): Promise<boolean> =>
  (await ask('GET', '/sales', undefined, token)).status === 200

async function invite(name: string, email: string) {
  const { code, id } = await house.call(operator, 'inviteStaff', { body: { name, email } })
  const { body } = await house.ask('/sign-in/redeem', { body: { code } })
  return { id, token: String(body['token']) }
}

test('NAMED1 a dry run finds the member of staff with an address, whose id revokes them', async () => {
  const carla = await invite('Carla', 'carla+till@example.org')
  const matched = { id: carla.id, name: 'Carla' }
  const subject = 'Carla+Till@example.org'

  const trial = await house.call(operator, 'revokeTokens', { body: { subject, dryRun: true } })
  expect(trial).toEqual({ subject: carla.id, matched, revoked: false })
  expect((await ask('POST', '/tokens/revoke', { subject })).body['code']).toBe('several_match')
  expect(await isSignedIn(carla.token)).toBe(true)

  expect(await house.call(operator, 'revokeTokens', { body: { subject: carla.id } })).toMatchObject({
    matched,
    revoked: true,
  })
  expect(await isSignedIn(carla.token)).toBe(false)
  expect(await readLedger()).not.toMatch(/till@example/i)
})

test.each([
  ['an address', 'Ada Byron', { email: 'ada@example.org' }, 'ada@example.org'],
  ['a phone number', 'Bea Ortiz', { phone: '+1 415 555 0199' }, '+14155550199'],
  ['a full name', 'José García', {}, 'jose garcia'],
])(
  'NAMED1 %s finds its buyer in a dry run, but a block, an export or an erasure needs the id',
  async (_, name, contact, typed) => {
    const { id } = await register(name, contact)
    const path = `/buyers/${encodeURIComponent(typed)}`
    const listBlocked = async () =>
      (await house.call(operator, 'listBlocked')).blocked.map((one) => one.bidderId)

    const trial = await ask('POST', '/blocks', { bidderId: typed, dryRun: true })
    expect(trial.body).toMatchObject({ matched: { id, name } })
    const refused = await ask('POST', '/blocks', { bidderId: typed })
    expect(refused.body).toMatchObject({ code: 'several_match', detail: expect.stringContaining(id) })
    expect(await listBlocked()).not.toContain(id)

    for (const read of [path, `${path}/export`, `${path}/data`])
      expect((await ask('GET', read)).status).toBe(404)
    for (const erasure of [path, `${path}/retained-details`])
      expect((await ask('DELETE', erasure)).status).toBe(404)
    expect((await ask('GET', `/buyers/${id}/export`)).body).toMatchObject({ id, name })
    expect(await readLedger()).not.toContain(typed)
  },
)

test('NAMED1 an erased person who still owes money is found by their address, and revoked', async () => {
  const email = 'ivy@example.org'
  const { id, token } = await register('Ivy Dunn', { email })
  const sale = await house.call(operator, 'createSale', { body: { title: 'Rugs' } })
  const auctionId = `${sale.id}:1`
  await ask('POST', `/sales/${sale.id}/lots`, {
    lot: '1',
    title: 'A rug',
    openingBid: 100,
    durationMs: 60_000,
  })
  await ask('POST', `/sales/${sale.id}/paddle`, {}, token)
  await ask('POST', '/bids', { auctionId, amount: 100 }, token)
  await ask('POST', `/auctions/${auctionId}/close`, {})
  await ask('DELETE', `/buyers/${id}`)

  expect((await ask('POST', '/blocks', { bidderId: email, dryRun: true })).body['matched']).toEqual({ id })
  expect(await isSignedIn(token)).toBe(true)
  await ask('POST', '/tokens/revoke', { subject: id })
  expect(await isSignedIn(token)).toBe(false)
})

test('NAMED1 several matches are refused, and nothing happens', async () => {
  const buyer = await register('Dora Buyer', { email: 'dora@example.org' })
  const member = await invite('Dora Staff', 'dora@example.org')

  const { body, status } = await ask('POST', '/tokens/revoke', { subject: 'dora@example.org' })
  expect([status, body['code']]).toEqual([409, 'several_match'])
  expect(body['detail']).toContain(`Dora Staff (${member.id}), Dora Buyer (${buyer.id})`)
  expect([await isSignedIn(buyer.token), await isSignedIn(member.token)]).toEqual([true, true])
})

test('NAMED1 registering with an address does not shield the token that has it as its id', async () => {
  const subject = 'eve@example.org'
  const token = await house.tokenFor(subject, 'bidder')
  await register('A decoy', { email: subject })
  await ask('POST', '/tokens/revoke', { subject, asId: true })
  expect(await isSignedIn(token)).toBe(false)

  const bidderId = 'finn@example.org' as SubjectId
  await register('Another decoy', { email: bidderId })
  const sale = await house.call(operator, 'createSale', { body: { title: 'Rugs' } })
  await ask('POST', `/sales/${sale.id}/paddle`, {}, await house.tokenFor(bidderId, 'bidder'))
  expect((await ask('POST', '/blocks', { bidderId })).body).toEqual({
    bidderId,
    matched: { id: bidderId },
    blocked: true,
  })
})

test('NAMED1 records that share an address do not shield a seller who has it as their id', async () => {
  const subject = 'sam@example.org'
  const token = await house.tokenFor(subject, 'seller')
  await house.call(token, 'createSale', { body: { title: 'Clocks' } })
  for (const name of ['Kit Moss', 'Lou Park']) await register(name, { email: subject })

  expect((await ask('POST', '/tokens/revoke', { subject })).body).toMatchObject({ matched: { id: subject } })
  expect(await isSignedIn(token)).toBe(false)
})

test('NAMED1 `asId` reaches an unused token, and nobody who has its id as an address', async () => {
  const subject = 'una@example.org'
  const token = await house.tokenFor(subject, 'bidder')
  const other = await register('Max Reed', { email: subject })
  await register('Ned Shaw', { email: subject })
  expect((await ask('POST', '/tokens/revoke', { subject })).body['code']).toBe('several_match')

  await ask('POST', '/tokens/revoke', { subject, asId: true })
  expect([await isSignedIn(token), await isSignedIn(other.token)]).toEqual([false, true])
  expect((await ask('POST', '/blocks', { bidderId: subject, asId: true })).body).toEqual({
    bidderId: subject,
    blocked: true,
  })
})

test('NAMED1 a change of details needs the id, because anybody can register with an address', async () => {
  const { id } = await register('Oz Tate', { email: 'vera@example.org' })

  expect((await ask('PATCH', '/buyers/vera@example.org', { postalAddress: '7 Elm Row' })).status).toBe(404)
  expect((await ask('GET', `/buyers/${id}`)).text).not.toContain('Elm Row')
})

test('NAMED2 a block that matched nobody is flagged, and hides nobody from a later one', async () => {
  const bidderId = 'gus@example.org'
  expect((await ask('POST', '/blocks', { bidderId })).body).toEqual({ bidderId, blocked: true })
  const { id } = await register('Gus', { email: bidderId })
  expect((await ask('POST', '/blocks', { bidderId, dryRun: true })).body).toMatchObject({ matched: { id } })
  await ask('POST', '/blocks', { bidderId: id })

  const listFlags = async () =>
    Object.fromEntries(
      (await house.call(operator, 'listBlocked')).blocked.map((one) => [
        one.bidderId,
        one.hasNoRecord === true,
      ]),
    )
  expect(await listFlags()).toMatchObject({ [bidderId]: true, [id]: false })

  await ask('POST', '/blocks', { bidderId, blocked: false })
  expect(await listFlags()).toHaveProperty([id])
  expect(await listFlags()).not.toHaveProperty([bidderId])
})

test('NAMED2 removing an unknown id succeeds without an event', async () => {
  const removed = await ask('DELETE', '/buyers/shop:never')
  expect([removed.status, removed.headers.get('location')]).toEqual([204, null])
  expect((await ask('DELETE', '/staff/staff:never')).status).toBe(204)
  expect((await ask('POST', '/blocks', { bidderId: 'shop:never', blocked: false })).status).toBe(200)
  expect((await ask('GET', '/buyers/shop:never/export')).status).toBe(404)
  expect(await readLedger()).not.toContain(':never')
})

test('NAMED2 ending the links of a clerk refuses anything but the id of a clerk', async () => {
  const email = 'lia@example.org'
  const { id } = await invite('Lia Voss', email)
  const endLinks = (typed: string) => ask('DELETE', `/staff/${encodeURIComponent(typed)}/guest-links`)

  const refused = await endLinks(email)
  expect(refused.status).toBe(404)
  expect(refused.body['detail']).toContain(id)
  for (const typed of ['Lia Voss', 'lya@example.org', 'staff:never', 'lia'])
    expect((await endLinks(typed)).status).toBe(404)
  expect(await readLedger()).not.toContain(email)
  expect((await endLinks(id)).status).toBe(204)

  await house.call(await house.tokenFor(email, 'seller'), 'createSale', { body: { title: 'Maps' } })
  expect((await endLinks(email)).status).toBe(204)
})

test('NAMED3 an address finds a colleague for a job, but tells an outside seller nothing about the staff', async () => {
  const hana = await invite('Hana', 'hana@example.org')
  const outsider = await house.tokenFor('outsider', 'seller')
  async function giveJob(token: string, dryRun = false) {
    const { id } = await house.call(token, 'createSale', { body: { title: 'Lamps' } })
    return house.call(token, 'setSaleStaff', {
      id,
      subject: 'hana@example.org',
      body: { jobs: ['door'], dryRun },
    })
  }

  expect(await giveJob(operator, true)).toMatchObject({ matched: { id: hana.id }, staff: [] })
  await expect(giveJob(operator)).rejects.toThrow(hana.id)
  expect(await giveJob(outsider, true)).toEqual({ staff: [], available: [] })

  const { id } = await register('Ivo', { email: 'ivo@example.org' })
  const known = await ask('GET', '/buyers/ivo@example.org', undefined, outsider)
  const unknown = await ask('GET', '/buyers/no@example.org', undefined, outsider)
  expect(known.text).toBe(unknown.text)
  expect(known.text).not.toContain(id)
})

test('NAMED4 inviting somebody again makes a new link, and no second member', async () => {
  const body = { name: 'Jo Lee', email: 'jo@example.org' }
  const first = await house.call(operator, 'inviteStaff', { body })
  const second = await house.call(operator, 'inviteStaff', { body })
  expect(second.id).toBe(first.id)
  expect(second.code).not.toBe(first.code)

  for (const other of [{ role: 'operator' }, { name: 'Kim' }])
    expect((await ask('POST', '/staff', { ...body, ...other })).body['code']).toBe('likely_duplicate')
  const { staff } = await house.call(operator, 'listStaff')
  expect(staff.filter(({ email }) => email === body.email)).toMatchObject([
    { id: first.id, role: 'volunteer' },
  ])
})
