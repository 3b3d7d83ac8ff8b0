/** Tests orders over HTTP against a scripted server: what leaves together, what is given up, and the numbers of `placeOrder`. */
import { expect, it, vi } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { RequestId } from '../../../protocol/ids.ts'
import { HouseHttp } from '../http/http.ts'
import { placeOrder } from './place-order.ts'

interface Sent {
  readonly path: string
  readonly body: { readonly number?: number; readonly requests?: readonly { readonly number?: number }[] }
  readonly headers: Readonly<Record<string, string>>
  answer(body: object, status?: number, headers?: Record<string, string>): void
  lose(): void
}

function open(unreachableRepeatsMax = 0) {
  const clock = new ManualClock()
  const sent: Sent[] = []
  const http = new HouseHttp({
    url: 'http://a.test',
    clock,
    random: () => 0,
    newId: () => 'key' as RequestId,
    timeoutMs: 1_000,
    unreachableRepeatsMax,
    fetch: (url, { body = '{}', headers }) =>
      new Promise((resolve, reject) => {
        sent.push({
          path: new URL(url).pathname,
          body: JSON.parse(body as string),
          headers,
          answer: (value, status = 200, headers = {}) =>
            resolve(new Response(JSON.stringify(value), { status, headers })),
          lose: () => reject(new Error('lost')),
        })
      }),
  })

  const next = (): Promise<Sent> => vi.waitUntil(() => sent.shift(), { interval: 1 })
  const tell = (call: Promise<unknown>): Promise<unknown> => call.catch((error) => error.code)
  const sell = (number: number, bookId = 'm:gold') =>
    tell(http.order('/orders', { ...order, bookId, number }))
  const cancelAll = (upTo = 1_000) => tell(http.order('/orders/cancel-all', { marketId: 'm', upTo }))
  return { cancelAll, clock, http, next, sell, sent, tell }
}

const order = { bookId: 'm:gold', side: 'sell' }
const placed = { orderId: 1, left: 5 }
const problem = (code: string, status: number, detail?: string) => ({
  type: '',
  title: code,
  status,
  code,
  detail,
})
const taken = problem('duplicate_request_differs', 422)
const listNumbers = ({ body }: Sent) => (body.requests ?? [body]).map(({ number }) => number)

it('CLIENT27 whatever waits leaves together, and each caller gets their own outcome', async () => {
  const { cancelAll, http, next, sell } = open()
  const batch = { bookId: 'm:tin', requests: [{ number: 3 }, { number: 4 }] }
  const told = Promise.all([sell(1), sell(2, 'm:silver'), http.batch(batch), cancelAll()])
  ;(await next()).answer(placed)

  const merged = await next()
  expect(merged.body).toEqual({
    withProblems: true,
    requests: [
      { type: 'place_order', bookId: 'm:silver', side: 'sell', number: 2 },
      { bookId: 'm:tin', number: 3 },
      { bookId: 'm:tin', number: 4 },
      { type: 'cancel_orders', marketId: 'm', upTo: 1_000, requestKey: 'key/0' },
    ],
  })
  const refused = { code: 'would_take' }
  merged.answer({ answers: [refused, placed, refused, { count: 2 }], problems: [problem('would_take', 409)] })
  expect(await told).toEqual([placed, 'would_take', { answers: [placed, refused] }, { count: 2 }])
})

it("CLIENT27 a caller's batch is never split", async () => {
  const { cancelAll, http, next, sell } = open()
  const listFrom = (first: number) => Array.from({ length: 60 }, (_, at) => ({ number: first + at }))
  void Promise.all([
    sell(1),
    ...[10, 100].map((first) => http.batch({ bookId: 'm:gold', requests: listFrom(first) })),
  ])
  void Promise.all([cancelAll(), sell(200)])

  for (const count of [1, 60, 61, 1]) {
    const request = await next()
    expect(listNumbers(request)).toHaveLength(count)
    request.answer({ answers: Array(count).fill(placed) })
  }
})

