import { randomUUID } from 'node:crypto'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { type Clock, systemClock } from '../../../../lib/runtime/clock.ts'
import { openSingleNode } from '../../../../state-cluster/index.ts'
import { type MailServer, startMailServer } from '../../../../tests/support/mail-server.ts'
import { type Answer, eventually, TestHouse } from '../../../testing/test-server.ts'

let aheadMs = 0
const clock: Clock = { ...systemClock, nowMs: () => Date.now() + aheadMs }
const email = 'ana@example.org'
let mail: MailServer
let houses: TestHouse[]
let one: TestHouse
let two: TestHouse

const nextSettings = () => ({
  jwtSecret: Buffer.alloc(32, 7).toString('base64url'),
  serverId: `server-${houses.length}`,
  signInCodesBurst: 200,
  smtpUrl: mail.url,
  mailFrom: 'bids@auction.example',
})

async function addServer(): Promise<TestHouse> {
  const settings = nextSettings()
  const [first] = houses
  const house = await (first
    ? TestHouse.openOn(first.cluster, { clock, settings })
    : TestHouse.open({ clock, settings }))
  houses.push(house)
  return house
}

beforeEach(async () => {
  aheadMs = 0
  houses = []
  mail = await startMailServer(0, { hideSTARTTLS: true })
  one = await addServer()
  two = await addServer()
})
afterEach(async () => {
  await Promise.all(houses.map((house) => house.close()))
  await mail.close()
})

const register = async (details: object = {}) =>
  (await one.ask('/buyers', { body: { name: 'Ana', email, ...details } })).body as {
    id: string
    token: string
  }
const start = (to = email) => one.ask('/sign-in/email/start', { body: { email: to } })
const finish = (code: string, to = email, house = two) =>
  house.ask('/sign-in/email/finish', { body: { email: to, code } })
const nextCode = async (to = email) => /\b\d{8}\b/.exec((await mail.next(to)).text)?.[0] as string
const statusOf = async (house: TestHouse, id: string, token: unknown) =>
  (await house.ask(`/buyers/${id}`, { token: token as string })).status
const visible = ({ status, text }: Answer) => ({ status, text })

test('SIGNIN3 the code from registration signs in once, on another server, however it is typed', async () => {
  const ana = await register({ email: ' Ana@Example.ORG ', language: 'es' })
  const { subject, text } = await mail.next(email)
  expect(subject).toBe('Tu código de acceso')
  const code = /\d{8}/.exec(text)?.[0] as string
  const signedIn = await finish(` ${code.slice(0, 4)}\u00a0${code.slice(4)}\n`, 'ANA@example.org')
  expect(signedIn.body).toMatchObject({ id: ana.id, name: 'Ana' })
  const profile = await one.ask(`/buyers/${ana.id}`, { token: signedIn.body['token'] as string })
  expect(profile.body['emailStatus']).toBe('verified')
  expect((await finish(code)).status).toBe(401)
  expect(JSON.stringify(one.cluster.applied)).not.toContain(`"${code}"`)
  expect([...one.logLines, ...two.logLines].join()).not.toMatch(new RegExp(`\\b${code}\\b|example\\.org`))
})

test('SIGNIN3 a code expires, and five wrong attempts end it', async () => {
  await register()
  const expired = await nextCode()
  aheadMs = 901_000
  expect((await finish(expired)).status).toBe(401)
  await start()
  const code = await nextCode()
  for (let attempt = 0; attempt < 5; attempt++) await finish('000000')
  expect((await finish(code)).status).toBe(401)
  await start()
  expect((await finish(code)).status).toBe(401)
  expect((await finish(await nextCode())).status).toBe(200)
})

test('SIGNIN3 known and unknown addresses get the same responses, and further requests cancel no code', async () => {
  await register()
  await finish(await nextCode())
  const unknown = 'nobody@example.org'
  let first = ''
  for (let request = 0; request < 12; request++) {
    const known = await start()
    expect(visible(await start(unknown))).toEqual(visible(known))
    expect(known.status).toBe(request < 5 ? 200 : 429)
    first ||= await nextCode()
  }
  expect(visible(await finish('00000000', unknown))).toEqual(visible(await finish('00000000')))
  expect((await finish(first)).status).toBe(200)
  expect((await finish(await nextCode())).status, 'signing in ends the other codes').toBe(401)
  expect(mail.attempts).not.toContain(unknown)
})

