/** The reads that decide who gets a notice of matching auctions, and when. Source: docs/internals/spec.md MATCH2 to MATCH6. */
import {
  type Codec,
  count,
  id,
  list,
  message,
  optional,
  record,
  text,
  word,
} from '../../../../lib/wire/codec.ts'
import type { GroupId, SubjectId } from '../../../../protocol/ids.ts'
import { keys } from '../../core/keys.ts'
import { limits } from '../../core/limits.ts'
import { readOfGroup } from '../../core/read.ts'
import { buyersPerCommandMax, countRoom, newLotsShape } from './commands.ts'
import { matches } from './matches.ts'
import { isNews } from './notices.ts'

/** Subscribers that one read examines, so that it delays no bid. */
const examinedMax = 500

/** The subscribers to whom these lots are news, for one `note_matches`. A page may be empty: continue until `next` is absent. */
const subscribersToTell = readOfGroup({
  code: 865,
  args: record('subscribers to tell', {
    tags: list(text(), limits.tagsPerAuctionMax),
    after: optional(id<SubjectId>()),
    ...newLotsShape,
  }),
  answer: message('page of subscribers', {
    buyerIds: list(id<SubjectId>()),
    next: optional(id<SubjectId>()),
  }),
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run({ state: { buyers } }, query) {
    const examined = buyers.interests.subscribers.page(query.tags, query.after, examinedMax)
    const buyerIds = examined
      .filter((buyerId) => isNews(buyers.get(buyerId)?.interestNotices, query))
      .slice(0, buyersPerCommandMax)

    const next = buyerIds[buyersPerCommandMax - 1] ?? examined[examinedMax - 1]
    return { buyerIds, ...(next !== undefined && { next }) }
  },
})

/** Whether `queue_matches` would queue a notice at this time. `no_room`: one is due, but the outbox has enough of them. */
const dueMatches = readOfGroup({
  code: 866,
  args: record('due matches', { nowMs: count }),
  answer: word({ none: 1, no_room: 2, due: 3 }),
  scope: () => 'first',
  dependsOn: () => [keys.moment],
  run({ state }, { nowMs }) {
    const first = state.buyers.interests.firstDue
    if (first === undefined || first.dueMs > nowMs) return 'none' as const
    return countRoom(state) > 0 ? ('due' as const) : ('no_room' as const)
  },
})

/** The group's outbox entries up to this position are from before the latest restore or recovery. */
const restoredOutboxPosition = readOfGroup({
  code: 867,
  args: record('restored outbox position', { groupId: count as Codec<GroupId> }),
  answer: count,
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.house],
  run: ({ state }) => state.house.restoredOutboxPosition ?? 0,
})

export const interestReads = { dueMatches, matches, restoredOutboxPosition, subscribersToTell }
