/** Which connections a client keeps on Node. Each pool shows in the origin that reaches the process's dispatcher. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { AuctionId, RequestId } from '../../../protocol/ids.ts'
import type { Fetch } from '../ports.ts'
import { Failover } from './failover.ts'
import { HouseHttp } from './http.ts'
import { takeNewPool } from './node-connections.ts'

interface Sent {
  readonly pool: string
  respond(body?: object): void
  fail(): void
}

type Dispatched = { readonly dispatcher: { dispatch(request: object, handler: object): unknown } }

const globalDispatcher = Symbol.for('undici.globalDispatcher.1')
let clock: ManualClock
let sent: Sent[]

beforeEach(() => {
  clock = new ManualClock()
  sent = []
  // Node creates its dispatcher when a part of `fetch` is first used.
  new Response()
  vi.spyOn(Reflect.get(globalThis, globalDispatcher), 'dispatch').mockImplementation(
    (request) => (request as { origin: string }).origin,
  )
})
afterEach(() => void vi.restoreAllMocks())

const fetch: Fetch = (url, request) =>
  new Promise((resolve, reject) => {
    const { dispatcher } = request as unknown as Dispatched
    const { signal } = request as unknown as { signal: AbortSignal }
    signal.addEventListener('abort', reject)
    sent.push({
      pool: dispatcher.dispatch({ origin: new URL(url).origin }, {}) as string,
      respond: (body = {}) => resolve(Response.json(body)),
      fail: () => reject(new Error('lost')),
    })
  })

const next = (): Promise<Sent> => vi.waitUntil(() => sent.shift(), { interval: 1 })
const connect = (url: string): HouseHttp =>
  new HouseHttp({ url, clock, fetch, random: () => 0, newId: () => 'key' as RequestId })

async function findPool(http: HouseHttp): Promise<string> {
  const read = http.auctions()
  const { pool, respond } = await next()
  respond()
  await read
  return pool
}

it.for(['original', 'copy'] as const)('CLIENT82 later requests follow the %s if it wins', async (winner) => {
  const http = connect(`http://${winner}.test`)
  const bid = http.placeBid({ auctionId: 'a' as AuctionId, amount: 1 })
  const original = await next()
  clock.advance(2_000)
  const attempts = { original, copy: await next() }
  expect(attempts.copy.pool).not.toBe(original.pool)

  attempts[winner].respond()
  await bid
  expect(await findPool(http)).toBe(attempts[winner].pool)
})

it("CLIENT82 a failure leaves its server's connections, and no other's", async () => {
  const failing = connect('http://failing.test')
  const healthy = connect('http://healthy.test')
  const kept = await findPool(healthy)

  const read = failing.auctions()
  const { fail, pool } = await next()
  fail()
  await expect(read).rejects.toMatchObject({ code: 'unreachable' })
  expect(await findPool(failing)).not.toBe(pool)
  expect(await findPool(healthy)).toBe(kept)
})

it('CLIENT60, CLIENT82 a slow probe costs neither the kept connections nor the server', async () => {
  const failover = new Failover({
    url: 'http://a.test',
    otherUrls: ['http://b.test'],
    clock,
    fetch,
    random: () => 0,
  })
  const { url } = failover
  const kept = await findPool(connect(url))

  const review = failover.review(url)
  const own = await next()
  expect(own.pool).not.toBe(kept)
  clock.advance(2_000)
  own.respond({ status: 'ready' })
  const other = await next()
  other.respond({ status: 'ready' })
  await review

  expect(failover.url).toBe(url)
  expect(await findPool(connect(url))).toBe(kept)
})

it('CLIENT82 a burst of copies returns to no pool whose connection may still be kept', () => {
  const pools = Array.from({ length: 200 }, () => takeNewPool('https://burst.example'))
  expect(new Set(pools).size).toBe(200)
})
