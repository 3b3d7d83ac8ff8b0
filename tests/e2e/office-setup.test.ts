/** The setup operations of a real `martillo start`. The first tests build on each other. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import type { ReadinessCheck } from '../../protocol/operating/readiness.ts'
import { createLot, runJson, untilShipped } from '../support/backups.ts'
import { startMailServer } from '../support/mail-server.ts'
import { mailPassword, startOutsideServices } from '../support/outside-services.ts'
import { call, martillo, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { hasStripeMock, startStripeMock } from '../support/stripe/stripe-mock.ts'

const outside = await startOutsideServices()
const { bucket, mail, stripe } = outside
const folder = temporaryFolder()
const dataDir = join(folder, 'data')
const env = { ...outside.env, MARTILLO_PUBLIC_URL: 'https://bids.gala.test', MARTILLO_LOG_LEVEL: 'debug' }
let house = await startHouse({ dataDir, env })
/** Every response and every line of output. */
let seen = ''
afterAll(async () => {
  await house.stop()
  await outside.close()
  removeFolder(folder)
})

async function operate(path: string, body?: object): Promise<Record<string, unknown>> {
  const response = await call(house.url, body ? 'POST' : 'GET', path, { token: house.operatorToken(), body })
  seen += JSON.stringify(response.body)
  return response.body
}
async function restart(more: NodeJS.ProcessEnv = {}): Promise<void> {
  const { stderr, stdout } = await house.stop()
  seen += stdout + stderr
  house = await startHouse({ dataDir, env: { ...env, ...more } })
}
const setUp = (part: string, body: object) => operate(`/house/setup/${part}`, body)
const refusal = (text: string) => ({ code: 'terms_invalid', detail: expect.stringContaining(text) })
const readCodes = async () =>
  ((await operate('/house/readiness'))['checks'] as ReadinessCheck[]).map(({ code }) => code)
const patience = { timeout: 60_000, interval: 300 }
const relay = { host: '127.0.0.1', from: 'bids@gala.test', testTo: 'ann@gala.test' }
const login = { ...relay, port: outside.mailPort, user: 'ann@gala.test' }
const withPassword = { ...login, password: mailPassword }

test('mail starts without a restart, and a message that waits moves to the next server', async () => {
  const first = await startMailServer()
  onTestFinished(first.close)
  const body = { ...relay, port: Number(new URL(first.url).port) }
  expect(await setUp('mail', { ...body, dryRun: true })).toMatchObject({ mail: { on: false } })
  expect(await setUp('mail', body)).toMatchObject({ mail: { on: true, fixed: false } })
  first.limits.messages = 0
  await call(house.url, 'POST', '/buyers', { body: { name: 'Bo', email: 'bo@gala.test' } })
  await expect.poll(readCodes, patience).toContain('mail_failing')
  await setUp('mail', withPassword)
  await mail.next('bo@gala.test', /code/i)
  await expect.poll(readCodes, patience).toContain('mail_on')
  expect(await setUp('mail', { ...login, port: body.port })).toMatchObject(refusal('Enter both'))
  expect(first.logins).toEqual([])
})

test('a wrong password leaves the working one in place', async () => {
  expect(await setUp('mail', { ...login, password: 'a-wrong-password' })).toMatchObject(
    refusal('app password'),
  )
  expect(await setUp('mail', { ...login, from: 'Gala' })).toMatchObject(refusal('one address'))
  expect(await operate('/mail/test', { to: relay.testTo })).toEqual({ sent: true })
  expect(await setUp('mail', { ...login, dailyQuota: 500 })).toMatchObject({ mail: { dailyQuota: 500 } })
})

test('a Stripe key gets one webhook, and a wrong key changes nothing', async () => {
  const mock = hasStripeMock() ? await startStripeMock() : undefined
  stripe.mockUrl = mock?.url
  onTestFinished(() => {
    stripe.mockUrl = undefined
    mock?.close()
  })
  expect(await setUp('cards', { key: stripe.key, dryRun: true })).toMatchObject({ cards: { on: false } })
  expect(stripe.all('webhook_endpoint')).toEqual([])
  await setUp('cards', { key: stripe.key })
  expect(await setUp('cards', {})).toMatchObject({ cards: { mode: 'live', webhook: true } })
  expect(await setUp('cards', { key: 'sk_live_wrong' })).toMatchObject(refusal('refused the secret key'))
  expect(await setUp('cards', { key: 'pk_live_public' })).toMatchObject(refusal('begins with sk_'))
  stripe.forbidden = /^POST/
  expect(await setUp('cards', {})).toMatchObject(refusal('lacks these permissions'))
  stripe.forbidden = undefined
  expect(stripe.all('webhook_endpoint')).toMatchObject([{ url: 'https://bids.gala.test/stripe/webhook' }])
  const event = { id: 'evt_1', object: 'event', type: 'customer.created' }
  expect(await stripe.deliver(event, `${house.url}/stripe/webhook`)).toBe(200)
  expect(stripe.invalid).toEqual([])
})

