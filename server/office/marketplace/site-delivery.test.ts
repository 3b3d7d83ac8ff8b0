/** Delivers a list of events on a clock that the test moves. Only stored state passes from one lease to the next, unless a test keeps the memory. */
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { ManualClock, sleep } from '../../../lib/runtime/clock.ts'
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import { listStuckEvents, skipEvent } from './site-backlog.ts'
import { type DeliveryMemory, SiteDelivery } from './site-delivery.ts'
import type { SitePage, SiteWebhook } from './site-events.ts'
import { isDue } from './site-pacing.ts'
import { SiteSlots } from './site-slots.ts'

const eventsPerPage = 20
const hourSeconds = 3_600
const timeoutMs = 15_000

type Response = 'ok' | 'refuse' | 'hang'

const createMemory = (): DeliveryMemory => ({ slots: new SiteSlots(), delivered: new Map() })

class Site {
  webhook: SiteWebhook = {
    id: 'site',
    url: 'https://site.invalid/',
    version: 1,
    positions: [0],
    notBeforeMs: 0,
    failures: 0,
  }
  storedLanesMax = 500
  /** How long the receiver takes to accept an event. */
  handlerMs = 0
  respond: (eventId: string) => Response = () => 'ok'
  memory: DeliveryMemory | undefined
  inFlightCount = 0
  saveCount = 0
  readonly requested: string[] = []
  readonly taken: string[] = []
  readonly #clock = new ManualClock()
  readonly #events: SiteEvent[] = []
  /** Aborted when the server that delivers has crashed. */
  #running: AbortController | undefined

  /** An id is its sale, a hyphen and a number. */
  add(...ids: readonly string[]): void {
    for (const id of ids) {
      const at = this.#clock.nowMs() + this.#events.length
      this.#events.push({ id, kind: 'invoice_issued', bookId: id.split('-')[0], at } as SiteEvent)
    }
  }

  listTaken(saleId: string): string[] {
    return this.taken.filter((id) => id.startsWith(`${saleId}-`))
  }

  crash(): void {
    this.#running?.abort()
    this.#running = undefined
  }

  async run(seconds: number, stepMs = 1_000): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      if (this.#running === undefined && isDue(this.webhook.notBeforeMs, this.#clock.nowMs())) this.#deliver()
      for (let ms = 0; ms < 1_000; ms += stepMs) {
        await setImmediate()
        this.#clock.advance(stepMs)
        await setImmediate()
      }
    }
  }

  #deliver(): void {
    const running = new AbortController()
    this.#running = running
    const delivery = new SiteDelivery(this.webhook, this.memory ?? createMemory(), {
      clock: this.#clock,
      stop: running.signal,
      groupCount: 1,
      storedLanesMax: this.storedLanesMax,
      timeoutMs,
      readPage: this.#readPage,
      readWebhook: async () => this.webhook,
      save: async (webhook) => (running.signal.aborted ? undefined : this.#save(webhook)),
      post: ({ id }, _lane, stop) => this.#post(id, stop),
      onFault: (error) => expect.soft(error).toBeUndefined(),
    })
    void delivery.run().then(() => {
      if (this.#running === running) this.#running = undefined
    })
  }

  #save(webhook: SiteWebhook): SiteWebhook | undefined {
    if (webhook.version !== this.webhook.version) return undefined
    this.saveCount += 1
    this.webhook = { ...webhook, version: webhook.version + 1 }
    return this.webhook
  }

  skip(eventId: string): void {
    expect(this.#save(skipEvent(this.webhook, eventId) as SiteWebhook)).toBeDefined()
  }

  readonly #readPage = async (_group: number, after: number): Promise<SitePage> => {
    const events = this.#events
      .slice(after, after + eventsPerPage)
      .map((event, at) => ({ event, position: after + at + 1 }))
    const next = after + events.length
    return { events, next, isEnd: next === this.#events.length }
  }

  async #post(id: string, stop: AbortSignal): Promise<string | undefined> {
    this.requested.push(id)
    const response = this.respond(id)
    if (response === 'refuse') return 'status 500'

    const waitMs = response === 'hang' ? timeoutMs : this.handlerMs
    this.inFlightCount += 1
    if (waitMs > 0) await sleep(this.#clock, waitMs, stop)
    this.inFlightCount -= 1
    if (response === 'hang' || stop.aborted) return 'timeout'
    this.taken.push(id)
    return undefined
  }
}

const listIds = (saleId: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${saleId}-${at}`)

const listSales = (count: number, prefix = 's'): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}${at}-0`)

const failFor =
  (prefix: string, response: Response = 'refuse') =>
  (id: string): Response =>
    id.startsWith(prefix) ? response : 'ok'

