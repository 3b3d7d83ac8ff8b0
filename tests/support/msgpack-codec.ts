/** Lets a session of the JavaScript client use the MessagePack subprotocol, as programs in other languages do. */
import type { Codec } from '../../clients/core/index.ts'
import { answerDepthMax } from '../../protocol/limits.ts'
import { readMsgpack, writeMsgpack } from '../../protocol/socket/msgpack.ts'
import type { ServerFrame } from '../../protocol/socket/server-frames.ts'
import { msgpackSubprotocol } from '../../protocol/socket/subprotocols.ts'

export const msgpackCodec: Codec = {
  subprotocol: msgpackSubprotocol,
  encode: writeMsgpack,
  decode(data) {
    const read = typeof data === 'string' ? undefined : readMsgpack(data, answerDepthMax)
    return read?.ok === true ? (read.value as ServerFrame) : undefined
  },
}
