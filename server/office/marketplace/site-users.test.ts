/** A site with its own users: their tokens, their blocks, and its webhook. The server has three groups and admits no strangers. */
import { decodeJwt } from 'jose'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { z } from 'zod'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { httpBodies } from '../../../protocol/http/http-bodies.ts'
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import { type Cluster, openSingleNode, reads } from '../../../state-cluster/index.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import { TestHouse } from '../../testing/test-server.ts'

const dataDir = temporaryFolder()
const received = new Map<string, SiteEvent[]>()
let house: TestHouse<Cluster>

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  const cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  const sitePoster = {
    timeoutMs: 60_000,
    findFault: () => undefined,
    deriveSecret: (id: string) => `secret of ${id}`,
    close: () => undefined,
    async post({ url }: { url: string }, _: string, body: string) {
      received.getOrInsert(url, []).push(JSON.parse(body).data)
      return undefined
    },
  }
  const settings = { registrationOpen: false, requestsPerSecond: 10_000, requestsBurst: 10_000 }
  house = await TestHouse.openOn(cluster, { settings, sitePoster })
})

afterAll(async () => {
  await house.close()
  await house.cluster.close()
  removeFolder(dataDir)
})

const ask = (path: string, body?: object, token = house.operatorToken) => house.ask(path, { token, body })
const remove = (path: string) => house.ask(path, { method: 'DELETE', token: house.operatorToken })

async function issue(subject: string, name?: string): Promise<string> {
  return String((await ask('/tokens', { subject, name, roles: ['bidder'] })).body['token'])
}

async function list(): Promise<string> {
  return String(
    (await ask('/auctions', { title: 'A lamp', openingBid: 1_000, durationMs: 3_600_000 })).body['id'],
  )
}

const bid = (token: string, auctionId: string, amount: number) =>
  ask('/bids', { auctionId, amount, kind: 'exact' }, token)

const listRecordedKinds = () =>
  Promise.all(
    house.cluster.groups.map(async (groupId) => (await house.cluster.read(reads.lotFeed, { groupId })).kinds),
  )

test('AUTH20 one call gives a named user a token, and a later one changes only the name', async () => {
  const token = await issue('shop:ines', 'Inés')
  expect((await ask('/buyers/shop:ines', undefined, token)).body).toMatchObject({ name: 'Inés' })

  const details = { interests: ['lamps'], endpoint: 'https://site.invalid/ines', email: 'ines@example.org' }
  expect((await ask('/buyers', { name: 'Inés', ...details }, token)).status).toBe(201)
  await issue('shop:ines', 'Inés Ruiz')
  await issue('shop:ines')
  expect((await ask('/buyers/shop:ines')).body).toMatchObject({ name: 'Inés Ruiz', ...details })
})

test('HTTP5 closed registration refuses strangers and removed people, but not the holder of a token', async () => {
  const closed = { code: 'registration_closed' }
  expect((await house.ask('/buyers', { body: { name: 'Otto' } })).body).toMatchObject(closed)
  expect((await ask('/buyers', { name: 'Sam' }, await house.tokenFor('sam', 'seller'))).body).toMatchObject(
    closed,
  )

  const token = await issue('shop:una')
  expect((await ask('/buyers', { name: 'Una' }, token)).body).toMatchObject({ id: 'shop:una' })
  await remove('/buyers/shop:una')
  expect((await ask('/buyers', { name: 'Una' }, token)).body).toMatchObject(closed)
  expect((await bid(await issue('shop:una', 'Una'), await list(), 1_000)).status).toBeLessThan(300)
})

test('HTTP5 registering does not give a longer token than the site issued', async () => {
  const issued = await ask('/tokens', { subject: 'shop:hal', roles: ['bidder'], ttlSeconds: 3_600 })
  const { token } = (await ask('/buyers', { name: 'Hal' }, String(issued.body['token']))).body
  const { exp = Number.NaN, iat = 0 } = decodeJwt(String(token))
  expect(exp - iat).toBeLessThanOrEqual(3_601)
})

