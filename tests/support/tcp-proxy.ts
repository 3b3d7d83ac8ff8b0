/**
 * A TCP proxy on loopback that can cut its connections off.
 *
 * Invariant: a cut connection drops all bytes silently, as a broken network does, and is reset when the cut heals.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

export interface TcpProxy {
  /** The target's URL with the proxy's port. */
  readonly url: string
  cut(): void
  /** Returns how many bytes were dropped. */
  heal(): number
  close(): void
}

/** `isAffected` picks, by their first bytes, the connections that a cut applies to. */
export async function tcpProxy(
  target: string,
  isAffected: (first: Buffer) => boolean = () => true,
): Promise<TcpProxy> {
  const url = new URL(target)
  const port = Number(url.port)
  const sockets = new Map<Socket, { isAffected?: boolean }>()
  let isCut = false
  let dropped = 0
  const server = createServer({ noDelay: true }, (client) => {
    const link: { isAffected?: boolean } = {}
    const forward = (from: Socket, to: Socket): void => {
      sockets.set(from, link)
      from.on('error', () => from.destroy())
      from.on('close', () => {
        sockets.delete(from)
        if (!(isCut && link.isAffected)) to.end()
      })
      from.on('data', (bytes: Buffer) => {
        link.isAffected ??= isAffected(bytes)
        if (isCut && link.isAffected) dropped += bytes.length
        else to.write(bytes)
      })
    }
    const upstream = connect({ port, host: '127.0.0.1', noDelay: true })
    forward(client, upstream)
    forward(upstream, client)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  url.port = String((server.address() as AddressInfo).port)
  return {
    url: url.href,
    cut() {
      isCut = true
      dropped = 0
    },
    heal() {
      isCut = false
      for (const [socket, link] of sockets) if (link.isAffected) socket.destroy()
      return dropped
    },
    close() {
      server.close()
      for (const socket of sockets.keys()) socket.destroy()
    },
  }
}
