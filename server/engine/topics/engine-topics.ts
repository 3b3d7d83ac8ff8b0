/** The engine's own topics: a bidder's bids, the recovery from a failed server, and incidents. */
import { isId } from '../../../protocol/ids.ts'
import type { Key, StreamEvent } from '../../../state-cluster/engine.ts'
import { readRecovery } from '../auctions/read-recovery.ts'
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
    recovery: { read: async ({ cluster, id }) => (isId(id) ? await readRecovery(cluster, id) : null) },
    incidents: { isPrivate: true, read: (reading) => runOperation('listIncidents', reading) },
  },
} satisfies TopicSet
