/**
 * Implements the interfaces of `socket.ts` with `node:http` and `ws`.
 *
 * It runs wherever Node does, but uses more CPU per message than uWebSockets.js. It also supports HTTP/1.0,
 * absolute-form targets, pipelining, and problem documents for malformed requests. WebSockets are in
 * `node-socket.ts`.
 *
 * Invariant: the process keeps running if a handler throws, rejects, responds late or responds to a client
 * that is gone. A request has at most `headerBytesMax` of headers.
 * Source: docs/internals/spec.md EDGE; RFC 9112.
 */
import { createServer, type IncomingMessage, type Server, ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import { type Duplex, Readable } from 'node:stream'
import type { Server as TlsServer } from 'node:tls'
import { WebSocketServer } from 'ws'
import { assert } from '../../../lib/runtime/assert.ts'
import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'
import { headerBytesMax } from '../../../protocol/limits.ts'
import { BodyReader } from './body-reader.ts'
import { carrierProblem, internalProblem, problemOfParser } from './carrier-problems.ts'
import { isMisframed } from './framing.ts'
import { Later } from './later.ts'
import { toListenError } from './listen-error.ts'
import { sendBody, sendStream } from './node-body.ts'
import { NodeSocket, type NodeSocketContext, Topics } from './node-socket.ts'
import {
  type BodyRead,
  type Edge,
  type EdgeHandlers,
  type EdgeOptions,
  type HttpAnswer,
  type HttpExchange,
  type HttpRequest,
  hangUpCheckMs,
  isAnonymousRead,
  type KeptHeader,
  type UpgradeDecision,
} from './socket.ts'
import type { TlsPair } from './tls-files.ts'

/** The timeout for a request's headers and for idle connections, the same as in uWebSockets.js. */
const headTimeoutMs = 10_000
/** How long a client that closes may take to end its connection. */
const closeTimeoutMs = 2000
/** Connections that may wait to be accepted, if the system allows. A client beyond that tries again only after seconds. */
const backlog = 4_096
/** How long a connection may stay open after its final response. */
const lingerMs = 2000
/** The most pipelined requests that may wait on a connection. A client that sends more is disconnected. */
const waitingMax = 256

function requestOf(message: IncomingMessage): HttpRequest {
  const target = (message.url ?? '/').replace(/^[a-z][a-z0-9+.-]*:\/\/[^/?]*/i, '')
  const at = target.indexOf('?')
  const path = at < 0 ? target : target.slice(0, at)
  return {
    method: message.method ?? 'GET',
    path: path === '' ? '/' : path,
    query: at < 0 ? '' : target.slice(at + 1),
    peerAddress: message.socket.remoteAddress ?? '',
    header: (name: KeptHeader) => {
      const value = message.headers[name]
      return value === undefined ? '' : typeof value === 'string' ? value : value.join(', ')
    },
    has: (name) => message.headers[name] !== undefined,
  }
}

function hasBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0
}

interface AnswerOptions {
  /** The client waits for `100 Continue` before it sends its body. */
  readonly isContinueOwed?: boolean
  /** Where the body comes from; default: the message. */
  readonly body?: Readable
}

/** One HTTP request and its response. */
class NodeExchange implements HttpExchange {
  readonly request: HttpRequest
  readonly #message: IncomingMessage
  readonly #body: Readable
  readonly #clock: Clock
  #response: ServerResponse | undefined
  readonly #isContinueOwed: boolean
  #onAborted: (() => void) | undefined

  constructor(message: IncomingMessage, response: ServerResponse, clock: Clock, options: AnswerOptions) {
    this.request = requestOf(message)
    this.#message = message
    this.#body = options.body ?? message
    this.#response = response
    this.#clock = clock
    this.#isContinueOwed = options.isContinueOwed === true
    message.on('error', () => undefined)
    response.on('error', () => undefined)
    response.on('close', () => {
      this.#response = undefined
      this.#onAborted?.()
    })
    if (isAnonymousRead(this.request)) this.#watchForHangUp(response)
  }

