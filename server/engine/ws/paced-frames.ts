/**
 * Spreads subscription and time frames across event-loop iterations.
 *
 * uWebSockets.js reads everything that its sockets have sent in one iteration. A few hundred sockets that
 * each subscribe to thousands of auctions would make that iteration last for seconds. Bids and orders bypass
 * this queue, because backlog.ts limits them.
 *
 * A session's frames keep their order, and sessions are served round-robin.
 * Source: docs/reference/spec.md LOAD7.
 */
import { FairQueue } from '../../../lib/runtime/fair-queue.ts'
import type { ClientFrame } from '../../../protocol/socket/client-frames.ts'
import { refuse } from './refuse.ts'
import type { SocketSession } from './socket-session.ts'
import type { IncrementalTask, TaskScheduler } from './task-scheduler.ts'

/**
 * Subscriptions and time requests queued for all sockets. Beyond it, a socket with `ownPacedFramesMax` queued closes
 * with 1013.
 */
export const pacedFramesMax = 50_000
/** Frames that one socket may still queue when the shared limit, `pacedFramesMax`, has been reached. */
export const ownPacedFramesMax = 64
/** The cost of a subscription and its response, in the units of task-scheduler.ts. */
const frameCost = 16

const pacedTypes: ReadonlySet<ClientFrame['type']> = new Set([
  ...(['subscribe', 'unsubscribe', 'subscribe_stream', 'unsubscribe_stream'] as const),
  ...(['subscribe_book', 'unsubscribe_book', 'sync_time', 'resume', 'listen', 'unlisten', 'read'] as const),
])

interface Waiting {
  readonly frame: ClientFrame
  readonly receivedAtMs: number
}

export class PacedFrames {
  readonly #sweeps: TaskScheduler
  readonly #handle: (session: SocketSession, frame: ClientFrame) => void
  readonly #waiting = new FairQueue<SocketSession, Waiting>({
    total: pacedFramesMax,
    perKey: ownPacedFramesMax,
  })
  /** Sessions with a task that handles their queued frames. One task per session gives them equal shares. */
  readonly #sweeping = new Set<SocketSession>()
  /** A `resume` is large, so each socket may queue only one. */
  readonly #resumed = new WeakSet<SocketSession>()

  /** `handle` does not throw. */
  constructor(sweeps: TaskScheduler, handle: (session: SocketSession, frame: ClientFrame) => void) {
    this.#sweeps = sweeps
    this.#handle = handle
  }

  /** Handles the frame immediately, unless it is of a paced type and this iteration's budget is used up. */
  take(session: SocketSession, frame: ClientFrame): void {
    if (!pacedTypes.has(frame.type)) {
      this.#handle(session, frame)
      return
    }
    if (frame.type === 'resume') {
      if (this.#resumed.has(session)) {
        refuse(session, frame.id, { code: 'limit_exceeded', message: 'a socket resumes once: use subscribe' })
        return
      }
      this.#resumed.add(session)
    }
    if (!this.#waiting.add(session, { frame, receivedAtMs: session.receivedAtMs })) session.close(1013)
    else if (!this.#sweeping.has(session)) {
      this.#sweeping.add(session)
      this.#sweeps.add(this.#sweep(session))
    }
  }

  /** Discards the queued frames of an ended session. */
  leave(session: SocketSession): void {
    this.#waiting.delete(session)
  }

  *#sweep(session: SocketSession): IncrementalTask {
    for (let one = this.#waiting.take(session); one !== undefined; one = this.#waiting.take(session)) {
      session.receivedAtMs = one.receivedAtMs
      if (session.isOpen) this.#handle(session, one.frame)
      yield frameCost + (one.frame.type === 'resume' ? 4 * one.frame.auctions.length : 0)
    }
    this.#sweeping.delete(session)
  }
}
