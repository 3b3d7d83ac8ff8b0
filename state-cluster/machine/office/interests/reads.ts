/** The reads that decide who gets a notice of matching auctions, and when. Source: docs/internals/spec.md MATCH2 to MATCH9. */
import {
  type Codec,
  count,
  id,
  list,
  message,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, GroupId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { findSaleChange, noticeChannels } from '../../../../protocol/office/match-notices.ts'
import { keys } from '../../core/keys.ts'
import { limits } from '../../core/limits.ts'
import { type Read, type ReadSource, readOfGroup } from '../../core/read.ts'
import { buyersPerCommandMax, listChannelsToTell, newsShape } from './channel-commands.ts'
import { findSaleNotice } from './channel-notices.ts'
import { countRoom, listLanes } from './commands.ts'
import { isNews, newLotsShape } from './earlier-notices.ts'
import { matches, matchNotice } from './matches.ts'
import { findSale, readSaleFacts } from './sale-facts.ts'

/** Subscribers that one read examines, so that it delays no bid. */
const examinedMax = 500

/** The buyers for one command. A page may be empty: continue until `next` is absent. */
const pageCodec = message('page of subscribers', {
  buyerIds: list(id<SubjectId>()),
  next: optional(id<SubjectId>()),
})
type Page = ValueOf<typeof pageCodec>

function fillPage(examined: readonly SubjectId[], isWanted: (buyerId: SubjectId) => boolean): Page {
  const buyerIds: SubjectId[] = []
  for (const buyerId of examined)
    if (buyerIds.length < buyersPerCommandMax && isWanted(buyerId)) buyerIds.push(buyerId)

  const next = buyerIds[buyersPerCommandMax - 1] ?? examined[examinedMax - 1]
  return { buyerIds, ...(next !== undefined && { next }) }
}

/** The subscribers to whom these lots are news, for `note_matches`. */
const subscribersToTell = readOfGroup({
  code: 865,
  args: record('subscribers to tell', {
    tags: list(text(), limits.tagsPerAuctionMax),
    after: optional(id<SubjectId>()),
    ...newLotsShape,
  }),
  answer: pageCodec,
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run({ state: { buyers } }, query) {
    const examined = buyers.interests.subscribers.page(query.tags, query.after, examinedMax)
    return fillPage(examined, (buyerId) => isNews(buyers.get(buyerId)?.interestNotices, query))
  },
})

/** The distinct interests of subscribers that match any of these auctions, unless it has ended. */
const matchedInterests: Read<{ readonly auctionIds: readonly AuctionId[] }, readonly string[]> = {
  code: 871,
  args: record('matched interests', { auctionIds: list(id<AuctionId>()) }),
  answer: list(text()),
  scope: () => 'all',
  dependsOn: () => [keys.people, keys.listings],
  run(sources, { auctionIds }) {
    const lots = sources
      .flatMap(({ state }) => auctionIds.flatMap((auctionId) => state.auctions.inMemory(auctionId) ?? []))
      .filter(({ hasEnded }) => !hasEnded)
    const { buyers } = (sources[0] as ReadSource).state
    return buyers.interests.byWord.listMatching(lots.map(({ terms }) => terms))
  },
}

/** The subscribers who have any of these interests and need a notice, for `note_news`. */
const subscribersWithNews = readOfGroup({
  code: 872,
  args: record('subscribers with news', {
    interests: list(text(), limits.tagsPerAuctionMax),
    after: optional(id<SubjectId>()),
    ...newsShape,
  }),
  answer: pageCodec,
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run({ state: { buyers } }, query) {
    const examined = buyers.interests.subscribers.page(query.interests, query.after, examinedMax)
    return fillPage(examined, (buyerId) => listChannelsToTell(buyers.get(buyerId), query).length > 0)
  },
})

const readersQueryCodec = record('readers to correct', {
  saleId: id<SaleId>(),
  /** The end of a lot matters only if it was the last, and a new lot only if the sale was over or has its date from its lots. */
  cause: word({ lot_ended: 1, lot_added: 2, other: 3 }),
  after: optional(id<SubjectId>()),
})

/** The readers of a sale's notice who may have been told something untrue, for `note_sale_change`. */
const readersToCorrect: Read<ValueOf<typeof readersQueryCodec>, Page> = {
  code: 873,
  args: readersQueryCodec,
  answer: pageCodec,
  scope: () => 'all',
  dependsOn: () => [keys.moment],
  run(sources, { after, cause, saleId }) {
    const { buyers, group } = (sources[0] as ReadSource).state
    const facts = readSaleFacts(findSale(sources, saleId))
    if (cause === 'lot_ended' && facts.end === undefined) return { buyerIds: [] }

    // A notice or a correction may be on its way, so a record that agrees with the facts may be about to change.
    const mayBeWrong = (buyerId: SubjectId): boolean =>
      noticeChannels.some((channel) => {
        const notice = findSaleNotice(buyers.get(buyerId)?.interestNotices?.[channel], saleId)
        if (notice === undefined || notice.waitsSinceMs !== undefined) return false
        const { told } = notice
        if (cause === 'lot_added' && told?.nextCloseMs === undefined) return told?.end !== undefined
        return cause === 'other' || !told || findSaleChange(told, facts, group.lastAtMs) !== undefined
      })
    return fillPage(buyers.interests.readers.page([saleId], after, examinedMax), mayBeWrong)
  },
}

/** Whether `queue_matches` would queue a notice at this time. `no_room`: one is due, but the outbox has enough of them. */
const dueMatches = readOfGroup({
  code: 866,
  args: record('due matches', { nowMs: count }),
  answer: word({ none: 1, no_room: 2, due: 3 }),
  scope: () => 'first',
  dependsOn: () => [keys.moment],
  run({ state }, { nowMs }) {
    const lanes = listLanes(state).filter(
      (lane) => (state.buyers.interests.due[lane].first?.dueMs ?? Number.POSITIVE_INFINITY) <= nowMs,
    )
    if (lanes.length === 0) return 'none' as const
    return lanes.some((lane) => countRoom(state, lane) > 0) ? ('due' as const) : ('no_room' as const)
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

export const interestReads = {
  dueMatches,
  matchedInterests,
  matches,
  matchNotice,
  readersToCorrect,
  restoredOutboxPosition,
  subscribersToTell,
  subscribersWithNews,
}
