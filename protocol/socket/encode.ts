/**
 * Encodes a server frame once for all sockets. Each of the two encodings is created when a socket first needs
 * it.
 * Source: docs/reference/protocol.md, "Values".
 */
import { writeJson } from './json.ts'
import { writeMsgpack } from './msgpack.ts'
import type { ServerFrame } from './server-frames.ts'

export interface EncodedFrame {
  readonly frame: ServerFrame
  /** The text of a `martillo.v1.json` message. */
  json(): string
  /** The payload of a `martillo.v1.msgpack` message. It is shared, so callers must not modify it. */
  msgpack(): Uint8Array
}

export function encodeServerFrame(frame: ServerFrame): EncodedFrame {
  let text: string | undefined
  let bytes: Uint8Array | undefined
  return {
    frame,
    json: () => (text ??= writeJson(frame)),
    msgpack: () => (bytes ??= writeMsgpack(frame)),
  }
}
