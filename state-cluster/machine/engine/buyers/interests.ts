/**
 * What a buyer's record says about notices of matching auctions, and the indexes that find their recipients.
 *
 * The indexes are derived from the records, and have no rows. The rules are in office/interests/.
 * Source: docs/internals/spec.md MATCH1 to MATCH6.
 */
import { added, count, flag, id, list, optional, record, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { noticeChannels } from '../../../../protocol/office/match-notices.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { mergeAfter, OrderedSet } from '../../core/ordered-set.ts'
import { findNextForBoth } from './earlier-due-notices.ts'
import type { Endpoint } from './endpoint.ts'
import { InterestsByWord } from './interests-by-word.ts'
import { channelNoticesCodec, type DueNotice, findNextOnChannel } from './notice-channels.ts'

/** With the feature `delivered_notices`, new notices go into `mail` and `push`. The three fields before them only drain. */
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
  mail: added(channelNoticesCodec),
  push: added(channelNoticesCodec),
})
export type InterestNotices = ValueOf<typeof interestNoticesCodec>

/**
 * Notices wait in one queue for push and two for mail, so that no correction waits behind news for which the quota has no room.
 * `both` has the notices from before the feature `delivered_notices`, each of which is sent by mail and by push. `mail` has
 * all of `corrections` and `news`, and is used until the feature `recorded_messages` is on.
 */
const noticeLanes = ['both', 'mail', 'corrections', 'news', 'push'] as const
export type NoticeLane = (typeof noticeLanes)[number]

export function findNextNotice(
  notices: InterestNotices | undefined,
  lane: NoticeLane,
): DueNotice | undefined {
  if (notices?.isOn !== true) return undefined
  if (lane === 'both') return findNextForBoth(notices)
  if (lane === 'mail' || lane === 'push') return notices[lane] && findNextOnChannel(notices[lane])
  if (notices.mail === undefined) return undefined

  const isCorrection = lane === 'corrections'
  const sales = notices.mail.sales.filter(({ told }) => (told !== undefined) === isCorrection)
  return findNextOnChannel(isCorrection ? { sales } : { ...notices.mail, sales })
}

class BuyersByTag {
  private readonly sets = new Map<string, OrderedSet<SubjectId>>()
  private readonly tagsById = new Map<SubjectId, readonly string[]>()
  /** Follows which tags have any buyer. */
  private readonly inUse: Pick<InterestsByWord, 'add' | 'remove'> | undefined

  constructor(inUse?: Pick<InterestsByWord, 'add' | 'remove'>) {
    this.inUse = inUse
  }

  set(buyerId: SubjectId, tags: readonly string[]): void {
    const before = this.tagsById.get(buyerId) ?? []
    if (before.length === tags.length && before.every((tag, at) => tag === tags[at])) return

    for (const tag of before) {
      const buyers = this.sets.get(tag)
      buyers?.delete(buyerId)
      if (buyers?.size !== 0) continue
      this.sets.delete(tag)
      this.inUse?.remove(tag)
    }

    for (const tag of tags) {
      const buyers = this.sets.get(tag) ?? new OrderedSet<SubjectId>()
      if (buyers.size === 0) this.inUse?.add(tag)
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

/** Buyers in the order in which their next notices are due. */
class DueBuyers {
  private readonly due = new OrderedSet<Due>(isDueBefore)
  private readonly byId = new Map<SubjectId, Due>()

  get first(): Due | undefined {
    return this.due.firstAfter(undefined)
  }

  set(buyerId: SubjectId, dueMs: number | undefined): void {
    const before = this.byId.get(buyerId)
    if (before?.dueMs === dueMs) return
    if (before !== undefined) this.due.delete(before)
    this.byId.delete(buyerId)

    if (dueMs === undefined) return
    const due = { buyerId, dueMs }
    this.due.add(due)
    this.byId.set(buyerId, due)
  }
}

const takesNewAuctions = ({ isPaused, kinds }: Endpoint): boolean =>
  !isPaused && (kinds.length === 0 || kinds.includes('NEW_AUCTION'))

const listNoticedSales = (notices: InterestNotices): SaleId[] => [
  ...new Set(noticeChannels.flatMap((channel) => notices[channel]?.sales ?? []).map(({ saleId }) => saleId)),
]

export class InterestIndex {
  /** Buyers with a webhook that takes NEW_AUCTION. */
  readonly withWebhooks = new BuyersByTag()
  /** The distinct interests of `subscribers`. */
  readonly byWord = new InterestsByWord()
  /** Real people who have asked for notices. */
  readonly subscribers = new BuyersByTag(this.byWord)
  /** Subscribers by the id of each sale whose notice they have had, or may be getting. */
  readonly readers = new BuyersByTag()
  readonly due: Readonly<Record<NoticeLane, DueBuyers>> = {
    both: new DueBuyers(),
    mail: new DueBuyers(),
    corrections: new DueBuyers(),
    news: new DueBuyers(),
    push: new DueBuyers(),
  }

  /** Call after a change to any of these fields. */
  update({ endpoint, endpoints = [], id: buyerId, interestNotices, interests }: Indexed): void {
    const hasWebhook = endpoint !== undefined || endpoints.some(takesNewAuctions)
    const isSubscriber = interestNotices?.isOn === true && findRehearsalOf(buyerId) === undefined
    this.withWebhooks.set(buyerId, hasWebhook ? interests : [])
    this.subscribers.set(buyerId, isSubscriber ? interests : [])
    this.readers.set(buyerId, isSubscriber ? listNoticedSales(interestNotices) : [])
    for (const lane of noticeLanes) this.due[lane].set(buyerId, findNextNotice(interestNotices, lane)?.dueMs)
  }

  delete(buyerId: SubjectId): void {
    this.update({ id: buyerId, interests: [] })
  }
}
