/**
 * Gets tokens from the application's `token` function.
 *
 * A synchronous function is called each time. An asynchronous one usually asks the application's own server, so its token
 * is kept until Martillo refuses it. Reconnects and requests then go on while that server is down.
 */
import type { Clock } from '../ports.ts'

type Token = string | undefined

export type TokenSource = () => Token | Promise<Token>

const fetchTimeoutMs = 10_000

/** A token that was read from a file often ends in a line break. */
const trimToken = (token: Token): Token => (typeof token === 'string' ? token.trim() : (token ?? undefined))

/** Rejects if the application's promise has not settled in time, so that a request that hangs is retried too. */
export function limitWait<Value>(clock: Clock, promise: Promise<Value>): Promise<Value> {
  return new Promise((resolve, reject) => {
    const cancel = clock.setTimer(fetchTimeoutMs, () => reject(new Error('the token did not arrive in time')))
    promise.then(resolve, reject).finally(cancel)
  })
}

export class Tokens {
  readonly #source: TokenSource | undefined
  readonly #clock: Clock
  #fetching: Promise<Token> | undefined
  #fetched: Token

  constructor(source: TokenSource | undefined, clock: Clock) {
    this.#source = source
    this.#clock = clock
  }

  /** Returns a promise only while a token is being fetched. Throws or rejects as the application's function does. */
  read(): Token | Promise<Token> {
    const token = this.#fetched ?? this.#fetching ?? this.#source?.()
    if (typeof token !== 'object' || token === null) return trimToken(token)

    this.#fetching ??= limitWait(this.#clock, Promise.resolve(token))
      .then((fetched) => {
        this.#fetched = trimToken(fetched)
        return this.#fetched
      })
      .finally(() => {
        this.#fetching = undefined
      })
    return this.#fetching
  }

  /** Drops a token that the server has refused. Returns true if the next `read` may give another. */
  forget(refused: Token): boolean {
    if (refused === undefined || (this.#fetched ?? this.#fetching) === undefined) return false
    if (this.#fetched === refused) this.#fetched = undefined
    return true
  }
}
