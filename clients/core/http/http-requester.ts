/**
 * Sends HTTP requests to a server, and retries them.
 *
 * A write keeps the same Idempotency-Key across retries, so it takes effect once, and its error carries that key. A write
 * whose response is lost is sent again a few times, and so is any request after status 429 or 503, honouring Retry-After.
 * A read whose connection was closed under it is sent once more.
 * A bid or a trader's request without a response after two seconds is sent once more, beside the first attempt.
 * On Node, each attempt after silence has a new connection.
 * The upload of a picture has further rules, in upload.ts.
 * With a `Failover`, retries go to another server if this one has failed.
 * An error response throws `ProblemError`, and a missing or unreadable response throws `ClientError`.
 * Source: docs/internals/spec.md CLIENT14, CLIENT50, CLIENT82.
 */

import { staleHeader } from '../../../protocol/http/consistency.ts'
import { ignoredFieldsHeader, readIgnoredFields } from '../../../protocol/http/ignored-fields.ts'
import type { Problem } from '../../../protocol/http/problems.ts'
import { otherUrlsHeader, parseOtherUrls } from '../../../protocol/http/server-status.ts'
import { unkeyedWrites } from '../../../protocol/http/unkeyed-writes.ts'
import type { RequestId } from '../../../protocol/ids.ts'
import { answerDepthMax } from '../../../protocol/limits.ts'
import { readJson } from '../../../protocol/socket/json.ts'
import { toHttpBase } from '../connection/addresses.ts'
import { Backoff, defaultBackoff } from '../connection/backoff.ts'
import { overdueMs, slowBytesPerMs } from '../connection/pending-requests.ts'
import { type TokenSource, Tokens } from '../connection/tokens.ts'
import { ClientError, ProblemError } from '../errors.ts'
import { omitRequestKeys } from '../exchange/merged-requests.ts'
import { Opaque } from '../opaque.ts'
import type { Clock, Fetch, HttpRequest, HttpResponse, NewId, Random } from '../ports.ts'
import type { Session } from '../session.ts'
import type { Failover } from './failover.ts'
import { wasClosed, wasNeverSent } from './fetch-errors.ts'
import { findKeptPool, leavePool, takeNewPool, withDispatcher } from './node-connections.ts'
import { sendUpload } from './upload.ts'

export interface HouseHttpOptions {
  /** The server's base URL, such as `http://127.0.0.1:8080`. */
  readonly url: string
  /** Requests go to the server that this session is connected to, and move with it. */
  readonly session?: Pick<Session, 'on' | 'otherUrls' | 'url'> & Partial<Pick<Session, 'state'>>
  /** Chooses among a deployment's servers. Use it where there is no `session`, as `connectHttp` does. */
  readonly failover?: Failover | undefined
  /** The token of an asynchronous function is kept until the server refuses it. */
  readonly token?: TokenSource
  readonly fetch: Fetch
  readonly clock: Clock
  readonly random: Random
  readonly newId: NewId
  /** The maximum number of retries after status 429 or 503. Default: 5. */
  readonly repeatsMax?: number
  /** The maximum number of retries when no response arrives, for example during a restart. Default: 3 for a write that its key protects and for a read that `failover` can send elsewhere, 1 for a read whose connection was closed, else 0. */
  readonly unreachableRepeatsMax?: number
  /** The time limit of each attempt, including the response's body. Default: 30 seconds, or 10 minutes for a download and 40 for an upload. An order also waits at most this long for its turn. */
  readonly timeoutMs?: number
  /** Treats reads like bids: one without a response after two seconds is sent once more. */
  readonly isUrgent?: boolean
  /** Called when the server did not know some fields of a write, with their dotted paths. */
  readonly onIgnoredFields?: (paths: readonly string[]) => void
  /** Called when no leader has confirmed a response, which may therefore be out of date. */
  readonly onPossiblyStale?: () => void
  /** Serves the GET requests for JSON in place of the network. `LiveStore` passes it. */
  readonly get?: (path: string) => Promise<unknown>
  /** Sees each write of JSON before it is sent, and stops it by throwing. */
  readonly beforeWrite?: ((path: string, body: unknown) => void) | undefined
  /** A write that the server has accepted, or refused as a conflict, returns only after this. `LiveStore` passes it. */
  readonly afterWrite?: () => Promise<void>
}

