/**
 * A reverse proxy that serves Martillo under a path prefix, WebSockets included. Paths outside the prefix are
 * not forwarded.
 */
import { once } from 'node:events'
import { createServer, request } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { pipeline } from 'node:stream/promises'

const host = '127.0.0.1'

export async function prefixProxy(prefix: string, port: number): Promise<{ url: string; close(): void }> {
  const pathOf = (url = ''): string | undefined =>
    url.startsWith(`${prefix}/`) ? url.slice(prefix.length) : undefined
  const server = createServer((asked, answer) => {
    const path = pathOf(asked.url)
    if (path === undefined) return void answer.writeHead(404).end()
    const onward = request(
      { host, port, path, method: asked.method, headers: asked.headers, agent: false },
      (given) =>
        pipeline(given, answer.writeHead(given.statusCode ?? 502, given.headers)).catch(() =>
          given.destroy(),
        ),
    )
    asked.pipe(onward).on('error', () => answer.destroy())
  })
  server.on('upgrade', ({ headers, url }, socket) => {
    if (pathOf(url) === undefined) return void socket.destroy()
    const onward = connect(port, host)
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`)
    onward.write(`GET ${pathOf(url)} HTTP/1.1\r\n${lines.join('')}\r\n`)
    pipeline(socket, onward, socket)
      .catch(() => undefined)
      .finally(() => socket.destroy())
  })
  await once(server.listen(0, host), 'listening')
  return {
    url: `http://${host}:${(server.address() as AddressInfo).port}${prefix}`,
    close: () => server.close().closeAllConnections(),
  }
}
