/**
 * Decodes a client's WebSocket message into a validated frame, for both subprotocols.
 *
 * Decoding never throws. It checks the size first, then the encoding and nesting depth, and then the fields.
 * Source: docs/reference/websocket.md, spec WIRE1 to WIRE4.
 */

import { frameBytesMax } from '../limits.ts'
import { type FrameRead, readClientFrame } from './client-frames.ts'
import { readJson } from './json.ts'
import { readMsgpack } from './msgpack.ts'

const tooLarge: FrameRead = {
  ok: false,
  code: 'frame_too_large',
  message: `a frame must be at most ${frameBytesMax} bytes`,
}

/**
 * Reads a text frame of `martillo.v1.json`. Counting UTF-16 units is enough here, because the socket already
 * limits the bytes.
 */
export function decodeClientText(text: string): FrameRead {
  if (text.length > frameBytesMax) return tooLarge
  const read = readJson(text)
  return read.ok ? readClientFrame(read.value) : read
}

/** Reads a binary frame of `martillo.v1.msgpack`. The result holds no reference to `bytes`. */
export function decodeClientBinary(bytes: Uint8Array): FrameRead {
  if (bytes.length > frameBytesMax) return tooLarge
  const read = readMsgpack(bytes)
  return read.ok ? readClientFrame(read.value) : read
}
