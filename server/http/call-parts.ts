/**
 * The parts of a call that several routes read, and the answers that they share.
 *
 * Invariant: nothing here knows a route.
 * Source: docs/reference/protocol.md, "HTTP".
 */
import { assert } from '../../lib/runtime/assert.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Span } from '../../lib/runtime/traces.ts'
import type { Cluster, Command, Reply, Sender } from '../../state-cluster/index.ts'
import type { Admission } from '../auth/admission.ts'
import type { Identity } from '../auth/auth.ts'
import { followNext } from '../following.ts'
import type { Backlog } from '../limits/backlog.ts'
import type { ServerMetrics } from '../metrics.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { type Explained, problemAnswer, rateAnswer } from './answers.ts'
import { causeOf } from './rejection-causes.ts'
import type { Call } from './route.ts'

/** What makes a retry count once. */
export function requestOf({ requestId, ageMs }: Call): { requestId: Call['requestId']; ageMs?: number } {
  return ageMs === undefined ? { requestId } : { requestId, ageMs }
}

/** A rejection comes with its cause. `span`: of the request, if it is traced. Rejects with `ClusterError`. */
export async function propose(
  cluster: Cluster,
  groupId: number,
  command: Command,
  span?: Span,
): Promise<Reply> {
  const group = groupId as Cluster['groups'][number]
  followNext(cluster, group, command, span)
  const reply = await cluster.propose(group, command)
  if (reply.ok) return reply
  const explained: Explained = { ...reply, detail: await causeOf(cluster, group, command, reply) }
  return explained
}

interface Trade {
  readonly admission: Pick<Admission, 'bid'>
  readonly backlog: Backlog
  readonly clock: Clock
  readonly cluster: Cluster
  readonly metrics: Pick<ServerMetrics, 'rateLimited'>
}

/** Why a bid, or so many orders, may not be proposed now; they count against the rate of their sender. */
export function refusalNow(
  { admission, backlog, clock, metrics }: Trade,
  identity: Identity,
  count = 1,
): HttpAnswer | undefined {
  if (backlog.isFull) return problemAnswer('overloaded')
  const waitMs = admission.bid(identity, clock.monotonicMs(), count)
  if (waitMs === 0) return undefined
  metrics.rateLimited.add(1, { what: 'bid' })
  return rateAnswer(waitMs)
}

/** Proposes a bid or an order, which counts as waiting until it has an outcome. Rejects with `ClusterError`. */
export async function proposeCounted(
  { backlog, cluster }: Trade,
  groupId: number,
  command: Command,
  span?: Span,
): Promise<Reply> {
  backlog.add()
  try {
    return await propose(cluster, groupId, command, span)
  } finally {
    backlog.remove(1)
  }
}

/** The identity on a route that needs a role, which is never called without a token. */
export function identityOf(call: Call): Identity {
  assert(call.identity !== undefined, 'a route that needs a role is called with a token')
  return call.identity
}

/** Who sends a command that has no subject of its own, for the stream of the house. */
export function senderOf(call: Call, reason: string | undefined): Sender {
  const { subject } = identityOf(call)
  return { subject, request: call.requestId, ...(reason !== undefined && { reason }) }
}

export function invalid(detail: string): HttpAnswer {
  return problemAnswer('field_invalid', { detail })
}
