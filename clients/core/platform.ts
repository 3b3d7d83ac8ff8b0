/**
 * Connects the client to the standard globals of browsers, Node, Deno and Bun.
 *
 * Globals are read only when they are needed, so the module also loads on platforms that lack some of them.
 * Source: WinterTC minimum common API.
 */

import { Demand } from './connection/demand.ts'
import { explainFailedAttempts } from './connection/failed-attempts.ts'
import type { TokenSource } from './connection/tokens.ts'
import { type WebSocketClass, webSocketTransport } from './connection/websocket-transport.ts'
import { ClientError, ProblemError } from './errors.ts'
import { Failover } from './http/failover.ts'
import { HouseHttp } from './http/http.ts'
import type { HouseHttpOptions } from './http/http-requester.ts'
import { LiveStore } from './live/live-store.ts'
import { httpFallback } from './polling/polling.ts'
import type { Clock, Fetch, NewId, RandomBytes, Transport } from './ports.ts'
import { Session } from './session.ts'
import type { SessionOptions } from './session-types.ts'

/** The globals that the client uses. */
interface Globals {
  readonly WebSocket?: WebSocketClass
  readonly document?: unknown
  readonly crypto?: { getRandomValues?(bytes: Uint8Array): Uint8Array }
  readonly console: { warn(message: string): void }
  readonly performance: { now(): number }
  readonly fetch: (url: string, request: object) => ReturnType<Fetch>
  setTimeout(fire: () => void, delayMs: number): unknown
  clearTimeout(timer: unknown): void
}

const globals = globalThis as unknown as Globals

export const platformClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => globals.performance.now(),
  setTimer(delayMs, fire) {
    const timer = globals.setTimeout(fire, delayMs)
    return () => globals.clearTimeout(timer)
  },
}

/** `Math.random` cannot stand in, because these bytes hide sealed bids and make keys that nobody may guess. */
export const randomBytes: RandomBytes = (count) => {
  if (globals.crypto?.getRandomValues === undefined)
    throw new Error(
      'this platform has no crypto.getRandomValues: in React Native, import react-native-get-random-values first',
    )
  return globals.crypto.getRandomValues(new Uint8Array(count))
}

/**
 * Creates a version 4 UUID (122 random bits), a format that the server recognises as random.
 * `crypto.randomUUID` is not used, because pages served without TLS do not have it.
 */
