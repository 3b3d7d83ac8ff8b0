/** Law 9: volunteers' limits, sign-outs and removals, through the API. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../../lib/runtime/clock.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { startMailServer } from '../../../../tests/support/mail-server.ts'
import { TestHouse } from '../../../testing/test-server.ts'

let house: TestHouse
let mail: Awaited<ReturnType<typeof startMailServer>>
let operator: string
let sale: string

beforeAll(async () => {
  mail = await startMailServer()
  house = await TestHouse.open({
    clock: systemClock,
    settings: { smtpUrl: mail.url, mailFrom: 'bids@auction.example' },
  })
  operator = house.operatorToken
  sale = (await must(operator, 'POST /sales', { title: 'Gala' })).id
})
afterAll(async () => {
  await house.close()
  await mail.close()
})

/** `request` is a method and a path. */
function send(token: string | undefined, request: string, body?: object) {
  const [method = '', path = ''] = request.split(' ')
  return house.ask(path, { method, token, body })
}
const statusOf = async (...request: Parameters<typeof send>) => (await send(...request)).status
async function must(token: string | undefined, request: string, sent?: object) {
  const { body, status, text } = await send(token, request, sent)
  expect(status, `${request}: ${text}`).toBeLessThan(300)
  return body as Record<string, string> & { id: string; token: string }
}
const redeem = async ({ code }: Record<string, string>) =>
  (await must(undefined, 'POST /sign-in/redeem', { code })).token
const isSignedIn = async (token: string) => (await statusOf(token, 'POST /tokens/renew', {})) === 201

async function hire(job: string, member: object = { role: 'volunteer' }) {
  const invitation = await must(operator, 'POST /staff', { name: 'Kit', ...member })
  await must(operator, `PUT /sales/${sale}/staff/${invitation.id}`, { jobs: [job] })
  return { id: invitation.id, token: await redeem(invitation) }
}
async function checkIn(by: string, details = {}) {
  const { id } = await must(by, 'POST /people', {
    name: 'Gus',
    saleId: sale,
    allowDuplicate: true,
    ...details,
  })
  return { id, token: await redeem(await must(by, `POST /buyers/${id}/sign-in-link`, {})) }
}

test('PERMIT11 a volunteer creates no sale, auction, copy or consignor, also after a renewal, and a seller still does', async () => {
  const creations = async (token: string) => [
    await statusOf(token, 'POST /sales', { title: 'Mine' }),
    await statusOf(token, 'POST /auctions', { title: 'Mine', openingBid: 100, durationMs: 60_000 }),
    await statusOf(token, `POST /sales/${sale}/copy`, { title: 'Mine' }),
  ]
  const { token } = await hire('manager')
  expect(await creations(token)).toEqual([403, 403, 403])
  expect(await creations((await must(token, 'POST /tokens/renew', {})).token)).toEqual([403, 403, 403])
  expect(await creations((await hire('manager', { role: 'seller' })).token)).toEqual([201, 201, 201])
  const idle = await redeem(await must(operator, 'POST /staff', { name: 'Ida', role: 'volunteer' }))
  expect(await statusOf(idle, 'POST /consignors', { name: 'Cleo', commission: { bands: [] } })).toBe(403)
})

test('PERMIT11 an invitation without a role makes a volunteer', async () => {
  const token = await redeem(await must(operator, 'POST /staff', { name: 'Dora' }))
  expect(await statusOf(token, 'POST /backups', {})).toBe(403)
  expect(await statusOf(token, 'POST /sales', { title: 'Mine' })).toBe(403)
})

test('PERMIT11 an operator whom 0.12.0 invited without a role is one until an operator gives them a job', async () => {
  const id = 'staff:dory' as SubjectId
  const stored = { id, name: 'Dory', role: 'operator', hasDefaultRole: true, by: { subject: id } } as const
  await house.cluster.propose(house.cluster.groupOf(), { type: 'add_staff', ...stored })
  const invitation = { ...(await must(operator, `POST /staff/${id}/sign-in-link`, {})), id }
  const asOperator = await redeem(invitation)
  const giveJob = (by: string) => must(by, `PUT /sales/${sale}/staff/${invitation.id}`, { jobs: ['door'] })
  await giveJob((await hire('manager')).token)
  await must(asOperator, 'GET /staff')
  const unused = await must(operator, `POST /staff/${invitation.id}/sign-in-link`, {})
  await giveJob(operator)
  expect(await isSignedIn(asOperator)).toBe(false)
  const token = await redeem(unused)
  await must(token, `GET /sales/${sale}/door`)
  expect(await statusOf(token, 'POST /sales', { title: 'Mine' })).toBe(403)
  await must((await hire('door', { role: 'operator' })).token, 'GET /staff')
})

