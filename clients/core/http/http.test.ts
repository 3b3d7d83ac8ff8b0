/** Tests the HTTP client against in-memory responses. */
import { describe, expect, it } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { AuctionId, RequestId } from '../../../protocol/ids.ts'
import { apiOf } from '../api/index.ts'
import { ProblemError } from '../errors.ts'
import type { Fetch, HttpRequest } from '../ports.ts'
import { HouseHttp } from './http.ts'

interface Answer {
  readonly status: number
  readonly body: unknown
  readonly retryAfter?: string
}

/** Stands for a response that never arrives. */
const silence: Answer = { status: 0, body: '' }

function house(...answers: readonly (Answer | Error)[]) {
  return patientHouse(undefined, ...answers)
}

function patientHouse(unreachableRepeatsMax: number | undefined, ...answers: readonly (Answer | Error)[]) {
  const calls: (HttpRequest & { readonly url: string })[] = []
  const clock = new ManualClock()
  const fetch: Fetch = async (url, request) => {
    const answer = answers[calls.length]
    calls.push({ url, ...request })
    if (answer === undefined || answer instanceof Error) throw answer ?? new Error('no answer is left')
    if (answer === silence) return new Promise(() => {})
    const text = typeof answer.body === 'string' ? answer.body : JSON.stringify(answer.body)
    return {
      status: answer.status,
      headers: { get: (name) => (name === 'retry-after' ? (answer.retryAfter ?? null) : null) },
      text: async () => text,
    }
  }
  let ids = 0
  const http = new HouseHttp({
    url: 'http://127.0.0.1:8080/',
    token: () => 'secret',
    fetch,
    clock,
    random: () => 0,
    newId: () => `key-${++ids}`,
    ...(unreachableRepeatsMax !== undefined && { unreachableRepeatsMax }),
  })
  return { http, calls, clock }
}

const problem = (status: number, code: string) => ({ type: `/problems/${code}`, title: 'No', status, code })

