/**
 * Frames of our protocol over the sockets of a house, or over those of Socket.IO.
 *
 * Invariant: the load does the same work for each that is measured; a frame costs it a few bytes more with Socket.IO.
 * Source: docs/reference/protocol.md, "WebSocket"; the protocols of Engine.IO 4 and Socket.IO 5.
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
  /** Without it, it is a stranger's. */
  readonly token?: string | undefined
  readonly dialect?: Dialect | undefined
}

const eventHead = '42["frame",'
const eventTail = ']'
/** The first character of a packet of Engine.IO; of a message, the second one is that of Socket.IO. */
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
