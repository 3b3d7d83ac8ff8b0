/**
 * Keeps a trader's HTTP requests in the order of their calls. Concurrent requests would overtake each other, and a higher
 * order number uses up a lower one. Source: docs/internals/spec.md CLIENT27.
 */

/** The fields of a request that name its trading session. */
export interface TradingFields {
  readonly marketId?: string
  readonly bookId?: string | undefined
  readonly session?: number
}

/** Order numbers belong to one session of an account, which covers all books of its market. */
export function findTradingSession({ bookId, marketId, session }: TradingFields): string {
  return `${marketId ?? String(bookId).split(':')[0]} ${session ?? 0}`
}

export class TradingTurns {
  /** For each trading session, the end of its latest request. */
  readonly #latest = new Map<string, Promise<unknown>>()

  /** Calls `send` when the earlier requests of the same trading session have ended. */
  run<Answer>(fields: TradingFields, send: () => Promise<Answer>): Promise<Answer> {
    const key = findTradingSession(fields)
    const answer = this.#latest.get(key)?.then(send) ?? send()
    const forget = (): unknown => this.#latest.get(key) === ended && this.#latest.delete(key)
    const ended: Promise<unknown> = answer.then(forget, forget)
    this.#latest.set(key, ended)
    return answer
  }
}
