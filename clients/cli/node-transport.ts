/**
 * WebSockets of the client core in Node, by the `ws` package.
 *
 * Invariant: a faulty server cannot take more memory than a few of the largest messages have. Source: clients/core/ports.ts.
 */
import { WebSocket } from 'ws'
import { systemClock } from '../../lib/runtime/clock.ts'
import { frameBytesMax } from '../../protocol/limits.ts'
import { type WebSocketClass, webSocketTransport } from '../core/index.ts'

/** A message to a client is an auction's view at most. */
const messageBytesMax = 64 * frameBytesMax

class BoundedWebSocket extends WebSocket {
  constructor(url: string, subprotocols: string[]) {
    super(url, subprotocols, { maxPayload: messageBytesMax, perMessageDeflate: false })
  }
}

export const nodeTransport = webSocketTransport(BoundedWebSocket as unknown as WebSocketClass, systemClock)
