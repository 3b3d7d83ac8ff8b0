/** A reverse proxy that ends TLS. It offers HTTP/1.1 alone, or also HTTP/2, and can then carry WebSockets over that. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type IncomingHttpHeaders, type IncomingMessage, request, type ServerResponse } from 'node:http'
import { createSecureServer, type Http2ServerRequest } from 'node:http2'
import { createServer } from 'node:https'
import type { AddressInfo, Server } from 'node:net'
import { type Duplex, pipeline } from 'node:stream'
import { omitBy } from 'es-toolkit'

export interface TlsFrontOptions {
  readonly cert: string
  readonly key: string
  readonly offersHttp2: boolean
  /** RFC 8441, which HAProxy offers by default. */
  readonly carriesSocketsOverHttp2: boolean
}

export interface TlsFront {
  readonly url: string
  close(): void
}

const ignore = (): void => undefined
const dropHopHeaders = (headers: IncomingHttpHeaders): IncomingHttpHeaders =>
  omitBy(headers, (_, name) => /^(:|(connection|keep-alive|transfer-encoding|upgrade)$)/.test(String(name)))

export async function openTlsFront(serverUrl: string, options: TlsFrontOptions): Promise<TlsFront> {
  const { carriesSocketsOverHttp2, cert, key, offersHttp2 } = options
  const settings = { enableConnectProtocol: carriesSocketsOverHttp2 }
  const front: Server = offersHttp2
    ? createSecureServer({ cert, key, allowHTTP1: true, settings })
    : createServer({ cert, key, keepAliveTimeout: 0 })

  front.on('request', (asked: IncomingMessage, response: ServerResponse) => {
    const { headers, httpVersionMajor, method, url } = asked
    // Clients then keep their connections for the whole of a test.
    const keepAlive = httpVersionMajor === 1 && { 'keep-alive': 'timeout=300' }
    const onward = request(
      serverUrl + url,
      { method, headers: dropHopHeaders(headers), agent: false },
      (given) => {
        response.writeHead(given.statusCode ?? 502, { ...dropHopHeaders(given.headers), ...keepAlive })
        pipeline(given, response, ignore)
      },
    )
    asked.pipe(onward).on('error', () => response.destroy())
  })

  function joinSocket(
    { headers, url }: IncomingMessage | Http2ServerRequest,
    near: Duplex,
    accept: (headers: IncomingHttpHeaders) => void,
  ): void {
    const handshake = {
      'sec-websocket-key': randomBytes(16).toString('base64'),
      ...dropHopHeaders(headers),
      connection: 'upgrade',
      upgrade: 'websocket',
    }
    near.on('error', ignore)
    request(serverUrl + url, { headers: handshake, agent: false })
      .on('upgrade', (given, far, head) => {
        accept(given.headers)
        far.unshift(head)
        pipeline(near, far, near, ignore)
      })
      .on('error', () => near.destroy())
      .end()
  }

  front.on('upgrade', (asked: IncomingMessage, near: Duplex) =>
    joinSocket(asked, near, (headers) => {
      const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`)
      near.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`)
    }),
  )
  front.on('connect', (asked: Http2ServerRequest) =>
    joinSocket(asked, asked.stream, (headers) => asked.stream.respond(dropHopHeaders(headers))),
  )

  await once(front.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `https://localhost:${(front.address() as AddressInfo).port}`,
    close: () => void front.close(),
  }
}
