/**
 * A fake server that a scenario controls frame by frame. It speaks WebSocket and HTTP, but has no auction
 * logic.
 *
 * Client frames are queued in order. If an expected frame does not arrive, the error lists the last ones that
 * did. Source: docs/reference/websocket.md.
 */
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type WebSocket, WebSocketServer } from 'ws'
import type { ClientFrameType } from '../../protocol/socket/client-frames.ts'
import type { ServerFrame } from '../../protocol/socket/server-frames.ts'

/** A frame that the client sent. */
export interface Sent {
  readonly type: ClientFrameType
  readonly id: number
  readonly auctionId?: string
  readonly amount?: number
  readonly requestId?: string
  readonly ageMs?: number
  readonly since?: { readonly epoch: number; readonly seq: number }
  readonly wantsRefresh?: boolean
  readonly t0?: number
}

/** How long a scenario waits for an expected frame or report. */
export const patienceMs = 60_000

/** A queue whose reader can wait for a matching item. */
export class Inbox<Item> {
  readonly #items: Item[] = []
  #wake: () => void = () => undefined

  push(item: Item): void {
    this.#items.push(item)
    this.#wake()
  }

  /** Waits for the next matching item, and discards those before it. Rejects after `patienceMs`. */
  async next(fits: (item: Item) => boolean, what: string): Promise<Item> {
    const passed: Item[] = []
    const untilMs = performance.now() + patienceMs
    for (;;) {
      for (let item = this.#items.shift(); item !== undefined; item = this.#items.shift()) {
        if (fits(item)) return item
        passed.push(item)
      }
      const leftMs = untilMs - performance.now()
      if (leftMs <= 0) throw new Error(`no ${what}; there came ${JSON.stringify(passed.slice(-8))}`)
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, leftMs)
        this.#wake = () => {
          clearTimeout(timer)
          resolve()
        }
      })
    }
  }

  /** Removes and returns all queued items. */
  taken(): Item[] {
    return this.#items.splice(0)
  }
}

/** One client connection. */
export class Line {
  /** Subprotocols that the client offered. */
  readonly offered: readonly string[]
  readonly frames = new Inbox<Sent>()
  /** Resolves with the close code when either side closes the socket. */
  readonly closed: Promise<number>
  readonly openedMs = performance.now()
  /** How far the server's clock is ahead of the local clock. */
  aheadMs = 0
  /** Added to `time` frames, as a busy server does to spread its clients' reconnects. */
  spread: { readonly spreadMs?: number } = {}
  /** Whether the server responds to `sync_time`. Set it to false to simulate a silent server. */
  isHeard = true
  readonly #socket: WebSocket

  constructor(socket: WebSocket, request: IncomingMessage) {
    this.#socket = socket
    this.offered = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((name) => name.trim())
    this.closed = new Promise((resolve) => socket.on('close', resolve))
    socket.on('error', () => undefined)
    socket.on('message', (data) => {
      const frame = JSON.parse(String(data)) as Sent
      if (frame.type !== 'sync_time') this.frames.push(frame)
      else if (this.isHeard) this.#tellTime(frame)
    })
  }

  #tellTime({ id: replyTo, t0 }: Sent): void {
    const nowMs = Date.now() + this.aheadMs
    this.send({ type: 'time', replyTo, t0: Number(t0), t1: nowMs, t2: nowMs, ...this.spread })
  }

  send(frame: ServerFrame | Readonly<Record<string, unknown>>): void {
    this.#socket.send(JSON.stringify(frame))
  }

  hello(heartbeatMs = 15_000, status: { canRefresh?: true; cutOff?: true; otherUrls?: string[] } = {}): void {
    const serverTime = Date.now() + this.aheadMs
    this.send({ type: 'hello', version: 1, sessionId: 's', serverTime, heartbeatMs, ...status })
  }

  next(type: ClientFrameType): Promise<Sent> {
    return this.frames.next((frame) => frame.type === type, `${type} frame`)
  }

  close(code: number): void {
    this.#socket.close(code)
  }

  /** Cuts the connection without a close frame. */
  drop(): void {
    this.#socket.terminate()
  }
}

/** An HTTP request that is waiting for the scenario to respond. */
export interface Asked {
  readonly method: string
  readonly path: string
  readonly headers: IncomingHttpHeaders
  readonly body: string
  answer(status: number, body: object, headers?: Readonly<Record<string, string>>): void
  /** Closes the connection without a response. */
  drop(): void
}

export class ScriptedHouse {
  readonly url: string
  readonly lines = new Inbox<Line>()
  readonly requests = new Inbox<Asked>()
  readonly #server: Server
  readonly #sockets: WebSocketServer

  private constructor(server: Server) {
    this.#server = server
    this.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    this.#sockets = new WebSocketServer({ server, path: '/ws', handleProtocols: () => 'martillo.v1.json' })
    this.#sockets.on('connection', (socket, request) => this.lines.push(new Line(socket, request)))
    server.on('request', async (request, response) => {
      let body = ''
      for await (const chunk of request) body += String(chunk)
      const { headers, method = '', url: path = '' } = request
      // A client may try HTTP whenever a socket is slow or lost. No script depends on that moment, so it gets no response.
      if (path === '/readyz') return

      this.requests.push({
        method,
        path,
        headers,
        body,
        drop: () => response.destroy(),
        answer(status, value, own = {}) {
          response
            .writeHead(status, { 'content-type': 'application/json', ...own })
            .end(JSON.stringify(value))
        },
      })
    })
  }

  static open(): Promise<ScriptedHouse> {
    return new Promise((resolve) => {
      const server = createServer()
      server.listen(0, '127.0.0.1', () => resolve(new ScriptedHouse(server)))
    })
  }

  /** The next connection; `hello` is not sent yet. */
  line(): Promise<Line> {
    return this.lines.next(() => true, 'connection')
  }

  /** Waits for the next connection, and sends it `hello`. */
  async greeted(heartbeatMs?: number): Promise<Line> {
    const line = await this.line()
    line.hello(heartbeatMs)
    return line
  }

  close(): void {
    for (const socket of this.#sockets.clients) socket.terminate()
    this.#server.close()
    this.#server.closeAllConnections()
  }
}
