/** A site's webhook before the feature `site_backends` is on. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { featureNameOf } from '../../../state-cluster/index.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import { StandingClock } from '../../testing/standing-clock.ts'
import { TestHouse } from '../../testing/test-server.ts'
import { readSiteWebhooks } from './site-events.ts'

const url = 'https://site.invalid/hook'
const clock = new StandingClock()
let isRefusing = true
let house: TestHouse

beforeAll(async () => {
  const cluster = new MemoryCluster(clock)
  const { group } = cluster.state
  group.features = group.features.filter((feature) => featureNameOf(feature) !== 'site_backends')
  const sitePoster = {
    timeoutMs: 1_000,
    findFault: () => undefined,
    deriveSecret: () => 'secret',
    close: () => undefined,
    post: async () => (isRefusing ? 'status 500' : undefined),
  }
  house = await TestHouse.openOn(cluster, { clock, sitePoster })
})

afterAll(() => house.close())

const ask = (path: string, body?: object) => house.ask(path, { token: house.operatorToken, body })

test.each([
  ['skip', { skip: '0-1-1' }],
  ['offer_declined', { kinds: ['offer_declined'] }],
  ['offer_expired', { kinds: ['sold', 'offer_expired'] }],
])('SELLER17 the refusal of %s names the unfinished upgrade', async (name, fields) => {
  expect((await ask('/marketplace/webhooks', { url, ...fields })).body).toMatchObject({
    code: 'terms_invalid',
    detail: `${name} is not available until the upgrade is finished`,
  })
})

test('SELLER17 the gauge and the readiness check have the age of a failing event', async () => {
  const patiently = { timeout: 60_000 }
  async function stepAndReadAge(): Promise<number> {
    clock.advance(10_000)
    const { text } = await ask('/metrics')
    return Number(/^martillo_site_webhook_oldest_event_seconds (.+)$/m.exec(text)?.[1])
  }

  await ask('/marketplace/webhooks', { url, kinds: ['unsold'] })
  const { body } = await ask('/auctions', { title: 'A lamp', openingBid: 1_000, durationMs: 3_600_000 })
  await ask(`/auctions/${body['id']}/close`, {})
  await expect.poll(stepAndReadAge, patiently).toBeGreaterThan(0)
  expect((await readSiteWebhooks(house.cluster))[0]?.backlog).toBeUndefined()

  clock.advance(600_000)
  expect(await stepAndReadAge()).toBeGreaterThan(600)
  expect((await ask('/house/readiness')).body['checks']).toContainEqual(
    expect.objectContaining({ code: 'site_webhooks_late' }),
  )

  isRefusing = false
  await expect.poll(stepAndReadAge, patiently).toBe(0)
})
