/**
 * Drives each of our clients through seeded refusals and lost connections, with many orders and cancellations in flight.
 * What each caller was told is then compared with the book. Every order has its own price, by which it is recognised.
 */
import { execFile } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { type AddressInfo, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { range } from 'es-toolkit'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { createLogger } from '../../lib/runtime/logger.ts'
import { Random } from '../../lib/runtime/random.ts'
import { Backlog } from '../../server/engine/limits/backlog.ts'
import { openMarket } from '../../server/testing/market.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { hasTool } from '../../tests/support/processes.ts'
import { nodeTransport } from '../cli/index.ts'
import { startVerb } from '../cli/testing/harness.ts'
import { HouseHttp, type OrderRequest, Session } from '../core/index.ts'
import { Acceptor } from '../fix/acceptor.ts'
import { tag, type } from '../fix/tags.ts'
import { FixClient } from '../fix/testing/client.ts'

const seed = Number(process.env['TEST_SEED'] ?? 1)
const python = '/usr/bin/python3'
const hasPython = hasTool('python3-websockets', python, ['-c', 'import websockets'])
const timeout = 120_000
const platform = { clock: systemClock, random: Math.random, newId: randomUUID }

let house: TestHouse
let token: string

beforeAll(async () => {
  house = await TestHouse.open({ clock: systemClock })
  token = await house.tokenFor('ann', 'bidder')
})
afterAll(() => house.close())

type Step = Extract<OrderRequest, { readonly type: 'place_order' | 'cancel_order' }>

/** Orders with rising numbers. A third are cancelled, directly afterwards or a little later. */
function planSteps(bookIds: readonly string[], count: number): readonly Step[] {
  const random = new Random(seed)
  const steps: Step[] = []
  const toCancel: Step[] = []
  for (const number of range(1, count + 1)) {
    const named = { bookId: random.pick(bookIds), session: 0, number }
    steps.push({ type: 'place_order', ...named, side: 'sell', quantity: 1, price: 1_000 + number })
    if (random.chance(1 / 3)) toCancel.push({ type: 'cancel_order', ...named })
    if (random.chance(1 / 2) || number === count) steps.push(...toCancel.splice(0))
  }
  return steps
}

/**
 * Makes the server refuse a share of the requests, and opens a relay to it that cuts the connection at a share of the
 * responses. The first of each comes early, so that every seed meets both.
 */
async function impair(share: number) {
  const random = new Random(seed)
  const counts = { refusals: 0, cuts: 0 }
  let responses = 0

  const isFull = vi.spyOn(Backlog.prototype, 'isFullFor').mockImplementation(() => {
    const isRefused = (responses > 0 && counts.refusals < 3) || random.chance(share / 2)
    if (isRefused) counts.refusals += 1
    return isRefused
  })

  const relay = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: '127.0.0.1', port: Number(new URL(house.server.url).port), noDelay: true })
    near.on('error', () => undefined).on('close', () => far.destroy())
    far.on('error', () => undefined).on('close', () => near.end())
    near.pipe(far)
    far.on('data', (bytes) => {
      const isOfOrder = /order_placed|orders_batched|\r\n\r\n\{"(orderId|count)"/.test(
        bytes.toString('latin1'),
      )
      if (isOfOrder && (++responses === 2 || random.chance(share))) {
        counts.cuts += 1
        near.destroy()
      } else near.write(bytes)
    })
  })
  await once(relay.listen(0, '127.0.0.1'), 'listening')

  onTestFinished(() => {
    isFull.mockRestore()
    relay.close()
    expect(Math.min(counts.refusals, counts.cuts), 'the client has met both faults').toBeGreaterThan(0)
  })
  return `http://127.0.0.1:${(relay.address() as AddressInfo).port}`
}

const marketOf = (bookId: string): string => bookId.replace(/:.*/, '')
const listPrices = (steps: readonly Step[]): number[] =>
  steps.flatMap((step) => (step.type === 'place_order' ? [step.price as number] : []))

/** The prices of the orders that the exchange has accepted, in its order, and of those that rest. */
async function readBook(bookId: string): Promise<{ accepted: number[]; resting: number[] }> {
  const marketId = marketOf(bookId)
  const accepted: number[] = []
  for (let query = 'from=0', isEnd = false; !isEnd; ) {
    const { body } = await house.ask(`/streams/account?limit=100&${query}`, { token })
    for (const { event } of body['events'] as { event: { type: string; bookId: string; price: number } }[])
      if (event.type === 'order_accepted' && marketOf(event.bookId) === marketId) accepted.push(event.price)
    isEnd = body['isEnd'] as boolean
    query = `after=${encodeURIComponent(body['next'] as string)}`
  }

  const { orders } = await house.call(token, 'showOwnAccount', { market: marketId, query: { limit: 1_000 } })
  return { accepted, resting: orders.map(({ price }) => price).sort((x, y) => x - y) }
}

