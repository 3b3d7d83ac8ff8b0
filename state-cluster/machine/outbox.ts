/**
 * The outbox: notifications that have yet to be published to buyers.
 *
 * Each owning server has a queue, in order of position. For MATCHING_AUCTIONS, NEW_BID and OUTBID, only the
 * latest entry per recipient and auction is kept, up to a limit per recipient. Some kinds of mail replace their
 * previous entry too. A full outbox takes no NEW_BID or OUTBID, and the number of auctions limits the other kinds.
 *
 * Commands such as engine/auctions/place-bid.ts add entries, and server/engine/jobs/publisher.ts reads and
 * acknowledges them.
 *
 * Invariant: positions rise by one in the group and never repeat. An entry stays until its owner acknowledges
 * it, or it is replaced or evicted as above. Such entries may linger in memory (`isGone`), but are never
 * counted or stored.
 * Source: docs/internals/spec.md OUTBOX1–OUTBOX7, OUTBOX11; docs/internals/design.md "Notifications".
 */

import {
  added,
  count,
  id,
  mark,
  optional,
  type Plain,
  record,
  text,
  type ValueOf,
} from '../../lib/wire/codec.ts'
import type { AuctionId, ServerId, SubjectId } from '../../protocol/ids.ts'
import { fail } from './core/assert.ts'
import { BlockLog, type Numbered } from './core/blocks.ts'
import type { Changes } from './core/changes.ts'
import type { OutboxFacts, OutboxKind, OutboxKindRules, OutboxPort } from './core/domain.ts'
import type { Group } from './core/group.ts'
import type { Limits } from './core/limits.ts'
import { outboxKindCodec, outboxKinds } from './tables.ts'

export const outboxRowKind = 3

const facts = {
  kind: outboxKindCodec,
  atMs: count,
  auctionId: optional(id<AuctionId>()),
  /** The event that caused it, where there is an auction (0 before its first event). */
  seq: optional(count),
  recipient: optional(id<SubjectId>()),
  price: optional(count),
  /** The W3C `traceparent` of the request that caused the entry, if that request is traced. */
  trace: added(text(55)),
}

/** One notification. If it names no recipient, the owner finds the recipients from its kind. */
export const outboxEntry = record('outbox entry', {
  /** 1, 2, 3 … in a group. */
  position: count,
  ...facts,
  /** The position of the previous waiting entry about the same auction, whoever owns it. Only reads set it. */
  follows: added(count),
  isByOperator: added(mark),
})
export type OutboxEntry = ValueOf<typeof outboxEntry>

/** key: block number   value: a block of these */
const row = record('outbox entry', {
  number: count,
  owner: id<ServerId>(),
  ...facts,
  isByOperator: added(mark),
})

export interface OutboxRecord extends Numbered, OutboxFacts {
  /** The position. */
  readonly number: number
  /** The record was replaced or dropped, and stays in its queue until compaction. Not stored. */
  isGone: boolean
}

const rulesOf = (kind: OutboxKind): OutboxKindRules =>
  outboxKinds.get(kind) ?? fail('the kind of an outbox entry is known', { kind })

/**
 * One recipient's replaceable entries, by kind and auction. Nested maps avoid building a composite key for
 * every bid.
 */
class Waiting {
  size = 0
  private readonly byKind = new Map<OutboxKind, Map<AuctionId | undefined, OutboxRecord>>()

  get({ auctionId, kind }: Pick<OutboxRecord, 'kind' | 'auctionId'>): OutboxRecord | undefined {
    return this.byKind.get(kind)?.get(auctionId)
  }

  /** Adds a record that is newer than all others, or puts one in the place of another with its number. */
  set(record: OutboxRecord): void {
    let ofKind = this.byKind.get(record.kind)
    if (ofKind === undefined) {
      ofKind = new Map()
      this.byKind.set(record.kind, ofKind)
    }
    const before = ofKind.size
    ofKind.set(record.auctionId, record)
    this.size += ofKind.size - before
  }

  delete({ auctionId, kind }: OutboxRecord): void {
    if (this.byKind.get(kind)?.delete(auctionId) === true) this.size--
  }

  /** Returns the record with the smallest number. Each kind's map is in insertion order. */
  oldest(): OutboxRecord | undefined {
    let oldest: OutboxRecord | undefined
    for (const ofKind of this.byKind.values()) {
      const first: OutboxRecord | undefined = ofKind.values().next().value
      if (first !== undefined && (oldest === undefined || first.number < oldest.number)) oldest = first
    }
    return oldest
  }

