/**
 * Drives each of our clients through seeded refusals, lost connections and outages on a slow line, with many orders and
 * cancellations in flight. What each caller was told is then compared with the book. Every order has its own price, by
 * which it is recognised.
 */
import { execFile } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { chunk, intersection, range } from 'es-toolkit'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { createLogger } from '../../lib/runtime/logger.ts'
import { Random } from '../../lib/runtime/random.ts'
import type { BatchBody } from '../../protocol/exchange/exchange-answers.ts'
import { Backlog } from '../../server/engine/limits/backlog.ts'
import { openMarket } from '../../server/testing/market.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { canRunPythonClient, python } from '../../tests/support/python.ts'
import { openSlowLine } from '../../tests/support/slow-line.ts'
import { nodeTransport } from '../cli/index.ts'
import { startVerb } from '../cli/testing/harness.ts'
import { HouseHttp, type OrderRequest, Session } from '../core/index.ts'
import { Acceptor } from '../fix/acceptor.ts'
import { type } from '../fix/tags.ts'
import { FixClient } from '../fix/testing/client.ts'

const seed = Number(process.env['TEST_SEED'] ?? 1)
const hasPython = canRunPythonClient()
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

/** The attempts that an HTTP client makes after its first. */
const resendsMax = 3

/**
 * Makes the server refuse a share of the requests, and opens a slow line to it that cuts the connection at a share of the
 * responses. The first of each comes early, so that every seed meets both. With `hasOutage`, that first cut outlasts
 * an HTTP request's retries.
 */