/** Every order was reported as placed, and was placed in the order of the calls. None rests after its cancellation. */
async function expectNothingLost(steps: readonly Step[], reported: readonly number[]): Promise<void> {
  const cancelled = new Set(steps.flatMap(({ number, type }) => (type === 'cancel_order' ? [number] : [])))
  expect(reported).toEqual(listPrices(steps))
  expect(await readBook(steps[0]?.bookId as string)).toEqual({
    accepted: reported,
    resting: listPrices(steps.filter(({ number }) => !cancelled.has(number))),
  })
}

const pathOf = ({ type }: Step) => (type === 'place_order' ? '/orders' : '/orders/cancel')

test('CLIENT27 a JavaScript session, in two books', { timeout }, async () => {
  const bookId = await openMarket(house)
  const silver = bookId.replace('gold', 'silver')
  await house.call(house.operatorToken, 'createBook', { body: { id: silver, base: 'GOLD', quote: 'USD' } })
  await house.call(house.operatorToken, 'changePhase', { id: silver, body: { phase: 'continuous' } })
  const steps = planSteps([bookId, silver], 900)

  const url = await impair(0.2)
  const session = new Session({ url, token: () => token, ...platform, transport: nodeTransport })
  onTestFinished(() => session.close())
  const told = await Promise.all(steps.map((step) => session.trade(step)))

  await expectNothingLost(steps, listPrices(steps.filter((_, at) => told[at]?.type === 'order_placed')))
})

test('CLIENT27 JavaScript over HTTP', { timeout }, async () => {
  const steps = planSteps([await openMarket(house)], 40)
  const http = new HouseHttp({ url: await impair(0.04), token: () => token, ...platform, fetch })
  const told = await Promise.allSettled(steps.map((step) => http.order(pathOf(step), step)))

  await expectNothingLost(steps, listPrices(steps.filter((_, at) => told[at]?.status === 'fulfilled')))
})

/** Opens a session that meets no faults. */
async function openSession(): Promise<Session> {
  const session = new Session({
    url: house.server.url,
    token: () => token,
    ...platform,
    transport: nodeTransport,
  })
  onTestFinished(() => session.close())
  await session.opened()
  return session
}

const sellOne = { type: 'place_order', session: 0, side: 'sell', quantity: 1 } as const

test.each(['socket', 'HTTP'])(
  'CLIENT27 %s sends each request as it was at its call',
  { timeout },
  async (way) => {
    const bookId = await openMarket(house)
    const session = await openSession()
    const http = new HouseHttp({ url: house.server.url, token: () => token, ...platform, fetch })
    const reused = { ...sellOne, number: 0, price: 0 }
    const batch = { bookId, session: 0, requests: [reused] }

    const told = await Promise.allSettled(
      [1_001, 1_002, Number.NaN, 1_004n, 1_005].map((price, at) => {
        Object.assign(reused, { number: at + 1, price })
        return way === 'socket'
          ? session.trade({ type: 'batch_orders', ...batch })
          : http.send('POST', '/orders/batch', batch)
      }),
    )

    const errors = told.map((one) => one.status === 'rejected' && one.reason.name)
    expect(errors).toEqual([false, false, 'TypeError', 'TypeError', false])
    expect((await readBook(bookId)).accepted).toEqual([1_001, 1_002, 1_005])
  },
)

test('WIRE6 an order that shares a batch learns of its own ignored fields', { timeout }, async () => {
  const order = { ...sellOne, bookId: await openMarket(house), price: 1_000 }
  const session = await openSession()
  const told = await Promise.all(
    [{}, {}, { postonly: true }].map((extra, at) => session.trade({ ...order, ...extra, number: at + 1 })),
  )
  expect(told.map(({ ignoredFields }) => ignoredFields)).toEqual([undefined, undefined, ['postonly']])
})

async function runPython(program: string, ...args: readonly string[]): Promise<string> {
  const env = { PYTHONPATH: fileURLToPath(new URL('../python/src', import.meta.url)) }
  return (await promisify(execFile)(python, ['-B', '-c', program, ...args], { env })).stdout
}