  all(): readonly OutboxRecord[] {
    return [...this.byKind.values()].flatMap((ofKind) => [...ofKind.values()])
  }
}

/** Outbox records are on the hot path, so they are encoded by hand. */
function encodeRecord(record: OutboxRecord): readonly Plain[] {
  const tuple = [
    record.number,
    record.owner,
    rulesOf(record.kind).code,
    record.atMs,
    record.auctionId ?? null,
    record.seq ?? null,
    record.recipient ?? null,
    record.price ?? null,
  ]
  if (record.isByOperator) return [...tuple, record.trace ?? null, mark.encode(true)]
  return record.trace === undefined ? tuple : [...tuple, record.trace]
}

/** Outbox entries that a server must publish, those after a position, in order. Without a server: those of all. */
export function outboxPage(
  { outbox }: { readonly outbox: Outbox },
  serverId: ServerId | undefined,
  after: number,
  limit: number,
): readonly OutboxEntry[] {
  const records =
    serverId === undefined ? outbox.pageOfAll(after, limit) : outbox.page(serverId, after, limit)
  return records.map(
    ({ number: position, kind, atMs, auctionId, seq, recipient, price, trace, isByOperator }) => ({
      position,
      kind,
      atMs,
      ...(auctionId === undefined ? {} : { auctionId }),
      ...(seq === undefined ? {} : { seq }),
      ...(recipient === undefined ? {} : { recipient }),
      ...(price === undefined ? {} : { price }),
      ...(trace === undefined ? {} : { trace }),
      ...(isByOperator && { isByOperator }),
    }),
  )
}

/** Adds `follows` to the entries of a page, so that their owner can keep the order with other owners. */
export function linkOutboxPage(outbox: Outbox, page: readonly OutboxEntry[]): readonly OutboxEntry[] {
  // The page is in order of position, so one pass over each auction's positions serves all its entries.
  const passes = new Map<AuctionId, { readonly positions: Iterator<number>; last?: number }>()

  return page.map((entry) => {
    const { auctionId, kind, position } = entry
    if (auctionId === undefined || rulesOf(kind).isUnordered) return entry

    const pass = passes.get(auctionId) ?? { positions: outbox.listPositionsAbout(auctionId) }
    passes.set(auctionId, pass)

    let follows = pass.last
    for (let next = pass.positions.next(); next.value < position; next = pass.positions.next())
      follows = next.value
    pass.last = position
    return follows === undefined ? entry : { ...entry, follows }
  })
}

/** The outbox entries of one owner, in order of position. */
interface Queue {
  records: OutboxRecord[]
  /** Index of the first record that is not acknowledged. */
  head: number
  /** The number of records from `head` on that have `isGone` set. */
  gone: number
}

export class Outbox implements OutboxPort {
  private readonly log: BlockLog<OutboxRecord>
  private readonly queues = new Map<ServerId, Queue>()
  /** Replaceable records; a recipient without any has no entry. */
  private readonly byRecipient = new Map<SubjectId, Waiting>()
  /** The waiting positions about each auction, in rising order. An auction without any has no entry. */
  private readonly byAuction = new Map<AuctionId, Set<number>>()
  private readonly countsByKind = new Map<OutboxKind, number>()
  private readonly group: Group
  private readonly limits: Limits

  constructor(changes: Changes, group: Group, limits: Limits) {
    this.log = new BlockLog<OutboxRecord>({ kind: outboxRowKind, encode: encodeRecord }, changes)
    this.group = group
    this.limits = limits
  }

  get size(): number {
    return this.log.size
  }

  /** Queues an entry, or returns `false` if it was dropped. The caller must touch the group's row. */
  add(facts: OutboxFacts): boolean {
    const { kind, owner } = facts
    this.makeRoom(facts)
    if (this.log.size >= this.limits.outboxMax && rulesOf(kind).isDroppable) {
      this.group.outboxEntriesDropped++
      return false
    }
    const number = ++this.group.outboxEntriesMade
    const record: OutboxRecord = {
      number,
      owner,
      kind,
      atMs: facts.atMs,
      auctionId: facts.auctionId,
      seq: facts.seq,
      recipient: facts.recipient,
      price: facts.price,
      trace: facts.trace,
      isByOperator: facts.isByOperator,
      isGone: false,
    }
    this.log.append(record)
    this.enqueue(record)
    return true
  }

  /** The waiting entries of a recipient that a later one can replace. */
  waitingFor(recipient: SubjectId): readonly OutboxRecord[] {
    return this.byRecipient.get(recipient)?.all() ?? []
  }

