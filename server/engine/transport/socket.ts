/**
 * The interfaces between the server and its transport ("carrier"): HTTP exchanges and WebSockets.
 *
 * `uws.ts` and `node.ts` implement them, and tests have their own implementations. Every implementation
 * guarantees:
 * - Calls on a `Socket` or `HttpExchange` that has ended do nothing.
 * - A handler may throw or reject. The transport responds in its place and keeps running.
 * - A handler's operations on sockets never run inside a native callback in which they are unsafe.
 *
 * Source: docs/internals/spec.md EDGE.
 */
import type { Readable } from 'node:stream'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { TlsPair } from './tls-files.ts'

/** One open WebSocket. */
export interface Socket {
  /** Bytes that wait because the client does not read. 0 once closed. */
  readonly bufferedBytes: number
  readonly isClosed: boolean
  /** Sends one message: text as a text message, bytes as a binary one. False: it was not taken. */
  send(message: string | Uint8Array): boolean
  /** Combines everything that `write` sends into one system call. */
  cork(write: () => void): void
  /** From the next `publish` on, messages of the topic reach this socket. */
  subscribe(topic: string): void
  unsubscribe(topic: string): void
  ping(): void
  /** Sends a close frame, then closes. The `close` handler is called later, not within this call. */
  end(code: number, reason: string): void
  /** Drops the connection without a close frame. */
  terminate(): void
}

/** The metadata of an HTTP request or upgrade. It stays valid after the handler returns. */
export interface HttpRequest {
  /** Upper case. */
  readonly method: string
  /** As sent, percent-encoding and all, without the query. */
  readonly path: string
  /** Without the question mark. */
  readonly query: string
  /** The address of the TCP peer, which may be a proxy. */
  readonly peerAddress: string
  /** The value of one of `keptHeaders`, or '' when it was not sent. */
  header(name: KeptHeader): string
  /** Whether the header was sent, even if empty. */
  has(name: KeptHeader): boolean
}

/** The headers that are read. All others are skipped, to keep a request cheap. */
export const keptHeaders = [
  'authorization',
  'content-type',
  'content-length',
  'transfer-encoding',
  'expect',
  'idempotency-key',
  'idempotency-age',
  'if-none-match',
  'if-match',
  'accept-encoding',
  'origin',
  'access-control-request-method',
  'access-control-request-headers',
  'host',
  'accept-language',
  'x-forwarded-for',
  'x-forwarded-host',
  'x-forwarded-proto',
  'traceparent',
  'x-real-ip',
  'forwarded',
  'via',
  'sec-fetch-site',
  'stripe-signature',
  'x-twilio-signature',
  'sec-websocket-key',
  'sec-websocket-protocol',
  'sec-websocket-extensions',
] as const
export type KeptHeader = (typeof keptHeaders)[number]

export interface HttpAnswer {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | Uint8Array
  /**
   * Replaces `body` for a response of unknown length, and is read as fast as the client reads. The transport destroys it
   * if the client goes away, and drops the connection if it fails.
   */
  readonly stream?: Readable
  /** Closes the connection after this response, because the request was not read to the end. */
  readonly isLast?: boolean
}

/** A response whose client makes no room for this long is dropped. */
export const streamIdleMs = 120_000

/** A waiting anonymous read is dropped this long after its client has hung up. */
export const hangUpCheckMs = 1_000

/** Anybody can send such a read, so it must not keep the connection of a client that may have left. */
export const isAnonymousRead = (request: HttpRequest): boolean =>
  request.method === 'GET' && !request.has('authorization')

export type BodyRead =
  | { readonly ok: true; readonly bytes: Uint8Array }
  /** `aborted`: the client is gone; no answer can be sent. */
  | { readonly ok: false; readonly why: 'too_large' | 'aborted' | 'too_slow' }

