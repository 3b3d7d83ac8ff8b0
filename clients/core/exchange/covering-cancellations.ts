/**
 * Lets a waiting cancel-all share a batch with the orders behind it, although its `upTo` covers their numbers. Unchanged, it
 * would cancel them if the batch were resent.
 *
 * Invariant: `upTo` is never lowered below a number that the session has used before the cancellation. The client knows that
 * number only when the exchange has just judged an order as new, or when a leader has just confirmed the account.
 * Source: docs/internals/spec.md CLIENT27.
 */
import type { BatchedRequest } from '../../../protocol/exchange/exchange.ts'
import { ordersPerBatchMax } from '../../../protocol/limits.ts'
import type { RejectionCode } from '../../../protocol/rejection-codes.ts'
import type { OrderRequest } from '../session-types.ts'
import { findReach, isCancellation, listEntries } from './merged-requests.ts'

interface Call {
  request: OrderRequest
}

/** The exchange gives these refusals only to an order whose number is new. */
const judgements: readonly unknown[] = [
  'account_suspended',
  'book_not_open',
  'funds_insufficient',
  'limit_exceeded',
  'not_filled',
  'order_not_found',
  'price_invalid',
  'price_outside_band',
  'quantity_invalid',
  'would_take',
] satisfies RejectionCode[]

/**
 * A number that the session has not passed after a message, or `undefined` if its results show none. `mayRepeatRefusals`: the
 * refusal of an order may be that of an earlier attempt, and so proves nothing.
 */
export function findUsedTo(
  sent: readonly Call[],
  results: readonly unknown[],
  mayRepeatRefusals: boolean,
): number | undefined {
  const entries = sent.flatMap(({ request }) => listEntries(request))
  const answers = (results as readonly object[]).flatMap((result) =>
    'answers' in result ? (result.answers as readonly object[]) : [result],
  )
  const isNew = (answer: object = {}): boolean =>
    'code' in answer
      ? !mayRepeatRefusals && judgements.includes(answer.code)
      : 'orderId' in answer && !('repeated' in answer)

  const hasNewOrder = entries.some((entry, at) => isOrder(entry) && isNew(answers[at]))
  return hasNewOrder ? Math.max(...entries.filter(isOrder).map(findReach)) : undefined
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
    return isCovering ? { ...entry, upTo: Math.max(1, highest) } : entry
  }

  for (const call of calls) {
    const { request } = call
    if (request.type === 'batch_orders') call.request = { ...request, requests: request.requests.map(narrow) }
    else if (request.type !== 'open_session') call.request = narrow(request)
  }
}

export const isOrder = (entry: BatchedRequest): boolean => !isCancellation(entry)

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
