/**
 * Delivers streams to the sockets that follow them.
 *
 *   reading ──► live        reading: pages are read from the cursor on, as fast as the client takes them
 *      ▲  ◄──────┘          live: events of the feed are sent; back to reading where the client, or this server, is slow
 *
 * Events for a stream with few followers are sent immediately, and for one with many by an incremental task
 * (task-scheduler.ts). `streams/stream-pages.ts` checks access and reads pages.
 *
 * Invariant: a follower gets every event after its cursor once, and each group's events in order. It becomes
 * live only when its last page plus recent-feed.ts reach the feed's current position.
 * Source: docs/reference/protocol.md, "Streams"; docs/internals/spec.md STREAM5, STREAM7, FLOW14.
 */

import type { GroupId } from '../../../protocol/ids.ts'
import type { FrameId } from '../../../protocol/socket/client-frames.ts'
import { type EncodedFrame, encodeServerFrame } from '../../../protocol/socket/encode.ts'
import { type Place, readCursor, writeCursor } from '../../../protocol/socket/streams.ts'
import {
  type Cluster,
  ClusterError,
  type FeedBatch,
  keyOfEvent,
  type StreamEvent,
  streamKindOf,
} from '../../../state-cluster/engine.ts'
import { streamEventBody } from '../frames/frames.ts'
import type { Holder } from '../limits/budget.ts'
import { memoryCosts } from '../limits/socket-memory.ts'
import {
  cursorUnknown,
  endOf,
  isWithheld,
  missingStream,
  readPage,
  type Stream,
} from '../streams/stream-pages.ts'
import { BriefStream } from './brief-stream.ts'
import { RecentFeed } from './recent-feed.ts'
import type { SocketSession } from './socket-session.ts'
import { type IncrementalTask, socketCost, type TaskScheduler } from './task-scheduler.ts'

/** Events per page. */
const pageEvents = 256
/** Once this many bytes are queued, the session is flushed to check for backpressure. */
const flushedBytes = 4 * 1024
/** The delay before a failed read is retried. */
const retryMs = 500
/** A burst of lot events has ended when none has been left out for this long. */
const burstGapMs = 1_000
/** A stream with more followers is sent by a sweep. */
const fewFollowers = 4
/**
 * Events waiting to be written to the followers of streams. Beyond it, followers read them from the cluster and fall
 * behind.
 */
export const unsweptEventsMax = 65_536

const noPlace = { code: 'cursor_unknown', message: cursorUnknown } as const

export interface StreamReadersContext {
  /** Returns a cluster whose reads are queued fairly per client. */
  readonly clusterFor: (holder: Holder) => Pick<Cluster, 'read'>
  readonly sweeps: TaskScheduler
  /** Yields to the event loop, which an in-process read would not do by itself. */
  readonly pause: () => Promise<void>
  readonly sleep: (ms: number) => Promise<void>
  /** Reports a failed read in the response to the frame, or ends the session if that was already sent. */
  readonly readFailed: (session: SocketSession, replyTo: FrameId | undefined, error: unknown) => void
}

/** A stream that a session follows. */
interface Follower {
  readonly session: SocketSession
  readonly name: string
  readonly stream: Stream
  places: Place[]
  /** The client has been told that events up to this time (epoch ms) were removed. */
  removedUntilMs: number
  stage: 'reading' | 'blocked' | 'live' | 'ended'
  /** While live: how many of its audience's queued events it has already received. */
  swept: number
}

/** An event of the feed. */
interface Fed {
  readonly groupId: GroupId
  readonly position: number
  readonly event: StreamEvent
  /** A brief follower gets it only if no later event is waiting. */
  readonly isForCursor?: boolean
  /** The last frame encoded for this event, cached because most followers get the same one. */
  sent?: { readonly name: string; readonly cursor: string; readonly frame: EncodedFrame }
}

/** The followers of one stream. */
interface Audience {
  readonly followers: Set<Follower>
  /** The events that some followers have yet to get. `dropped` counts those that were queued before them. */
  waiting: Fed[]
  dropped: number
  isSwept: boolean
  readonly brief: BriefStream | undefined
  /** The stream's latest event, if `brief` has left it out. */
  skipped: Fed | undefined
  isInBurst: boolean
  /** A cursor that no event follows, until the feed brings one. A returning crowd shares the read that found this. */
  lastCursor?: string | undefined
}

const endOfWaiting = ({ dropped, waiting }: Audience): number => dropped + waiting.length

