/**
 * A session's subscription to an auction, and what an auction's subscriptions share.
 *
 * The session is a type parameter, so that sessions can hold their subscriptions and fan-out.ts can use sessions.
 * Invariant: only fan-out.ts and catch-up.ts change what is here. Source: docs/internals/spec.md FLOW.
 */

import type { SharedRead } from '../../../lib/runtime/shared-read.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { AuctionView, OwnSince, Position, PrivateEvent } from '../../../state-cluster/engine.ts'
import type { ClientMemory } from '../limits/socket-memory.ts'
import type { EventTail } from './event-tail.ts'
import type { Section } from './sections.ts'

/**
 * ```
 *   reading ──► replaying ⇄ blocked            reading: the snapshot or the history is being read
 *                   │          (client slow)   replaying: missed events are sent page by page
 *                   ▼                          waiting: up to date; the next event makes it live
 *     lagging ◄── waiting ──► live             live: the carrier publishes to it, with its section
 *        │  ▲                   │              lagging: did not read; gets the latest when it does
 *        │  └───────────────────┘ dropped
 *        └──────────────────────► live
 * ```
 */
type Stage = 'reading' | 'replaying' | 'blocked' | 'waiting' | 'live' | 'lagging' | 'ended'

export interface SubscriptionOf<Session> {
  readonly session: Session
  readonly topic: TopicOf<Session>
  stage: Stage
  /** Part of a `resume`, so it gets a `resumed` frame only if that has news. */
  isQuiet?: boolean
  /** The last event that this subscriber has, or that a `resync` replaced. */
  fromSeq: number
  /** The last event that the feed, or a read, has shown while this was not live. */
  seen: Position | undefined
  /** A resuming bidder's standing, for its `resumed` frame. */
  own: OwnSince | undefined
  /** A resuming bidder's missed private events. Each is sent after its public event. */
  owed: PrivateEvent[] | undefined
}

/** The live subscriptions to an auction that share a section and an encoding. */
export interface Audience {
  readonly section: Section
  readonly isJson: boolean
  count: number
}

export interface Snapshot {
  readonly view: AuctionView | undefined
  /** False if the read barrier found no leader. */
  readonly isConfirmed: boolean
  /** When the read began, before its barrier (monotonic ms). */
  readonly beganMs: number
}

/** An auction that at least one session is subscribed to. */
export interface TopicOf<Session> {
  readonly auctionId: AuctionId
  /** The client that opened the topic. */
  readonly payer: ClientMemory
  readonly subscriptions: Set<SubscriptionOf<Session>>
  /** The subscriptions that are neither live nor lagging, and follow the feed here. */
  readonly joiners: Set<SubscriptionOf<Session>>
  /** The live subscriptions, by the transport's topic. */
  readonly audiences: Map<string, Audience>
  /** The `seq` of the last event published on this topic, or 0 if there has been none. */
  lastSeq: number
  lastEpoch: number
  readonly tail: EventTail
  /** The shared read of the auction's current view, for new subscribers. */
  readonly snapshot: SharedRead<Snapshot>
  lastSnapshot: Snapshot | undefined
  /** A read in progress that will fill the tail. */
  reading: Promise<unknown> | undefined
}
