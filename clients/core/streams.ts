/**
 * The streams that a session follows, through lost sockets.
 *
 * Invariant: a listener sees every event after its first cursor once, those of a group in their order, or learns that some
 * are removed: on each new socket the session continues from the last event that it saw, at whatever server.
 * Source: docs/reference/protocol.md, "Streams"; spec CLIENT24.
 */
import type { ClientFrame } from '../../protocol/client-frames.ts'
import { type FrameErrorCode, isRetried } from '../../protocol/frame-errors.ts'
import type { ServerFrameOf, StreamEventBody } from '../../protocol/server-frames.ts'
import type { Random } from './ports.ts'

/** The pause before a refused frame is repeated where the house names none. */
const repeatMs = 500

/** What a follower receives. `cursor` continues after it, in another session too. */
export type FollowEvent =
  | { readonly type: 'following'; readonly cursor: string }
  | { readonly type: 'event'; readonly cursor: string; readonly event: StreamEventBody }
  /** What was in the stream before what follows, up to `until` (epoch ms), is removed by age. */
  | { readonly type: 'removed'; readonly until: number }
  /** The house refuses it; nothing follows. */
  | { readonly type: 'refused'; readonly code: FrameErrorCode; readonly message: string }

export type FollowListener = (event: FollowEvent) => void

interface Follower {
  readonly stream: string
  readonly listener: FollowListener
  cursor: string | undefined
}

export interface StreamsOptions {
  readonly random: Random
  readonly nextFrameId: () => number
  /** Sends on the open socket; `false` where there is none. */
  readonly send: (frame: ClientFrame) => boolean
  /** Starts a timer that ends with the socket. */
  readonly later: (delayMs: number, fire: () => void) => void
}

export class Streams {
  readonly #options: StreamsOptions
  readonly #followers = new Map<string, Follower>()
  /** Frames of this socket that wait for an answer, by frame id. */
  readonly #unanswered = new Map<number, Follower>()

  constructor(options: StreamsOptions) {
    this.#options = options
  }

  /** Follows a stream until the returned function is called. A second listener of the same stream replaces the first. */
  follow(stream: string, listener: FollowListener, since?: string): () => void {
    const follower: Follower = { stream, listener, cursor: since }
    this.#followers.set(stream, follower)
    this.#subscribe(follower)
    return () => {
      if (this.#followers.get(stream) !== follower) return
      this.#followers.delete(stream)
      this.#options.send({ type: 'unsubscribe_stream', id: this.#options.nextFrameId(), stream })
    }
  }

  /** Subscribes every stream on a socket that has just opened. */
  resume(): void {
    for (const follower of this.#followers.values()) this.#subscribe(follower)
  }

  /** Forgets what belonged to a socket that is gone; its timers have ended. */
  reset(): void {
    this.#unanswered.clear()
  }

  clear(): void {
    this.#followers.clear()
  }

  onSubscribed({ cursor, removedUntil, replyTo }: ServerFrameOf<'stream_subscribed'>): void {
    const follower = this.#answered(replyTo)
    if (follower === undefined) return
    const isFirst = follower.cursor === undefined
    follower.cursor = cursor
    if (isFirst) follower.listener({ type: 'following', cursor })
    if (removedUntil !== undefined) follower.listener({ type: 'removed', until: removedUntil })
  }

  onEvent({ cursor, event, removedUntil, stream }: ServerFrameOf<'stream_event'>): void {
    const follower = this.#followers.get(stream)
    // Those of a follower that was replaced, on the way when that happened.
    if (follower === undefined || this.#isAsking(follower)) return
    follower.cursor = cursor
    if (removedUntil !== undefined) follower.listener({ type: 'removed', until: removedUntil })
    follower.listener({ type: 'event', cursor, event })
  }

  /** Takes an error that answers one of its frames; `false` where it answers something else. */
  onError({ code, message, replyTo, retryAfterMs }: ServerFrameOf<'error'>): boolean {
    const follower = this.#answered(replyTo)
    if (follower === undefined) return false
    if (isRetried(code)) {
      this.#options.later(retryAfterMs ?? Math.round(repeatMs * (1 + this.#options.random())), () =>
        this.#subscribe(follower),
      )
    } else {
      this.#followers.delete(follower.stream)
      follower.listener({ type: 'refused', code, message })
    }
    return true
  }

  #subscribe(follower: Follower): void {
    const { cursor, stream } = follower
    if (this.#followers.get(stream) !== follower) return
    const id = this.#options.nextFrameId()
    const frame = { type: 'subscribe_stream', id, stream } as const
    if (this.#options.send(cursor === undefined ? frame : { ...frame, since: cursor }))
      this.#unanswered.set(id, follower)
  }

  #isAsking(follower: Follower): boolean {
    return [...this.#unanswered.values()].includes(follower)
  }

  /** The follower whose frame is answered, if it still follows. */
  #answered(replyTo: unknown): Follower | undefined {
    const follower = this.#unanswered.get(replyTo as number)
    this.#unanswered.delete(replyTo as number)
    return follower !== undefined && this.#followers.get(follower.stream) === follower ? follower : undefined
  }
}