export class StreamReaders {
  readonly #context: StreamReadersContext
  readonly #bySession = new Map<SocketSession, Map<string, Follower>>()
  /** The followers of each stream, by the stream's kind and key. */
  readonly #byStream = new Map<string, Audience>()
  readonly #recent = new RecentFeed()
  /** Followers that are catching up. */
  #readingCount = 0
  /** Events that wait in all audiences. */
  #waitingCount = 0

  constructor(context: StreamReadersContext) {
    this.#context = context
  }

  /** How many streams a session follows. */
  countOf(session: SocketSession): number {
    return this.#bySession.get(session)?.size ?? 0
  }

  follows(session: SocketSession, name: string): boolean {
    return this.#bySession.get(session)?.has(name) === true
  }

  /** Follows a stream from the cursor `after`, or from now. Resolves on responding; missed events are sent next. */
  async follow(
    session: SocketSession,
    replyTo: FrameId,
    { name, stream, after }: { name: string; stream: Stream; after: readonly Place[] | undefined },
  ): Promise<void> {
    this.unfollow(session, name)
    const follower: Follower = {
      session,
      name,
      stream,
      places: [],
      removedUntilMs: 0,
      stage: 'reading',
      swept: 0,
    }
    this.#add(follower)
    const cluster = this.#context.clusterFor(session.holder)
    try {
      const missing = await missingStream(cluster, stream)
      if (missing === undefined && after !== undefined && this.#resumeAtEnd(follower, replyTo, after)) return

      // Reading one event checks that the cursor is valid in this cluster.
      const next = after === undefined ? undefined : await readPage(cluster, stream, after, 1)
      const places = after ?? (await endOf(cluster, stream))
      if (hasEnded(follower)) return
      if (missing !== undefined || (after !== undefined && next === undefined)) {
        this.#end(follower)
        session.send(encodeServerFrame({ type: 'error', replyTo, ...(missing ?? noPlace) }))
        return
      }
      follower.places = [...places]
      const removed = removedSince(follower, next?.removedUntilMs ?? 0)
      const cursor = writeCursor(places)
      session.send(
        encodeServerFrame({ type: 'stream_subscribed', replyTo, stream: name, cursor, ...removed }),
      )

      // Most followers have missed nothing, and need no further read.
      if (next === undefined || (next.isEnd && next.events.length === 0)) {
        follower.places = [...(next?.places ?? places)]
        if (this.#goLive(follower)) return this.#noteEnd(follower, cursor, next?.places)
      }
    } catch (error) {
      if (hasEnded(follower)) return
      this.#end(follower)
      this.#context.readFailed(session, replyTo, error)
      return
    }
    void this.#catchUp(follower)
  }

  /** Returns false unless an earlier follower has found that the stream ends at `after`. */
  #resumeAtEnd(follower: Follower, replyTo: FrameId, after: readonly Place[]): boolean {
    const audience = this.#byStream.get(keyOf(follower))
    const cursor = writeCursor(after)
    if (hasEnded(follower) || audience?.lastCursor !== cursor) return false

    follower.places = [...after]
    follower.stage = 'live'
    follower.swept = endOfWaiting(audience)
    follower.session.send(
      encodeServerFrame({ type: 'stream_subscribed', replyTo, stream: follower.name, cursor }),
    )
    return true
  }

  /** Call when a follower has gone live after a read that found no event from `cursor` to `readTo`. */
  #noteEnd(follower: Follower, cursor: string, readTo: readonly Place[] | undefined): void {
    const { places, removedUntilMs, stream } = follower
    const audience = this.#byStream.get(keyOf(follower))
    const seesAll = stream.link === undefined && !stream.hidesOffers && removedUntilMs === 0
    // A cursor at the very beginning need not name the present timeline.
    const hasTimeline = readCursor(cursor)?.every(({ position }) => position > 0)
    const isUnmoved = readTo !== undefined && writeCursor(readTo) === writeCursor(places)
    if (audience !== undefined && seesAll && hasTimeline && isUnmoved) audience.lastCursor = cursor
  }

