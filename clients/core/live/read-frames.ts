/**
 * The frames of a session's live reads. A read lasts as long as its socket, and `LiveStore` opens it again on the next one.
 *
 * Source: docs/reference/websocket.md.
 */
import type { FrameId } from '../../../protocol/socket/client-frames.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import type { Channel } from '../connection/channel.ts'

export type ReadResponse = ServerFrameOf<'read_result' | 'read_changed'>

interface ReadListener {
  onResponse(response: ReadResponse): void
  /** The server has not registered the read, or has ended it. */
  onRefused(error: ServerFrameOf<'error'>): void
  /** `isBehind` has changed. */
  onLateness(): void
}

export class ReadFrames {
  readonly #channel: Channel
  readonly #reads = new Map<FrameId | undefined, { readonly listener: ReadListener; parts: string }>()
  readonly #syncs = new Map<FrameId | undefined, (isSynced: boolean) => void>()
  readonly #socketListeners: (() => void)[] = []
  /** Whether a socket is open to a server that knows live reads. */
  isAvailable = false
  /** Whether the server has said that its pushes are late. */
  isBehind = false

  constructor(channel: Channel) {
    this.#channel = channel
  }

  /** Calls `listener` on each new connection, after its bids and watches have been sent. */
  onSocket(listener: () => void): void {
    this.#socketListeners.push(listener)
  }

  resume(isAvailable: boolean): void {
    this.isAvailable = isAvailable
    for (const listener of this.#socketListeners) listener()
  }

  /** Returns the id of the read. */
  open(path: string, version: string | undefined, listener: ReadListener): number {
    const id = this.#channel.nextFrameId()
    this.#reads.set(id, { listener, parts: '' })
    this.#channel.send({
      type: 'read',
      id,
      path,
      live: true,
      acceptsPatches: true,
      ...(version && { version }),
    })
    return id
  }

  isOpen(readId: number | undefined): boolean {
    return this.#reads.has(readId)
  }

  end(readId: number): void {
    if (this.#reads.delete(readId))
      this.#channel.send({ type: 'end_read', id: this.#channel.nextFrameId(), readId })
  }

  /** Resolves with true once the reads include every earlier write, and with false if the socket cannot confirm that. */
  sync(readIds: number[]): Promise<boolean> {
    return new Promise((resolve) => {
      const id = this.#channel.nextFrameId()
      this.#syncs.set(id, resolve)
      this.#channel.send({ type: 'sync_reads', id, readIds })
    })
  }

  /** Returns false if the frame belongs to another request. */
  onFrame(
    frame: ReadResponse | ServerFrameOf<'read_part' | 'reads_behind' | 'reads_synced' | 'error'>,
  ): boolean {
    if (frame.type === 'reads_behind') {
      this.isBehind = frame.behind
      for (const { listener } of this.#reads.values()) listener.onLateness()
      return true
    }

    const id = 'readId' in frame ? frame.readId : frame.replyTo
    const read = this.#reads.get(id)
    if (read === undefined || frame.type === 'reads_synced') {
      this.#syncs.get(id)?.(frame.type === 'reads_synced')
      return this.#syncs.delete(id)
    }

    const { listener, parts } = read
    if (frame.type === 'read_part') read.parts += frame.text
    else if (frame.type === 'error') {
      this.#reads.delete(id)
      listener.onRefused(frame)
    } else {
      read.parts = ''
      listener.onResponse(parts === '' ? frame : { ...frame, body: parts + frame.body })
    }
    return true
  }

  /** Call when the socket has gone silent. */
  abandonSyncs(): void {
    for (const resolve of this.#syncs.values()) resolve(false)
    this.#syncs.clear()
  }

  /** Clears the state of a lost socket. */
  reset(): void {
    this.isAvailable = false
    this.isBehind = false
    this.#reads.clear()
    this.abandonSyncs()
  }
}
