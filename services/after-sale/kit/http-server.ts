/**
 * A small HTTP server for POST requests from other services and from carriers.
 *
 * Invariant: connections, body size, request time and request rate per address are bounded before a handler runs.
 * Source: docs/internals/spec.md AFTER19, AFTER21.
 */
import { createHash, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'

/** Thrown by a handler to answer with a 4xx status. */
export class RequestError extends Error {
  readonly status: number
  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

export interface Post {
  readonly path: string
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
}

export interface ListenOptions {
  readonly host: string
  readonly port: number
  readonly clock: Clock
  readonly logger: Logger
}

interface Endpoint {
  /** If set, every request needs it as a bearer token. */
  readonly token?: string
  readonly bodyBytesMax: number
  readonly requestsPerSecond: number
  /** Its result is the JSON body of a 200. A retryable error becomes a 503. */
  handle(post: Post): Promise<object>
}

export interface Listener {
  readonly url: string
  close(): void
}

const repeatWarningMs = 60_000

const digest = (text: string): Buffer => createHash('sha256').update(text).digest()

export async function listen(
  { clock, host, logger, port }: ListenOptions,
  endpoint: Endpoint,
): Promise<Listener> {
  const { bodyBytesMax, requestsPerSecond, token } = endpoint
  const countRequest = requestCounter(clock)
  const warnOfWait = createWaitWarning(clock, logger)
  async function answer(request: IncomingMessage): Promise<object> {
    const { headers, method, socket, url = '' } = request
    if (countRequest(socket.remoteAddress) > requestsPerSecond)
      throw new RequestError(429, `send at most ${requestsPerSecond} requests per second`)
    if (
      token !== undefined &&
      !timingSafeEqual(digest(headers.authorization ?? ''), digest(`Bearer ${token}`))
    )
      throw new RequestError(401, 'send MARTILLO_AFTER_SALE_TOKEN as a bearer token')
    if (method !== 'POST') throw new RequestError(405, 'use POST')
    return await endpoint.handle({ path: url, headers, body: await bodyOf(request, bodyBytesMax) })
  }
  const timeouts = { headersTimeout: 5_000, requestTimeout: 15_000, connectionsCheckingInterval: 1_000 }
  const server = createServer(timeouts, (request, response) => {
    const send = (status: number, body: object): void => {
      if (!request.complete) response.setHeader('Connection', 'close')
      response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body))
    }
    answer(request).then(
      (body) => send(200, body),
      (error: Error & { readonly retryable?: boolean }) => {
        if (error instanceof RequestError) return send(error.status, { detail: error.message })
        if (error.retryable === true) warnOfWait(error)
        else logger.error('after_sale_request_failed', { error })
        send(error.retryable === true ? 503 : 500, { detail: 'the request failed: send it again later' })
      },
    )
  })
  server.maxConnections = 1_024
  await once(server.listen(port, host), 'listening')
  return {
    url: `http://${host.includes(':') ? `[${host}]` : host}:${(server.address() as AddressInfo).port}`,
    close: () => server.close().closeAllConnections(),
  }
}

/** A 503 does not tell the caller its cause, so the log must. Callers retry, so the same cause is logged only now and then. */
function createWaitWarning(clock: Clock, logger: Logger): (error: Error) => void {
  let last: { readonly message: string; readonly atMs: number } | undefined
  return (error) => {
    const atMs = clock.monotonicMs()
    if (last?.message === error.message && atMs < last.atMs + repeatWarningMs) return
    last = { message: error.message, atMs }
    logger.warn('after_sale_waits', { part: 'requests', error })
  }
}

/** Counts the requests of an address in the current second. */
function requestCounter(clock: Clock): (address: string | undefined) => number {
  const counts = new Map<string | undefined, number>()
  let second = 0
  return (address) => {
    const now = Math.floor(clock.monotonicMs() / 1_000)
    if (now !== second) counts.clear()
    second = now
    const count = (counts.get(address) ?? 0) + 1
    counts.set(address, count)
    return count
  }
}

function bodyOf(request: IncomingMessage, bytesMax: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = []
    let length = 0
    request.on('data', (chunk: Buffer) => {
      length += chunk.length
      if (length > bytesMax) reject(new RequestError(413, `send at most ${bytesMax} bytes`))
      else chunks.push(chunk)
    })
    request.on('end', () => resolve(Buffer.concat(chunks)))
    request.on('error', () => reject(new RequestError(400, 'the body is incomplete')))
  })
}

/** Throws RequestError. */
export function jsonOf(body: Buffer): unknown {
  try {
    return JSON.parse(body.toString())
  } catch {
    throw new RequestError(400, 'the body must be JSON')
  }
}