test('a thousand requests for one address send five codes, and leave the network its allowance', async () => {
  await register()
  let last: Answer | undefined
  for (let round = 0; round < 20; round++)
    [last] = await Promise.all(Array.from({ length: 50 }, () => start()))
  expect(last?.body['detail']).toContain('too many codes were requested for this address')
  await eventually(() => mail.messages.length >= 5)
  expect(mail.attempts).toHaveLength(5)
  expect((await start('neighbour@example.org')).status).toBe(200)
})

test('one network gets a limited number of unused codes, and the office learns of it', async () => {
  const answers: Answer[] = []
  for (let round = 0; round < 6; round++)
    answers.push(
      ...(await Promise.all(Array.from({ length: 50 }, () => start(`${randomUUID()}@example.org`)))),
    )
  expect(answers.slice(0, 200).every(({ status }) => status === 200)).toBe(true)
  expect(answers.at(-1)?.body['detail']).toContain('too many codes were requested from your network')
  const { body } = await one.ask('/house/limits', { token: one.operatorToken })
  const refused = answers.filter(({ status }) => status === 429).length
  expect(body['limits']).toMatchObject([{ kind: 'code', setting: 'MARTILLO_SIGN_IN_CODES_BURST', refused }])
})

test('150 guests behind one IP address register, mistype a code, and sign in on a second device', async () => {
  const signIn = async (to: string) => {
    const { id } = await register({ email: to })
    const code = await nextCode(to)
    await finish('000000', to, one)
    expect((await finish(code, to, one)).body['id']).toBe(id)
    await start(to)
    expect((await finish(await nextCode(to), to, one)).body['id']).toBe(id)
  }
  for (let from = 0; from < 150; from += 25)
    await Promise.all(Array.from({ length: 25 }, (_, at) => signIn(`guest${from + at}@example.org`)))
}, 120_000)

test('SIGNIN7 the first verification ends earlier tokens everywhere, and later sign-ins end none', async () => {
  const request = { key: randomUUID(), body: { name: 'Not Ana', email } }
  const { id, token } = (await one.ask('/buyers', request)).body as { id: string; token: string }
  const socket = await one.client({ token })
  const verified = (await finish(await nextCode())).body['token']
  expect(await statusOf(two, id, token)).toBe(401)
  // The first server may not have heard of it yet.
  const retries = await Promise.all([
    one.ask('/tokens/renew', { token, body: {} }),
    one.ask('/buyers', { token, body: { name: 'Still here' } }),
    one.ask('/buyers', request),
  ])
  expect(retries.map(({ body }) => body['token'])).toEqual([undefined, undefined, undefined])
  expect(await socket.closed()).toBe(4401)
  expect(one.cluster.state.house.revoked).toEqual([])

  await start()
  const second = (await finish(await nextCode())).body['token']
  for (const house of [one, two, await addServer()])
    expect(await Promise.all([token, verified, second].map((held) => statusOf(house, id, held)))).toEqual([
      401, 200, 200,
    ])
  expect((await one.ask('/tokens/renew', { token: verified as string, body: {} })).status).toBe(201)
})

test('a new address gets a code, and a seller who confirms an address keeps the role', async () => {
  const token = await one.tokenFor('sam', 'bidder', 'seller')
  await one.ask('/buyers', { token, body: { name: 'Sam' } })
  await one.ask('/buyers/sam', { method: 'PATCH', token, body: { email } })
  const confirmed = await one.ask('/sign-in/email/finish', { token, body: { email, code: await nextCode() } })
  expect(confirmed.body['token']).toBe(token)
  expect(await statusOf(one, 'sam', token)).toBe(200)
})

test('registration and bids do not wait for a silent mail server', async () => {
  mail.reply = () => new Promise(() => {})
  const { token } = await register()
  expect((await start()).status).toBe(200)
  await eventually(() => mail.attempts.length === 2)
  const bid = await one.ask('/bids', { token, body: { auctionId: await one.createAuction(), amount: 200 } })
  expect(bid.status).toBe(201)
})

