/**
 * Sends the body of a response with `node:http`, and drops a client that has stopped reading it.
 *
 * Source: docs/internals/spec.md EDGE15, EDGE23.
 */
import type { ServerResponse } from 'node:http'
import { pipeline, Readable } from 'node:stream'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { streamIdleMs } from './socket.ts'

/** Node reports no progress within one write. A larger body leaves in pieces, so that a slow client is seen to read. */
const pieceBytesMax = 64 * 1024
const checkMs = 3_000

export function sendBody(response: ServerResponse, body: string | Uint8Array, clock: Clock): void {
  if (body.length > pieceBytesMax) {
    const bytes = typeof body === 'string' ? Buffer.from(body) : body
    sendStream(response, Readable.from(splitIntoPieces(bytes)), clock)
    return
  }

  response.end(body)
  if (response.writableLength > 0) dropWhenStalled(response, clock)
}

/** A failure on either side destroys the other. */
export function sendStream(response: ServerResponse, stream: Readable, clock: Clock): void {
  // `pipeline` alone adds most of the ten listeners above which Node warns of a leak.
  response.setMaxListeners(20)
  dropWhenStalled(response, clock)
  pipeline(stream, response, () => undefined)
}

function* splitIntoPieces(bytes: Uint8Array): Generator<Uint8Array, void> {
  for (let at = 0; at < bytes.length; at += pieceBytesMax) yield bytes.subarray(at, at + pieceBytesMax)
}

/** Counts checks instead of time, so that a stall of this process is not held against the client. */
function dropWhenStalled(response: ServerResponse, clock: Clock): void {
  let waitedMs = 0
  let cancel = clock.setTimer(checkMs, check)

  function check(): void {
    waitedMs = response.writableLength > 0 ? waitedMs + checkMs : 0
    if (waitedMs >= streamIdleMs) response.destroy()
    else cancel = clock.setTimer(checkMs, check)
  }

  response.on('drain', () => {
    waitedMs = 0
  })
  response.once('close', () => cancel())
}
