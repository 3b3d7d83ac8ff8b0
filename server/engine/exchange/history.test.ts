/** What a trader learns of the past: the outcome of a retried order, and their trades. */
import { omit, range } from 'es-toolkit'
import { expect, test, vi } from 'vitest'
import type { SubjectId } from '../../../protocol/ids.ts'
import { ClusterError, reads } from '../../../state-cluster/engine.ts'
import { fundsOfTrader, openMarket } from '../../testing/market.ts'
import { ann, bob, client, house, openOneHouse } from '../../testing/one-house.ts'
import { StandingClock } from '../../testing/standing-clock.ts'

const clock = new StandingClock()
openOneHouse({ clock })

const buy = { side: 'buy', price: 1_000, quantity: 5 }
const sell = { ...buy, side: 'sell' }
const send = async (token: string, path: string, body: object) =>
  (await house.ask(path, { token, body })).body
const listTrades = async (token: string, bookId: string) =>
  (await house.ask(`/books/${bookId}/own-trades`, { token })).body['trades']

/** Adds one event to Ann's account for each number, past the server's rate limit. */
async function quote(bookId: string, numbers: readonly number[], session = 0): Promise<void> {
  const order = { type: 'place_order', subject: 'ann' as SubjectId, bookId, session } as const
  const terms = { isBuy: true, price: 1_000, quantity: fundsOfTrader, force: 'gtc' } as const
  const groupId = house.cluster.groupOf()
  await Promise.all(numbers.map((number) => house.cluster.propose(groupId, { ...order, ...terms, number })))
}

const history = [
  [{ ...buy, number: 1 }, { status: 'filled' }],
  [
    { ...buy, number: 2, quantity: fundsOfTrader },
    { status: 'refused', code: 'funds_insufficient' },
  ],
  [
    { ...buy, number: 4, timeInForce: 'ioc' },
    { status: 'cancelled', reason: 'not_filled', cancelledLots: 3 },
  ],
  [{ ...buy, number: 5, price: 900 }, { status: 'resting' }],
  [{ type: 'replace_order', number: 6, order: 5, price: 910, quantity: 5 }, { status: 'resting' }],
  [
    { type: 'replace_order', number: 7, order: 5, price: 910, quantity: fundsOfTrader },
    { status: 'refused', code: 'funds_insufficient' },
  ],
] as const
const requests = history.map(([request]) => request)
const retries = history.map(([, outcome]) => ({ repeated: true, outcome }))

async function playHistory(): Promise<string> {
  const bookId = await openMarket(house)
  await send(bob, '/orders', { bookId, ...sell, number: 1, quantity: 7 })
  await send(ann, '/orders/batch', { bookId, requests })
  return bookId
}

test('ORDER2 a retry over HTTP says what became of its order, however many events followed', async () => {
  const bookId = await playHistory()
  await quote(bookId, range(1, 200), 1)
  await quote(bookId, range(10, 5_000))

  for (const [at, request] of requests.entries()) {
    const path = 'order' in request ? '/orders/replace' : '/orders'
    expect(await send(ann, path, { bookId, ...omit(request, ['type' as never]) })).toMatchObject(
      retries[at] as object,
    )
  }
  expect(await send(ann, '/orders/batch', { bookId, requests })).toMatchObject({ answers: retries })

  await send(ann, '/orders/cancel', { bookId, number: 5 })
  const { outcome } = await send(ann, '/orders', { bookId, ...buy, number: 5, price: 900 })
  expect(outcome, 'its end is too far from its start').toEqual({ status: 'accepted' })
})

test('ORDER2 a retry over a socket says the same', async () => {
  const bookId = await playHistory()
  const socket = await client({ token: ann, binary: true })

  for (const [at, request] of requests.entries()) {
    const response = await socket.ask({ type: 'place_order', bookId, ...request })
    const { outcome } = retries[at] as (typeof retries)[number]
    expect(response).toMatchObject(
      'code' in outcome
        ? { type: 'order_rejected', code: outcome.code }
        : { type: 'order_placed', ...retries[at] },
    )
  }
  const withNew = [...requests, { ...buy, number: 8, price: 800 }]
  const { answers } = await socket.ask({ type: 'batch_orders', bookId, requests: withNew })
  expect(answers).toMatchObject([...retries, { left: 5 }])
  expect((answers as object[]).at(-1)).not.toHaveProperty('outcome')
})