  /** A client that has left looks like one that has only closed its own side, and still waits for the response. */
  #watchForHangUp(response: ServerResponse): void {
    const { socket } = this.#message
    const onEnd = (): void => {
      const cancel = this.#clock.setTimer(hangUpCheckMs, () => this.#response?.destroy())
      response.once('close', cancel)
    }
    if (socket.readableEnded) onEnd()
    socket.once('end', onEnd)
    response.once('close', () => socket.off('end', onEnd))
  }

  readBody(bytesMax: number, deadlineMs: number, grantMs?: () => number): Promise<BodyRead> {
    return new Promise((resolve) => {
      if (this.#response === undefined) return resolve({ ok: false, why: 'aborted' })
      if (this.#isContinueOwed) this.#response.writeContinue()

      const body = this.#body
      const onDone = (read: BodyRead): void => {
        body.off('data', take)
        body.off('end', end)
        // The rest of a body that was given up is read and dropped until the connection ends.
        if (!read.ok) body.resume()
        resolve(read)
      }
      const { request } = this
      const reader = new BodyReader({ request, clock: this.#clock, bytesMax, deadlineMs, grantMs, onDone })
      const take = (chunk: Uint8Array): void => reader.add(chunk)
      const end = (): void => reader.end()

      this.#onAborted = () => reader.abort()
      body.on('data', take)
      body.on('end', end)
    })
  }

  answer({ status, headers, body, stream, isLast = false }: HttpAnswer): void {
    const response = this.#response
    this.#response = undefined
    if (response === undefined || response.destroyed) return void stream?.destroy()
    if (stream !== undefined) {
      // No `Connection: close` here: some clients would then take a dropped connection for the end of the body.
      sendStream(response.writeHead(status, headers), stream, this.#clock)
      return
    }
    const isBare = status === 204 || status === 304
    // The unread rest of a body would be parsed as the next request.
    const isClosing = isLast || (hasBody(this.#message) && !this.#message.complete)
    if (isClosing) response.shouldKeepAlive = false
    response.writeHead(status, isBare ? headers : { ...headers, 'Content-Length': Buffer.byteLength(body) })
    sendBody(response, isBare || this.request.method === 'HEAD' ? '' : body, this.#clock)
    if (!isClosing) return
    // A connection that is destroyed while its client still sends is reset, and the client seldom reads why.
    const { socket } = this.#message
    socket.destroySoon = () => socket.end()
    const cancel = this.#clock.setTimer(lingerMs, () => socket.destroy())
    socket.once('close', cancel)
  }
}

class NodeEdge<SocketSession> implements Edge {
  readonly carrier = 'node'
  readonly host: string
  port = 0
  readonly #options: EdgeOptions
  readonly #handlers: EdgeHandlers<SocketSession>
  readonly #server: Server
  readonly #upgrader: WebSocketServer
  readonly #context: NodeSocketContext<SocketSession>
  readonly #sockets = new Set<NodeSocket<SocketSession>>()
  /**
   * Callbacks that stop counting a connection, keyed by `nameOf` so that a TLS socket finds its TCP socket's.
   */
  readonly #counted = new Map<string, () => void>()
  /** The pipelined requests of each connection that has a response pending. */
  readonly #waiting = new WeakMap<Duplex, (() => void)[]>()
  #cancelTending: CancelTimer = () => undefined
  /** When sockets were checked last (monotonic ms). */
  #tendedMs = Number.NEGATIVE_INFINITY
  #isClosed = false

  constructor(options: EdgeOptions, handlers: EdgeHandlers<SocketSession>) {
    this.host = options.host
    this.#options = options
    this.#handlers = handlers
    const upgraderOptions = {
      noServer: true,
      clientTracking: false,
      perMessageDeflate: false,
      // We send pongs ourselves, so that they cannot pile up for a client that does not read.
      autoPong: false,
      maxPayload: options.messageBytesMax,
      // The type definitions of `ws` lack this option.
      closeTimeout: closeTimeoutMs,
    }
    this.#upgrader = new WebSocketServer(upgraderOptions)
    this.#context = {
      bufferedBytesMax: options.bufferedBytesMax,
      clock: options.clock,
      handlers,
      later: new Later((error, where) => handlers.fault(error, where)),
      topics: new Topics(),
    }
    const serverOptions = {
      maxHeaderSize: headerBytesMax,
      // A missing Host header is rejected below, with a problem document.
      requireHostHeader: false,
      joinDuplicateHeaders: true,
      headersTimeout: headTimeoutMs,
      keepAliveTimeout: headTimeoutMs,
      // Bodies have a deadline of their own, in `readBody`.
      requestTimeout: 0,
      connectionsCheckingInterval: 1000,
      // Any other upgrade stays a plain request. Older versions of Node ignore this option, and use `#answerUpgrade`.
      shouldUpgradeCallback: (message: IncomingMessage): boolean =>
        message.method === 'CONNECT' || isWebSocketRequest(message, options.socketPath),
    }
    const server =
      options.tls === undefined
        ? createServer(serverOptions)
        : createTlsServer({
            ...serverOptions,
            cert: options.tls.cert,
            key: options.tls.key,
            handshakeTimeout: headTimeoutMs,
          })
    server.maxHeadersCount = 0
    // A client may close its side after its request. Node's types lack this property.
    Object.assign(server, { httpAllowHalfOpen: true })
    const answer = (message: IncomingMessage, response: ServerResponse, options?: AnswerOptions): void =>
      this.#inTurn(message.socket, () => this.#answer(message, response, options))
    server.on('connection', (socket) => {
      // Node removes its own listener at an upgrade, and an unhandled error would crash the process.
      socket.on('error', () => undefined)
      this.#count(socket)
      options.onAccept?.()
    })
    server.on('request', (message, response) => answer(message, response))
    server.on('checkContinue', (message, response) => answer(message, response, { isContinueOwed: true }))
    server.on('checkExpectation', (message, response) => answer(message, response))
    server.on('upgrade', (message, socket, head) => {
      socket.on('error', () => undefined)
      this.#inTurn(message.socket, () => this.#upgrade(message, socket, head))
    })
    server.on('connect', (message, socket, head) => {
      socket.on('error', () => undefined)
      this.#inTurn(message.socket, () => this.#answerUpgrade(message, socket, head))
    })
    server.on('clientError', (error, socket) => this.#guard(socket, () => this.#refuse(error, socket)))
    this.#server = server
  }

  async listen(): Promise<void> {
    const { host, port } = this.#options
    await new Promise<void>((resolve, reject) => {
      const failed = (cause: Error): void => reject(toListenError(host, port, cause))
      this.#server.once('error', failed)
      this.#server.listen({ host, port, backlog, exclusive: true }, () => {
        this.#server.off('error', failed)
        resolve()
      })
    })
    // A failed accept affects only that client, so it is just reported.
    this.#server.on('error', (error) => this.#handlers.fault(error, 'listen'))
    this.port = (this.#server.address() as AddressInfo).port
    this.#tend()
  }

  publish(topic: string, message: string | Uint8Array): void {
    if (!this.#isClosed) this.#context.topics.publish(topic, message)
  }

  async renew({ cert, key }: TlsPair): Promise<void> {
    ;(this.#server as unknown as TlsServer).setSecureContext({ cert, key })
  }

  stopListening(): void {
    this.#server.close()
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.stopListening()
    this.#cancelTending()
    this.#server.closeAllConnections()
    for (const socket of this.#sockets) socket.terminate()
  }

  /** Runs work from a Node callback. An exception closes the connection instead of crashing the process. */
  #guard(socket: Duplex, work: () => void): void {
    try {
      work()
    } catch (error) {
      socket.destroy()
      this.#handlers.fault(error, 'http')
    }
  }

  /** Counts a connection, also before its TLS handshake, until it ends or is a WebSocket. */
  #count(socket: Socket): void {
    const { connections } = this.#options
    if (connections === undefined) return
    const name = nameOf(socket)
    let isCounted = true
    const leave = (): void => {
      if (isCounted) connections.closed()
      isCounted = false
      if (this.#counted.get(name) === leave) this.#counted.delete(name)
    }
    this.#counted.set(name, leave)
    socket.once('close', leave)
    if (!connections.opened(socket.remoteAddress ?? '')) socket.destroy()
  }

  /**
   * Handles pipelined requests one at a time. Node emits all the requests of a chunk together, and would
   * buffer every response until the client reads.
   */
  #inTurn(socket: Duplex, work: () => void): void {
    // An earlier response has closed the connection.
    if (!socket.writable) return
    const waiting = this.#waiting.get(socket)
    if (waiting === undefined) this.#guard(socket, work)
    else if (waiting.length < waitingMax) waiting.push(work)
    else socket.destroy()
  }

  /** Starts the next pipelined request after a response is finished or its connection is gone. */
  #answered(socket: Duplex): void {
    const [next, ...waiting] = this.#waiting.get(socket) ?? []
    this.#waiting.delete(socket)
    // The previous response may have closed the connection.
    if (next === undefined || !socket.writable) return
    this.#waiting.set(socket, waiting)
    this.#guard(socket, next)
  }

  #answer(message: IncomingMessage, response: ServerResponse, options: AnswerOptions = {}): void {
    const { socket } = message
    if (!this.#waiting.has(socket)) this.#waiting.set(socket, [])
    response.once('close', () => this.#answered(socket))
    const exchange = new NodeExchange(message, response, this.#options.clock, options)
    const fail = (error: unknown): void => {
      exchange.answer(internalProblem(this.#handlers.fault(error, 'http')))
    }
    const { 'transfer-encoding': coding } = message.headers
    const hosts = hostsIn(message)
    const isOpenEnded = coding !== undefined && isMisframed('transfer-encoding', coding)
    if (isOpenEnded || hosts > 1 || (message.httpVersion === '1.1' && hosts === 0)) {
      exchange.answer(carrierProblem(400))
      return
    }
    try {
      const outcome = this.#handlers.http(exchange)
      if (outcome instanceof Promise) outcome.then((answer) => exchange.answer(answer)).catch(fail)
      else exchange.answer(outcome)
    } catch (error) {
      fail(error)
    }
  }

  #upgrade(message: IncomingMessage, socket: Duplex, head: Buffer): void {
    if (hostsIn(message) > 1) {
      writeAnswer(socket, carrierProblem(400), this.#options.clock)
      return
    }
    if (!isWebSocketRequest(message, this.#options.socketPath)) {
      this.#answerUpgrade(message, socket, head)
      return
    }
    const decision = this.#decide(message)
    if (!decision.accept) {
      writeAnswer(socket, decision.answer, this.#options.clock)
      return
    }
    const { session, subprotocol } = decision
    // The subprotocol is already chosen, so `ws` must not negotiate again.
    delete message.headers['sec-websocket-protocol']
    delete message.headers['sec-websocket-extensions']
    if (subprotocol !== '') message.headers['sec-websocket-protocol'] = subprotocol
    this.#upgrader.handleUpgrade(message, socket, head, (ws) => {
      this.#counted.get(nameOf(message.socket))?.()
      const opened = new NodeSocket(session, { ws, stream: message.socket }, this.#context, () =>
        this.#sockets.delete(opened),
      )
      this.#sockets.add(opened)
      opened.opened()
    })
  }

  #decide(message: IncomingMessage): UpgradeDecision<SocketSession> {
    try {
      return this.#handlers.upgrade(requestOf(message))
    } catch (error) {
      return { accept: false, answer: internalProblem(this.#handlers.fault(error, 'upgrade')) }
    }
  }

  /** Serves a CONNECT, or an upgrade to any other protocol, as a plain request. Node leaves its body unread. */
  #answerUpgrade(message: IncomingMessage, socket: Duplex, head: Buffer): void {
    const length = Number(message.headers['content-length'] ?? 0)
    if (message.headers['transfer-encoding'] !== undefined || !Number.isSafeInteger(length)) {
      writeAnswer(socket, carrierProblem(400), this.#options.clock)
      return
    }
    const response = new ServerResponse(message)
    response.shouldKeepAlive = false
    response.assignSocket(message.socket)
    response.on('finish', () => socket.end())
    this.#answer(message, response, { body: bodyAfterUpgrade(socket, head, length) })
  }

  /** Responds to a malformed or timed-out request. */
  #refuse(error: Error & { readonly code?: string }, socket: Duplex): void {
    socket.on('error', () => undefined)
    const isAnswering = this.#waiting.has(socket)
    // After a TLS error, the client could not read a response.
    const isHttp = /^(HPE|ERR_HTTP)_/.test(error.code ?? '')
    if (!isHttp || !socket.writable || isAnswering) socket.destroy()
    else writeAnswer(socket, problemOfParser(error.code ?? ''), this.#options.clock)
  }

  /** Drops silent connections and those with an unfinished message. The gateway's heartbeat acts earlier. */
  #tend(): void {
    const { clock, idleTimeoutSeconds, messageTimeoutMs } = this.#options
    const idleMs = idleTimeoutSeconds * 1000
    const everyMs = Math.min(idleMs, messageTimeoutMs) / 4
    const nowMs = clock.monotonicMs()
    // If this process was stalled, messages that clients sent in time may still be unread.
    const stoodStill = nowMs - this.#tendedMs > 2 * everyMs
    this.#tendedMs = nowMs
    for (const socket of this.#sockets)
      if (stoodStill) socket.heardMs = nowMs
      else if (nowMs - socket.heardMs > idleMs) socket.terminate()
      else socket.tend(nowMs, messageTimeoutMs)
    this.#cancelTending = clock.setTimer(everyMs, () => this.#tend())
  }
}

/** A key that is unique to an open connection, and equal for its TCP and TLS sockets. */
function nameOf({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`
}

function hostsIn(message: IncomingMessage): number {
  return message.headersDistinct['host']?.length ?? 0
}

function isWebSocketRequest(message: IncomingMessage, socketPath: string): boolean {
  const { headers, method } = message
  return (
    method === 'GET' &&
    [socketPath, `${socketPath}/`].includes(requestOf(message).path) &&
    headers.host !== undefined &&
    headers['transfer-encoding'] === undefined &&
    headers.upgrade?.toLowerCase() === 'websocket' &&
    /^[+/0-9A-Za-z]{22}==$/.test(headers['sec-websocket-key'] ?? '') &&
    (headers['sec-websocket-version'] === '13' || headers['sec-websocket-version'] === '8')
  )
}

/** The body that follows a request on its connection, once Node's parser has let go of it. */
function bodyAfterUpgrade(socket: Duplex, head: Buffer, length: number): Readable {
  const body = new Readable({ read: () => undefined })
  let missing = length
  const take = (chunk: Buffer): void => {
    const part = chunk.subarray(0, missing)
    missing -= part.length
    if (part.length > 0) body.push(part)
    if (missing === 0) body.push(null)
  }
  // What comes after the body is dropped: the connection ends with the answer.
  socket.on('data', take)
  take(head)
  return body
}

/** Writes an answer to a connection without a parser, and ends it. */
function writeAnswer(socket: Duplex, answer: HttpAnswer, clock: Clock): void {
  const { status, headers, body } = answer
  const response = new ServerResponse({
    method: 'GET',
    httpVersionMajor: 1,
    httpVersionMinor: 1,
  } as IncomingMessage)
  response.shouldKeepAlive = false
  response.assignSocket(socket as IncomingMessage['socket'])
  response.writeHead(status, { ...headers, 'Content-Length': Buffer.byteLength(body) })
  response.end(body)
  response.on('finish', () => socket.end())
  const cancel = clock.setTimer(lingerMs, () => socket.destroy())
  socket.once('close', cancel)
  socket.resume()
}

/** Listens. Rejects with `ListenError` (port in use, address not ours). */
export async function openNodeEdge<SocketSession>(
  options: EdgeOptions,
  handlers: EdgeHandlers<SocketSession>,
): Promise<Edge> {
  assert(
    options.idleTimeoutSeconds >= 8 && options.idleTimeoutSeconds <= 960,
    'an idle timeout is 8 to 960 seconds',
  )
  const edge = new NodeEdge(options, handlers)
  await edge.listen()
  return edge
}
