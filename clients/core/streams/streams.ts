/**
 * A session's stream subscriptions, which survive reconnects.
 *
 * On each new socket, to any server, a stream resumes from the last cursor. A listener therefore gets every
 * event once, in order within each group, or is told that old events have been removed.
 *
 * A socket follows a stream only once. So its followers share one subscription from the earliest of their cursors, and each
 * skips the events that it has had.
 * Source: docs/reference/protocol.md, "Streams"; spec CLIENT24.
 */
import type { FrameErrorCode } from '../../../protocol/socket/frame-errors.ts'
import { isRetried } from '../../../protocol/socket/retried-errors.ts'
import type { ServerFrameOf, StreamEventBody } from '../../../protocol/socket/server-frames.ts'
import type { Channel } from '../connection/channel.ts'
import { visitEach } from '../listeners.ts'
import { isAfter, mergeCursors } from './cursors.ts'

/** The base delay before a refused subscription is retried, if the server gives no `retryAfterMs`. */
const repeatMs = 500

/**
 * The events that a stream listener receives. Pass `cursor` as `since` to resume from there, even in another
 * session.
 */
export type FollowEvent =
  | { readonly type: 'following'; readonly cursor: string }
  | { readonly type: 'event'; readonly cursor: string; readonly event: StreamEventBody }
  /** Events up to `until` (epoch ms) were removed because of their age, and cannot be delivered. */
  | { readonly type: 'removed'; readonly until: number }
  /** The server refused the subscription. No more events follow. */
  | { readonly type: 'refused'; readonly code: FrameErrorCode; readonly message: string }

export type FollowListener = (event: FollowEvent) => void

interface Follower {
  readonly listener: FollowListener
  readonly brief: boolean
  cursor: string | undefined
  /** Whether a server has accepted a subscription that included this follower. */
  isAccepted: boolean
}

interface Followed {
  readonly stream: string
  readonly followers: Set<Follower>
  /** The latest `subscribe_stream` frame, until its response arrives. */
  asked?: { readonly id: number; readonly since: string | undefined } | undefined
}

export class Streams {
  readonly #options: Channel
  readonly #streams = new Map<string, Followed>()
  /** Subscriptions that are waiting for a response on this socket, by frame id. */
  readonly #unanswered = new Map<number, Followed>()

  constructor(options: Channel) {
    this.#options = options
  }

  /** Follows a stream until the returned function is called. */
  follow(stream: string, listener: FollowListener, since?: string, brief = false): () => void {
    const follower: Follower = { listener, brief, cursor: since, isAccepted: false }
    const followed = this.#streams.get(stream) ?? { stream, followers: new Set() }
    this.#streams.set(stream, followed)
    followed.followers.add(follower)
    this.#subscribe(followed)

    return () => {
      followed.followers.delete(follower)
      if (followed.followers.size > 0 || this.#streams.get(stream) !== followed) return
      this.#streams.delete(stream)
      this.#options.send({ type: 'unsubscribe_stream', id: this.#options.nextFrameId(), stream })
    }
  }

  /** Subscribes every stream on a socket that has just opened. */
  resume(): void {
    for (const followed of this.#streams.values()) this.#subscribe(followed)
  }

  /** Clears the state of a lost socket. The session has already cancelled its timers. */
  reset(): void {
    this.#unanswered.clear()
  }

  clear(): void {
    this.#streams.clear()
  }

  onSubscribed({ cursor, removedUntil, replyTo }: ServerFrameOf<'stream_subscribed'>): void {
    const followed = this.#answered(replyTo)
    if (followed === undefined) return
    const { followers } = followed
    const { notify } = this.#options
    const isFromNow = followed.asked?.since === undefined
    // The response has named the stream's end for a newcomer. The others still need the events before it.
    const hasEarlier = isFromNow && [...followers].some((one) => (one.cursor ?? cursor) !== cursor)
    followed.asked = undefined

    visitEach(followers, (follower) => {
      const own = follower.cursor
      if (own === undefined || !isFromNow) {
        follower.cursor = mergeCursors(own ?? cursor, cursor, 'later')
        follower.isAccepted = true
      }
      if (own === undefined) notify(follower.listener, { type: 'following', cursor })
      if (removedUntil !== undefined && follower.cursor === cursor)
        notify(follower.listener, { type: 'removed', until: removedUntil })
    })
    if (hasEarlier) this.#subscribe(followed)
  }

  onEvent({ cursor, event, removedUntil, stream }: ServerFrameOf<'stream_event'>): void {
    const followed = this.#streams.get(stream)
    // Drop events that were still in flight for an earlier subscription.
    if (followed === undefined || followed.asked !== undefined) return
    const { notify } = this.#options
    visitEach(followed.followers, (follower) => {
      if (follower.cursor === undefined || !isAfter(cursor, follower.cursor)) return
      follower.cursor = mergeCursors(follower.cursor, cursor, 'later')
      if (removedUntil !== undefined) notify(follower.listener, { type: 'removed', until: removedUntil })
      notify(follower.listener, { type: 'event', cursor: follower.cursor, event })
    })
  }

  /**
   * Handles an error response to `subscribe_stream`. Returns false if the error belongs to another request.
   */
  onError({ code, message, replyTo, retryAfterMs }: ServerFrameOf<'error'>): boolean {
    const isOwn = this.#unanswered.has(replyTo as number)
    const followed = this.#answered(replyTo)
    if (followed === undefined) return isOwn
    const { later, notify, random } = this.#options
    if (isRetried(code)) {
      later(retryAfterMs ?? Math.round(repeatMs * (1 + random())), () => this.#subscribe(followed))
      return true
    }

    // A newcomer's bad cursor must not end the stream for the others.
    const all = [...followed.followers]
    const suspects = all.filter(({ isAccepted }) => !isAccepted && code !== 'role_missing')
    const refused = suspects.length > 0 ? suspects : all
    for (const follower of refused) followed.followers.delete(follower)
    if (followed.followers.size === 0) this.#streams.delete(followed.stream)
    else this.#subscribe(followed)
    for (const { listener } of refused) notify(listener, { type: 'refused', code, message })
    return true
  }

  #subscribe(followed: Followed): void {
    const { stream } = followed
    if (this.#streams.get(stream) !== followed) return
    const followers = [...followed.followers]
    const since = followers
      .map(({ cursor }) => cursor)
      .reduce((a, b) => a && b && mergeCursors(a, b, 'earlier'))
    const isBrief = followers.every(({ brief }) => brief)

    const id = this.#options.nextFrameId()
    followed.asked = { id, since }
    const frame = { type: 'subscribe_stream', id, stream, ...(isBrief && { brief: true }) } as const
    if (this.#options.send(since === undefined ? frame : { ...frame, since }))
      this.#unanswered.set(id, followed)
  }

  /** Marks a request as answered, and returns its stream unless that has been left or requested again. */
  #answered(replyTo: unknown): Followed | undefined {
    const followed = this.#unanswered.get(replyTo as number)
    this.#unanswered.delete(replyTo as number)
    const isLatest = followed !== undefined && followed.asked?.id === replyTo
    return isLatest && this.#streams.get(followed.stream) === followed ? followed : undefined
  }
}