export interface HttpExchange {
  readonly request: HttpRequest
  /** True if the transport knows that the client has left, so that a request that has waited need not be served. */
  readonly isGone?: boolean
  /**
   * The whole body, at most `bytesMax`. The rest of a bigger one is read and dropped, up to `discardedBytesMax`: a
   * client whose connection ends while it sends seldom reads the answer. Call it once, before the first await.
   *
   * `grantMs` returns how much longer than `deadlineMs` the body may take, provided that it never stalls for
   * `deadlineMs`. It is asked while the body arrives, because the client's token may not be verified yet.
   */
  readBody(bytesMax: number, deadlineMs: number, grantMs?: () => number): Promise<BodyRead>
}

/** What to do with a request to open a WebSocket: refuse it as HTTP, or take it with this session. */
export type UpgradeDecision<SocketSession> =
  | { readonly accept: false; readonly answer: HttpAnswer }
  | { readonly accept: true; readonly subprotocol: string; readonly session: SocketSession }

export interface EdgeHandlers<SocketSession> {
  /** Every HTTP request that is not a WebSocket upgrade of `socketPath`. */
  http(exchange: HttpExchange): HttpAnswer | Promise<HttpAnswer>
  /** Must decide synchronously, because the socket has to open in the same iteration (see `uws.ts`). */
  upgrade(request: HttpRequest): UpgradeDecision<SocketSession>
  open(session: SocketSession, socket: Socket): void
  /** `bytes` are valid only until the handler returns. */
  message(session: SocketSession, bytes: Uint8Array, isBinary: boolean): void
  /** The client read some of the waiting bytes. */
  drain(session: SocketSession): void
  /**
   * A message did not fit this socket's buffer, and later ones of the same iteration may be missing too. This
   * runs inside the transport's own work, so it may only record the fact. `bytes` is usually a published
   * message, but may be a pong with client-chosen content.
   */
  dropped(session: SocketSession, bytes: Uint8Array, isBinary: boolean): void
  /** Called when a ping arrives. The transport sends the pong itself, unless the send buffer is full. */
  ping(session: SocketSession): void
  pong(session: SocketSession): void
  /** The last call for this session. `code` is what the client sent, or 1006. */
  close(session: SocketSession, code: number): void
  /** A handler threw or rejected. The exchange gets 500, or the socket is closed with 1011. May return an incident id. */
  fault(error: unknown, where: string): unknown
}

export interface EdgeOptions {
  readonly host: string
  /** 0 picks a free port. */
  readonly port: number
  /** A slash at its end makes no difference. */
  readonly socketPath: string
  /** A bigger message from a client ends its socket. */
  readonly messageBytesMax: number
  /** A socket with more unread bytes than this gets no more until it reads. */
  readonly bufferedBytesMax: number
  /** A socket is closed if a message stays incomplete for this long. Only the transport in `node.ts` can detect that. */
  readonly messageTimeoutMs: number
  /** A connection without traffic for this long is dropped. 8 to 960. */
  readonly idleTimeoutSeconds: number
  readonly clock: Clock
  /** Absent: no TLS. */
  readonly tls?: TlsPair
  /** Absent: every connection may stay. */
  readonly connections?: ConnectionGate
  /** Called for each new connection, before its first request is read. */
  readonly onAccept?: () => void
}

/** Admission control for new connections. Its methods must not throw. */
export interface ConnectionGate {
  /** Returns whether a new connection may stay. If not, it is closed immediately. */
  opened(peerAddress: string): boolean
  /** A connection has ended or become a WebSocket. */
  closed(): void
}

export interface Edge {
  readonly carrier: 'uws' | 'node'
  readonly host: string
  readonly port: number
  /** Sends to all subscribers of the topic, in order, with one write per socket and event-loop iteration. */
  publish(topic: string, message: string | Uint8Array): void
  /** Serves this certificate to new connections; open ones stay. Requires TLS, and rejects on failure. */
  renew(tls: TlsPair): Promise<void>
  /** Accepts no new connections; open ones stay. */
  stopListening(): void
  /** Drops all connections. */
  close(): void
}

export class ListenError extends Error {
  readonly code = 'listen_failed'
  readonly retryable = false
}
