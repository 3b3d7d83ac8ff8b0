/**
 * Delivers auction events from the feed to the sockets that are subscribed to them.
 *
 * A subscription becomes live between two events, never during a read, so nothing is buffered for it or sent
 * twice. `subscription.ts` has a diagram of its stages, and `sections.ts` spreads large audiences over
 * event-loop iterations.
 *
 * Invariant: after its snapshot or resume point, a subscription gets every public event once, in order of
 * `seq`. A `resync` frame replaces the events that a slow reader misses.
 * Source: docs/reference/protocol.md, "WebSocket"; docs/internals/spec.md FLOW.
 */

import type { Clock } from '../../../lib/runtime/clock.ts'
import { SharedRead } from '../../../lib/runtime/shared-read.ts'
import type { RecentActivity } from '../../../protocol/auctions/bid-entry.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { resumedEventsMax } from '../../../protocol/limits.ts'
import type { FrameId } from '../../../protocol/socket/client-frames.ts'
import { type EncodedFrame, encodeServerFrame } from '../../../protocol/socket/encode.ts'
import type { PrivateEventFrame } from '../../../protocol/socket/server-frames.ts'
import { jsonSubprotocol } from '../../../protocol/socket/subprotocols.ts'
import {
  type AuctionView,
  type Cluster,
  ClusterError,
  type FeedBatch,
  isPrivate,
  isPublic,
  type OwnSince,
  type Position,
  type PrivateEvent,
  type PublicEvent,
  reads,
  type Standing,
} from '../../../state-cluster/engine.ts'
import { missingAuction } from '../access/missing-auction.ts'
import { hasRole } from '../auth/auth.ts'
import { reaches } from '../auth/link-scope.ts'
import { privateEventFrame, publicEventFrame, wireStanding } from '../frames/frames.ts'
import { showsWatchers } from '../jobs/watcher-counts.ts'
import type { Holder } from '../limits/budget.ts'
import { EventTail, eventsMax, type TailEvent } from './event-tail.ts'
import { buildPrompt } from './older-clients.ts'
import { OwnReads } from './own-reads.ts'
import { RecentBids } from './recent-bids.ts'
import { Refreshes } from './refreshes.ts'
import { type Published, type Section, Sections, type SectionsContext } from './sections.ts'
import { SnapshotFrames } from './snapshot-frames.ts'
import type { SocketSession } from './socket-session.ts'
import type { Audience, Snapshot, SubscriptionOf, TopicOf } from './subscription.ts'

type Subscription = SubscriptionOf<SocketSession>
type Topic = TopicOf<SocketSession>

/**
 * Events that a slow reader gets when it resumes reading, usually the latest price and its context. A `resync` names
 * those left out.
 */
const rejoinedMax = 4
/** Missed events that are read at a time for a client that resumes. */
const replayPageMax = 256

export interface FanOutContext extends Omit<SectionsContext, 'settleDropped'> {
  /** For reads that all watchers of an auction share. */
  readonly cluster: Cluster
  /** For the reads of one session, which are queued fairly per client. */
  readonly clusterFor: (holder: Holder) => Pick<Cluster, 'read'>
  readonly clock: Clock
  readonly subscriptionsMax: number
  /** Reports a failed read in the response to the frame, or ends the session if that was already sent. */
  readonly readFailed: (session: SocketSession, replyTo: FrameId | undefined, error: unknown) => void
  /** Called when a slow reader gets a `resync` instead of events. */
  readonly resynced: () => void
  /** A lot's current view, if a board has it in memory. */
  readonly findHeldView?: (auctionId: AuctionId) => AuctionView | undefined
  readonly countWatchers?: (auctionId: AuctionId) => Promise<number>
  /** Called when a bidder's standing may have changed without an event: in one lot, or without `auctionId` in any. */
  readonly standingChanged?: (subject: string, auctionId?: AuctionId) => void
}

