/**
 * Implements the interfaces of `socket.ts` with uWebSockets.js.
 *
 * Invariant: the process keeps running if a handler throws, rejects, responds late or responds to a client
 * that is gone. The library itself would crash it on an exception, an exchange without an abort handler, or
 * an idle timeout of 1 to 7 seconds.
 *
 * A port that is in use is an error, not a second listener. A socket is opened in the same event-loop
 * iteration as its request.
 *
 * Source: docs/internals/spec.md EDGE; the documentation of uWebSockets.js.
 */
import { STATUS_CODES } from 'node:http'
import { assert } from '../../../lib/runtime/assert.ts'
import { type CancelTimer, type Clock, sleep, systemClock } from '../../../lib/runtime/clock.ts'
import { BodyReader } from './body-reader.ts'
import { carrierProblem, internalProblem } from './carrier-problems.ts'
import { isMisframed } from './framing.ts'
import { Later } from './later.ts'
import { findListenError } from './listen-error.ts'
import type {
  BodyRead,
  Edge,
  EdgeHandlers,
  EdgeOptions,
  HttpAnswer,
  HttpExchange,
  HttpRequest,
  Socket,
} from './socket.ts'
import { hangUpCheckMs, isAnonymousRead, keptHeaders, ListenError } from './socket.ts'
import type { TlsPair } from './tls-files.ts'
import type {
  Native,
  NativeApp,
  NativeRequest,
  NativeResponse,
  us_listen_socket,
  us_socket,
  WebSocket,
  WebSocketBehavior,
} from './uws-library.ts'
import { sendStream } from './uws-stream.ts'

/** A session's socket. Native calls throw once the socket is closed, so each call checks that first. */
class NativeSocket<SocketSession> implements Socket {
  readonly session: SocketSession
  readonly #later: Later
  #native: WebSocket<SocketData<SocketSession>> | undefined
  #isEnding = false
  /** The close frame that `end` has asked for, until it is sent. */
  #closeFrame: { readonly code: number; readonly reason: string } | undefined
  #isDrainDue = false

  constructor(session: SocketSession, native: WebSocket<SocketData<SocketSession>>, later: Later) {
    this.session = session
    this.#native = native
    this.#later = later
  }

  get isClosed(): boolean {
    return this.#native === undefined || this.#isEnding
  }

  get bufferedBytes(): number {
    return this.#native?.getBufferedAmount() ?? 0
  }

