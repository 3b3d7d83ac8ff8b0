/**
 * Refuses a full server's HTTP orders before their bodies are parsed, so that a batch of 100 costs little more than a bid.
 *
 * A bid's handler refuses it instead, because a refused bid's fields decide whether lots wait for its retry.
 * Source: docs/internals/spec.md LOAD1, FAIR18.
 */
import { exchangeOperations } from '../../../protocol/operations/exchange.ts'
import { subjectOf } from '../auth/caller.ts'
import { problemAnswer } from '../http/answers.ts'
import type { Route } from '../http/route.ts'
import type { Backlog } from '../limits/backlog.ts'
import { countBatched } from '../ws/command-heads.ts'

/** Returns any other route as it is. */
export function withOrderShedding(route: Route, backlog: Backlog): Route {
  const { id, operation } = route
  const isOrder =
    id in exchangeOperations && operation.permission === 'bids.place' && operation.method !== 'GET'
  if (!isOrder) return route

  const isBatch = id === 'batchOrders'
  return {
    id,
    operation,
    handle(call, body) {
      if (call.identity === undefined) return route.handle(call, body)

      const count = isBatch && typeof body === 'string' ? countBatched(Buffer.from(body), false) : 1
      const isFull = backlog.isFullFor(subjectOf(call.identity), count)
      return isFull ? problemAnswer('overloaded') : route.handle(call, body)
    },
  }
}
