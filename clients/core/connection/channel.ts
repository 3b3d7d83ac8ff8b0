/** What a session's watches, streams, books and topics need from it. */
import type { ClientFrame } from '../../../protocol/socket/client-frames.ts'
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
