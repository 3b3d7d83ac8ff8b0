/**
 * The house as one trader reaches it: with its own token, as any client does.
 *
 * So this process has no rights of its own, and the rates and rules of the house hold for each trader as everywhere. Invariant: no
 * token is written anywhere. Source: docs/guides/fix.md, "Log on".
 */
import { randomUUID } from 'node:crypto'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { BookBody } from '../../protocol/exchange-answers.ts'
import { type Fetch, HouseHttp, Session, type Transport } from '../core/index.ts'

export interface House {
  readonly http: HouseHttp
  readonly session: Session
}

/** An order that has no outcome for so long ends the session of its trader, who then sends it again or not. */
const orderPatienceMs = 15_000

/** `urls` are those of servers of one house: what one does not answer another is asked. */
export function openHouse(
  urls: readonly [string, ...string[]],
  token: string,
  clock: Clock,
  transport: Transport,
): House {
  const [url, ...otherUrls] = urls
  const shared = { url, token: () => token, clock, random: Math.random, newId: randomUUID }
  return {
    http: new HouseHttp({ ...shared, fetch: anyOf(urls) }),
    session: new Session({ ...shared, otherUrls, transport, bidPatienceMs: orderPatienceMs }),
  }
}

function anyOf(urls: readonly string[]): Fetch {
  const [first = ''] = urls
  return async (url, request) => {
    const path = url.slice(first.length)
    let fault: unknown
    for (const base of urls)
      try {
        return await fetch(`${base}${path}`, request)
      } catch (error) {
        fault = error
      }
    throw fault
  }
}

/** An unknown symbol is looked for again at most so often. */
const lookEveryMs = 1_000

/** The books of a market. */
export class Books {
  readonly #http: HouseHttp
  readonly #clock: Clock
  readonly #marketId: string
  #books = new Map<string, BookBody>()
  #lookedMs = Number.NEGATIVE_INFINITY

  constructor(http: HouseHttp, clock: Clock, marketId: string) {
    this.#http = http
    this.#clock = clock
    this.#marketId = marketId
  }

  get(bookId: string): BookBody | undefined {
    return this.#books.get(bookId)
  }

  /** Rejects with `ClientError`. */
  async load(): Promise<void> {
    this.#lookedMs = this.#clock.monotonicMs()
    const { markets } = await this.#http.markets()
    const own = markets.find(({ id }) => id === this.#marketId)
    this.#books = new Map(own?.books.map((book) => [book.id, book]))
  }

  /** Rejects with `ClientError`. */
  async find(symbol: string | undefined): Promise<BookBody | undefined> {
    const bookId = `${this.#marketId}:${symbol}`
    if (!this.#books.has(bookId) && this.#clock.monotonicMs() - this.#lookedMs >= lookEveryMs)
      await this.load()
    return this.#books.get(bookId)
  }
}