test('PERMIT11 the door does not see what a guest has spent', async () => {
  const door = await hire('door')
  const cashier = await hire('cashier')
  const guest = await checkIn(door.token)
  const lot = { lot: '1', title: 'A clock', openingBid: 87_600, durationMs: 60_000 }
  const { id } = await must(operator, `POST /sales/${sale}/lots`, lot)
  await must(guest.token, 'POST /bids', { auctionId: id, amount: 87_600 })
  await must(operator, `POST /auctions/${id}/close`, {})
  await must(operator, `POST /sales/${sale}/invoices`, {})
  expect((await send(cashier.token, `GET /sales/${sale}/paddles`)).text).toContain('87600')
  const approval = { bidderId: guest.id, status: 'approved' }
  expect(JSON.stringify(await must(door.token, `POST /sales/${sale}/paddles`, approval))).not.toContain(
    '87600',
  )
  const ofGuest = ['', '/invoices', '/purchases', '/bills'].map((part) => `/buyers/${guest.id}${part}`)
  const lists = [`/sales/${sale}/paddles`, `/sales/${sale}/door`, `/people?saleId=${sale}`, '/debtors']
  for (const path of [...ofGuest, ...lists, `/people/${guest.id}/account`])
    expect((await send(door.token, `GET ${path}`)).text, path).not.toContain('87600')
})

test("SIGNIN8 a sign-out ends a volunteer's sessions and unused links, and leaves her guests and her job", async () => {
  const manager = await hire('manager')
  const door = await hire('door')
  const guest = await checkIn(door.token)
  const { code } = await must(operator, `POST /staff/${door.id}/sign-in-link`, {})
  const signOut = (by: string, id = door.id, saleId = sale) =>
    statusOf(by, `POST /staff/${id}/sign-out`, { saleId })

  const outsider = await house.tokenFor('outsider', 'seller')
  const { id: ownSale } = await must(outsider, 'POST /sales', { title: 'Mine' })
  await must(outsider, `PUT /sales/${ownSale}/staff/${door.id}`, { jobs: ['door'] })
  expect(await signOut(outsider, door.id, ownSale)).toBe(403)
  expect(await signOut(door.token, manager.id)).toBe(403)
  expect(await signOut(manager.token, (await hire('door', { role: 'operator' })).id)).toBe(403)

  expect(await signOut(manager.token)).toBe(204)
  expect([await isSignedIn(door.token), await isSignedIn(guest.token)]).toEqual([false, true])
  expect(await statusOf(undefined, 'POST /sign-in/redeem', { code })).toBe(401)
  await checkIn(await redeem(await must(operator, `POST /staff/${door.id}/sign-in-link`, {})))
})

test('SIGNIN8 staff end their other sessions, with a token or with a mailed code', async () => {
  const email = 'wren@example.org'
  const lost = await hire('door', { role: 'volunteer', email })
  const guest = await checkIn(lost.token)
  await must(undefined, 'POST /sign-in/email/start', { email })
  const code = /^\d{8}$/m.exec((await mail.next(email, /code/i)).text)?.[0]
  const { staff } = await must(undefined, 'POST /sign-in/email/check', { email, code, signOutOthers: true })
  const mailed = Object(staff).token
  expect([await isSignedIn(lost.token), await isSignedIn(mailed)]).toEqual([false, true])

  const { token } = await must(mailed, 'POST /tokens/end-others', {})
  expect(await Promise.all([mailed, token, guest.token].map(isSignedIn))).toEqual([false, true, true])
  expect(await statusOf(token, 'POST /sales', { title: 'Mine' })).toBe(403)
  expect(await statusOf(guest.token, 'POST /tokens/end-others', {})).toBe(403)
})

