/** Runs a webhook's rounds against a list of events, with a clock that the test moves. Only stored state passes between rounds. */
import { expect, test } from 'vitest'
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import { listStuckEvents, measureWaitMs, skipEvent } from './site-backlog.ts'
import { postBatch } from './site-batch.ts'
import type { SitePage, SiteWebhook } from './site-events.ts'
import { chooseProbes, isDue, planRound, settleRound } from './site-round.ts'

const eventsPerPage = 20
const hourSeconds = 3_600

class Site {
  webhook: SiteWebhook = {
    id: 'site',
    url: 'https://site.invalid/',
    version: 1,
    positions: [0],
    notBeforeMs: 0,
    failures: 0,
  }
  nowMs = 1_000_000
  lateSalesMax = 500
  refuses: (eventId: string) => boolean = () => false
  requestCount = 0
  readonly taken: string[] = []
  readonly #events: SiteEvent[] = []

  /** An id is its sale, a hyphen and a number. */
  add(...ids: readonly string[]): void {
    for (const id of ids)
      this.#events.push({
        id,
        kind: 'invoice_issued',
        bookId: id.split('-')[0],
        at: this.nowMs++,
      } as SiteEvent)
  }

  listTaken(saleId: string): string[] {
    return this.taken.filter((id) => id.startsWith(`${saleId}-`))
  }

  async run(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      this.nowMs += 1_000
      for (let rounds = 0; await this.#runRound(); rounds++)
        if (rounds > 1_000) throw new Error('the rounds do not end')
    }
  }

  readonly #readPage = async (_group: number, after: number): Promise<SitePage> => {
    const events = this.#events
      .slice(after, after + eventsPerPage)
      .map((event, at) => ({ event, position: after + at + 1 }))
    const next = after + events.length
    return { events, next, isEnd: next === this.#events.length }
  }

  readonly #post = async ({ id }: SiteEvent): Promise<string | undefined> => {
    this.requestCount += 1
    if (this.refuses(id)) return 'status 500'
    this.taken.push(id)
    return undefined
  }

  async #runRound(): Promise<boolean> {
    const { lateSalesMax, nowMs, webhook } = this
    const round = isDue(webhook.notBeforeMs, nowMs) && (await planRound(webhook, 1, this.#readPage, nowMs))
    if (!round) return false

    const waiting = round.events.filter(({ event }) => !this.taken.includes(event.id))
    const posted = webhook.failures > 0 ? chooseProbes(webhook, waiting) : waiting
    const { deliveredIds, errors } = await postBatch(posted, {
      concurrency: 16,
      hasTime: () => true,
      post: this.#post,
    })
    const left = waiting.filter(({ event }) => !deliveredIds.has(event.id))
    this.webhook = settleRound(webhook, round, {
      errors,
      left,
      hasDelivered: deliveredIds.size > 0,
      lateSalesMax,
      nowMs,
    })
    return true
  }
}

const listIds = (saleId: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${saleId}-${at}`)

const listSales = (count: number): string[] => Array.from({ length: count }, (_, at) => `s${at}-0`)

test('SELLER4 an event that has failed for hours delays no other sale, and its own catches up in order', async () => {
  const site = new Site()
  site.refuses = (id) => id === 'a-0'
  site.add('a-0')
  await site.run(2 * hourSeconds)
  expect(site.requestCount).toBeLessThan(40)

  for (const id of listIds('b', 50)) site.add(id, id.replace('b', 'a').replace('-0', '-50'))
  await site.run(1)
  expect(site.taken).toEqual(listIds('b', 50))
  expect(listStuckEvents(site.webhook)).toMatchObject([
    { eventId: 'a-0', saleId: 'a', lastError: 'status 500' },
  ])
  expect(measureWaitMs([site.webhook], site.nowMs)).toBeGreaterThan(2 * hourSeconds * 1_000)

  site.refuses = () => false
  await site.run(301)
  expect(site.listTaken('a')).toEqual(['a-0', 'a-50', ...listIds('a', 50).slice(1)])
  expect(site.webhook).toEqual({ ...new Site().webhook, positions: [101] })
})

test('SELLER4 a receiver that is down gets few requests, and then every event', async () => {
  const site = new Site()
  site.refuses = () => true
  site.add(...listSales(200))
  await site.run(hourSeconds)
  expect(site.requestCount).toBeLessThan(60)

  site.refuses = () => false
  await site.run(301)
  expect(site.taken.toSorted()).toEqual(listSales(200).toSorted())
  expect(measureWaitMs([site.webhook], site.nowMs)).toBe(0)
})

test('SELLER4 a row of refused sales does not go before a later one', async () => {
  const site = new Site()
  site.refuses = (id) => id.startsWith('s')
  site.add(...listSales(25), 'b-0')
  await site.run(60)
  expect(site.taken).toEqual(['b-0'])
})

test('SELLER17 skipping drops one stuck event, and the rest of its sale follows', async () => {
  const site = new Site()
  site.refuses = (id) => id === 'a-1'
  site.add(...listIds('a', 3))
  await site.run(hourSeconds)
  expect(skipEvent(site.webhook, 'a-2')).toBeUndefined()

  site.webhook = skipEvent(site.webhook, 'a-1') as SiteWebhook
  await site.run(1)
  expect(site.taken).toEqual(['a-0', 'a-2'])
  expect(site.webhook).toEqual({ ...new Site().webhook, positions: [3] })
})

test.each([0, 2])(
  'SELLER4 with room for %i stuck sales, further ones hold the webhook back and lose nothing',
  async (lateSalesMax) => {
    const site = new Site()
    site.lateSalesMax = lateSalesMax
    site.refuses = (id) => id.startsWith('s')
    site.add(...listSales(4), ...listIds('b', 30))
    await site.run(hourSeconds)
    expect(site.webhook.backlog?.lateSales.length ?? 0).toBe(lateSalesMax)
    expect(site.requestCount).toBeLessThan(100)

    site.refuses = () => false
    await site.run(2 * 301)
    expect(site.taken).toHaveLength(34)
    expect(site.listTaken('b')).toEqual(listIds('b', 30))
  },
)
