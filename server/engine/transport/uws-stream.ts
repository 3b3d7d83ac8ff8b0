/**
 * Sends a stream as a chunked response of uWebSockets.js, as fast as its client reads.
 *
 * The library's defaults break downloads on slow lines in two ways, which `pieceBytesMax` and `renewMs` explain.
 * Source: docs/internals/spec.md EDGE23.
 */
import { pipeline, type Readable, Writable } from 'node:stream'
import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'
import { streamIdleMs } from './socket.ts'

/** The part of the library's response that a stream uses. Every call throws once the response has ended or was aborted. */
export interface ChunkedResponse {
  cork(write: () => void): unknown
  /** Returns false if the client has fallen behind. The bytes are buffered then. */
  write(piece: Uint8Array): boolean
  end(): unknown
  close(): unknown
  /** Stops reading from the connection, and turns its timeout off. */
  pause(): unknown
  /** Reads again, and starts the timeout anew. */
  resume(): unknown
  onWritable(handler: () => boolean): unknown
  onAborted(handler: () => void): unknown
}

/**
 * Bytes of a streamed response in one write. It must fit, with its headers, into the 16 KiB in which uWebSockets.js collects
 * writes. Otherwise the library may drop the bytes when the socket is full, but send their chunk header.
 */
const pieceBytesMax = 15 * 1024

/**
 * The library closes a full socket that does not become writable within about 10 s. Behind a proxy on the same machine, the
 * socket holds megabytes, and a slow client needs longer than that to make room. So the timeout is renewed at this interval.
 */
const renewMs = 3_000

/** The last byte is a piece of its own, because only the next write tells whether the socket took a corked piece. */
function* splitIntoPieces(chunk: Uint8Array): Generator<Uint8Array, void> {
  const last = chunk.length - 1
  for (let at = 0; at < last; at += pieceBytesMax)
    yield chunk.subarray(at, Math.min(at + pieceBytesMax, last))
  if (last >= 0) yield chunk.subarray(last)
}

class ResponseWriter extends Writable {
  readonly #clock: Clock
  /** Absent once the response has ended or was aborted. */
  #response: ChunkedResponse | undefined
  #onWritable: (() => void) | undefined
  #cancelRenewal: CancelTimer = () => undefined

  constructor(response: ChunkedResponse, clock: Clock) {
    super()
    this.#response = response
    this.#clock = clock
    // The stream may be silent for longer than the library's timeout, which successful writes do not renew either.
    response.pause()
    response.onAborted(() => {
      this.#response = undefined
      this.destroy()
    })
    response.onWritable(() => {
      const goOn = this.#onWritable
      this.#onWritable = undefined
      this.#cancelRenewal()
      goOn?.()
      return true
    })
  }

  /** Waits until the request's handler has returned, because the pieces would share one cork buffer until then. */
  override _construct(done: () => void): void {
    setImmediate(done)
  }

  override _write(chunk: Uint8Array, _encoding: string, done: () => void): void {
    this.#writePieces(splitIntoPieces(chunk), done)
  }

  override _final(done: () => void): void {
    const response = this.#response
    this.#response = undefined
    response?.cork(() => {
      response.resume()
      response.end()
    })
    done()
  }

  /** Drops the connection of an unfinished response, so that the client cannot mistake it for a whole one. */
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    const response = this.#response
    this.#response = undefined
    this.#cancelRenewal()
    response?.close()
    done(error)
  }

  #writePieces(pieces: Iterator<Uint8Array, void>, done: () => void): void {
    const response = this.#response
    if (response === undefined) return
    let isKeepingUp = true
    while (isKeepingUp) {
      const piece = pieces.next()
      if (piece.done === true) return void done()
      response.cork(() => {
        isKeepingUp = response.write(piece.value)
      })
    }
    this.#waitForClient(() => this.#writePieces(pieces, done), 0)
  }

  #waitForClient(goOn: () => void, waitedMs: number): void {
    this.#onWritable = goOn
    this.#cancelRenewal = this.#clock.setTimer(renewMs, () => {
      if (waitedMs + renewMs >= streamIdleMs) return void this.destroy()
      // `resume` restarts the timeout. It also restores the socket events that `pause` saved, so `pause` must come first.
      this.#response?.pause()
      this.#response?.resume()
      this.#waitForClient(goOn, waitedMs + renewMs)
    })
  }
}

/** A failure on either side destroys the other. */
export function sendStream(response: ChunkedResponse, stream: Readable, clock: Clock): void {
  pipeline(stream, new ResponseWriter(response, clock), () => undefined)
}
