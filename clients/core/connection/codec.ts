/**
 * Encodes and decodes WebSocket frames.
 *
 * Decoding never throws: an invalid message gives `undefined`. Frames of unknown types are passed on, and the
 * session ignores them. The client has only the codec for JSON, which keeps MessagePack out of its bundle.
 */

import { answerDepthMax } from '../../../protocol/limits.ts'
import type { ClientFrame } from '../../../protocol/socket/client-frames.ts'
import { readJson, writeJson } from '../../../protocol/socket/json.ts'
import type { ServerFrame } from '../../../protocol/socket/server-frames.ts'
import { jsonSubprotocol, type Subprotocol } from '../../../protocol/socket/subprotocols.ts'

export interface Codec {
  readonly subprotocol: Subprotocol
  encode(frame: ClientFrame): string | Uint8Array
  /**
   * Returns `undefined` unless the message has a `type`. The other fields are not validated, because the
   * server is trusted.
   */
  decode(data: string | Uint8Array): ServerFrame | undefined
}

function asFrame(value: unknown): ServerFrame | undefined {
  const type = (value as { readonly type?: unknown } | null | undefined)?.type
  return typeof type === 'string' ? (value as ServerFrame) : undefined
}

export const jsonCodec: Codec = {
  subprotocol: jsonSubprotocol,
  encode: writeJson,
  decode(data) {
    const read = typeof data === 'string' ? readJson(data, answerDepthMax) : undefined
    return read?.ok === true ? asFrame(read.value) : undefined
  },
}
