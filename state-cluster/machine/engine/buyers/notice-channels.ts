/**
 * What a buyer's record says about notices of matching auctions on one channel, e-mail or push. Needs the feature
 * `delivered_notices`. The rules are in office/interests/channel-notices.ts.
 *
 * Source: docs/internals/spec.md MATCH2, MATCH3.
 */
import {
  added,
  count,
  id,
  list,
  mark,
  optional,
  record,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'

/** A notice waits this long after its first match, so that it also names the lots that are added with it. */
export const settleMs = 3_000
/** The shortest time between two notices of single items. */
export const itemsPaceMs = 86_400_000

export const saleFactsCodec = record('facts of a sale', {
  opensAtMs: optional(count),
  closesAtMs: optional(count),
  placeHash: optional(count),
  end: optional(word({ called_off: 1, ended: 2 })),
  nextCloseMs: added(count),
  /** Needs the feature `recorded_messages`. */
  hasEarlierLot: added(mark),
})

const noticeShape = {
  /** Present while a notice waits to be queued: when its cause happened. */
  waitsSinceMs: optional(count),
  /** The outbox position of the last push message that was delivered. Its copies for other browsers are no repeats. */
  toldBy: optional(count),
}

const saleNoticeCodec = record('notice of a sale', {
  saleId: id<SaleId>(),
  ...noticeShape,
  /** What the last delivered notice said. Absent until one is delivered. */
  told: optional(saleFactsCodec),
})
export type SaleNotice = ValueOf<typeof saleNoticeCodec>

const itemsNoticeCodec = record('daily notice', {
  ...noticeShape,
  toldAtMs: optional(count),
  /** Until a notice is delivered, it covers the items from this time on. */
  sinceMs: optional(count),
  /** After that, it covers the items that each group has created beyond this number. */
  seen: optional(list(count)),
  /** It also covers these older items, whose title or tags have changed. */
  edited: list(id<AuctionId>()),
  /** The items that the latest notices named, the latest last. An edit does not make them new. */
  named: list(id<AuctionId>()),
})
export type ItemsNotice = ValueOf<typeof itemsNoticeCodec>

export const channelNoticesCodec = record('notices on a channel', {
  /** The latest last. */
  sales: list(saleNoticeCodec),
  items: optional(itemsNoticeCodec),
})
export type ChannelNotices = ValueOf<typeof channelNoticesCodec>

/** A notice that is not queued yet. `saleId` is absent for the daily notice. */
export interface DueNotice {
  readonly saleId?: SaleId
  readonly dueMs: number
}

export const findEarliestItemsMs = (items: ItemsNotice | undefined): number =>
  items?.toldAtMs === undefined ? 0 : items.toldAtMs + itemsPaceMs

export function findNextOnChannel({ items, sales }: ChannelNotices): DueNotice | undefined {
  const waiting: DueNotice[] = sales.flatMap(({ saleId, waitsSinceMs }) =>
    waitsSinceMs === undefined ? [] : { saleId, dueMs: waitsSinceMs + settleMs },
  )
  if (items?.waitsSinceMs !== undefined)
    waiting.push({ dueMs: Math.max(items.waitsSinceMs + settleMs, findEarliestItemsMs(items)) })
  return waiting.sort((one, other) => one.dueMs - other.dueMs)[0]
}