function expectSettled({ webhook }: Site, position: number): void {
  expect(webhook).toEqual({ ...new Site().webhook, positions: [position], version: webhook.version })
}

test('SELLER4 an event that has failed for hours delays no other sale, and its own catches up in order', async () => {
  const site = new Site()
  site.respond = failFor('a-0')
  site.add('a-0')
  await site.run(2 * hourSeconds)
  expect(site.requested.length).toBeLessThan(120)

  for (const id of listIds('b', 300)) site.add(id, id.replace('b', 'a').replace('-0', '-300'))
  await site.run(1)
  expect(site.taken).toEqual(listIds('b', 300))
  expect(listStuckEvents(site.webhook)).toMatchObject([{ eventId: 'a-0', lastError: 'status 500' }])

  site.respond = () => 'ok'
  await site.run(301)
  expect(site.listTaken('a')).toEqual(['a-0', 'a-300', ...listIds('a', 300).slice(1)])
  expectSettled(site, 601)
})

test('SELLER4 a sale among refused ones is delivered without delay', async () => {
  const site = new Site()
  site.respond = failFor('s')
  for (const id of listSales(6)) {
    site.add(id)
    await site.run(1)
  }

  site.add(...listSales(12, 'sa'), 'b-0', ...listSales(12, 'sb'))
  await site.run(1)
  expect(site.taken).toEqual(['b-0'])
})

test('SELLER4 a sale after hundreds of refused ones waits for one probe', async () => {
  const site = new Site()
  site.respond = failFor('s')
  site.add(...listSales(300))
  await site.run(600)

  site.add('b-0')
  await site.run(31)
  expect(site.taken).toEqual(['b-0'])
})

test.each([1, 12])('SELLER4 handlers that hang for %i sales delay no other sale', async (count) => {
  const site = new Site()
  site.respond = failFor('s', 'hang')
  site.add(...listSales(count))
  for (const id of listSales(120, 'b')) {
    site.add(id)
    await site.run(1)
    await site.run(1)
    expect(site.taken.at(-1)).toBe(id)
  }
  expect(site.requested.filter((id) => id === 's0-0').length).toBeGreaterThan(2)
})

test.each([
  ['refuse', 200],
  ['hang', 200],
  ['refuse', 700],
] as const)(
  'SELLER4 a receiver that is down (%s, %i sales) gets few requests, and then every event',
  async (response, count) => {
    const site = new Site()
    site.respond = () => response
    site.add(...listSales(count))
    await site.run(600)
    expect(site.requested.length).toBeLessThan(60)

    site.requested.length = 0
    site.saveCount = 0
    await site.run(600)
    expect(site.requested).toHaveLength(20)
    if (response === 'refuse') expect(site.saveCount).toBe(40)

    site.respond = () => 'ok'
    await site.run(50)
    expect(site.taken.toSorted()).toEqual(listSales(count).toSorted())
    expectSettled(site, count)
  },
)

test.each([
  [1, 500],
  [2, 500],
  [4, 500],
  [2, 0],
])(
  'SELLER4 a receiver that takes %i requests concurrently is mostly sent no more, with %i stored lanes',
  async (limit, stored) => {
    const site = new Site()
    site.storedLanesMax = stored
    site.memory = createMemory()
    site.handlerMs = 1_000
    site.respond = () => (site.inFlightCount >= limit ? 'refuse' : 'ok')
    site.add(...listSales(200))
    await site.run((2 * 200) / limit)
    expect(site.taken).toHaveLength(200)
    expect(site.requested.length).toBeLessThan(270)
  },
)

test.each([
  [1, 10],
  [1, 200],
  [2, 10],
  [2, 200],
])(
  'SELLER4 a receiver that takes %i quick requests concurrently is kept busy by %i sales',
  async (limit, saleCount) => {
    const site = new Site()
    site.memory = createMemory()
    site.handlerMs = 50
    site.respond = () => (site.inFlightCount >= limit ? 'refuse' : 'ok')
    site.add(...Array.from({ length: 200 }, (_, at) => `s${at % saleCount}-${at}`))

    const busySeconds = 10 / limit
    await site.run(busySeconds + 3, 50)
    expect(site.taken).toHaveLength(200)
  },
)

test.each([3, 12])(
  'SELLER4 handlers that hang for %i sales of a quiet site delay no later sale',
  async (count) => {
    const site = new Site()
    site.memory = createMemory()
    site.respond = (id) => (id.startsWith('good') ? 'ok' : 'hang')
    site.add(...listSales(count))
    await site.run(20)

    for (const id of listSales(30, 'good')) {
      site.add(id)
      await site.run(3)
      expect(site.taken.at(-1)).toBe(id)
    }
  },
)

