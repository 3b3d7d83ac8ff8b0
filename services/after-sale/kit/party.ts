/**
 * Who does a part of the work outside: a payment provider, a warehouse, a carrier.
 *
 * Invariant of the port: the same key gets the same answer, however often it is asked. A service asks again where it has
 * no answer, so nothing is done twice.
 */
import type { Facts } from '../schema/events.ts'

export interface Request {
  /** Of the order and what is wanted: `ID/taking`. */
  readonly key: string
  readonly orderId: string
  /** The state of the order: what is wanted. */
  readonly state: string
  readonly facts: Facts
}

export type Reply =
  | { readonly answer: 'done'; readonly facts: Facts }
  | { readonly answer: 'refused'; readonly reason: string }
  /** Not known yet: ask again. */
  | { readonly answer: 'unknown' }

/** A party that handles each request by itself. If all requests of a call fail, the call rejects with the first error. */
export function partyOf(requestsMax: number, ask: (request: Request) => Promise<Reply>): Party {
  return {
    requestsMax,
    async ask(requests) {
      const results = await Promise.allSettled(requests.map(ask))
      if (results.length > 0 && results.every((result) => result.status === 'rejected'))
        throw results[0]?.reason
      return results.map((result) => (result.status === 'fulfilled' ? result.value : { answer: 'unknown' }))
    },
  }
}

export interface Party {
  /** In one call; absent: as many as a transaction has. */
  readonly requestsMax?: number
  /** One reply for each request, in their order. A rejection is `unknown` for all. */
  ask(requests: readonly Request[]): Promise<readonly Reply[]>
}
