/** A reverse proxy that passes HTTP and refuses WebSockets, as some company networks do. */
import { once } from 'node:events'
import { createServer, request } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { pipeline } from 'node:stream/promises'

export interface SocketBlocker {
  readonly url: string
  /** Lets WebSockets through from now on. */
  unblock(): void
  close(): void
}

export async function startSocketBlocker(serverUrl: string): Promise<SocketBlocker> {
  const { hostname: host, port } = new URL(serverUrl)
  let isBlocking = true
  const proxy = createServer((asked, answer) => {
    const { headers, method, url: path } = asked
    const onward = request({ host, port, path, method, headers, agent: false }, (given) =>
      pipeline(given, answer.writeHead(given.statusCode ?? 502, given.headers)).catch(() => given.destroy()),
    )
    asked.pipe(onward).on('error', () => answer.destroy())
  })
  proxy.on('upgrade', ({ headers, url }, socket) => {
    socket.on('error', () => undefined)
    if (isBlocking) return void socket.end('HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n')
    const onward = connect(Number(port), host)
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`)
    onward.write(`GET ${url} HTTP/1.1\r\n${lines.join('')}\r\n`)
    pipeline(socket, onward, socket)
      .catch(() => undefined)
      .finally(() => socket.destroy())
  })

  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    unblock() {
      isBlocking = false
    },
    close: () => proxy.close().closeAllConnections(),
  }
}