test('PADDLE5 a blocked bidder cannot bid on a standalone auction until the block is lifted', async () => {
  const token = await issue('shop:bo', 'Bo')
  const auctionId = await list()
  await ask('/blocks', { bidderId: 'shop:bo' })
  expect((await bid(token, auctionId, 1_000)).body).toMatchObject({ code: 'bidder_blocked' })
  await ask('/blocks', { bidderId: 'shop:bo', blocked: false })
  expect((await bid(token, auctionId, 1_000)).status).toBeLessThan(300)
})

test('SELLER7 a webhook gets the kinds that it asks for in order, and one that names none gets only money', async () => {
  const money = 'https://site.invalid/money'
  const mixed = 'https://site.invalid/mixed'
  await ask('/marketplace/webhooks', { url: money })
  expect(await listRecordedKinds()).toEqual([[], [], []])
  const first = await ask('/marketplace/webhooks', { url: mixed, kinds: ['sold'] })
  const kinds = ['sold', 'unsold', 'outbid', 'purchase_voided']
  const added = await ask('/marketplace/webhooks', { url: mixed, kinds })
  expect(added.body).toMatchObject({ secret: first.body['secret'], kinds })
  expect((await ask('/marketplace/webhooks', { url: mixed })).body).toMatchObject({ kinds })

  const ada = await issue('shop:ada', 'Ada')
  const ben = await issue('shop:ben', 'Ben')
  const sold = await list()
  const passed = await list()
  const cancelled = await list()
  await bid(ada, sold, 1_000)
  await bid(ben, sold, 2_000)
  for (const path of [`${sold}/close`, `${passed}/close`, `${cancelled}/cancel`])
    await ask(`/auctions/${path}`, {})
  const about = (id: string) => received.get(mixed)?.filter(({ auctionId }) => auctionId === id)
  await expect.poll(() => about(sold), { timeout: 60_000 }).toHaveLength(2)
  const purchaseId = about(sold)?.find((event) => event.kind === 'sold')?.purchaseId
  await ask(`/purchases/${purchaseId}/void`, { reason: 'Broken' })

  await expect.poll(() => received.get(mixed), { timeout: 60_000 }).toHaveLength(6)
  expect(about(sold)).toMatchObject([
    { kind: 'outbid', bidderId: 'shop:ada', price: 2_000, currency: 'USD' },
    { kind: 'sold', bidderId: 'shop:ben', price: 2_000, currency: 'USD', quantity: 1 },
    { kind: 'purchase_voided', purchaseId },
    { kind: 'unsold', reason: 'undone', bidderId: 'shop:ben', purchaseId },
  ])
  expect(about(passed)).toMatchObject([{ kind: 'unsold', reason: 'passed' }])
  expect(about(cancelled)).toMatchObject([{ kind: 'unsold', reason: 'cancelled' }])
  const moneyKinds = () => received.get(money)?.map(({ kind }) => kind) ?? []
  await expect.poll(moneyKinds, { timeout: 60_000 }).toContain('purchase_voided')
  expect(moneyKinds().filter((kind) => /^(sold|unsold|outbid)$/.test(kind))).toEqual([])

  await remove(`/marketplace/webhooks/${added.body['id']}`)
  expect(await listRecordedKinds()).toEqual([[], [], []])
})

test.each(['/marketplace/webhooks', '/buyers'])(
  '%s names a password in a webhook address as the cause',
  async (path) => {
    const url = 'https://shop:secret@site.invalid/hook'
    const { body } = await ask(path, path === '/buyers' ? { name: 'Ada', endpoint: url } : { url })
    expect(body['detail']).toContain('user name or password')
    expect(body['detail']).not.toContain('secret')
  },
)