  /** Call when events may have been missed. */
  forgetEnds(): void {
    for (const audience of this.#byStream.values()) audience.lastCursor = undefined
  }

  /** Stops sending a stream to a session. Returns false if the session did not follow it. */
  unfollow(session: SocketSession, name: string): boolean {
    const follower = this.#bySession.get(session)?.get(name)
    if (follower === undefined) return false
    this.#end(follower)
    return true
  }

  /** Removes an ended session from all streams that it followed. */
  leave(session: SocketSession): void {
    for (const follower of [...(this.#bySession.get(session)?.values() ?? [])]) this.#end(follower)
  }

  /** Call when a slow client reads again. Lets its blocked streams catch up. */
  drained(session: SocketSession): void {
    for (const follower of this.#bySession.get(session)?.values() ?? [])
      if (follower.stage === 'blocked' && session.makeRoom()) void this.#catchUp(follower)
  }

  deliver(batch: FeedBatch): void {
    const { events, firstPosition, groupId } = batch
    if (events.length === 0) return
    this.#recent.add(batch, this.#readingCount > 0)
    if (this.#byStream.size === 0) return
    const due: Audience[] = []
    for (const [at, event] of events.entries()) {
      const kind = streamKindOf(event)
      const all = this.#byStream.get(streamKeyOf(kind, keyOfEvent(event)))
      const some = kind === 'sale' ? this.#byStream.get(streamKeyOf('brief', keyOfEvent(event))) : undefined
      const fed = { groupId, position: firstPosition + at, event }
      if (all !== undefined) this.#offer(all, fed, due)
      if (some !== undefined) this.#offerBriefly(some, fed, due)
    }
    for (const audience of due) this.#context.sweeps.add(this.#sweep(audience))
  }

  #offerBriefly(audience: Audience, fed: Fed, due: Audience[]): void {
    audience.lastCursor = undefined
    const verdict = audience.brief?.judge(fed.event)
    audience.skipped = verdict === 'skipped' ? fed : undefined
    if (verdict !== 'skipped') this.#offer(audience, { isForCursor: verdict === 'cursor', ...fed }, due)
    else if (!audience.isInBurst) void this.#endBurst(audience)
  }

  /** Sends the last event of a burst. It takes the followers' cursors past the rest, which each would read when it reconnects. */
  async #endBurst(audience: Audience): Promise<void> {
    let last: Fed | undefined
    audience.isInBurst = true
    while (audience.skipped !== last) {
      last = audience.skipped
      await this.#context.sleep(burstGapMs)
    }
    audience.isInBurst = false
    if (last === undefined) return

    const due: Audience[] = []
    this.#offer(audience, last, due)
    if (due.length > 0) this.#context.sweeps.add(this.#sweep(audience))
  }

  /** Sends an event to a small audience, or queues it. An audience that needs a new sweep is added to `due`. */
  #offer(audience: Audience, fed: Fed, due: Audience[]): void {
    audience.lastCursor = undefined
    if (!audience.isSwept && audience.followers.size <= fewFollowers) {
      for (const follower of audience.followers) this.#deliver(follower, fed)
      return
    }
    audience.waiting.push(fed)
    if (++this.#waitingCount > unsweptEventsMax) this.#drop(audience, endOfWaiting(audience))
    if (!audience.isSwept) due.push(audience)
    audience.isSwept = true
  }

  /** Visits the followers round-robin, and sends each the events queued since its last visit. */
  *#sweep(audience: Audience): IncrementalTask {
    for (let sweptTo = -1; sweptTo < endOfWaiting(audience); this.#drop(audience, sweptTo)) {
      sweptTo = endOfWaiting(audience)
      for (const follower of audience.followers) {
        const end = endOfWaiting(audience)
        while (follower.stage === 'live' && follower.swept < end) {
          const fed = audience.waiting[follower.swept++ - audience.dropped]
          if (fed === undefined) void this.#catchUp(follower)
          else if (!fed.isForCursor || follower.swept === end) this.#deliver(follower, fed)
          yield 1
        }
        yield follower.stage === 'live' ? socketCost : 1
      }
    }
    audience.isSwept = false
  }

  /** Discards the oldest queued events, until `upTo` have been discarded in total. */
  #drop(audience: Audience, upTo: number): void {
    const count = Math.max(0, upTo - audience.dropped)
    audience.waiting = audience.waiting.slice(count)
    audience.dropped += count
    this.#waitingCount -= count
  }

  #deliver(follower: Follower, fed: Fed): void {
    const { name, places, stream } = follower
    const { event, groupId, position } = fed
    if (isWithheld(stream, event)) return
    const at = stream.groups.indexOf(groupId)
    const place = places[at]
    if (follower.stage !== 'live' || place === undefined || position <= place.position) return
    places[at] = { timeline: place.timeline, position }
    const cursor = writeCursor(places)
    if (fed.sent?.cursor !== cursor || fed.sent.name !== name)
      fed.sent = { name, cursor, frame: frameOf(name, cursor, event) }
    this.#send(follower, fed.sent.frame)
  }

  async #catchUp(follower: Follower): Promise<void> {
    follower.stage = 'reading'
    this.#readingCount += 1
    const brief = follower.stream.isBrief ? new BriefStream() : undefined
    try {
      for (;;) {
        const page = await this.#page(follower)
        if (hasEnded(follower)) return
        if (page === undefined) throw new Error(`the stream ${follower.name} has lost its place`)
        const sent = page.events.filter(
          (one) => brief?.judge(one.event) !== 'skipped' || one === page.events.at(-1),
        )
        for (const { event, places } of sent) {
          follower.places = [...places]
          const removed = removedSince(follower, page.removedUntilMs)
          this.#send(follower, frameOf(follower.name, writeCursor(places), event, removed))
          // The rest of the page is read again when the client reads.
          if (follower.stage !== 'reading') return
        }
        follower.places = [...page.places]
        if (page.isEnd && this.#goLive(follower)) return
        await this.#context.pause()
      }
    } catch (error) {
      if (hasEnded(follower)) return
      this.#end(follower)
      this.#context.readFailed(follower.session, undefined, error)
    } finally {
      this.#readingCount -= 1
    }
  }

  /**
   * Reads the next page, retrying while there is no leader. Disconnected followers would all return at once.
   */
  async #page(follower: Follower): ReturnType<typeof readPage> {
    for (;;)
      try {
        const cluster = this.#context.clusterFor(follower.session.holder)
        return await readPage(cluster, follower.stream, follower.places, pageEvents)
      } catch (error) {
        if (!(error instanceof ClusterError && error.retryable)) throw error
        await this.#context.sleep(retryMs)
        if (hasEnded(follower)) return undefined
      }
  }