const repeatsMaxDefault = 5
const resendsMaxDefault = 3
export const timeoutMsDefault = 30_000
const downloadTimeoutMsDefault = 600_000
/** Longer than the server waits for an upload that keeps moving. */
const uploadTimeoutMsDefault = 2_400_000
const retryAfterMsDefault = 500
const retryAfterMsMax = 10_000
/** A request that accepts any media type gets its response as bytes. */
const anyType = '*/*'
const json = 'application/json'
const bidPaths = /^\/(bids|auctions\/[^/]+\/(buy-now|(withdraw|commit|reveal)-bid))$/
/** The requests that a trading session's queue waits for. Each would hold up a cancellation behind it. */
const tradingPaths = /^\/(orders(\/(replace|cancel|cancel-all|batch))?|accounts\/[^/]+\?limit=1)$/

const malformedToken: Problem = {
  type: '/problems/token_invalid',
  title: 'The token is not valid',
  status: 401,
  code: 'token_invalid',
}

export function queryText(query: object): string {
  const parts = Object.entries(query)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`)
  return parts.length === 0 ? '' : `?${parts.join('&')}`
}

function isProblem(value: unknown): value is Problem {
  const candidate = value as Partial<Problem> | null
  return typeof candidate?.code === 'string' && typeof candidate.title === 'string'
}

export interface SendOptions {
  /** Further request headers, such as `If-Match`. */
  readonly headers?: Readonly<Record<string, string>>
  /** A 429 is reported instead of retried, for a rate limit that lasts minutes. */
  readonly reportsLimit?: true
  /** `overloaded` is reported instead of retried, for a batch that can be made smaller. */
  readonly reportsOverload?: true
  /** Sends no token. */
  readonly isAnonymous?: true
  /** Called when an attempt at a write may have taken effect without its response, so that a retry can find its own work. It stops the retries by throwing. */
  readonly onDoubt?: () => void
  /** Called just before each attempt at a write, which it stops by throwing. */
  readonly onAttempt?: () => void
}

interface Content extends SendOptions {
  readonly body: NonNullable<HttpRequest['body']>
  readonly type?: string
  /** Default: a new key. */
  readonly key?: RequestId | undefined
}

interface Received {
  readonly response: HttpResponse
  readonly text: string
  readonly file?: ArrayBuffer | undefined
}

/** A standard global, which the types of the language alone do not have. */
declare const AbortController: new () => { readonly signal: unknown; abort(): void }

export class HttpRequester extends Opaque {
  readonly #options: HouseHttpOptions
  readonly #tokens: Tokens
  /** The end of the latest copy of an overdue request. Copies go one at a time, which cannot add much to an overload. */
  #lastCopy: Promise<unknown> = Promise.resolve()

  constructor(options: HouseHttpOptions) {
    super()
    this.#options = options
    this.#tokens = new Tokens(options.token, options.clock)
  }

  get #base(): string {
    const { failover, session, url } = this.#options
    return toHttpBase((session ?? failover)?.url ?? url)
  }

  /** Calls any GET route that returns JSON. */
  get<Answer>(path: string, query: object = {}): Promise<Answer> {
    return this.call('GET', path + queryText(query))
  }

  /** Calls any GET route that returns text, such as a receipt or a checkpoint. */
  async text(path: string, query: object = {}): Promise<string> {
    return (await this.exchange('GET', path + queryText(query))).text
  }

  /** Calls any GET route that returns a file, such as a PDF or a workbook. */
  async bytes(
    path: string,
    query: object = {},
    onHeaders?: (headers: HttpResponse['headers']) => void,
  ): Promise<Uint8Array<ArrayBuffer>> {
    const { file, response } = await this.exchange('GET', path + queryText(query), undefined, anyType)
    if (file === undefined) throw new ClientError('unexpected_answer', 'the response is not a file')
    onHeaders?.(response.headers)
    return new Uint8Array(file)
  }

  /** Calls any operation that changes something. Retries use the same idempotency key, so the change counts once. */
  async send<Answer>(
    method: 'POST' | 'PATCH' | 'PUT' | 'DELETE',
    path: string,
    body: unknown = {},
    key?: RequestId,
    options?: SendOptions,
  ): Promise<Answer> {
    this.#options.beforeWrite?.(path, body)
    return await this.call(method, path, { ...options, body: JSON.stringify(body), key })
  }

  /** Sends any request, and parses its response as JSON. */
  call<Answer>(method: string, path: string, content?: Content): Promise<Answer> {
    const { get } = this.#options
    if (get && method === 'GET') return get(path) as Promise<Answer>
    return this.#request(method, path, content, json, answerOf<Answer>)
  }

  /** Sends any request, and returns its successful response unparsed. */
  exchange(method: string, path: string, content?: Content, accept = json): Promise<Received> {
    return this.#request(method, path, content, accept, (received) => received)
  }

  async #request<Answer>(
    method: string,
    path: string,
    content: Content | undefined,
    accept: string,
    read: (received: Received) => Answer,
  ): Promise<Answer> {
    const given = content?.isAnonymous ? undefined : this.#tokens.read()
    const token = given instanceof Promise ? await this.#awaitToken(given) : given
    try {
      return await this.#requestAs(token, method, path, content, accept, read)
    } catch (error) {
      const isRefused = error instanceof ProblemError && error.code === 'token_invalid'
      if (!isRefused || !this.#tokens.forget(token)) throw error
      const renewed = await this.#awaitToken(this.#tokens.read())
      if (renewed === undefined || renewed === token) throw error
      // An earlier attempt, whose response was lost, may have taken effect before the token expired.
      const again = content && { ...content, key: error.idempotencyKey as RequestId | undefined }
      return await this.#requestAs(renewed, method, path, again, accept, read)
    }
  }

  /** Retries a failed fetch of the token a few times. Nothing has been sent when this rejects. */
  async #awaitToken(first: ReturnType<Tokens['read']>): Promise<string | undefined> {
    const backoff = new Backoff(defaultBackoff, this.#options.random)
    for (let failures = 0; ; failures += 1) {
      try {
        return await (failures === 0 ? first : this.#tokens.read())
      } catch (cause) {
        if (failures === resendsMaxDefault)
          throw new ClientError('unreachable', 'the token could not be fetched', { cause })
        await this.#wait(backoff.next())
      }
    }
  }

  async #requestAs<Answer>(
    token: string | undefined,
    method: string,
    path: string,
    content: Content | undefined,
    accept: string,
    read: (received: Received) => Answer,
  ): Promise<Answer> {
    // `fetch` would refuse the header, which looks the same as a network failure.
    if (/[^ -~]/.test(token?.trim() ?? '')) throw new ProblemError(malformedToken)
    const headers: Record<string, string> = { accept, ...content?.headers }
    if (token !== undefined) headers['authorization'] = `Bearer ${token}`
    if (content === undefined) return read(await this.#repeat(path, { method, headers }))
    const idempotencyKey = content.key ?? this.#options.newId()
    headers['content-type'] = content.type ?? json
    headers['idempotency-key'] = idempotencyKey
    try {
      const received = await this.#repeat(path, { method, headers, body: content.body }, content)
      // A picture changes no read until a later write names it.
      if (path !== '/pictures') await this.#options.afterWrite?.()
      return read(received)
    } catch (error) {
      // A conflict shows that the caller's data was out of date.
      if (error instanceof ProblemError && error.problem.status === 409) await this.#options.afterWrite?.()
      throw Object.assign(error as Error, { idempotencyKey })
    }
  }

  /** Sends a request until it succeeds or has no retries left. A write's retries carry the ms since its first attempt. */
  async #repeat(path: string, first: HttpRequest, write?: Content): Promise<Received> {
    const { clock, failover, random } = this.#options
    const mayResend = write ? !unkeyedWrites.test(path) : Boolean(failover?.otherUrls.length)
    let { repeatsMax = repeatsMaxDefault, unreachableRepeatsMax = mayResend ? resendsMaxDefault : 0 } =
      this.#options
    let mayReread = first.method === 'GET' && this.#options.unreachableRepeatsMax !== 0
    const backoff = new Backoff(defaultBackoff, random)
    const sentMs = clock.monotonicMs()

    for (let request = first; ; request = this.#withAge(first, sentMs)) {
      write?.onAttempt?.()
      const base = this.#base
      const pool = findKeptPool(base)
      let cause: unknown
      const received = await this.#ask(path, request, sentMs, write?.onDoubt).catch((error: unknown) => {
        // Next.js stops prerendering a page by throwing such an error from `fetch`, and must get it back unchanged.
        if (error instanceof Error && 'digest' in error) throw error
        cause = error
        leavePool(base, pool)
        return undefined
      })
      const isLost = received === undefined || isLostBehindProxy(received)
      if (isLost || mayHaveApplied(received)) write?.onDoubt?.()
      if (failover && (isLost || received.response.status === 503)) await failover.review(base)

      // A write that its key does not protect may still go elsewhere, once, if it never left.
      const isRerouted = request === first && base !== this.#base && wasNeverSent(cause)
      // A busy program does not notice that the server has closed an idle connection, until it uses it again.
      const isReread = mayReread && wasClosed(cause)
      if (isLost && (unreachableRepeatsMax > 0 || isRerouted || isReread)) {
        unreachableRepeatsMax -= 1
        mayReread = false
        await this.#wait(backoff.next())
        continue
      }
      if (received === undefined) throw new ClientError('unreachable', `no response from ${base}`, { cause })

      const { headers, status } = received.response
      this.#reportWarnings(headers, base)
      if (status >= 200 && status < 300) return received

      if (!asksForRetry(received, write) || repeatsMax <= 0) throw failureOf(received)
      repeatsMax -= 1
      await this.#pause(headers.get('retry-after'))
    }
  }

  #reportWarnings(headers: HttpResponse['headers'], base: string): void {
    const listed = headers.get(ignoredFieldsHeader)
    const ignored = listed ? omitRequestKeys(readIgnoredFields(listed)) : []
    if (ignored.length > 0) this.#options.onIgnoredFields?.(ignored)

    if (!headers.get(staleHeader)) return
    this.#options.onPossiblyStale?.()
    void this.#options.failover?.review(base)
  }

  #withAge(write: HttpRequest, sentMs: number): HttpRequest {
    if (write.body === undefined) return write
    const age = String(Math.max(1, Math.ceil(this.#options.clock.monotonicMs() - sentMs)))
    return { ...write, headers: { ...write.headers, 'idempotency-age': age } }
  }

  /**
   * Makes one attempt. Rejects if the whole response has not arrived within the time limit. If the server may have failed
   * meanwhile, a copy of the request races the original.
   */
  #ask(path: string, request: HttpRequest, sentMs: number, onCopy?: () => void): Promise<Received> {
    const wantsFile = request.headers['accept'] === anyType
    const hasFile = wantsFile || typeof request.body === 'object'
    const fileTimeoutMsDefault = wantsFile ? downloadTimeoutMsDefault : uploadTimeoutMsDefault
    const {
      clock,
      failover,
      fetch,
      session,
      timeoutMs = hasFile ? fileTimeoutMsDefault : timeoutMsDefault,
    } = this.#options
    const aborter = new AbortController()
    const receive = async (base: string, sent: HttpRequest, pool: number): Promise<Received> => {
      if (sent !== request) onCopy?.()
      const abortable = withDispatcher({ ...sent, signal: aborter.signal } as HttpRequest, pool)
      const response = await (path === '/pictures'
        ? sendUpload(this.#options, base, abortable)
        : fetch(base + path, abortable))
      const announced = failover && response.headers.get(otherUrlsHeader)
      if (announced) failover.learn(parseOtherUrls(announced), base)
      return wantsFile && response.status === 200
        ? { response, text: '', file: await response.arrayBuffer?.() }
        : { response, text: await response.text() }
    }

    const firstBase = this.#base
    const firstPool = findKeptPool(firstBase)
    const receiveAgain = async (base: string): Promise<Received> => {
      const pool = takeNewPool(base)
      const received = await receive(base, this.#withAge(request, sentMs), pool)
      // The original's response aborts the copy, so this copy has overtaken it.
      if (isDecision(received)) leavePool(firstBase, firstPool, base === firstBase ? pool : undefined)
      return received
    }

    const ends = [() => aborter.abort()]
    const attempt = new Promise<Received>((resolve, reject) => {
      // A copy that fails, or that finds its server busy, leaves the outcome to the original.
      const sendCopy = (base: string): Promise<unknown> =>
        receiveAgain(base).then(
          (received) => isDecision(received) && resolve(received),
          () => undefined,
        )
      // The original's server has failed its probe, so any outcome at the new one counts.
      const resendTo = (base: string): Promise<void> => receiveAgain(base).then(resolve, reject)

      ends.push(clock.setTimer(timeoutMs, () => reject(new Error('the request timed out'))))
      const isRepeatable = request.method === 'GET' || (!hasFile && !unkeyedWrites.test(path))
      if (session && isRepeatable) ends.push(session.on('moved', () => sendCopy(this.#base)))
      if (failover && (isRepeatable || hasFile)) ends.push(failover.on('moved', resendTo))
      if (failover) ends.push(clock.setTimer(overdueMs, () => failover.review(this.#base)))

      const isBid = request.method === 'GET' ? this.#options.isUrgent : bidPaths.test(path)
      if (isBid || tradingPaths.test(path)) ends.push(this.#copyWhenOverdue(request, isBid, sendCopy))
      receive(firstBase, request, firstPool).then(resolve, reject)
    })
    return attempt.finally(() => {
      for (const end of ends) end()
    })
  }

  /** The copy of a bid goes to another server, if one is known. Returns a function that cancels a copy that has not left. */
  #copyWhenOverdue(
    { body = '' }: HttpRequest,
    isBid: boolean | undefined,
    sendCopy: (base: string) => Promise<unknown>,
  ): () => void {
    const { clock, failover, session } = this.#options
    let isWanted = true

    const send = (): Promise<unknown> | undefined => {
      const otherUrl = isBid ? (session ?? failover)?.otherUrls[0] : undefined
      return isWanted ? sendCopy(toHttpBase(otherUrl ?? this.#base)) : undefined
    }
    // On a slow line, a large batch may still be leaving.
    const sendingSeconds = Math.floor(body.length / slowBytesPerMs / 1000)
    const cancelTimer = clock.setTimer(overdueMs + 1000 * sendingSeconds, () => {
      this.#lastCopy = this.#lastCopy.then(send)
    })

    return () => {
      isWanted = false
      cancelTimer()
    }
  }

  #pause(retryAfter: string | null): Promise<void> {
    const asked = retryAfter === null ? Number.NaN : Number(retryAfter) * 1000
    const ms = Number.isFinite(asked) ? Math.min(retryAfterMsMax, Math.max(0, asked)) : retryAfterMsDefault
    return this.#wait(Math.round(ms * (1 + this.#options.random() / 4)))
  }

  #wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.#options.clock.setTimer(ms, resolve)
    })
  }
}

export function answerOf<Answer>({ response, text }: Received): Answer {
  // Callers of routes that return 204 read no fields, so an empty object is enough.
  if (response.status === 204) return {} as Answer
  const read = readJson(text, answerDepthMax)
  if (!read.ok || typeof read.value !== 'object' || read.value === null)
    throw new ClientError(
      'unexpected_answer',
      `the server returned status ${response.status} without a JSON object`,
    )
  return read.value as Answer
}

const isDecision = ({ response: { status } }: Received): boolean => status < 500 && status !== 429

/** A proxy responds with 502 or 504 when the server dies. The server's own errors are problems. */
const isLostBehindProxy = (received: Received): boolean =>
  (received.response.status === 502 || received.response.status === 504) &&
  failureOf(received) instanceof ClientError

function asksForRetry(received: Received, { reportsLimit, reportsOverload }: SendOptions = {}): boolean {
  const { status } = received.response
  if (status === 429) return !reportsLimit
  return status === 503 && !(reportsOverload && failureOf(received).code === 'overloaded')
}

const mayHaveApplied = (received: Received): boolean =>
  received.response.status >= 500 && failureOf(received).code !== 'overloaded'

function failureOf({ response, text }: Received): ProblemError | ClientError {
  const read = readJson(text, answerDepthMax)
  if (read.ok && isProblem(read.value)) return new ProblemError(read.value)
  return new ClientError(
    'unexpected_answer',
    `the server returned status ${response.status} without a readable error`,
  )
}
