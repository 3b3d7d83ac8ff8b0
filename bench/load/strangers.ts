/**
 * Clients without a token who ask for much, from one address.
 *
 * Invariant: they read all that they get, and go on until their process ends.
 */
import { Agent, get } from 'node:http'
import type { StrangersOrder } from './orders.ts'
import { RawSocket } from './raw-socket.ts'

const openedAtOnce = 64

/** Resolves when all have begun. */
export async function beginStrangers({
  count,
  frames = [],
  isRepeated,
  path,
  url,
}: StrangersOrder): Promise<void> {
  if (path !== undefined) {
    const agent = new Agent({ keepAlive: true })
    const ask = (): void => {
      get(new URL(path, url), { agent }, (answer) => answer.resume().on('end', ask)).on('error', ask)
    }
    for (let at = 0; at < count; at++) ask()
    return
  }
  const open = async (): Promise<RawSocket> => {
    const socket: RawSocket = await RawSocket.open(new URL('/ws', url), undefined, {
      text: (bytes, from, to) => {
        if (isRepeated === true && bytes.subarray(from, Math.min(to, from + 48)).includes('"replyTo"'))
          socket.send(frames[0] as string)
      },
      closed: () => undefined,
    })
    return socket
  }
  const sockets: RawSocket[] = []
  while (sockets.length < count) {
    const length = Math.min(openedAtOnce, count - sockets.length)
    sockets.push(...(await Promise.all(Array.from({ length }, open))))
  }
  for (const socket of sockets) for (const frame of frames) socket.send(frame)
}