const pythonTrader = `
import asyncio, json, sys
from martillo.api import Api

async def main():
    api = Api(sys.argv[1], sys.argv[2])
    calls = [getattr(api, step.pop("type"))(step) for step in json.loads(sys.argv[3])]
    results = await asyncio.gather(*calls, return_exceptions=True)
    print(json.dumps([not isinstance(result, Exception) for result in results]))

asyncio.run(main())
`

test.runIf(hasPython)('CLIENT27 Python', { timeout }, async () => {
  const steps = planSteps([await openMarket(house)], 40)
  const told: boolean[] = JSON.parse(
    await runPython(pythonTrader, await impair(0.04), token, JSON.stringify(steps)),
  )

  await expectNothingLost(steps, listPrices(steps.filter((_, at) => told[at])))
})

/** The first attempt is held back until its caller has given up, and the cancellation has had time to overtake it. */
const impatientTrader = `
import asyncio, sys, threading
from martillo import http
from martillo.api import Api

async def main():
    api = Api(sys.argv[1], sys.argv[2])
    named = {"bookId": sys.argv[3], "number": 1}
    is_sending, may_go, ask = threading.Event(), threading.Event(), http._ask

    def ask_late(request, timeout_s):
        if request.full_url.endswith("/orders"):
            is_sending.set()
            may_go.wait(0.5)
        response = ask(request, timeout_s)
        may_go.set()
        return response

    http._ask = ask_late
    order = asyncio.create_task(api.place_order({**named, "side": "sell", "quantity": 1, "price": 1000}))
    await asyncio.to_thread(is_sending.wait)
    order.cancel()
    await api.cancel_order(named)

asyncio.run(main())
`

test.runIf(hasPython)('CLIENT27 a cancelled Python call keeps its turn', { timeout }, async () => {
  const bookId = await openMarket(house)
  await runPython(impatientTrader, house.server.url, token, bookId)
  expect(await readBook(bookId)).toEqual({ accepted: [1_000], resting: [] })
})

test('CLIENT26 concurrent commands of one trader', { timeout }, async () => {
  const bookId = await openMarket(house)
  const target = ['--url', await impair(0.08), '--data', house.dataDir, '--token', token, '--json']
  const placed: number[] = []
  const resting: number[] = []

  await Promise.all(
    range(4).map(async (worker) => {
      for (const price of range(10 * worker + 10, 10 * worker + 14)) {
        const sold = await startVerb(['order', 'sell', bookId, '1', '--price', `${price}`, ...target]).ended
        if (sold.code !== 0) continue

        placed.push(100 * price)
        if (price % 2 === 0) resting.push(100 * price)
        else
          await startVerb(['order', 'cancel', bookId, `${JSON.parse(sold.stdout).number}`, ...target]).ended
      }
    }),
  )

  const book = await readBook(bookId)
  expect(placed.length).toBeGreaterThan(8)
  expect(new Set(book.accepted)).toEqual(new Set(placed))
  expect([book.accepted.length, new Set(book.resting)]).toEqual([placed.length, new Set(resting)])
})

test('FIX2 the FIX gateway', { timeout }, async () => {
  const bookId = await openMarket(house)
  const steps = planSteps([bookId], 300)
  const folder = await mkdtemp(join(tmpdir(), 'martillo-fix-'))
  const acceptor = await Acceptor.listen({
    host: '127.0.0.1',
    port: 0,
    connectionsMax: 10,
    clock: systemClock,
    transport: nodeTransport,
    logger: createLogger({ level: 'silent', role: 'fix' }),
    urls: [await impair(0.15)],
    folder,
  })
  const trader = new FixClient({ port: acceptor.port, market: marketOf(bookId), token })
  onTestFinished(async () => {
    trader.close()
    await acceptor.close()
    await rm(folder, { recursive: true, force: true })
  })

  await trader.logOn()
  for (const step of steps) {
    if (step.type === 'place_order')
      trader.order(step.number, 'sell', 1, ((step.price ?? 0) / 100).toFixed(2))
    else trader.sendText(`35=F|11=cancel-${step.number}|41=${step.number}|55=gold|54=2`)
  }
  await trader.until(() => trader.reports().length === steps.length, 'a report for each request')

  const news = trader.all(type.executionReport).filter((report) => report.get(tag.execType) === '0')
  await expectNothingLost(
    steps,
    news.map((report) => 1_000 + Number(report.get(tag.clOrdId))),
  )
})
