/** The engine's own topics: a bidder's bids, the recovery from a failed server, and incidents. */
import { type AuctionId, isId } from '../../../protocol/ids.ts'
import { reads } from '../../../state-cluster/engine.ts'
import { countOwnChanges, runOperation, staffNotice, type TopicSet } from './topic-set.ts'

const bidsKey = (subject: string): string => `bids ${subject}`

export const engineTopics = {
  sources: {
    bids: { keys: (_, subject) => [bidsKey(subject)], read: countOwnChanges },
    recovery: {
      everyMs: 500,
      async read({ cluster, id }) {
        if (!isId(id)) return null
        // A sale and its lots are in one group.
        const groupId = cluster.groupOf(id as AuctionId)
        const { reconnectingUntilMs } = await cluster.read(reads.owners, { groupId })
        return reconnectingUntilMs === undefined ? null : { until: reconnectingUntilMs }
      },
    },
    incidents: { ...staffNotice, read: (reading) => runOperation('listIncidents', reading) },
  },
  events: {
    bid_placed: ({ secret }, { changed }) => changed(bidsKey(secret.bidderId)),
    leading: ({ bidderId }, { changed }) => changed(bidsKey(bidderId)),
  },
} satisfies TopicSet
