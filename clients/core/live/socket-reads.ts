/**
 * Reads a bidder's own records over the session's socket, and keeps the responses so that unchanged ones are not sent again.
 *
 * On a new socket, these reads travel in the batch that restores the watches.
 * Source: docs/reference/websocket.md, "Batches and reads"; spec ROOM10.
 */
import { staleHeader } from '../../../protocol/http/consistency.ts'
import { ownRecordPaths } from '../../../protocol/socket/batching.ts'
import type { FrameId } from '../../../protocol/socket/client-frames.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import type { Channel } from '../connection/channel.ts'
import type { HttpResponse } from '../ports.ts'

const responsesKept = 32

type ReadResult = ServerFrameOf<'read_result'>

export class SocketReads {
  readonly #channel: Channel
  /** By path, with the least recently used first. */
  readonly #kept = new Map<string, { readonly version: string; readonly body: string }>()
  readonly #unanswered = new Map<FrameId | undefined, (result?: ReadResult) => void>()

  constructor(channel: Channel) {
    this.#channel = channel
  }

  /** Resolves with `undefined` if the socket cannot deliver the response, so that the caller uses HTTP. */
  async read(path: string): Promise<HttpResponse | undefined> {
    const { canBatch, nextFrameId, send } = this.#channel
    if (!canBatch() || !ownRecordPaths.test(path)) return undefined

    const kept = this.#kept.get(path)
    const result = await new Promise<ReadResult | undefined>((resolve) => {
      const id = nextFrameId()
      this.#unanswered.set(id, resolve)
      send({ type: 'read', id, path, ...(kept && { version: kept.version }) })
    })
    if (result === undefined) return undefined

    const { body = kept?.body ?? '', possiblyStale, status, version } = result
    this.#kept.delete(path)
    this.#kept.set(path, { version, body })
    if (this.#kept.size > responsesKept) this.#kept.delete(this.#kept.keys().next().value as string)

    const get = (name: string): string | null =>
      possiblyStale && name.toLowerCase() === staleHeader.toLowerCase() ? 'true' : null
    return { status, headers: { get }, text: async () => body }
  }

  /** Ends a read, with its result or after an error. Returns false if `replyTo` belongs to another request. */
  settle(replyTo: FrameId | undefined, result?: ReadResult): boolean {
    this.#unanswered.get(replyTo)?.(result)
    return this.#unanswered.delete(replyTo)
  }

  /** Ends the reads of a lost socket. */
  reset(): void {
    for (const id of this.#unanswered.keys()) this.settle(id)
  }
}
