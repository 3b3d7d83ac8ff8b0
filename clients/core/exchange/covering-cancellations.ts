/**
 * Lets a waiting cancel-all share a batch with the orders behind it, although its `upTo` covers their numbers. Unchanged, it
 * would cancel them if the batch were resent.
 *
 * Invariant: `upTo` is never lowered below a number that the session has used before the cancellation. The client knows that
 * number only when the exchange has just accepted an order as new.
 * Source: docs/internals/spec.md CLIENT27.
 */
import type { BatchedRequest } from '../../../protocol/exchange/exchange.ts'
import { ordersPerBatchMax } from '../../../protocol/limits.ts'
import type { OrderRequest } from '../session-types.ts'
import { findReach, isCancellation, listEntries } from './merged-requests.ts'

interface Call {
  request: OrderRequest
}

/** The session's highest number after a message, or `undefined` if its results do not show that. */
export function findUsedTo(sent: readonly Call[], results: readonly unknown[]): number | undefined {
  const answers = (results as readonly object[]).flatMap((result) =>
    'answers' in result ? (result.answers as readonly object[]) : [result],
  )
  if (!answers.some((answer) => 'orderId' in answer && !('repeated' in answer))) return undefined

  return sent
    .flatMap(({ request }) => listEntries(request).filter(isOrder))
    .map(findReach)
    .pop()
}

/** Lowers the `upTo` of each cancel-all that an order follows to the highest number before it. */
export function narrowCancellations(waiting: Iterable<Call>, usedTo: number | undefined): void {
  if (usedTo === undefined) return

  const calls = listNumbered(waiting)
  let ordersLeft = calls.flatMap(({ request }) => listEntries(request).filter(isOrder)).length
  let highest = usedTo

  function narrow<Entry extends BatchedRequest>(entry: Entry): Entry {
    if (isOrder(entry)) {
      highest = Math.max(highest, findReach(entry))
      ordersLeft -= 1
    }
    const isCovering = entry.type === 'cancel_orders' && ordersLeft > 0 && findReach(entry) > highest
    return isCovering ? { ...entry, upTo: highest } : entry
  }

  for (const call of calls) {
    const { request } = call
    if (request.type === 'batch_orders') call.request = { ...request, requests: request.requests.map(narrow) }
    else if (request.type !== 'open_session') call.request = narrow(request)
  }
}

const isOrder = (entry: BatchedRequest): boolean => !isCancellation(entry)

/** The oldest calls, up to the first whose numbers are not known. */
function listNumbered(waiting: Iterable<Call>): readonly Call[] {
  const calls: Call[] = []
  for (const call of waiting) {
    const numbers = listEntries(call.request).map(findReach)
    if (numbers.length === 0 || !numbers.every(Number.isSafeInteger)) break
    if (calls.push(call) === ordersPerBatchMax) break
  }
  return calls
}