export class FanOut {
  readonly #context: FanOutContext
  readonly #topics = new Map<AuctionId, Topic>()
  readonly #sessionsOf = new Map<string, Set<SocketSession>>()
  readonly #dropped = new Map<SocketSession, Published>()
  readonly #sections: Sections
  readonly #ownReads: OwnReads
  readonly #snapshotFrames = new SnapshotFrames()
  readonly recentBids = new RecentBids()
  readonly refreshes: Refreshes
  #subscriptionCount = 0

  constructor(context: FanOutContext) {
    this.#context = context
    this.refreshes = new Refreshes(context.cluster, {
      isAnyWatching: () => this.#sessionsOf.size > 0,
      standingChanged: context.standingChanged,
      ofBidder: (subject) => this.#sessionsOf.get(subject),
      ofAuction: (auctionId) => this.#topics.get(auctionId)?.subscriptions,
    })
    this.#ownReads = new OwnReads(context)
    this.#sections = new Sections({ ...context, settleDropped: () => this.#settleDropped() })
  }

  get subscriptionCount(): number {
    return this.#subscriptionCount
  }

  /** The auctions that have subscriptions here. */
  get topics(): ReadonlyMap<AuctionId, Pick<Topic, 'subscriptions'>> {
    return this.#topics
  }

  get isFull(): boolean {
    return this.#subscriptionCount >= this.#context.subscriptionsMax
  }

  // ── Sessions ─────────────────────────────────────────────────────────────────────────────────────────

  /** Registers a new session to receive its bidder's private frames. */
  enter(session: SocketSession): void {
    const { identity } = session
    if (identity === undefined) return
    const sessions = this.#sessionsOf.get(identity.subject)
    if (sessions === undefined) this.#sessionsOf.set(identity.subject, new Set([session]))
    else sessions.add(session)
  }

  /** Unregisters an ended session and removes its subscriptions. */
  leave(session: SocketSession): void {
    for (const subscription of [...session.subscriptions.values()]) this.#end(subscription)
    this.#dropped.delete(session)
    if (session.section !== undefined) this.#sections.vacate(session.section)
    session.section = undefined

    const { identity } = session
    if (identity === undefined) return
    const sessions = this.#sessionsOf.get(identity.subject)
    sessions?.delete(session)
    if (sessions?.size === 0) this.#sessionsOf.delete(identity.subject)
  }

  findSessions(subject: string): Iterable<SocketSession> {
    return this.#sessionsOf.get(subject) ?? []
  }

  /** The number of sessions that one user (token subject) has on this server. */
  sessionCount(subject: string): number {
    return this.#sessionsOf.get(subject)?.size ?? 0
  }

  // ── Subscribing ──────────────────────────────────────────────────────────────────────────────────────