test('a code is sent again after a 451, and a 550 is logged and listed without the address', async () => {
  mail.reply = (to) =>
    to !== email ? 550 : mail.attempts.filter((one) => one === email).length === 1 ? 451 : 250
  await register({ name: 'Gil', email: 'gone@example.org' })
  await register()
  expect((await finish(await nextCode())).status).toBe(200)
  await eventually(() => one.logLines.some((line) => line.includes('sign_in_code_not_sent')))
  expect(mail.attempts.filter((to) => to !== email)).toHaveLength(1)
  const listFailures = async () => (await one.ask('/mail', { token: one.operatorToken })).body['failures']
  await expect
    .poll(listFailures, { timeout: 30_000 })
    .toMatchObject([
      { kind: 'SIGN_IN_CODE', name: 'Gil', retrying: false, reason: expect.stringContaining('550') },
    ])
  expect(one.logLines.join() + JSON.stringify(await listFailures())).not.toContain('gone@')
})

test('bad input and a missing mail server get clear errors', async () => {
  expect((await start('ana@example.org\nBcc: eve@example.org')).body['detail']).toContain('line break')
  expect((await finish('abc')).body['detail']).toContain('digits')
  expect((await one.ask('/sign-in')).body['email']).toBe(true)
  const plain = await TestHouse.open()
  houses.push(plain)
  expect((await plain.ask('/sign-in')).body['email']).toBe(false)
  for (const step of ['start', 'finish']) {
    const answer = await plain.ask(`/sign-in/email/${step}`, { body: { email, code: '123456' } })
    expect(answer.body['detail']).toContain('no mail server')
  }
})

test('SIGNIN7 ended tokens, staff and unused links survive a restart of a node with three groups', async () => {
  await using dataDir = await mkdtempDisposable(join(tmpdir(), 'martillo-sign-in-'))
  const faults: Error[] = []
  async function run<Result>(use: (house: Pick<TestHouse, 'ask' | 'operatorToken'>) => Promise<Result>) {
    const cluster = await openSingleNode({
      dataDir: dataDir.path,
      groupCount: 3,
      clock,
      onFatal: (error) => faults.push(error),
    })
    const house = await TestHouse.openOn(cluster, { settings: nextSettings() })
    try {
      return await use(house)
    } finally {
      await house.close()
      await cluster.close()
    }
  }
  const { id, tokens, code } = await run(async (house) => {
    const { id, token } = (await house.ask('/buyers', { body: { name: 'Ana', email } })).body
    const verified = await house.ask('/sign-in/email/finish', { body: { email, code: await nextCode() } })
    const invited = await house.ask('/staff', { token: house.operatorToken, body: { name: 'Li' } })
    return { id, tokens: [token, verified.body['token']] as string[], code: invited.body['code'] }
  })
  await run(async (house) => {
    const answers = await Promise.all(tokens.map((token) => house.ask(`/buyers/${id}`, { token })))
    expect(answers.map(({ status }) => status)).toEqual([401, 200])
    expect((await house.ask('/sign-in/redeem', { body: { code } })).body['name']).toBe('Li')
  })
  expect(faults).toEqual([])
}, 120_000)

async function inviteStaff(): Promise<string> {
  const body = { name: 'Ana', email, role: 'operator' }
  const { id } = (await one.ask('/staff', { token: one.operatorToken, body })).body
  await mail.next(email, /staff/)
  return String(id)
}

test('invited staff sign in with a code, once, and not after they were removed', async () => {
  const id = await inviteStaff()
  await start()
  const code = await nextCode()
  const { body } = await finish(code)
  expect(body).toMatchObject({ id, name: 'Ana' })
  expect((await one.ask('/staff', { token: String(body['token']) })).status).toBe(200)
  expect((await finish(code)).status).toBe(401)
  await start()
  const late = await nextCode()
  await one.ask(`/staff/${id}`, { token: one.operatorToken, method: 'DELETE' })
  expect((await finish(late)).status).toBe(401)
})

test('an address of both a buyer and a member of staff gets both accounts', async () => {
  const staffId = await inviteStaff()
  const { id } = await register()
  expect((await finish(await nextCode())).body).toMatchObject({ id, staff: { id: staffId } })
})
