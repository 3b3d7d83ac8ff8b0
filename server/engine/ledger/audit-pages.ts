/**
 * Collects the events of one id for an audit, page by page. routes.ts adds the proofs.
 *
 * The id is looked up in every kind of stream, so the caller need not say what it identifies. A client that
 * follows `next` gets each event exactly once. Source: docs/internals/spec.md AUDIT1.
 */
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId, GroupId, SubjectId } from '../../../protocol/ids.ts'
import type { AuditBody } from '../../../protocol/ledger/answers.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type Cluster, type PlacedEvent, reads, type StreamEvent } from '../../../state-cluster/engine.ts'

type Reader = Pick<Cluster, 'read'>
type Related = AuditBody['related']

export interface AuditQuery {
  readonly groupId: GroupId
  readonly id: string
  /** Whether the id is that of an auction whose history is kept. */
  readonly isAuction: boolean
  /** Only the bids of this subject. */
  readonly bidder?: string | undefined
  /** Positions with after < position ≤ upTo. */
  readonly after: number
  readonly upTo: number
  readonly limit: number
}

/** Rejects with `ClusterError`. */
export async function auditPage(reader: Reader, query: AuditQuery) {
  const { after, bidder, groupId, id, isAuction, limit, upTo } = query
  const all: PlacedEvent[] = []
  for (const stream of listStreams(query)) {
    const page = await reader.read(reads.stream, { groupId, ...stream, after, limit })
    all.push(...(page?.events ?? []).filter(({ position }) => position <= upTo))
  }
  const taken = all.sort((a, b) => a.position - b.position).slice(0, limit)
  const events: PlacedEvent[] = []
  for (const placed of taken) {
    if (bidder !== undefined && bidderOf(placed.event) !== bidder) continue
    events.push(...(await followPointer(reader, groupId, placed)))
  }
  const related = id === 'house' || isAuction ? [] : events.flatMap(({ event }) => relatedBy(id, event))
  return { events, related, next: taken.length === limit ? taken.at(-1)?.position : undefined }
}

export function listStreams({ id, isAuction }: AuditQuery) {
  if (!isAuction && id === 'house') return [{ kind: 'house', key: '' } as const]
  const kinds = isAuction
    ? (['auction', 'dossier'] as const)
    : (['trail', 'account', 'sale', 'book', 'conditions'] as const)
  return kinds.map((kind) => ({ kind, key: id }))
}

/** Dossiers and trails only point to audit events. Any other event is returned as it is. */
export async function followPointer(
  reader: Reader,
  groupId: GroupId,
  placed: PlacedEvent,
): Promise<readonly PlacedEvent[]> {
  const { event } = placed
  if (!('actAt' in event)) return [placed]
  const place = { groupId, kind: 'house', key: '', after: event.actAt - 1, limit: 1 } as const
  return (await reader.read(reads.stream, place))?.events ?? []
}

export function bidderOf(event: StreamEvent): SubjectId | undefined {
  if (event.type === 'bid_placed') return event.secret.bidderId
  return event.type === 'bid_unsealed' || event.type === 'maximum_lowered' ? event.bidderId : undefined
}

export function relatedBy(id: string, event: StreamEvent): Related {
  if ('auctionId' in event) return [{ id: event.auctionId, bidder: id }]
  if (event.type !== 'act_done' || event.object === undefined) return []
  if (lotOfId(event.object as AuctionId)?.saleId === id) return [{ id: event.object }]
  return event.act === 'cancel_auction' && event.actor !== id ? [{ id: event.object, bidder: id }] : []
}

/**
 * Lists the running auctions in which a subject has bid, because its account stream may not show them yet.
 * Rejects with `ClusterError`.
 */
export async function ledBy(reader: Reader, bidderId: SubjectId): Promise<Related> {
  const related: Related[number][] = []
  const pages = iteratePages((after?: string) =>
    reader.read(reads.ownBids, { bidderId, limit: 50, ...(after !== undefined && { after }) }),
  )
  for await (const page of pages) {
    // A sealed, absentee or written bid gives no standing yet, and listing its auction would reveal it (SEALED2).
    for (const { auction, you } of page.auctions)
      if (you.status !== 'none') related.push({ id: auction.id, bidder: bidderId })
  }
  return related
}