  /** Sends the feed's events since the last page. Returns false if they are no longer buffered. */
  #goLive(follower: Follower): boolean {
    const { places, stream } = follower
    const missed = stream.groups.map((groupId, at) => this.#recent.after(groupId, places[at]?.position ?? 0))
    if (missed.includes(undefined)) return false
    follower.stage = 'live'
    follower.swept = endOfWaiting(this.#byStream.get(keyOf(follower)) as Audience)
    for (const { events, firstPosition, groupId } of missed.flat() as readonly FeedBatch[])
      for (const [at, event] of events.entries())
        if (keyOfEvent(event) === stream.key && streamKindOf(event) === stream.kind)
          this.#deliver(follower, { groupId, position: firstPosition + at, event })
    return true
  }

  /** Sends a frame, and marks the follower as blocked if its socket is backed up. */
  #send(follower: Follower, frame: EncodedFrame): void {
    const { session } = follower
    session.sendInTurn(frame)
    if (session.queuedBytes < flushedBytes) return
    if (!session.makeRoom() && follower.stage !== 'ended') follower.stage = 'blocked'
  }

  #add(follower: Follower): void {
    const { name, session } = follower
    const own = this.#bySession.get(session)
    if (own === undefined) this.#bySession.set(session, new Map([[name, follower]]))
    else own.set(name, follower)
    session.memory.charge(memoryCosts.follower)

    const key = keyOf(follower)
    const audience = this.#byStream.get(key) ?? {
      followers: new Set(),
      waiting: [],
      dropped: 0,
      isSwept: false,
      brief: follower.stream.isBrief ? new BriefStream() : undefined,
      skipped: undefined,
      isInBurst: false,
    }
    audience.followers.add(follower)
    this.#byStream.set(key, audience)
  }

  #end(follower: Follower): void {
    const { name, session } = follower
    follower.stage = 'ended'
    const own = this.#bySession.get(session)
    if (own?.delete(name)) session.memory.release(memoryCosts.follower)
    if (own?.size === 0) this.#bySession.delete(session)
    const key = keyOf(follower)
    const followers = this.#byStream.get(key)?.followers
    followers?.delete(follower)
    if (followers?.size === 0) this.#byStream.delete(key)
  }
}

function streamKeyOf(kind: string, key: string): string {
  return `${kind}/${key}`
}

const keyOf = ({ stream }: Follower): string =>
  streamKeyOf(stream.isBrief ? 'brief' : stream.kind, stream.key)

/** Encodes a `stream_event` frame. A client can resume after the event with `cursor`. */
function frameOf(stream: string, cursor: string, event: StreamEvent, removed: Removed = {}): EncodedFrame {
  return encodeServerFrame({
    type: 'stream_event',
    stream,
    cursor,
    event: streamEventBody(event),
    ...removed,
  })
}

/** Checked after every await: the session may have ended, or no longer follow. */
function hasEnded(follower: Follower): boolean {
  return follower.stage === 'ended'
}

interface Removed {
  readonly removedUntil?: number
}

/** The `removedUntil` field for a frame, unless an earlier frame has already reported it. */
function removedSince(follower: Follower, removedUntilMs: number): Removed {
  if (removedUntilMs <= follower.removedUntilMs) return {}
  follower.removedUntilMs = removedUntilMs
  return { removedUntil: removedUntilMs }
}
