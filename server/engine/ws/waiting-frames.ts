/**
 * Keeps sockets' frames until the scheduler has time for them.
 *
 * uWebSockets.js cannot pause a socket, so every frame must be taken as it arrives. The only way to slow a flood is
 * to close its socket.
 *
 * Invariant: a socket's frames keep their order, and a client's sockets are served round-robin.
 * Source: docs/internals/spec.md LOAD7.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import { FairQueue } from '../../../lib/runtime/fair-queue.ts'
import type { Scheduler, WorkQueue } from '../../../lib/runtime/scheduler.ts'
import { clientOf } from '../limits/budget.ts'
import type { SocketSession } from './socket-session.ts'

/** Frames that wait on all sockets. Beyond it, a socket with `ownWaitingFramesMax` waiting closes with 1013. */
export const waitingFramesMax = 50_000
/**
 * Replaces `waitingFramesMax` during bidding, because bids wait while a flood is received. One socket can still send all
 * its subscriptions at once.
 */
export const waitingFramesBesideBidsMax = 12_000
/** Frames that one socket may still queue when the shared limit, `waitingFramesMax`, has been reached. */
export const ownWaitingFramesMax = 64
/** Bytes of the frames that wait on all sockets. Beyond it, a socket that queues a second frame closes with 1013. */
export const waitingBytesMax = 128 * 1024 * 1024
/** The shared limit counts as reached for this long. Otherwise each closed flood would make room for the next. */
const fullMs = 1_000
/** One task handles about this many bytes of a socket's frames, so that their responses share a system call. */
const taskBytes = 1_024
/** A larger frame, such as a batch, always becomes a task, so that it can finish its reads in one go. */
const promptBytesMax = 256
/** The smallest size that a frame counts as. */
const frameBytesMin = 64

interface Waiting<Frame> {
  readonly frame: Frame
  readonly bytes: number
  readonly receivedAtMs: number
}

export class WaitingFrames<Frame> {
  readonly #scheduler: Scheduler
  readonly #clock: Clock
  readonly #queue: WorkQueue
  /** A socket's first task waits here, so that a guest who is back does not queue behind a reconnecting crowd again. */
  readonly #newcomers: WorkQueue
  readonly #scheduledBefore = new WeakSet<SocketSession>()
  /** The sockets whose first task still waits among the newcomers. */
  readonly #crowd = new Set<SocketSession>()
  /** Apart from `#queue`, where costly first tasks would hold up the guests who are back. */
  readonly #passing: WorkQueue
  #passingCount = 0
  /** The clients who have passed the present crowd. */
  readonly #passed = new Set<string>()
  readonly #handle: (session: SocketSession, frame: Frame) => void
  readonly #waiting = new FairQueue<SocketSession, Waiting<Frame>>()
  #bytes = 0
  /** Monotonic ms. */
  #fullUntilMs = Number.NEGATIVE_INFINITY

  /** `handle` does not throw. */
  constructor(
    scheduler: Scheduler,
    clock: Clock,
    handle: (session: SocketSession, frame: Frame) => void,
    isCrowded?: () => boolean,
  ) {
    this.#scheduler = scheduler
    this.#clock = clock
    this.#queue = scheduler.openQueue(isCrowded)
    // On a cold server, an equal share is too little for the guests who open a lot, and their queue grows for seconds.
    this.#newcomers = scheduler.openQueue(() => this.#passingCount > 0 || isCrowded?.() === true)
    this.#passing = scheduler.openQueue(isCrowded)
    this.#handle = handle
  }

  has(session: SocketSession): boolean {
    return this.#waiting.countOf(session) > 0
  }

  /** Handles the frame now if the scheduler has time, and otherwise in its socket's turn. */
  take(session: SocketSession, frame: Frame, size: number): void {
    const ownCount = this.#waiting.countOf(session)
    if (ownCount === 0 && size <= promptBytesMax && this.#scheduler.mayRunNow()) {
      this.#handle(session, frame)
      return
    }

    if (!this.#hasRoom(ownCount) || session.memory.isOverdrawn()) {
      session.close(1013)
      return
    }

    const bytes = Math.max(size, frameBytesMin)
    this.#bytes += bytes
    session.memory.charge(bytes)
    this.#waiting.add(session, { frame, bytes, receivedAtMs: session.receivedAtMs })
    if (ownCount === 0) this.#schedule(session)
  }

  /** Each client may pass a crowd once, however many sockets it opens. */
  mayPass(session: SocketSession): boolean {
    return this.#crowd.has(session) && !this.#passed.has(clientOf(session.holder))
  }

  /** Moves a socket's first task ahead of the crowd. It gets no further task for that. Call only if `mayPass`. */
  pass(session: SocketSession): void {
    const client = clientOf(session.holder)
    this.#passed.add(client)
    this.#crowd.delete(session)
    this.#passingCount += 1
    this.#passing.add(client, () => {
      this.#passingCount -= 1
      this.#runTask(session)
    })
  }

  /** Discards the frames of an ended session. */
  leave(session: SocketSession): void {
    for (const { bytes } of this.#waiting.delete(session)) this.#release(session, bytes)
  }

  #release(session: SocketSession, bytes: number): void {
    this.#bytes -= bytes
    session.memory.release(bytes)
  }

  #hasRoom(ownCount: number): boolean {
    if (ownCount > 0 && this.#bytes >= waitingBytesMax) return false
    if (ownCount < ownWaitingFramesMax) return true

    const nowMs = this.#clock.monotonicMs()
    const limit = this.#scheduler.bids.isBidding ? waitingFramesBesideBidsMax : waitingFramesMax
    if (this.#waiting.size >= limit) this.#fullUntilMs = nowMs + fullMs
    return nowMs >= this.#fullUntilMs
  }

  #schedule(session: SocketSession): void {
    const client = clientOf(session.holder)
    if (this.#scheduledBefore.has(session)) {
      this.#queue.add(client, () => this.#runTask(session))
      return
    }

    this.#scheduledBefore.add(session)
    this.#crowd.add(session)
    this.#newcomers.add(client, () => {
      if (this.#crowd.delete(session)) this.#runTask(session)
      if (this.#crowd.size === 0) this.#passed.clear()
    })
  }

  #runTask(session: SocketSession): void {
    for (let bytes = 0; bytes < taskBytes;) {
      const next = this.#waiting.take(session)
      if (next === undefined) return
      bytes += next.bytes
      this.#release(session, next.bytes)

      session.receivedAtMs = next.receivedAtMs
      if (session.isOpen) this.#handle(session, next.frame)
    }
    if (this.has(session)) this.#schedule(session)
  }
}
