/**
 * The health port, an HTTP server for probes, metrics scrapers and operators.
 *
 * /livez and /readyz are open to everybody, and /readyz is 200 exactly while the role reports that it is
 * ready. /metrics requires an allowed Host header. /status, /logs, /backup and the page also require the
 * health token, as a `Bearer` token or, for browsers, as the `Basic` password. Only DELETE /drill changes anything.
 *
 * Source: docs/reference/protocol.md, "HTTP"; docs/internals/spec.md HEALTH1 to HEALTH6.
 */

import { createHash, timingSafeEqual } from 'node:crypto'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { type AddressInfo, isIP, type Socket } from 'node:net'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { jsonOf, logFilter, searchFolder } from '../../lib/runtime/log-search.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import { hostIn } from '../../lib/runtime/networks.ts'
import { Newcomers } from '../../lib/wire/newcomers.ts'

/** The settings of the health port. */
export interface HealthConfig {
  readonly healthHost: string
  /** 0 picks a free port. Undefined turns the health port off. */
  readonly healthPort: number | undefined
  /** Further accepted host names, besides `healthHost`, localhost and IP addresses. */
  readonly healthNames: readonly string[]
}

type BackupStream = AsyncIterable<Uint8Array> | undefined

export interface HealthOptions {
  readonly metrics: Metrics
  /** Returns the tokens that are currently valid. With none, all protected routes are refused. */
  readonly tokens: () => readonly string[]
  readonly isReady: () => boolean
  /** Returns the process's status for operators, which is served as JSON. */
  readonly status: () => unknown
  /** Returns the status as an HTML page, served at `/`. If absent, there is no page. */
  readonly page?: () => string | Promise<string>
  /**
   * Streams a backup, or returns `undefined` while the node is not up to date. Absent: there is no /backup.
   */
  readonly backup?: () => BackupStream | Promise<BackupStream>
  /** Absent: there is no DELETE /drill. */
  readonly endDrill?: () => Promise<void>
  /** Where /logs searches. Absent: there is no /logs. */
  readonly logFolder?: string
  /** A connection is closed if the client reads nothing of a text or backup response for this long. */
  readonly unreadMs?: { readonly text: number; readonly copy: number }
}

export interface Health {
  readonly url: string
  close(): void
}

/** The health port could not be listened on. */
export class HealthPortError extends Error {
  readonly code = 'health_port'
  readonly retryable = false
}

/** Resolves with undefined where no port is configured. Rejects with HealthPortError. */
export async function openHealth(
  { healthHost: host, healthPort, healthNames }: HealthConfig,
  options: HealthOptions,
): Promise<Health | undefined> {
  if (healthPort === undefined) return undefined
  const names = new Set([host, 'localhost', ...healthNames].map((name) => name.toLowerCase()))
  const answering = new WeakSet<Socket>()
  const server = createServer(
    { headersTimeout: headersMsMax, requestTimeout: headersMsMax },
    (request, response) => {
      if (mayAnswer(answering, request, response)) serve({ ...options, names }, request, response)
    },
  )
  server.maxConnections = connectionsMax
  makeWay(server)
  await new Promise<void>((resolve, reject) => {
    server.once('error', (cause) =>
      reject(new HealthPortError(`cannot listen on ${host}:${healthPort}: ${cause.message}`, { cause })),
    )
    server.listen(healthPort, host, resolve)
  })
  const { port } = server.address() as AddressInfo
  return {
    url: `http://${host.includes(':') ? `[${host}]` : host}:${port}`,
    close() {
      server.close()
      server.closeAllConnections()
    },
  }
}

/** Limits on idle connections. Beyond them, the connection that has been idle longest is closed. */
const idleLimits = { inAllMax: 256, perAddressMax: 64 }
/** The limit on all connections, idle or not. */
const connectionsMax = 1_024
const headersMsMax = 5_000
/** A client that downloads a backup may have a slow disk. */
const unreadMsDefault = { text: 5_000, copy: 60_000 }
const methods = 'GET, HEAD, OPTIONS'

/**
 * Evicts idle connections, so that they cannot lock others out. A connection does not count as idle while it
 * is being served, and starts afresh after its response.
 */
function makeWay(server: Server): void {
  const waiting = new Newcomers(idleLimits)
  const leaving = new WeakMap<Socket, () => void>()
  const wait = (socket: Socket): void => {
    leaving.get(socket)?.()
    const remote = `${socket.remoteAddress}:${socket.remotePort}`
    if (!socket.destroyed)
      leaving.set(
        socket,
        waiting.add(remote, () => socket.destroy()),
      )
  }
  server.on('connection', (socket: Socket) => {
    wait(socket)
    socket.once('close', () => leaving.get(socket)?.())
  })
  server.prependListener('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
    leaving.get(socket)?.()
    response.once('finish', () => wait(socket))
  })
}

/**
 * Closes a connection that sends another request before its response is finished. Otherwise a client that
 * pipelines without reading would make the server buffer every response.
 */
function mayAnswer(
  answering: WeakSet<Socket>,
  { socket }: IncomingMessage,
  response: ServerResponse,
): boolean {
  if (answering.has(socket)) socket.destroy()
  if (socket.destroyed) return false
  answering.add(socket)
  response.once('finish', () => answering.delete(socket))
  return true
}

/** The same headers as on the server's pages (server/engine/pages/pages.ts). */
const securityHeaders = {
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
} as const

interface Answer {
  readonly status: number
  readonly type?: string
  readonly body: string | AsyncIterable<Uint8Array>
  readonly headers?: Readonly<Record<string, string>>
}

