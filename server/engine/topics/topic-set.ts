/**
 * What a feature declares about its topics: where each value comes from, and which events change it.
 *
 * The two meet in keys. A topic lists the keys that concern it, and an event reports the keys that it changes. Values are the
 * responses of HTTP operations, run through the dispatcher, so a topic shows only what its listener could request.
 * Source: docs/reference/spec.md ROOM3, ROOM8.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { OperationId } from '../../../protocol/operations/index.ts'
import { listRoles } from '../../../protocol/operations/operation.ts'
import type { TopicKind, TopicValues } from '../../../protocol/socket/topics.ts'
import { type Cluster, ClusterError, type StreamEvent } from '../../../state-cluster/engine.ts'
import { hasRole, type Identity } from '../auth/auth.ts'
import { newRequestId } from '../http/derived-ids.ts'
import type { Call, Route } from '../http/route.ts'

export interface TopicSet {
  readonly sources: Sources
  /** Handlers of the feed's events, by type. They run for every such event while anybody listens, so keep them cheap. */
  readonly events?: {
    readonly [Type in StreamEvent['type']]?: (
      event: Extract<StreamEvent, { type: Type }>,
      watch: Watch,
    ) => void
  }
  /** Starts to follow changes that are not in the feed, until `signal` aborts because nobody listens any more. */
  follow?(watch: Watch, signal: AbortSignal): void
}

export type Sources = { readonly [Kind in TopicKind]?: Source<TopicValues[Kind]> }

export interface Source<Value = unknown> {
  /** The time between reads, for changes that no key reports. */
  readonly everyMs?: number
  /** The shortest time between two values, if listeners respond to each with expensive reads. */
  readonly gapMs?: number
  /** The keys of a private topic. A source without this function is shared, and is read without a token. */
  readonly keys?: (id: string, subject: string) => readonly string[]
  /** The keys of a shared topic. */
  readonly sharedKeys?: readonly string[]
  /** Resolves with null if the thing does not exist for this reader. */
  read(reading: Reading): Promise<Value | null>
}

export interface Reading extends Pick<Call, 'buildPayUrl'> {
  readonly routes: ReadonlyMap<OperationId, Route>
  readonly cluster: Cluster
  readonly id: string
  readonly identity: Identity | undefined
  /** How often one of the topic's keys has changed. */
  readonly changes: number
}

/** What a feature needs to report changes. */
export interface Watch {
  readonly cluster: Cluster
  readonly clock: Clock
  /** Has every topic with this key read again. */
  readonly changed: (key: string) => void
  readonly failed: (error: unknown) => void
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

/** The value of a topic that only tells its own subject that something has changed. */
export const countOwnChanges = async ({ changes, id, identity }: Reading): Promise<number | null> =>
  id === identity?.subject ? changes : null

/** The timing of a notice to staff. It is private, because each member of staff sees only their own sales. */
export const staffNotice = { everyMs: 10_000, keys: () => [] }