test('ORDER2 a request is rejected if its number was skipped, or went to another order', async () => {
  const bookId = await playHistory()
  const silver = bookId.replace('gold', 'silver')
  await send(house.operatorToken, '/books', { id: silver, base: 'SILVER', quote: 'USD' })
  const socket = await client({ token: ann })
  const code = 'duplicate_request_differs'

  for (const other of [
    { number: 3 },
    { number: 1, bookId: silver },
    { number: 1, side: 'sell' },
    { number: 1, price: 999 },
    { number: 1, quantity: 4 },
    { number: 6, price: 910 },
  ]) {
    const order = { bookId, ...buy, ...other }
    expect(await send(ann, '/orders', order)).toMatchObject({ status: 422, code })
    expect(await socket.ask({ type: 'place_order', ...order })).toMatchObject({
      type: 'order_rejected',
      code,
    })
    expect(await socket.ask({ type: 'batch_orders', bookId, requests: [order] })).toMatchObject({
      answers: [{ code }],
    })
  }
})

test('ORDER2 a request that its client has resent gets the refusal of the first attempt', async () => {
  const body = { bookId: await playHistory(), ...requests[1] }
  const resent = await house.ask('/orders', { token: ann, body, headers: { 'idempotency-age': '5' } })
  expect(resent.body).toMatchObject({ status: 409, code: 'funds_insufficient' })
})

test('ORDER2 a batch that its client has resent gets the refusals of the first attempt', async () => {
  const body = { bookId: await playHistory(), requests }
  const resent = await house.ask('/orders/batch', { token: ann, body, headers: { 'idempotency-age': '5' } })
  expect(resent.body['answers']).toMatchObject(
    retries.map((retry) => ('code' in retry.outcome ? { code: retry.outcome.code } : retry)),
  )
})

test('ORDER7 a batch on a socket may name other books of its market only', async () => {
  const bookId = await openMarket(house)
  const socket = await client({ token: ann })
  const mixed = [{ ...buy, number: 1, bookId: await openMarket(house) }]
  expect(await socket.ask({ type: 'batch_orders', bookId, requests: mixed })).toMatchObject({
    code: 'field_invalid',
  })
})

test('ORDER7 over HTTP, a request of a batch goes to its own book, and a batch can cancel everything', async () => {
  const gold = await openMarket(house)
  const marketId = gold.replace(':gold', '')
  const silver = `${marketId}:silver`
  await send(house.operatorToken, '/books', { id: silver, base: 'GOLD', quote: 'USD' })
  await send(house.operatorToken, `/books/${silver}/phase`, { phase: 'continuous' })
  const listBooks = async () =>
    (await house.call(ann, 'showOwnAccount', { market: marketId })).orders.map(({ bookId }) => bookId)

  await send(ann, '/orders/batch', {
    bookId: gold,
    requests: [
      { ...buy, number: 1, bookId: silver },
      { ...buy, number: 2 },
    ],
  })
  expect(await listBooks()).toEqual([silver, gold])

  const requests = [
    { type: 'cancel_order', bookId: gold, number: 9 },
    { type: 'cancel_orders', marketId, upTo: 2 },
  ]
  expect(await send(ann, '/orders/batch', { requests, withProblems: true })).toEqual({
    answers: [{ code: 'order_not_found' }, { count: 2 }],
    problems: [await send(ann, '/orders/cancel', { bookId: gold, number: 9 })],
  })

  for (const stray of [{}, { bookId: await openMarket(house) }]) {
    const refused = [
      { ...buy, number: 3, bookId: gold },
      { ...buy, number: 4, ...stray },
    ]
    expect(await send(ann, '/orders/batch', { requests: refused })).toMatchObject({ code: 'field_invalid' })
  }
  expect(await listBooks()).toEqual([])
})

