/**
 * What a feature declares about its topics: where each value comes from.
 *
 * Values are the responses of HTTP operations, run through the dispatcher, so a topic shows only what its listener could
 * request, and follows whatever the operation reads.
 * Source: docs/internals/spec.md ROOM3, ROOM8.
 */
import type { OperationId } from '../../../protocol/operations/index.ts'
import { listRoles } from '../../../protocol/operations/operation.ts'
import type { TopicKind, TopicValues } from '../../../protocol/socket/topics.ts'
import { type Cluster, ClusterError, type Key } from '../../../state-cluster/engine.ts'
import { hasRole, type Identity } from '../auth/auth.ts'
import { listOwnIds, owns } from '../auth/caller.ts'
import { newRequestId } from '../http/derived-ids.ts'
import type { Call, Route } from '../http/route.ts'

export interface TopicSet {
  readonly sources: Sources
}

export type Sources = { readonly [Kind in TopicKind]?: Source<TopicValues[Kind]> }

export interface Source<Value = unknown> {
  /** The shortest time between two values, if listeners respond to each with expensive reads. */
  readonly gapMs?: number
  /** A whole room listens, and a new value can wait for the tick of a socket that has a board. */
  readonly waitsForTick?: true
  /** A private topic is read with its listener's token. Any other is shared, and is read without one. */
  readonly isPrivate?: true
  /** The keys whose touches `changes` counts. The listener must be entitled to know of each. */
  readonly counts?: (id: string, listener: Identity | undefined) => readonly Key[]
  /** Resolves with null if the thing does not exist for this reader. */
  read(reading: Reading): Promise<Value | null>
}

export interface Reading extends Pick<Call, 'buildPayUrl'> {
  readonly routes: ReadonlyMap<OperationId, Route>
  readonly cluster: Cluster
  readonly id: string
  readonly identity: Identity | undefined
  /** How often a key of `counts` was touched. */
  readonly changes: number
}

/** Resolves with the response of an operation for the topic's id and listener, or with null if it is refused. */
export async function runOperation<Body>(
  operationId: OperationId,
  { buildPayUrl, cluster, id, identity, routes }: Reading,
): Promise<Body | null> {
  const route = routes.get(operationId) as Route
  const { allow, path } = route.operation
  if (allow !== undefined && !listRoles(route.operation)?.some((role) => hasRole(identity, role))) return null

  const request = {
    method: 'GET',
    path: path.replace(':id', id),
    query: '',
    peerAddress: '',
    header: () => '',
    has: () => false,
  }
  const call = { request, params: { id }, query: new URLSearchParams(), identity, address: '', cluster }
  const { body, status } = await route.handle({ ...call, buildPayUrl, requestId: newRequestId() }, '')

  if (status >= 500) throw new ClusterError('unavailable', `${operationId} responded with ${status}`)
  return status === 200 ? JSON.parse(body as string) : null
}

/** A topic that only tells its own subject that something has changed, under any of their merged ids. */
export const countOwnChanges = (counts: (subject: string) => readonly Key[]): Source<number> => ({
  isPrivate: true,
  counts: (_, listener) => (listener === undefined ? [] : listOwnIds(listener).flatMap((id) => counts(id))),
  read: async ({ changes, id, identity }) => (owns(identity, id) ? changes : null),
})
