/**
 * Lets the upload of a picture outlast its connection. A picture is named by its bytes, so it is safe to send again.
 *
 * A client cannot tell a slow upload from a dead one. So a doubt starts a copy beside the original, and the first response
 * counts.
 * Source: docs/internals/spec.md PICTURE7.
 */
import { toHttpBase } from '../connection/addresses.ts'
import { Backoff, defaultBackoff } from '../connection/backoff.ts'
import { slowBytesPerMs } from '../connection/pending-requests.ts'
import type { Clock, Fetch, HttpRequest, HttpResponse, Random } from '../ports.ts'
import type { Session } from '../session.ts'
import { wasClosed } from './fetch-errors.ts'
import { findKeptPool, leavePool, takeNewPool, withDispatcher } from './node-connections.ts'

/** An upload is doubted when it takes this much longer than on the slowest line. */
const graceMs = 60_000
/** More attempts in flight would leave a slow line too little for each. */
const attemptsMax = 3
/**
 * Each retry costs some patience, and the requester's usual retries begin with new patience. Together they outlast a dead
 * upload that holds its sender's budget until the server's body timeout. A server that refuses an upload also closes the
 * connection, which often hides its response.
 */
const patienceMax = 40
const costs = { overloaded: 1, interrupted: 5 }
const retryBackoff = { ...defaultBackoff, topMs: 5_000 }
/** A browser keeps this many connections to one server. */
const idleConnectionsMax = 6
const probeMs = 3_000

/** A part of the requester's options. */
interface UploadOptions {
  readonly session?: Pick<Session, 'on' | 'url'> & Partial<Pick<Session, 'state'>>
  readonly fetch: Fetch
  readonly clock: Clock
  readonly random: Random
  readonly repeatsMax?: number
}

interface Aborter {
  readonly signal: { addEventListener(type: 'abort', listener: () => void): void }
  abort(): void
}

/** A standard global, which the types of the language alone do not have. */
declare const AbortController: new () => Aborter

type Outcome = { response?: HttpResponse; error?: unknown; cost?: number }

/** Does the work of `fetch` for one upload to the server at `base`, or to the session's current one. */
export async function sendUpload(
  options: UploadOptions,
  base: string,
  request: HttpRequest,
): Promise<HttpResponse> {
  const { clock, random, session } = options
  const backoff = new Backoff(retryBackoff, random)
  const firstPool = findKeptPool(base)
  let patience = options.repeatsMax === 0 ? 0 : patienceMax
  /** Oldest first. */
  let attempts: Aborter[] = []
  let cancelNext: (() => void) | undefined
  let finish: (outcome: Outcome) => void

  function startAfter(ms: number): void {
    cancelNext?.()
    cancelNext = clock.setTimer(ms, startAgain)
  }

  function startAgain(): void {
    void start(takeNewPool(base))
  }

  function end(attempt: Aborter): void {
    attempts = attempts.filter((other) => other !== attempt)
    attempt.abort()
  }

  async function start(pool: number): Promise<void> {
    // The oldest stays, because it is the furthest along if it still moves.
    if (attempts.length === attemptsMax) end(attempts[1] as Aborter)
    const attempt = new AbortController()
    attempts.push(attempt)
    startAfter(graceMs + (request.body as Uint8Array).length / slowBytesPerMs)

    const abortable = withDispatcher({ ...request, signal: attempt.signal } as HttpRequest, pool)
    const outcome = await sendOnce(options, base, abortable)
    if (!attempts.includes(attempt)) return
    const isNewest = attempt === attempts[attempts.length - 1]
    end(attempt)

    const { cost, response } = outcome
    if (response) leavePool(base, firstPool, pool)
    if (cost && isNewest && patience >= cost) {
      patience -= cost
      startAfter(backoff.next())
    } else if (attempts.length === 0 || (!cost && response && response.status < 429)) finish(outcome)
    // The other attempts may all be dead, and a failure of the network passes.
    else if (isNewest) startAfter(graceMs / 4)
  }

  const unlisten = session?.on('state', ({ name }) => name === 'open' && startAgain())
  const { error, response } = await new Promise<Outcome>((resolve) => {
    const { signal } = request as HttpRequest & Aborter
    finish = resolve
    signal.addEventListener('abort', () => resolve({}))
    void start(firstPool)
  })

  unlisten?.()
  cancelNext?.()
  attempts.forEach(end)
  if (response === undefined) throw error
  return response
}

/** Never rejects. An outcome has a `cost` if it is worth a retry. */
async function sendOnce(options: UploadOptions, base: string, request: HttpRequest): Promise<Outcome> {
  const { fetch, session } = options
  const current = toHttpBase(session?.url ?? base)
  try {
    if (session) await closeDeadConnections(options, session, current)
    const received = await fetch(`${current}/pictures`, request)
    const { headers, status } = received
    const text = await received.text()

    const response = { status, headers, text: async () => text }
    if (status === 408) return { response, cost: costs.interrupted }
    return { response, cost: text.includes('"overloaded"') ? costs.overloaded : 0 }
  } catch (error) {
    return { error, cost: wasClosed(error) ? costs.interrupted : 0 }
  }
}

/** By session: its state when the idle connections were last tried, and the end of that. */
const probes = new WeakMap<object, { readonly state: unknown; readonly done: Promise<unknown> }>()

/**
 * When a session has lost its connection, the idle HTTP connections are probably dead too, and an upload would wait on one.
 * Each small request here takes one of them, and closes it unless it responds. Never rejects.
 */
async function closeDeadConnections(
  { clock, fetch }: UploadOptions,
  session: { readonly state?: unknown },
  base: string,
): Promise<void> {
  // The URLs differ, because a browser's cache holds back equal requests.
  const probe = (_: unknown, index: number): Promise<unknown> =>
    new Promise((resolve) => {
      const aborter = new AbortController()
      const cancel = clock.setTimer(probeMs, () => resolve(aborter.abort()))
      const request = { method: 'GET', headers: {}, signal: aborter.signal }
      void fetch(`${base}/readyz?${index}`, withDispatcher(request, findKeptPool(base)))
        .then((response) => response.text())
        .then(resolve, resolve)
        .then(cancel)
    })

  const { state } = session
  if (probes.get(session)?.state !== state)
    probes.set(session, { state, done: Promise.all(Array.from({ length: idleConnectionsMax }, probe)) })
  await probes.get(session)?.done
}