  /** The positions of all owners' waiting entries about an auction, in rising order. */
  listPositionsAbout(auctionId: AuctionId): Iterator<number> {
    return (this.byAuction.get(auctionId) ?? []).values()
  }

  /** Removes these outbox entries of the owner; positions rise. O(the outbox entries up to the last of them). */
  acknowledge(owner: ServerId, positions: readonly number[]): void {
    const queue = this.queues.get(owner)
    if (queue === undefined) return
    const { records } = queue
    const kept: OutboxRecord[] = []
    let { head } = queue
    let at = 0
    for (; head < records.length && at < positions.length;) {
      const record = records[head] as OutboxRecord
      const position = positions[at] as number
      if (position < record.number) at++
      else {
        head++
        if (record.isGone) queue.gone--
        else if (position === record.number) this.remove(record)
        else kept.push(record)
      }
    }
    // Records that were passed over stay: they move up to the new head.
    for (let place = head - 1; kept.length > 0; place--) {
      records[place] = kept.pop() as OutboxRecord
      head = place
    }
    this.settle(owner, queue, head)
  }

  /**
   * Moves outbox entries to other owners. `to` names an entry's new owner, or `undefined` if it stays. Looks at `limit`
   * entries at most, in order; returns how many moved.
   */
  move(from: ServerId, limit: number, to: (outboxEntry: OutboxRecord) => ServerId | undefined): number {
    const queue = this.queues.get(from)
    if (queue === undefined) return 0
    const kept: OutboxRecord[] = []
    const moved = new Map<ServerId, OutboxRecord[]>()
    let count = 0
    let end = queue.head
    for (let looked = 0; end < queue.records.length && looked < limit; end++) {
      const record = queue.records[end] as OutboxRecord
      if (record.isGone) continue
      looked++
      const owner = to(record)
      if (owner === undefined) {
        kept.push(record)
        continue
      }
      const next = { ...record, owner }
      this.log.replace(record, next)
      this.replaceWaiting(record, next)
      const own = moved.get(owner) ?? []
      if (own.length === 0) moved.set(owner, own)
      own.push(next)
      count++
    }
    const rest = [...kept, ...queue.records.slice(end).filter(({ isGone }) => !isGone)]
    if (rest.length === 0) this.queues.delete(from)
    else this.queues.set(from, { records: rest, head: 0, gone: 0 })
    for (const [owner, own] of moved) this.mergeInto(owner, own)
    return count
  }

  /** The timestamp of the oldest waiting entry, or `Infinity` if there is none. Amortised O(1). */
  oldestMs(): number {
    return this.log.first()?.atMs ?? Number.POSITIVE_INFINITY
  }

  countOf(kind: OutboxKind): number {
    return this.countsByKind.get(kind) ?? 0
  }

  /** Outbox entries that wait for this owner. O(1). */
  lengthOf(owner: ServerId): number {
    const queue = this.queues.get(owner)
    return queue === undefined ? 0 : queue.records.length - queue.head - queue.gone
  }