it('CLIENT27 a cancel-all leaves as it was called, and the orders that it covers wait for its response', async () => {
  const { cancelAll, next, sell } = open()
  void Promise.all([sell(1), cancelAll(), sell(2), cancelAll(2), sell(3), cancelAll(), sell(4)])
  ;(await next()).answer(placed)

  const alone = await next()
  expect(alone.body).toEqual({ marketId: 'm', upTo: 1_000 })
  alone.answer({ count: 9 })

  const merged = await next()
  expect(merged.body.requests).toMatchObject([{ number: 2 }, { upTo: 2 }, { number: 3 }, { upTo: 1_000 }])
  merged.answer({ answers: [placed, { count: 1 }, placed, { count: 1 }] })
  expect(listNumbers(await next())).toEqual([4])
})

it('CLIENT26 an order behind a cancel-all gets the next number without another read', async () => {
  const { cancelAll, http, next } = open()
  void Promise.all([placeOrder(http, order), cancelAll(), placeOrder(http, order)])
  ;(await next()).answer({ numbers: [7] })

  const first = await next()
  expect(first.body.requests).toMatchObject([{ number: 8 }, { upTo: 1_000 }])
  first.answer({ answers: [placed, { count: 1 }] })
  expect(listNumbers(await next())).toEqual([9])
})

it('CLIENT26 an order takes no number beyond a cancellation that has had its turn', async () => {
  const { cancelAll, http, next, tell } = open()
  const told = tell(placeOrder(http, order))
  void cancelAll(8)
  ;(await next()).answer({ numbers: [7] })

  const merged = await next()
  expect(listNumbers(merged)).toEqual([8, undefined])
  merged.answer(problem('overloaded', 503), 503)
  ;(await next()).answer(taken, 422)
  expect(await told).toBe(taken.code)
})

it.each([problem('field_invalid', 400), problem('overloaded', 503)])(
  'CLIENT27 a batch that gets $code is halved, and drops no order',
  async (refusal) => {
    const { next, sell } = open()
    const told = Promise.all([1, 2, 3].map((number) => sell(number)))
    ;(await next()).answer(placed)
    ;(await next()).answer(refusal, refusal.status)
    ;(await next()).answer(problem('field_invalid', 400), 400)
    ;(await next()).answer(placed)
    expect(await told).toEqual([placed, 'field_invalid', placed])
  },
)

it('CLIENT27 a batch for several books names none of its own, and says why an older server refuses it', async () => {
  const { http, next } = open()
  const told = http.batch({ bookId: 'm:gold', requests: [{ number: 1 }, { number: 2, bookId: 'm:silver' }] })
  const request = await next()
  expect(request.body).toEqual({
    requests: [
      { number: 1, bookId: 'm:gold' },
      { number: 2, bookId: 'm:silver' },
    ],
  })
  request.answer(problem('field_invalid', 400, 'bookId is required'), 400)
  await expect(told).rejects.toThrow('too old')
})

it('CLIENT80 an order that has waited for `timeoutMs` is not placed, but a cancellation is still sent', async () => {
  const { cancelAll, clock, next, sell } = open()
  const told = Promise.all([sell(1), sell(2), cancelAll()])
  ;(await next()).answer(problem('unavailable', 503), 503)
  await vi.waitUntil(() => clock.advance(100) ?? clock.monotonicMs() >= 1_000, { interval: 1 })
  ;(await next()).answer(placed)
  ;(await next()).answer({ count: 1 })
  expect(await told).toEqual([placed, 'not_placed', { count: 1 }])
})

it('CLIENT80 the orders behind a request without a response are not placed', async () => {
  const { cancelAll, http, next, sell, tell } = open()
  const told = Promise.all([sell(1), sell(2), tell(placeOrder(http, order)), cancelAll()])
  ;(await next()).lose()

  const cancellation = await next()
  expect(cancellation.path).toBe('/orders/cancel-all')
  cancellation.answer({ count: 0 })
  expect(await told).toEqual(['unreachable', 'not_placed', 'not_placed', { count: 0 }])
})

it('CLIENT80 on a silent line, an order is not sent again after twice `timeoutMs`, but its cancellation is', async () => {
  const { cancelAll, clock, next, sell, sent } = open(3)
  const told = Promise.all([sell(1), sell(2), cancelAll()])
  ;(await next()).answer(placed)

  const attempts = [await next()]
  while (attempts.length < 3) {
    await vi.waitUntil(() => clock.advance(50) ?? sent.length > 0, { interval: 1 })
    attempts.push(await next())
  }
  expect(attempts.map(({ path }) => path)).toEqual(['/orders/batch', '/orders/batch', '/orders/cancel-all'])
  attempts[2]?.answer({ count: 1 })
  expect(await told).toEqual([placed, 'outcome_unknown', { count: 1 }])
})

