/**
 * Sends and receives Martillo's frames over a plain WebSocket or over Socket.IO.
 *
 * The load generator does the same work for both, apart from a few more bytes per frame for Socket.IO.
 * Source: docs/reference/websocket.md; the protocols of Engine.IO 4 and Socket.IO 5.
 */
import { RawSocket, type RawSocketEvents } from './raw-socket.ts'

/** `socket.io`: each frame is the argument of an event `frame`. */
export type Dialect = 'martillo' | 'socket.io'

export interface FrameSocket {
  /** `frame`: ASCII, shorter than 64 KiB. */
  send(frame: string): void
}

interface Address {
  readonly url: string
  /** Without a token, the client is anonymous. */
  readonly token?: string | undefined
  readonly dialect?: Dialect | undefined
}

const eventHead = '42["frame",'
const eventTail = ']'
/** An Engine.IO packet's first character is its type. In a message, the second is the Socket.IO type. */
const ping = '2'.charCodeAt(0)
const message = '4'.charCodeAt(0)
const connected = '0'.charCodeAt(0)

/** Resolves once frames can be sent. */
export async function openSocket(
  { url, token, dialect = 'martillo' }: Address,
  events: RawSocketEvents,
): Promise<FrameSocket> {
  if (dialect === 'martillo') return await RawSocket.open(new URL('/ws', url), token, events)
  return await new Promise((resolve, reject) => {
    const text: RawSocketEvents['text'] = (bytes, from, to) => {
      if (bytes[from] === ping) void opened.then((socket) => socket.send('3'))
      else if (bytes[from] !== message) return
      else if (bytes[from + 1] === connected)
        void opened.then((socket) =>
          resolve({ send: (frame) => socket.send(`${eventHead}${frame}${eventTail}`) }),
        )
      else events.text(bytes, from + eventHead.length, to - eventTail.length)
    }
    const opened = RawSocket.open(new URL('/socket.io/?EIO=4&transport=websocket', url), token, {
      ...events,
      text,
    })
    opened.then((socket) => socket.send('40'), reject)
  })
}