  /** The owner's outbox entries after a position, in order, at most `limit`. O(log n + limit + those that are gone). */
  page(owner: ServerId, after: number, limit: number): readonly OutboxRecord[] {
    const queue = this.queues.get(owner)
    if (queue === undefined) return []
    const { records } = queue
    let low = queue.head
    let high = records.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((records[middle] as OutboxRecord).number <= after) low = middle + 1
      else high = middle
    }
    const page: OutboxRecord[] = []
    for (; low < records.length && page.length < limit; low++) {
      const record = records[low] as OutboxRecord
      if (!record.isGone) page.push(record)
    }
    return page
  }

  /** Like `page`, for the entries of all owners. */
  pageOfAll(after: number, limit: number): readonly OutboxRecord[] {
    return this.listOwners()
      .flatMap((owner) => this.page(owner, after, limit))
      .sort((x, y) => x.number - y.number)
      .slice(0, limit)
  }

  /** The servers that have waiting entries, in order of id. */
  listOwners(): readonly ServerId[] {
    return [...this.queues.keys()].sort()
  }

  isReplaceable(kind: OutboxKind): boolean {
    return rulesOf(kind).isReplaceable
  }

  /** Loads one saved block. Blocks may come in any order; `indexing` must follow the last one. Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    const records: OutboxRecord[] = []
    for (const item of value) {
      if (item === null) continue
      // The fields are listed in the same order as in `add`. A spread would give each record its own hidden
      // class.
      const { atMs, auctionId, isByOperator, kind, number, owner, price, recipient, seq, trace } =
        row.decode(item)
      records.push({
        number,
        owner,
        kind,
        atMs,
        auctionId,
        seq,
        recipient,
        price,
        trace,
        isByOperator,
        isGone: false,
      })
    }
    this.log.load(records)
  }

  /** Builds the owners' queues from the loaded blocks; one step per outbox entry. */
  *indexing(): Generator<void, void> {
    for (const record of this.log.all()) {
      this.enqueue(record)
      yield
    }
  }

  blocks(): ReturnType<BlockLog<OutboxRecord>['sorted']> {
    return this.log.sorted()
  }

  private enqueue(record: OutboxRecord): void {
    const { auctionId, kind, number, recipient } = record
    this.queueOf(record.owner).records.push(record)
    this.countsByKind.set(kind, this.countOf(kind) + 1)

    if (auctionId !== undefined && !rulesOf(kind).isUnordered) {
      const positions = this.byAuction.get(auctionId)
      if (positions === undefined) this.byAuction.set(auctionId, new Set([number]))
      else positions.add(number)
    }

    if (recipient === undefined || !rulesOf(kind).isReplaceable) return
    let waiting = this.byRecipient.get(recipient)
    if (waiting === undefined) {
      waiting = new Waiting()
      this.byRecipient.set(recipient, waiting)
    }
    waiting.set(record)
  }

  /** Removes the entry that a new one replaces, or the recipient's oldest if it is at its limit. */
  private makeRoom(facts: Pick<OutboxRecord, 'kind' | 'recipient' | 'auctionId'>): void {
    const { kind, recipient } = facts
    if (recipient === undefined || !rulesOf(kind).isReplaceable) return
    const waiting = this.byRecipient.get(recipient)
    if (waiting === undefined) return
    const same = waiting.get(facts)
    const isFull = waiting.size >= this.limits.outboxPerSubjectMax
    const leaves = same ?? (isFull ? waiting.oldest() : undefined)
    if (leaves === undefined) return
    if (same === undefined) this.group.outboxEntriesDropped++
    this.remove(leaves)
    const queue = this.queues.get(leaves.owner) ?? fail('an entry is in the queue of its owner', { kind })
    leaves.isGone = true
    queue.gone++
    this.settle(leaves.owner, queue, queue.head)
  }

  /** Takes a record out of everything but its queue. */
  private remove(record: OutboxRecord): void {
    this.log.remove(record)
    this.countsByKind.set(record.kind, this.countOf(record.kind) - 1)
    this.replaceWaiting(record, undefined)

    const { auctionId, number } = record
    if (auctionId === undefined) return
    const positions = this.byAuction.get(auctionId)
    positions?.delete(number)
    if (positions?.size === 0) this.byAuction.delete(auctionId)
  }

  private replaceWaiting(record: OutboxRecord, next: OutboxRecord | undefined): void {
    const { kind, recipient } = record
    if (recipient === undefined || !rulesOf(kind).isReplaceable) return
    const waiting = this.byRecipient.get(recipient)
    if (waiting?.get(record) !== record) fail('a waiting entry is known by its recipient', { kind })
    // Overwriting the key keeps the record's place in the map's order.
    if (next !== undefined) waiting.set(next)
    else if (waiting.size > 1) waiting.delete(record)
    else this.byRecipient.delete(recipient)
  }

  /** Sets the queue's head. The records before it, and those that are gone, are freed when they are many. */
  private settle(owner: ServerId, queue: Queue, head: number): void {
    const { records } = queue
    queue.head = head
    const unused = head + queue.gone
    if (unused === records.length) this.queues.delete(owner)
    else if (unused > 1_024 && unused * 2 > records.length) {
      queue.records = records.slice(head).filter(({ isGone }) => !isGone)
      queue.head = 0
      queue.gone = 0
    }
  }

  /** Merges entries of another owner into this one's, by position. O(both). */
  private mergeInto(owner: ServerId, own: readonly OutboxRecord[]): void {
    const queue = this.queueOf(owner)
    const merged: OutboxRecord[] = []
    let at = queue.head
    for (const record of own) {
      for (; at < queue.records.length; at++) {
        const there = queue.records[at] as OutboxRecord
        if (there.number > record.number) break
        if (!there.isGone) merged.push(there)
      }
      merged.push(record)
    }
    for (; at < queue.records.length; at++) {
      const there = queue.records[at] as OutboxRecord
      if (!there.isGone) merged.push(there)
    }
    queue.records = merged
    queue.head = 0
    queue.gone = 0
  }

  private queueOf(owner: ServerId): Queue {
    let queue = this.queues.get(owner)
    if (queue === undefined) {
      queue = { records: [], head: 0, gone: 0 }
      this.queues.set(owner, queue)
    }
    return queue
  }
}
