/**
 * Brings a new or stalled subscription up to date, with a snapshot or with the events that it has missed.
 *
 * The subscription then waits for the next event, with which `fan-out.ts` makes it live. Source: docs/internals/spec.md FLOW.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { RecentActivity } from '../../../protocol/auctions/bid-entry.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { resumedEventsMax } from '../../../protocol/limits.ts'
import type { FrameId } from '../../../protocol/socket/client-frames.ts'
import { type EncodedFrame, encodeServerFrame } from '../../../protocol/socket/encode.ts'
import {
  type AuctionView,
  type Cluster,
  ClusterError,
  type OwnSince,
  type Position,
  type PublicEvent,
  reads,
  type Standing,
} from '../../../state-cluster/engine.ts'
import { missingAuction } from '../access/missing-auction.ts'
import { hasRole } from '../auth/auth.ts'
import { subjectOf } from '../auth/caller.ts'
import { reaches } from '../auth/link-scope.ts'
import { privateEventFrame, publicEventFrame, wireStanding } from '../frames/frames.ts'
import { showsWatchers } from '../jobs/watcher-counts.ts'
import type { Holder } from '../limits/budget.ts'
import { eventsMax, type TailEvent } from './event-tail.ts'
import { OwnReads } from './own-reads.ts'
import type { RecentBids } from './recent-bids.ts'
import { SnapshotFrames } from './snapshot-frames.ts'
import type { SocketSession } from './socket-session.ts'
import type { Snapshot, SubscriptionOf, TopicOf } from './subscription.ts'

type Subscription = SubscriptionOf<SocketSession>
type Topic = TopicOf<SocketSession>

/** Missed events that are read at a time for a client that resumes. */
const replayPageMax = 256

export interface CatchUpContext {
  /** For reads that all watchers of an auction share. */
  readonly cluster: Cluster
  /** For the reads of one session, which are queued fairly per client. */
  readonly clusterFor: (holder: Holder) => Pick<Cluster, 'read'>
  readonly clock: Clock
  /** Reports a failed read in the response to the frame, or ends the session if that was already sent. */
  readonly readFailed: (session: SocketSession, replyTo: FrameId | undefined, error: unknown) => void
  /** Called when a slow reader gets a `resync` instead of events. */
  readonly resynced: () => void
  /** A lot's current view, if a board has it in memory. */
  readonly findHeldView?: (auctionId: AuctionId) => AuctionView | undefined
  readonly countWatchers?: (auctionId: AuctionId) => Promise<number>
}

export class CatchUp {
  readonly #context: CatchUpContext
  readonly #recentBids: RecentBids
  readonly #endSubscription: (subscription: Subscription) => void
  readonly #ownReads: OwnReads
  readonly #snapshotFrames = new SnapshotFrames()

  constructor(
    context: CatchUpContext,
    recentBids: RecentBids,
    endSubscription: (subscription: Subscription) => void,
  ) {
    this.#context = context
    this.#recentBids = recentBids
    this.#endSubscription = endSubscription
    this.#ownReads = new OwnReads(context)
  }

