/**
 * Gathers the subscriptions and reads that a session makes together, and sends them as one `batch` frame.
 *
 * A screen of lots, or everything that a new socket restores, then costs the server one message instead of dozens.
 * Source: docs/reference/websocket.md, "Batches and reads"; spec ROOM9.
 */
import { batchedFramesMax, frameBytesMax } from '../../../protocol/limits.ts'
import { batchedTypes } from '../../../protocol/socket/batching.ts'
import type { ClientFrame, FrameId } from '../../../protocol/socket/client-frames.ts'
import { splitBatches } from '../batches.ts'
import type { Channel } from './channel.ts'

type BatchedFrame = Extract<ClientFrame, { type: (typeof batchedTypes)[number] }>

const isBatched = (frame: ClientFrame): frame is BatchedFrame =>
  batchedTypes.some((type) => type === frame.type)

export class FrameBatcher {
  readonly #socket: Channel
  readonly #waiting: BatchedFrame[] = []
  /** The ids of the frames in each batch that the server has not accepted yet. */
  readonly #unanswered = new Map<FrameId | undefined, readonly FrameId[]>()

  constructor(socket: Channel) {
    this.#socket = socket
  }

  /** Returns false if no socket is open. */
  readonly send = (frame: ClientFrame): boolean => {
    const { canBatch, later, send } = this.#socket
    if (canBatch() && isBatched(frame)) {
      if (this.#waiting.push(frame) === 1) later(0, () => this.#flush())
      return true
    }

    // Frames keep their order, so a watch that began before a bid is requested before it.
    this.#flush()
    return send(frame)
  }

  /** Call with the `replyTo` of a response. Returns the ids of the batch's frames, if it responds to a batch. */
  settle(replyTo: FrameId | undefined): readonly FrameId[] | undefined {
    const ids = this.#unanswered.get(replyTo)
    this.#unanswered.delete(replyTo)
    return ids
  }

  /** Clears the state of a lost socket. The session has already cancelled its timers. */
  reset(): void {
    this.#waiting.length = 0
    this.#unanswered.clear()
  }

  #flush(): void {
    const { nextFrameId, send } = this.#socket
    for (const frames of splitBatches(this.#waiting.splice(0), batchedFramesMax, frameBytesMax)) {
      if (frames.length === 1) {
        send(frames[0] as BatchedFrame)
        continue
      }

      const id = nextFrameId()
      this.#unanswered.set(
        id,
        frames.map((frame) => frame.id),
      )
      send({ type: 'batch', id, frames })
    }
  }
}