test('ORDER10 a resent cancellation says whether its order was cancelled or has traded', async () => {
  const bookId = await openMarket(house)
  await send(ann, '/orders/batch', { bookId, requests: [1, 2].map((number) => ({ ...buy, number })) })
  await send(bob, '/orders', { bookId, ...sell, number: 1 })
  await send(ann, '/orders/cancel', { bookId, number: 2 })

  const socket = await client({ token: ann })
  const requests = [1, 2, 3].map((number) => ({ type: 'cancel_order', bookId, number }))
  const expected = [{ code: 'order_not_found' }, { count: 1 }, { code: 'outcome_unknown' }]
  const resend = async (path: string, body: object) =>
    (await house.ask(path, { token: ann, body, headers: { 'idempotency-age': '5' } })).body

  expect(await Promise.all(requests.map((body) => resend('/orders/cancel', body)))).toMatchObject(expected)
  expect(await resend('/orders/batch', { requests })).toEqual({ answers: expected })
  for (const [at, request] of requests.entries())
    expect(await socket.ask({ ...request, ageMs: 5 })).toMatchObject(expected[at] as object)
  expect(await socket.ask({ type: 'batch_orders', bookId, requests, ageMs: 5 })).toMatchObject({
    answers: expected,
  })
  expect(await send(ann, '/orders/cancel', { bookId, number: 2 })).toMatchObject({ code: 'order_not_found' })
})

test('ORDER2 the outcome is unknown if it cannot be read', async () => {
  const bookId = await playHistory()
  const socket = await client({ token: ann })
  const unknown = { orderId: 0, left: 0, repeated: true, outcome: { status: 'unknown' } }

  const read = house.cluster.read.bind(house.cluster)
  vi.spyOn(house.cluster, 'read').mockImplementation((wanted, args) =>
    wanted.code === reads.orderOutcomes.code
      ? Promise.reject(new ClusterError('unsupported', 'an older node'))
      : read(wanted, args),
  )
  expect(await send(ann, '/orders', { bookId, ...buy, number: 1 })).toEqual(unknown)
  expect(await socket.ask({ type: 'place_order', bookId, ...buy, number: 1 })).toMatchObject({
    code: 'outcome_unknown',
    final: true,
  })
})

test('TRADER6 trades are listed with their sides, however many other events lie between them', async () => {
  const bookId = await openMarket(house)
  expect(await listTrades(bob, bookId)).toEqual([])

  await send(ann, '/orders', { bookId, ...sell, number: 1 })
  await quote(bookId, range(1, 600), 1)
  await send(bob, '/orders', { bookId, ...buy, number: 1 })
  await quote(bookId, range(2, 5_000))
  const sold = { ...sell, number: 1, fee: 0, isMaker: true, isLater: true }
  expect(await listTrades(ann, bookId)).toMatchObject([sold])

  await send(bob, '/orders', { bookId, ...sell, number: 2 })
  await send(ann, '/orders', { bookId, ...buy, number: 5_000 })
  const bought = { ...buy, fee: 5, isMaker: false, isLater: false }
  expect(await listTrades(ann, bookId)).toMatchObject([{ ...bought, number: 5_000 }, sold])
  expect(await listTrades(bob, bookId)).toMatchObject([{ ...sold, number: 2 }, bought])
})

test('TRADER6 the list has the last 50 trades, and a call auction makes both sides trade later', async () => {
  const bookId = await openMarket(house)
  const changePhase = (phase: string) => send(house.operatorToken, `/books/${bookId}/phase`, { phase })
  await changePhase('closing_auction')
  const offers = range(1, 61).map((number) => ({ ...sell, number, quantity: 1 }))
  await send(ann, '/orders/batch', { bookId, requests: offers })
  await send(bob, '/orders', { bookId, ...buy, number: 1, quantity: 60 })
  clock.advance(1_000)
  await changePhase('closed')

  const latest = range(60, 10, -1)
  expect(await listTrades(ann, bookId)).toMatchObject(latest.map((number) => ({ side: 'sell', number })))
  expect(await listTrades(bob, bookId)).toMatchObject(latest.map(() => ({ side: 'buy', isLater: true })))
})
