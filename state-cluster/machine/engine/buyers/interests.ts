/**
 * What a buyer's record says about notices of matching auctions, and the indexes that find their recipients.
 *
 * The indexes are derived from the records, and have no rows. The rules are in office/interests/.
 * Source: docs/internals/spec.md MATCH1 to MATCH6.
 */
import { count, flag, id, list, optional, record, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { mergeAfter, OrderedSet } from '../../core/ordered-set.ts'
import type { Endpoint } from './endpoint.ts'

/** A notice waits this long after its first match, so that it also names the lots that are added with it. */
const settleMs = 3_000
/** The shortest time between two notices of single items. */
const itemsPaceMs = 86_400_000

export const interestNoticesCodec = record('notices of interests', {
  /** False if the buyer has stopped them. A buyer who never chose has no such record. */
  isOn: flag,
  /** The sales that have matched, the latest last. `matchedAtMs` is present until the notice is queued. */
  sales: list(record('matched sale', { saleId: id<SaleId>(), matchedAtMs: optional(count) })),
  /** When the first single item was created that no notice covers yet. */
  itemsSinceMs: optional(count),
  /** The latest notice of single items. It covers those that were created from `sinceMs` to `queuedAtMs`. */
  itemsNotice: optional(
    record('notice of items', { sinceMs: count, queuedAtMs: count, mailedAtMs: optional(count) }),
  ),
})
export type InterestNotices = ValueOf<typeof interestNoticesCodec>

/** A notice of matching auctions that is not queued yet. `saleId` is absent if they belong to no sale. */
interface DueNotice {
  readonly saleId?: SaleId
  readonly dueMs: number
}

export function findNextNotice({ itemsNotice, itemsSinceMs, sales }: InterestNotices): DueNotice | undefined {
  const waiting: DueNotice[] = sales.flatMap(({ matchedAtMs, saleId }) =>
    matchedAtMs === undefined ? [] : { saleId, dueMs: matchedAtMs + settleMs },
  )

  if (itemsSinceMs !== undefined) {
    const { mailedAtMs = 0, queuedAtMs = 0 } = itemsNotice ?? {}
    const allowedMs = itemsNotice === undefined ? 0 : Math.max(queuedAtMs, mailedAtMs) + itemsPaceMs
    waiting.push({ dueMs: Math.max(itemsSinceMs + settleMs, allowedMs) })
  }
  return waiting.sort((one, other) => one.dueMs - other.dueMs)[0]
}

class BuyersByTag {
  private readonly sets = new Map<string, OrderedSet<SubjectId>>()
  private readonly tagsById = new Map<SubjectId, readonly string[]>()

  set(buyerId: SubjectId, tags: readonly string[]): void {
    for (const tag of this.tagsById.get(buyerId) ?? []) {
      const buyers = this.sets.get(tag)
      buyers?.delete(buyerId)
      if (buyers?.size === 0) this.sets.delete(tag)
    }

    for (const tag of tags) {
      const buyers = this.sets.get(tag) ?? new OrderedSet<SubjectId>()
      buyers.add(buyerId)
      this.sets.set(tag, buyers)
    }
    if (tags.length === 0) this.tagsById.delete(buyerId)
    else this.tagsById.set(buyerId, tags)
  }

  /** A page of the buyers who have any of the tags, by id. O(limit × tags). */
  page(tags: readonly string[], after: SubjectId | undefined, limit: number): SubjectId[] {
    return mergeAfter(
      tags.flatMap((tag) => this.sets.get(tag) ?? []),
      after,
      limit,
    )
  }
}

interface Indexed {
  readonly id: SubjectId
  readonly interests: readonly string[]
  readonly endpoint?: string | undefined
  readonly endpoints?: readonly Endpoint[] | undefined
  readonly interestNotices?: InterestNotices | undefined
}

interface Due {
  readonly buyerId: SubjectId
  readonly dueMs: number
}

const isDueBefore = (one: Due, other: Due): boolean =>
  one.dueMs < other.dueMs || (one.dueMs === other.dueMs && one.buyerId < other.buyerId)

const takesNewAuctions = ({ isPaused, kinds }: Endpoint): boolean =>
  !isPaused && (kinds.length === 0 || kinds.includes('NEW_AUCTION'))

export class InterestIndex {
  /** Buyers with a webhook that takes NEW_AUCTION. */
  readonly withWebhooks = new BuyersByTag()
  /** Real people who have asked for notices. */
  readonly subscribers = new BuyersByTag()
  private readonly due = new OrderedSet<Due>(isDueBefore)
  private readonly dueById = new Map<SubjectId, Due>()

  /** The buyer whose next notice is due first. */
  get firstDue(): Due | undefined {
    return this.due.firstAfter(undefined)
  }

  /** Call after a change to any of these fields. */
  update({ endpoint, endpoints = [], id: buyerId, interestNotices, interests }: Indexed): void {
    const hasWebhook = endpoint !== undefined || endpoints.some(takesNewAuctions)
    const isSubscriber = interestNotices?.isOn === true && findRehearsalOf(buyerId) === undefined
    this.withWebhooks.set(buyerId, hasWebhook ? interests : [])
    this.subscribers.set(buyerId, isSubscriber ? interests : [])

    const before = this.dueById.get(buyerId)
    if (before !== undefined) this.due.delete(before)
    this.dueById.delete(buyerId)

    const next = interestNotices && findNextNotice(interestNotices)
    if (next === undefined) return
    const due = { buyerId, dueMs: next.dueMs }
    this.due.add(due)
    this.dueById.set(buyerId, due)
  }

  delete(buyerId: SubjectId): void {
    this.update({ id: buyerId, interests: [] })
  }
}