  /** Responds to the subscription's frame. */
  async start(
    subscription: Subscription,
    replyTo: FrameId,
    since: Position | undefined,
    wantsRecent: boolean,
  ): Promise<void> {
    const { session, topic } = subscription
    const { auctionId } = topic

    try {
      // The cheapest way to resume is from the tail in memory. Only a bidder's own standing needs a read.
      if (since !== undefined) {
        const own = this.#own(session, auctionId, since)
        if (own !== undefined) this.#owe(subscription, await own)
        if (hasEnded(subscription) || this.#resumeFromTail(subscription, replyTo, since)) return

        // Another subscriber's read may be about to fill the tail.
        if (topic.reading !== undefined) {
          await topic.reading
          if (hasEnded(subscription) || this.#resumeFromTail(subscription, replyTo, since)) return
        }
      }

      // Otherwise read the missed events. A client that cannot resume gets a snapshot.
      const missed =
        since === undefined ? undefined : await this.#readFor(topic, this.#missed(subscription, since))
      if (hasEnded(subscription)) return
      if (since !== undefined && missed !== undefined) {
        this.#resume(subscription, replyTo, since)
        const page = missed.slice(0, replayPageMax)
        this.#replay(subscription, page)
        see(subscription, missed.at(-1))
      } else await this.#sendSnapshot(subscription, replyTo, wantsRecent)
      if (hasEnded(subscription)) return
    } catch (error) {
      if (hasEnded(subscription)) return
      this.#endSubscription(subscription)
      this.#context.readFailed(session, replyTo, error)
      return
    }

    // Events may have been published during the reads.
    if (subscription.seen === undefined) this.#waitForNextEvent(subscription)
    else await this.sendMissed(subscription)
  }

  /** Ends the subscription instead, if the auction does not exist. */
  async #sendSnapshot(subscription: Subscription, replyTo: FrameId, wantsRecent: boolean): Promise<void> {
    const { session, topic } = subscription
    const { isConfirmed, view } =
      findFreshSnapshot(subscription) ?? (await this.#readFor(topic, topic.snapshot.ask()))

    if (view === undefined) {
      const missing = await missingAuction(this.#context.cluster, topic.auctionId)
      if (hasEnded(subscription)) return
      this.#endSubscription(subscription)
      session.send(encodeServerFrame({ type: 'error', replyTo, ...missing }))
      return
    }

    const [you, recent] = await Promise.all([
      this.#standing(session, topic.auctionId),
      wantsRecent && isConfirmed ? this.#readRecent(session, view) : undefined,
    ])
    if (hasEnded(subscription)) return

    this.#owe(subscription, undefined)
    this.#snapshotFrames.send(session, replyTo, { view, you, recent, isConfirmed })
    subscription.fromSeq = view.seq
  }

  /** A guest can bid without these, so a failed read only leaves them out. */
  async #readRecent(session: SocketSession, view: AuctionView): Promise<RecentActivity | undefined> {
    const { clusterFor, countWatchers } = this.#context
    const { identity } = session
    const reader = reaches(identity, view.id) ? identity : undefined
    try {
      const [recent, watchers] = await Promise.all([
        this.#recentBids.list(clusterFor(session.holder), view, reader),
        showsWatchers(view) ? countWatchers?.(view.id) : undefined,
      ])
      return watchers === undefined ? recent : { bids: recent.bids, after: recent.after, watchers }
    } catch (error) {
      if (error instanceof ClusterError) return undefined
      throw error
    }
  }

  /**
   * Resumes after `since` without a read, because thousands of clients resume here concurrently when another
   * server dies. Returns false if the tail does not have that position.
   */
  #resumeFromTail(subscription: Subscription, replyTo: FrameId, since: Position): boolean {
    const { session, topic } = subscription
    const missed = topic.tail.after(since)
    if (missed === undefined) return false

    this.#resume(subscription, replyTo, since)
    for (const { seq, frame } of missed) {
      session.send(frame)
      subscription.fromSeq = seq
      this.#sendOwn(subscription)
    }
    this.#waitForNextEvent(subscription)
    return true
  }

  /** Reads a resuming bidder's standing, and its private events since the last event that it saw. */
  #own(
    session: SocketSession,
    auctionId: AuctionId,
    { seq }: Position,
  ): Promise<OwnSince | undefined> | undefined {
    const { identity } = session
    if (identity === undefined || !hasRole(identity, 'bidder') || !reaches(identity, auctionId))
      return undefined
    return this.#ownReads.read(session.holder, subjectOf(identity), { auctionId, fromSeq: seq })
  }

