/** What a session's watches, streams, books and topics need from it. */
import type { ClientFrame } from '../../../protocol/socket/client-frames.ts'
import type { ServerFrame, ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import type { ClientError } from '../errors.ts'
import type { Notify } from '../listeners.ts'
import type { Random } from '../ports.ts'

export interface Channel {
  readonly random: Random
  readonly nextFrameId: () => number
  readonly isOpen: () => boolean
  /** Whether the session batches, and a socket is open to a server that knows the frames `batch` and `read`. */
  readonly canBatch: () => boolean
  /** Sends a frame. Returns false if no socket is open. */
  readonly send: (frame: ClientFrame) => boolean
  /** Starts a timer that is cancelled when the socket closes. */
  readonly later: (delayMs: number, fire: () => void) => void
  readonly notify: Notify
}

/** A board, as its session sees it. The session does not import the board, so a page without cards does not load it. */
export interface BoardPart {
  /** Whether a new socket has yet to bring the cards. */
  readonly isResuming: boolean
  hasLotNearClose(serverNowMs: number): boolean
  /** Call on each new socket, with whether its server has boards. */
  resume(isSupported: boolean): void
  /** Clears the state of a lost socket. */
  reset(): void
  /** Tells every card why the session cannot connect, or that the reason is gone. */
  setError(error: ClientError | undefined): void
  onFrame(frame: ServerFrame): void
  /** Returns false if the error belongs to another request. */
  onError(error: ServerFrameOf<'error'>): boolean
}
