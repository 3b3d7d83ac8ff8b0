/**
 * Chooses the connections of requests on Node, whose `fetch` takes a dispatcher. Other platforms choose by themselves.
 *
 * A connection can die without a word, and the idle ones beside it usually die with it. Over HTTP/2, every retry would
 * share the dead connection. So all requests use HTTP/1.1, and an attempt after silence takes a new connection.
 * Silence may only mean a slow line, so later requests leave the kept connections only if the silent attempt fails or loses.
 * Each request still goes through the process's dispatcher, so its proxy and its certificates apply.
 * Source: docs/internals/spec.md CLIENT82.
 */
import type { HttpRequest } from '../ports.ts'

interface Dispatcher {
  /** Tells `fetch` to pass a body in the form that undici's `MockAgent` can match. */
  readonly isMockActive?: boolean | undefined
  dispatch(request: { readonly origin: string }, handler: object): boolean
}

/** By a server's base URL, the pool that its requests use. A server that is not listed uses pool 0. */
const keptPools = new Map<string, number>()
/** The pools are used round-robin. An unused one closes its connections within seconds, and a burst of copies must not return to it sooner. */
const poolCount = 256
let newestPool = 0

export const findKeptPool = (base: string): number => keptPools.get(base) ?? 0

/** Returns a pool for an attempt that needs a new connection. Other requests stay where they are. */
export function takeNewPool(base: string): number {
  newestPool = (newestPool + 1) % poolCount
  return newestPool === findKeptPool(base) ? takeNewPool(base) : newestPool
}

/**
 * Call when an attempt in the pool `failed` has failed, or has lost to a copy in the pool `next`. Requests in flight go on,
 * and requests that fail together leave their pool only once.
 */
export function leavePool(base: string, failed: number, next?: number): void {
  if (failed === findKeptPool(base)) keptPools.set(base, next ?? takeNewPool(base))
}

/** Undici cannot be asked for a new connection. But it has a pool for each spelling of an origin, such as a port with zeros. */
function spellOrigin(origin: string, pool: number): string {
  if (pool === 0) return origin
  const [, host = origin, port = origin.startsWith('https') ? 443 : 80] = /(.*):(\d+)$/.exec(origin) ?? []
  return `${host}:${'0'.repeat(pool)}${port}`
}

const findDispatcher = (version: number): Dispatcher | undefined =>
  Reflect.get(globalThis, Symbol.for(`undici.globalDispatcher.${version}`))

/** Returns the request with the option that makes Node's `fetch` use the given pool. */
export function withDispatcher(request: HttpRequest, pool: number): HttpRequest {
  // Node creates its dispatcher when a part of `fetch` is first used.
  Reflect.get(globalThis, 'Response')
  const legacy = findDispatcher(1)
  if (legacy === undefined) return request

  const current = findDispatcher(2) ?? legacy
  const { isMockActive } = current
  const dispatcher: Dispatcher = {
    isMockActive,
    dispatch(sent, handler) {
      const origin = isMockActive ? sent.origin : spellOrigin(sent.origin, pool)
      // Node gives up when no response has begun after five minutes, even during an upload. The callers have their own limits.
      const options = { ...sent, origin, allowH2: false, headersTimeout: 0 }
      // Version 8 of undici has a second kind of handler, and a second global dispatcher for it.
      return ('onRequestStart' in handler ? current : legacy).dispatch(options, handler)
    },
  }
  return { ...request, dispatcher } as HttpRequest
}
