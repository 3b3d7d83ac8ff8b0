/**
 * One trader's connection to the Martillo servers, authenticated with the trader's own token.
 *
 * The gateway therefore has no privileges of its own, and each trader is subject to the usual rules and rate
 * limits. Tokens are never stored or logged. Source: docs/guides/fix.md, "Log on".
 */
import { randomUUID } from 'node:crypto'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { BookBody } from '../../protocol/exchange/exchange-answers.ts'
import { Failover, HouseHttp, Session, type Transport } from '../core/index.ts'

export interface House {
  readonly http: HouseHttp
  readonly session: Session
}

/**
 * If an order has no outcome after this long, the session ends, and the trader decides whether to resend it.
 */
const orderPatienceMs = 15_000

/** `urls` are servers of one deployment. If one does not respond, the next is tried. */
export function openHouse(
  urls: readonly [string, ...string[]],
  token: string,
  clock: Clock,
  transport: Transport,
): House {
  const [url, ...otherUrls] = urls
  const shared = { url, token: () => token, clock, random: Math.random, newId: randomUUID }
  return {
    http: new HouseHttp({ ...shared, fetch, failover: new Failover({ ...shared, fetch, otherUrls }) }),
    session: new Session({ ...shared, otherUrls, transport, bidPatienceMs: orderPatienceMs }),
  }
}

/** The minimum interval between reloads of the books that an unknown symbol triggers. */
const lookEveryMs = 1_000

/** A cache of a market's order books. */
export class MarketBookCache {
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
