/**
 * The entry point `martillo/client` on Node: the client core, with a WebSocket class that shares no connection.
 *
 * It has the core's types, so it must export the same names.
 */
import {
  type Connected,
  type ConnectOptions,
  connect as connectCore,
  type WebSocketClass,
} from '../core/index.ts'
import { UnsharedWebSocket } from './web-socket.ts'

export * from '../core/index.ts'

export function connect(url: string, options: ConnectOptions = {}): Connected {
  return connectCore(url, {
    ...options,
    WebSocket: options.WebSocket ?? (UnsharedWebSocket as unknown as WebSocketClass),
  })
}