test('AUTH30 any user id gets a token, names its user in requests, and comes back in the webhook', async () => {
  const url = 'https://site.invalid/any-id'
  const loser = 'auth0|123'
  const winner = "o'neil+shop/é 1@example.org"
  await ask('/marketplace/webhooks', { url, kinds: ['outbid', 'sold', 'purchase_recorded'] })
  const auctionId = await list()
  const token = await issue(loser, 'Ada')
  await bid(token, auctionId, 1_000)
  await bid(await issue(winner, 'Neil'), auctionId, 2_000)
  await ask(`/auctions/${auctionId}/close`, {})
  await expect.poll(() => received.get(url)?.length, { timeout: 60_000 }).toBe(3)
  expect(received.get(url)?.toSorted((a, b) => a.kind.localeCompare(b.kind))).toMatchObject([
    { bidderId: loser },
    { payerId: winner },
    { bidderId: winner },
  ])

  expect((await ask(`/buyers/${encodeURIComponent(winner)}`)).body).toMatchObject({ name: 'Neil' })
  expect((await ask('/tokens/renew', {}, token)).body).toMatchObject({ subject: loser })
  const impostor = { subject: decodeJwt(token).sub, name: 'Eve', roles: ['bidder'] }
  expect((await ask('/tokens', impostor)).status).toBe(400)
  expect((await ask(`/buyers/${impostor.subject}`)).body).toMatchObject({ name: 'Ada' })

  await ask('/blocks', { bidderId: loser })
  expect((await bid(token, await list(), 1_000)).body).toMatchObject({ code: 'bidder_blocked' })
})

test('AUTH30 a site removes bids, and offers the lot, by the ids that its webhook gave it', async () => {
  const auctionId = await list()
  await issue('auth0|second', 'Ben')
  await bid(await issue('auth0|first', 'Ada'), auctionId, 1_000)
  const removal = await ask(`/auctions/${auctionId}/remove-bids`, {
    bidderId: 'auth0|first',
    reason: 'A slip',
  })
  expect(removal.status).toBe(200)
  await ask(`/auctions/${auctionId}/close`, {})

  await ask(`/auctions/${auctionId}/offers`, {
    bidderId: 'auth0|second',
    price: 900,
    accepted: true,
    reason: 'Agreed',
  })
  expect((await ask('/buyers/auth0%7Csecond/purchases')).body).toMatchObject({
    purchases: [{ auctionId, price: 900 }],
  })
})

test.each(['bidderId', 'paidBy', 'withId'])('AUTH30 every request with %s takes a site’s own id', (name) => {
  expect.hasAssertions()
  for (const [operation, body] of Object.entries<object>(httpBodies)) {
    const field = (body as { shape?: Record<string, z.ZodType> }).shape?.[name]
    if (field !== undefined) expect(field.safeParse('auth0|1').data, operation).toBe('ext:_.auth0_7C_1')
  }
})

test('TIMES7 an outbid event and the export of bids say how many units the price is one of', async () => {
  const url = 'https://site.invalid/units'
  await ask('/marketplace/webhooks', { url, kinds: ['outbid'] })
  const sale = `/sales/${(await ask('/sales', { title: 'A farm' })).body['id']}`
  const terms = { lot: '1', title: 'Panels', openingBid: 500, multiplier: 20, durationMs: 3_600_000 }
  const auctionId = String((await ask(`${sale}/lots`, terms)).body['id'])
  for (const amount of [500, 900]) {
    const token = await issue(`shop:${amount}`, 'A farmer')
    await ask(`${sale}/paddle`, {}, token)
    await ask('/bids', { auctionId, amount, kind: 'exact', multiplier: 20 }, token)
  }

  await expect
    .poll(() => received.get(url), { timeout: 60_000 })
    .toMatchObject([{ price: 900, multiplier: 20 }])
  const groupId = house.cluster.groupOf(auctionId)
  const { rows = '[]' } =
    (await house.cluster.read(reads.exportPage, {
      groupId,
      table: 'bids',
      fromMs: 0,
      toMs: 1e14,
      limit: 2_048,
    })) ?? {}
  expect(
    JSON.parse(rows)
      .findLast((row: unknown[]) => row.includes(auctionId))
      .at(-1),
  ).toBe(20)
})