  /** Keeps a bidder's missed private events, to be sent between the public events that they belong to. */
  #owe(subscription: Subscription, own: OwnSince | undefined): void {
    subscription.own = own
    subscription.owed = own?.events.length ? [...own.events] : undefined
  }

  #resume(subscription: Subscription, replyTo: FrameId, since: Position): void {
    const { session, topic, own } = subscription
    if (!subscription.isQuiet || hasNews(since, own))
      session.send(resumedFrame(replyTo, topic.auctionId, since, own))
    subscription.own = undefined
    subscription.fromSeq = since.seq
    this.#sendOwn(subscription)
  }

  /** Sends the private events that were missed, up to the last public one that was sent. */
  #sendOwn(subscription: Subscription, toSeq = subscription.fromSeq): void {
    const { session, owed } = subscription
    while (owed !== undefined) {
      const [event] = owed
      if (event === undefined || event.seq > toSeq) return
      owed.shift()
      session.send(encodeServerFrame(privateEventFrame(event)))
    }
  }

  /** Finishes catching up by sending the remaining private events. The next event makes the subscription live. */
  #waitForNextEvent(subscription: Subscription): void {
    this.#sendOwn(subscription, Number.POSITIVE_INFINITY)
    subscription.stage = 'waiting'
  }

  /** Single-flight: later subscribers wait for this read. Its failure reaches only its own caller. */
  #readFor<T>(topic: Topic, read: Promise<T>): Promise<T> {
    const end = (): void => {
      if (topic.reading === reading) topic.reading = undefined
    }
    const reading = read.then(end, end)
    topic.reading = reading
    return read
  }

  /** The first page of the events after `since`, and the latest of them. */
  async #missed(
    { session, topic }: Subscription,
    since: Position,
  ): Promise<readonly PublicEvent[] | undefined> {
    const cluster = this.#context.clusterFor(session.holder)
    const missed = await cluster.read(reads.eventsSince, {
      auctionId: topic.auctionId,
      since,
      limit: resumedEventsMax,
      first: replayPageMax,
      last: eventsMax + 1,
    })

    // Events read from `seq` 0 may belong to an earlier timeline, so their positions must not enter the tail.
    if (missed !== undefined && since.seq > 0) {
      const before = missed.slice(0, -eventsMax).at(-1)
      const latest = missed.slice(-eventsMax)
      topic.tail.read(before ?? since, latest.map(tailEvent))
    }
    return missed
  }

  async readSnapshot(topic: Topic): Promise<Snapshot> {
    const { clock, cluster, findHeldView } = this.#context
    const { auctionId, tail } = topic
    const beganMs = clock.monotonicMs()
    const isConfirmed = !cluster.confirmReads || (await cluster.confirmReads([cluster.groupOf(auctionId)]))
    const view = findHeldView?.(auctionId) ?? (await cluster.read(reads.auction, { auctionId }))
    if (view !== undefined) tail.read(view, [])

    // Only an open lot's snapshot is shared. Keeping the others would let a client hold the archive in memory.
    const snapshot = { view, isConfirmed, beganMs }
    topic.lastSnapshot = view?.status === 'open' ? snapshot : undefined
    return snapshot
  }

  #standing(session: SocketSession, auctionId: AuctionId): Promise<Standing> | undefined {
    const { identity } = session
    if (identity === undefined || !hasRole(identity, 'bidder') || !reaches(identity, auctionId))
      return undefined
    return this.#context
      .clusterFor(session.holder)
      .read(reads.standing, { auctionId, bidderId: subjectOf(identity) })
  }

  #replay(subscription: Subscription, events: readonly PublicEvent[]): void {
    for (const event of events) {
      if (event.seq !== subscription.fromSeq + 1) this.resync(subscription, before(event))
      subscription.session.send(tailEvent(event).frame)
      subscription.fromSeq = event.seq
      this.#sendOwn(subscription)
    }
  }

  /**
   * Sends the events after `fromSeq` until none is left; then the subscription waits for the next event. Its
   * `subscribe` has had its response, so the client expects every later event. A `resync` replaces the events
   * that cannot be read.
   */
  async sendMissed(subscription: Subscription): Promise<void> {
    const { session } = subscription
    subscription.stage = 'replaying'

    for (;;) {
      const { fromSeq, seen } = subscription
      if (seen === undefined || seen.seq <= fromSeq) break

      if (!session.makeRoom()) {
        subscription.stage = 'blocked'
        return
      }

      const page = await this.#page(subscription)
      if (hasEnded(subscription)) return
      this.#replay(subscription, page)
      if (page.length === 0) this.resync(subscription, seen)
    }

    this.#waitForNextEvent(subscription)
  }

  /** Reads the next page of events after `fromSeq`. Returns an empty list if the read fails. */
  async #page(subscription: Subscription): Promise<readonly PublicEvent[]> {
    const { fromSeq: afterSeq, session, topic } = subscription
    try {
      return await this.#context.clusterFor(session.holder).read(reads.events, {
        auctionId: topic.auctionId,
        afterSeq,
        limit: replayPageMax,
      })
    } catch (error) {
      if (!(error instanceof ClusterError) && !hasEnded(subscription))
        this.#context.readFailed(session, undefined, error)
      return []
    }
  }

  /** Replaces the events after `fromSeq` up to `current`, which the subscription will not get. */
  resync(subscription: Subscription, { epoch, seq }: Position): void {
    const { session, topic, fromSeq } = subscription
    session.send(this.encodeResync(topic.auctionId, fromSeq + 1, seq, epoch))
    subscription.fromSeq = seq
    this.#context.resynced()
  }

  encodeResync(auctionId: AuctionId, expected: number, current: number, epoch: number): EncodedFrame {
    const serverTime = this.#context.clock.nowMs()
    return encodeServerFrame({
      type: 'resync',
      auctionId,
      seq: current,
      epoch,
      serverTime,
      expected,
      current,
    })
  }
}