  send(message: string | Uint8Array): boolean {
    if (this.#native === undefined || this.#isEnding || this.#later.isInside) return false
    return this.#native.send(message, typeof message !== 'string') !== droppedStatus
  }

  cork(write: () => void): void {
    this.#use((native) => native.cork(write))
  }

  subscribe(topic: string): void {
    this.#use((native) => native.subscribe(topic))
  }

  unsubscribe(topic: string): void {
    this.#use((native) => native.unsubscribe(topic))
  }

  ping(): void {
    this.#use((native) => native.ping())
  }

  end(code: number, reason: string): void {
    if (this.isClosed) return
    this.#isEnding = true
    this.#closeFrame = { code, reason }
    this.#later.run(() => this.sendCloseFrame())
  }

  /** Completes `end`, if it was called. */
  sendCloseFrame(): void {
    const frame = this.#closeFrame
    if (frame === undefined) return
    this.#closeFrame = undefined
    this.#native?.end(frame.code, frame.reason)
  }

  terminate(): void {
    this.#isEnding = true
    this.#later.run(() => this.#native?.close())
  }

  /** Reports a drain later, combining all drain events until then. */
  drained(report: () => void): void {
    if (this.#isDrainDue) return
    this.#isDrainDue = true
    this.#later.run(() => {
      this.#isDrainDue = false
      if (this.#native !== undefined) report()
    })
  }

  markClosed(): void {
    this.#native = undefined
  }

  #use(work: (native: WebSocket<SocketData<SocketSession>>) => void): void {
    if (this.isClosed) return
    if (this.#later.isInside) this.#later.run(() => this.#use(work))
    else if (this.#native !== undefined) work(this.#native)
  }
}

const droppedStatus = 2

interface SocketData<SocketSession> {
  readonly session: SocketSession
  /** Absent until the socket is open. */
  socket?: NativeSocket<SocketSession>
}

/** Runs a handler of an open socket; an error of it closes the socket with 1011. */
function guard<SocketSession>(
  socket: Socket,
  where: string,
  handlers: EdgeHandlers<SocketSession>,
  run: () => void,
): void {
  try {
    run()
  } catch (error) {
    socket.end(1011, 'internal')
    handlers.fault(error, where)
  }
}

const addressText = new TextDecoder()
const kept: ReadonlySet<string> = new Set(keptHeaders)
const framingHeaders = ['content-length', 'transfer-encoding'] as const

/** One HTTP request and its response. `request` is a copy, because the native request is invalid once the handler returns. */
class NativeExchange<SocketSession> implements HttpExchange {
  readonly request: HttpRequest
  /** Set if the request is rejected because its length is ambiguous. */
  readonly isRefused: boolean = false
  readonly #handlers: EdgeHandlers<SocketSession>
  readonly #clock: Clock
  #response: NativeResponse | undefined
  #onAborted: (() => void) | undefined
  #isReading = false
  #isHeld = false
  /** Whether `#askForBody` has used up the response's `writeStatus`. */
  #hasContinued = false
  #cancelCheck: CancelTimer | undefined

  constructor(
    response: NativeResponse,
    request: NativeRequest,
    handlers: EdgeHandlers<SocketSession>,
    clock: Clock,
  ) {
    this.#response = response
    this.#handlers = handlers
    this.#clock = clock
    response.onAborted(() => {
      this.#response = undefined
      this.#onAborted?.()
    })
    // A lookup by name would return only the first of a repeated header.
    const headers: Partial<Record<string, string>> = {}
    request.forEach((name, value) => {
      if (kept.has(name)) headers[name] = headers[name] === undefined ? value : `${headers[name]}, ${value}`
    })
    this.request = {
      method: request.getCaseSensitiveMethod(),
      path: request.getUrl(),
      query: request.getQuery() ?? '',
      peerAddress: addressText.decode(response.getRemoteAddressAsText()),
      header: (name) => headers[name] ?? '',
      has: (name) => headers[name] !== undefined,
    }
    if (framingHeaders.some((name) => headers[name] !== undefined && isMisframed(name, headers[name]))) {
      this.isRefused = true
      // Respond later, so that any bytes sent with this request close the connection instead of being parsed
      // as a request.
      setImmediate(() => this.answer(carrierProblem(400)))
    }
  }

  get isGone(): boolean {
    return this.#response === undefined
  }

  /**
   * Stops reading from the connection until this request has its response. A pipelined request in the same
   * chunk is still read, and closes the connection in this event-loop iteration.
   */
  hold(): void {
    const response = this.#response
    if (response === undefined || this.#isHeld) return
    this.#isHeld = true
    // Without this handler uWebSockets.js ends the connection after 10 s.
    response.onWritable(() => true)
    response.pause()
    if (isAnonymousRead(this.request)) this.#watchForHangUp()
  }

  /** A paused connection does not report that its client has left, so it is read for one iteration now and then. */
  #watchForHangUp(): void {
    this.#cancelCheck = this.#clock.setTimer(hangUpCheckMs, () => {
      this.#response?.resume()
      setImmediate(() => {
        if (this.#response === undefined) return
        this.#response.pause()
        this.#watchForHangUp()
      })
    })
  }

  /** Like `hold`, unless the request's body is still being read. */
  holdUnlessReading(): void {
    if (!this.#isReading) this.hold()
  }

  /** Resolves only after this event-loop iteration, when it is certain that a response can be sent. */
  readBody(bytesMax: number, deadlineMs: number, grantMs?: () => number): Promise<BodyRead> {
    this.#isReading = true
    return new Promise((resolve) => {
      const response = this.#response
      if (response === undefined) return resolve({ ok: false, why: 'aborted' })
      this.#askForBody(response)

      const reader = new BodyReader({
        request: this.request,
        clock: this.#clock,
        bytesMax,
        deadlineMs,
        grantMs,
        renewTimeout: () => this.#renewTimeout(),
        onDone: resolve,
      })
      this.#onAborted = () => reader.abort()
      response.onData((chunk, isLast) => {
        reader.add(new Uint8Array(chunk))
        if (!isLast) return
        this.hold()
        setImmediate(() => reader.end())
      })
    })
  }

  /** The library sends `100 Continue` only if the request asks in lower case, and Java writes `100-Continue`. */
  #askForBody(response: NativeResponse): void {
    const expectation = this.request.header('expect')
    if (expectation === '100-continue' || expectation.toLowerCase() !== '100-continue') return
    this.#hasContinued = true
    response.cork(() => response.writeStatus('100 Continue\r\n'))
  }

  /** `resume` restarts the library's timeout. It also restores the socket events that `pause` saved. */
  #renewTimeout(): void {
    if (this.#isHeld) return
    this.#response?.pause()
    this.#response?.resume()
  }

  /** Computes a result, now or later, and delivers it; any failure is answered with 500. */
  settle<Result>(
    where: string,
    compute: () => Result | Promise<Result>,
    deliver: (result: Result) => void,
  ): void {
    const fail = (error: unknown): void => {
      this.answer(internalProblem(this.#handlers.fault(error, where)))
    }
    try {
      const result = compute()
      if (result instanceof Promise) result.then(deliver).catch(fail)
      else deliver(result)
    } catch (error) {
      fail(error)
    }
  }

  answer({ status, headers, body, stream, isLast = false }: HttpAnswer): void {
    if (this.isGone) stream?.destroy()
    const line = `${status} ${STATUS_CODES[status] ?? ''}`
    const isBare = status === 204 || status === 304
    const length = Buffer.byteLength(body)
    this.take((response) => {
      if (this.#hasContinued) writeSecondHead(response, line, headers)
      else writeHead(response, line, headers)
      if (stream !== undefined) return sendStream(response, stream, this.#clock)
      // With any argument `endWithoutBody` leaves its request without an end, and the next one ends the connection.
      const isHead = this.request.method === 'HEAD'
      if (isHead && !isBare) response.writeHeader('Content-Length', String(length))
      if ((isBare || isHead) && isLast) response.writeHeader('Connection', 'close')
      if (isBare || isHead) response.endWithoutBody()
      else if (isLast) response.end(body, true)
      else sendAsRead(response, body, length)
    })
  }

  /** Passes on the native response for the last time, unless the client is gone. */
  take(use: (response: NativeResponse) => void): void {
    const response = this.#response
    this.#response = undefined
    this.#cancelCheck?.()
    response?.cork(() => {
      if (this.#isHeld) response.resume()
      use(response)
    })
  }
}

function writeHead(response: NativeResponse, line: string, headers: HttpAnswer['headers']): void {
  response.writeStatus(line)
  for (const [name, value] of Object.entries(headers)) response.writeHeader(name, value)
}

/** The library ignores a second `writeStatus`, so the status line is written in front of the first header's name. */
function writeSecondHead(response: NativeResponse, line: string, headers: HttpAnswer['headers']): void {
  const [first = ['Cache-Control', 'no-store'], ...others] = Object.entries(headers)
  response.writeHeader(`HTTP/1.1 ${line}\r\n${first[0]}`, first[1])
  for (const [name, value] of others) response.writeHeader(name, value)
}

/**
 * Sends a response as fast as the client reads, because `end` would buffer every response in memory. A client
 * that sends its next request before reading this response is disconnected.
 */
function sendAsRead(response: NativeResponse, body: string | Uint8Array, length: number): void {
  const from = response.getWriteOffset()
  const [, isDone] = response.tryEnd(body, length)
  if (isDone) return
  const bytes = typeof body === 'string' ? Buffer.from(body) : body
  response.onWritable((offset) => response.tryEnd(bytes.subarray(offset - from), length)[0])
}

/** Requests per address that are served in one event-loop iteration. Further GET and HEAD requests wait. */
const requestsPerTurnMax = 256

/** Counts this iteration's requests by address, so that one client's burst cannot delay the others. */
class PerTurn {
  readonly #counts = new Map<string, number>()

  isBeyond(address: string): boolean {
    const count = (this.#counts.get(address) ?? 0) + 1
    if (this.#counts.size === 0) setImmediate(() => this.#counts.clear())
    this.#counts.set(address, count)
    return count > requestsPerTurnMax
  }
}

/** All connections under one certificate. uWebSockets.js reads a certificate once, when an app is made. */
interface Generation {
  readonly app: NativeApp
  /** Open WebSockets. */
  sockets: number
}

/** How often the apps of replaced certificates are checked, and the minimum time that one is kept. */
const retireMs = 60_000
/** A new certificate waits until no connection has arrived for `lullMs`, at most `lullTries` times. */
const lullMs = 200
const lullTries = 50

class NativeEdge<SocketSession> implements Edge {
  readonly carrier = 'uws'
  readonly host: string
  port: number
  readonly #native: Native
  readonly #options: EdgeOptions
  readonly #handlers: EdgeHandlers<SocketSession>
  readonly #later: Later
  readonly #perTurn = new PerTurn()
  /** The newest first, which is the one that listens. */
  #generations: Generation[] = []
  #listener: us_listen_socket | undefined
  #cancelRetiring: CancelTimer = () => undefined
  #arrivals = 0
  #isClosed = false

  constructor(native: Native, options: EdgeOptions, handlers: EdgeHandlers<SocketSession>) {
    this.#native = native
    this.#options = options
    this.#handlers = handlers
    this.#later = new Later((error, where) => handlers.fault(error, where))
    this.host = options.host
    this.port = options.port
  }

  /** Rejects with `ListenError`. */
  async open(): Promise<void> {
    const { tls } = this.#options
    const generation = this.#newGeneration(tls)
    let listener = this.#listen(generation.app)
    if (listener !== undefined && this.port === 0) {
      // `renew` and a restart listen again, which fails on an auto-assigned port that has or had connections. So bind it
      // explicitly.
      this.port = this.#native.us_socket_local_port(listener as us_socket)
      this.#native.us_listen_socket_close(listener)
      listener = this.#listen(generation.app)
    }
    if (listener === undefined) throw await findListenError(this.host, this.port)
    this.#generations = [generation]
    this.#listener = listener
    this.port = this.#native.us_socket_local_port(listener as us_socket)
  }

  async renew(tls: TlsPair): Promise<void> {
    if (this.#listener === undefined) return
    const next = this.#newGeneration(tls)
    await this.#waitForLull()
    const [current] = this.#generations
    if (this.#listener === undefined || current === undefined) return void next.app.close()
    // A port has only one listener, so no connection is accepted during this synchronous swap.
    this.#native.us_listen_socket_close(this.#listener)
    this.#listener = this.#listen(next.app)
    if (this.#listener === undefined) {
      next.app.close()
      this.#listener = this.#listen(current.app)
      throw new ListenError(`cannot listen on ${this.host}:${this.port} with the new certificate`)
    }
    this.#generations.unshift(next)
    this.#cancelRetiring()
    this.#retireLater()
  }

  publish(topic: string, message: string | Uint8Array): void {
    if (this.#isClosed) return
    if (this.#later.isInside) this.#later.run(() => this.publish(topic, message))
    else for (const { app } of this.#generations) app.publish(topic, message, typeof message !== 'string')
  }

  stopListening(): void {
    const listener = this.#listener
    this.#listener = undefined
    if (listener !== undefined) this.#native.us_listen_socket_close(listener)
  }

  close(): void {
    if (this.#isClosed) return
    this.stopListening()
    this.#isClosed = true
    this.#cancelRetiring()
    for (const { app } of this.#generations) app.close()
  }

  /** Closing a listener resets the connections that it has not accepted yet, and a browser does not open those again. */
  async #waitForLull(): Promise<void> {
    for (let tries = 0; tries < lullTries; tries++) {
      const before = this.#arrivals
      await sleep(systemClock, lullMs)
      // Lets the event loop accept what arrived while it was busy.
      await new Promise((resolve) => setImmediate(resolve))
      if (this.#arrivals === before) return
    }
  }

  /** Apps of earlier certificates are closed once they have no WebSocket. Clients resend a slow upload that this cuts. */
  #retireLater(): void {
    this.#cancelRetiring = this.#options.clock.setTimer(retireMs, () => {
      const [current, ...earlier] = this.#generations
      const kept = earlier.filter(({ sockets }) => sockets > 0)
      for (const { app, sockets } of earlier) if (sockets === 0) app.close()
      if (current !== undefined) this.#generations = [current, ...kept]
      if (kept.length > 0) this.#retireLater()
    })
  }

  #listen(app: NativeApp): us_listen_socket | undefined {
    let listener: us_listen_socket | undefined
    // It calls back before it returns.
    app.listen(this.host, this.port, this.#native.LIBUS_LISTEN_EXCLUSIVE_PORT, (socket) => {
      if (socket) listener = socket
    })
    return listener
  }

  #newGeneration(tls: TlsPair | undefined): Generation {
    const options = this.#options
    const handlers = this.#handlers
    const app =
      tls === undefined
        ? this.#native.App()
        : this.#native.SSLApp({ cert_file_name: tls.certFile, key_file_name: tls.keyFile })
    const generation: Generation = { app, sockets: 0 }
    const behavior = socketBehavior(options, handlers, this.#later, generation)
    for (const path of [options.socketPath, `${options.socketPath}/`])
      app.ws<SocketData<SocketSession>>(path, behavior)
    const { connections } = options
    const look = (response: NativeResponse, change: unknown): void => {
      if (change === -1) {
        connections?.closed()
        return
      }

      this.#arrivals += 1
      options.onAccept?.()
      if (connections?.opened(addressText.decode(response.getRemoteAddressAsText())) === false)
        response.close()
    }
    app.filter(look)
    app.any('/*', (response, request) => {
      const exchange = new NativeExchange(response, request, handlers, options.clock)
      if (exchange.isRefused) return
      const answer = (): void =>
        exchange.settle(
          'http',
          () => {
            const settled = handlers.http(exchange)
            if (settled instanceof Promise) exchange.holdUnlessReading()
            return settled
          },
          (settled) => exchange.answer(settled),
        )
      const { method, peerAddress } = exchange.request
      // A body must be read in this iteration, so only requests without one wait. A pipelined request closes
      // a waiting connection.
      const mayWait = method === 'GET' || method === 'HEAD'
      if (method === 'DELETE') this.#later.run(() => exchange.isGone || answer())
      else if (mayWait && this.#perTurn.isBeyond(peerAddress)) this.#later.run(answer)
      else answer()
    })
    return generation
  }
}

/** Listens. Rejects with `ListenError` (port in use, address not ours). */
export async function openNativeEdge<SocketSession>(
  native: Native,
  options: EdgeOptions,
  handlers: EdgeHandlers<SocketSession>,
): Promise<Edge> {
  assert(
    options.idleTimeoutSeconds >= 8 && options.idleTimeoutSeconds <= 960,
    'an idle timeout is 8 to 960 seconds',
  )
  const edge = new NativeEdge(native, options, handlers)
  await edge.open()
  return edge
}

/** The callbacks of a socket. Those in which sockets must not be touched are run by `later`. */
function socketBehavior<SocketSession>(
  options: EdgeOptions,
  handlers: EdgeHandlers<SocketSession>,
  later: Later,
  generation: Generation,
): WebSocketBehavior<SocketData<SocketSession>> {
  type Ws = WebSocket<SocketData<SocketSession>>
  const call = (ws: Ws, where: string, run: (session: SocketSession) => void): void => {
    const { socket, session } = ws.getUserData()
    if (socket !== undefined && (where === 'close' || !socket.isClosed))
      guard(socket, where, handlers, () => run(session))
  }
  return {
    maxPayloadLength: options.messageBytesMax,
    maxBackpressure: options.bufferedBytesMax,
    idleTimeout: options.idleTimeoutSeconds,
    sendPingsAutomatically: false,
    upgrade: (response, request, context) => {
      const exchange = new NativeExchange(response, request, handlers, options.clock)
      if (exchange.isRefused) return
      const key = exchange.request.header('sec-websocket-key')
      const extensions = exchange.request.header('sec-websocket-extensions')
      exchange.settle(
        'upgrade',
        () => handlers.upgrade(exchange.request),
        (decision) => {
          if (!decision.accept) return exchange.answer(decision.answer)
          const data: SocketData<SocketSession> = { session: decision.session }
          exchange.take((taken) => {
            taken.upgrade(data, key, decision.subprotocol, extensions, context)
            options.connections?.closed()
          })
        },
      )
    },
    open: (ws) => {
      generation.sockets += 1
      const data = ws.getUserData()
      const socket = new NativeSocket(data.session, ws, later)
      data.socket = socket
      call(ws, 'open', (session) => handlers.open(session, socket))
    },
    message: (ws, message, isBinary) => {
      const { socket, session } = ws.getUserData()
      if (socket === undefined) return

      // Until a socket has ended, the library reports every frame of its read, and a flood has thousands.
      if (socket.isClosed) socket.sendCloseFrame()
      else
        guard(socket, 'message', handlers, () => handlers.message(session, new Uint8Array(message), isBinary))
    },
    dropped: (ws, message, isBinary) =>
      later.inside(() =>
        call(ws, 'dropped', (session) => handlers.dropped(session, new Uint8Array(message), isBinary)),
      ),
    drain: (ws) =>
      ws.getUserData().socket?.drained(() => call(ws, 'drain', (session) => handlers.drain(session))),
    ping: (ws) => later.inside(() => call(ws, 'ping', (session) => handlers.ping(session))),
    pong: (ws) => later.inside(() => call(ws, 'pong', (session) => handlers.pong(session))),
    close: (ws, code) => {
      generation.sockets -= 1
      ws.getUserData().socket?.markClosed()
      later.inside(() => call(ws, 'close', (session) => handlers.close(session, code)))
    },
  }
}
