/**
 * Helpers that several routes share, for reading a call, proposing commands and building common responses.
 *
 * Source: docs/reference/protocol.md, "HTTP".
 */
import { assert } from '../../../lib/runtime/assert.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Span } from '../../../lib/runtime/traces.ts'
import type { Cluster, Command, Reply, Sender } from '../../../state-cluster/engine.ts'
import { actsForHouse, type Identity } from '../auth/auth.ts'
import { subjectOf } from '../auth/caller.ts'
import type { ClientLimits } from '../auth/client-limits.ts'
import type { ServerConfig } from '../config.ts'
import type { Backlog } from '../limits/backlog.ts'
import type { ServerMetrics } from '../metrics.ts'
import { causeOf } from '../rejections/rejection-causes.ts'
import { traceNext } from '../request-tracing.ts'
import type { HttpAnswer, HttpRequest } from '../transport/socket.ts'
import { type Explained, problemAnswer, rateAnswer } from './answers.ts'
import type { Call } from './route.ts'

/** The command fields that make a retry idempotent. */
export function requestOf({ requestId, ageMs }: Call): { requestId: Call['requestId']; ageMs?: number } {
  return ageMs === undefined ? { requestId } : { requestId, ageMs }
}

/**
 * Proposes a command, and adds an explanation to a rejection. `span` is set if the request is traced. Rejects
 * with `ClusterError`.
 */
export async function propose(
  cluster: Cluster,
  groupId: number,
  command: Command,
  span?: Span,
): Promise<Reply> {
  const group = groupId as Cluster['groups'][number]
  traceNext(cluster, group, command, span)
  const reply = await cluster.propose(group, command)
  if (reply.ok) return reply
  const explained: Explained = { ...reply, detail: await causeOf(cluster, group, command, reply) }
  return explained
}

interface Trade {
  readonly clientLimits: Pick<ClientLimits, 'bid'>
  readonly backlog: Backlog
  readonly clock: Clock
  readonly cluster: Cluster
  readonly metrics: Pick<ServerMetrics, 'rateLimited'>
}

/**
 * Charges a bid or `count` orders to the sender's rate limit. Returns the refusal if the limit is exceeded or
 * the server is overloaded.
 */
export function refusalNow(
  { clientLimits, backlog, clock, metrics }: Trade,
  identity: Identity,
  count = 1,
): HttpAnswer | undefined {
  if (backlog.isFullFor(subjectOf(identity), count)) return problemAnswer('overloaded')
  const waitMs = clientLimits.bid(identity, clock.monotonicMs(), count)
  if (waitMs === 0) return undefined
  metrics.rateLimited.add(1, { what: 'bid' })
  return rateAnswer(waitMs)
}

/** The name under which a bid or an order counts in the backlog. */
export const bidderOf = (command: Command): string => ('subject' in command ? (command.subject ?? '') : '')

/** Proposes a bid or an order, which counts as waiting until it has an outcome. Rejects with `ClusterError`. */
export async function proposeCounted(
  { backlog, cluster }: Trade,
  groupId: number,
  command: Command,
  span?: Span,
): Promise<Reply> {
  const bidder = bidderOf(command)
  backlog.add(bidder)
  try {
    return await propose(cluster, groupId, command, span)
  } finally {
    backlog.remove([bidder])
  }
}

/** Returns the caller's identity on a route that requires a role, where a token is guaranteed. */
export function identityOf(call: Call): Identity {
  assert(call.identity !== undefined, 'a route that needs a role is called with a token')
  return call.identity
}

/** The command fields that identify a member of staff, whom the state machine checks again. */
export function actorOf(call: Call) {
  const identity = identityOf(call)
  return { subject: subjectOf(identity), ...requestOf(call), operator: actsForHouse(identity) }
}

/**
 * Identifies the sender of a command that has no subject field, for the audit event in the `house` stream.
 */
export function senderOf(call: Call, reason: string | undefined): Sender {
  const subject = subjectOf(identityOf(call))
  return { subject, request: call.requestId, ...(reason !== undefined && { reason }) }
}

export function invalid(detail: string): HttpAnswer {
  return problemAnswer('field_invalid', { detail })
}

/** Only staff get here, so the headers of their request can be trusted. */
export function findSiteUrl({ publicUrl, serverTlsCert }: ServerConfig, request: HttpRequest): string {
  if (publicUrl !== undefined) return publicUrl
  const origin = request.header('origin')
  if (/^https?:\/\/[^/]+$/.test(origin)) return origin
  return `${serverTlsCert === undefined ? 'http' : 'https'}://${request.header('host')}`
}
