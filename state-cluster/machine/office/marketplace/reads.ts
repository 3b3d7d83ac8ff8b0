/** The reads of the site's webhooks, and of the lot events that they ask for. */
import { type Codec, count, flag, list, optional, record } from '../../../../lib/wire/codec.ts'
import type { GroupId } from '../../../../protocol/ids.ts'
import { placedEvent } from '../../core/events.ts'
import { keys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { siteWebhook } from './index.ts'
import { type LotReported, lotKind } from './lot-feed.ts'
import { sellerReads } from './seller-reads.ts'

const lotEventsPerPage = 200

interface PlacedReport {
  readonly position: number
  readonly event: LotReported
}

const siteWebhooks = readOfGroup({
  code: 560,
  args: record('site webhooks', {}),
  answer: list(siteWebhook),
  scope: () => 'first',
  dependsOn: () => [keys.webhooks],
  run: ({ state }) => state.siteWebhooks.all,
})

/** A group's lot events after a position, and the kinds that it records now. */
const lotFeed = readOfGroup({
  code: 561,
  args: record('lot feed', { groupId: count as Codec<GroupId>, after: optional(count) }),
  answer: record('page of the lot feed', {
    kinds: list(lotKind),
    events: list(placedEvent) as Codec<readonly PlacedReport[]>,
    /** The page has every event up to this position. */
    next: count,
    isEnd: flag,
  }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.webhooks, keys.auctions, keys.moment],
  run({ state: { group, past, siteWebhooks } }, { after = group.eventsMade }) {
    const events = past.eventsAfter('lotFeed', '', after, lotEventsPerPage) as readonly PlacedReport[]
    const cut = events[lotEventsPerPage - 1]
    const next = cut?.position ?? Math.max(after, group.eventsMade)
    return { kinds: siteWebhooks.lotKinds ?? [], events, next, isEnd: cut === undefined }
  },
})

export const marketplaceReads = { siteWebhooks, lotFeed, ...sellerReads }