type Serving = HealthOptions & { readonly names: ReadonlySet<string> }

const json = (status: number, body: object): Answer => ({ status, body: JSON.stringify(body) })

function serve(options: Serving, request: IncomingMessage, response: ServerResponse): void {
  const { copy, text } = options.unreadMs ?? unreadMsDefault
  const reply = (answer: Answer): void => {
    response.setTimeout(typeof answer.body === 'string' ? text : copy)
    send(answer, response)
  }
  answerTo(options, request).then(reply, () => reply(json(500, { code: 'internal' })))
}

async function answerTo(options: Serving, request: IncomingMessage): Promise<Answer> {
  const { metrics, isReady } = options
  const { method = '', url = '' } = request
  // Proxies' health checks may use HEAD or OPTIONS, send an absolute URL, or add a query.
  const path = url.replace(/^https?:\/\/[^/?]*/i, '').replace(/\?.*$/s, '')
  if (method === 'OPTIONS') return { status: 204, body: '', headers: { allow: methods } }
  const endDrill = method === 'DELETE' && path === '/drill' ? options.endDrill : undefined
  if (!['GET', 'HEAD'].includes(method) && endDrill === undefined)
    return { ...json(405, { code: 'method_not_allowed' }), headers: { allow: methods } }
  if (path === '/up' || path === '/livez') return json(200, { status: 'alive' })
  if (path === '/readyz')
    return isReady() ? json(200, { status: 'ready' }) : json(503, { code: 'unavailable' })
  if (!isNamed(options.names, request.headers.host)) {
    const detail =
      'this host name is not allowed: use the IP address, or add the name to MARTILLO_HEALTH_NAMES'
    return json(421, { code: 'host_unknown', detail })
  }
  if (path === '/metrics') return { status: 200, type: metrics.contentType, body: await metrics.text() }
  const refusal = refusalOf(options.tokens(), request.headers.authorization)
  if (refusal !== undefined) return refusal
  if (endDrill === undefined) return await privateAnswer(options, path, url)
  await endDrill()
  return json(200, { drill: 'ended' })
}

/** Serves the routes that require the health token. */
async function privateAnswer(
  { backup, logFolder, page, status }: Serving,
  path: string,
  url: string,
): Promise<Answer> {
  if (path === '/logs' && logFolder !== undefined) {
    const filter = logFilter.safeParse(
      jsonOf(new URL(url, 'http://localhost').searchParams.get('filter') ?? ''),
    )
    if (filter.success) return json(200, await searchFolder(logFolder, filter.data))
    return json(400, { code: 'field_invalid', detail: 'filter must be JSON, such as {"limit":100}' })
  }
  if (path === '/status') return json(200, (await status()) as object)
  if (path === '/' && page !== undefined) return pageAnswer(await page())
  if (path === '/backup' && backup !== undefined) {
    const copy = await backup()
    if (copy === undefined)
      return json(503, { code: 'unavailable', detail: 'this node has not caught up with a leader' })
    return { status: 200, type: 'application/octet-stream', body: copy }
  }
  return json(404, { code: 'not_found' })
}

/** Allows only known host names and IP addresses, which prevents DNS rebinding. */
function isNamed(names: ReadonlySet<string>, header = ''): boolean {
  const host = hostIn(header)
  return isIP(host) !== 0 || names.has(host)
}

/** Returns an error response, or `undefined` if the token is valid. */
function refusalOf(tokens: readonly string[], authorization = ''): Answer | undefined {
  if (tokens.length === 0) {
    const detail =
      'no health token is configured: set MARTILLO_CLUSTER_SECRET_FILE (`martillo cluster-secret --file ' +
      'PATH` creates the file) or MARTILLO_HEALTH_TOKEN'
    return json(403, { code: 'role_missing', detail })
  }
  const shown = tokenOf(authorization)
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest()
  const matches = tokens.filter((token) => timingSafeEqual(digest(token), digest(shown)))
  if (matches.length > 0) return undefined
  const code = authorization === '' ? 'token_missing' : 'token_invalid'
  const detail = 'the health token is required: `martillo health-token` prints it'
  const headers = { 'www-authenticate': 'Basic realm="martillo health token as password", charset="UTF-8"' }
  return { ...json(401, { code, detail }), headers }
}

function tokenOf(authorization: string): string {
  const [, scheme = '', credentials = ''] = /^(\S+) +(\S+)$/.exec(authorization) ?? []
  if (scheme.toLowerCase() === 'bearer') return credentials
  if (scheme.toLowerCase() !== 'basic') return ''
  return Buffer.from(credentials, 'base64')
    .toString('utf8')
    .replace(/^[^:]*:/, '')
}

/** Serves the page with a Content Security Policy that allows only its own inline style. */
function pageAnswer(html: string): Answer {
  const [, style = ''] = /<style>([\s\S]*?)<\/style>/.exec(html) ?? []
  const hash = createHash('sha256').update(style).digest('base64')
  const policy = `default-src 'none'; style-src 'sha256-${hash}'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`
  return {
    status: 200,
    type: 'text/html; charset=utf-8',
    body: html,
    headers: { 'content-security-policy': policy },
  }
}

function send({ status, type = 'application/json', body, headers }: Answer, response: ServerResponse): void {
  response.writeHead(status, { ...securityHeaders, 'content-type': type, ...headers })
  if (typeof body === 'string') {
    response.end(body)
    return
  }
  // A reader detects a truncated backup by its missing end record.
  pipeline(Readable.from(body), response).catch(() => response.destroy())
}
