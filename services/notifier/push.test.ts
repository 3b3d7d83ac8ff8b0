import { createECDH, randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { loadConfig } from '../../lib/runtime/config.ts'
import { pushAddressOf } from '../../protocol/auctions/web-push.ts'
import { notifierConfig } from './config.ts'
import { pushKeyOf, withPush } from './push.ts'
import { chooseTopic, chooseTtlSeconds } from './push-delivery.ts'
import type { PushData } from './push-news.ts'
import type { Post } from './webhook.ts'

const keys = {
  p256dh: createECDH('prime256v1').generateKeys('base64url'),
  auth: randomBytes(16).toString('base64url'),
}
const pushOn = { MARTILLO_PUSH_CONTACT: 'mailto:ops@example.com' }

async function sentTo(
  endpoint: string,
  env: Record<string, string> = pushOn,
  given = keys,
  data: object = {},
): Promise<string[]> {
  const sent: string[] = []
  const post = (one: Post) => {
    sent.push(one.endpoint)
    return Promise.resolve({ ok: true, status: 201 } as const)
  }
  const { notifier } = loadConfig({ notifier: notifierConfig }, { env })
  await withPush({ post, close: () => undefined }, notifier, () => randomBytes(32), Date.now).post(
    {
      endpoint: pushAddressOf({ endpoint, keys: given }),
      id: '1',
      body: JSON.stringify({ data }),
      secrets: [],
    },
    new AbortController().signal,
  )
  return sent
}

it('PUSH1 only configured services get a message, and never the keys', async () => {
  const known = 'https://db5.notify.windows.com/w/?token=a%2Bb'
  expect(await sentTo(known)).toEqual([known])
  expect(await sentTo('https://jmt17.google.com/fcm/send/1')).toHaveLength(1)
  expect(await sentTo(known, {})).toEqual([])
  expect(await sentTo(known, pushOn, { ...keys, p256dh: 'A'.repeat(87) })).toEqual([])
  for (const host of [
    'xpush.apple.com',
    'push.apple.com.example.com',
    'push.apple.com:22',
    'example.com/.push.apple.com',
  ])
    expect(await sentTo(`https://${host}/1`), host).toEqual([])
})

it('PUSH1 a VAPID token is reused for one push service, and renewed before it expires', async () => {
  let nowMs = Date.now()
  let header = ''
  const post = (one: Post) => {
    header = one.encrypted?.headers['Authorization'] ?? ''
    return Promise.resolve({ ok: true, status: 201 } as const)
  }
  const { notifier } = loadConfig({ notifier: notifierConfig }, { env: pushOn })
  const key = randomBytes(32)
  const poster = withPush(
    { post, close: () => undefined },
    notifier,
    () => key,
    () => nowMs,
  )
  async function tokenFor(endpoint: string) {
    const message = { endpoint: pushAddressOf({ endpoint, keys }), id: '1', body: '{"data":{}}', secrets: [] }
    await poster.post(message, new AbortController().signal)
    return { header, ...JSON.parse(Buffer.from(header.split('.')[1] ?? '', 'base64url').toString()) }
  }
  const first = await tokenFor('https://web.push.apple.com/a')
  expect(first.aud).toBe('https://web.push.apple.com')
  expect((await tokenFor('https://fcm.googleapis.com/a')).aud).toBe('https://fcm.googleapis.com')
  nowMs += 3_600_000
  expect(await tokenFor('https://web.push.apple.com/b')).toEqual(first)
  nowMs = first.exp * 1_000 - 60_000
  expect((await tokenFor('https://web.push.apple.com/a')).exp).toBeGreaterThan(first.exp)
})

it('PUSH3 a site with HTTPS needs no setting, and its key depends only on the webhook key', async () => {
  const { notifier } = loadConfig({ notifier: notifierConfig }, { env: {} })
  const key = randomBytes(32)
  const site = 'https://auction.example'
  expect(pushKeyOf(notifier, key, { publicUrl: site })).toHaveLength(87)
  expect(pushKeyOf(notifier, key, { serverTlsCert: 'cert.pem' })).toBe(
    pushKeyOf(notifier, key, { publicUrl: site }),
  )
  expect(pushKeyOf(notifier, key, { publicUrl: 'http://auction.example' })).toBeUndefined()
  expect(await sentTo('https://web.push.apple.com/a', {}, keys, { push: { site } })).toHaveLength(1)
})

const outbidOn = (lot: object) =>
  ({ kind: 'OUTBID', auction: { id: 'a1', status: 'open', ...lot } }) as PushData

it.each([
  ['web.push.apple.com', true],
  ['updates.push.services.mozilla.com', true],
  ['fcm.googleapis.com', false],
  ['jmt17.google.com', false],
  ['db5.notify.windows.com', false],
])('PUSH5 whether %s gets a topic: %s', (host, getsTopic) => {
  expect(chooseTopic({ endpoint: `https://${host}/1`, keys }, outbidOn({})) !== undefined).toBe(getsTopic)
})

it.each([
  [{ closesAt: 3 * 86_400_000 }, 3 * 86_400],
  [{ closesAt: 90 * 86_400_000 }, 28 * 86_400],
  [{ closesAt: 5_000 }, 600],
  [{ closesAt: 0, status: 'paused' }, 86_400],
  [{ closesAt: 90 * 86_400_000, live: true }, 600],
  [{ closesAt: 90 * 86_400_000, live: true, status: 'scheduled', showsAdvanceBids: true }, 86_400],
])('PUSH5 "outbid" on the lot %o lives for %i seconds', (lot, seconds) => {
  expect(chooseTtlSeconds(outbidOn(lot), 0)).toBe(seconds)
})