/** Checked after every await: the session may have ended or subscribed again. */
function hasEnded(subscription: Subscription): boolean {
  return subscription.stage === 'ended'
}

/**
 * A read that began after a frame arrived is as current as that frame's own would be, so a crowd whose frames wait shares it.
 * The subscriber has missed whatever was sent since that read: an event, or a `refresh` for the result of an ended lot.
 */
function findFreshSnapshot({ session, topic }: Subscription): Snapshot | undefined {
  const snapshot = topic.lastSnapshot
  if (!snapshot?.isConfirmed || snapshot.beganMs <= session.heardMs) return undefined
  return snapshot.view !== undefined && snapshot.view.seq >= topic.lastSeq ? snapshot : undefined
}

export function before({ epoch, seq }: Position): Position {
  return { epoch, seq: seq - 1 }
}

/** Records the newest event that the feed or a read has shown while the subscription was not live. */
export function see(subscription: Subscription, event: Position | undefined): void {
  if (event !== undefined && event.seq > (subscription.seen?.seq ?? 0)) subscription.seen = event
}

export function tailEvent(event: PublicEvent): TailEvent {
  const frame = encodeServerFrame(publicEventFrame(event))
  return { seq: event.seq, epoch: event.epoch, frame }
}

/** A bidder needs no response for an unchanged auction in which it has no bid. */
function hasNews({ seq }: Position, own: OwnSince | undefined): boolean {
  return own !== undefined && (own.seq !== seq || Object.values(own.you).some((value) => value !== 'none'))
}

function resumedFrame(
  replyTo: FrameId,
  auctionId: AuctionId,
  { epoch, seq }: Position,
  own: OwnSince | undefined,
): EncodedFrame {
  const yours = own === undefined ? {} : { you: wireStanding(own.you), youSeq: own.seq }
  return encodeServerFrame({ type: 'resumed', replyTo, auctionId, epoch, seq, ...yours })
}