async function impair(share: number, { hasOutage = false } = {}): Promise<string> {
  const random = new Random(seed)
  const counts = { refusals: 0, cuts: 0 }
  let responses = 0

  const isFull = vi.spyOn(Backlog.prototype, 'isFullFor').mockImplementation(() => {
    const isRefused = (responses > 0 && counts.refusals < 3) || random.chance(share / 2)
    if (isRefused) counts.refusals += 1
    return isRefused
  })

  const line = await openSlowLine(house.server.url, 10 + random.below(50), (bytes) => {
    const isOfOrder = /order_placed|orders_(batched|cancelled)|\r\n\r\n\{"(orderId|count|answers)"/.test(
      bytes.toString('latin1'),
    )
    if (!isOfOrder || (++responses !== 2 && !random.chance(share))) return false

    counts.cuts += 1
    if (hasOutage && counts.cuts === 1) line.cut(resendsMax)
    return true
  })

  onTestFinished(() => {
    isFull.mockRestore()
    line.close()
    expect(Math.min(counts.refusals, counts.cuts), 'the client has met both faults').toBeGreaterThan(0)
  })
  return line.url
}

const marketOf = (bookId: string): string => bookId.replace(/:.*/, '')
const listPrices = (steps: readonly Step[]): number[] =>
  steps.flatMap((step) => (step.type === 'place_order' ? [step.price as number] : []))

/** The prices of the orders that the exchange has accepted, in its order, and of those that rest. */
async function readBook(bookId: string): Promise<{ accepted: number[]; resting: number[] }> {
  const marketId = marketOf(bookId)
  const accepted: number[] = []
  for (let query = 'from=0', isEnd = false; !isEnd;) {
    const { body } = await house.ask(`/streams/account?limit=100&${query}`, { token })
    for (const { event } of body['events'] as { event: { type: string; bookId: string; price: number } }[])
      if (event.type === 'order_accepted' && marketOf(event.bookId) === marketId) accepted.push(event.price)
    isEnd = body['isEnd'] as boolean
    query = `after=${encodeURIComponent(body['next'] as string)}`
  }

  const { orders } = await house.call(token, 'showOwnAccount', { market: marketId, query: { limit: 1_000 } })
  return { accepted, resting: orders.map(({ price }) => price).sort((x, y) => x - y) }
}

/** What a caller was told: `done`, or the code of the refusal or the error. */
type Told = string

const listCancelled = (steps: readonly Step[]): Set<number> =>
  new Set(steps.flatMap(({ number, type }) => (type === 'cancel_order' ? [number] : [])))

/** Every request was reported as done, and every order was placed in the order of the calls. None rests after its cancellation. */
async function expectNothingLost(steps: readonly Step[], told: readonly Told[]): Promise<void> {
  const cancelled = listCancelled(steps)
  expect(told).toEqual(steps.map(() => 'done'))
  expect(await readBook(steps[0]?.bookId as string)).toEqual({
    accepted: listPrices(steps),
    resting: listPrices(steps.filter(({ number }) => !cancelled.has(number))),
  })
}

/** Some orders ended with the code `unsent`, and none of those exists. Each that was reported as done does. */
async function expectTruth(steps: readonly Step[], told: readonly Told[], unsent: Told): Promise<void> {
  const { accepted, resting } = await readBook(steps[0]?.bookId as string)
  const listTold = (code: Told): number[] => listPrices(steps.filter((_, at) => told[at] === code))
  const cancelled = listCancelled(steps)

  expect(listTold(unsent).length).toBeGreaterThan(0)
  expect(intersection(accepted, listTold(unsent))).toEqual([])
  expect(intersection(accepted, listTold('done'))).toEqual(listTold('done'))
  expect(intersection(resting, listPrices(steps.filter(({ number }) => cancelled.has(number))))).toEqual([])
  expect(steps.filter(({ type }, at) => type === 'cancel_order' && told[at] === unsent)).toEqual([])
}

const tellAnswer = (answer: object): Told => ('code' in answer ? String(answer.code) : 'done')
const tell = (call: Promise<object>): Promise<Told> => call.then(tellAnswer, tellAnswer)

/** Sends a third of the steps in the callers' own batches, and the others singly. */
async function sendMixed(
  steps: readonly Step[],
  sendOne: (step: Step) => Promise<object>,
  sendBatch: (batch: { bookId: string; session: number; requests: Step[] }) => Promise<object>,
): Promise<Told[]> {
  const random = new Random(seed)
  const told = chunk(steps, 4).map(async (requests) => {
    if (!random.chance(1 / 3)) return await Promise.all(requests.map((step) => tell(sendOne(step))))

    const response = await sendBatch({ bookId: requests[0]?.bookId as string, session: 0, requests })
    return (response as BatchBody).answers.map(tellAnswer)
  })
  return (await Promise.all(told)).flat()
}

async function openTwoBooks(): Promise<string[]> {
  const gold = await openMarket(house)
  const silver = gold.replace('gold', 'silver')
  await house.call(house.operatorToken, 'createBook', { body: { id: silver, base: 'GOLD', quote: 'USD' } })
  await house.call(house.operatorToken, 'changePhase', { id: silver, body: { phase: 'continuous' } })
  return [gold, silver]
}

const pathOf = ({ type }: Step) => (type === 'place_order' ? '/orders' : '/orders/cancel')

test('CLIENT27 a JavaScript session, in two books', { timeout }, async () => {
  const steps = planSteps(await openTwoBooks(), 900)
  const url = await impair(0.2)
  const session = new Session({ url, token: () => token, ...platform, transport: nodeTransport })
  onTestFinished(() => session.close())

  const told = await sendMixed(
    steps,
    (step) => session.trade(step),
    (batch) => session.trade({ type: 'batch_orders', ...batch }),
  )
  await expectNothingLost(steps, told)
})

test('CLIENT81 a JavaScript session with cancel on disconnect', { timeout }, async () => {
  const steps = planSteps(await openTwoBooks(), 600)
  const bookId = steps[0]?.bookId as string
  const url = await impair(0.1)
  const session = new Session({ url, token: () => token, ...platform, transport: nodeTransport })
  onTestFinished(() => session.close())

  const told: Told[] = []
  for (const wave of chunk(steps, 250)) {
    void tell(session.trade({ type: 'open_session', marketId: marketOf(bookId), session: 0 }))
    told.push(...(await Promise.all(wave.map((step) => tell(session.trade(step))))))
  }
  session.close()

  await expect.poll(async () => (await readBook(bookId)).resting, { timeout: 10_000 }).toEqual([])
  await expectTruth(steps, told, 'session_ended')
})

test('CLIENT27 JavaScript over HTTP, in two books', { timeout }, async () => {
  const steps = planSteps(await openTwoBooks(), 400)
  const http = new HouseHttp({ url: await impair(0.06), token: () => token, ...platform, fetch })

  const told = await sendMixed(
    steps,
    (step) => http.order(pathOf(step), step),
    (batch) => http.batch(batch),
  )
  await expectNothingLost(steps, told)
})

test('CLIENT80 JavaScript over HTTP, through an outage', { timeout }, async () => {
  const steps = planSteps(await openTwoBooks(), 400)
  const url = await impair(0, { hasOutage: true })
  const http = new HouseHttp({ url, token: () => token, ...platform, fetch })

  const told = await Promise.all(steps.map((step) => tell(http.order(pathOf(step), step))))
  await expectTruth(steps, told, 'not_placed')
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
  const env = { PYTHONPATH: join(import.meta.dirname, '../python/src') }
  return (await promisify(execFile)(python, ['-B', '-c', program, ...args], { env })).stdout
}

const pythonTrader = `
import asyncio, json, sys
from martillo.api import Api

async def main():
    api = Api(sys.argv[1], sys.argv[2])
    calls = [getattr(api, step.pop("type"))(step) for step in json.loads(sys.argv[3])]
    results = await asyncio.gather(*calls, return_exceptions=True)
    print(json.dumps([result.code if isinstance(result, Exception) else "done" for result in results]))

asyncio.run(main())
`

test.runIf(hasPython)('CLIENT27 Python, in two books', { timeout }, async () => {
  const steps = planSteps(await openTwoBooks(), 400)
  const told = await runPython(pythonTrader, await impair(0.06), token, JSON.stringify(steps))
  await expectNothingLost(steps, JSON.parse(told))
})

test.runIf(hasPython)('CLIENT80 Python, through an outage', { timeout }, async () => {
  const steps = planSteps(await openTwoBooks(), 400)
  const url = await impair(0, { hasOutage: true })
  const told = await runPython(pythonTrader, url, token, JSON.stringify(steps))
  await expectTruth(steps, JSON.parse(told), 'not_placed')
})

/** Another program places order 50 while the response to order 1 is on its way. The trader then cancels all, and quotes. */
const requotingTrader = `
import asyncio, sys, threading
from martillo import http
from martillo.api import Api

async def main():
    api, other = Api(sys.argv[1], sys.argv[2]), Api(sys.argv[1], sys.argv[2])
    sell = lambda number: {"bookId": sys.argv[3], "side": "sell", "quantity": 1, "number": number, "price": 1000 + number}
    has_arrived, may_respond, ask = threading.Event(), threading.Event(), http._ask

    def respond_late(request, timeout_s):
        http._ask = ask
        response = ask(request, timeout_s)
        has_arrived.set()
        may_respond.wait()
        return response

    http._ask = respond_late
    first = asyncio.create_task(api.place_order(sell(1)))
    await asyncio.to_thread(has_arrived.wait)
    await other.place_order(sell(50))
    later = asyncio.gather(api.cancel_orders({"marketId": sys.argv[3].split(":")[0], "upTo": 1000}), api.place_order(sell(100)))
    asyncio.get_running_loop().call_soon(may_respond.set)
    await asyncio.gather(first, later)

asyncio.run(main())
`

test.runIf(hasPython)(
  "CLIENT27 Python's cancel-all covers another program's order, and not the quote behind it",
  { timeout },
  async () => {
    const bookId = await openMarket(house)
    await runPython(requotingTrader, house.server.url, token, bookId)
    expect(await readBook(bookId)).toEqual({ accepted: [1_001, 1_050, 1_100], resting: [1_100] })
  },
)

/** The response to the first attempt is lost, and the token is refused afterwards. */
const expiringTrader = `
import asyncio, json, sys
from martillo import http
from martillo.api import Api

async def main():
    api = Api(sys.argv[1], sys.argv[2])
    sell = {"bookId": sys.argv[3], "side": "sell", "quantity": 1}
    ask = http._ask

    def ask_expired(request, timeout_s):
        request.add_header("Authorization", "Bearer expired")
        return ask(request, timeout_s)

    def ask_and_lose(request, timeout_s):
        ask(request, timeout_s)
        http._ask = ask_expired
        raise OSError("lost")

    http._ask = ask_and_lose
    calls = [api.place_order({**sell, "number": number, "price": 1000 + number}) for number in (1, 2)]
    doubted = await asyncio.gather(*calls, return_exceptions=True)
    refused = await asyncio.gather(api.place_order({**sell, "number": 3, "price": 1003}), return_exceptions=True)
    print(json.dumps([error.code for error in doubted + refused]))

asyncio.run(main())
`

test.runIf(hasPython)(
  'CLIENT27 Python keeps the doubt when a retry is turned away',
  { timeout },
  async () => {
    const bookId = await openMarket(house)
    const told = JSON.parse(await runPython(expiringTrader, house.server.url, token, bookId))
    expect(told).toEqual(['outcome_unknown', 'outcome_unknown', 'token_invalid'])
    expect((await readBook(bookId)).resting).toEqual([1_001, 1_002])
  },
)

/** No order gets a response, and each attempt at one takes longer than two timeouts. */
const silencedTrader = `
import asyncio, json, sys, time
from martillo import http
from martillo.api import Api

async def main():
    api = Api(sys.argv[1], sys.argv[2], timeout_s=0.1)
    attempts, ask = [], http._ask

    def lose_orders(request, timeout_s):
        if b"price" not in request.data:
            return ask(request, 30)
        attempts.append(request)
        time.sleep(3 * timeout_s)
        raise TimeoutError()

    http._ask = lose_orders
    order = api.place_order({"bookId": sys.argv[3], "side": "sell", "quantity": 1, "number": 1, "price": 1001})
    cancellation = api.cancel_orders({"marketId": sys.argv[3].split(":")[0], "upTo": 1})
    error, cancelled = await asyncio.gather(order, cancellation, return_exceptions=True)
    print(json.dumps([error.code, len(attempts), cancelled]))

asyncio.run(main())
`

test.runIf(hasPython)('CLIENT80 Python does not send an old order again', { timeout }, async () => {
  const told = await runPython(silencedTrader, house.server.url, token, await openMarket(house))
  expect(JSON.parse(told)).toEqual(['outcome_unknown', 1, { count: 0 }])
})

/** The order's caller gives up, while the cancellation that shares its request still waits. */
const resignedTrader = `
import asyncio, json, sys, time
from martillo import http
from martillo.api import Api

async def main():
    api = Api(sys.argv[1], sys.argv[2], timeout_s=0.1)
    loop, attempts, ask = asyncio.get_running_loop(), [], http._ask

    def lose_orders(request, timeout_s):
        if b"price" not in request.data:
            return ask(request, 30)
        attempts.append(request)
        loop.call_soon_threadsafe(order.cancel)
        time.sleep(3 * timeout_s)
        raise TimeoutError()

    http._ask = lose_orders
    sell = {"bookId": sys.argv[3], "side": "sell", "quantity": 1, "number": 2, "price": 1002}
    order = asyncio.ensure_future(api.place_order(sell))
    cancellation = asyncio.ensure_future(api.cancel_orders({"marketId": sys.argv[3].split(":")[0], "upTo": 2}))
    print(json.dumps([await cancellation, len(attempts)]))

asyncio.run(main())
`

test.runIf(hasPython)(
  'CLIENT80 Python does not send an old order again whose caller has given up',
  { timeout },
  async () => {
    const told = await runPython(resignedTrader, house.server.url, token, await openMarket(house))
    expect(JSON.parse(told)).toEqual([{ count: 0 }, 1])
  },
)

/** Each order is turned away, with a pause of more than two timeouts. */
const delayedTrader = `
import asyncio, json, sys
from martillo import http
from martillo.api import Api

async def main():
    api = Api(sys.argv[1], sys.argv[2], timeout_s=0.1)
    attempts, ask = [], http._ask

    def throttle_orders(request, timeout_s):
        if b"price" not in request.data:
            return ask(request, 30)
        attempts.append(request)
        return 429, b"", {"Retry-After": "1"}

    http._ask = throttle_orders
    order = api.place_order({"bookId": sys.argv[3], "side": "sell", "quantity": 1, "number": 1, "price": 1001})
    cancellation = api.cancel_orders({"marketId": sys.argv[3].split(":")[0], "upTo": 1})
    error, cancelled = await asyncio.gather(order, cancellation, return_exceptions=True)
    print(json.dumps([error.code, len(attempts), cancelled]))

asyncio.run(main())
`

test.runIf(hasPython)('CLIENT80 Python does not send an old order again after 429', { timeout }, async () => {
  const told = await runPython(delayedTrader, house.server.url, token, await openMarket(house))
  expect(JSON.parse(told)).toEqual(['not_placed', 1, { count: 0 }])
})

/** Order 3 gets no response. The network delivers it just before the cancellation. */
const overtakenTrader = `
import asyncio, json, sys
from martillo import http
from martillo.api import Api

async def main():
    api = Api(sys.argv[1], sys.argv[2])
    sell = lambda number: api.place_order(
        {"bookId": sys.argv[3], "side": "sell", "quantity": 1, "number": number, "price": 1000 + number}
    )
    loop, held, has_left, ask = asyncio.get_running_loop(), [], asyncio.Event(), http._ask

    def deliver_late(request, timeout_s):
        if json.loads(request.data).get("number") == 3:
            held.append(request)
            raise TimeoutError()
        if b"upTo" in request.data:
            ask(held[0], timeout_s)
        loop.call_soon_threadsafe(has_left.set)
        return ask(request, timeout_s)

    http._ask, http.RESEND_BASE_S = deliver_late, 0
    await asyncio.gather(sell(3), return_exceptions=True)
    first = asyncio.ensure_future(sell(2))
    await has_left.wait()
    await asyncio.gather(first, api.cancel_orders({"marketId": sys.argv[3].split(":")[0], "upTo": 1000}), sell(4))

asyncio.run(main())
`

test.runIf(hasPython)(
  "CLIENT27 Python's cancellation covers an order that arrives late",
  { timeout },
  async () => {
    const bookId = await openMarket(house)
    await runPython(overtakenTrader, house.server.url, token, bookId)
    expect(await readBook(bookId)).toEqual({ accepted: [1_002, 1_003, 1_004], resting: [1_004] })
  },
)

/** The first request is held until the order behind it has ended. */
const heldTrader = `
import asyncio, json, sys, threading
from martillo import http
from martillo.api import Api

async def main():
    api = Api(sys.argv[1], sys.argv[2], timeout_s=0.1)
    sell = {"bookId": sys.argv[3], "side": "sell", "quantity": 1}
    is_sending, may_go, ask = threading.Event(), threading.Event(), http._ask

    def ask_late(request, timeout_s):
        is_sending.set()
        may_go.wait()
        return ask(request, 30)

    http._ask = ask_late
    first = asyncio.create_task(api.place_order({**sell, "number": 1, "price": 1001}))
    await asyncio.to_thread(is_sending.wait)
    cancellation = asyncio.create_task(api.cancel_order({"bookId": sys.argv[3], "number": 1}))
    [late] = await asyncio.gather(api.place_order({**sell, "number": 2, "price": 1002}), return_exceptions=True)
    may_go.set()
    await first
    print(json.dumps([late.code, await cancellation]))

asyncio.run(main())
`

test.runIf(hasPython)(
  'CLIENT80 a Python order waits only `timeout_s` for its turn',
  { timeout },
  async () => {
    const bookId = await openMarket(house)
    expect(JSON.parse(await runPython(heldTrader, house.server.url, token, bookId))).toEqual([
      'not_placed',
      { count: 1 },
    ])
    expect(await readBook(bookId)).toEqual({ accepted: [1_001], resting: [] })
  },
)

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

  const reported = new Set(trader.reports().map((report) => report.split(' ', 2).join(' ')))
  const isReported = ({ number, type }: Step): boolean =>
    reported.has(type === 'place_order' ? `${number} 0` : `cancel-${number} 4`)
  await expectNothingLost(
    steps,
    steps.map((step) => (isReported(step) ? 'done' : 'unreported')),
  )
  expect(trader.all(type.orderCancelReject)).toEqual([])
})