export const newId: NewId = () => {
  const bytes = randomBytes(16)
  bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40
  bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80
  const digits = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

const platformFetch: Fetch = (url, request) => globals.fetch(url, { ...request, credentials: 'omit' })

/**
 * A framework such as Next.js keeps responses whatever their headers say. A browser obeys the headers, so it keeps its
 * cache for the responses that never change.
 */
const uncachedFetch: Fetch = (url, request) => {
  const uncached = { ...request, cache: 'no-store' }
  return platformFetch(url, globals.document === undefined ? uncached : request)
}

/**
 * Creates a transport from the given WebSocket class, or the global one. Throws `ClientError` if there is
 * neither.
 */
export function platformTransport(given = globals.WebSocket): Transport {
  if (given === undefined)
    throw new ClientError(
      'unreachable',
      'this platform has no WebSocket: pass a WebSocket class, such as the one from the ws package',
    )
  return webSocketTransport(given, platformClock)
}

export const platform = { clock: platformClock, random: Math.random, newId, fetch: platformFetch }

export interface ConnectHttpOptions {
  /** Other servers of the same deployment, in addition to those that the server announces. */
  readonly otherUrls?: readonly string[]
  /** Called when no leader has confirmed an HTTP response, which may therefore be out of date. */
  readonly onPossiblyStale?: () => void
  /** Gets the dotted paths of the fields of a write that the server did not know. Default: `console.warn`, once for each. */
  readonly onIgnoredFields?: (paths: readonly string[]) => void
}

export interface ConnectOptions
  extends ConnectHttpOptions,
    Partial<
      Omit<
        SessionOptions,
        'clock' | 'Demand' | 'explainRetry' | 'newId' | 'random' | 'token' | 'transport' | 'url'
      >
    > {
  /**
   * A token, or a function that returns or fetches one, as in `SessionOptions`. Without a token, the client can only
   * watch.
   */
  readonly token?: string | TokenSource
  /**
   * Connects only while somebody subscribes, waits in `opened` or bids, and for a second afterwards. A component can then
   * create the session while it renders, and need not close it. Default: false.
   */
  readonly lazy?: boolean
  /** Default: the platform's, or on Node the one from the `ws` package. */
  readonly WebSocket?: WebSocketClass
}

export interface Connected {
  /**
   * For bids, watches and streams. Unless it is `lazy`, it connects immediately and keeps reconnecting until `close` is called.
   */
  readonly session: Session
  /** All other requests. They go to the session's server. */
  readonly http: HouseHttp
  /** Keeps any read up to date. A write through `http` returns once the store shows its effect. */
  readonly live: LiveStore
}

function commonOptions(url: string, token: ConnectOptions['token']) {
  const given = typeof token === 'string' ? () => token : token
  return { ...platform, fetch: uncachedFetch, url, ...(given === undefined ? {} : { token: given }) }
}

/** The server accepts unknown fields, so a misspelled `reserve` would otherwise list a lot without one, unnoticed. */
function createFieldWarning(): (paths: readonly string[]) => void {
  const reported = new Set<string>()
  return (paths) => {
    const added = paths.filter((path) => !reported.has(path))
    for (const path of added) reported.add(path)
    if (added.length > 0)
      globals.console.warn(
        `martillo: the server ignored unknown fields: ${added.join(', ')}. Check their spelling.`,
      )
  }
}

function chooseWarnings({ onIgnoredFields = createFieldWarning(), onPossiblyStale }: ConnectHttpOptions) {
  return { onIgnoredFields, ...(onPossiblyStale && { onPossiblyStale }) }
}

async function explainRefusal(url: string, token: string | undefined): Promise<string | undefined> {
  const http = new HouseHttp({ ...commonOptions(url, token), timeoutMs: 2_000, repeatsMax: 0 })
  const outcome = await http.get('/readyz').catch((error: unknown) => error)
  return outcome instanceof ProblemError && outcome.code === 'token_invalid'
    ? outcome.problem.detail
    : undefined
}

/** A host without a scheme would look like a server that is down. A path is allowed, because a page resolves it. */
function checkScheme(url: string): void {
  if (/^[\w-]+[.:]\w/.test(url)) throw new TypeError("a server's URL must begin with http:// or https://")
}

/** Creates a session and an HTTP client for the server at a URL such as `https://auctions.example`. */
export function connect(url: string, { token, WebSocket, ...options }: ConnectOptions = {}): Connected {
  checkScheme(url)
  const common = commonOptions(url, token)
  // A server that only renders a component needs no WebSocket.
  const transport: Transport = options.lazy
    ? { open: (...socket) => platformTransport(WebSocket).open(...socket) }
    : platformTransport(WebSocket)

  const session = new Session({
    fallback: httpFallback({ ...platform, fetch: uncachedFetch }),
    batches: true,
    explainRefusal,
    ...options,
    ...common,
    ...(options.lazy && { Demand }),
    ...explainFailedAttempts(transport),
  })
  const live = new LiveStore({
    ...common,
    session,
    onListenerError: options.onListenerError,
    ...chooseWarnings(options),
  })
  return { session, http: live.http, live }
}

/**
 * Creates only an HTTP client. It needs no WebSocket, and there is nothing to close. If its server fails, it moves to another
 * of the same deployment.
 */
export function connectHttp(
  url: string,
  token?: ConnectOptions['token'],
  options: ConnectHttpOptions & Pick<HouseHttpOptions, 'repeatsMax' | 'unreachableRepeatsMax'> = {},
): HouseHttp {
  checkScheme(url)
  const failover = new Failover({ ...platform, fetch: uncachedFetch, url, otherUrls: options.otherUrls })
  return new HouseHttp({ ...options, ...commonOptions(url, token), failover, ...chooseWarnings(options) })
}