  /** Responds to `subscribe` with a snapshot or the events after `since`. Replaces an existing subscription. */
  async subscribe(
    session: SocketSession,
    replyTo: FrameId,
    auctionId: AuctionId,
    since: Position | undefined,
    { isQuiet = false, wantsRecent = false } = {},
  ): Promise<void> {
    const previous = session.subscriptions.get(auctionId)
    if (previous !== undefined) this.#end(previous)
    const subscription: Subscription = this.#begin(session, auctionId, isQuiet)
    const { topic } = subscription
    // A client that requests an edit again on the same socket may not know that event, so it gets a snapshot.
    const isAgain = previous !== undefined

    try {
      // The cheapest way to resume is from the tail in memory. Only a bidder's own standing needs a read.
      if (since !== undefined) {
        const own = this.#own(session, auctionId, since)
        if (own !== undefined) this.#owe(subscription, await own)
        if (hasEnded(subscription) || this.#resumeFromTail(subscription, replyTo, since, isAgain)) return

        // Another subscriber's read may be about to fill the tail.
        if (topic.reading !== undefined) {
          await topic.reading
          if (hasEnded(subscription) || this.#resumeFromTail(subscription, replyTo, since, isAgain)) return
        }
      }

      // Otherwise read the missed events. A client that cannot resume gets a snapshot.
      const missed =
        since === undefined ? undefined : await this.#readFor(topic, this.#missed(subscription, since))
      if (hasEnded(subscription)) return
      if (since !== undefined && missed !== undefined && !(isAgain && missed[0]?.type === 'auction_edited')) {
        this.#resume(subscription, replyTo, since)
        const page = missed.slice(0, replayPageMax)
        this.#replay(subscription, page)
        see(subscription, missed.at(-1))
      } else await this.#sendSnapshot(subscription, replyTo, wantsRecent)
      if (hasEnded(subscription)) return
    } catch (error) {
      if (hasEnded(subscription)) return
      this.#end(subscription)
      this.#context.readFailed(session, replyTo, error)
      return
    }

    // Events may have been published during the reads.
    if (subscription.seen === undefined) this.#waitForNextEvent(subscription)
    else await this.#catchUp(subscription)
  }

  /** Ends the subscription instead, if the auction does not exist. */
  async #sendSnapshot(subscription: Subscription, replyTo: FrameId, wantsRecent: boolean): Promise<void> {
    const { session, topic } = subscription
    const { isConfirmed, view } =
      findFreshSnapshot(subscription) ?? (await this.#readFor(topic, topic.snapshot.ask()))

    if (view === undefined) {
      const missing = await missingAuction(this.#context.cluster, topic.auctionId)
      if (hasEnded(subscription)) return
      this.#end(subscription)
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
    try {
      const [recent, watchers] = await Promise.all([
        this.recentBids.list(clusterFor(session.holder), view, session.identity),
        showsWatchers(view) ? countWatchers?.(view.id) : undefined,
      ])
      return watchers === undefined ? recent : { ...recent, watchers }
    } catch (error) {
      if (error instanceof ClusterError) return undefined
      throw error
    }
  }

  /** Ends a session's subscription to an auction. Returns false if it had none. */
  unsubscribe(session: SocketSession, auctionId: AuctionId): boolean {
    const subscription = session.subscriptions.get(auctionId)
    if (subscription === undefined) return false
    this.#end(subscription)
    return true
  }

  /** Returns the auction's topic, and creates it for the first subscriber. */
  #openTopic(auctionId: AuctionId): Topic {
    const known = this.#topics.get(auctionId)
    if (known !== undefined) return known

    const topic: Topic = {
      auctionId,
      subscriptions: new Set(),
      joiners: new Set(),
      audiences: new Map(),
      lastSeq: 0,
      lastEpoch: 0,
      tail: new EventTail(),
      snapshot: new SharedRead(() => this.#snapshot(topic)),
      lastSnapshot: undefined,
      reading: undefined,
    }
    this.#topics.set(auctionId, topic)
    return topic
  }

  #begin(session: SocketSession, auctionId: AuctionId, isQuiet: boolean): Subscription {
    const topic = this.#openTopic(auctionId)
    const subscription: Subscription = {
      session,
      topic,
      stage: 'reading',
      isQuiet,
      fromSeq: 0,
      seen: undefined,
      own: undefined,
      owed: undefined,
    }

    topic.subscriptions.add(subscription)
    topic.joiners.add(subscription)
    session.subscriptions.set(auctionId, subscription)
    this.#subscriptionCount += 1
    return subscription
  }

  #end(subscription: Subscription): void {
    const { session, topic } = subscription
    if (subscription.stage === 'live') this.#stopLive(subscription)
    subscription.stage = 'ended'

    topic.joiners.delete(subscription)
    topic.subscriptions.delete(subscription)
    session.subscriptions.delete(topic.auctionId)
    this.#subscriptionCount -= 1
    if (topic.subscriptions.size === 0) this.#topics.delete(topic.auctionId)
  }

  // ── Catching up ──────────────────────────────────────────────────────────────────────────────────────

  /**
   * Resumes after `since` without a read, because thousands of clients resume here concurrently when another
   * server dies. Returns false if the tail does not have that position.
   */
  #resumeFromTail(subscription: Subscription, replyTo: FrameId, since: Position, isAgain: boolean): boolean {
    const { session, topic } = subscription
    const missed = topic.tail.after(since)
    if (missed === undefined || (isAgain && missed[0]?.prompt !== undefined)) return false

    this.#resume(subscription, replyTo, since)
    for (const { seq, frame, prompt } of missed) {
      session.send(frame)
      if (prompt !== undefined) session.send(prompt)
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
    return this.#ownReads.read(session.holder, identity.subject, { auctionId, fromSeq: seq })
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
    const all = { auctionId: topic.auctionId, since, limit: resumedEventsMax }
    const missed = await cluster
      .read(reads.eventsSince, { ...all, first: replayPageMax, last: eventsMax + 1 })
      .catch((error: unknown) => {
        // Nodes of release 0.2.0 do not support paging, so request all events in one read.
        if (error instanceof ClusterError && error.code === 'unsupported')
          return cluster.read(reads.eventsSince, all)
        throw error
      })

    // Events read from `seq` 0 may belong to an earlier timeline, so their positions must not enter the tail.
    if (missed !== undefined && since.seq > 0) {
      const before = missed.slice(0, -eventsMax).at(-1)
      const latest = missed.slice(-eventsMax)
      topic.tail.read(before ?? since, latest.map(tailEvent))
    }
    return missed
  }

  async #snapshot(topic: Topic): Promise<Snapshot> {
    const { clock, cluster, findHeldView } = this.#context
    const { auctionId, tail } = topic
    const beganMs = clock.monotonicMs()
    const isConfirmed = !cluster.confirmReads || (await cluster.confirmReads([cluster.groupOf(auctionId)]))
    const view = findHeldView?.(auctionId) ?? (await cluster.read(reads.auction, { auctionId }))
    if (view !== undefined) tail.read(view, [])
    topic.lastSnapshot = { view, isConfirmed, beganMs }
    return topic.lastSnapshot
  }

  #standing(session: SocketSession, auctionId: AuctionId): Promise<Standing> | undefined {
    const { identity } = session
    if (identity === undefined || !hasRole(identity, 'bidder') || !reaches(identity, auctionId))
      return undefined
    return this.#context
      .clusterFor(session.holder)
      .read(reads.standing, { auctionId, bidderId: identity.subject })
  }