test('SELLER4 restarts of the receiver do not slow a later burst', async () => {
  const site = new Site()
  site.memory = createMemory()
  site.handlerMs = 1_000
  for (const prefix of ['a', 'b']) {
    site.respond = () => 'refuse'
    site.add(...listSales(3, prefix))
    await site.run(3)
    site.respond = () => 'ok'
    await site.run(40)
  }

  site.add(...listSales(48))
  await site.run(4)
  expect(site.taken).toHaveLength(54)
})

test('SELLER4 an event that failed through an outage does not wait until refused ones have failed as often', async () => {
  const site = new Site()
  site.memory = createMemory()
  site.respond = () => 'refuse'
  site.add('good-1')
  await site.run(595)
  site.add(...listSales(3))
  await site.run(5)

  site.respond = (id) => (id === 'good-1' ? 'ok' : 'refuse')
  await site.run(180)
  expect(site.taken).toEqual(['good-1'])
})

test('SELLER4 a slow receiver keeps up after a short outage, and gets at most 16 posts at a time', async () => {
  const site = new Site()
  site.memory = createMemory()
  site.handlerMs = 8_000
  for (const [at, id] of listSales(100).entries()) {
    site.respond = () => (at >= 10 && at < 15 ? 'refuse' : 'ok')
    site.add(id)
    await site.run(2)
    expect(site.inFlightCount).toBeLessThanOrEqual(16)
  }
  await site.run(10)
  expect(site.taken).toHaveLength(100)
})

test('SELLER4 a short outage leaves the pace as it was, and its events do not wait for the newer ones', async () => {
  const site = new Site()
  site.memory = createMemory()
  site.handlerMs = 1_000
  site.add(...listSales(400))
  await site.run(3)
  const firstFailed = site.requested.length
  site.respond = () => 'refuse'
  await site.run(1)
  site.respond = () => 'ok'
  await site.run(5)
  expect(site.taken).toContain(site.requested[firstFailed])
  await site.run(30)
  expect(site.taken).toHaveLength(400)
})

test('SELLER4 after a row of refused sales, a handler that hangs delays no other sale', async () => {
  const site = new Site()
  site.memory = createMemory()
  site.respond = (id) => (id === 'slow-1' ? 'hang' : id === 'good-1' ? 'ok' : 'refuse')
  site.add(...listSales(12))
  await site.run(3)
  site.add('slow-1')
  await site.run(1)
  site.add('good-1')
  await site.run(2)
  expect(site.taken).toEqual(['good-1'])
})

test.each([0, 2, 500])(
  'SELLER4 with %i stored lanes, crashes lose no event and skip none of a sale',
  async (storedLanesMax) => {
    const site = new Site()
    site.storedLanesMax = storedLanesMax
    site.handlerMs = 1_000
    site.respond = () => (site.requested.length % 11 === 0 ? 'refuse' : 'ok')
    const saleIds = ['a', 'b', 'c', 'd', 'e']
    for (let at = 0; at < 30; at++) site.add(...saleIds.map((saleId) => `${saleId}-${at}`))
    for (let crashes = 0; crashes < 10; crashes++) {
      await site.run(22 + crashes)
      site.crash()
    }

    site.respond = () => 'ok'
    await site.run(600)
    for (const saleId of saleIds) expect([...new Set(site.listTaken(saleId))]).toEqual(listIds(saleId, 30))
    expectSettled(site, 150)
  },
)

test.each(['refuse', 'hang'] as const)(
  'SELLER17 skipping drops one stuck event (%s), and the rest of its sale follows',
  async (response) => {
    const site = new Site()
    site.respond = failFor('a-1', response)
    site.add(...listIds('a', 3))
    await site.run(20)
    expect(site.inFlightCount).toBe(response === 'hang' ? 1 : 0)
    expect(skipEvent(site.webhook, 'a-2')).toBeUndefined()

    site.skip('a-1')
    await site.run(2)
    expect(site.taken).toEqual(['a-0', 'a-2'])
    expectSettled(site, 3)
  },
)

test.each([0, 2])(
  'SELLER4 with room for %i stuck sales, further ones hold the webhook back and lose nothing',
  async (storedLanesMax) => {
    const site = new Site()
    site.memory = createMemory()
    site.storedLanesMax = storedLanesMax
    site.respond = failFor('s')
    site.add(...listSales(4), ...listIds('b', 30))
    await site.run(hourSeconds)
    expect(site.webhook.backlog?.lateSales.length ?? 0).toBe(storedLanesMax)
    expect(site.requested.length).toBeLessThan(100)

    site.respond = () => 'ok'
    await site.run(2 * 301)
    expect(site.taken).toHaveLength(34)
    expect(site.listTaken('b')).toEqual(listIds('b', 30))
  },
)
