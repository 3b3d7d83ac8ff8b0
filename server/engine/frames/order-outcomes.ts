/**
 * Tells a trader who retries an order what became of it. The state machine remembers only that the number was used,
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
  /** Default: the book of all the requests. */
  readonly bookId?: string
  readonly number: number
  /** Present in a replacement. */
  readonly order?: number
  readonly side?: Side
  readonly price?: number
  readonly quantity?: number
}

/** Requests of one session. */
interface Requests {
  readonly bookId: string
  readonly session: number
  readonly requests: readonly Request[]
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
export const noRecord = "the order's number is used, but no record of it was found: read the account's stream"

export const isRetry = (reply: Reply): boolean => reply.ok && reply.type === 'order_known'

export const isNumberTaken = (outcome: OrderOutcome | undefined): boolean =>
  outcome?.code === numberTaken.code

/** Returns the outcome of each request whose reply says that it is a retry, and `undefined` for the others. */
export async function readOutcomes(
  cluster: Pick<Cluster, 'read'>,
  subject: SubjectId,
  { bookId: sharedBookId, requests, session }: Requests,
  replies: readonly Reply[],
): Promise<readonly (OrderOutcome | undefined)[]> {
  const retried = requests.filter((_, at) => isRetry(replies[at] as Reply))
  if (retried.length === 0) return []

  const outcomes = new Map<Request, OrderOutcome>()
  const byBook = groupBy(retried, ({ bookId = sharedBookId }) => bookId)
  try {
    for (const [bookId, ofBook] of Object.entries(byBook)) {
      const numbers = ofBook.map(({ number }) => number)
      const found = await cluster.read(reads.orderOutcomes, { bookId, subject, session, numbers })
      for (const [at, { terms, ...outcome }] of found.entries()) {
        const request = ofBook[at] as Request
        const isOwn = terms === undefined || hasTerms(request, terms)
        outcomes.set(request, isOwn ? (outcome as OrderOutcome) : numberTaken)
      }
    }
  } catch (error) {
    // The retry has been decided, so a failed read only leaves its outcome unknown.
    if (!(error instanceof ClusterError)) throw error
  }
  return requests.map((request) => outcomes.get(request))
}

/** A market order has no price of its own, and the event of a replacement shows no quantity. */
function hasTerms({ order, price, quantity, side }: Request, terms: Terms): boolean {
  if (order !== terms.order || (price !== undefined && price !== terms.price)) return false
  return order !== undefined || (terms.isBuy === (side === 'buy') && terms.quantity === quantity)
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
