/**
 * Sends every read of the protocol's registries to a server, as one caller, and checks each response.
 */
import { Agent, request } from 'node:http'
import { text as readText } from 'node:stream/consumers'
import { expect } from 'vitest'
import type { Random } from '../../../lib/runtime/random.ts'
import { operations } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import type { ClientFrameType } from '../../../protocol/socket/client-frames.ts'
import { privateEvents } from '../../../protocol/socket/server-frames.ts'
import { answerFault } from '../../../server/testing/answer-check.ts'
import type { Frame, TestClient } from '../../../server/testing/test-server.ts'
import {
  distort,
  malformedTexts,
  oddIds,
  ordinaryQuery,
  outOfRangeQuery,
  pick,
  pickEdge,
  plainQuery,
} from './arguments.ts'
import type { Lot, Server } from './lots.ts'

/** An operation with one choice for each part of its path that is a word: `/exports/bids`, `/streams/sale/:id`. */
export interface Route {
  readonly name: string
  readonly operation: Operation
  readonly path: string
}

export const readRoutes: readonly Route[] = Object.entries<Operation>(operations)
  .filter(([, { method, status }]) => method === 'GET' && status !== 101)
  .flatMap(([name, operation]) =>
    Object.entries(operation.parts ?? {})
      .reduce(
        (paths, [part, words]) =>
          paths.flatMap((path) => words.map((word) => path.replace(`:${part}`, word))),
        [operation.path],
      )
      .map((path) => ({ name, operation, path })),
  )

/** Values that exist, for the parts of a path and for parameters, by name. */
export type Parts = Readonly<Record<string, string>>

export interface Response {
  readonly status: number
  readonly text: string
  readonly body: Record<string, unknown>
}

export interface ReaderOptions {
  readonly server: Server
  readonly token: string | undefined
  readonly random: Random
  /** Errors that would have ended a process or closed the link. */
  readonly faults: readonly string[]
}

type Subscribe = Extract<ClientFrameType, `subscribe${string}`>

export class Reader {
  /** Names of the operations that succeeded at least once. */
  readonly succeeded = new Set<string>()
  readonly #options: ReaderOptions
  /** `fetch` would take most of the test's time. */
  readonly #agent = new Agent({ keepAlive: true })

  constructor(options: ReaderOptions) {
    this.#options = options
  }

  close(): void {
    this.#agent.destroy()
  }

  /** Fails on a server error, and on a successful response that breaks its schema. */
  async send(method: string, path: string, sent?: object): Promise<Response> {
    const { server, token } = this.#options
    const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
    for (;;) {
      const response = await new Promise<Response>((resolve, reject) => {
        request(server.server.url, { path, method, headers, agent: this.#agent }, (message) => {
          const isJson = message.headers['content-type']?.includes('json')
          readText(message)
            .then((text) =>
              resolve({ status: message.statusCode ?? 0, text, body: isJson ? JSON.parse(text) : {} }),
            )
            .catch(reject)
        })
          .on('error', reject)
          .end(sent && JSON.stringify(sent))
      })
      const { body, status, text } = response
      const what = `${method} ${path} ${JSON.stringify(sent) ?? ''}`
      this.#requireNoFault(what)
      // A busy machine makes reads time out.
      if (status === 503) continue
      const fault =
        status >= 500 ? text : status < 300 ? answerFault({ method, path, status, body }) : undefined
      if (fault !== undefined) throw new Error(`${what}: ${fault} ${this.#failures().join()}`)
      return response
    }
  }

  async get(route: Route, parts: Parts, query = plainQuery(route.operation)): Promise<Response> {
    const path = route.path.replace(/\/:(\w+)/g, (_, name: string) => {
      const value = parts[name] ?? 'unknown'
      return `/${value.split('/').map(encodeURIComponent).join('/')}`
    })
    // A long poll would idle for seconds on each read.
    if (/^[1-9]\d{1,3}$/.test(query.get('waitMs') ?? '')) query.set('waitMs', '1')
    const response = await this.send('GET', `${path}?${query}`)
    if (response.status === route.operation.status) this.succeeded.add(route.name)
    return response
  }

  /** Reads with ordinary arguments, from the cursor that this gave, and with arguments out of range. */
  async read(route: Route, parts: Parts, last: number): Promise<void> {
    const { random } = this.#options
    const query = ordinaryQuery(random, route.operation)
    for (const [name, value] of Object.entries(parts)) if (query.has(name)) query.set(name, value)
    // A page of an audit has a proof for each event, and proofs are slow.
    if (query.has('size')) query.set('limit', '2')
    const { next } = (await this.get(route, parts, query)).body
    if (route.operation.query === undefined) return
    if (next !== undefined) {
      query.set('after', random.chance(0.5) ? String(next) : distort(random, String(next), last))
      await this.get(route, parts, query)
    }
    await this.get(route, parts, outOfRangeQuery(random, route.operation, last))
  }

