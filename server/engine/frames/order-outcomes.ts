/**
 * Tells a trader who retries an order or a cancellation what became of it. The state machine remembers only that the number was used,
 * so the outcome is read from the account's stream.
 *
 * Invariant: a request whose number was skipped, or went to an order with other terms, is rejected.
 * Source: docs/guides/exchange.md; docs/internals/spec.md ORDER2.
 */
import { groupBy } from 'es-toolkit'
import type { Side } from '../../../protocol/exchange/exchange.ts'
import type { OrderOutcome } from '../../../protocol/exchange/exchange-answers.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { isRejectionCode, type RejectionCode } from '../../../protocol/rejection-codes.ts'
import { type Cluster, ClusterError, type Reply, reads } from '../../../state-cluster/engine.ts'

interface Request {
  readonly type: string
  readonly bookId: string
  readonly session: number
  readonly number: number
  /** Present in a replacement. */
  readonly order?: number
  readonly side?: Side
  readonly price?: number
  readonly quantity?: number
}

/** The requests of one message, which share a session, and the reply to each. */
export interface Decided {
  readonly requests: readonly (Request | { readonly type: 'cancel_orders' })[]
  readonly replies: readonly Reply[]
  /** Whether the client says that it has sent the message before. */
  readonly isResent: boolean
}

/** The terms of the accepted request that used a number, as far as its event shows them. */
interface Terms {
  readonly order?: number
  readonly isBuy?: boolean
  readonly price: number
  readonly quantity?: number
}

/** The outcome of a request that is no retry, although its number is used. */
const numberTaken: OrderOutcome = { status: 'refused', code: 'duplicate_request_differs' }

/** Explains `outcome_unknown` for an order. */
export const noRecord = "no record of what became of the order was found: read the account's stream"

/** The requests whose reply may hide what an earlier attempt did. */
export function listRetries({ isResent, replies, requests }: Decided): readonly Request[] {
  return requests.filter((request, at): request is Request => {
    const reply = replies[at] as Reply
    if (reply.ok) return reply.type === 'order_known'
    return isResent && request.type === 'cancel_order' && reply.code === 'order_not_found'
  })
}

export const isNumberTaken = (outcome: OrderOutcome | undefined): boolean =>
  outcome?.code === numberTaken.code

/** Returns the outcome of each request that is a retry, and `undefined` for the others. */
export async function readOutcomes(
  cluster: Pick<Cluster, 'read'>,
  subject: SubjectId,
  decided: Decided,
): Promise<readonly (OrderOutcome | undefined)[]> {
  const retries = listRetries(decided)
  if (retries.length === 0) return []

  const outcomes = new Map<object, OrderOutcome>(retries.map((request) => [request, { status: 'unknown' }]))
  // A search starts at its lowest number and is limited, so an old cancelled order must not share one with new orders.
  const searches = groupBy(retries, ({ bookId, type }) => `${bookId} ${type === 'cancel_order'}`)
  try {
    for (const requests of Object.values(searches)) {
      const { bookId, session } = requests[0] as Request
      const numbers = requests.map(({ number }) => number)
      const found = await cluster.read(reads.orderOutcomes, { bookId, subject, session, numbers })
      for (const [at, { terms, ...outcome }] of found.entries()) {
        const request = requests[at] as Request
        const isOwn = terms === undefined || hasTerms(request, terms)
        outcomes.set(request, isOwn ? (outcome as OrderOutcome) : numberTaken)
      }
    }
  } catch (error) {
    // The retry has been decided, so a failed read only leaves its outcome unknown.
    if (!(error instanceof ClusterError)) throw error
  }
  return decided.requests.map((request) => outcomes.get(request))
}

/** A market order has no price of its own, and the event of a replacement shows no quantity. */
function hasTerms({ order, price, quantity, side, type }: Request, terms: Terms): boolean {
  if (type === 'cancel_order') return terms.order === undefined
  if (order !== terms.order || (price !== undefined && price !== terms.price)) return false
  return order !== undefined || (terms.isBuy === (side === 'buy') && terms.quantity === quantity)
}

/** Gives a resent cancellation that found no order the reply of its first attempt. Any other reply stays as it is. */
export function confirmCancellation(reply: Reply, outcome: OrderOutcome | undefined): Reply {
  if (reply.ok || outcome === undefined) return reply
  if (outcome.reason === 'cancelled') return { ok: true, type: 'orders_cancelled', count: 1 }

  const isUnknown = outcome.status === 'unknown' || outcome.status === 'accepted'
  return isUnknown ? { ok: false, code: 'outcome_unknown' } : reply
}

/**
 * Why a retry must not be reported as placed: the code that refused its order, or `outcome_unknown`. Returns `undefined`
 * if the order was placed. `orderId` is 0 unless it rests.
 */
export function findRetryRefusal(
  orderId: number,
  { code = '', status }: OrderOutcome = { status: 'unknown' },
): RejectionCode | undefined {
  if (status === 'refused') return isRejectionCode(code) ? code : 'outcome_unknown'
  return status === 'unknown' && orderId === 0 ? 'outcome_unknown' : undefined
}
