/**
 * The entry point `martillo/client` on Node: the client core, with a WebSocket class for the versions that lack one.
 *
 * It has the core's types, so it must export the same names.
 */
import { WebSocket } from 'ws'
import {
  type Connected,
  type ConnectOptions,
  connect as connectCore,
  type WebSocketClass,
} from '../core/index.ts'

export * from '../core/index.ts'

export function connect(url: string, options: ConnectOptions = {}): Connected {
  const builtIn = (globalThis as { readonly WebSocket?: unknown }).WebSocket
  return connectCore(url, {
    ...options,
    WebSocket: options.WebSocket ?? ((builtIn ?? WebSocket) as WebSocketClass),
  })
}