test('SIGNIN6 a removal shows and ends what the person handed out', async () => {
  const email = 'olga@example.org'
  const olga = await hire('manager', { name: 'Olga', role: 'operator', email })
  const invitation = await must(olga.token, 'POST /staff', { name: 'Puppet', role: 'operator' })
  const issued = await must(olga.token, 'POST /tokens', { subject: 'program', roles: ['operator'] })
  const passedOn = await must(issued.token, 'POST /tokens', { subject: 'other', roles: ['operator'] })
  const guest = await checkIn(olga.token, { email })
  const herself = await must(olga.token, 'POST /people', { name: 'Olga', email, allowDuplicate: true })
  const renewed = await must(issued.token, 'POST /tokens/renew', {})
  const handedOut = [await redeem(invitation), renewed.token, passedOn.token, guest.token]
  expect(await Promise.all(handedOut.map(isSignedIn))).toEqual([true, true, true, true])

  expect(await must(operator, `GET /staff/${olga.id}/set-up`)).toEqual({
    sales: [{ id: sale, title: 'Gala', isOwn: false }],
    staff: [{ id: invitation.id, name: 'Puppet' }],
    tokens: ['program'],
    guestLinks: 1,
    guestsWithAddress: [{ id: guest.id, name: 'Gus' }],
  })
  await must(operator, `DELETE /staff/${olga.id}`)
  expect(await Promise.all(handedOut.map(isSignedIn))).toEqual([false, false, false, false])
  expect(await must(operator, `GET /buyers/${guest.id}`)).not.toHaveProperty('email')
  expect(await must(operator, `GET /buyers/${herself.id}`)).toMatchObject({ email })
  expect(
    await isSignedIn(await redeem(await must(operator, `POST /staff/${invitation.id}/sign-in-link`, {}))),
  ).toBe(true)
})

const linkDevice = (token: string) => must(token, 'POST /sign-in/device-links', {})
const tryCode = (code: string | undefined) => statusOf(undefined, 'POST /sign-in/redeem', { code })

test("SIGNIN4 a device link works once, and gives a volunteer's phone the same job and no more", async () => {
  const { token } = await hire('door')
  const replaced = await linkDevice(token)
  const link = await linkDevice(token)
  const { code = '', expiresAt } = link
  expect(Number(expiresAt) - Date.now()).toBeLessThanOrEqual(300_000)
  expect(await tryCode(replaced['code'])).toBe(401)
  expect(await tryCode(code.slice(0, 43))).toBe(401)
  expect(await statusOf(undefined, `GET /sign-in/redeem?code=${code}`)).toBe(405)

  const phone = await redeem(link)
  expect(await tryCode(code)).toBe(401)
  expect(await isSignedIn(token)).toBe(true)
  expect(await statusOf(phone, 'POST /sales', { title: 'Mine' })).toBe(403)
  expect(new Set((await must(phone, `GET /sales/${sale}`))['permissions'])).toEqual(
    new Set(['sale.read', 'paddles.read', 'paddles.admit', 'paddles.approve']),
  )
  expect(await statusOf((await checkIn(phone)).token, 'POST /sign-in/device-links', {})).toBe(403)
})

test('SIGNIN4 a device link does not lengthen a short session', async () => {
  const { token } = await must(operator, 'POST /tokens', {
    subject: 'temp',
    roles: ['seller'],
    ttlSeconds: 600,
  })
  const renewed = await must(await redeem(await linkDevice(token)), 'POST /tokens/renew', {})
  expect(Number(renewed['expiresAt']) - Date.now()).toBeLessThanOrEqual(600_000)
})

test.each([
  ['device-links', 'own sign-out'],
  ['device-links', 'removal'],
  ['device-links', "sponsor's removal"],
  ['links', "sponsor's removal"],
] as const)(
  "SIGNIN6 the phone and the unused code from /sign-in/%s end with the person's %s",
  async (path, end) => {
    const sponsor = await must(operator, 'POST /staff', { name: 'Ola', role: 'operator' })
    const member = await must(await redeem(sponsor), 'POST /staff', { name: 'Uma', role: 'operator' })
    const laptop = await redeem(member)
    const phone = await redeem(await must(laptop, `POST /sign-in/${path}`, {}))
    const { code } = await must(phone, `POST /sign-in/${path}`, {})

    if (end === 'own sign-out') await must(laptop, 'POST /tokens/end-others', {})
    else await must(operator, `DELETE /staff/${end === 'removal' ? member.id : sponsor.id}`)
    expect(await isSignedIn(phone)).toBe(false)
    expect(await tryCode(code)).toBe(401)
  },
)

test('NAMED2 removing a clerk who was never invited is refused, because their token would still work', async () => {
  await must(operator, 'POST /tokens', { subject: 'shop:clara', roles: ['seller'] })
  await must(operator, `PUT /sales/${sale}/staff/shop:clara`, { jobs: ['door'] })

  const { status, text } = await send(operator, 'DELETE /staff/shop:clara')
  expect(status).toBe(404)
  expect(text).toContain('POST /tokens/revoke')
})