describe('HouseHttp', () => {
  it('CLIENT14 sends the token and one idempotency key for each thing made', async () => {
    const { http, calls } = house({ status: 201, body: { id: 'a' } }, { status: 201, body: { id: 'b' } })
    await http.registerBuyer({ name: 'Ann' })
    await http.createAuction({ title: 'Vase', openingBid: 5, durationMs: 1000 })
    expect(calls).toMatchObject([
      {
        url: 'http://127.0.0.1:8080/buyers',
        method: 'POST',
        body: '{"name":"Ann"}',
        headers: {
          authorization: 'Bearer secret',
          'idempotency-key': 'key-1',
          'content-type': 'application/json',
        },
      },
      { url: 'http://127.0.0.1:8080/auctions', headers: { 'idempotency-key': 'key-2' } },
    ])
  })

  it('writes paths and queries', async () => {
    const { http, calls } = house(...Array.from({ length: 6 }, () => ({ status: 200, body: {} })))
    const id = 'a:1' as AuctionId
    await http.auctions({ status: 'open', tag: 'art & craft', limit: 5 })
    await http.auctions()
    await http.bids(id, { after: 7 })
    await http.auction(id)
    await http.manage(id, 'pause')
    await apiOf(http).extendAuction({ id, body: { byMs: 5000 } })
    expect(calls.map((call) => `${call.method} ${call.url.slice(21)} ${call.body ?? ''}`.trim())).toEqual([
      'GET /auctions?status=open&tag=art%20%26%20craft&limit=5',
      'GET /auctions',
      'GET /auctions/a%3A1/bids?after=7',
      'GET /auctions/a%3A1',
      'POST /auctions/a%3A1/pause {}',
      'POST /auctions/a%3A1/extend {"byMs":5000}',
    ])
    expect(calls[0]?.headers).not.toHaveProperty('idempotency-key')
  })

  it('sends the caller’s key with a close and an extension', async () => {
    const { http, calls } = house({ status: 200, body: {} }, { status: 200, body: {} })
    await http.manage('a' as AuctionId, 'pause', {}, 'first' as RequestId)
    await apiOf(http).extendAuction({
      id: 'a' as AuctionId,
      body: { byMs: 5000 },
      idempotencyKey: 'second' as RequestId,
    })
    expect(calls.map(({ body, headers }) => [body, headers['idempotency-key']])).toEqual([
      ['{}', 'first'],
      ['{"byMs":5000}', 'second'],
    ])
  })

  it('CLIENT14 throws problems as they are', async () => {
    const { http } = house({ status: 409, body: { ...problem(409, 'bid_too_low'), askingBid: 700 } })
    const failure = await http
      .placeBid({ auctionId: 'a' as AuctionId, amount: 5 })
      .catch((error: unknown) => error)
    expect(failure).toBeInstanceOf(ProblemError)
    expect(failure).toMatchObject({ problem: { code: 'bid_too_low', askingBid: 700 } })
  })

  it('CLIENT14 repeats calls that the house wants repeated, with the same key, up to a bound', async () => {
    const busy = { status: 503, body: problem(503, 'unavailable'), retryAfter: '2' }
    const { http, calls, clock } = house(busy, busy, { status: 201, body: { id: 'a' } })
    const made = http.registerBuyer({ name: 'Ann' })
    for (const tries of [1, 2]) {
      await settle()
      expect(calls).toHaveLength(tries)
      clock.advance(1999)
      await settle()
      expect(calls).toHaveLength(tries)
      clock.advance(1)
    }
    await expect(made).resolves.toEqual({ id: 'a' })
    expect(new Set(calls.map((call) => call.headers['idempotency-key']))).toEqual(new Set(['key-1']))
    expect(calls.map((call) => call.headers['idempotency-age'])).toEqual([undefined, '2000', '4000'])

    const always = house(...Array.from({ length: 20 }, () => busy))
    const refused = expect(always.http.registerBuyer({ name: 'Ann' })).rejects.toMatchObject({
      problem: { code: 'unavailable' },
    })
    for (let turn = 0; turn < 20; turn += 1) {
      await settle()
      always.clock.advance(10_000)
    }
    await refused
    expect(always.calls).toHaveLength(6)
  })

  it('CLIENT14 waits for a house that restarts, if so configured, with the same key', async () => {
    const gone = new Error('ECONNREFUSED')
    const { http, calls, clock } = patientHouse(2, gone, gone, { status: 201, body: { id: 'a' } })
    const made = http.registerBuyer({ name: 'Ann' })
    for (const pauseMs of [125, 250]) {
      await settle()
      clock.advance(pauseMs)
    }
    await expect(made).resolves.toEqual({ id: 'a' })
    expect(calls.map((call) => call.headers['idempotency-key'])).toEqual(['key-1', 'key-1', 'key-1'])

    const never = patientHouse(1, gone, gone)
    const failed = expect(never.http.auctions()).rejects.toMatchObject({ code: 'unreachable' })
    await settle()
    never.clock.advance(125)
    await failed
  })

  it('CLIENT14 gives each attempt 30 seconds, resends a write three times, and then reports its key', async () => {
    const { http, calls, clock } = house(...Array(9).fill(silence))
    const failed = expect(http.registerBuyer({ name: 'Ann' })).rejects.toMatchObject({
      code: 'unreachable',
      idempotencyKey: 'key-1',
    })
    for (const ms of [30_000, 125, 30_000, 250, 30_000, 500, 30_000]) {
      await settle()
      clock.advance(ms)
    }
    await failed
    expect(calls.map(({ headers }) => headers['idempotency-key'])).toEqual(Array(4).fill('key-1'))
    expect(calls.map(({ headers }) => headers['idempotency-age'])).toEqual([
      undefined,
      '30125',
      '60375',
      '90875',
    ])

    const read = expect(http.auctions()).rejects.toMatchObject({ code: 'unreachable' })
    clock.advance(30_000)
    await read
  })

  it('CLIENT50 each overdue bid and order gets a copy, one at a time', async () => {
    const answer = { status: 200, body: { count: 1 } }
    const { http, calls, clock } = house(silence, silence, silence, answer, answer, answer)
    const told = Promise.all([
      http.placeBid({ auctionId: 'a' as AuctionId, amount: 1 }),
      http.placeBid({ auctionId: 'b' as AuctionId, amount: 1 }),
      http.order('/orders/cancel-all', { marketId: 'm', upTo: 9 }),
    ])
    await settle()
    clock.advance(2_000)

    expect(await told).toEqual([answer.body, answer.body, answer.body])
    const keys = calls.map(({ headers }) => headers['idempotency-key'])
    expect(keys.slice(3)).toEqual(keys.slice(0, 3))
  })

  it('CLIENT14 resends a read once if its connection was closed, and only then', async () => {
    const failure = (code: string) => new TypeError('fetch failed', { cause: { code } })
    const closed = failure('UND_ERR_SOCKET')
    const found = { status: 200, body: { auctions: [] } }
    const read = async ({ calls, clock, http }: ReturnType<typeof house>) => {
      const outcome = http.auctions().then(
        () => 'ok',
        ({ code }) => code,
      )
      await settle()
      clock.advance(1_000)
      return [await outcome, calls.length]
    }

    expect(await read(house(closed, found))).toEqual(['ok', 2])
    expect(await read(house(failure('ECONNRESET'), found))).toEqual(['ok', 2])
    expect(await read(house(closed, closed, found))).toEqual(['unreachable', 2])
    expect(await read(house(failure('ECONNREFUSED'), found))).toEqual(['unreachable', 1])
    expect(await read(patientHouse(0, closed, found))).toEqual(['unreachable', 1])
    await expect(apiOf(house(closed, found).http).inviteBuyer({ id: 'ann' })).rejects.toMatchObject({
      code: 'unreachable',
    })
  })

  it('CLIENT14 does not resend a write that would send a second e-mail', async () => {
    const { http, calls } = house(new Error('ECONNRESET'))
    await expect(apiOf(http).inviteBuyer({ id: 'ann' })).rejects.toMatchObject({ code: 'unreachable' })
    expect(calls).toHaveLength(1)
  })

  it('CLIENT14 a problem carries its code and the key of the write', async () => {
    const { http } = house({ status: 500, body: problem(500, 'internal') })
    await expect(http.registerBuyer({ name: 'Ann' }, 'mine' as RequestId)).rejects.toMatchObject({
      code: 'internal',
      idempotencyKey: 'mine',
    })
  })

  it('CLIENT14 distinguishes an unreachable house from one whose answer is not understood', async () => {
    await expect(house(new Error('ECONNREFUSED')).http.auctions()).rejects.toMatchObject({
      code: 'unreachable',
    })
    await expect(house({ status: 200, body: '<html>' }).http.auctions()).rejects.toMatchObject({
      code: 'unexpected_answer',
    })
    await expect(house({ status: 502, body: 'Bad Gateway' }).http.auctions()).rejects.toMatchObject({
      code: 'unexpected_answer',
    })
  })
})

/** Lets everything that is ready in this turn of the event loop run. */
function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}