test('the backup moves from a folder to a bucket, and both can be restored', async () => {
  const location = join(folder, 'usb')
  const identity = join(folder, 'key.txt')
  const { recipient } = await runJson(['backup-key', identity])
  await setUp('backup', { location, recipient })
  for (const [body, text] of [
    [{ location: 'usb' }, 'full path'],
    [{ location: join(dataDir, 'copy') }, 'outside'],
    [{ location }, 'old key'],
    [{ location: join(folder, 'other'), recipient: 'age1' }, 'public key'],
    [{ location: 's3://reports', endpoint: bucket.endpoint }, 'access key'],
    [{ ...bucket, location: 's3://misspelt' }, 'no such bucket'],
  ] as const)
    expect(await setUp('backup', body)).toMatchObject(refusal(text))
  await createLot(house.url, house.operatorToken())
  await untilShipped(house.url)
  await setUp('backup', { ...bucket, location: 's3://reports/gala' })
  await createLot(house.url, house.operatorToken())
  await untilShipped(house.url)
  expect(await runJson(['verify', location, '--identity', identity])).toMatchObject({ auctions: 1 })
  expect(await runJson(['verify', 's3://reports/gala'], outside.bucketEnv)).toMatchObject({
    auctions: 2,
    pictures: 2,
  })
})

test('the settings outlast a restart, and their secrets are only in one private file', async () => {
  await restart()
  await expect
    .poll(readCodes, patience)
    .toEqual(expect.arrayContaining(['mail_on', 'cards_live', 'backup_good']))
  const target = ['--url', house.url, '--data', dataDir]
  expect((await martillo(['doctor', ...target])).stdout).toMatch(
    /ok +mail +sent from.*ok +Stripe +live.*ok +backup/s,
  )
  await runJson(['backup', join(folder, 'all.tar.gz'), ...target])
  seen += gunzipSync(readFileSync(join(folder, 'all.tar.gz')))
  const secrets = [
    mailPassword,
    encodeURIComponent(mailPassword),
    'a-wrong-password',
    'sk_live_',
    'whsec_martillo',
    bucket.secretAccessKey,
  ]
  expect(secrets.filter((secret) => seen.includes(secret))).toEqual([])
  const holders = readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
    .map((name) => join(dataDir, name))
    .filter(
      (path) => statSync(path).isFile() && secrets.some((secret) => readFileSync(path).includes(secret)),
    )
  expect(holders.map((path) => [path, statSync(path).mode & 0o777])).toEqual([
    [join(dataDir, 'office-settings.json'), 0o600],
  ])
})

test('the environment wins, and the other parts can be turned off', async () => {
  await restart({ ...mail.env })
  expect(await operate('/house/setup')).toMatchObject({
    mail: { fixed: true, from: mail.env.MARTILLO_MAIL_FROM },
  })
  expect(await setUp('mail', withPassword)).toMatchObject({ code: 'state_changed' })
  await restart()
  for (const part of ['mail', 'cards', 'backup']) await setUp('off', { part })
  expect(await readCodes()).toEqual(expect.arrayContaining(['mail_off', 'cards_off', 'backup_off']))
  expect(stripe.all('webhook_endpoint')).toEqual([])
})

test.for([{ MARTILLO_OFFICE_SETUP: 'false' }, { MARTILLO_DRILL: 'true' }])(
  'with %o, nothing is contacted',
  async (more) => {
    await restart(more)
    const countContacts = () => [mail.attempts.length, stripe.requests.length, readdirSync(folder).length]
    const before = countContacts()
    for (const [part, body] of Object.entries({
      mail: withPassword,
      cards: { key: stripe.key },
      backup: { location: join(folder, 'new') },
    }))
      expect(await setUp(part, { ...body, dryRun: true })).toMatchObject({ code: 'state_changed' })
    expect(countContacts()).toEqual(before)
  },
)