  /** Reads with one part of the path replaced by something that does not exist. */
  async readOdd(route: Route, parts: Parts): Promise<void> {
    const { random } = this.#options
    const name = pick(random, route.path.match(/(?<=\/:)\w+/g) ?? [])
    const value = pick(random, [...oddIds, ...malformedTexts, distort(random, parts[name] ?? '', 1)])
    await this.read(route, { ...parts, [name]: value }, 1)
  }

  /** Sends every kind of subscription for every lot, with positions in and out of range. */
  async subscribe(lots: readonly Lot[], bookId: string): Promise<void> {
    const { random, server, token } = this.#options
    const client = await server.client({ ...(token && { token }), binary: random.chance(0.5) })
    const subscriptions: Record<Subscribe, (lot: Lot) => Promise<void>> = {
      subscribe: (lot) => this.#resumeLot(client, lot),
      subscribe_stream: async ({ id, saleId }) => {
        const other = pick(random, [
          `sale/${saleId}`,
          `book/${bookId}`,
          'account',
          'account/bob',
          'sales',
          'house',
        ])
        for (const stream of random.chance(0.2) ? [`auction/${id}`, other] : [`auction/${id}`]) {
          const { cursor = '0-0' } = await this.#ask(client, { type: 'subscribe_stream', stream })
          const since = random.chance(0.5) ? '0' : distort(random, String(cursor), 1)
          await this.#ask(client, { type: 'subscribe_stream', stream, since })
          await this.#ask(client, { type: 'unsubscribe_stream', stream })
        }
      },
      subscribe_book: async ({ id }) => {
        const book = pick(random, [bookId, id, ...oddIds])
        await this.#ask(client, { type: 'subscribe_book', bookId: book, depth: pick(random, [0, 1, 10]) })
      },
    }
    for (const lot of lots)
      for (const subscribe of Object.values(subscriptions)) {
        await subscribe(lot)
        client.frames.length = 0
      }
    expect(client.faults).toEqual([])
    client.terminate()
  }

  /** Checks that a resume gives the same standing as a snapshot, and each missed event exactly once. */
  async #resumeLot(client: TestClient, { id: auctionId, state, variant }: Lot): Promise<void> {
    const { random } = this.#options
    const subscribe = (since?: object) =>
      this.#ask(client, { type: 'subscribe', auctionId, ...(since && { since }) })
    const what = `${variant} lot, ${state}`
    const snapshot = await subscribe()
    const {
      auction,
      epoch = 0,
      seq = 0,
    } = snapshot as Frame & { auction?: { you?: object }; epoch?: number; seq?: number }
    expect(snapshot.type, what).toBe(state === 'removed' ? 'error' : 'subscribed')
    if (auction !== undefined) {
      const { rankAt: _, ...you } = { rankAt: 0, ...auction.you }
      for (const from of new Set([seq, 0])) {
        client.frames.length = 0
        const expected = { type: 'resumed', seq: from, ...(auction.you && { you }) }
        expect(await subscribe({ epoch, seq: from }), what).toMatchObject(expected)
        const received = (): unknown[] =>
          client.frames
            .filter(
              (frame) =>
                frame['auctionId'] === auctionId && 'serverTime' in frame && !(frame.type in privateEvents),
            )
            .map((frame) => frame['seq'])
        await client.until(() => received().length >= seq - from, `the events of the ${what}`)
        const missed = Array.from({ length: seq - from }, (_, at) => from + at + 1)
        expect(received().slice(0, seq - from), what).toEqual(missed)
      }
    }
    const since = { epoch: random.chance(0.5) ? epoch : pickEdge(random, epoch), seq: pickEdge(random, seq) }
    const { type } = await subscribe(since)
    if (since.seq >= seq + 100) expect(type, what).toBe(snapshot.type)
    await this.#ask(client, { type: 'unsubscribe', auctionId })
  }

  async #ask(client: TestClient, frame: Readonly<Record<string, unknown>>): Promise<Frame> {
    for (;;) {
      const answer = await client.ask(frame)
      const what = JSON.stringify(frame)
      this.#requireNoFault(what)
      if (answer['code'] === 'internal') throw new Error(`${what}: ${this.#failures().join()}`)
      // A read that is refused after the frame passed its schema has asked for events that do not exist.
      if (answer['code'] === 'field_invalid' && frame['type'] === 'subscribe')
        throw new Error(`${what} was refused`)
      if (answer['code'] !== 'overloaded' && answer['code'] !== 'unavailable') return answer
    }
  }

  #requireNoFault(what: string): void {
    const { faults } = this.#options
    if (faults.length > 0) throw new Error(`${faults.join('; ')} (at or shortly before ${what})`)
  }

  #failures(): string[] {
    return this.#options.server.logLines.filter((line) => line.includes('handler_failed'))
  }
}
