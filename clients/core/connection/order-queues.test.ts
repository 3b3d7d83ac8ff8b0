/** Tests what a session sends for a trader: merged frames, and orders under cancel on disconnect. */
import { expect, it } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { Session } from '../session.ts'
import type { OrderRequest } from '../session-types.ts'
import { FakeTransport } from '../testing/fake-transport.ts'

const named = { bookId: 'm:gold', session: 0 }
const terms = { type: 'place_order', side: 'sell', quantity: 1, price: 5 } as const
const sell = (number: number): OrderRequest => ({ ...terms, ...named, number })
const protect = { type: 'open_session', marketId: 'm', session: 0 } as const
const placed = { orderId: 1, left: 1 }

function open() {
  const clock = new ManualClock()
  const transport = new FakeTransport()
  const session = new Session({ url: 'http://a.test', transport, clock, random: () => 0, newId: () => 'r' })

  function greet(): void {
    transport.last.accept()
    transport.last.push({
      type: 'hello',
      version: 1,
      sessionId: 's',
      serverTime: 0,
      heartbeatMs: 60_000,
    })
  }
  function reconnect(): void {
    transport.last.drop()
    clock.advance(1_000)
    greet()
  }
  function confirmProtection(): void {
    const replyTo = transport.last.sentOf('open_session').at(-1)?.id ?? 0
    transport.last.push({ type: 'session_opened', replyTo, marketId: 'm', session: 0, last: 0 })
  }
  const trade = (request: OrderRequest) => session.trade(request).catch((error) => error.code)

  greet()
  return { confirmProtection, reconnect, trade, transport }
}

it('CLIENT27 batches and a cancel-all share a frame, and each caller gets their own outcome', async () => {
  const { trade, transport } = open()
  const requests = [2, 3].map((number) => ({ ...terms, number }))
  const told = Promise.all([
    trade(sell(1)),
    trade({ type: 'batch_orders', bookId: 'm:tin', session: 0, requests }),
    trade({ type: 'cancel_orders', marketId: 'm', session: 0, upTo: 3 }),
    trade(sell(4)),
  ])
  const socket = transport.last
  socket.push({
    type: 'order_rejected',
    replyTo: socket.sentOf('place_order')[0]?.id ?? 0,
    code: 'would_take',
  })

  const [merged] = socket.sentOf('batch_orders')
  expect(merged?.requests.map(({ bookId, type }) => [type, bookId])).toEqual([
    ['place_order', undefined],
    ['place_order', undefined],
    ['cancel_orders', undefined],
    ['place_order', 'm:gold'],
  ])
  const answers = [placed, { code: 'would_take' } as const, { count: 1 }, placed]
  const ignoredFields = ['requests.1.prize', 'requests.3.colour']
  socket.push({
    type: 'orders_batched',
    replyTo: merged?.id ?? 0,
    bookId: 'm:tin',
    session: 0,
    answers,
    ignoredFields,
  })

  expect((await told).slice(1)).toMatchObject([
    {
      type: 'orders_batched',
      bookId: 'm:tin',
      answers: answers.slice(0, 2),
      ignoredFields: ['requests.1.prize'],
    },
    { type: 'orders_cancelled', count: 1 },
    { type: 'order_placed', bookId: 'm:gold', number: 4, ignoredFields: ['colour'] },
  ])
})

it('CLIENT27 a cancel-all leaves as it was called, and the orders that it covers wait for its response', () => {
  const { reconnect, trade, transport } = open()
  const cancelAll = { type: 'cancel_orders', marketId: 'm', session: 0, upTo: 1_000 } as const
  void trade(sell(1))
  void trade(cancelAll)
  void trade(sell(5))
  const replyTo = transport.last.sentOf('place_order')[0]?.id ?? 0
  transport.last.push({ type: 'order_placed', replyTo, ...named, number: 1, ...placed })
  const [first] = transport.last.sentOf('cancel_orders')
  expect(first).toMatchObject({ ...cancelAll, requestKey: expect.any(String) })

  reconnect()
  const resent = transport.last.sentOf('cancel_orders')
  expect(resent).toMatchObject([{ ...cancelAll, requestKey: first?.requestKey }])
  expect(transport.last.sentOf('place_order')).toEqual([])

  transport.last.push({ type: 'orders_cancelled', replyTo: resent[0]?.id ?? 0, count: 1 })
  expect(transport.last.sentOf('place_order')).toMatchObject([{ number: 5 }])
})

it('CLIENT81 no order of a protected session goes on another socket before `open_session`', async () => {
  const { confirmProtection, reconnect, trade, transport } = open()
  void trade(protect)
  confirmProtection()

  for (const first of [1, 11]) {
    const told = Promise.all([trade(sell(first)), trade(sell(first + 1))])
    void trade({ type: 'cancel_order', ...named, number: first })
    reconnect()
    expect([...(await told), await trade(sell(first + 2))]).toEqual([
      'outcome_unknown',
      'session_ended',
      'session_ended',
    ])

    const socket = transport.last
    socket.push({ type: 'orders_cancelled', replyTo: socket.sentOf('cancel_order')[0]?.id ?? 0, count: 1 })
    void Promise.all([trade(protect), trade(sell(first + 3))])
    expect([...socket.sentOf('place_order'), ...socket.sentOf('batch_orders')]).toEqual([])

    confirmProtection()
    const [order] = socket.sentOf('place_order')
    expect(order?.number).toBe(first + 3)
    socket.push({ type: 'order_rejected', replyTo: order?.id ?? 0, code: 'would_take' })
  }
})

it('CLIENT81 orders behind a refused `open_session` are not sent, and other sessions go on', async () => {
  const { trade, transport } = open()
  const told = Promise.all([trade(protect), trade(sell(1))])
  void trade({ ...terms, ...named, session: 1, number: 7 })
  const socket = transport.last
  socket.push({
    type: 'order_rejected',
    replyTo: socket.sentOf('open_session')[0]?.id ?? 0,
    code: 'stale_epoch',
  })

  expect(await told).toMatchObject([{ code: 'stale_epoch' }, 'session_ended'])
  expect(socket.sentOf('place_order')).toMatchObject([{ session: 1, number: 7 }])
})
