/** The exchange as traders have it: over HTTP and WebSockets, with market data, accounts, and what ends with a socket. */
import { describe, expect, test } from 'vitest'
import { Random } from '../../../lib/runtime/random.ts'
import type { BookEvent } from '../../../protocol/exchange/exchange.ts'
import type { OrdersBody, RestingOrder } from '../../../protocol/exchange/exchange-answers.ts'
import { LevelBook, OrderBook } from '../../../protocol/exchange/order-book.ts'
import { openMarket } from '../../testing/market.ts'
import { ann, bob, client, house, openOneHouse } from '../../testing/one-house.ts'
import { eventually, type Frame, type TestClient } from '../../testing/test-server.ts'

openOneHouse()

const openBook = (terms?: Readonly<Record<string, unknown>>): Promise<string> => openMarket(house, terms)
const marketOf = (bookId: string): string => bookId.slice(0, bookId.indexOf(':'))
const order = (bookId: string, number: number, side: 'buy' | 'sell', price: number, quantity = 1) => {
  return { type: 'place_order', bookId, number, side, price, quantity }
}
const eventsOf = (one: TestClient, bookId: string): readonly Record<string, unknown>[] =>
  one.all('stream_event').flatMap(({ event }) => {
    const given = event as Record<string, unknown>
    return given['bookId'] === bookId ? [given] : []
  })

