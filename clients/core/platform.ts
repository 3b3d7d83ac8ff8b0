/**
 * The client on the standard globals of browsers, Node, Deno and Bun.
 *
 * Invariant: nothing is read from the globals before it is needed, so that the module loads everywhere; ids have 122 random bits.
 * Source: WinterTC minimum common API.
 */
import { ClientError } from './errors.ts'
import { HouseHttp } from './http.ts'
import type { Clock, Fetch, NewId, RandomBytes, Transport } from './ports.ts'
import { Session } from './session.ts'
import type { SessionOptions } from './session-types.ts'
import { type WebSocketClass, webSocketTransport } from './websocket-transport.ts'

/** Of the globals, what the client uses. */
interface Globals {
  readonly WebSocket?: WebSocketClass
  readonly crypto: { getRandomValues(bytes: Uint8Array): Uint8Array }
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

export const randomBytes: RandomBytes = (count) => globals.crypto.getRandomValues(new Uint8Array(count))

/** A UUID of version 4: the house takes it for random by its form. `randomUUID` is not there on a page without TLS. */
export const newId: NewId = () => {
  const bytes = randomBytes(16)
  bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40
  bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80
  const digits = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

const platformFetch: Fetch = (url, request) => globals.fetch(url, { ...request, credentials: 'omit' })

/** Over the global WebSocket unless another class is given. Throws `ClientError` where there is none. */
export function platformTransport(given = globals.WebSocket): Transport {
  if (given === undefined)
    throw new ClientError(
      'unreachable',
      'this platform has no WebSocket: pass a WebSocket class, such as the one from the ws package',
    )
  return webSocketTransport(given, platformClock)
}

const platform = { clock: platformClock, random: Math.random, newId, fetch: platformFetch }

export interface ConnectOptions
  extends Partial<Omit<SessionOptions, 'clock' | 'newId' | 'random' | 'token' | 'transport' | 'url'>> {
  /** A token, or where it is to be had at each connection; absent: the client only watches. */
  readonly token?: string | (() => string | undefined)
  /** Node 20 has none of its own: the class of the package `ws`. */
  readonly WebSocket?: WebSocketClass
}

export interface Connected {
  /** Bids, watches, streams: opens at once, and stays open until `close`. */
  readonly session: Session
  /** All other requests. */
  readonly http: HouseHttp
}

/** Opens a session with the house at an address as `https://auctions.example`. */
export function connect(url: string, { token, WebSocket, ...options }: ConnectOptions = {}): Connected {
  const given = typeof token === 'string' ? () => token : token
  const common = { ...platform, url, ...(given === undefined ? {} : { token: given }) }
  return {
    session: new Session({ ...options, ...common, transport: platformTransport(WebSocket) }),
    http: new HouseHttp(common),
  }
}
