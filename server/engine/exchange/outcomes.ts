/**
 * Tells a trader who retries an order what became of it. The state machine remembers only that the number was used,
 * so the outcome is read from the account's stream.
 *
 * Source: docs/guides/exchange.md; docs/internals/spec.md ORDER2.
 */
import type { OrderOutcome } from '../../../protocol/exchange/exchange-answers.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, ClusterError, type Reply, reads } from '../../../state-cluster/engine.ts'

/** Requests of one session and one book. */
interface Requests {
  readonly bookId: string
  readonly session: number
  readonly requests: readonly { readonly number: number }[]
}

export const isRetry = (reply: Reply): boolean => reply.ok && reply.type === 'order_known'

/** Returns the outcome of each request whose reply says that it is a retry, and `undefined` for the others. */
export async function readOutcomes(
  cluster: Pick<Cluster, 'read'>,
  subject: SubjectId,
  { bookId, requests, session }: Requests,
  replies: readonly Reply[],
): Promise<readonly (OrderOutcome | undefined)[]> {
  const retried = requests.filter((_, at) => isRetry(replies[at] as Reply))
  if (retried.length === 0) return []

  try {
    const numbers = retried.map(({ number }) => number)
    const outcomes = await cluster.read(reads.orderOutcomes, { bookId, subject, session, numbers })
    return requests.map((request) => outcomes[retried.indexOf(request)] as OrderOutcome | undefined)
  } catch (error) {
    // The retry has been decided, so a failed read must not turn its response into an error.
    if (error instanceof ClusterError) return []
    throw error
  }
}