describe('the exchange', () => {
  test('TRADER2 both sides of a trade learn of it at once, and neither learns who the other is', async () => {
    const bookId = await openBook()
    const one = await client({ token: ann })
    const other = await client({ token: bob, binary: true })
    for (const trader of [one, other]) await trader.ask({ type: 'subscribe_stream', stream: 'account' })
    const rests = await one.ask(order(bookId, 1, 'sell', 1_000, 5))
    expect(rests).toMatchObject({ type: 'order_placed', number: 1, left: 5 })
    expect(await other.ask(order(bookId, 1, 'buy', 1_010, 3))).toMatchObject({
      type: 'order_placed',
      left: 0,
    })
    for (const [trader, isMaker, fee] of [
      [one, true, 0],
      [other, false, 3],
    ] as const) {
      await trader.until(() => eventsOf(trader, bookId).length === 2, 'both events')
      const [accepted, filled] = eventsOf(trader, bookId)
      expect(accepted).toMatchObject({ type: 'order_accepted', number: 1 })
      expect(filled).toMatchObject({ type: 'order_filled', price: 1_000, quantity: 3, isMaker, fee })
    }
    expect(JSON.stringify(one.frames)).not.toContain('bob')
    expect(JSON.stringify(other.frames)).not.toContain('ann')
  })

  test('ORDER1, ORDER2 a repeat over HTTP or another socket is answered by what rests', async () => {
    const bookId = await openBook()
    const body = { bookId, number: 4, side: 'buy', price: 900, quantity: 2 }
    const first = await house.ask('/orders', { token: ann, body })
    expect(first.status, first.text).toBe(200)
    expect(first.body).toEqual({ orderId: expect.any(Number), left: 2 })
    expect((await house.ask('/orders', { token: ann, body })).body).toEqual({
      ...first.body,
      repeated: true,
      outcome: { status: 'resting' },
    })
    const socket = await client({ token: ann })
    expect(await socket.ask({ type: 'place_order', ...body })).toMatchObject({ repeated: true, left: 2 })
    expect(
      await socket.ask({ type: 'replace_order', ...body, number: 5, order: 4, price: 910 }),
    ).toMatchObject({
      type: 'order_placed',
      left: 2,
    })
    expect((await house.ask('/orders/cancel', { token: ann, body: { bookId, number: 4 } })).body).toEqual({
      count: 1,
    })
    expect(await socket.ask({ type: 'cancel_order', bookId, number: 4 })).toMatchObject({
      type: 'order_rejected',
      code: 'order_not_found',
    })
    const poor = { ...body, number: 6, quantity: 2_000_000 }
    expect((await house.ask('/orders', { token: ann, body: poor })).body).toMatchObject({
      status: 409,
      code: 'funds_insufficient',
    })
  })

  test('ORDER7 a batch has an answer for each request, over both ways, and a repeat does nothing', async () => {
    const bookId = await openBook()
    const requests = [
      { number: 1, side: 'sell', price: 1_000, quantity: 5 },
      { number: 2, side: 'buy', price: 900, quantity: 2, stopPrice: null },
      { number: 3, side: 'buy', price: 1_000, quantity: 1, postOnly: true },
      { type: 'replace_order', number: 4, order: 2, price: 901, quantity: 3 },
      { type: 'cancel_order', number: 1 },
      { type: 'cancel_order', number: 1 },
    ]
    const trader = await client({ token: ann })
    const done = await trader.ask({ type: 'batch_orders', bookId, requests })
    expect(done).toMatchObject({ type: 'orders_batched', bookId, session: 0 })
    expect(done['answers']).toEqual([
      { orderId: expect.any(Number), left: 5 },
      { orderId: expect.any(Number), left: 2 },
      { code: 'would_take' },
      { orderId: expect.any(Number), left: 3 },
      { count: 1 },
      { code: 'order_not_found' },
    ])
    const again = await house.ask('/orders/batch', { token: ann, body: { bookId, requests } })
    expect(again.status, again.text).toBe(200)
    expect(again.body['answers']).toMatchObject([
      { left: 0, repeated: true },
      { left: 3, repeated: true },
      { left: 0, repeated: true },
      { left: 3, repeated: true },
      { code: 'order_not_found' },
      { code: 'order_not_found' },
    ])
    const events = (await house.ask('/streams/account?limit=1000', { token: ann })).body['events']
    const own = (events as { event: Record<string, unknown> }[]).filter(
      ({ event }) => event['bookId'] === bookId,
    )
    expect(new Set(own.map(({ event }) => event['serverTime'])).size).toBe(1)
  })

  test('ORDER7 anything but a batch is refused whole, and says why', async () => {
    const bookId = await openBook()
    const trader = await client({ token: ann })
    const of = (...numbers: number[]) =>
      numbers.map((number) => ({ number, side: 'buy', price: 900, quantity: 1 }))
    const refused = async (requests: unknown): Promise<unknown> => {
      const answer = await trader.ask({ type: 'batch_orders', bookId, requests })
      expect(answer).toMatchObject({ type: 'error', code: 'field_invalid' })
      const byHttp = await house.ask('/orders/batch', { token: ann, body: { bookId, requests } })
      expect(byHttp.body['code']).toBe('field_invalid')
      return answer['message']
    }
    expect(await refused([])).toContain('1 to 100')
    expect(await refused(of(...Array.from({ length: 101 }, (_, at) => at + 1)))).toContain('1 to 100')
    expect(await refused(of(1, 3, 3))).toContain('ascending order')
    expect(await refused([{ type: 'open_session', number: 1 }])).toContain('cancel_order')
    expect(await refused([...of(1), { number: 2, side: 'buy', quantity: 0 }])).toContain('quantity')
    const account = await house.ask(`/accounts/${marketOf(bookId)}`, { token: ann })
    expect(account.body).toMatchObject({ numbers: [], orders: [] })
    const whole = of(...Array.from({ length: 100 }, (_, at) => at + 1))
    const taken = await trader.ask({ type: 'batch_orders', bookId, requests: whole })
    expect(taken['answers']).toHaveLength(100)
  })

  test('ORDER7 a batch whose connection ends at once is there whole, and one that was cut off is not', async () => {
    const bookId = await openBook()
    const numbers = async (): Promise<unknown> =>
      (await house.ask(`/accounts/${marketOf(bookId)}`, { token: ann })).body['numbers']
    const requests = Array.from({ length: 50 }, (_, at) => ({
      number: at + 1,
      side: 'buy',
      price: 900,
      quantity: 1,
    }))
    const trader = await client({ token: ann })
    trader.send({ type: 'batch_orders', id: 1, bookId, requests })
    trader.socket.close()
    await eventually(async () => String(await numbers()) === '50')
    const other = await client({ token: ann })
    const text = JSON.stringify({
      type: 'batch_orders',
      id: 1,
      bookId,
      requests: [{ ...requests[0], number: 51 }],
    })
    // The first fragment of a message whose end never comes.
    other.socket.send(text.slice(0, -10), { fin: false })
    other.terminate()
    const last = await client({ token: ann })
    expect(await last.ask({ type: 'cancel_order', bookId, number: 50 })).toMatchObject({ count: 1 })
    expect(await numbers()).toEqual([50])
  })

  test('FUNDS2 an account is read by its trader and by operators, and by nobody else', async () => {
    const bookId = await openBook()
    const path = `/accounts/${marketOf(bookId)}`
    await house.ask('/orders', {
      token: ann,
      body: { bookId, number: 1, side: 'buy', price: 900, quantity: 2 },
    })
    const own = await house.ask(path, { token: ann })
    expect(own.body).toMatchObject({
      subject: 'ann',
      numbers: [1],
      balances: [
        { asset: 'GOLD', available: 10_000_000, held: 0 },
        { asset: 'USD', available: 10_000_000 - 1_801, held: 1_801 },
      ],
      orders: [{ bookId, number: 1, side: 'buy', price: 900, quantity: 2, left: 2, timeInForce: 'gtc' }],
    })
    expect((await house.ask(`${path}/ann`, { token: house.operatorToken })).body).toEqual(own.body)
    expect((await house.ask(`${path}/ann`, { token: bob })).body['code']).toBe('role_missing')
    expect((await house.ask(path)).body['code']).toBe('token_missing')
    expect((await house.ask('/accounts/none', { token: ann })).body['code']).toBe('account_not_found')
    const stranger = await client()
    expect(await stranger.ask(order(bookId, 1, 'buy', 900))).toMatchObject({ code: 'not_a_bidder' })
  })

  test('ORDER5 what a session has placed ends with its socket, and nothing else', async () => {
    const bookId = await openBook()
    const marketId = marketOf(bookId)
    const resting = async (): Promise<readonly number[]> => {
      const { body } = await house.ask(`/accounts/${marketId}`, { token: ann })
      return (body['orders'] as { number: number }[]).map(({ number }) => number)
    }
    await eventually(() => house.server.load().epochs.length > 0)
    const first = await client({ token: ann })
    await first.ask(order(bookId, 1, 'buy', 900))
    expect(await first.ask({ type: 'open_session', marketId })).toMatchObject({
      type: 'session_opened',
      last: 1,
    })
    await first.ask(order(bookId, 2, 'buy', 901))
    const second = await client({ token: ann })
    await second.ask({ type: 'open_session', marketId, session: 1 })
    await second.ask({ ...order(bookId, 1, 'buy', 902), session: 1 })
    expect(await resting()).toEqual([1, 2, 1])
    first.terminate()
    await eventually(async () => (await resting()).length === 2)
    expect(await resting()).toEqual([1, 1])
    second.terminate()
    await eventually(async () => (await resting()).length === 1)
  })

  test('TRADER1, TRADER3, TRADER4 all depths and all orders agree with the book, and every checksum is right', async () => {
    const bookId = await openBook()
    const random = new Random(7)
    const trader = await client({ token: ann })
    const other = await client({ token: bob })
    let number = 0
    const trade = (): Promise<Frame> => {
      number++
      const price = 1_000 + random.below(300) - 150
      const who = random.chance(0.5) ? trader : other
      if (random.chance(0.3))
        return who.ask({ type: 'cancel_order', bookId, number: 1 + random.below(number) })
      return who.ask(order(bookId, number, random.chance(0.5) ? 'buy' : 'sell', price, 1 + random.below(9)))
    }
    for (let at = 0; at < 100; at++) await trade()

    const watchers = await Promise.all(
      [1, 10, 100].map(async (depth) => {
        const watcher = await client({ binary: depth === 10 })
        expect(await watcher.ask({ type: 'subscribe_book', bookId, depth })).toMatchObject({ depth })
        return { depth, watcher }
      }),
    )
    const first = await client()
    const page = (await house.ask(`/books/${bookId}/orders?limit=20`)).body as unknown as OrdersBody
    await first.ask({ type: 'subscribe_stream', stream: `book/${bookId}`, since: page.cursor })
    const whole = new OrderBook()
    whole.add(page, false)
    for (let { next } = page; next !== undefined;) {
      await Promise.all([trade(), trade()])
      const later = (await house.ask(`/books/${bookId}/orders?limit=20&after=${next}`))
        .body as unknown as OrdersBody
      whole.add(later, later.next === undefined)
      next = later.next
    }
    for (let at = 0; at < 250; at++) await trade()

    const { body } = await house.ask(`/books/${bookId}?depth=100`)
    const { asks, bids, seq } = body as { asks: [number, number][]; bids: [number, number][]; seq: number }
    expect(asks.length + bids.length).toBeGreaterThan(20)
    for (const { depth, watcher } of watchers) {
      const book = new LevelBook()
      let checked = 0
      const frames = () =>
        watcher.frames.filter(({ type }) => type === 'book_snapshot' || type === 'book_changed')
      const isThere = (): boolean => {
        for (const frame of frames().splice(checked)) {
          expect(book.take(frame as never)).toBe(true)
          checked++
        }
        return (
          String(book.bids) === String(bids.slice(0, depth)) &&
          String(book.asks) === String(asks.slice(0, depth))
        )
      }
      await watcher.until(isThere, `the levels to depth ${depth}`)
      if (depth === 100) expect(frames().filter((frame) => 'checksum' in frame).length).toBeGreaterThan(1)
    }
    await first.until(
      () => first.all('stream_event').some(({ event }) => (event as BookEvent).seq === seq),
      'the last',
    )
    for (const { event } of first.all('stream_event')) expect(whole.see(event as BookEvent)).toBe(true)
    expect(whole.isReady).toBe(true)
    expect([whole.levels('buy', 100), whole.levels('sell', 100), whole.seq]).toEqual([bids, asks, seq])
    const resting = (await house.ask(`/books/${bookId}/orders?limit=1000`)).body['orders'] as RestingOrder[]
    expect(resting.reduce((sum, { quantity }) => sum + quantity, 0)).toBe(
      [...bids, ...asks].reduce((sum, [, quantity]) => sum + quantity, 0),
    )
  })

  test('MARKET1, PHASE5 operators run a market, and say what is wrong with it', async () => {
    const bookId = await openBook()
    const token = house.operatorToken
    const code = async (path: string, body: object, by = token): Promise<unknown> =>
      (await house.ask(path, { token: by, body })).body['code']
    expect(await code('/markets', { id: 'x', feesTo: 'house' }, ann)).toBe('role_missing')
    expect(await code('/markets', { id: marketOf(bookId), feesTo: 'ann' })).toBe('exists_already')
    expect(await code('/books', { id: 'none:gold', base: 'GOLD', quote: 'USD' })).toBe('market_not_found')
    expect(await code('/books', { id: bookId, base: 'GOLD', quote: 'USD', tick: 0 })).toBe('field_invalid')
    expect(await code(`/books/${bookId}/phase`, { phase: 'uncrossing' })).toBe('field_invalid')
    const plan = [{ at: 4_000_000_000_000, phase: 'closed' }]
    expect(await code(`/books/${bookId}/plan`, { plan })).toBeUndefined()
    const all = (await house.ask('/markets')).body['markets'] as { id: string; books: object[] }[]
    const own = all.find(({ id }) => id === marketOf(bookId))
    expect(own).toMatchObject({ assets: ['GOLD', 'USD'], books: [{ id: bookId, phase: 'continuous', plan }] })
    expect((await house.ask('/books/none')).body['code']).toBe('book_not_found')
    const watcher = await client()
    expect(await watcher.ask({ type: 'subscribe_book', bookId: 'none' })).toMatchObject({
      code: 'book_not_found',
    })
    expect(await watcher.ask({ type: 'subscribe_book', bookId, depth: 7 })).toMatchObject({
      code: 'field_invalid',
    })
    expect(await watcher.ask({ type: 'unsubscribe_book', bookId })).toMatchObject({ code: 'not_subscribed' })
    expect(await watcher.ask({ type: 'subscribe_stream', stream: 'book/none' })).toMatchObject({
      code: 'book_not_found',
    })
  })
})
