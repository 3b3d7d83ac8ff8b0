/** The engine's own topics: a bidder's bids, the recovery from a failed server, and incidents. */
import { type AuctionId, isId } from '../../../protocol/ids.ts'
import { compact, type Key, reads, type StreamEvent } from '../../../state-cluster/engine.ts'
import { countOwnChanges, runOperation, type TopicSet } from './topic-set.ts'

const publicBidKey = (subject: string): Key => `public-bid ${subject}`

/** One key for each public bid. The feed's keys would count hidden bids too, and several bids in one entry once. */
export const listPublicBids = (events: readonly StreamEvent[]): Key[] =>
  events.flatMap((event) => {
    if (event.type === 'bid_placed') return publicBidKey(event.secret.bidderId)
    return event.type === 'leading' ? publicBidKey(event.bidderId) : []
  })

export const engineTopics = {
  sources: {
    bids: countOwnChanges((subject) => [publicBidKey(subject)]),
    recovery: {
      async read({ cluster, id }) {
        if (!isId(id)) return null
        // A sale and its lots are in one group.
        const groupId = cluster.groupOf(id as AuctionId)
        const { reconnectingUntilMs, service } = await cluster.read(reads.owners, { groupId })
        if (reconnectingUntilMs === undefined) return null
        return compact({ until: reconnectingUntilMs, waitsFor: service === 'serving' ? undefined : service })
      },
    },
    incidents: { isPrivate: true, read: (reading) => runOperation('listIncidents', reading) },
  },
} satisfies TopicSet
