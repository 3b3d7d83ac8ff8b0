/**
 * Collects the events of one id from the newest backwards, for the audit viewer. routes.ts adds the proofs.
 *
 * A page costs what it shows, however long the streams are. A narrowed page searches a limited number of events, so it may be
 * empty and still have a `next`. Source: docs/internals/spec.md AUDIT6.
 */
import type { SubjectId } from '../../../protocol/ids.ts'
import type { AuditNames } from '../../../protocol/ledger/answers.ts'
import { amountsAct } from '../../../protocol/operations/history-lines.ts'
import { type Cluster, type PlacedEvent, reads, type StreamEvent } from '../../../state-cluster/engine.ts'
import type { Call } from '../http/route.ts'
import { type AuditQuery, bidderOf, followPointer, listStreams, relatedBy } from './audit-pages.ts'

type Reader = Pick<Cluster, 'read'>

const readsPerRequest = 10
const eventsPerSearch = 500
/** The amounts of a command follow it within moments, so they are among this many later audit events. */
const eventsUntilAmounts = 200

/** What the office knows about the ids in an audit. Both calls reject with `ClusterError`. */
export interface AuditDirectory {
  /** The ids of one person, with those of merged records. */
  listIds(call: Call, id: SubjectId): Promise<readonly string[]>
  /** The names that the caller may see. */
  readNames(call: Call, ids: readonly string[]): Promise<AuditNames>
}

interface NewestQuery extends AuditQuery {
  /** The last position that the checkpoint covers. */
  readonly signedUpTo: number
  /** Only audit events with one of these names. */
  readonly acts?: readonly string[] | undefined
  /** Only events by or about the person who has these ids. */
  readonly personIds?: readonly string[] | undefined
}

/** Returns the events, newest first, and in `next` the `upTo` of the following page. Rejects with `ClusterError`. */
export async function readNewestEvents(reader: Reader, query: NewestQuery) {
  const { acts, bidder, id, limit, personIds } = query
  const isNarrowed = (acts ?? bidder ?? personIds) !== undefined
  const perRead = isNarrowed ? eventsPerSearch : limit

  const found: PlacedEvent[] = []
  const searched: PlacedEvent[] = []
  let next: number | undefined = query.upTo
  for (let count = 0; count < readsPerRequest && next !== undefined && found.length < limit; count++) {
    const tail = await readTail(reader, { ...query, upTo: next, limit: perRead })
    for (const stored of tail) {
      next = stored.position - 1
      const events = await followPointer(reader, query.groupId, stored)
      searched.push(...events)
      found.push(...events.filter(({ event }) => matches(event, query)))
      if (found.length === limit) break
    }
    if (tail.length < perRead && found.length < limit) next = undefined
  }

  const amounts = (acts ?? personIds) === undefined ? [] : await findAmounts(reader, query, found, searched)
  const events = [...new Set([...found, ...amounts])].sort(newestFirst)
  const hasRelated = id !== 'house' && !query.isAuction
  const related = hasRelated ? searched.flatMap(({ event }) => relatedBy(id, event)) : []
  return { events, related, next }
}

const newestFirst = (one: PlacedEvent, other: PlacedEvent): number => other.position - one.position

async function readTail(reader: Reader, query: AuditQuery): Promise<PlacedEvent[]> {
  const { after, groupId, limit, upTo } = query
  const all: PlacedEvent[] = []
  for (const stream of listStreams(query))
    all.push(...(await reader.read(reads.streamTail, { groupId, ...stream, upTo, limit })))
  return all
    .filter(({ position }) => position > after)
    .sort(newestFirst)
    .slice(0, limit)
}

function matches(event: StreamEvent, { acts, bidder, personIds }: NewestQuery): boolean {
  if (bidder !== undefined && bidderOf(event) !== bidder) return false
  if (acts === undefined && personIds === undefined) return true

  // Who placed a bid is a secret, which narrowing must not reveal.
  if (event.type !== 'act_done') return false
  const named: readonly unknown[] = [event.actor, event.object, event.person]
  return (acts?.includes(event.act) ?? true) && (personIds?.some((id) => named.includes(id)) ?? true)
}

const nameRequest = ({ event }: PlacedEvent): string | undefined =>
  event.type === 'act_done' && event.request !== undefined ? `${event.actor} ${event.request}` : undefined

/** Finds the events that add amounts to the acts that were found, which narrowing would leave out. */
async function findAmounts(
  reader: Reader,
  { groupId, signedUpTo, upTo }: NewestQuery,
  found: readonly PlacedEvent[],
  searched: readonly PlacedEvent[],
): Promise<PlacedEvent[]> {
  const requests = new Set(found.flatMap((one) => nameRequest(one) ?? []))
  if (requests.size === 0) return []

  const after = { groupId, kind: 'house', key: '', after: upTo, limit: eventsUntilAmounts } as const
  const later = (await reader.read(reads.stream, after))?.events ?? []
  return [...searched, ...later.filter(({ position }) => position <= signedUpTo)].filter(
    (one) =>
      one.event.type === 'act_done' && one.event.act === amountsAct && requests.has(nameRequest(one) ?? ''),
  )
}
