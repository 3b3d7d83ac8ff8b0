/**
 * Implements `Transport` with a WebSocket class from a browser, Node or the `ws` package.
 *
 * `open` never throws. Every socket ends with exactly one `onClose`, even if the class rejects the URL.
 */
import type { Clock, Socket, SocketHandlers, Transport } from '../ports.ts'

interface WebSocketLike {
  binaryType: string
  readonly protocol: string
  onopen: ((event: never) => void) | null
  onmessage: ((event: { data: unknown } & never) => void) | null
  onerror: ((event: never) => void) | null
  onclose: ((event: { code: number; reason: string } & never) => void) | null
  send(data: string | Uint8Array<ArrayBuffer>): void
  close(code?: number, reason?: string): void
}

export type WebSocketClass = new (url: string, subprotocols: string[]) => WebSocketLike

const abnormalClosure = 1006

/** `clock` is used only to report a rejected URL asynchronously. */
export function webSocketTransport(WebSocketOf: WebSocketClass, clock: Clock): Transport {
  return {
    open(url: string, subprotocols: readonly string[], handlers: SocketHandlers): Socket {
      let socket: WebSocketLike
      try {
        socket = new WebSocketOf(url, [...subprotocols])
      } catch (error) {
        clock.setTimer(0, () => handlers.onClose(abnormalClosure, String(error)))
        return { send() {}, close() {} }
      }
      socket.binaryType = 'arraybuffer'
      socket.onopen = () => handlers.onOpen(socket.protocol)
      socket.onmessage = ({ data }: { data: unknown }) =>
        handlers.onMessage(typeof data === 'string' ? data : new Uint8Array(data as ArrayBuffer))
      // Every error is followed by a close event. Some classes throw if there is no error listener.
      // Outside browsers, the error says why the socket failed.
      let failure = ''
      socket.onerror = ({ message = '' }: { message?: string }) => {
        failure = message
      }
      socket.onclose = ({ code, reason }: { code: number; reason: string }) =>
        handlers.onClose(code, reason || failure)
      return {
        send: (data) => socket.send(data as string | Uint8Array<ArrayBuffer>),
        close: (code, reason) => socket.close(code, reason),
      }
    },
  }
}