  #replay(subscription: Subscription, events: readonly PublicEvent[]): void {
    for (const event of events) {
      if (event.seq !== subscription.fromSeq + 1) this.#resync(subscription, before(event))
      const { frame, prompt } = tailEvent(event)
      subscription.session.send(frame)
      if (prompt !== undefined) subscription.session.send(prompt)
      subscription.fromSeq = event.seq
      this.#sendOwn(subscription)
    }
  }

  /**
   * Sends the events after `fromSeq` until none is left; then the subscription waits for the next event. Its
   * `subscribe` has had its response, so the client expects every later event. A `resync` replaces the events
   * that cannot be read.
   */
  async #catchUp(subscription: Subscription): Promise<void> {
    const { session } = subscription
    subscription.stage = 'replaying'

    for (;;) {
      const { fromSeq, seen } = subscription
      if (seen === undefined || seen.seq <= fromSeq) break

      session.flush()
      if (!session.hasRoom) {
        subscription.stage = 'blocked'
        return
      }

      const page = await this.#page(subscription)
      if (hasEnded(subscription)) return
      this.#replay(subscription, page)
      if (page.length === 0) this.#resync(subscription, seen)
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

  // ── Publishing ───────────────────────────────────────────────────────────────────────────────────────

  /** Delivers the events of one applied entry to the sessions concerned. */
  deliver(batch: FeedBatch): void {
    // A direct send flushes the socket's section, which is cheapest before this batch's events are in it.
    this.refreshes.deliver(batch)

    for (const event of batch.events) {
      if (isPublic(event)) this.#publish(event)
      else if (isPrivate(event)) this.#deliverPrivate(event)
    }

    this.#sections.sweep()
  }

  /** Sends a private event to its bidder's sessions, whether or not they watch the auction. */
  #deliverPrivate(event: PrivateEvent): void {
    const sessions = this.#sessionsOf.get(event.bidderId)
    if (sessions === undefined) return

    const frame = encodeServerFrame(privateEventFrame(event))
    for (const session of sessions) if (reaches(session.identity, event.auctionId)) session.send(frame)
  }

  /** Sends a private frame that is not an event of the history. */
  sendPrivate(subject: string, frame: PrivateEventFrame): void {
    this.#context.standingChanged?.(subject, frame.auctionId)
    for (const session of this.#sessionsOf.get(subject) ?? [])
      if (reaches(session.identity, frame.auctionId)) session.send(encodeServerFrame(frame))
  }

  #publish(event: PublicEvent): void {
    this.recentBids.add(event)
    const topic = this.#topics.get(event.auctionId)
    if (topic === undefined || event.seq <= topic.lastSeq) return

    this.#settleDropped()

    // Current watchers learn of a gap before any joiner goes live, because a joiner has its own position.
    if (topic.lastSeq !== 0 && event.seq !== topic.lastSeq + 1) this.#publishGap(topic, event)

    for (const joiner of topic.joiners) {
      see(joiner, event)
      if (joiner.stage === 'waiting' && event.seq > joiner.fromSeq) this.#goLive(joiner, event)
    }

    topic.lastSeq = event.seq
    topic.lastEpoch = event.epoch

    // One frame serves every watcher, and the tail keeps it for clients that resume.
    const published = tailEvent(event)
    topic.tail.published(published)
    this.#publishFrame(topic, published.frame, event.seq)
    if (published.prompt !== undefined) this.#publishFrame(topic, published.prompt, event.seq)
  }

  #publishFrame(topic: Topic, frame: EncodedFrame, seq: number): void {
    const { auctionId } = topic
    for (const [name, { count, isJson, section }] of topic.audiences) {
      const message = isJson ? frame.json() : frame.msgpack()
      this.#sections.add(section, { auctionId, seq, topic: name, message }, count)
    }
  }

  /** The feed itself left events out (the link was away too long): every live subscription gets a `resync`. */
  #publishGap(topic: Topic, event: PublicEvent): void {
    const expected = topic.lastSeq + 1
    const frame = this.#resyncFrame(topic.auctionId, expected, event.seq - 1, event.epoch)
    this.#publishFrame(topic, frame, expected)
  }

  /** Called just before `event` is published, so that it is the first event the transport delivers here. */
  #goLive(joiner: Subscription, event: PublicEvent): void {
    const { session, topic } = joiner
    if (event.seq !== joiner.fromSeq + 1) this.#resync(joiner, before(event))

    session.flush()
    topic.joiners.delete(joiner)
    if (session.hasRoom) this.#startLive(joiner)
    else joiner.stage = 'lagging'
  }

  #startLive(subscription: Subscription): void {
    const { session, topic } = subscription
    session.section ??= this.#sections.seat()
    const { section } = session
    // Flush the section first, because its waiting messages are older than this subscription.
    section.release()

    const name = topicName(subscription)
    const audience = topic.audiences.get(name) ?? { section, isJson: isJson(session), count: 0 }
    audience.count += 1
    topic.audiences.set(name, audience)

    session.subscribe(name)
    subscription.stage = 'live'
  }

  #stopLive(subscription: Subscription): void {
    const { session, topic } = subscription
    const name = topicName(subscription)
    const audience = topic.audiences.get(name) as Audience
    audience.count -= 1
    if (audience.count === 0) topic.audiences.delete(name)
    session.unsubscribe(name)
  }

  // ── Slow readers ─────────────────────────────────────────────────────────────────────────────────────

  /** The transport dropped a published message for this session, and perhaps later ones of the same flush. */
  dropped(session: SocketSession, first: Published): void {
    if (!this.#dropped.has(session)) this.#dropped.set(session, first)
  }

  /** Call when a slow client reads again. Resumes its stalled subscriptions while its socket has capacity. */
  drained(session: SocketSession): void {
    this.#settleDropped()
    for (const subscription of session.subscriptions.values()) {
      if (!session.hasRoom) return
      if (subscription.stage === 'lagging') this.#rejoin(subscription)
      else if (subscription.stage === 'blocked')
        this.#catchUp(subscription).catch((error: unknown) =>
          this.#context.readFailed(session, undefined, error),
        )
    }
  }

  /** Sends a reader that caught up the last few events, after a `resync` for those before them. */
  #rejoin(subscription: Subscription): void {
    const { session, topic } = subscription
    const latest = topic.tail.latest(topic.lastSeq, rejoinedMax)
    const [first] = latest
    if (topic.lastSeq > subscription.fromSeq) {
      const leftOutSeq = first === undefined ? topic.lastSeq : first.seq - 1
      if (leftOutSeq > subscription.fromSeq)
        this.#resync(subscription, { seq: leftOutSeq, epoch: topic.lastEpoch })
      for (const { seq, frame } of latest) if (seq > subscription.fromSeq) session.send(frame)
      subscription.fromSeq = topic.lastSeq
    }

    session.flush()
    if (session.hasRoom) this.#startLive(subscription)
  }

  /** Replaces the events after `fromSeq` up to `current`, which the subscription will not get. */
  #resync(subscription: Subscription, { epoch, seq }: Position): void {
    const { session, topic, fromSeq } = subscription
    session.send(this.#resyncFrame(topic.auctionId, fromSeq + 1, seq, epoch))
    subscription.fromSeq = seq
    this.#context.resynced()
  }

  #resyncFrame(auctionId: AuctionId, expected: number, current: number, epoch: number): EncodedFrame {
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

  /**
   * Unsubscribes slow readers before anything more is published, so that they never get an event after a
   * dropped one. The transport delivers in order, reports the first message that it drops, and drops the rest
   * of that flush. So everything before the reported message arrived, and nothing from it onwards did.
   */
  #settleDropped(): void {
    if (this.#dropped.size === 0) return

    for (const [session, first] of this.#dropped) {
      if (session.section === undefined) continue
      const missed = this.#sections.missedFrom(session.section, first)
      for (const subscription of session.subscriptions.values()) {
        if (subscription.stage !== 'live') continue
        const { topic } = subscription
        this.#stopLive(subscription)
        subscription.stage = 'lagging'

        const firstMissed = missed.find(({ auctionId }) => auctionId === topic.auctionId)
        // Events published before the subscription went live do not count as missed.
        const receivedSeq = firstMissed === undefined ? topic.lastSeq : firstMissed.seq - 1
        subscription.fromSeq = Math.max(subscription.fromSeq, receivedSeq)
      }
    }
    this.#dropped.clear()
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
  return snapshot.view?.status === 'open' && snapshot.view.seq >= topic.lastSeq ? snapshot : undefined
}

function before({ epoch, seq }: Position): Position {
  return { epoch, seq: seq - 1 }
}

/** Records the newest event that the feed or a read has shown while the subscription was not live. */
function see(subscription: Subscription, event: Position | undefined): void {
  if (event !== undefined && event.seq > (subscription.seen?.seq ?? 0)) subscription.seen = event
}

const isJson = (session: SocketSession): boolean => session.subprotocol === jsonSubprotocol

/** The transport's topic for a subscription. The session must have a section. */
function topicName({ session, topic }: Subscription): string {
  return `${(session.section as Section).number}${isJson(session) ? 'j' : 'm'}${topic.auctionId}`
}

function tailEvent(event: PublicEvent): TailEvent {
  const frame = encodeServerFrame(publicEventFrame(event))
  return { seq: event.seq, epoch: event.epoch, frame, prompt: buildPrompt(event) }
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
