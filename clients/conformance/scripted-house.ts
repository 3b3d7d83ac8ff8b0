/**
 * A house that does what a scenario tells it, good or bad.
 *
 * It speaks WebSocket and HTTP, and nothing of auctions. Invariant: every frame that a client sent is read once, in order; waiting for one that
 * does not come ends with what came. Source: docs/reference/protocol.md, "WebSocket".
 */
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type WebSocket, WebSocketServer } from 'ws'
import type { ClientFrameType } from '../../protocol/client-frames.ts'
import type { ServerFrame } from '../../protocol/server-frames.ts'

/** A frame of a client. */
export interface Sent {
  readonly type: ClientFrameType
  readonly id: number
  readonly auctionId?: string
  readonly amount?: number
  readonly requestId?: string
  readonly ageMs?: number
  readonly since?: { readonly epoch: number; readonly seq: number }
  readonly t0?: number
}

/** How long a scenario waits for what must come. */
export const patienceMs = 60_000

/** A queue whose reader waits. */
export class Inbox<Item> {
  readonly #items: Item[] = []
  #wake: () => void = () => undefined

  push(item: Item): void {
    this.#items.push(item)
    this.#wake()
  }

  /** The next one that fits; those before it are dropped. Rejects after the patience of a scenario. */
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

  /** Everything that came until now. */
  taken(): Item[] {
    return this.#items.splice(0)
  }
}

/** One connection of a client. */
export class Line {
  /** Subprotocols that the client offered. */
  readonly offered: readonly string[]
  readonly frames = new Inbox<Sent>()
  /** Resolves with the code when the client or the house closes. */
  readonly closed: Promise<number>
  readonly openedMs = performance.now()
  /** What the clock of the house is ahead of this machine. */
  aheadMs = 0
  /** What a house with many sessions adds to `time`. */
  spread: { readonly spreadMs?: number } = {}
  /** Whether the house answers `sync_time`. */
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

  hello(heartbeatMs = 15_000): void {
    const serverTime = Date.now() + this.aheadMs
    this.send({ type: 'hello', version: 1, sessionId: 's', serverTime, heartbeatMs })
  }

  next(type: ClientFrameType): Promise<Sent> {
    return this.frames.next((frame) => frame.type === type, `${type} frame`)
  }

  close(code: number): void {
    this.#socket.close(code)
  }

  /** Breaks the connection without a close. */
  drop(): void {
    this.#socket.terminate()
  }
}

/** A request over HTTP that waits for its answer. */
export interface Asked {
  readonly method: string
  readonly path: string
  readonly headers: IncomingHttpHeaders
  readonly body: string
  answer(status: number, body: object, headers?: Readonly<Record<string, string>>): void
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
      this.requests.push({
        ...{ method, path, headers, body },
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

  /** The next connection, greeted. */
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