it.each([problem('rate_limited', 429), problem('overloaded', 503)])(
  'CLIENT80 an order is not sent again after $code once it is twice `timeoutMs` old, and later requests still are',
  async (busy) => {
    const { cancelAll, clock, http, next, sell, tell } = open()
    const old = tell(placeOrder(http, order, async () => undefined))
    ;(await next()).answer({ numbers: [0] })
    const first = await next()
    const setTimer = vi.spyOn(clock, 'setTimer')
    first.answer(busy, busy.status, { 'retry-after': '2' })
    await vi.waitUntil(() => setTimer.mock.calls.some(([ms]) => ms === 2_000), { interval: 1 })

    clock.advance(1_900)
    const later = Promise.all([sell(2), cancelAll()])
    clock.advance(100)
    const request = await next()
    expect(listNumbers(request)).toEqual([2, undefined])
    request.answer({ answers: [placed, { count: 1 }] })
    expect([await old, await later]).toEqual(['not_placed', [placed, { count: 1 }]])
  },
)

it('CLIENT27 an order whose retry is turned away is not reported as refused', async () => {
  const { http, next, sell, tell } = open()
  const expired = problem('token_invalid', 401)
  const told = tell(placeOrder(http, order, async () => undefined))
  ;(await next()).answer({ numbers: [7] })
  ;(await next()).lose()
  ;(await next()).answer(expired, 401)
  expect(await told).toBe('outcome_unknown')

  const first = sell(9)
  ;(await next()).answer(expired, 401)
  expect(await first).toBe('token_invalid')
})

it("CLIENT26 concurrent orders get their session's next numbers, and a cancellation does not overtake them", async () => {
  const { http, next } = open()
  const inSession = { ...order, session: 1 }
  const told = Promise.all([placeOrder(http, inSession), placeOrder(http, inSession)])
  void http.order('/orders/cancel-all', { marketId: 'm', session: 1, upTo: 1_000 })
  ;(await next()).answer({ numbers: [50, 7] })

  const merged = await next()
  expect(listNumbers(merged)).toEqual([8, 9, undefined])
  merged.answer({ answers: [placed, placed, { count: 2 }] })
  expect((await told).map(({ number }) => number)).toEqual([8, 9])
})

it('CLIENT26 an order keeps its number and its turn until there is a response', async () => {
  const { cancelAll, http, next } = open()
  const onSilence = vi.fn(async () => undefined)
  const told = placeOrder(http, order, onSilence)
  ;(await next()).answer({ numbers: [7] })
  const first = await next()
  void cancelAll()
  first.lose()

  const retry = await next()
  expect([listNumbers(retry), retry.headers['idempotency-age']]).toEqual([[8, undefined], '1'])
  retry.answer({ answers: [{ ...placed, repeated: true }, { count: 1 }] })
  expect(await told).toEqual({ number: 8, answer: { ...placed, repeated: true } })
  expect(onSilence).toHaveBeenCalledOnce()
})

it('CLIENT26 an order takes the next number if another client has used its own', async () => {
  const { http, next } = open()
  const told = placeOrder(http, order)
  ;(await next()).answer({ numbers: [7] })
  ;(await next()).answer(taken, 422)
  ;(await next()).answer({ numbers: [8] })
  ;(await next()).answer(placed)
  expect((await told).number).toBe(9)
})

it('CLIENT26 it takes no other number once a later call has cancelled everything', async () => {
  const { cancelAll, http, next, tell } = open()
  const told = Promise.all([tell(placeOrder(http, order)), cancelAll()])
  ;(await next()).answer({ numbers: [7] })
  ;(await next()).answer({ answers: [{ code: taken.code }, { count: 0 }], problems: [taken] })
  expect(await told).toEqual([taken.code, { count: 0 }])
})

it('CLIENT26 a first attempt whose number is used is not reported as placed', async () => {
  const { http, next, tell } = open()
  const told = tell(placeOrder(http, order))
  ;(await next()).answer({ numbers: [7] })
  ;(await next()).answer({ ...placed, repeated: true })
  expect(await told).toBe('outcome_unknown')
})
